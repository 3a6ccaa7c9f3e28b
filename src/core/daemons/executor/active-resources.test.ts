/** Runs the actions, each `OPERATION EXIT_STATUS`, and returns the call that the record of the resource has. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

function findRecordedCall(actions: string, properties = {}) {
  const bench = new ExecutorBench();
  for (const [i, text] of actions.split(', ').entries()) {
    const [operation, exitStatus] = text.split(' ');
    bench.request({ kind: 'execute', action: createAction(i + 1, operation, properties) });
    if (exitStatus === 'timeout') bench.advanceTo(bench.now + 20_000);
    bench.exit(i + 1, Number(exitStatus) || 0);
  }
  return bench.state.activeResources.get('web')?.call;
}

for (const [title, actions, call] of [
  ['a migration keeps the parameters of the start', 'start 0, migrate_to 0', 1],
  ['a promotion records its parameters', 'start 0, promote 0', 2],
  ['a reload records its parameters', 'start 0, reload 0', 2],
  ['a reload of the agent records its parameters', 'start 0, reload-agent 0', 2],
  ['a probe records a running resource', 'monitor 0', 1],
  ['a probe records a promoted resource', 'monitor 8', 1],
  ['a probe records a degraded resource', 'monitor 190', 1],
  ['a probe records a degraded, promoted resource', 'monitor 191', 1],
  ['a probe keeps the parameters of the start', 'start 0, monitor 0', 1],
  ['a failed probe records nothing', 'monitor 1', undefined],
  ['a notification records nothing', 'notify 0', undefined],
  ['a start that finds nothing running keeps the record', 'start 0, start 7, demote 7', 2],
  ['a stop that has timed out keeps the record', 'start 0, stop timeout', 1],
])
  test(title, () => assert.equal(findRecordedCall(actions), call));

test('a fence device is never recorded as active', () => {
  const agent = { standard: 'stonith', type: 'fence_x' };
  assert.equal(findRecordedCall('start 0', { agent }), undefined);
  assert.equal(findRecordedCall('monitor 0', { agent, interval: 1000 }), undefined);
  assert.equal(findRecordedCall('monitor 0', { asker: 'fencer' }), undefined);
});

test('a probe of a stopped resource writes no file', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, 'monitor') });
  bench.exit(1, 7);
  assert.deepEqual(bench.takeFullLog(), ['spawn 1 web monitor', 'result 1 monitor 0/7']);
});

test('a successful stop deletes the record of an interrupted start', () => {
  const bench = new ExecutorBench();
  bench.feed({ kind: 'started', activeResources: [createAction(1, 'start', { unfinished: 'start' })] });
  bench.request({ kind: 'execute', action: createAction(2, 'stop') });
  bench.exit(1, 0);
  assert.ok(bench.takeFullLog().includes('save web deleted'));
});
