import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  healAfter,
  listActions,
  listClearings,
  now,
  PAUSE_MS,
  PROBED,
  RUNNING,
  reportFatalFailure,
  reportProbes,
  run,
  step,
} from '../../../test/support/clusters/paper-healing.ts';
import { withHealingNotes } from '../cib/healing-notes.ts';
import { formatPlace } from '../cib/note-fields.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { listOutstanding } from './probes.ts';

test('an attempt clears the failure of one node, and only after the last probe', () => {
  const partial = reportProbes({ a: 7, b: 7 });
  assert.deepEqual(listActions(partial, 'monitor'), ['c']);
  assert.deepEqual(listClearings(partial), []);
  assert.deepEqual(listClearings(PROBED), ['web a']);
});

test('a probe that is planned stays outstanding, and that of a node which has left does not', () => {
  const partial = reportProbes({ a: 7, b: 7 });
  assert.deepEqual(listActions(step(partial, PAUSE_MS), 'monitor'), ['c']);
  assert.deepEqual(listClearings(load(partial, 'location blind web resource-discovery=never -inf: c')), [
    'web a',
  ]);
});

test('an attempt waits for the probe of a node that is joining', () => {
  const draft = new CibDraft(reportProbes({ a: 7, b: 7 }));
  draft.setNodeState('c', { crmd: 'offline', join: 'down', expected: 'down' });
  const cib = withHealingNotes(draft.toCib(), { deferredAt: now });
  const { notes, clearings } = healAfter(cib, PAUSE_MS);
  assert.deepEqual(listOutstanding(cib, notes.retries[0]).map(formatPlace), ['web c']);
  assert.deepEqual(clearings, []);
});

test('a copy that was started by hand is neither stopped nor started a second time', () => {
  const [early, found] = [reportProbes({ b: 0 }), reportProbes({ a: 7, b: 0, c: 7 })];
  assert.deepEqual(listClearings(early), []);
  assert.deepEqual(listClearings(found), ['web b']);
  for (const cib of [early, found])
    assert.deepEqual([...listActions(cib, 'stop'), ...listActions(cib, 'start')], []);
});

test('a copy that was started by hand does not stay at the cost of another service', () =>
  assert.deepEqual(
    listClearings(load(reportProbes({ a: 0, b: 7, c: 7 }), 'colocation apart -inf: mail web')),
    [],
  ));

test('a copy that a probe finds without an attempt does not clear a failure', () =>
  assert.deepEqual(listClearings(withHealingNotes(reportProbes({ a: 7, b: 0, c: 7 }), { retries: [] })), []));

test('a node whose probe still fails keeps its failure', () =>
  assert.deepEqual(listClearings(run(reportProbes({ a: 5, b: 7, c: 7 }))), []));

test('a copy that was started by hand stays after a fatal failure on another node', () => {
  const probing = step(step(run(reportFatalFailure(RUNNING))), PAUSE_MS);
  const found = reportProbes({ a: 7, b: 0, c: 7 }, probing);
  assert.deepEqual(listClearings(found), ['web a']);
  assert.deepEqual(listActions(found, 'stop'), []);
});
