import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fuzz } from './fuzz.ts';

test('odd and invalid input harms no cluster', async () => {
  const result = await fuzz({ requests: 2000, messages: 2000, seed: 1 });
  assert.deepEqual(result.problems, []);
  assert.ok(result.acceptedRequests > 200 && result.acceptedMessages > 200);
});
