import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyCib } from '../../core/cib/empty.ts';
import { withAttribute } from '../../core/xml/element.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { SchedulerThread } from './scheduler-thread.ts';
import { loadBundle } from './worker-program.ts';

const TRANSITION = { kind: 'transition', effect: 1, cib: emptyCib(), now: 0, transition: 1 };
const PLACEMENT = { kind: 'device-placement', effect: 2, cib: emptyCib(), now: 0, node: 'a' };

class FakeWorker extends EventEmitter {
  readonly requests = [];
  isTerminated = false;
  postMessage = request => this.requests.push(request);
  terminate(): void {
    this.isTerminated = true;
  }
}

function createThread({ mock }: TestContext, { isInMemory = true } = {}) {
  mock.timers.enable({ apis: ['setTimeout'] });
  const [workers, replies] = [[], []];
  const start = mock.fn(() => workers[workers.push(new FakeWorker()) - 1]);
  const thread = new SchedulerThread({
    inputFolder: '',
    program: { start, isInMemory },
    computed: reply => replies.push(reply),
    crashed: () => undefined,
  });
  return { thread, workers, replies, start };
}

test('the thread ends only when it is idle, and the next one gets the whole CIB', context => {
  const { thread, workers } = createThread(context);
  thread.compute(TRANSITION);
  thread.releaseIfIdle(Infinity);
  workers[0].emit('message', { kind: 'transition', effect: 1 });
  thread.releaseIfIdle();
  assert.equal(workers[0].isTerminated, false);
  thread.releaseIfIdle(Infinity);
  assert.equal(workers[0].isTerminated, true);
  thread.compute(TRANSITION);
  assert.equal(workers[1].requests[0].changes, TRANSITION.cib);
});

test('a thread stays if its start needs a disk', context => {
  const { thread, workers } = createThread(context, { isInMemory: false });
  thread.releaseIfIdle(Infinity);
  assert.equal(workers[0].isTerminated, false);
});

test('a request waits while the host refuses a thread', context => {
  const { thread, workers, replies, start } = createThread(context);
  thread.releaseIfIdle(Infinity);
  start.mock.mockImplementationOnce(() => assert.fail('EAGAIN'));
  thread.compute(TRANSITION);
  context.mock.timers.tick(1000);
  workers[1].emit('error', { code: 'ERR_WORKER_INIT_FAILED', message: 'EMFILE' });
  context.mock.timers.tick(1000);
  assert.deepEqual(replies, []);
  assert.equal(workers[2].requests[0].changes, TRANSITION.cib);
});

test('a usual placement needs no thread', context => {
  const { thread, workers, replies } = createThread(context);
  thread.compute(PLACEMENT);
  context.mock.timers.tick(1);
  assert.deepEqual(replies, [{ kind: 'device-placement', effect: 2, placement: [] }]);
  assert.deepEqual(workers[0].requests, []);
});

test('a large placement goes to the thread', context => {
  const { thread, workers } = createThread(context);
  thread.compute({ ...PLACEMENT, cib: withAttribute(emptyCib(), 'filling', 'x'.repeat(100_000)) });
  assert.equal(workers[0].requests.length, 1);
});

test('a loaded bundle starts without its file', async () => {
  const program = await withTemporaryFolder(async folder => {
    writeFileSync(
      join(folder, 'bundle'),
      "((_, require) => require('node:worker_threads').parentPort.postMessage('runs'))",
    );
    return loadBundle(join(folder, 'bundle'));
  });
  assert.deepEqual(await once(program.start(), 'message'), ['runs']);
});
