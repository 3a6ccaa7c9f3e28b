import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listViolations, testSingleFaults } from '../../../test/support/clusters/sweep-tests.ts';
import { drawPairs, listOperations } from './sweep.ts';

testSingleFaults(({ remote }) => remote === undefined);

test('drawn pairs of faults cause no violation', () => {
  assert.deepEqual(listViolations([...drawPairs(listOperations(), { seed: 1, count: 100 })]), []);
});
