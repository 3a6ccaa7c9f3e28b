import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { createTerminationLock, prepareTermination, releaseLock, runWithLock } from './termination-lock.ts';

const WORKER = `
const { parentPort, workerData: { lock, isDone, module } } = require('node:worker_threads');
const { releaseLock, runWithLock } = require(module);
releaseLock(lock);
runWithLock(lock, () => {
  parentPort.postMessage('working');
  Atomics.wait(isDone, 0, 0, 200);
  Atomics.store(isDone, 0, 1);
});`;

test('a termination waits for the work of the worker', async () => {
  const lock = createTerminationLock();
  const isDone = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { lock, isDone, module: `${import.meta.dirname}/termination-lock.ts` };
  await once(new Worker(WORKER, { eval: true, workerData }), 'message');
  prepareTermination(lock, 60_000);
  assert.equal(Atomics.load(isDone, 0), 1);
});

test('no work begins during a termination', () => {
  const lock = createTerminationLock();
  releaseLock(lock);
  prepareTermination(lock, 60_000);
  runWithLock(lock, () => assert.fail('the work has begun'));
});

test('a worker that hangs delays its termination only until the timeout', () => {
  const start = performance.now();
  prepareTermination(createTerminationLock(), 50);
  assert.ok(performance.now() - start >= 45);
});
