import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureDowntime } from './downtime.ts';
import { listRecordedIncidents } from './incidents.ts';
import { describeCost } from './trouble.ts';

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

const crash = (time: number, rest: object = {}) =>
  result('app', 'monitor', time, { outcome: 'failed', awaySince: time - 500, ...rest });
const LOOP = [
  ...[crash(10_500), start('app', 11_000)],
  ...[crash(20_000, { relapseOf: 'app' }), start('app', 21_000)],
  ...[crash(30_000, { relapseOf: 'app' }), start('app', 31_000)],
];

test('a crash loop is one interruption, with the length that the history has', () => {
  assert.partialDeepStrictEqual(measure(...LOOP), {
    interruptions: 1,
    durationMs: 21_000,
    precision: 'upper-limit',
  });
  assert.match(describeCost(listRecordedIncidents(LOOP)[0]), /app was away for 21 s \(at most\)/);
});

test('a crash loop whose service is away again continues since its first crash', () =>
  assert.partialDeepStrictEqual(measure(...LOOP, crash(40_000, { relapseOf: 'app' })), {
    interruptions: 0,
    downSince: at(10_000),
  }));

const failCheck = (time: number, node = 'n1', resource = 'app') => ({
  ...{ kind: 'weakness', author: 'n1', time, weakness: `serving ${resource}`, subjects: [resource] },
  nodes: [node],
  text: 'any sentence',
});
const passCheck = (time: number) => ({ ...failCheck(time), isOver: true });

test('a failing check and the restart that ends it are one interruption', () => {
  const frozen = [failCheck(10_000), stop('app', 50_000), start('app', 50_600), passCheck(52_000)];
  assert.partialDeepStrictEqual(measure(...frozen), {
    interruptions: 1,
    durationMs: 42_000,
    precision: 'estimate',
  });
  assert.equal(measure(failCheck(10_000)).downSince, at(10_000));
  assert.equal(measure(failCheck(10_000, 'n1', 'other')).downSince, null);
});

test('the failing check of a clone counts only while its address is on that node', () => {
  const routing = { cloned: ['app'], addresses: [{ resource: 'ip', node: 'n2' }] };
  const measureClone = (...events: readonly object[]) =>
    measureDowntime(events, ['ip', 'app'], 100_000, routing).durationMs;
  const move = [stop('ip', 12_000), { ...start('ip', 13_000), node: 'n2' }];

  assert.equal(measureClone(...FIRST_STARTS, failCheck(10_000), ...move, passCheck(60_000)), 3000);
  assert.equal(measureClone(...FIRST_STARTS, failCheck(10_000, 'n3'), passCheck(60_000)), 0);
  assert.equal(measureClone(failCheck(10_000, 'n2'), passCheck(60_000)), 50_000);
});
