import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  apply,
  CLONED,
  define,
  failStarts,
  HOUR_MS,
  listActions,
  listStates,
  NODES,
  now,
  PAUSE_MS,
  PROBED,
  reportProbes,
  run,
  step,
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

/** `webs` runs on a. The attempt for its next instance has waited for a fencing, which has ended. */
function delayInstance(max) {
  const down = failStarts(run(load(CLONED, `clone webs web meta clone-max=${max}`)), 'web', ['b', 'c']);
  const cleared = apply(reportProbes({ b: 7, c: 7 }, step(step(down), PAUSE_MS)));
  assert.deepEqual(listActions(cleared, 'start'), ['b']);
  return withHealingNotes(cleared, readHealingNotes(apply(inject(cleared, { nodesFailed: ['c'] }, now))));
}

test('the delayed start of a further instance does not exceed clone-max beside a copy that was started by hand', () => {
  const free = delayInstance(2);
  assert.deepEqual(listProbedNodes(free), ['b', 'c']);
  const found = apply(reportProbes({ b: 7, c: 0 }, apply(free)));
  assert.deepEqual([listActions(found, 'start'), listActions(found, 'stop')], [[], []]);
});

test('a clone that may run on each node needs no second probes', () =>
  assert.deepEqual(listProbedNodes(delayInstance(3)), []));
