import assert from 'node:assert/strict';
import { test } from 'node:test';
import { a, advance, b, createDcTurn, NOW, setCib } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { findNodeState, isMarkedAsLeftOut } from '../../../cib/node-state.ts';
import { getCib, type Turn, updateDcState } from '../turn.ts';
import { handleFencingEvent } from './fencing.ts';
import {
  completeRecoveries,
  enforceRecoveryLimits,
  leaveOutReturnedNodes,
  limitRecovery,
} from './recoveries.ts';

const DATABASE = `<lrm><lrm_resources><lrm_resource id="db">
  <lrm_rsc_op id="db_last_0" operation="start" op-status="0" rc-code="0"/></lrm_resource></lrm_resources></lrm>`;

const formatState = (node: string, expected: string, history = ''): string =>
  `<node_state id="${node}" uname="${node}" expected="${expected}" incarnation="7/1">${history}</node_state>`;

/** `b` had the database. It was fenced, and is a member again. */
function createReturn({ isManual = false, startupFencing = true } = {}): Turn {
  const turn = createDcTurn();
  updateState(turn, { options: { ...turn.state.options, startupFencing } });
  setCib(turn, formatState(b, 'member', DATABASE));
  const fencing = { id: 'x', target: b, action: 'reboot', origin: a, client: 'stonith_admin' } as const;
  const result = { ok: true, completedAt: NOW, targetIncarnation: '7/1', isManual } as const;
  handleFencingEvent(turn, { kind: 'fencing-ended', ...fencing, ...result });

  setCib(turn, formatState(b, 'down'));
  updateState(turn, { unrecordedFencings: new Map() });
  updateDcState(turn, { transitionRequest: undefined });
  return turn;
}

function join(turn: Turn): Turn {
  updateDcState(turn, { joins: new Map([[b, { id: 1, phase: 'confirmed' }]]) });
  limitRecovery(turn, b);
  setCib(turn, formatState(b, 'member'));
  return turn;
}

function isLeftOut(turn: Turn): boolean {
  enforceRecoveryLimits(turn);
  return isMarkedAsLeftOut(findNodeState(leaveOutReturnedNodes(turn, getCib(turn)), b) ?? assert.fail());
}

function plan(turn: Turn, ...operations: readonly string[]): Turn {
  const actions = operations.map((operation, id) => ({
    kind: 'rsc_op' as const,
    id,
    operation,
    operationKey: '',
    attributes: [],
  }));
  completeRecoveries(turn, { id: 1, settings: {}, synapses: [{ id: 0, priority: 0, inputs: [], actions }] });
  return turn;
}

test('a fenced node is left out before and after its join, while other nodes start services', () => {
  assert.equal(isLeftOut(plan(createReturn(), 'start')), true);
  assert.equal(isLeftOut(plan(join(createReturn()), 'start')), true);
});

test('a manual confirmation, or a cluster without startup-fencing, leaves no node out', () => {
  assert.equal(isLeftOut(createReturn({ isManual: true })), false);
  assert.equal(isLeftOut(createReturn({ startupFencing: false })), false);
});

test('a loss of quorum ends the recovery, also if the quorum returns', () => {
  const turn = createReturn();
  const { view } = turn.state;
  updateState(turn, { view: { ...view, quorate: false } });
  enforceRecoveryLimits(turn);
  updateState(turn, { view });
  assert.equal(isLeftOut(turn), false);
});

test('a node that has reported a history is not left out, even after a cleanup', () => {
  const turn = join(createReturn());
  setCib(turn, formatState(b, 'member', DATABASE));
  assert.equal(isLeftOut(turn), false);
  setCib(turn, formatState(b, 'member'));
  assert.equal(isLeftOut(turn), false);
});

test('a node that is expected without a join of this DC is not left out', () => {
  const turn = createReturn();
  setCib(turn, formatState(b, 'member'));
  assert.equal(isLeftOut(turn), false);
});

for (const operation of ['stop', 'demote', 'migrate_to', 'monitor'])
  test(`a graph with only a ${operation} is computed again with the joined node`, () => {
    const turn = plan(join(createReturn()), operation);
    assert.equal(turn.state.dcState?.transitionRequest, 'the recovery from the loss of b has ended');
    assert.equal(isLeftOut(turn), false);
  });

test('before the join, an empty graph ends the recovery only if the lost service runs elsewhere', () => {
  const turn = createReturn();
  assert.equal(isLeftOut(plan(turn)), true);
  setCib(turn, formatState(a, 'member', DATABASE) + formatState(b, 'down'));
  assert.equal(isLeftOut(plan(turn)), false);
});

test('a joined node is left out for 60 s at most', () => {
  const turn = join(createReturn());
  assert.equal(isLeftOut(advance(turn, 59_999)), true);
  assert.equal(isLeftOut(advance(turn, 60_000)), false);
});
