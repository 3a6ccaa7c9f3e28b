import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatAction } from './action-text.ts';

for (const [action, text] of [
  [{ task: 'stonith', fencing: 'on' }, 'unfencing of a'],
  [{ task: 'do_shutdown' }, 'shutdown of a'],
  [{ task: 'load_stopped_a' }, 'release of capacity on a'],
])
  test(`an action without a resource is named "${text}"`, () =>
    assert.equal(formatAction({ node: 'a', key: action.task, ...action }), text));
