import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { describeTransition } from '../healing/compute-transition.ts';
import { heal } from '../healing/heal.ts';
import { listPlannedActions } from '../rehearsal/timeline.ts';
import { getActionAttribute } from '../transition/actions.ts';
import { listActions } from '../transition/continuation.ts';
import type { TransitionGraph } from '../transition/graph.ts';
import { child, element, withChildren, type XmlElement } from '../xml/element.ts';
import { indexResources } from './ties.ts';
import { readTimeout } from './timing.ts';

const now = instant(Date.UTC(2026, 0, 1));
const NODES = 'node 1: n1\nproperty stonith-enabled=false\n';
const SHOP = 'primitive shop systemd:shop';
const TICKET = 'rsc_ticket needs site: disk';

/** The tickets of the text arrive while the resources run, and are not granted. */
function stopAll(text: string): XmlElement {
  const { tickets = [], others = [] } = Object.groupBy(text.split('; '), line =>
    line.startsWith('rsc_ticket') ? 'tickets' : 'others',
  );
  const { cib } = startOnPaper(NODES + others.join('\n'), now);
  return load(cib, [...tickets, 'property stop-all-resources=true'].join('\n'));
}

function findTimeout(graph: TransitionGraph, id: string): number {
  const stop = listActions(graph.synapses).find(
    ({ operation, resource }) => operation === 'stop' && resource?.id === id,
  );
  assert.ok(stop, `${id} stops`);
  return Number(getActionAttribute(stop, 'CRM_meta_timeout'));
}

const CASES: readonly (readonly [situation: string, text: string, seconds: number])[] = [
  ['no operation', SHOP, 120],
  ['an operation without a timeout', `${SHOP} op stop on-fail=block`, 120],
  ['an invalid timeout', `${SHOP} op stop timeout=0`, 120],
  ['a clone', `${SHOP}; clone shops shop`, 120],
  ['a unique clone', `${SHOP}; clone shops shop meta globally-unique=true`, 120],
  ['op_defaults without a timeout', `${SHOP}; op_defaults record-pending=true`, 120],
  ['a ticket for another service', `${SHOP}; primitive disk Dummy; ${TICKET}`, 120],
  ['a ticket for a later member', `${SHOP}; primitive disk Dummy; group all shop disk; ${TICKET}`, 120],
  ["Pacemaker's default, typed", `${SHOP} op stop timeout=20s`, 20],
  ['a timeout in a set of the operation', `${SHOP} op stop op_meta timeout=20s`, 20],
  ['a disabled operation', `${SHOP} op stop timeout=30s enabled=false`, 30],
  ['a template', 'rsc_template unit systemd:shop op stop timeout=20s; primitive shop @unit', 20],
  ['op_defaults', `${SHOP}; op_defaults timeout=20s`, 20],
  ['a ticket', `${SHOP}; rsc_ticket needs site: shop`, 20],
  ['a ticket for an earlier member', `${SHOP}; primitive disk Dummy; group all disk shop; ${TICKET}`, 20],
  ['a ticket behind an order', `${SHOP}; primitive disk Dummy; order o Mandatory: disk shop; ${TICKET}`, 20],
  ['a ticket and a typed timeout', `${SHOP} op stop timeout=45s; rsc_ticket needs site: shop`, 45],
  ['a fence device', 'primitive shop stonith:fence_ipmilan', 20],
];

for (const [situation, text, seconds] of CASES) {
  test(`the DC, a plan and the health give a stop ${seconds} s with ${situation}`, () => {
    const healing = heal({ cib: stopAll(text), now });
    const { status } = healing.plan;
    const [planned] = listPlannedActions(healing.plan).filter(
      ({ resource, operation }) => resource.startsWith('shop') && operation === 'stop',
    );
    const resource = indexResources(status).get('shop');
    assert.ok(planned && resource);

    assert.equal(findTimeout(describeTransition(healing).graph, planned.resource), seconds * 1000);
    assert.equal(planned.limitMs, seconds * 1000);
    assert.equal(readTimeout(status, resource, { operation: 'stop', interval: 0 }), seconds * 1000);
  });
}

test("the scheduler's own graph keeps Pacemaker's timeout", () => {
  assert.equal(findTimeout(heal({ cib: stopAll(SHOP), now }).plan.graph, 'shop'), 20_000);
});

test('a resource that was removed from the configuration gets 120 s', () => {
  const { cib } = startOnPaper(NODES + SHOP, now);
  const configuration = child(cib, 'configuration');
  assert.ok(configuration);
  const sections = configuration.children.map(part =>
    part.name === 'resources' ? element(part.name) : part,
  );
  const emptied = withChildren(
    cib,
    cib.children.map(part => (part === configuration ? withChildren(part, sections) : part)),
  );

  assert.equal(findTimeout(describeTransition(heal({ cib: emptied, now })).graph, 'shop'), 120_000);
});

test('a service in a guest gets 20 s if the machine depends on a ticket', () => {
  const guest = `primitive disk Dummy meta remote-node=guest; ${SHOP}; location inside shop inf: guest`;
  const findOrdered = (text: string): number =>
    findTimeout(describeTransition(heal({ cib: stopAll(text), now })).graph, 'shop');

  assert.equal(findOrdered(guest), 120_000);
  assert.equal(findOrdered(`${guest}; ${TICKET}`), 20_000);
});
