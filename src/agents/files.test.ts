import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { deleteDurably, moveDurably, writeDurably } from './files.ts';

test('a write, a move and a deletion flush each folder that they change', context => {
  const db = new FakeDatabase(context);
  writeDurably(db.locate('side/mark'), '');
  assert.match(db.flushed.splice(0).join(), /^side\/mark.*,side$/);
  moveDurably(db.locate('side/mark'), db.locate('data/mark'));
  assert.deepEqual(db.flushed.splice(0), ['data', 'side']);
  deleteDurably(db.locate('data/mark'));
  assert.deepEqual(db.flushed, ['data']);
});
