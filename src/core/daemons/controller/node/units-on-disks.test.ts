import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createOrder, startDc, startMember } from '../../../../../test/support/machines/lone-controller.ts';

const resources = `<group id="g"><primitive id="disk" class="ocf" provider="heartbeat" type="Filesystem"/>
  <primitive id="shop" class="systemd" type="shop">
    <operations><op id="shop-stop" name="stop" interval="0" timeout="10min"/></operations>
  </primitive></group>`;

const PROBE = 'monitor shop op_target_rc=7';

const listUnits = (node, action: string) =>
  node.findExecuted(action).unitsToStop?.map(({ resource }) => resource);

test('the starts of the disk and of the unit name a unit that the history has as stopped', () => {
  const node = startMember({ resources }).run(PROBE, 7).run('start disk').run('start shop').run('stop shop');
  assert.deepEqual(listUnits(node, 'start disk'), ['shop']);
  assert.deepEqual(listUnits(node, 'start shop'), ['shop']);
  assert.equal(listUnits(node, 'stop shop'), undefined);
  assert.equal(listUnits(node, PROBE), undefined);
});

test('the start of the disk waits for the probe of the unit', () => {
  const node = startMember({ resources }).order([PROBE, 'start disk']);
  assert.deepEqual(node.take(/^execute/), ['execute monitor shop']);
  assert.deepEqual(node.finish(PROBE, 7).take(/^execute/), ['execute start disk']);
});

test('if that probe finds the unit, the start returns to the DC, whose next plan is carried out', () => {
  const node = startMember({ resources }).order([PROBE, 'start disk']).clear().finish(PROBE, 0);
  assert.deepEqual(node.list(/^execute/), []);
  assert.equal(node.list(/lost a later unit of its group may be active/).length, 1);

  const order = { ...createOrder('start disk'), transitionKey: '1:2:0:other-dc' };
  node.receive('b', { kind: 'lrm_invoke_all', orders: [order], queued: [] });
  assert.equal(listUnits(node, 'start disk'), undefined);
});

test('the DC waits for the start of the disk as long as the stop of the unit may take', () => {
  const dc = startDc({ resources }).plan(['start disk b']);
  assert.deepEqual(dc.advance(600_000).list(/no result/), []);
  assert.notDeepEqual(dc.advance(200_000).list(/no result/), []);
});
