import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  BlockingQueue,
  diskOf,
  listStalls,
  SharedReads,
  waitAtMost,
  waitForDisks,
} from './blocking-queue.ts';

test('a stalled queue runs one task, keeps 100 in their order, and refuses further ones', async () => {
  const queue = new BlockingQueue(diskOf('/a'));
  const disk = Promise.withResolvers<void>();
  const started: number[] = [];
  const numbers = [...Array(101).keys()];
  const tasks = numbers.map(number => queue.run(async () => started.push(number) && disk.promise));
  await assert.rejects(
    queue.run(async () => 0),
    /the disk of \/a does not answer/,
  );
  assert.deepEqual(started, [0]);
  disk.resolve();
  await Promise.all(tasks);
  assert.deepEqual(started, numbers);
});

test('a failed task frees its thread', async () => {
  const queue = new BlockingQueue();
  await assert.rejects(
    queue.run(() => Promise.reject(new Error('EIO'))),
    /EIO/,
  );
  assert.equal(await queue.run(async () => 'done'), 'done');
});

test('a task is a stall after 5 s, and only those of disks are awaited', async () => {
  const [disk, names] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const start = performance.now();
  void new BlockingQueue(diskOf('/a')).add(() => disk.promise);
  void new BlockingQueue('the name service').add(() => names.promise);
  assert.deepEqual(listStalls(start + 4900), []);
  assert.deepEqual(listStalls(performance.now() + 5001), ['the disk of /a', 'the name service']);
  const waiting = waitForDisks().then(() => 'finished');
  assert.equal(await waitAtMost(waiting, 5), undefined);
  disk.resolve();
  await waiting;
  assert.deepEqual(listStalls(performance.now() + 5001), ['the name service']);
  names.resolve();
});

test('a read is shared only while it is unfinished', async () => {
  const reads = new SharedReads<number>();
  let count = 0;
  const read = (key: string) => reads.read(key, async () => ++count);
  assert.deepEqual(await Promise.all([read('a'), read('a'), read('b')]), [1, 1, 2]);
  assert.equal(await read('a'), 3);
});
