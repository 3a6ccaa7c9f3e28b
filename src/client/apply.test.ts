/** The ends of an application that a cluster does not produce on request. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyFile } from './apply.ts';

const WRITE = { operation: 'the change' };
const DENIED = { ok: false, refusal: 'denied', message: 'Permission denied' };

async function apply({ problems = [], reply = { ok: true }, isInterrupted = () => false }) {
  const requests = [];
  const client = {
    readInput: async () => ({}),
    request: async ({ operation }) =>
      operation === 'quorum' ? { ok: true } : requests.push(operation) && reply,
    isInterrupted,
  };
  const prepare = async () => ({
    plan: { risks: [], warnings: [], problems, differences: ['web'] },
    findings: [],
    inspect: async () => [],
    write: WRITE,
  });
  return { ...(await applyFile(client, { prepare, allowed: [], isCheck: false })), requests };
}

for (const [title, situation, expectedFailure, expectedRequests] of [
  ['a file with a problem is not written', { problems: ['wrong'] }, /^$/, []],
  ['nothing is written after an interruption', { isInterrupted: () => true }, /^interrupted$/, []],
  [
    'a refused change is not repeated',
    { reply: DENIED },
    /refused the change: Permission denied/,
    ['the change'],
  ],
  [
    'an outdated change is tried 20 times',
    { reply: { ok: false, refusal: 'old-data' } },
    /keep changing/,
    Array(20).fill('the change'),
  ],
])
  test(title, async () => {
    const { failure = '', requests } = await apply(situation);
    assert.match(failure, expectedFailure);
    assert.deepEqual(requests, expectedRequests);
  });
