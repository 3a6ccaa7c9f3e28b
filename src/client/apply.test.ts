/** The ends of an application that a cluster does not produce on request. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../testing/stated-cluster.ts';
import { applyFile } from './apply.ts';

const WRITE = { operation: 'the change' };
const DENIED = { ok: false, refusal: 'denied', message: 'Permission denied' };

/** `web` keeps running after each write. */
async function apply({
  stops = [],
  problems = [],
  meta = {},
  reply = { ok: true },
  isInterrupted = () => false,
}) {
  const requests = [];
  const readInput = async () =>
    readStatedCluster({
      resources: formatPrimitive('web', requests.length === 0 ? {} : { 'target-role': 'Stopped', ...meta }),
      nodes: { n1: 'online' },
      history: ['n1 web start'],
    });
  const client = {
    readInput,
    request: async ({ operation }) => requests.push(operation) && reply,
    isInterrupted: () => isInterrupted(requests),
    ...{ elapsedMs: () => 0, sleep: async () => undefined, report: () => undefined },
  };
  const prepare = async () => ({ plan: { risks: [], problems, differences: ['web'] }, write: WRITE, stops });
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
  [
    'nothing is deleted after a refused stop',
    { stops: ['web'], reply: DENIED },
    /refused to stop web/,
    ['patch'],
  ],
  [
    'nothing is deleted after a blocked stop',
    { stops: ['web'], meta: { 'is-managed': 'false' } },
    /cannot stop web. Nothing was deleted/,
    ['patch'],
  ],
  [
    'nothing is deleted after an interrupted stop',
    { stops: ['web'], isInterrupted: requests => requests.length > 0 },
    /^interrupted. Nothing was deleted/,
    ['patch'],
  ],
])
  test(title, async () => {
    const { failure = '', requests } = await apply(situation);
    assert.match(failure, expectedFailure);
    assert.deepEqual(requests, expectedRequests);
  });
