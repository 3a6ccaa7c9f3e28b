import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, createRunningBench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { b, createDcTurn, RUN } from '../../../../../test/support/machines/dc-turn.ts';
import { milliseconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { FEATURE_SET } from '../../../model/version.ts';
import { NO_DC } from '../../../operation-history/transition-key.ts';
import { beginTransition, getRunningActions } from '../../../transition/active-transition.ts';
import { parseXml } from '../../../xml/parse.ts';
import { updateDcState } from '../turn.ts';
import { adoptActionsOfAbsentNodes, handleJoinConfirm, markOverdue } from './joins.ts';
import { enforceActionTimeouts, handleAcknowledgement } from './results.ts';
import { replaceRunningActions } from './running-actions.ts';

const createOrder = (transitionKey: string, operationKey = 'r_start_0', node = 'b') => ({
  transitionKey,
  operation: operationKey.split('_')[1],
  operationKey,
  node: { name: node, id: '2' },
  resource: { id: 'r', class: 'ocf', type: 'Dummy' },
  attributes: { CRM_meta_timeout: '5000' },
});

const listRunning = ({ state: { dcState } }) =>
  (dcState.activeTransition ? getRunningActions(dcState.activeTransition) : []).map(
    ({ operationKey, node, routerNode }) => [operationKey, node.name, routerNode].join(' ').trim(),
  );

/** Transition 4 has running actions with the ids 1 to 3. */
function createBusyTurn() {
  const actions = [createAction(1, 'b', 'start'), createAction(2, 'b', 'stop'), createAction(3, 'a', 'stop')];
  const synapses = actions.map(action => ({ priority: 0, actions: [action], inputs: [] }));
  const activeTransition = beginTransition({ id: 4, settings: {}, synapses }, undefined, [1, 2, 3]);
  return createDcTurn({ activeTransition, lastTransition: 4, transitionRequest: undefined });
}

test('a join without news leaves the transition as it is', () => {
  const turn = createBusyTurn();
  replaceRunningActions(turn, b, [createOrder(`1:4:0:${RUN}`), createOrder(`2:4:0:${RUN}`, 'r_stop_0')]);
  assert.equal(listRunning(turn).length, 3);
  assert.equal(turn.state.dcState.transitionRequest, undefined);
});

test('the actions that a joining node does not report have failed', () => {
  const turn = createBusyTurn();
  replaceRunningActions(turn, b, [createOrder(`1:4:0:${RUN}`)]);
  assert.deepEqual(listRunning(turn), ['r_start_0 b', 'r_stop_0 a']);
  assert.equal(turn.state.dcState.transitionRequest, 'b has joined without r_stop_0');
});

test('an action of another DC is adopted beside the own ones, and ends by its own key', () => {
  const turn = createBusyTurn();
  replaceRunningActions(turn, b, [createOrder('3:4:0:other', 'r_notify_0', 'far')]);
  assert.deepEqual(listRunning(turn), ['r_stop_0 a', 'r_notify_0 far b']);
  handleAcknowledgement(turn, b, '3:4:0:other', { kind: 'ended', status: 0, exitStatus: 0 });
  assert.deepEqual(listRunning(turn), ['r_stop_0 a']);
});

test('an adopted action gets a transition of its own, which is aborted, and a deadline', () => {
  const turn = createDcTurn({ lastTransition: 4, transitionRequest: undefined });
  replaceRunningActions(turn, b, [createOrder('1:1:0:other')]);
  const { activeTransition, lastTransition } = turn.state.dcState;
  assert.deepEqual(
    [activeTransition.graph.id, lastTransition, activeTransition.completion],
    [5, 5, 'restart'],
  );
  const late = { ...turn, env: { ...turn.env, now: turn.env.now + 65_000 } };
  enforceActionTimeouts(late);
  assert.deepEqual([listRunning(turn), listRunning(late)], [['r_start_0 b'], []]);
});

test('neither a monitor nor a probe that no DC has ordered is adopted', () => {
  const turn = createDcTurn();
  const orders = [
    createOrder('1:1:0:other', 'r_monitor_10000'),
    createOrder(`1:0:7:${NO_DC}`, 'r_monitor_0'),
  ];
  replaceRunningActions(turn, b, orders);
  assert.equal(turn.state.dcState.activeTransition, undefined);
});

const record = (operation: string, key: number, status = -1) =>
  `<lrm_rsc_op id="r_${operation}_0" operation="${operation}" operation_key="r_${operation}_0" op-status="${status}"
    transition-key="${key}:1:0:other" migrate_source="a" migrate_target="b"/>`;

function createTurnWithRecords(records: Record<string, string>) {
  const turn = createDcTurn({ joins: new Map([['a', { id: 1, phase: 'confirmed' }]]) });
  const nodes = { a: 'id="1"', b: 'id="2"', far: 'id="far" remote_node="true" holder="b"' };
  const states = Object.entries(nodes).map(
    ([name, fields]) =>
      `<node_state uname="${name}" ${fields}><lrm><lrm_resources><lrm_resource id="r">${records[name] ?? ''}</lrm_resource></lrm_resources></lrm></node_state>`,
  );
  updateState(turn, { cib: parseXml(`<cib><status>${states.join('')}</status></cib>`).root });
  return turn;
}

test('the pending records of a node that has not joined are adopted once, unless it is overdue', () => {
  const records = {
    a: record('stop', 1),
    b: record('stop', 2) + record('start', 3, 0),
    far: record('start', 4),
  };
  const turn = createTurnWithRecords(records);
  adoptActionsOfAbsentNodes(turn);
  adoptActionsOfAbsentNodes(turn);
  assert.deepEqual(listRunning(turn), ['r_stop_0 b', 'r_start_0 far b']);
  const overdue = createTurnWithRecords(records);
  markOverdue(overdue, b);
  adoptActionsOfAbsentNodes(overdue);
  assert.deepEqual(listRunning(overdue), []);
});

test('a pending migrate_from is adopted only if it was ordered', () => {
  const adopt = (source: string, target: string) => {
    const turn = createTurnWithRecords({ a: source, b: target });
    adoptActionsOfAbsentNodes(turn);
    return listRunning(turn);
  };
  assert.deepEqual(adopt(record('migrate_to', 1), record('migrate_from', 1)), []);
  assert.deepEqual(adopt(record('migrate_to', 1, 0), record('migrate_from', 1)), []);
  assert.deepEqual(adopt(record('migrate_to', 1, 0), record('migrate_from', 2)), ['r_migrate_from_0 b']);
});

test('at a join, the report of the node counts, and not its pending records', () => {
  const turn = createTurnWithRecords({ b: record('stop', 1) });
  updateDcState(turn, { joins: new Map([[b, { id: 1, phase: 'accepted' }]]) });
  handleJoinConfirm(turn, b, { kind: 'join_confirm', join: 1, incarnation: 'boot/1', running: [] });
  assert.deepEqual(listRunning(turn), []);
});

test('a new DC starts a resource only after the stop that the previous DC has ordered', () => {
  const { bench } = createRunningBench();
  bench.agent = (_node, _resource, operation) => (operation === 'stop' ? undefined : 0);
  bench.startTransition(createAction(1, 'b', 'stop', { CRM_meta_timeout: '600000' }));
  bench.run(1000);
  const vote = { kind: 'vote', round: 9, featureSet: FEATURE_SET, uptime: milliseconds(0) } as const;
  const message = { to: 'controller', body: vote };
  bench.stepSupervisor(bench.node('a'), { kind: 'message', from: bench.node('c').name, message });
  bench.run(1000);
  bench.startTransition(createAction(1, 'c', 'start'));
  bench.run(3000);
  assert.ok(bench.log.some(line => line.includes('still running on b: r_stop_0')));
  assert.ok(!bench.node('c').agentRuns.includes('r start'));
});
