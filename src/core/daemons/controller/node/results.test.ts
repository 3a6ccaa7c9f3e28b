import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../../../test/support/machines/host-properties.ts';
import { Random } from '../../../base/random.ts';
import { instant, milliseconds } from '../../../base/time.ts';
import { nodeId, nodeName } from '../../../model/names.ts';
import { EXECUTION } from '../../../model/operation-status.ts';
import { sortByCall } from '../../../operation-history/call-order.ts';
import { INITIAL_STATE } from '../state.ts';
import type { Turn } from '../turn.ts';
import { handleResult } from './results.ts';

const [dc, node] = [nodeName('a'), nodeName('b')];
const env = {
  now: instant(0),
  node: { id: nodeId('2'), name: node },
  random: new Random(1),
  host: TEST_HOST,
};
const action = {
  asker: 'controller',
  call: 1,
  resource: 'r',
  agent: { standard: 'ocf', provider: 'heartbeat', type: 'Dummy' },
  operation: 'start',
  interval: milliseconds(0),
  timeout: milliseconds(20_000),
  parameters: {},
  userData: '1:2:0:run',
} as const;
const times = { queuedAt: env.now, startedAt: env.now, endedAt: env.now };

test('the cancellation of a one-off operation is reported to the DC', () => {
  const turn: Turn = { state: { ...INITIAL_STATE, dc }, effects: [], env, messagesToSelf: [] };
  handleResult(turn, { result: 1, action, status: EXECUTION.cancelled, exitStatus: 0, ...times });
  const messages = turn.effects.flatMap(effect => (effect.kind === 'send' ? [effect] : []));
  const outcome = { kind: 'lost', reason: 'the operation was cancelled' };
  const body = { kind: 'lrm_ack', transitionKey: '1:2:0:run', outcome };
  assert.deepEqual(messages, [{ kind: 'send', to: dc, message: { to: 'controller', body } }]);
});

test('the start of a clone instance deletes the records of its failed migration', () => {
  const listOperations = (parameters: Readonly<Record<string, string>>) => {
    const local = { ...INITIAL_STATE.local, history: new Map() };
    const turn: Turn = { state: { ...INITIAL_STATE, dc, local }, effects: [], env, messagesToSelf: [] };
    for (const [call, operation, exitStatus] of [
      [1, 'migrate_to', 1],
      [2, 'start', 0],
    ] as const) {
      const ended = { ...action, call, operation, parameters };
      handleResult(turn, { result: call, action: ended, status: EXECUTION.done, exitStatus, ...times });
    }
    return new Set(
      [...(turn.state.local.history?.get('r')?.records.values() ?? [])].map(({ operation }) => operation),
    );
  };
  assert.deepEqual(listOperations({}), new Set(['migrate_to', 'start']));
  assert.deepEqual(listOperations({ CRM_meta_clone: '0' }), new Set(['start']));
});

test('the later result of a monitor sorts last, also within one second and after the clock was set back', () => {
  const local = { ...INITIAL_STATE.local, history: new Map() };
  const turn: Turn = { state: { ...INITIAL_STATE, dc, local }, effects: [], env, messagesToSelf: [] };
  handleResult(turn, { result: 1, action, status: EXECUTION.done, exitStatus: 0, ...times });
  const monitor = { ...action, call: 2, operation: 'monitor', interval: milliseconds(10_000) };
  for (const [exitStatus, time] of [
    [0, 50_100],
    [7, 50_200],
    [0, 50_300],
    [1, 20_000],
  ]) {
    const result = { result: time, action: monitor, status: EXECUTION.done, exitStatus };
    handleResult(turn, { ...result, ...times, changedAt: instant(time) });
    const records = sortByCall([...turn.state.local.history.get('r').records.values()]);
    assert.equal(records.at(-1).exitStatus, exitStatus);
  }
});
