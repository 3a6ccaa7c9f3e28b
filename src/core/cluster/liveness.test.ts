import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCorosync } from '../../../test/support/machines/fake-corosync.ts';

const STEP_MS = 100;

function passTime(cluster: FakeCorosync, duration: number): void {
  for (let time = 0; time < duration; time += STEP_MS) {
    cluster.tick(STEP_MS);
    cluster.settle();
  }
}

test('processes that started at different times send their signs of life together, every 5 s', () => {
  const cluster = new FakeCorosync();
  for (const host of cluster.hosts) {
    cluster.start(host);
    passTime(cluster, 1700);
  }
  passTime(cluster, 10_000);
  const start = cluster.now;
  const times: number[] = [];
  const transmit = cluster.transmit.bind(cluster);
  cluster.transmit = (from, frame) => {
    times.push(cluster.now - start);
    transmit(from, frame);
  };
  passTime(cluster, 10_000);
  const [first = 0] = times;
  assert.deepEqual(times, [first, first, first, first + 5000, first + 5000, first + 5000]);
});

test('a slow ring, which delivers the frames of one process after the other, excludes none', () => {
  const cluster = new FakeCorosync();
  for (const host of cluster.hosts) cluster.start(host);
  passTime(cluster, 10_000);
  const transmit = cluster.transmit.bind(cluster);
  let waiting: Parameters<typeof transmit>[] = [];
  cluster.transmit = (...frame) => void waiting.push(frame);
  for (const host of [...cluster.hosts, ...cluster.hosts]) {
    passTime(cluster, 10_000);
    const due = waiting.filter(([from]) => from === host);
    waiting = waiting.filter(([from]) => from !== host);
    for (const frame of due) transmit(...frame);
  }
  assert.deepEqual(
    cluster.hosts.flatMap(({ logs }) => logs),
    [],
  );
});

test('a join that waits for the greeting of a hanging process is reported as pending until its membership', () => {
  const cluster = new FakeCorosync();
  const [first, hanging, last] = cluster.hosts;
  for (const host of [first, hanging]) cluster.start(host);
  passTime(cluster, 10_000);
  const transmit = cluster.transmit.bind(cluster);
  cluster.transmit = (from, frame) => from === hanging || transmit(from, frame);
  first.ringChanges.length = 0;
  cluster.start(last);
  passTime(cluster, 2000);
  assert.deepEqual(first.ringChanges, ['pending a b']);
  passTime(cluster, 20_000);
  assert.equal(first.ringChanges[1], 'complete a c');
});
