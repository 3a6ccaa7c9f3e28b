/** The cluster of the playground. */

import { instant } from '../core/base/time.ts';
import { emptyCib } from '../core/cib/empty.ts';
import { Draft } from '../core/crm-language/draft.ts';
import { setAttributeValue } from '../core/crm-language/edit/attribute-values.ts';
import { listObjects } from '../core/crm-language/objects.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { applyChange, replaceText } from '../planning/change.ts';
import { isPromotable, listMembers } from '../planning/edits/apply-step.ts';

const MONITOR = 'op monitor interval=10s timeout=20s';

export const EXAMPLE = `node 1: pannier attributes master-res-Drbd-R0=100
node 2: punnet attributes master-res-Drbd-R0=90
node 3: hamper
node 4: trug
primitive res-Mysql-IP ocf:heartbeat:IPaddr2 params ip=192.0.2.13 cidr_netmask=24 ${MONITOR}
primitive res-Mysql-Fs ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/mysql fstype=xfs ${MONITOR}
primitive res-Mysql ocf:heartbeat:mysql params datadir=/srv/mysql ${MONITOR}
group grp-Mysql res-Mysql-IP res-Mysql-Fs res-Mysql
primitive res-Drbd-R0 ocf:linbit:drbd params drbd_resource=r0 op monitor interval=9s role=Promoted op monitor interval=11s role=Unpromoted
clone ms-Drbd-R0 res-Drbd-R0 meta promotable=true clone-max=2
primitive res-Www-IP ocf:heartbeat:IPaddr2 params ip=192.0.2.14 cidr_netmask=24 ${MONITOR}
primitive res-Apache ocf:heartbeat:apache params configfile=/etc/apache2/apache2.conf ${MONITOR}
group grp-Www res-Www-IP res-Apache
primitive res-Ping ocf:pacemaker:ping params host_list=192.0.2.1 ${MONITOR}
clone clo-Ping res-Ping
primitive res-Mail ocf:heartbeat:postfix ${MONITOR}
primitive res-Backup ocf:heartbeat:rsyncd ${MONITOR}
primitive fence-pdu stonith:fence_apc params ip=192.0.2.2 password=example op monitor interval=60s
location loc-Drbd-disks ms-Drbd-R0 rule -inf: #uname ne pannier and #uname ne punnet
location loc-Backup-tape res-Backup rule -inf: #uname ne trug
colocation col-Mysql-with-Drbd inf: grp-Mysql ms-Drbd-R0:Promoted
order ord-Drbd-before-Mysql Mandatory: ms-Drbd-R0:promote grp-Mysql:start
order ord-Mysql-before-Www Mandatory: grp-Mysql grp-Www
property cib-bootstrap-options: cluster-name=orchard stonith-enabled=true
rsc_defaults rsc-options: resource-stickiness=100 migration-threshold=3
`;

/** A CIB without a status. Throws the first error of the text. */
export function createCib(text: string): XmlElement {
  const draft = new Draft(emptyCib({ epoch: 1 }));
  const [problem] = replaceText(draft, text);
  if (problem !== undefined) throw new Error(`Line ${problem.line ?? 1}: ${problem.message}`);
  return draft.cib;
}

/** Adds three nodes if there are none, and the promotion scores that real agents would set. */
export function prepareForSimulation(configured: XmlElement): XmlElement {
  const hasNodes = listObjects(configured).some(({ kind }) => kind === 'node');
  let { cib } = applyChange(
    configured,
    hasNodes ? {} : { update: 'node 1: node1\nnode 2: node2\nnode 3: node3' },
    instant(0),
  );
  const objects = listObjects(cib);
  for (const { id } of objects.filter(isPromotable).flatMap(clone => listMembers(objects, clone))) {
    for (const node of objects.filter(({ kind }) => kind === 'node'))
      cib = setAttributeValue(
        cib,
        { kind: 'node', object: node.id, set: 'instance_attributes', name: `master-${id}` },
        '10',
      );
  }
  return cib;
}
