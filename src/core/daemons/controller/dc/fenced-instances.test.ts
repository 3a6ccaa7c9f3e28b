import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { parseXml } from '../../../xml/parse.ts';
import { addFencedNode, dropAnnouncedInstances, keepPlannedInstances } from './fenced-instances.ts';

/** The last operations on the fenced node `b` were a promotion of `db`, a start of `web` and a stop of `old`. */
function createFencedTurn() {
  const turn = createDcTurn();
  const histories = Object.entries({ db: 'promote', web: 'start', old: 'stop' }).map(
    ([id, operation]) =>
      `<lrm_resource id="${id}"><lrm_rsc_op id="${id}_last_0" operation="${operation}" op-status="0" rc-code="0"/></lrm_resource>`,
  );
  const state = `<node_state id="2" uname="b"><lrm><lrm_resources>${histories.join('')}</lrm_resources></lrm></node_state>`;
  updateState(turn, { cib: parseXml(`<cib><status>${state}</status></cib>`).root });
  addFencedNode(turn, 'b');
  return turn;
}

const notify = (type: string, resources: string, nodes: string, operation = 'stop') => ({
  operation: 'notify',
  operationKey: `db_${type}_notify_${operation}_0`,
  attributes: [
    [`CRM_meta_notify_${operation}_resource`, resources],
    [`CRM_meta_notify_${operation}_uname`, nodes],
  ],
});

const listInstances = ({ state }) => state.dcState.fencedInstances.map(({ resource }) => resource);

test('the active resources of a fenced node are kept once, with their roles', () => {
  const turn = createFencedTurn();
  addFencedNode(turn, 'b');
  assert.deepEqual(turn.state.dcState.fencedInstances, [
    { resource: 'db', node: 'b', isPromoted: true },
    { resource: 'web', node: 'b', isPromoted: false },
  ]);
});

test('an instance that the next graph does not announce is dropped', () => {
  const turn = createFencedTurn();
  keepPlannedInstances(turn, [notify('post', 'db:0 db:1', 'a b')]);
  assert.deepEqual(listInstances(turn), ['db']);
});

test('an instance is announced by the notification after a stop that names it with its node', () => {
  const turn = createFencedTurn();
  dropAnnouncedInstances(turn, [notify('pre', 'db:1', 'b'), notify('post', 'db:0 other:1', 'a b')]);
  assert.deepEqual(listInstances(turn), ['db', 'web']);
  dropAnnouncedInstances(turn, [notify('post', 'db:1', 'b')]);
  assert.deepEqual(listInstances(turn), ['web']);
});

test('after the notification of its demotion, an instance only has to stop', () => {
  const turn = createFencedTurn();
  dropAnnouncedInstances(turn, [notify('post', 'db:1', 'b', 'demote')]);
  assert.deepEqual(turn.state.dcState.fencedInstances[0], { resource: 'db', node: 'b', isPromoted: false });
});
