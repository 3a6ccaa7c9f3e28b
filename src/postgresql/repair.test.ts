import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import {
  createCopy,
  FakeDatabase,
  formatControl,
  repair,
  SUCCESSOR,
} from '../../test/support/hosts/fake-postgresql.ts';
import { listFolder } from '../agents/files.ts';
import type { Repair } from '../core/replication/decision.ts';
import { ACTIONS } from './actions.ts';
import { keepWal } from './kept-folders.ts';
import { findPostmaster } from './server.ts';

const list = (db: FakeDatabase, path: string) => listFolder(db.locate(path));

function assertRepaired(db: FakeDatabase): void {
  assert.equal(db.read('data/rows'), 'new');
  assert.equal(db.read('data/postgresql.conf'), 'old');
  assert.equal(db.read('data/standby.signal'), '');
}

test('before a rewind, the WAL from the fork on is kept, and the data are marked as unusable', async context => {
  const db = new FakeDatabase(context);
  const nameSegment = (i: number) => `00000001000000000000000${i}`;
  db.write('data/pg_wal/archive_status/other.done', '');
  // The last file is a recycled one.
  for (const [i, address] of [0n, 128n, 256n, 0n].entries())
    db.write(`data/pg_wal/${nameSegment(i)}`, new Uint8Array(BigUint64Array.of(0n, address).buffer));
  await repair(db, 'rewind');
  assert.deepEqual(db.events, ['rewind beside kept-00001-wal own-files unusable']);
  assert.deepEqual(list(db, 'side/kept-00001-wal'), [1, 2].map(nameSegment));
  assert.deepEqual(list(db, 'side'), ['kept-00001-wal', 'rewound']);
  assert.equal(db.read(`data/pg_wal/archive_status/${nameSegment(1)}.done`), '');
  assertRepaired(db);
});

test('the files of timelines that have ended before the fork are not kept', context => {
  const db = new FakeDatabase(context);
  const nameSegment = (timeline: number) => `0000000${timeline}${'0'.repeat(16)}`;
  const ancestors = [0, 10, 20].map((begin, i) => ({ id: i + 1, begin }));
  for (const timeline of [1, 2, 4]) db.write(`data/pg_wal/${nameSegment(timeline)}`, '');
  const position = { ...SUCCESSOR.position, ancestors, timeline: { id: 5, begin: 30 } };
  keepWal(db.context.instance, {
    kind: 'rewind',
    reason: 'a test',
    primary: { ...SUCCESSOR, position },
    fork: 20,
  });
  assert.deepEqual(list(db, 'side/kept-00001-wal'), [2, 4].map(nameSegment));
});

for (const [title, script] of [
  ['fails', 'touch data/backup_label; exit 1'],
  ['finds no difference', 'exit 0'],
] as const)
  test(`a copy follows a rewind that ${title}`, async context => {
    const db = new FakeDatabase(context);
    db.setProgram('pg_rewind', script);
    await repair(db, 'rewind');
    assert.deepEqual(list(db, 'side'), ['kept-00001-wal', 'kept-00002-data']);
    assertRepaired(db);
  });

test('a copy keeps the old data, the mark, and the data that a person has given up earlier', async context => {
  const db = new FakeDatabase(context);
  for (const path of ['mark', 'kept-00001-replaced/rows', 'kept-00002-data/rows'])
    db.write(`side/${path}`, '');
  await repair(db, 'copy');
  assert.deepEqual(list(db, 'side'), ['kept-00001-replaced', 'kept-00002-data', 'mark']);
  assert.equal(db.read('side/kept-00002-data/rows'), 'old');
  assertRepaired(db);
});

test('after a power cut between its two renames, a copy deletes neither the old data nor the settings', async context => {
  const db = new FakeDatabase(context);
  rmSync(db.locate('data'), { recursive: true });
  for (const path of ['kept-00001-data/rows', 'own-files/postgresql.conf']) db.write(`side/${path}`, 'old');
  await repair(db, 'copy');
  assert.equal(db.read('side/kept-00001-data/rows'), 'old');
  assertRepaired(db);
});

test('the permission to replace another database counts once', async context => {
  const db = new FakeDatabase(context);
  db.write('control', formatControl('8'));
  for (const name of ['mark', 'replace']) db.write(`side/${name}`, '');
  await repair(db, 'copy');
  assert.deepEqual(list(db, 'side'), ['kept-00001-replaced']);
  assert.equal(db.read('data/postgresql.conf'), 'new');
});

test('a repair stops the server, and keeps the newest WAL even above its share of the disk', async context => {
  const db = new FakeDatabase(context);
  await ACTIONS.start(db.context);
  db.diskBytes = 1;
  for (const folder of ['side/kept-00001-wal', 'data/pg_wal']) db.write(`${folder}/00000001.history`, '#');
  await repair(db, 'rewind');
  assert.equal(findPostmaster(db.context.instance), undefined);
  assert.deepEqual(list(db, 'side'), ['kept-00002-wal', 'rewound', 'timelines']);
});

