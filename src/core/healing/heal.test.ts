import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  define,
  failStarts,
  HOUR_MS,
  listClearings,
  RUNNING,
  run,
} from '../../../test/support/clusters/paper-healing.ts';
import { parseXml } from '../xml/parse.ts';
import { heal } from './heal.ts';

const MOVED = failStarts(RUNNING, 'web', ['a']);

test('an old failure is cleared after an hour of work', () => {
  assert.deepEqual(listClearings(MOVED, HOUR_MS - 1), []);
  assert.deepEqual(listClearings(MOVED, HOUR_MS), ['web a']);
});

for (const [title, cib] of [
  ['the service would move back', load(MOVED, 'location back web 100: a')],
  ['the service is unmanaged', load(MOVED, define('web', 'meta is-managed=false'))],
  ['the service is stopped', run(load(MOVED, define('web', 'meta target-role=Stopped')))],
  ['the cluster has other work', load(MOVED, define('new'))],
] as const)
  test(`an old failure stays if ${title}`, () => assert.deepEqual(listClearings(cib, HOUR_MS), []));

test('the pending record that a broken migration has left does not delay the outage of a relative', () => {
  const text = readFileSync(`${import.meta.dirname}/../../../test/support/data/broken-migration.xml`, 'utf8');
  const { plan, notes } = heal({ cib: parseXml(text).root, now: Date.UTC(2026, 0, 1, 0, 7, 30) });
  const { pendingAction, activeOn } = plan.status.resourceById.get('member-1');
  assert.deepEqual({ pendingAction, activeOn }, { pendingAction: 'migrate_from', activeOn: [] });
  assert.deepEqual(
    notes.retries.map(({ id, state }) => `${id} ${state}`),
    ['single-1 probing'],
  );
});
