import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  apply,
  define,
  HOUR_MS,
  listActions,
  listStates,
  NODES,
  now,
  PROBED,
  reportProbes,
  run,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { formatOutlook } from '../report/status/retries.ts';
import { withAttribute } from '../xml/element.ts';

const CLEARED = apply(PROBED);
const readRetry = cib => readHealingNotes(cib).retries[0];
const loseQuorum = cib => withAttribute(cib, 'have-quorum', '0');
/** The first monitor follows the start on a. */
const listProbedNodes = cib => listActions(cib, 'monitor').slice(1);

test('a start that is not delayed gets no second probes', () =>
  assert.deepEqual(listProbedNodes(CLEARED), []));

for (const [title, delay] of [
  ['a fencing', cib => inject(cib, { nodesFailed: ['c'] }, now)],
  ['the quorum', loseQuorum],
])
  test(`the probes are repeated once after a start has waited for ${title}`, () => {
    const delayed = apply(apply(delay(CLEARED)), HOUR_MS);
    assert.match(formatOutlook(readRetry(delayed), { now, zoneOffset: 0 }), /its start waits/);
    const free = withHealingNotes(CLEARED, readHealingNotes(delayed));
    assert.deepEqual(listProbedNodes(free), NODES);
    assert.deepEqual(listProbedNodes(reportProbes({ a: 7 }, apply(free))), ['b', 'c']);
    const probed = apply(reportProbes({ a: 7, b: 7, c: 7 }, apply(free)));
    assert.deepEqual(listProbedNodes(probed), []);
    assert.deepEqual(listStates(run(probed)), ['recovered']);
  });

test('a stop of the resource ends an attempt whose start waits', () =>
  assert.deepEqual(
    listStates(load(apply(loseQuorum(CLEARED)), define('web', 'meta target-role=Stopped'))),
    [],
  ));
