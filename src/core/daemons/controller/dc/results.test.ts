import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction } from '../../../../../test/support/clusters/controller-fixture.ts';
import { a, b, createDcTurn, NOW, RUN } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { OperationRecord } from '../../../operation-history/operation-record.ts';
import { beginTransition, getActionPhase, selectActions } from '../../../transition/active-transition.ts';
import { element } from '../../../xml/element.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { enforceActionTimeouts, failActionsOn, handleAcknowledgement, handleCibChanges } from './results.ts';
import { replaceRunningActions } from './running-actions.ts';

const TRANSITION = 7;

/** The DC during transition 7, in which `b` starts a resource. */
function createTurn(action = createAction(1, b, 'start')): Turn {
  const synapse = { id: 0, priority: 0, actions: [action], inputs: [] };
  const { activeTransition } = selectActions(
    beginTransition({ id: TRANSITION, settings: {}, synapses: [synapse] }),
    { batch: 0, hasRoom: () => true },
  );
  const turn = createDcTurn({ activeTransition, actionDeadlines: new Map([[1, NOW]]) });
  updateDcState(turn, { transitionRequest: undefined });
  return turn;
}

function phaseOf({ state }: Turn): string | undefined {
  const activeTransition = state.dcState?.activeTransition;
  return activeTransition && getActionPhase(activeTransition, 1);
}

const isRestarted = ({ state }: Turn): boolean =>
  state.dcState?.activeTransition?.completion === 'restart' || state.dcState?.transitionRequest !== undefined;

const createKey = ({ run = RUN, transition = TRANSITION }): string => `1:${transition}:0:${run}`;

/** The CIB has the result of the start, for the action with this key. */
function reportResult(turn: Turn, key: string): void {
  const record = new OperationRecord(
    element('lrm_rsc_op', {
      ...{ id: 'r_last_0', operation_key: 'r_start_0', operation: 'start', 'call-id': 1 },
      ...{
        'transition-key': key,
        'transition-magic': `0:0;${key}`,
        'op-status': 0,
        'rc-code': 0,
        interval: 0,
      },
    }),
  );
  handleCibChanges(turn, [{ kind: 'result', node: b, record }]);
}

test('a result completes an action only if it is for this DC, this transition and this action', () => {
  const turn = createTurn();
  reportResult(turn, createKey({}));
  assert.deepEqual([phaseOf(turn), isRestarted(turn)], ['confirmed', false]);
  for (const key of [createKey({ run: 'another' }), createKey({ transition: 6 })]) {
    const other = createTurn();
    reportResult(other, key);
    assert.deepEqual([phaseOf(other), isRestarted(other)], ['running', true], key);
  }
});

test('an acknowledgement completes an action only if it is for this DC and this transition', () => {
  for (const [key, phase] of [
    [createKey({ run: 'another' }), 'running'],
    [createKey({ transition: 6 }), 'running'],
    [createKey({}), 'confirmed'],
  ] as const) {
    const turn = createTurn();
    handleAcknowledgement(turn, b, key, { kind: 'ended', status: 0, exitStatus: 0 });
    assert.equal(phaseOf(turn), phase, key);
  }
});

test('an action without a result in time fails, and a new transition follows', () => {
  const turn = createTurn();
  enforceActionTimeouts(turn);
  assert.deepEqual([phaseOf(turn), isRestarted(turn)], ['failed', true]);
});

test('the running actions on a lost node fail', () => {
  const turn = createTurn();
  failActionsOn(turn, [a]);
  assert.equal(phaseOf(turn), 'running');
  failActionsOn(turn, [b]);
  assert.equal(phaseOf(turn), 'failed');
});

test('an action on a remote node fails with the holder that has got it, also if it was planned for the next one', () => {
  const remote = element('node_state', { id: 'far', uname: 'far', remote_node: 'true', holder: b });
  for (const end of [turn => failActionsOn(turn, [b]), turn => replaceRunningActions(turn, b, [])]) {
    const turn = createTurn({
      ...createAction(1, b, 'start'),
      node: { name: 'far', uuid: 'far' },
      routerNode: a,
    });
    updateState(turn, { cib: element('cib', {}, [element('status', {}, [remote])]) });
    failActionsOn(turn, ['c']);
    assert.equal(phaseOf(turn), 'running');
    end(turn);
    assert.equal(phaseOf(turn), 'failed');
  }
});

test('the waiting actions on a lost node fail, so that no notification delays the recovery', () => {
  const synapses = [{ id: 0, priority: 1_000_000, actions: [createAction(1, b, 'notify')], inputs: [] }];
  const turn = createDcTurn({
    activeTransition: beginTransition({ id: TRANSITION, settings: {}, synapses }),
  });
  failActionsOn(turn, ['a']);
  assert.equal(phaseOf(turn), 'waiting');
  failActionsOn(turn, [b]);
  assert.equal(phaseOf(turn), 'failed');
});

test('a failure that is deleted after the transition causes another one', () => {
  const turn = createTurn();
  updateDcState(turn, { activeTransition: undefined });
  handleCibChanges(turn, [{ kind: 'failure-deleted', node: b, resource: 'r' }]);
  assert.equal(isRestarted(turn), true);
});
