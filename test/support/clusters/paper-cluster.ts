/** A cluster whose transitions are executed on paper. */
import assert from 'node:assert/strict';
import type { Instant } from '../../../src/core/base/time.ts';
import { listClusterNodes } from '../../../src/core/cib/cluster-nodes.ts';
import { Draft } from '../../../src/core/crm-language/draft.ts';
import { type Injections, NO_INJECTIONS } from '../../../src/core/injection/inject.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import { injectChanges } from '../../../src/core/rehearsal/simulate.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { withAttribute, type XmlElement } from '../../../src/core/xml/element.ts';
import { createCib } from '../../../src/playground/example.ts';

/** `web` runs on the remote node `far`, `inner` on the guest `box`, and `db` in the bundle `pods`. */
export const REMOTE_EXAMPLE = `node 1: node1
node 2: node2 attributes master-db=20
node 3: node3 attributes master-db=10
primitive power stonith:fence_apc params pcmk_host_list="node1 node2 node3 far"
primitive far ocf:pacemaker:remote op monitor interval=10s
primitive vm ocf:heartbeat:VirtualDomain meta remote-node=box op monitor interval=10s
primitive web ocf:heartbeat:nginx op monitor interval=10s
primitive inner ocf:heartbeat:Dummy
primitive db ocf:pacemaker:Stateful meta container-attribute-target=host
xml <bundle id="pods"><podman image="db" replicas="2" promoted-max="1"/><network control-port="3125"/><crmsh-ref id="db"/></bundle>
location web-far web 50: far
location inner-box inner 50: box
location vm-home vm 50: node1
location vm-member vm rule -inf: #kind ne cluster
location pods-hosts pods rule -inf: #uname eq node1 or #uname eq far or #uname eq box
rsc_defaults resource-stickiness=1
`;

/** The status after all cluster nodes of a text in crm syntax have joined, and the resources have started. */
export function startOnPaper(text: string, now: Instant): ClusterStatus {
  const cib = createCib(text);
  const nodesUp = listClusterNodes(cib).map(({ name }) => name);
  return settle({ cib: inject(cib, { quorum: true, nodesUp }, now), now }).status;
}

/** The CIB of `startOnPaper` with the node 1 as its DC, for which each procedure waits. */
export const startWithDc = (text: string, now: Instant): XmlElement =>
  withAttribute(startOnPaper(text, now).cib, 'dc-uuid', '1');

/** Adds or replaces the objects of a text in crm syntax, in which `;` also ends a statement. */
export function load(cib: XmlElement, text: string): XmlElement {
  const draft = new Draft(cib);
  assert.deepEqual(draft.load(text.replaceAll(';', '\n'), 'update'), []);
  return draft.cib;
}

export const inject = (cib: XmlElement, changes: Partial<Injections>, now: Instant): XmlElement =>
  injectChanges(readClusterStatus({ cib, now }), {
    cib,
    injections: { ...NO_INJECTIONS, ...changes },
    currentTime: now,
  }).cib;
