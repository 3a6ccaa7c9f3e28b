import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAbsences } from './absences.ts';

const PLACE = { author: 'n1', node: 'n1', resource: 'app' };

const start = (time: number) => ({
  ...{ ...PLACE, kind: 'result', operation: 'start', outcome: 'ok', time },
  ...{ isAvailable: true, awaitsAnswer: true },
});
const stop = (time: number) => ({
  ...PLACE,
  kind: 'result',
  operation: 'stop',
  outcome: 'ok',
  time,
  awaySince: time,
});
const check = (state: string, time: number, awayMs?: number) => ({
  ...PLACE,
  kind: 'check',
  state,
  time,
  awayMs,
});

const RESTART = [stop(10_000), start(11_000)];

const describe = (...events: readonly object[]) =>
  listAbsences(events).map(({ from, to, precision }) => `${from} to ${to}, ${precision}`);

test('an answer whose note has waited counts by the measure of its executor', () =>
  assert.deepEqual(describe(...RESTART, check('serves', 90_000, 4000)), ['10000 to 15000, exact']));

test('a start without a recorded answer gives a lower limit, which a later restart does not extend', () =>
  assert.deepEqual(describe(...RESTART, stop(500_000), start(501_000), check('serves', 501_100, 100)), [
    '10000 to 11000, lower-limit',
    '500000 to 501100, exact',
  ]));

test('the time of a release that has never served counts once', () => {
  const badRelease = [...RESTART, check('not-serving', 114_000, 103_000), check('ended', 200_000)];
  assert.deepEqual(describe(...badRelease, stop(200_000), start(201_000), check('serves', 202_000, 1000)), [
    '10000 to 200000, lower-limit',
    '200000 to 202000, exact',
  ]);
});

test('a failure after an answer that the record has missed does not extend the start', () => {
  const hang = [check('not-serving', 900_000, 40_000), check('ended', 950_000)];
  assert.deepEqual(
    describe(...RESTART, ...hang, stop(950_000), start(951_000), check('serves', 951_000, 0)),
    ['10000 to 11000, lower-limit', '860000 to 951000, upper-limit'],
  );
});

test('a failure that has passed does not extend a later stop', () => {
  const hang = [check('not-serving', 8000, 3000), check('serves', 9500, 4500)];
  assert.deepEqual(describe(...hang, ...RESTART, check('serves', 11_000, 0)), ['10000 to 11000, exact']);
});
