import assert from 'node:assert/strict';
import { test } from 'node:test';
import { a, b, createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { OperationRecord } from '../../../operation-history/operation-record.ts';
import { element } from '../../../xml/element.ts';
import type { History } from '../state.ts';
import { updateLocal } from '../turn.ts';
import { continueShutdown, startShutdown } from './shutdown.ts';

function createHistory(operation: 'start' | 'stop'): History {
  const record = new OperationRecord(
    element('lrm_rsc_op', {
      ...{ id: 'r_last_0', operation, operation_key: `r_${operation}_0`, interval: 0, 'call-id': 1 },
      ...{ 'op-status': 0, 'rc-code': 0, 'transition-magic': '0:0;1:1:0:x', 'transition-key': '1:1:0:x' },
    }),
  );
  return new Map([
    ['r', { agent: { class: 'ocf', provider: 'x', type: 'y' }, records: new Map([['r_last_0', record]]) }],
  ]);
}

test('without a DC, a node exits only when no resource is active', () => {
  for (const [operation, isStopped] of [
    ['start', false],
    ['stop', true],
  ] as const) {
    const turn = createDcTurn();
    updateState(turn, { dc: undefined, dcState: undefined });
    updateLocal(turn, { history: createHistory(operation) });
    startShutdown(turn);
    continueShutdown(turn);
    assert.equal(turn.state.stopped, isStopped);
  }
});

test('a node that its peers expect waits for a DC, even without an active resource', () => {
  const turn = createDcTurn();
  const nodeState = element('node_state', { id: 1, uname: 'a', expected: 'member' });
  const cib = element('cib', {}, [element('status', {}, [nodeState])]);
  updateState(turn, { dc: undefined, dcState: undefined, cib });
  updateLocal(turn, { history: createHistory('stop') });
  startShutdown(turn);
  continueShutdown(turn);
  assert.equal(turn.state.stopped, false);
  updateState(turn, { view: { ...turn.state.view, peers: new Set([a]) } });
  continueShutdown(turn);
  assert.equal(turn.state.stopped, true);
});

test('the request is repeated after each join, also if the DC is the same node', () => {
  const turn = createDcTurn();
  updateLocal(turn, { history: createHistory('start') });
  startShutdown(turn);
  const joined = { id: 1, phase: 'joined' } as const;
  for (const join of [joined, joined, undefined, joined]) {
    updateState(turn, { dc: join && b, dcState: undefined, join });
    continueShutdown(turn);
  }
  assert.equal(turn.effects.filter(({ kind }) => kind === 'send').length, 2);
});
