import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCounts } from './allowances.ts';
import { OPERATIONS } from './operations.ts';
import { runTrial } from './trial.ts';

test('a trial names the allowance of each stop and each fencing', () => {
  const { allowances } = runTrial(OPERATIONS.move, [['begin stop web n2', 'agent-fails']]);
  assert.deepEqual(allowances, ['requested-stop', 'failed-stop']);
});

test('the most frequent allowance is first', () => {
  assert.equal(formatCounts(['no-quorum', 'failed-stop', 'failed-stop']), 'failed-stop 2, no-quorum 1');
});
