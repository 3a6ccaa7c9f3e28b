import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant, milliseconds } from '../base/time.ts';
import { EXECUTION, type ExecutionStatus } from '../model/operation-status.ts';
import { createRecords } from './format-record.ts';
import { isFailure, mayBeActive, type OperationRecord } from './operation-record.ts';
import { formatTransitionKey, parseTransitionKey, parseTransitionMagic } from './transition-key.ts';

interface Result {
  readonly interval?: number;
  readonly exitStatus?: number;
  readonly executionStatus?: ExecutionStatus;
  readonly call?: number;
  readonly superseded?: boolean;
}

function createRecordsOf(operation: string, result: Result = {}): readonly OperationRecord[] {
  const { interval = 0, exitStatus = 0, executionStatus = EXECUTION.done, call = 1, superseded } = result;
  const expectedExitStatus = operation === 'monitor' && interval === 0 ? 7 : 0;
  return createRecords(
    {
      resource: 'web',
      operation,
      interval: milliseconds(interval),
      transitionKey: formatTransitionKey({ action: 3, transition: 5, expectedExitStatus, run: 'dc' }),
      node: 'a',
      call,
      executionStatus,
      exitStatus,
      changedAt: instant(10_000),
      parameters: {},
      origin: 'test',
    },
    { superseded: superseded === true },
  );
}

const ids = (...args: Parameters<typeof createRecordsOf>) => createRecordsOf(...args).map(({ id }) => id);

test('the id of a record depends on the kind of operation and on its result', () => {
  assert.deepEqual(ids('start'), ['web_last_0']);
  assert.deepEqual(ids('start', { exitStatus: 1 }), ['web_last_0', 'web_last_failure_0']);
  assert.deepEqual(ids('start', { superseded: true }), ['web_start_0']);
  assert.deepEqual(ids('monitor', { interval: 10_000 }), ['web_monitor_10000']);
  assert.deepEqual(ids('monitor', { interval: 10_000, exitStatus: 7 }), ['web_last_failure_0']);
  assert.deepEqual(ids('migrate_to', { exitStatus: 1 }), ['web_migrate_to_0']);
  assert.deepEqual(ids('start', { exitStatus: 193, executionStatus: EXECUTION.pending }), ['web_last_0']);
});

test('a resource may be active unless it was stopped, or not found by a probe', () => {
  const stop = createRecordsOf('stop', { call: 5 });
  assert.equal(mayBeActive(stop), false);
  assert.equal(mayBeActive(createRecordsOf('monitor', { exitStatus: 7 })), false);
  assert.equal(mayBeActive(createRecordsOf('start')), true);
  assert.equal(mayBeActive(createRecordsOf('stop', { exitStatus: 1 })), true);
  assert.equal(mayBeActive([...stop, ...createRecordsOf('migrate_from', { call: 6 })]), true);
  assert.equal(mayBeActive([...stop, ...createRecordsOf('migrate_from', { call: 4 })]), false);
});

test('a transition key is the same after formatting and parsing, and an invalid one is rejected', () => {
  const key = { action: 3, transition: -1, expectedExitStatus: 7, run: 'a:b-c' };
  assert.deepEqual(parseTransitionKey(formatTransitionKey(key)), key);
  assert.deepEqual(parseTransitionMagic(`-1:193;${formatTransitionKey(key)}`), {
    executionStatus: -1,
    exitStatus: 193,
    key,
  });
  for (const text of ['', '1:2:3', '1:2:3:', 'x:2:3:run', '1::3:run']) {
    assert.equal(parseTransitionKey(text), undefined, text);
  }
});

test('a reload is recorded as a start, and as a probe if it did not end', () => {
  const recordsOf = (executionStatus: ExecutionStatus) =>
    createRecordsOf('reload-agent', { executionStatus }).map(
      ({ id, operationKey }) => `${id} ${operationKey}`,
    );
  assert.deepEqual(recordsOf(EXECUTION.done), ['web_last_0 web_start_0']);
  assert.deepEqual(recordsOf(EXECUTION.pending), ['web_last_0 web_reload-agent_0']);
  assert.deepEqual(recordsOf(EXECUTION.timeout), [
    'web_last_0 web_monitor_0',
    'web_last_failure_0 web_monitor_0',
  ]);
});

test('a monitor that reports a degraded resource has not failed', () => {
  const isMonitorFailure = (exitStatus: number, expectedExitStatus: number) =>
    isFailure({ executionStatus: EXECUTION.done, exitStatus, expectedExitStatus });
  assert.equal(isMonitorFailure(190, 0), false);
  assert.equal(isMonitorFailure(191, 8), false);
  assert.equal(isMonitorFailure(190, 8), true);
});
