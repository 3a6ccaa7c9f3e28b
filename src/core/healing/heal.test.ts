import assert from 'node:assert/strict';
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
