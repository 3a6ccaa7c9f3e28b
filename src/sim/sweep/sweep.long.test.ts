import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listViolations, testSingleFaults } from '../../testing/sweep-tests.ts';
import { OPERATION_NAMES } from './operations.ts';
import { drawPairs } from './sweep.ts';

testSingleFaults(({ remote }) => remote === undefined);

test('drawn pairs of faults cause no violation', () => {
  assert.deepEqual(listViolations([...drawPairs(OPERATION_NAMES, { seed: 1, count: 100 })]), []);
});
