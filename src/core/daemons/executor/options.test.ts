import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

test('reset-connections reaches the host with the start and the stop, and with no other action', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: { web: { resetsConnections: true } } });

  const seen = ['start', 'monitor', 'stop'].map((operation, i) => {
    bench.request({ kind: 'execute', action: createAction(i + 1, operation) });
    const { effect, resetsConnections } = bench.lastSpawn;
    bench.exit(effect, 0);
    return resetsConnections;
  });
  assert.deepEqual(seen, [{ timeoutMs: 20_000 }, undefined, { timeoutMs: 20_000 }]);
});
