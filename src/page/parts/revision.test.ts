import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRevision } from './revision.ts';

test('the version of the configuration does not look like a release', () => {
  assert.equal(formatRevision('0.7'), 'revision 7');
  assert.equal(formatRevision('2.7'), 'revision 7 of admin_epoch 2');
});

test('a restored draft has no version yet', () =>
  assert.equal(formatRevision('unknown'), 'the last revision'));
