import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { CheckBench, INTERVAL, repeat, URL } from '../../../../test/support/machines/url-check-fixture.ts';
import { OCF } from '../../model/operation-status.ts';
import { listNode } from './listing.ts';

const OPTIONS = { checkAttribute: 'serves' };
const DOWN = { attribute: 'serves', serves: false, dampeningMs: 0 };
const FALLEN = { attribute: 'serves', serves: false, dampeningMs: 25_000 };
const RISEN = { attribute: 'serves', serves: true, dampeningMs: 45_000 };

const readVerdict = (bench: ExecutorBench) => bench.state.verdicts.get('web');

function createServing(): CheckBench {
  const bench = new CheckBench(OPTIONS);
  bench.play('serves', 'serves');
  return bench;
}

test('after a start, two good outcomes in a row give a yes', () => {
  const bench = new CheckBench(OPTIONS);
  bench.play('serves', 'error', 'serves');
  assert.deepEqual(readVerdict(bench), DOWN);
  bench.play('serves');
  assert.deepEqual(readVerdict(bench), RISEN);
});

test('three bad outcomes in a row give a no', () => {
  const bench = createServing();
  bench.play('error', 'error', 'serves', 'error', 'silent');
  assert.deepEqual(readVerdict(bench), RISEN);
  bench.play('error');
  assert.deepEqual(readVerdict(bench), FALLEN);
});

test('after a no, the first good outcome is confirmed without a wait for the monitor', () => {
  const bench = createServing();
  bench.play(...repeat('error', 3));
  bench.answer('serves');
  bench.answer('serves');
  assert.deepEqual(readVerdict(bench), RISEN);
  assert.equal(bench.pending, undefined);
});

test('a good answer within twice the timeout keeps a yes, and gains none', () => {
  const slowAnswers = Array(5).fill(['overdue', 'serves']).flat();
  const bench = createServing();
  assert.equal(bench.state.checks.get('web').request.waitMs, 20_000);
  bench.play(...slowAnswers);
  assert.deepEqual(readVerdict(bench), RISEN);

  bench.play('overdue', 'overdue', 'serves', 'overdue');
  assert.deepEqual(readVerdict(bench), FALLEN);
  bench.play('serves', ...slowAnswers);
  assert.equal(readVerdict(bench).serves, false);
});

test('a stop gives a no without a dampening, as soon as it begins', () => {
  for (const outcomes of [[], repeat('error', 3)]) {
    const bench = createServing();
    bench.play(...outcomes);
    bench.request({ kind: 'execute', action: createAction(3, 'stop') });
    assert.deepEqual(readVerdict(bench), DOWN);
  }
});

test('a monitor that finds the service inactive gives a no without a dampening', () => {
  const bench = createServing();
  bench.status = OCF.notRunning;
  bench.play('serves');
  assert.deepEqual(readVerdict(bench), DOWN);
});

test('the verdict outlasts a cleanup, a probe, a maintenance and a reload', () => {
  const bench = createServing();
  bench.request({ kind: 'cancel', resource: 'web', operation: 'monitor', interval: INTERVAL });
  bench.request({ kind: 'forget', resource: 'web' });
  bench.run(3, 'monitor');
  bench.run(4, 'reload');
  bench.orderMonitor(5);
  bench.play('error', 'serves');
  assert.deepEqual(readVerdict(bench), RISEN);
});

test('the executor of an upgrade takes over the verdict', () => {
  const successor = new ExecutorBench();
  successor.request({
    kind: 'take-over',
    listing: { kind: 'listed', connections: [], ...listNode(createServing().state, []) },
  });
  assert.deepEqual(readVerdict(successor), RISEN);
});

test('a restarted executor reads a yes from its records, unless a no has followed', () => {
  const bench = createServing();
  const restart = () => {
    const successor = new ExecutorBench();
    successor.feed({ kind: 'started', activeResources: [...bench.state.activeResources.values()] });
    return readVerdict(successor);
  };
  assert.deepEqual(restart(), { ...RISEN, dampeningMs: 0 });
  bench.play(...repeat('error', 3));
  assert.equal(restart(), undefined);
});

test('another name of the attribute ends the verdict', () => {
  const bench = createServing();
  bench.setOptions({ checkUrl: URL, checkAttribute: 'other' });
  assert.equal(readVerdict(bench), undefined);
});
