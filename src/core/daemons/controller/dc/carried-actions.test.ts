import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction } from '../../../../../test/support/clusters/controller-fixture.ts';
import { advance, b, createDcTurn, RUN, setCib } from '../../../../../test/support/machines/dc-turn.ts';
import { beginTransition, getActionPhase } from '../../../transition/active-transition.ts';
import { updateDcState } from '../turn.ts';
import { findEarlyRun, recordDispatch } from './long-actions.ts';
import { completeAction, handleAcknowledgement } from './results.ts';
import { requestTransition } from './transition-requests.ts';
import { startTransition } from './transitions.ts';

const RESOURCES = `<resources>${['db', 'app', 'web', 'mail'].map(id => `<primitive id="${id}"/>`).join('')}</resources>
  <constraints><rsc_order id="o" first="db" then="app"/></constraints>`;

const create = (id: number, resource: string, operation: string, ...inputs: readonly number[]) => ({
  priority: 0,
  actions: [
    {
      ...createAction(id, 'b', operation),
      operationKey: `${resource}_${operation}_0`,
      resource: { id: resource },
    },
  ],
  inputs: inputs.map(input => ({ id: input })),
});

/** In transition 1, `db` and `mail` are starting, and a monitor of `db` follows. */
function createBusyTurn() {
  const synapses = [create(1, 'db', 'start'), create(2, 'db', 'monitor', 1), create(3, 'mail', 'start')];
  const activeTransition = beginTransition({ id: 1, settings: {}, synapses }, undefined, [1, 3]);
  const computing = { effect: 7, transition: 2, inFlightIds: [1, 2, 3] };
  const turn = createDcTurn({ activeTransition, computing, transitionRequest: undefined });
  setCib(turn, '', RESOURCES);
  return turn;
}

const startNext = turn =>
  startTransition(turn, 7, {
    graph: { settings: {}, synapses: [create(1, 'web', 'start'), create(2, 'app', 'start')] },
  });

const listPhases = ({ state: { dcState } }) =>
  dcState.activeTransition.index.actions
    .map(({ id, operationKey }) => `${operationKey} ${getActionPhase(dcState.activeTransition, id)}`)
    .sort();

const findRun = ({ state: { dcState }, env }) => findEarlyRun(dcState, dcState.activeTransition, env.now);

test('the next transition has the running actions and their successors, but nothing that depends on them', () => {
  const turn = createBusyTurn();
  startNext(turn);
  assert.deepEqual(listPhases(turn), [
    'db_monitor_0 waiting',
    'db_start_0 running',
    'mail_start_0 running',
    'web_start_0 waiting',
  ]);
  assert.ok(turn.effects.some(({ text }) => text === 'controller: waiting for the start of db on b: app'));
});

test('a carried action ends by the key of its own transition, and not by an earlier one', () => {
  const turn = createBusyTurn();
  startNext(turn);
  handleAcknowledgement(turn, b, `3:0:0:${RUN}`, { kind: 'ended' });
  handleAcknowledgement(turn, b, `1:1:0:${RUN}`, { kind: 'ended' });
  assert.deepEqual(listPhases(turn).slice(1, 3), ['db_start_0 confirmed', 'mail_start_0 running']);
});

test('an action that has ended during the scheduler run still holds the graph, and another run follows', () => {
  const turn = createBusyTurn();
  for (const id of [1, 2]) completeAction(turn, id, { failed: false });
  startNext(turn);
  assert.deepEqual(
    [listPhases(turn), findRun(turn)],
    [['mail_start_0 running', 'web_start_0 waiting'], 'change'],
  );
});

test('the scheduler runs again after the action that a held one has waited for, and follows up on a finished family', () => {
  const findRunAfter = (...ids: readonly number[]) => {
    const turn = createBusyTurn();
    startNext(turn);
    for (const id of ids) completeAction(turn, id, { failed: false });
    return findRun(turn);
  };
  assert.deepEqual([findRunAfter(), findRunAfter(1), findRunAfter(3)], [undefined, 'change', 'follow-up']);
});

test('after an abort, the scheduler runs when the running actions have lasted 1 s', () => {
  const turn = createBusyTurn();
  updateDcState(turn, { computing: undefined });
  recordDispatch(turn, [{ id: 1 }]);
  assert.equal(findRun(advance(turn, 1000)), undefined);
  requestTransition(turn, 'a change');
  assert.deepEqual([findRun(advance(turn, 999)), findRun(advance(turn, 1000))], [undefined, 'change']);
});

test('a notification that runs after a failed action is carried on', () => {
  const synapses = [create(1, 'db', 'stop'), create(2, 'db', 'notify', 1)];
  const turn = createBusyTurn();
  updateDcState(turn, {
    activeTransition: beginTransition({ id: 1, settings: {}, synapses }, undefined, [1, 2]),
  });
  completeAction(turn, 1, { failed: true });
  startNext(turn);
  assert.deepEqual(listPhases(turn), ['db_notify_0 running', 'web_start_0 waiting']);
});

test('the end of an action that nothing waits for causes no further scheduler run', () => {
  const turn = createBusyTurn();
  completeAction(turn, 3, { failed: false });
  startNext(turn);
  assert.equal(findRun(turn), undefined);
});
