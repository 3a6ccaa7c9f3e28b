import assert from 'node:assert/strict';
import { cpSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { RUNNING, TRYING } from '../../test/support/clusters/paper-healing.ts';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { Cluster } from './cluster.ts';

function replace(db: FakeDatabase): void {
  renameSync(db.locate('data'), db.locate('old'));
  cpSync(db.locate('old'), db.locate('data'), { recursive: true });
}

function unpackBackup(db: FakeDatabase): void {
  replace(db);
  db.write('data/backup_label', 'LABEL: x');
}

for (const [title, change, isAttempt, isStarted] of [
  ['a new setting', db => db.write('data/postgresql.conf', 'new'), true, true],
  ['a new folder', replace, true, false],
  ['a new folder', replace, false, true],
  ['a backup without a primary', unpackBackup, true, false],
  ['a changed table', db => db.write('data/base/5/123', 'half'), true, false],
  ['a changed tablespace', db => db.write('data/pg_tblspc/9/PG_15_1/5/124', 'half'), true, false],
] as const)
  test(`${isAttempt ? 'an attempt' : 'a person'} ${isStarted ? 'starts' : 'does not start'} ${title}`, async context => {
    const db = new FakeDatabase(context);
    db.write('data/PG_VERSION', '15');
    db.write('data/base/5/123', 'rows');
    context.mock.method(db.context.cluster, 'isUnaskedAttempt', async () => isAttempt);
    await ACTIONS.start(db.context);
    await ACTIONS.stop(db.context);
    // The times of files have the steps of the kernel's tick.
    await wait(25);
    change(db);
    if (isStarted) return assert.equal(await ACTIONS.start(db.context), 0);
    for (let i = 0; i < 2; i += 1) {
      await assert.rejects(ACTIONS.start(db.context), /were replaced/);
      await ACTIONS.stop(db.context);
    }
  });

test('the agent finds its attempt in the CIB', async () => {
  const ask = output =>
    new Cluster({
      request: async () => ({ ok: true, output }),
      resource: 'web',
      node: 'a',
      isFile: false,
    }).isUnaskedAttempt();
  assert.deepEqual([await ask(TRYING), await ask(RUNNING)], [true, false]);
});
