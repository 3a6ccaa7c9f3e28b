import assert from 'node:assert/strict';
import fs, { rmSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  createCopy,
  type FakeDatabase,
  formatControl,
  readSetting,
  repair,
  SUCCESSOR,
} from '../../test/support/hosts/fake-postgresql.ts';
import { listFolder } from '../agents/files.ts';
import { ACTIONS } from './actions.ts';
import { performArchiving } from './archiving.ts';
import { listUnarchived, reportBacklog, returnToServer, setAsideUnarchived, yieldRoom } from './backlog.ts';
import { listReady } from './data-folder.ts';
import { tendBacklog } from './wal-consumers.ts';

/** Segments have 128 bytes, and the successor has left the timeline at the byte 200. */
const BEFORE_FORK = '000000010000000000000000';
const WITH_FORK = '000000010000000000000001';

const formatSegment = (lsn: bigint) => new Uint8Array(new BigUint64Array(16).with(1, lsn).buffer);

function crashPrimary(
  context: TestContext,
  settings = 'archive_command = cp $PWD/%p ../archive/%f',
): FakeDatabase {
  const db = createCopy(context);
  db.write('control', `${formatControl('7')}Database cluster state: in production`);
  db.write('data/postgresql.conf', `archive_mode = on\n${settings}`);
  fs.mkdirSync(db.locate('archive'));
  for (const [i, name] of [BEFORE_FORK, WITH_FORK].entries()) {
    db.write(`data/pg_wal/${name}`, formatSegment(128n * BigInt(i)));
    db.write(`data/pg_wal/archive_status/${name}.ready`, '');
  }
  return db;
}

const listNames = (db: FakeDatabase) => listUnarchived(db.context.instance).map(({ name }) => name);

async function archive(db: FakeDatabase): Promise<readonly string[]> {
  const { instance, run } = db.context;
  await performArchiving({ instance, primary: SUCCESSOR.position, runFolder: run.path });
  return listFolder(db.locate('archive'));
}

test('a start takes the waiting files from the server, and only those before the fork are archived', async context => {
  const db = crashPrimary(context);
  await ACTIONS.start(db.context);
  assert.ok(db.flushed.includes('side/unarchived-wal'));
  assert.deepEqual(listReady(db.context.instance), []);
  assert.equal(readSetting(db, 'wal_recycle'), 'off');
  assert.match(db.attributes.get('db-wal-archive') ?? '', /^pending/);
  rmSync(db.locate(`data/pg_wal/${BEFORE_FORK}`));
  assert.deepEqual(await archive(db), [BEFORE_FORK]);
  await tendBacklog(db.context, SUCCESSOR.position, { isFinal: false });
  assert.deepEqual(listNames(db), [WITH_FORK], 'a conflict keeps its WAL');
  await tendBacklog(db.context, SUCCESSOR.position, { isFinal: true });
  assert.deepEqual(listFolder(db.locate('side/unarchived-wal')), []);
});

for (const [title, path, text] of [
  ['a standby', 'control', formatControl('7')],
  ['a base backup', 'data/backup_label', ''],
  ['half a rewind', 'side/unusable', ''],
  ['a database without an archive', 'data/postgresql.conf', 'archive_mode = off'],
] as const)
  test(`${title} owes nothing to the archive`, context => {
    const db = crashPrimary(context);
    db.write(path, text);
    setAsideUnarchived(db.context.instance);
    assert.deepEqual(listNames(db), []);
  });

test('a segment without a status is set aside only if it is complete', context => {
  const db = crashPrimary(context);
  for (const name of [BEFORE_FORK, WITH_FORK]) rmSync(db.locate(`data/pg_wal/archive_status/${name}.ready`));
  db.setProgram('pg_waldump', 'test -e complete');
  setAsideUnarchived(db.context.instance);
  assert.deepEqual(listNames(db), [BEFORE_FORK]);
  db.write('complete', '');
  setAsideUnarchived(db.context.instance);
  assert.deepEqual(listNames(db), [BEFORE_FORK, WITH_FORK]);
});

for (const [title, content] of [
  ['recycled', formatSegment(1280n)],
  ['truncated', ''],
] as const)
  test(`a ${title} file is a hole, and is not archived`, async context => {
    const db = crashPrimary(context);
    setAsideUnarchived(db.context.instance);
    db.write(`data/pg_wal/${BEFORE_FORK}`, content);
    assert.deepEqual(await archive(db), []);
    assert.match(db.read('side/archive-hole') ?? '', /overwritten/);
  });

test('a rewind does not reach the files, and brings no work for the archiver', async context => {
  const db = crashPrimary(context);
  setAsideUnarchived(db.context.instance);
  db.setProgram(
    'pg_rewind',
    `cd data; : >backup_label >pg_wal/${BEFORE_FORK} >pg_wal/archive_status/2.ready`,
  );
  await repair(db, 'rewind');
  assert.deepEqual(listReady(db.context.instance), []);
  assert.deepEqual(await archive(db), [BEFORE_FORK]);
});

for (const setting of ['archive_command = false', 'archive_command = true\narchive_library = basic_archive'])
  test(`with ${setting.split('\n').at(-1)}, a file stays until the archive has the same`, async context => {
    const db = crashPrimary(context, `${setting}\nrestore_command = cp ../archive/%f %p`);
    setAsideUnarchived(db.context.instance);
    db.write(`archive/${BEFORE_FORK}`, 'other');
    await archive(db);
    assert.deepEqual(listNames(db), [BEFORE_FORK, WITH_FORK]);
    db.write(`archive/${BEFORE_FORK}`, formatSegment(0n));
    await archive(db);
    assert.deepEqual(listNames(db), [WITH_FORK]);
  });

test('a promoted server gets back only the files of its history', context => {
  const db = crashPrimary(context);
  setAsideUnarchived(db.context.instance);
  returnToServer(db.context.instance, SUCCESSOR.position);
  assert.deepEqual(listReady(db.context.instance), [BEFORE_FORK]);
  assert.deepEqual(listNames(db), [WITH_FORK]);
});

test('the files make room for a copy only if that is enough', context => {
  const db = crashPrimary(context);
  setAsideUnarchived(db.context.instance);
  rmSync(db.locate(`data/pg_wal/${BEFORE_FORK}`));
  assert.equal(yieldRoom(db.context.instance, 129), false);
  assert.equal(yieldRoom(db.context.instance, 128), true);
  assert.match(db.read('side/archive-hole') ?? '', /make room/);
});

test('a damaged list is reported, and prevents no promotion', async context => {
  const db = createCopy(context);
  db.write('side/unarchived', '{');
  await ACTIONS.start(db.context);
  assert.equal(await ACTIONS.promote(db.context), 0);
  assert.match(db.attributes.get('db-wal-archive') ?? '', /unarchived is damaged/);
});

test('the report of a backlog has the end of the complete segments, also when all are archived', context => {
  const db = crashPrimary(context);
  const { instance } = db.context;
  db.write('control', `${formatControl('7').replace('0/100', '0/10')}Database cluster state: in production`);
  db.write('data/pg_wal/000000010000000000000002', formatSegment(0n));
  for (const status of ['ready', 'done']) {
    setAsideUnarchived(instance);
    assert.equal(reportBacklog(instance)?.end, 256, status);
  }
});
