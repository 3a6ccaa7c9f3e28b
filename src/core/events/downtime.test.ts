import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureDowntime } from './downtime.ts';

const result = (resource: string, operation: string, time: number, rest: object) => ({
  ...{ kind: 'result', author: 'n1', node: 'n1', outcome: 'ok' },
  ...{ resource, operation, time, ...rest },
});
const start = (resource: string, time: number) =>
  result(resource, 'start', time, { isAvailable: true, isAlone: true });
const stop = (resource: string, time: number) => result(resource, 'stop', time, { awaySince: time });

const FIRST_STARTS = [start('ip', 1000), start('app', 1500), start('other', 1500)];
const measure = (...events: readonly object[]) =>
  measureDowntime([...FIRST_STARTS, ...events], ['ip', 'app'], 100_000);
const at = (time: number): string => new Date(time).toISOString();

test('a service that has only started has no downtime since the oldest event', () =>
  assert.deepEqual(measure(stop('other', 2000)), {
    since: at(1000),
    interruptions: 0,
    durationMs: 0,
    precision: 'exact',
    unmeasured: 0,
    downSince: null,
  }));

test('the overlapping absences of two members count once', () => {
  const move = [stop('app', 2000), stop('ip', 2500), start('ip', 3000), start('app', 5000)];
  const restart = [stop('app', 8000), start('app', 8400)];
  const { interruptions, durationMs } = measure(...move, ...restart);
  assert.equal(interruptions, 2);
  assert.equal(durationMs, 3000 + 400);
});

test('a failure that a monitor has found makes the sum an upper limit', () => {
  const failure = result('app', 'monitor', 3000, { outcome: 'failed', awaySince: 2000 });
  assert.equal(measure(failure, start('app', 4000)).precision, 'upper-limit');
});

test('an outage that continues is no part of the sum, although one member has returned', () => {
  const { interruptions, downSince } = measure(stop('ip', 2000), stop('app', 2500), start('ip', 3000));
  assert.equal(interruptions, 0);
  assert.equal(downSince, at(2000));
});

test('a power cut of all nodes is one interruption of unknown length', () => {
  const { interruptions, unmeasured } = measure(start('ip', 9000), start('app', 9500));
  assert.equal(interruptions, 0);
  assert.equal(unmeasured, 1);
});

test('a service that was deleted and added again begins without downtime', () => {
  const deletion = { kind: 'settled', author: 'n1', time: 2100, hasQuorum: true, closed: ['app'] };
  const { since, durationMs } = measure(stop('app', 2000), deletion, start('app', 50_000));
  assert.equal(since, at(2100));
  assert.equal(durationMs, 0);
});
