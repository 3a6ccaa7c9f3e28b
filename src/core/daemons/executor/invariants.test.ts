/** The numbered invariants of `executor.ts`, at their limits. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { milliseconds } from '../../base/time.ts';

const MONITOR = createAction(1, 'monitor', { interval: milliseconds(10_000) });

function start(...actions) {
  const bench = new ExecutorBench();
  for (const action of actions) bench.request({ kind: 'execute', action });
  return bench;
}

const listKept = ({ state }: ExecutorBench) => state.unacknowledged.map(({ action }) => action.call);

test('1: waiting actions start in the order of their requests', () => {
  const bench = start(createAction(1, 'start'), createAction(2, 'promote'), createAction(3, 'notify'));
  for (const effect of [1, 2]) bench.exit(effect, 0);
  const spawns = bench.takeLog().filter(line => line.startsWith('spawn'));
  assert.deepEqual(spawns, ['spawn 1 web start', 'spawn 2 web promote', 'spawn 3 web notify']);
});

test('2: the interval counts from the end of a run', () => {
  const bench = start(MONITOR);
  bench.advanceTo(4000);
  bench.exit(1, 0);
  bench.takeLog();
  bench.advanceTo(13_999);
  assert.deepEqual(bench.takeLog(), []);
  bench.advanceTo(14_000);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web monitor']);
});

test('2: a timeout after an error with the same exit status is reported', () => {
  const bench = start(MONITOR);
  bench.exit(1, 1);
  bench.advanceTo(30_000);
  bench.exit(2, 1);
  assert.deepEqual(listKept(bench), [1, 1]);
});

test('3: a monitor that waits in the queue does not run before the stop', () => {
  const bench = start(createAction(2, 'start'), MONITOR, createAction(3, 'stop'));
  bench.exit(1, 0);
  assert.equal(bench.takeLog().at(-1), 'spawn 2 web stop');
});

test('4: TERM comes at the timeout and not before, KILL two seconds later', () => {
  const bench = start(createAction(1, 'start'));
  bench.takeLog();
  const signals = [19_999, 20_000, 21_999, 22_000].map(time => {
    bench.advanceTo(time);
    bench.feed({ kind: 'tick' });
    return bench.takeLog().join();
  });
  assert.deepEqual(signals, ['', 'TERM 1', '', 'KILL 1']);
});

test('5: an acknowledgement releases its own result only', () => {
  const bench = start(...[1, 2, 3].map(call => createAction(call, 'notify')));
  for (const effect of [1, 2, 3]) bench.exit(effect, 0);
  bench.request({ kind: 'acknowledge', result: bench.state.unacknowledged[1].result });
  assert.deepEqual(listKept(bench), [1, 3]);
});

test('5: above 5000 results, the oldest one is dropped with a warning', () => {
  const bench = start(createAction(1, 'notify'), createAction(2, 'notify'));
  bench.exit(1, 0);
  const [oldest] = bench.state.unacknowledged;
  const others = Array(4999).fill({ ...oldest, action: createAction(9, 'notify') });
  bench.state = { ...bench.state, unacknowledged: [oldest, ...others] };
  bench.exit(2, 0);
  const kept = listKept(bench);
  assert.equal(kept.length, 5000);
  assert.equal(kept[0], 9);
  assert.equal(kept.at(-1), 2);
  assert.ok(bench.messages.some(line => line.startsWith('warning dropped the oldest result')));
});

test('7: the record is saved before the agent runs, and the next executor reads it', () => {
  const bench = start(createAction(1, 'start'));
  assert.deepEqual(bench.takeFullLog(), ['save web start', 'spawn 1 web start']);
  const next = new ExecutorBench();
  next.feed({ kind: 'started', activeResources: [...bench.state.activeResources.values()] });
  next.request({ kind: 'forget', resource: 'web' });
  assert.deepEqual(next.takeLog(), ['forgotten']);
});
