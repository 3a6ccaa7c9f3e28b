import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { computeLoadLevel, getActionLimit, getBatchLimit, type LoadLevel } from './load.ts';

const levelsOf = (processors: number, threshold: number, loads: readonly number[]): LoadLevel[] =>
  loads.map(loadAverage => computeLoadLevel({ loadAverage, daemonLoad: 0 }, { processors, threshold }));

test('the level depends on the load average for each processor and on load-threshold', () => {
  assert.deepEqual(levelsOf(4, 0.8, [3.8, 3.9, 5.2, 6.5]), ['normal', 'low', 'medium', 'high']);
  assert.deepEqual(levelsOf(4, 8, [38, 39]), ['normal', 'low']);
  assert.deepEqual(levelsOf(1, 0.8, [0.5, 0.6, 0.8, 1]), ['normal', 'low', 'medium', 'high']);
  assert.deepEqual(levelsOf(4, 0, [1000]), ['normal']);
});

test('a busy pacemakerd is a load, too', () => {
  const levelsFor = (processors: number, threshold: number, daemonLoads: readonly number[]) =>
    daemonLoads.map(daemonLoad =>
      computeLoadLevel({ loadAverage: 0, daemonLoad }, { processors, threshold }),
    );
  assert.deepEqual(levelsFor(4, 10, [0.75, 0.77, 0.86, 0.96]), ['normal', 'low', 'medium', 'high']);
  assert.deepEqual(levelsFor(4, 0.5, [0.4, 0.41, 0.8]), ['normal', 'low', 'extreme']);
  assert.deepEqual(levelsFor(1, 0, [0.3, 0.41]), ['normal', 'high']);
});

test('load divides the number of parallel actions of a node, but one is always allowed', () => {
  const limitsOf = (actionLimit: number) =>
    tabulate(['normal', 'low', 'medium', 'high', 'extreme'], level => getActionLimit({ level, actionLimit }));
  assert.deepEqual(limitsOf(16), { normal: 16, low: 8, medium: 4, high: 1, extreme: 1 });
  assert.deepEqual(limitsOf(2), { normal: 2, low: 1, medium: 1, high: 1, extreme: 1 });
});

test('one node with a high load limits the whole cluster, unless batch-limit is negative', () => {
  assert.equal(getBatchLimit(0, ['normal', 'medium'], 8), 0);
  assert.equal(getBatchLimit(0, ['normal', 'high'], 8), 4);
  assert.equal(getBatchLimit(0, ['extreme', 'high'], 8), 2);
  assert.equal(getBatchLimit(3, ['high'], 8), 3);
  assert.equal(getBatchLimit(30, ['high'], 1), 1);
  assert.equal(getBatchLimit(-1, ['high'], 8), -1);
});
