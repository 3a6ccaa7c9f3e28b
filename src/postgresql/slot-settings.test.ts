import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createCopy } from '../../test/support/hosts/fake-postgresql.ts';
import { checkSlots } from './slot-settings.ts';

test('only a logical slot excludes wal_level=replica', context => {
  const db = createCopy(context);
  const addSlot = (name: string, database: number): void => {
    const state = Buffer.alloc(200);
    state.writeUInt32LE(database, 80);
    mkdirSync(db.locate(`data/pg_replslot/${name}`), { recursive: true });
    writeFileSync(db.locate(`data/pg_replslot/${name}/state`), state);
  };
  const check = (level: string) => checkSlots(db.context.instance, { wal_level: level });

  addSlot('backup', 0);
  assert.doesNotThrow(() => check('replica'));
  addSlot('orders', 5);
  assert.throws(() => check('replica'), /wal_level must be logical for its slots: orders$/);
  assert.doesNotThrow(() => check('Logical'));
});
