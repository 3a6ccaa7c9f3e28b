import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRunningBench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { TEST_HOST } from '../../../../../test/support/machines/host-properties.ts';
import { Random } from '../../../base/random.ts';
import { instant } from '../../../base/time.ts';
import { nodeId, nodeName } from '../../../model/names.ts';
import { OperationRecord } from '../../../operation-history/operation-record.ts';
import { element } from '../../../xml/element.ts';
import { INITIAL_STATE } from '../state.ts';
import type { Turn } from '../turn.ts';
import { awaitFailCount, confirmFailCount, countFailure } from './fail-counts.ts';

/** How the failure of a one-off operation changes the fail count; `transition` is -1 for `crm_resource --fail`. */
function countOf(operation: string, { transition }: { readonly transition: number }): string | undefined {
  const node = nodeName('a');
  const env = {
    now: instant(0),
    node: { id: nodeId('1'), name: node },
    random: new Random(1),
    host: TEST_HOST,
  };
  const turn: Turn = { state: INITIAL_STATE, effects: [], env, messagesToSelf: [] };
  const record = new OperationRecord(
    element('lrm_rsc_op', {
      operation_key: `r_${operation}_0`,
      'transition-key': `1:${transition}:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx`,
    }),
  );
  countFailure(turn, node, record, { ignored: false });
  const [effect] = turn.effects.flatMap(effect =>
    effect.kind === 'send-to-attributes' ? [effect.body] : [],
  );
  return effect?.kind === 'failure' ? effect.count : undefined;
}

test('a failed start or stop makes the fail count infinite, other operations add 1, and a probe does not count', () => {
  const counts = ['start', 'stop', 'promote', 'monitor'].map(operation =>
    countOf(operation, { transition: 3 }),
  );
  assert.deepEqual(counts, ['INFINITY', 'INFINITY', 'value++', undefined]);
});

test('a failure reported by an administrator counts for all operations', () => {
  assert.equal(countOf('asyncmon', { transition: -1 }), 'value++');
  assert.equal(countOf('asyncmon', { transition: 3 }), undefined);
});

test('after a failure, the scheduler runs as soon as the CIB has the fail count, and not before', () => {
  const { bench, running } = createRunningBench();
  const runsBefore = bench.schedulerRuns;
  running.delete('b');
  for (let waited = 0; !bench.attributes('b').includes('fail-count-r#monitor_10000=1'); waited += 1) {
    assert.ok(waited < 20_000);
    assert.equal(bench.schedulerRuns, runsBefore);
    bench.run(1);
  }
  bench.run(10);
  assert.equal(bench.schedulerRuns, runsBefore + 1);
});

test('after failures on two nodes, the scheduler waits for both fail counts', () => {
  const state = createRunningBench().bench.controller('a');
  const turn = { state, env: { now: 0 } } as Turn;
  for (const name of ['b', 'c']) awaitFailCount(turn, nodeName(name));
  confirmFailCount(turn, 'b');
  assert.deepEqual(turn.state.dcState?.awaitedFailCount?.nodes, ['c']);
  confirmFailCount(turn, 'c');
  assert.equal(turn.state.dcState?.awaitedFailCount, undefined);
});
