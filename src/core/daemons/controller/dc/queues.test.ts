import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction } from '../../../../../test/support/clusters/controller-fixture.ts';
import {
  advance,
  b,
  createDcTurn,
  listSent,
  RUN,
  setCib,
} from '../../../../../test/support/machines/dc-turn.ts';
import { beginTransition, getActionPhase, selectActions } from '../../../transition/active-transition.ts';
import { updateDcState } from '../turn.ts';
import { dispatchActions, handleReturnedOrders } from './dispatch.ts';
import { limitsFor } from './limits.ts';
import { findEarlyRun } from './long-actions.ts';
import { findQueuePlaces, recallQueuedOrders } from './queues.ts';
import { requestTransition } from './transition-requests.ts';

const createSynapse = (action, ...inputs) => ({ priority: 0, actions: [action], inputs });

/** Sends all that the limits allow. `b` may run two actions at the same time. */
function dispatch(actions, { settings = {} } = {}) {
  const turn = createDcTurn({
    joins: new Map([[b, { id: 1, phase: 'confirmed' }]]),
    loads: new Map([[b, { level: 'normal', actionLimit: 2 }]]),
    transitionRequest: undefined,
  });
  setCib(turn, '<node_state id="far" uname="far" remote_node="true" holder="b"/>');
  const transition = beginTransition({
    id: 1,
    settings,
    synapses: actions.map(action => createSynapse(action)),
  });
  const selection = selectActions(transition, limitsFor(turn.state, transition, true));
  updateDcState(turn, { activeTransition: selection.activeTransition });
  dispatchActions(turn, selection.actions);
  return turn;
}

const create = (operation: string, more = {}) =>
  [1, 2, 3].map(id => ({ ...createAction(id, 'b', operation), ...more }));
const countOrders = turn =>
  listSent(turn).map(({ orders, queued }) => `${orders.length} at once, ${queued.length} queued`);

test('a node gets all its orders for its queue, in one message', () =>
  assert.deepEqual(countOrders(dispatch(create('stop'))), ['0 at once, 3 queued']));

test('under a batch limit, a node gets no more orders than it can start', () =>
  assert.deepEqual(countOrders(dispatch(create('stop'), { settings: { 'batch-limit': '9' } })), [
    '0 at once, 2 queued',
  ]));

test('the DC counts migrations, and actions on remote nodes', () => {
  const remote = create('stop', { node: { name: 'far', uuid: 'far' }, routerNode: 'b' });
  for (const turn of [dispatch(create('migrate_from')), dispatch(remote)])
    assert.deepEqual(countOrders(turn), ['2 at once, 0 queued']);
});

test('the DC recalls the queued orders once: after an abort, or when the CIB is not up to date', () => {
  const countRecalls = ({ isAborted, ready }) => {
    const turn = advance(dispatch(create('stop')), 0);
    if (isAborted) requestTransition(turn, 'a change');
    for (let i = 0; i < 2; i += 1) recallQueuedOrders(turn, ready);
    return listSent(turn).length;
  };
  assert.equal(countRecalls({ isAborted: false, ready: true }), 0);
  assert.equal(countRecalls({ isAborted: true, ready: true }), 1);
  assert.equal(countRecalls({ isAborted: false, ready: false }), 1);
});

test('the scheduler waits for the returned orders, which are waiting again, but at most for 1 s', () => {
  const turn = dispatch(create('stop'));
  requestTransition(turn, 'a change');
  recallQueuedOrders(turn, true);
  const findRun = ({ state: { dcState }, env }) => findEarlyRun(dcState, dcState.activeTransition, env.now);
  assert.deepEqual([findRun(advance(turn, 999)), findRun(advance(turn, 1000))], [undefined, 'change']);
  handleReturnedOrders(turn, b, { transitionKeys: [`3:1:0:${RUN}`, '2:1:0:other'], isRecalled: true });
  const { activeTransition, actionDeadlines } = turn.state.dcState;
  assert.deepEqual(
    [2, 3].map(id => getActionPhase(activeTransition, id)),
    ['running', 'waiting'],
  );
  assert.deepEqual([[...actionDeadlines.keys()], findRun(turn)], [[1, 2], 'change']);
});

test('first starts and monitors rank after probes, and only the input of a change is awaited', () => {
  const [probe, stop] = [createAction(1, 'b', 'monitor'), createAction(4, 'b', 'stop')];
  const [start, restart] = [createAction(2, 'b', 'start'), createAction(5, 'b', 'start')];
  const synapses = [
    createSynapse(start, probe),
    createSynapse(createAction(3, 'b', 'monitor', { interval: '10000' }), start),
    createSynapse(probe),
    createSynapse(stop),
    createSynapse(restart, stop),
  ];
  const places = [...findQueuePlaces(beginTransition({ id: 1, settings: {}, synapses }).index)];
  assert.deepEqual(
    places.toSorted(([, left], [, right]) => left.rank - right.rank).map(([id]) => id),
    [1, 4, 5, 2, 3],
  );
  assert.deepEqual(
    places.filter(([, { isAwaited }]) => isAwaited).map(([id]) => id),
    [4],
  );
});

/** Returns the selected ids, and how many actions were checked. Only `b` has joined. */
function selectByLanes(actions, changes = {}) {
  const { state } = dispatch([]);
  const transition = beginTransition({
    id: 1,
    settings: {},
    synapses: actions.map(action => createSynapse(action)),
  });
  const limits = { ...limitsFor(state, transition, true), ...changes };
  let checks = 0;
  const hasRoom = (...call) => {
    checks += 1;
    return limits.hasRoom(...call);
  };
  const selection = selectActions(transition, { ...limits, hasRoom });
  return { ids: selection.actions.map(({ id }) => id), checks };
}

test('of the probes that find the queue of their node full, one is checked; a stop behind them is still sent', () => {
  const probes = Array.from({ length: 5000 }, (_, i) => createAction(i + 1, 'b', 'monitor'));
  const actions = [...probes, createAction(9000, 'b', 'stop')];
  const { ids, checks } = selectByLanes(actions);
  assert.deepEqual(ids, selectByLanes(actions, { isLaneFull: undefined }).ids);
  assert.equal(ids.at(-1), 9000);
  assert.equal(checks, ids.length + 1);
});

test('a waiting migration, or action on a remote node, does not hold back the queue of its node', () => {
  const remote = create('stop', { node: { name: 'far', uuid: 'far' }, routerNode: 'b' });
  for (const waiting of [create('migrate_from'), remote])
    assert.deepEqual(selectByLanes([...waiting, createAction(4, 'b', 'stop')]).ids, [1, 2, 4]);
});

test('an action that waits for another reason than room does not hold back its lane', () =>
  assert.deepEqual(selectByLanes(create('stop'), { hasRoom: ({ id }) => id !== 1 }).ids, [2, 3]));
