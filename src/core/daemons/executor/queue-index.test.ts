import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManyMonitors } from '../../../../test/support/machines/many-monitors.ts';
import { EMPTY_INDEX, listDueQueues, listReadyQueues, updateIndex } from './queue-index.ts';

test('each of many monitors runs exactly at its interval', () => {
  const intervals = Array.from({ length: 100 }, (_, i) => 1000 + ((i * 37) % 11) * 99);
  const monitors = new ManyMonitors(intervals);
  while (monitors.now < 5000) {
    monitors.runNextMonitors();
    const due = intervals.reduce(
      (sum, interval, i) => sum + 1 + Math.floor((monitors.now - i) / interval),
      0,
    );
    assert.equal(monitors.runs, due);
  }
});

test('a monitor reads no queue of another resource', () => {
  const monitors = new ManyMonitors([1000, 2000, 3000]);
  for (const name of ['r1', 'r2'])
    for (const field of ['waiting', 'recurring'])
      Object.defineProperty(monitors.state.queues.get(name), field, {
        get: () => assert.fail(`${name} is read`),
      });
  monitors.runNextMonitors();
  assert.equal(monitors.runs, 4);
});

test('queues are served in the order of their creation, and a deleted one leaves nothing behind', () => {
  const resting = { isReady: false, dueAt: undefined };
  const [early, late] = [
    { isReady: true, dueAt: 10 },
    { isReady: true, dueAt: 20 },
  ];
  let index = updateIndex(EMPTY_INDEX, 'old', { after: resting });
  index = updateIndex(index, 'new', { after: early });
  index = updateIndex(index, 'old', { before: resting, after: late });
  assert.deepEqual(listReadyQueues(index), ['old', 'new']);
  assert.deepEqual(listDueQueues(index, 19), ['new']);
  assert.deepEqual(listDueQueues(index, 20), ['old', 'new']);
  index = updateIndex(updateIndex(index, 'old', { before: late }), 'new', { before: early });
  assert.deepEqual(index, { ...EMPTY_INDEX, nextRank: 2 });
});
