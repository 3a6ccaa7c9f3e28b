import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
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
  ['an unpacked backup', unpackBackup, true, false],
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

test('a repair in single-user mode outlasts a stop, and prevents a start', async context => {
  const db = new FakeDatabase(context);
  db.write('tools/postgres', '#!/bin/sh\necho ready; read -r _');
  const session = spawn(db.locate('tools/postgres'), ['--single', 'shop'], { cwd: db.locate('data') });
  const ended = once(session, 'exit');
  await once(session.stdout, 'data');
  await ACTIONS.stop(db.context);
  await assert.rejects(ACTIONS.start(db.context), /--single/).finally(() => session.stdin.end('\n'));
  assert.deepEqual(await ended, [0, null]);
});
