import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  apply,
  failStarts,
  HOUR_MS,
  healAfter,
  now,
  RUNNING,
  replaceInStatus,
  reportProbes,
  request,
  run,
  setAll,
  step,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { formatMark } from '../cib/procedure-records.ts';
import { acceptsRequest } from '../cib/retry-note.ts';
import { findRetries } from '../health/retries.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { formatUnmetRequest } from '../report/status/retries.ts';
import { withAttribute } from '../xml/element.ts';
import { listOpenRequests } from './requests.ts';

const HELD = step(failStarts(run(load(RUNNING, 'primitive db ocf:heartbeat:mysql')), 'db'));
const readRetry = cib => readHealingNotes(cib).retries[0];
const describe = cib => formatUnmetRequest(readRetry(cib), 0);
/** The cluster without any obstacle, but with these notes. */
const endObstacle = cib => withHealingNotes(HELD, readHealingNotes(cib));
const loseNode = cib => inject(cib, { nodesFailed: ['c'] }, now);

/** Returns the CIB after the rehearsals of all scopes. */
function decide(cib, delayMs = 0) {
  const next = step(cib, delayMs);
  const { state, isRequested } = readRetry(next);
  return state === 'waiting' && isRequested ? decide(next, delayMs) : next;
}

function startOnlyCorosync(cib) {
  const draft = new CibDraft(cib);
  draft.setNodeState('c', { in_ccm: 'true', crmd: 'offline', join: 'down', expected: 'down' });
  return draft.toCib();
}

for (const [title, obstruct, reason] of [
  ['a fencing', loseNode, 'c must be fenced first'],
  ['the quorum', cib => withAttribute(cib, 'have-quorum', '0'), 'the cluster has no quorum'],
  [
    'a drain',
    cib => replaceInStatus(cib, [formatMark('crm node drain c', now + HOUR_MS)]),
    '"crm node drain c" is running',
  ],
  ['a node that has left', startOnlyCorosync, 'c must join the cluster first'],
  ['a rebooted node', cib => startOnlyCorosync(run(loseNode(cib))), 'c must join the cluster first'],
])
  test(`a request waits five minutes for ${title}`, () => {
    const kept = decide(obstruct(request(HELD)));
    assert.equal(describe(kept), `db waits for its requested retry until 00:05:00, because ${reason}.`);
    assert.equal(describe(step(kept, 299_000)), describe(kept));
    assert.equal(healAfter(kept, 299_000).deadline, now + 300_000);
    assert.deepEqual(listOpenRequests(healAfter(kept).plan), []);
    assert.deepEqual(listOpenRequests(healAfter(endObstacle(kept)).plan), ['db']);
    assert.equal(readRetry(step(endObstacle(kept), 299_000)).state, 'probing');
    const late = step(endObstacle(kept), 300_000);
    assert.equal(readRetry(late).state, 'held');
    assert.equal(describe(late), `The request to retry db ended at 00:05:00. The reason then: ${reason}.`);
  });

const KEPT = step(loseNode(request(HELD)));
const RENEWED = step(endObstacle(KEPT), 60_000);
const PROBED = reportProbes({ a: 7, b: 7, c: 7 }, RENEWED, 'db');

test('a further obstacle gives a request no more time, but a further command does', () => {
  assert.match(describe(step(loseNode(RENEWED), 60_000)), /until 00:05:00/);
  assert.ok(acceptsRequest(readRetry(KEPT)));
  assert.match(describe(step(request(KEPT), 60_000)), /until 00:06:00/);
});

test('a clock that is set back does not prolong a request', () =>
  assert.match(describe(step(endObstacle(KEPT), -HOUR_MS)), /ended/));

test('a maintenance withdraws a request that waits', () => {
  const withdrawn = step(load(KEPT, 'property maintenance-mode=true'));
  assert.match(describe(step(endObstacle(withdrawn))), /ended at 00:00:00.* it is in maintenance/);
});

test('a start or a new failure uses a request up', () => {
  assert.equal(readRetry(apply(PROBED, 60_000)).unmet, undefined);
  const { state, unmet } = readRetry(step(setAll(endObstacle(KEPT), 'retry', 'unmet-failed-at', now - 1000)));
  assert.deepEqual([state, unmet], ['held', undefined]);
});

test('a missing ticket ends a request at once, and the health keeps the reason', () => {
  const refused = decide(request(load(HELD, 'rsc_ticket here site: db')));
  const [{ details }] = findRetries(healAfter(step(endObstacle(refused))).plan.status);
  assert.match(
    details,
    /ended at 00:00:00. The reason then: it could not start without its failures either. After/,
  );
});

test('the health has a request that waits, and the way to withdraw it', () => {
  const [{ text, details }] = findRetries(healAfter(KEPT).plan.status);
  assert.equal(`${text}.`, describe(KEPT));
  assert.match(details, /To withdraw the request, run "crm resource maintenance db on"\.$/);
});
