import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import * as executor from './executor.ts';

const EVERY_SECOND = { interval: 1000 };

/** Requests these actions, each given by the arguments of `createAction`. */
function submit(bench: ExecutorBench, ...actions) {
  for (const action of actions) bench.request({ kind: 'execute', action: createAction(...action) });
  return bench;
}

const list = ({ state, now }) =>
  executor.step(state, { kind: 'request', request: { kind: 'list' } }, { now })[1][0].reply;
const cancel = (bench, interval: number) =>
  bench.request({ kind: 'cancel', resource: 'web', operation: 'monitor', interval });

test('an action with a start delay runs once after it, and others run meanwhile', () => {
  const delayed = [1, 'start', { startDelay: 500 }];
  const bench = submit(new ExecutorBench(), delayed, delayed, [2, 'monitor', { startDelay: 0 }]);
  bench.exit(1, 7);
  assert.deepEqual(
    list(bench).running.map(({ call }) => call),
    [1],
  );
  bench.advanceTo(499);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'result 2 monitor 0/7']);
  bench.advanceTo(500);
  bench.exit(2, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web start', 'result 1 start 0/0']);
});

test('a waiting action that is requested twice runs once', () => {
  const bench = submit(new ExecutorBench(), [1, 'start'], [2, 'promote'], [2, 'promote']);
  assert.deepEqual(
    list(bench).running.map(({ call }) => call),
    [1, 2],
  );
});

test('a monitor that is requested again while it runs is reported once, with the new call', () => {
  const bench = submit(new ExecutorBench(), [1, 'monitor', EVERY_SECOND], [2, 'monitor', EVERY_SECOND]);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'result 2 monitor 0/0']);
});

test('a monitor that is requested again while it is cancelled runs after that', () => {
  const bench = submit(new ExecutorBench(), [1, 'monitor', EVERY_SECOND]);
  cancel(bench, 1000);
  submit(bench, [2, 'monitor', EVERY_SECOND]).takeLog();
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['result 1 monitor 1/193', 'spawn 2 web monitor']);
});

test('a monitor that is requested again while it waits keeps the other actions, and runs once', () => {
  const bench = submit(new ExecutorBench(), [1, 'monitor', { interval: 3000 }], [2, 'monitor', EVERY_SECOND]);
  submit(bench, [3, 'monitor', { interval: 2000 }], [4, 'promote'], [5, 'monitor', EVERY_SECOND]);
  for (const effect of [1, 2, 3, 4, 5]) bench.exit(effect, 0);
  assert.deepEqual(
    bench.state.unacknowledged.map(({ action }) => action.call),
    [1, 3, 4, 5],
  );
  assert.equal(bench.takeLog().filter(line => line.startsWith('spawn')).length, 4);
});

test('cancelling a waiting monitor leaves the running one and the other waiting ones', () => {
  const bench = submit(new ExecutorBench(), ...[1, 2, 3].map(i => [i, 'monitor', { interval: i * 1000 }]));
  bench.takeLog();
  cancel(bench, 2000);
  for (const effect of [1, 2]) bench.exit(effect, 0);
  assert.deepEqual(bench.takeLog(), [
    'result 2 monitor 1/193',
    'result 1 monitor 0/0',
    'spawn 2 web monitor',
    'result 3 monitor 0/0',
  ]);
});

test('a monitor that is cancelled after its timeout is reported as cancelled', () => {
  const bench = submit(new ExecutorBench(), [1, 'monitor', EVERY_SECOND]);
  bench.advanceTo(20_000);
  cancel(bench, 1000);
  bench.exit(1, 1);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'TERM 1', 'result 1 monitor 1/193']);
});

test('clearing a resource ends its running monitor without a result, and deletes its records', () => {
  const bench = submit(new ExecutorBench(), [1, 'monitor', EVERY_SECOND]);
  bench.request({ kind: 'forget', resource: 'web' });
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'TERM 1']);
  assert.deepEqual(list(bench).known, []);
});

test('the list has no run for metadata, and no resource of the fencer', () => {
  const bench = submit(new ExecutorBench(), [
    1,
    'off',
    { asker: 'fencer', agent: { standard: 'stonith', type: 'x' } },
  ]);
  bench.request({ kind: 'metadata', asker: 'controller', request: 1, agent: { standard: 'lsb', type: 'x' } });
  const { running, known } = list(bench);
  assert.equal(running.length, 1);
  assert.equal(known.length, 0);
});
