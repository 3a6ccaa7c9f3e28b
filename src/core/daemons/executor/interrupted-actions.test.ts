import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

function restart({ state }: ExecutorBench): ExecutorBench {
  const successor = new ExecutorBench();
  successor.feed({ kind: 'started', activeResources: [...state.activeResources.values()] });
  return successor;
}

/** Runs an action whose agent exits with this status, and returns the reported exit status. */
function run(bench: ExecutorBench, operation: string, exitStatus: number): number | undefined {
  const effect = bench.state.nextEffect;
  bench.request({ kind: 'execute', action: createAction(effect, operation) });
  bench.exit(effect, exitStatus);
  return bench.state.unacknowledged.at(-1)?.exitStatus;
}

function interrupt(operation: string): ExecutorBench {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, operation) });
  return restart(bench);
}

test('after an interrupted start or migration, every probe fails until a stop has succeeded', () => {
  for (const operation of ['start', 'migrate_from', 'migrate_to']) {
    const second = interrupt(operation);
    assert.equal(run(second, 'monitor', 7), 1, 'a probe finds it stopped');
    assert.equal(run(second, 'monitor', 0), 1, 'a probe finds it running');
    assert.equal(run(second, 'stop', 1), 1, 'the stop fails');
    const third = restart(second);
    assert.equal(run(third, 'monitor', 7), 1, 'before the stop');
    assert.equal(run(third, 'stop', 0), 0, 'the stop succeeds');
    assert.equal(run(third, 'monitor', 7), 7, 'after the stop');
  }
});

test('after an interrupted promotion, a probe reports a failed promoted instance', () => {
  const bench = interrupt('promote');
  assert.equal(run(bench, 'monitor', 0), 9);
  assert.match(bench.takeLog().join(), /pacemaker-execd ended during promote/);
});

test('a probe counts after a start that has ended, whatever its result, and after an interrupted stop', () => {
  for (const exitStatus of [0, 1]) {
    const bench = new ExecutorBench();
    run(bench, 'start', exitStatus);
    assert.equal(run(restart(bench), 'monitor', 0), 0);
  }
  assert.equal(run(interrupt('stop'), 'monitor', 7), 7);
});