test('after an interrupted rewind, the copy gets the settings from before that rewind', async context => {
  const db = new FakeDatabase(context);
  db.write('side/unusable', '');
  db.write('side/own-files/postgresql.conf', 'old');
  db.write('data/postgresql.conf', 'new');
  await repair(db, 'copy');
  assertRepaired(db);
});

const REFUSALS: readonly (readonly [Repair['kind'], string, (db: FakeDatabase) => void, RegExp])[] = [
  ['rewind', 'the source is a standby', db => db.write('source', 't\n7|2|'), /no longer the primary/],
  [
    'rewind',
    'the source has a later timeline',
    db => db.write('source', 'f\n7|21|'),
    /no longer the primary/,
  ],
  ['rewind', 'the WAL cannot be kept', db => db.write('side/new-wal', ''), /EEXIST/],
  ['copy', 'the source has another database', db => db.write('source', 'f\n8|2|'), /no longer the primary/],
  [
    'copy',
    'the folder has another database',
    db => db.write('control', formatControl('8')),
    /another database/,
  ],
  [
    'copy',
    'the control file is damaged',
    db => db.write('control', `WARNING\n${formatControl('7')}`),
    /damaged/,
  ],
  [
    'copy',
    'a tablespace is inside the data',
    db => db.write('source', `f\n7|2|\n9|${db.locate('data/fast')}`),
    /by hand/,
  ],
  [
    'copy',
    'the folder of a tablespace has unknown files',
    db => {
      db.write('source', `f\n7|2|\n9|${db.locate('fast')}`);
      db.write('fast/PG_f_1/rows', '');
    },
    /fast has files that .* does not use/,
  ],
  ['rewind', 'a person has restored them meanwhile', db => db.write('data/recovery.signal', ''), /by hand/],
  [
    'copy',
    'a person restores them meanwhile',
    db => db.setProgram('pg_basebackup', 'mkdir side/new-data; touch data/recovery.signal'),
    /by hand/,
  ],
  [
    'copy',
    'it fails',
    db => db.setProgram('pg_basebackup', 'mkdir side/new-data; echo lost >&2; exit 1'),
    /lost/,
  ],
  [
    'copy',
    'it does not fit',
    db => db.setProgram('pg_basebackup', 'echo "0/2000000 kB (0%)" >&2'),
    /no room/,
  ],
];
for (const [kind, title, prepare, reason] of REFUSALS)
  test(`a ${kind} changes no data if ${title}`, async context => {
    const db = new FakeDatabase(context);
    prepare(db);
    await repair(db, kind);
    assert.match(db.read('run/progress') ?? '', reason);
    assert.equal(db.read('data/rows'), 'old');
  });

test('a rewind follows a checkpoint of the primary, and needs no room for a whole copy', async context => {
  const db = new FakeDatabase(context);
  db.setProgram('psql', 'grep CHECKPOINT >>events; cat source');
  db.setProgram('pg_rewind', 'echo "0/2000000 kB (0%)" >&2; echo rewind >>events; : >data/backup_label');
  await repair(db, 'rewind');
  assert.deepEqual(db.events, ['CHECKPOINT', 'rewind']);
});

test('a copy that fits replaces data without a control file', async context => {
  const db = new FakeDatabase(context);
  db.write('data/global/pg_control', '');
  db.setProgram('pg_controldata', 'exit 1');
  db.write('bin/pg_basebackup', `${db.read('bin/pg_basebackup')}; echo "0/20 kB (0%)" >&2`);
  await repair(db, 'copy');
  assertRepaired(db);
});

test('older kept WAL stays while it fits into its share of the disk', context => {
  const db = createCopy(context);
  db.write('side/kept-00001-wal/segment', 'old');
  keepWal(db.context.instance, { kind: 'rewind', primary: SUCCESSOR });
  assert.equal(db.read('side/kept-00001-wal/segment'), 'old');
});

for (const leftover of ['own-files/postgresql.conf', 'unusable'])
  test(`a repair flushes the present settings of the host first, also beside an old ${leftover}`, async context => {
    const db = createCopy(context);
    db.write(`side/${leftover}`, 'outdated');
    db.write('data/conf.d/memory', '');
    await repair(db, 'copy');
    assert.equal(db.read('data/postgresql.conf'), 'old');
    assert.partialDeepStrictEqual(db.flushed, [
      'side/own-files/conf.d/memory',
      'side/own-files/postgresql.conf',
    ]);
  });

test('a copy without checksums is not rewound from a primary with them', async context => {
  const db = createCopy(context);
  db.write('source', 'f\n7|2|\nchecksums on');
  await repair(db, 'rewind');
  assert.doesNotMatch(db.events.join(), /rewind/);
  assertRepaired(db);
});
