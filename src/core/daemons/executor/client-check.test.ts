import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

test('a pacemakerd that no longer sends pings is killed', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'ping' });
  assert.deepEqual(bench.takeLog(), ['pong']);
  bench.advanceTo(59_000);
  bench.request({ kind: 'ping' });
  bench.advanceTo(118_000);
  assert.deepEqual(bench.takeLog(), ['pong']);
  bench.advanceTo(120_000);
  assert.deepEqual(bench.takeLog(), ['kill-client']);
});

test('an executor that was stopped itself waits for another ping', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'ping' });
  bench.takeLog();
  bench.now = 300_000;
  bench.feed({ kind: 'tick' });
  assert.deepEqual(bench.takeLog(), []);
});

test('a pacemakerd of an earlier version, which sends no pings, is not killed', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'list' });
  bench.takeLog();
  bench.advanceTo(300_000);
  assert.deepEqual(bench.takeLog(), []);
});

test('a pacemakerd is not killed before its time, or after it has disconnected', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'ping' });
  bench.feed({ kind: 'tick' });
  bench.feed({ kind: 'disconnected' });
  bench.advanceTo(200_000);
  assert.deepEqual(bench.takeLog(), ['pong']);
});
