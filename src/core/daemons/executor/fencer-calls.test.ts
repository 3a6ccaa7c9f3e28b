import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { formatFencerQueue } from '../../messages/executor.ts';
import { MIN_START_TIME } from './run.ts';

function startCall(operation: string): { readonly bench: ExecutorBench; readonly effect: number } {
  const bench = new ExecutorBench();
  const effect = bench.state.nextEffect;
  const agent = { standard: 'stonith', type: 'fence_x' };
  bench.request({ kind: 'execute', action: createAction(7, operation, { asker: 'fencer', agent }) });
  return { bench, effect };
}

test('the fencer can interrupt its call', () => {
  const { bench, effect } = startCall('status');
  bench.request({ kind: 'interrupt-start', resource: formatFencerQueue(7) });
  bench.advanceTo(bench.now + MIN_START_TIME);
  assert.equal(bench.state.runs.get(effect)?.ending?.signal, 'TERM');
});

test('the reason of a failed fence agent is its error, and not the hint after it', () => {
  const { bench, effect } = startCall('status');
  bench.exit(effect, 1, "ERROR: no such machine\n\nERROR: Please use '-h' for usage\n\n");
  assert.equal(bench.state.unacknowledged.at(-1)?.exitReason, 'ERROR: no such machine');
});

test('an interrupted "on" gets its signal at once', () => {
  const { bench, effect } = startCall('on');
  bench.request({ kind: 'interrupt-start', resource: formatFencerQueue(7) });
  bench.advanceTo(bench.now + 1);
  assert.equal(bench.state.runs.get(effect)?.ending?.signal, 'TERM');
});
