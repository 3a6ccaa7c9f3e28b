import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAbsences } from './absences.ts';

const result = (time: number, node: string, operation: string, rest = {}) => ({
  kind: 'result',
  author: 'a',
  resource: 'db',
  outcome: 'ok',
  time,
  node,
  operation,
  ...rest,
});

test('the stop after a failed probe begins an absence only on the node of the service', () => {
  const listBegins = (node: string) =>
    listAbsences([
      result(1000, 'a', 'start', { isAvailable: true, isAlone: true }),
      result(2000, node, 'probe', { outcome: 'failed' }),
      result(3000, node, 'stop', { awaySince: 2900 }),
    ]).map(({ from }) => from);
  assert.deepEqual(listBegins('a'), [2900]);
  assert.deepEqual(listBegins('b'), []);
});

test('an absence is withdrawn if the service runs when the cluster has settled', () => {
  const countAbsences = (rest: object) =>
    listAbsences([
      result(3000, 'a', 'stop', { awaySince: 2900 }),
      { kind: 'settled', author: 'b', time: 4000, hasQuorum: true, ...rest },
    ]).length;
  assert.equal(countAbsences({}), 1);
  assert.equal(countAbsences({ running: ['db'] }), 0);
});

const FENCING = { kind: 'fencing', author: 'b', node: 'a', action: 'off', time: 5000, lastSeen: 4000 };

test('a fencing ends a service whose start the CIB did not have yet', () => {
  const absences = listAbsences([
    result(1000, 'a', 'start', { isAvailable: true, isAlone: true }),
    { kind: 'lost', author: 'b', node: 'a', part: 'pacemakerd', time: 3000, hasQuorum: true, services: [] },
    { ...FENCING, services: [] },
  ]);
  assert.deepEqual(
    absences.map(({ from }) => from),
    [4000],
  );
});

test('a clone that a probe finds on another node was not away', () => {
  const countAbsences = (operation: string, outcome: string) =>
    listAbsences([
      { ...FENCING, services: [{ resource: 'db', since: 4000 }] },
      result(6000, 'b', operation, { outcome, isAvailable: true }),
    ]).length;
  assert.equal(countAbsences('start', 'ok'), 1);
  assert.equal(countAbsences('probe', 'active'), 0);
});

for (const [situation, cause, precision] of [
  ['a stop', result(3000, 'a', 'stop', { awaySince: 2900, author: 'b' }), 'exact'],
  [
    'a failed monitor',
    result(3000, 'a', 'monitor', { awaySince: 1000, outcome: 'failed', author: 'b' }),
    'upper-limit',
  ],
  ['a fencing', { ...FENCING, services: [{ resource: 'db', since: 4000 }] }, 'estimate'],
])
  test(`after ${situation}, the precision of the absence is ${precision}`, () => {
    const [absence] = listAbsences([cause, result(6000, 'b', 'start', { isAvailable: true, author: 'b' })]);
    assert.equal(absence.precision, precision);
  });

const STOP = result(3000, 'a', 'stop', { awaySince: 2900 });
const ISOLATION = { kind: 'lost', author: 'a', node: 'b', hasQuorum: false, observers: ['a'], services: [] };

test('a clone that only a minority has stopped was not away', () => {
  const count = (rest: object) =>
    listAbsences([ISOLATION, STOP, result(9000, 'a', 'start', { isAvailable: true, ...rest })]).length;
  assert.equal(count({}), 0);
  assert.equal(count({ isAlone: true }), 1);
});

test('a service that a minority has stopped may run elsewhere, until the quorum is back', () => {
  const isUncertain = (...later: object[]) => listAbsences([ISOLATION, STOP, ...later])[0].isUncertain;
  assert.equal(isUncertain(), true);
  assert.equal(isUncertain({ kind: 'settled', author: 'a', hasQuorum: true }), undefined);
  assert.equal(isUncertain({ kind: 'joined', author: 'b', node: 'a' }), undefined);
});

test('a service that a probe finds has returned at some time before', () => {
  const [{ precision }] = listAbsences([
    STOP,
    result(9000, 'a', 'probe', { outcome: 'active', isAvailable: true }),
  ]);
  assert.equal(precision, 'upper-limit');
});

test('the step of a clock is no downtime', () => {
  const steps = ['a', 'b'].map(author => ({ kind: 'clock', author, stepMs: 60_000 }));
  const [{ from, to, precision }] = listAbsences([
    STOP,
    ...steps,
    result(64_900, 'a', 'start', { isAvailable: true }),
  ]);
  assert.deepEqual([to - from, precision], [2000, 'estimate']);
});
