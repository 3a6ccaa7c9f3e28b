import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createCopy, type FakeDatabase, startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { listFolder } from '../agents/files.ts';
import { readProcessFile } from '../system/process-table.ts';
import { ACTIONS } from './actions.ts';
import { findRestoreCommand, runArchiveCommand } from './archive-commands.ts';
import { borrowTimelines, requestFreeTimeline } from './free-timeline.ts';
import { findPostmaster } from './server.ts';

async function startBesideArchive(context: TestContext): Promise<FakeDatabase> {
  const db = await startStandby(context);
  db.write('data/postgresql.conf', 'restore_command = cp ../archive/%f %p');
  db.write('archive/00000002.history', '1 0/10');
  db.write('data/pg_wal/archive_status/1.partial.ready', '');
  return db;
}

test('a failover does not read the archive', async context => {
  const db = await startBesideArchive(context);
  await ACTIONS.promote(db.context);
  assert.deepEqual(listFolder(db.locate('data/pg_wal/archive_status')), ['1.partial.ready']);
});

test("a person's promotion borrows the timelines of the archive once, and does not follow them", async context => {
  const db = await startBesideArchive(context);
  requestFreeTimeline(db.context.instance);
  await ACTIONS.promote(db.context);
  assert.match(
    readProcessFile(findPostmaster(db.context.instance)?.pid ?? 0, 'cmdline') ?? '',
    /recovery_target_timeline=1/,
  );
  assert.deepEqual(listFolder(db.locate('data/pg_wal/archive_status')), [
    '00000002.history.done',
    '1.partial.done',
  ]);
  assert.equal(db.read('side/free-timeline'), undefined);
});

for (const hasOwn of [false, true])
  test(`after a power cut ${hasOwn ? 'in' : 'before'} that promotion, the borrowed files ${hasOwn ? 'stay' : 'are deleted'}`, async context => {
    const db = await startBesideArchive(context);
    requestFreeTimeline(db.context.instance);
    await borrowTimelines(db.context);
    if (hasOwn) db.write('data/pg_wal/00000003.history', '');
    await ACTIONS.stop(db.context);
    await ACTIONS.start(db.context);
    assert.equal(existsSync(db.locate('data/pg_wal/00000002.history')), hasOwn);
  });

test('only a plain command of pgBackRest gives a restore_command', context => {
  const db = createCopy(context);
  db.write('data/postgresql.conf', 'archive_command = pgbackrest --stanza=shop archive-push %p');
  assert.equal(findRestoreCommand(db.context.instance), 'pgbackrest --stanza=shop archive-get %f %p');
  db.write('data/postgresql.conf', 'archive_command = pgbackrest archive-push %p && cp %p /mirror');
  assert.equal(findRestoreCommand(db.context.instance), '');
});

test('a command of the archive has the variables of the server, and a time limit', async context => {
  const db = createCopy(context);
  db.write('side/environment', "PGBACKREST_KEY = 'it''s $x'");
  const command = 'echo "$PGBACKREST_KEY %f %%" >seen; sleep 600';
  assert.equal(
    await runArchiveCommand(db.context.instance, { command, path: '/a/b', timeoutMs: 2000 }),
    'no result within 2 s',
  );
  assert.equal(db.read('data/seen'), "it's $x b %");
});

test('a failover skips the timeline of a conflict that has been replaced since', async context => {
  const db = await startBesideArchive(context);
  const manualWork = { reason: 'by hand', isBypassed: true, history: { timeline: 2, text: '1 0/20' } };
  db.peers = [{ node: 'c', state: 'standby', manualWork }];
  await ACTIONS.monitor(db.context);
  db.peers = [];
  await ACTIONS.promote(db.context);
  assert.equal(db.read('data/pg_wal/00000002.history'), '1 0/20');
});
