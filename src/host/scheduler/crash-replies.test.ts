import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { SCHEDULER_CRASH } from '../../core/cib/scheduler-crash.ts';
import { assessProblems } from '../../core/health/assessment.ts';
import { createOverview } from '../../core/health/overview.ts';
import { listLineProblems } from '../../core/health/warning-line.ts';
import { rewrite } from '../../core/scheduler/explain/edit-parts.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { idOf, withAttribute } from '../../core/xml/element.ts';
import { SchedulerThread } from './scheduler-thread.ts';

const WELL = readStatedCluster({});
const { now } = WELL;
const TEXT = 'The scheduler has crashed on n1, so nothing is recovered';

/** n1 is the DC. */
function withCrashOn(node: string) {
  const cib = rewrite(WELL.cib, part =>
    part.name === 'node_state' && idOf(part) === node ? withAttribute(part, SCHEDULER_CRASH, 'a bug') : part,
  );
  return readClusterStatus({ cib, now });
}

/** The reply of a thread that throws at each request. */
async function crashAt(request) {
  const code = `require('node:worker_threads').parentPort.on('message', () => { throw new Error('a bug'); })`;
  const { promise, resolve } = Promise.withResolvers();
  const thread = new SchedulerThread({
    program: { start: () => new Worker(code, { eval: true, execArgv: [] }), isInMemory: true },
    inputFolder: tmpdir(),
    computed: resolve,
    crashed: () => undefined,
  });
  thread.compute({ effect: 1, now, ...request });
  return promise.finally(() => thread.stop());
}

test('a crashed scheduler run has its error, and is repeated', async () => {
  const { result } = await crashAt({ kind: 'transition', cib: WELL.cib, transition: 3 });
  assert.deepEqual(
    [result.crash, result.graph.synapses, result.graph.recheckAt - now],
    ['a bug', [], 30_000],
  );
});

test('the crash gives one alert, whether the assessment crashes, too, or not', async () => {
  const crashed = withCrashOn('n1');
  const { assessment } = await crashAt({ kind: 'assessment', cib: crashed.cib });
  for (const { present } of [assessment, assessProblems(crashed)])
    assert.deepEqual(
      present.map(({ id, text, delayMs }) => [id, text, delayMs]),
      [['scheduler-crash', TEXT, 0]],
    );
  assert.deepEqual(listLineProblems(createOverview(crashed)).others, [TEXT]);
});

test('a crash of the assessment alone alerts if it repeats', async () => {
  const { assessment } = await crashAt({ kind: 'assessment', cib: WELL.cib });
  const [{ id, delayMs }] = assessment.present;
  assert.deepEqual(
    [id, delayMs, assessment.validUntil - now],
    ['scheduler-crash assessment', 30_000, 30_000],
  );
});

test('both alerts end when the thread works again, also if an earlier DC still has its error', () => {
  const open = ['scheduler-crash', 'scheduler-crash assessment'].map(id => ({ id, subjects: [] }));
  for (const status of [WELL, withCrashOn('n2')])
    assert.deepEqual(
      assessProblems(status, { open }).absent.map(({ id }) => id),
      open.map(({ id }) => id),
    );
});
