/** With a scripted host, so no process gets a signal. test/lab/held-disks.test.ts has real disks and containers. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DiskRelease } from './disk-release.ts';
import { planHolderStops } from './holder-stops.ts';

const SLEEP = { pid: 7, startTime: '1', name: 'sleep', namespace: 'a' };
const CONTAINER = { runtime: 'podman', id: 'abc' };
const UNITS = new Map([['backup.service', { mainPid: 7, restarts: true, runsJobs: false }]]);

/** The disk is free after the call `freedBy`. */
async function release(holders, freedBy, changes = {}) {
  const calls = [];
  const record = async call => void calls.push(call);
  const disk = {
    source: '/dev/sdb',
    isInUse: async () => !calls.includes(freedBy),
    thaw: () => record('thaw'),
    listHolders: () => holders,
    planStops: async found => planHolderStops(found, { units: UNITS, isUnmanaged: () => false }),
    stopUnit: unit => record(`stop ${unit}`),
    stopContainer: ({ id }) => record(`stop ${id}`),
    signal: ({ pid }, signal) => record(`${signal} ${pid}`),
    ...changes,
  };
  const result = await new DiskRelease(disk, performance.now() + 1500, () => undefined).run();
  return { calls, ...result };
}

describe('the release of a disk', { concurrency: true }, () => {
  test('a disk that becomes free by itself causes no signal', async () => {
    const answers = [true, false];
    const { calls, parts } = await release([SLEEP], '', { isInUse: async () => answers.shift() });
    assert.deepEqual(calls, []);
    assert.deepEqual(parts, []);
  });

  test('a disk that stays in use without a holder is left as a part', async () => {
    assert.deepEqual((await release([], 'nothing')).parts, ['disk /dev/sdb in use']);
  });

  test('a frozen disk is thawed', async () => {
    assert.deepEqual((await release([], 'thaw')).parts, []);
  });

  test('a holder that ignores SIGTERM is killed, and named', async () => {
    assert.deepEqual(await release([SLEEP], 'SIGKILL 7'), {
      calls: ['thaw', 'SIGTERM 7', 'SIGCONT 7', 'SIGKILL 7'],
      parts: [],
      awaited: ['process 7 (sleep)'],
      killed: ['process 7 (sleep)'],
    });
  });

  test('a unit and a container are stopped before any signal', async () => {
    const { calls } = await release(
      [{ ...SLEEP, unit: 'backup.service', container: CONTAINER }],
      'SIGKILL 7',
    );
    assert.deepEqual(calls, ['thaw', 'stop backup.service', 'stop abc', 'SIGKILL 7']);
  });

  test('a container that its runtime does not stop gets SIGTERM', async () => {
    const stopContainer = () => Promise.reject(new Error('no such container'));
    const { calls } = await release([{ ...SLEEP, container: CONTAINER }], 'SIGTERM 7', { stopContainer });
    assert.deepEqual(calls, ['thaw', 'SIGTERM 7', 'SIGCONT 7']);
  });

  test('while systemd does not answer, no process gets a signal', async () => {
    const stopUnit = () => Promise.reject(new Error('timeout'));
    const { calls, parts } = await release([{ ...SLEEP, unit: 'backup.service' }], 'nothing', { stopUnit });
    assert.deepEqual(calls, ['thaw']);
    assert.deepEqual(parts, ['disk /dev/sdb in use', 'process 7 (sleep)']);
  });
});
