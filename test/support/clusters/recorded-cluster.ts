/** A simulated cluster of three nodes with a database, a web server, a mail server and a virtual machine. */
import { expectDefined } from '../../../src/core/base/assert.ts';
import { createPatchset } from '../../../src/core/cib/patchset/create.ts';
import type { ClientRequest } from '../../../src/core/messages/client.ts';
import { applyChange } from '../../../src/planning/change.ts';
import { createCib } from '../../../src/playground/example.ts';
import { readCib } from '../../../src/sim/steered-cluster.ts';
import { ScenarioCluster } from './scenario-cluster.ts';

const MONITOR = 'op monitor interval=10s timeout=20s';
const CONFIGURATION = `node 1: node1 attributes master-db=100
node 2: node2 attributes master-db=90
node 3: node3
primitive db ocf:heartbeat:pgsql op monitor interval=9s role=Promoted op monitor interval=11s role=Unpromoted op stop timeout=30s
clone db-clone db meta promotable=true clone-max=2
primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.14 ${MONITOR}
primitive web ocf:heartbeat:apache ${MONITOR}
group site ip web
primitive mail ocf:heartbeat:postfix ${MONITOR} meta migration-threshold=2
primitive vm ocf:heartbeat:VirtualDomain ${MONITOR} meta allow-migrate=true
primitive pdu stonith:fence_apc params ip=192.0.2.2 password=hunter2
location db-disks db-clone -inf: node3
location mail-home mail 50: node3
location vm-home vm 50: node3
location pdu-home pdu rule -inf: #uname ne node2
colocation site-with-db inf: site db-clone:Promoted
order db-before-site Mandatory: db-clone:promote site:start
property cib-bootstrap-options: stonith-enabled=true
rsc_defaults rsc-options: resource-stickiness=100
`;
const BOOT_MS = 60_000;
const REBOOT_MS = 25_000;

export class RecordedCluster extends ScenarioCluster {
  /** Returns when all resources run. */
  constructor(text = '', seed = 1) {
    super(seed, createCib(`${CONFIGURATION}${text}`));
    for (const node of this.world.nodes) node.reset = node.reset.bind(node, REBOOT_MS);
    this.boot(BOOT_MS);
  }

  /** Sends a request of root on node2. */
  send(request: ClientRequest, client: string): void {
    const reply = this.request(this.node('node2'), request, 'root', client);
    if (!reply.ok) throw new Error(`the request failed: ${JSON.stringify(reply)}`);
  }

  /** Adds or replaces objects in crm syntax. */
  change(update: string): void {
    const before = expectDefined(readCib(this.node('node2')), 'the CIB');
    const { cib } = applyChange(before, { update }, this.node('node2').clock());
    const input = expectDefined(createPatchset(before, cib, { withoutVersions: true }), 'a change');
    this.send({ kind: 'cib', operation: 'patch', input }, 'crm');
  }
}
