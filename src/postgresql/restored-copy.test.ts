import assert from 'node:assert/strict';
import { utimesSync } from 'node:fs';
import { test } from 'node:test';
import { FakeDatabase, SUCCESSOR } from '../../test/support/hosts/fake-postgresql.ts';
import { parseHistory } from '../core/replication/position.ts';
import { inspectCopy } from './host-facts.ts';
import { beginRecovery, needsRecovery, readRecoveryEnd } from './restored-copy.ts';

test('a standby needs a recovery only if it has a target', context => {
  const db = new FakeDatabase(context);
  db.write('data/standby.signal', '');
  db.write('data/postgresql.auto.conf', "recovery_target_timeline = 'latest'\nrecovery_target = ''");
  assert.equal(needsRecovery(db.context.instance), false);
  db.write('data/postgresql.auto.conf', "recovery_target_time = '14:04'");
  assert.equal(needsRecovery(db.context.instance), true);
});

test('a recovery runs without clients and not as a standby, and its error reaches the shell', async context => {
  const db = new FakeDatabase(context);
  const { instance } = db.context;
  for (const file of ['data/standby.signal', 'data/recovery.signal', 'side/replace']) db.write(file, '');
  db.setProgram('postgres', '[ $1 = -D ] || exit 0; echo "$*" data/*.signal >>events; echo "FATAL:  no WAL"');
  await beginRecovery(instance);
  assert.match(
    db.events.join(),
    /action=promote --recovery_min_apply_delay=0 --listen_addresses= .*stderr data\/recovery.signal$/,
  );
  const { hasData, recoveryError } = inspectCopy(instance, instance.data);
  assert.equal(hasData, true);
  assert.match(recoveryError, /^no WAL/);
});

test('a recovery without a restore_command reads the archive of pgBackRest', async context => {
  const db = new FakeDatabase(context);
  db.setProgram('postgres', '[ $1 = -D ] && echo "$*" >>events || sed -n "s/^$2 = //p" data/postgresql.conf');
  db.write('data/postgresql.conf', 'archive_command = pgbackrest archive-push %p');
  await beginRecovery(db.context.instance);
  assert.match(db.events.join(), /--restore_command=pgbackrest archive-get %f %p/);
});

test('the end of a recovery is read only from the log of that recovery', context => {
  const db = new FakeDatabase(context);
  const describe = () => readRecoveryEnd(db.context.instance, SUCCESSOR.position)?.text;
  const promotion = 'LOG:  selected new timeline ID: 2\n';
  db.write('data/pg_wal/00000002.history', '');
  db.write('side/recovery.log', promotion);
  assert.match(describe(), /no transaction, and has got no further WAL at 0\/C8/);
  db.write(
    'side/recovery.log',
    `LOG:  recovery stopping before commit\nLOG:  last completed transaction was at log time 14:03\n${promotion}`,
  );
  assert.match(describe(), /up to 14:03, and has reached its target/);
  utimesSync(db.locate('side/recovery.log'), 1, 1);
  assert.equal(describe(), undefined);
  db.write('side/recovery.log', promotion.replace('2', '21'));
  assert.equal(describe(), undefined);
});

test('the unarchived files include the backlog of a former primary', context => {
  const db = new FakeDatabase(context);
  for (const file of ['data/pg_wal/archive_status/02.ready', 'side/unarchived-wal/01']) db.write(file, '');
  db.write('side/unarchived', JSON.stringify({ files: [{ name: '01' }] }));
  assert.partialDeepStrictEqual(inspectCopy(db.context.instance, ''), {
    unarchivedFiles: 2,
    unarchivedFolders: [db.locate('data/pg_wal'), db.locate('side/unarchived-wal')],
  });
});

test('the last archive_mode in postgresql.auto.conf counts', context => {
  const db = new FakeDatabase(context);
  db.write('data/postgresql.auto.conf', "archive_mode = 'on'\narchive_mode = 'off'\n");
  assert.equal(inspectCopy(db.context.instance, '').disablesArchive, true);
  db.write('data/postgresql.auto.conf', "archive_mode = 'on'\n# archive_mode = 'off'\n");
  assert.equal(inspectCopy(db.context.instance, '').disablesArchive, false);
});

for (const [title, local, fetched, end, expected] of [
  ['past a fork without WAL of the new timeline has strayed', 1, 1, '0/71', 1],
  ['up to a fork has not strayed', 1, 1, '0/70', undefined],
  ['with the new timeline from the archive has not strayed', 1, 2, '0/71', undefined],
  ['with the new timeline in pg_wal has not strayed', 2, 1, '0/71', undefined],
] as const)
  test(`a recovery ${title}`, context => {
    const db = new FakeDatabase(context);
    db.write('data/pg_wal/00000003.history', '');
    db.write(
      'side/recovery.log',
      `pacemaker: the restored folder reaches timeline ${local}
      restored log file "0000000${fetched}0000000000000001"\nselected new timeline ID: 3\n`,
    );
    const position = { system: '7', ...parseHistory(3, `1 0/70\n2 ${end}`), lsn: 500 };
    assert.equal(readRecoveryEnd(db.context.instance, position).strayTimeline, expected);
  });

for (const [line, isError] of [
  ['ERROR: [042]: unable to get 0000000A0000000000000024:', true],
  ["cp: error reading '/archive/24': Input/output error", true],
  ["cp: cannot stat '/archive/24': No such file or directory", false],
  ['INFO: unable to find 00000003.history in the archive', false],
] as const)
  test(`"${line}" is ${isError ? 'an error' : 'the end'} of the archive`, context => {
    const db = new FakeDatabase(context);
    db.write('data/pg_wal/00000002.history', '');
    db.write('side/recovery.log', `${line}\nselected new timeline ID: 2\n`);
    assert.equal(
      readRecoveryEnd(db.context.instance, SUCCESSOR.position).archiveError,
      isError ? line : undefined,
    );
  });
