import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Journal } from './journal.ts';

const createEvent = (order, fact) => ({ id: `${order}`, order, time: order, author: 'a', ...fact });
const listTexts = journal => journal.entries.map(({ text }) => text).join();

test('the history of a destroyed cluster ends when the server reads the record of the next one', () => {
  const journal = new Journal(() => undefined, [{ id: 1, text: 'from release 0.1.0', actions: [] }]);
  journal.addEvents([createEvent(2, { kind: 'left', node: 'retired' })], { isLive: false });
  assert.match(listTexts(journal), /0\.1\.0.*retired/);
  const firstDc = createEvent(3, {
    ...{ kind: 'configuration', user: 'hacluster', client: 'crmd', node: 'a', isByCluster: true },
    ...{ subjects: [], verb: 'added', summaries: [] },
    differences: [{ id: 'p', before: '', after: 'property dc-version=1' }],
  });
  journal.addEvents([firstDc, createEvent(4, { kind: 'joined', node: 'fresh', how: 'start' })], {
    isLive: false,
  });
  assert.match(listTexts(journal), /fresh/);
  assert.doesNotMatch(listTexts(journal), /0\.1\.0|retired/);
});

test('of the entries of an earlier release, only successful actions give a duration', () => {
  const start = { resource: 'web', operation: 'start', failure: '', durationMs: 5 };
  const journal = new Journal(
    () => undefined,
    [{ id: 1, actions: [start, { ...start, failure: 'timed out', durationMs: 20_000 }] }],
  );
  assert.deepEqual(journal.durations, { 'web start': 5 });
});
