import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../../base/time.ts';
import { Draft } from '../../../crm-language/draft.ts';
import { schedule } from '../../../scheduler/schedule.ts';
import { getActionAttribute } from '../../../transition/actions.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { markLoneGateStops } from './lone-gates.ts';

const now = instant(Date.UTC(2026, 0, 1));

const GATE = 'primitive gate ocf:pacemaker:gate op monitor interval=10s';
const MOVE = 'location move shop -inf: n1';

/** `shop` runs on n1, and `other` on n2. */
const formatCluster = (shop: string): string => `node 1: n1
node 2: n2
property stonith-enabled=false
${shop}
primitive other Dummy meta allow-migrate=true utilization cpu=0
location shop-home shop 100: n1
location other-home other 100: n2
`;

const TIES = 'colocation beside inf: gate shop\norder after Mandatory: shop gate';

const start = (shop: string): XmlElement => startOnPaper(`${formatCluster(shop)}${GATE}\n${TIES}`, now).cib;

function describeStop(cib: XmlElement): string {
  const stop = listActions(markLoneGateStops(schedule({ cib, now }).graph).synapses).find(
    ({ operationKey }) => operationKey === 'gate_stop_0',
  );
  assert.ok(stop, 'the gate stops');
  return getActionAttribute(stop, 'CRM_meta_stops_alone') === 'true' ? 'alone' : 'before its service';
}

const SERVICES = {
  'a primitive': 'primitive shop Dummy',
  'a group': 'primitive ip Dummy\nprimitive unit Dummy\ngroup shop ip unit',
  'a resource that migrates': 'primitive shop Dummy meta allow-migrate=true',
};

for (const [name, shop] of Object.entries(SERVICES)) {
  test(`the gate of ${name} is alone at its own stop, ban, failure or deletion`, () => {
    const cib = start(shop);
    const draft = new Draft(cib);
    assert.deepEqual(draft.load(formatCluster(shop), 'replace'), []);

    assert.equal(describeStop(load(cib, `${GATE} meta target-role=Stopped`)), 'alone');
    assert.equal(describeStop(load(cib, 'location ban gate rule -inf: defined #uname')), 'alone');
    assert.equal(describeStop(inject(cib, { operations: ['gate_monitor_10000@n1=7'] }, now)), 'alone');
    assert.equal(describeStop(draft.cib), 'alone');
  });

  test(`the gate of ${name} is not alone in a move, also if it stays stopped`, () => {
    const cib = load(start(shop), MOVE);
    assert.equal(describeStop(cib), 'before its service');
    assert.equal(describeStop(load(cib, `${GATE} meta target-role=Stopped`)), 'before its service');
  });
}

test('the gate of a group is not alone in the recovery of one member', () => {
  const cib = start(SERVICES['a group'].replace('unit Dummy', 'unit Dummy op monitor interval=10s'));
  const failed = inject(cib, { operations: ['unit_monitor_10000@n1=7'] }, now);
  assert.equal(describeStop(failed), 'before its service');
});

test('a gate is alone beside the move of an unrelated resource, also if that waits for room', () => {
  const changes = `${GATE} meta target-role=Stopped utilization cpu=0; location away other -inf: n2`;
  const cib = load(start(SERVICES['a primitive']), changes);
  assert.equal(describeStop(cib), 'alone');
  assert.equal(describeStop(load(cib, 'property placement-strategy=utilization')), 'alone');
});
