import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  advance,
  b,
  createDcTurn,
  listSent,
  NOW,
  setCib,
} from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { updateLocal } from '../turn.ts';
import { findSendTime } from './burst.ts';
import { addQueuedOrders, continueOrderQueue, expireOrderQueue, handleRecall } from './order-queue.ts';

/** A node that has joined the DC `b`, with a limit of two actions. */
function createNodeTurn(level = 'normal') {
  const turn = createDcTurn();
  setCib(turn, '');
  updateState(turn, { dc: b, dcState: undefined, join: { id: 1, phase: 'joined' } });
  updateLocal(turn, { executor: 'ready', history: new Map(), lastLoadCheck: { level, actionLimit: 2 } });
  return turn;
}

/** Each resource has its position in the alphabet as its rank. */
function queue(turn, resources: string, { operation = 'stop', transition = 1 } = {}) {
  const orders = [...resources].map(id => ({
    rank: id.charCodeAt(0),
    isAwaited: id === 'p',
    order: {
      transitionKey: `${id.charCodeAt(0)}:${transition}:0:run`,
      operation,
      node: turn.env.node,
      resource: { id, class: 'ocf', type: 'Dummy' },
      attributes: {},
    },
  }));
  addQueuedOrders(turn, orders);
  continueOrderQueue(turn);
}

const listRunning = ({ state }) => [...state.local.running.values()].map(({ resource }) => resource).join('');

const listReturned = turn =>
  listSent(turn).map(({ transitionKeys }) =>
    transitionKeys.map(key => String.fromCharCode(Number.parseInt(key, 10))).join(''),
  );

/** All writes are answered. */
function settle(turn) {
  updateState(turn, { pendingWrites: new Map() });
  continueOrderQueue(turn);
}

test('a node starts its orders by their ranks, within its limit', () => {
  const turn = createNodeTurn();
  queue(turn, 'srqp');
  assert.equal(listRunning(turn), 'pq');
  updateLocal(turn, { running: new Map() });
  continueOrderQueue(turn);
  assert.deepEqual([listRunning(turn), turn.state.local.orderQueue.period?.returnAt], ['rs', undefined]);
});

test('a high load leaves room for one action beside those of earlier transitions, within the configured limit', () => {
  const turn = createNodeTurn('high');
  queue(turn, 'p');
  queue(turn, 'q');
  assert.equal(listRunning(turn), 'p');
  queue(turn, 'a', { transition: 2 });
  queue(turn, 'b', { transition: 3 });
  assert.equal(listRunning(turn), 'pa');
});

test('the actions on its remote nodes count for the limit of a node', () => {
  const turn = createNodeTurn();
  updateState(turn, {
    servedNodes: new Map([['far', { local: { running: new Map([[1, { interval: 0 }]]) } }]]),
  });
  queue(turn, 'pq');
  assert.equal(listRunning(turn), 'p');
});

for (const [name, change] of Object.entries({
  'another DC': turn => updateState(turn, { dc: 'c' }),
  'another join': turn => updateState(turn, { join: { id: 2, phase: 'offered' } }),
  'another membership': turn => updateState(turn, { view: { ...turn.state.view } }),
  'a change of the ring': turn => updateState(turn, { isRingChanging: true }),
  'another configuration': turn => setCib(turn, '', '<resources/>'),
  'the loss of the executor': turn => updateLocal(turn, { executor: 'disconnected' }),
  'a failure': expireOrderQueue,
  'a recall': handleRecall,
  '60 s': turn => Object.assign(turn.env, { now: turn.state.local.orderQueue.period?.returnAt }),
}))
  test(`after ${name}, a node returns its queued orders`, () => {
    const turn = createNodeTurn();
    queue(turn, 'pqrs');
    change(turn);
    continueOrderQueue(turn);
    updateLocal(turn, { running: new Map() });
    settle(turn);
    assert.deepEqual([listRunning(turn), listReturned(turn)], ['', ['rs']]);
  });

test('a start is returned only when the withdrawal of its record is written', () => {
  const turn = createNodeTurn();
  queue(turn, 'p', { operation: 'start' });
  assert.ok(turn.state.local.history.has('p'));
  handleRecall(turn);
  continueOrderQueue(turn);
  assert.equal(turn.state.local.history.has('p'), false);
  assert.deepEqual(listReturned(turn), []);
  settle(turn);
  settle(turn);
  assert.deepEqual([listReturned(turn), listSent(turn)[0].isRecalled], [['p'], true]);
});

test('the results of a node with a queue wait as long as it has been busy, unless an action waits for them', () => {
  const turn = createNodeTurn();
  queue(turn, 'pqrs');
  const late = advance(turn, 4000);
  updateLocal(late, { burst: undefined });
  const delays = [...late.state.local.running.values()].map(
    action => findSendTime(late, action) - NOW - 4000,
  );
  assert.deepEqual(delays, [250, 4001]);
});

test('when its queue is empty, a node sends the results that have waited', () => {
  const turn = createNodeTurn();
  const hasFlushed = () => turn.effects.some(({ body }) => body?.kind === 'cib-flush');
  queue(turn, 'pqr');
  assert.equal(hasFlushed(), false);
  updateLocal(turn, { running: new Map() });
  continueOrderQueue(turn);
  assert.equal(hasFlushed(), true);
});

test('a node that has begun starts records the next ones in a larger group', () => {
  const turn = createNodeTurn();
  queue(turn, 'abcdefgh', { operation: 'start' });
  assert.equal(turn.state.local.waitingOrders.length, 2);
  updateLocal(turn, { waitingOrders: [] });
  continueOrderQueue(turn);
  assert.equal(turn.state.local.waitingOrders.length, 4);
});
