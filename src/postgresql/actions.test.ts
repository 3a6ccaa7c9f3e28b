import assert from 'node:assert/strict';
import childProcess, { spawn, spawnSync } from 'node:child_process';
import fs, { rmSync } from 'node:fs';
import { uptime } from 'node:os';
import { test } from 'node:test';
import {
  createCopy,
  FakeDatabase,
  formatControl,
  onFirstTimeline,
  probe,
  readScore,
  readSetting,
  SUCCESSOR,
  setPrimary,
  startPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { OCF } from '../core/model/operation-status.ts';
import { SCORES } from '../core/replication/states.ts';
import { waitUntil } from '../system/wait-until.ts';
import { ACTIONS } from './actions.ts';
import { hasUsableData, readMark } from './data-folder.ts';
import { ProgramTimeout } from './programs.ts';
import { RunFolder } from './run-state.ts';
import { findPostmaster, listServerProcesses, stopServer } from './server.ts';

const { start, stop, monitor, promote, demote, notify } = ACTIONS;

test('a server starts as a standby, and no setting of a person can promote it', async context => {
  const db = new FakeDatabase(context);
  db.write(
    'data/postgresql.auto.conf',
    "Recovery_Target = 'immediate'\nwork_mem = 7\nsynchronous_standby_names=''",
  );
  await start(db.context);
  assert.deepEqual(db.events, ['start as standby']);
  assert.equal(db.read('data/postgresql.auto.conf'), 'work_mem = 7');
  const managed = {
    restart_after_crash: 'off',
    wal_log_hints: 'on',
    recovery_target_time: '',
  };
  for (const [name, value] of Object.entries(managed)) assert.equal(readSetting(db, name), value, name);
});

test('a start deletes the empty pid file that a power cut has left', async context => {
  const db = new FakeDatabase(context);
  db.write('data/postmaster.pid', '');
  db.setProgram('postgres', '[ $1 = -C ]');
  await assert.rejects(start(db.context), /has not started/);
  assert.equal(db.read('data/postmaster.pid'), undefined);
});

test('another database is not started', async context => {
  const db = new FakeDatabase(context);
  db.write('control', formatControl('8'));
  await assert.rejects(start(db.context), /another database/);
  assert.equal(db.read('data/standby.signal'), undefined);
});

for (const sign of ['unusable', 'replace'])
  test(`data with the sign "${sign}" are neither started nor promoted`, async context => {
    const db = new FakeDatabase(context);
    db.write(`side/${sign}`, '');
    await start(db.context);
    await assert.rejects(promote(db.context), /no server/);
    assert.deepEqual(db.events, []);
  });

for (const limit of ['2', ''])
  test(`with the limit "${limit}" of primaries, the standby is promoted only after the primary has ended`, async context => {
    const db = await startStandby(context);
    setPrimary(db);
    db.record += ' standby=a';
    db.meta = { promoted_max: limit };
    await assert.rejects(promote(db.context), /b is the primary/);
    assert.deepEqual(db.events, ['start as standby']);
    setPrimary(db, { state: 'stopped' });
    db.record += ' standby=a';
    await promote(db.context);
    assert.deepEqual(db.events, ['start as standby', 'record a', 'promote']);
  });

test('an outdated report of the demoted primary holds up no failover', async context => {
  const db = await startStandby(context);
  setPrimary(db);
  db.record += ' standby=a';
  db.meta = { promoted_max: '1' };
  await promote(db.context);
  assert.deepEqual(db.events, ['start as standby', 'record a', 'promote']);
});

test('a promotion writes the record first and stamps its timeline; a demotion restarts the server', async context => {
  const db = await startStandby(context);
  const command = readSetting(db, 'restore_command')?.replaceAll("''", "'") ?? '';
  const request = (target: string) =>
    spawnSync('sh', ['-c', command.replaceAll('%p', `pg_wal/${target}`).replaceAll('%f', 'old.history')], {
      cwd: db.locate('data'),
    }).status;
  db.write('data/pg_wal/old.history', 'ancestors\n');
  rmSync(db.locate('data/standby.signal'));
  assert.equal(request('RECOVERYHISTORY'), 1, 'a promotion by a person');
  db.write('data/standby.signal', '');
  db.setProgram('pg_ctl', 'echo promote >>events; rm data/standby.signal; cp run/stamp .');
  await promote(db.context);
  db.write('run/stamp', db.read('stamp') ?? '');
  assert.equal(request('RECOVERYXLOG'), 1);
  assert.equal(request('RECOVERYHISTORY'), 0);
  assert.match(db.read('data/pg_wal/RECOVERYHISTORY') ?? '', /^ancestors\n# next promotion \w+$/);
  db.write('data/standby.signal', '');
  assert.equal(request('RECOVERYHISTORY'), 1, 'the search for a later timeline');
  await demote(db.context);
  assert.deepEqual(db.events, ['start as standby', 'record a', 'promote', 'start as standby']);
});

test('the stop of a primary moves its mark, and leaves the data of a standby', async context => {
  const db = await startStandby(context);
  await promote(db.context);
  rmSync(db.locate('side/mark'));
  await stop(db.context);
  assert.equal(findPostmaster(db.context.instance), undefined);
  assert.equal(db.read('data/standby.signal'), '');
  assert.equal(JSON.parse(db.attributes.get('db-report') ?? '').mark.lsn, 256);
});

test('a promotion needs the record, quorum, a confirmed write and all marks', async context => {
  const db = await startStandby(context);
  const { record, isQuorate, writeReply, peers } = db;
  for (const [change, reason] of [
    [{ record: 'system=7 generation=1 primary=b' }, /only b/],
    [{ isQuorate: false }, /without quorum/],
    [{ writeReply: { ok: true, provisional: 'b is lost' } }, /not confirmed: b is lost/],
    [{ writeReply: { ok: false, message: 'timeout' } }, /not confirmed: timeout/],
    [{ peers: [{ node: 'b', state: 'stopped', mark: onFirstTimeline(257) }] }, /confirmed on b/],
  ] as const) {
    Object.assign(db, change);
    await assert.rejects(promote(db.context), reason);
    Object.assign(db, { record, isQuorate, writeReply, peers });
  }
  for (const mark of [JSON.stringify(onFirstTimeline(257)), '', '{"timeline":{}}']) {
    db.write('side/mark', mark);
    await assert.rejects(promote(db.context), /confirmed on a/);
  }
  rmSync(db.locate('side/mark'));
  db.write('side/mark/unreadable', '');
  await assert.rejects(promote(db.context), /EISDIR/);
  assert.ok(!db.events.includes('promote'));
});

test('the data of a cluster are not promoted with a CIB file', async context => {
  const db = await startStandby(context, { isFile: true });
  db.write('side/pgpass', '');
  await assert.rejects(promote(db.context), /belongs to a cluster/);
});

test('a server that a person has started or promoted is a failure', async context => {
  const db = await startStandby(context);
  assert.equal(await monitor(db.context), OCF.ok);
  const run = new RunFolder(db.locate('other-settings'));
  run.update({ expectsServer: true });
  assert.equal(await monitor({ ...db.context, run }), OCF.unknownError);
  rmSync(db.locate('data/standby.signal'));
  assert.equal(await monitor(db.context), OCF.failedPromoted);
  assert.equal(readScore(db), '-INFINITY');
});

test('a primary with a full disk fails only if its standby can take over', async context => {
  const db = await startStandby(context);
  await promote(db.context);
  db.freeBytes = 0;
  db.peers = [{ node: 'b', state: 'standby', hasRoom: true }];
  assert.equal(await monitor(db.context), OCF.runningPromoted);
  db.record += ' standby=b';
  assert.equal(await monitor(db.context), OCF.failedPromoted);
});

test("a standby takes over the primary's mark, and follows no primary during a promotion", async context => {
  const db = await startStandby(context);
  db.record = 'system=7 generation=2 primary=b';
  db.peers = [{ ...SUCCESSOR, position: onFirstTimeline(300), mark: onFirstTimeline(250) }];
  await monitor(db.context);
  assert.equal(readMark(db.context.instance)?.lsn, 250);
  assert.match(readSetting(db, 'primary_conninfo') ?? '', /127\.0\.0\.1/);
  db.meta = { notify_type: 'pre', notify_operation: 'promote' };
  await notify(db.context);
  assert.equal(readSetting(db, 'primary_conninfo'), '');
});

test('no repair begins in a probe, on an unmanaged copy, or behind the mark', async context => {
  const db = await startStandby(context);
  Object.assign(db, { record: 'system=7 generation=2 primary=b', peers: [SUCCESSOR] });
  await monitor({ ...db.context, readMeta: () => '' });
  db.isManaged = false;
  await monitor(db.context);
  assert.equal(db.attributes.get('db-state'), 'repairing: a rewind is due');
  db.isManaged = true;
  db.write('side/mark', JSON.stringify(onFirstTimeline(201)));
  await monitor(db.context);
  assert.match(db.attributes.get('db-state') ?? '', /^conflict/);
  assert.equal(db.context.run.state?.repair, undefined);
  assert.equal(readSetting(db, 'primary_conninfo'), '');
});

test('a start waits for a short recovery', async context => {
  const db = new FakeDatabase(context);
  db.write('control', `${db.read('control')}\nDatabase cluster state: shut down`);
  db.write(
    'bin/postgres',
    db
      .read('bin/postgres')
      ?.replace('ready >postmaster.pid', '>postmaster.pid; sleep 0.2; echo ready >>postmaster.pid') ?? '',
  );
  await start(db.context);
  assert.equal(findPostmaster(db.context.instance)?.isReady, true);
});

test('no server starts if its settings name other data', async context => {
  const db = new FakeDatabase(context);
  db.write('data/postgresql.conf', `data_directory = ${db.locate('other')}`);
  await assert.rejects(start(db.context), /data_directory is .*other, but/);
  assert.deepEqual(db.events, []);
});

test('the log has the reason of a decision once', async context => {
  const db = await startStandby(context);
  await ACTIONS.monitor(db.context);
  assert.deepEqual(db.read('log')?.match(/course: .*/g), ['course: wait, because there is no primary']);
});

test('a stop works without the programs of PostgreSQL', async context => {
  const db = await startStandby(context);
  await promote(db.context);
  for (const name of ['psql', 'pg_controldata']) db.setProgram(name, 'exit 1');
  rmSync(db.locate('bin/postgres'));
  assert.equal(await ACTIONS.stop(db.context), 0);
  assert.deepEqual(listServerProcesses(db.context.instance), []);
  assert.equal(db.read('data/standby.signal'), '');
});

const STARTED = ['start as standby'];

test('no server starts on a full disk', async context => {
  const db = createCopy(context);
  db.freeBytes = 0;
  await assert.rejects(start(db.context), /is full/);
  assert.deepEqual(db.events, []);
});

test('a failed start gives the data up only after a rewind', async context => {
  const db = createCopy(context);
  db.setProgram('postgres', '[ "$1" = -C ]');
  await assert.rejects(start(db.context), /has not started/);
  assert.equal(hasUsableData(db.context.instance), true);
  db.write('side/rewound', '');
  await start(db.context);
  assert.equal(hasUsableData(db.context.instance), false);
});

test('rewound data that have accepted a connection survive a later crash of their server', async context => {
  const db = createCopy(context);
  db.write('side/rewound', '');
  await start(db.context);
  await stopServer(db.context.instance, 1000);
  assert.equal(await monitor(db.context), OCF.notRunning);
  assert.equal(hasUsableData(db.context.instance), true);
});

test('after a repair, only the recurring monitor of a managed copy starts the server', async context => {
  const db = createCopy(context);
  db.context.run.update({ expectsServer: false });
  await probe(db);
  db.isManaged = false;
  await monitor(db.context);
  assert.deepEqual(db.events, []);
  assert.equal(readScore(db), SCORES.never);
  db.isManaged = true;
  await monitor(db.context);
  assert.deepEqual(db.events, STARTED);
});

test('a probe does not report a copy as stopped while processes of its server remain', async context => {
  const db = await startStandby(context);
  rmSync(db.locate('data/postmaster.pid'));
  assert.equal(await probe(db), OCF.unknownError);
});

test('a server that a person has started is found by a probe, but is restarted before a promotion', async context => {
  const db = await startStandby(context);
  db.context.run.clear();
  assert.equal(await probe(db), OCF.ok);
  assert.equal(await monitor(db.context), OCF.unknownError);
  db.meta = { notify_type: 'post', notify_operation: 'start' };
  await notify(db.context);
  assert.equal(readScore(db), SCORES.never);
  await assert.rejects(promote(db.context), /has started no server/);
  await start(db.context);
  assert.deepEqual(db.events, [...STARTED, ...STARTED]);
});

test('a server that a person has promoted gets no score, and its demotion restarts it', async context => {
  const db = await startStandby(context);
  rmSync(db.locate('data/standby.signal'));
  assert.equal(await probe(db), OCF.failedPromoted);
  db.meta = { notify_type: 'post', notify_operation: 'start' };
  await notify(db.context);
  assert.equal(readScore(db), SCORES.never);
  await demote(db.context);
  assert.deepEqual(db.events, [...STARTED, ...STARTED]);
});

test('the demotion of a primary restarts it also if a person has written standby.signal', async context => {
  const db = await startPrimary(context);
  db.write('data/standby.signal', '');
  await demote(db.context);
  assert.deepEqual(db.events, STARTED);
});

test('a repeated start or promotion leaves a primary alone, and its demotion after a crash starts nothing', async context => {
  const db = await startPrimary(context);
  await start(db.context);
  await promote(db.context);
  await stopServer(db.context.instance, 1000);
  await assert.rejects(promote(db.context), /has started no server/);
  await demote(db.context);
  assert.deepEqual(db.events, []);
});

test('a primary with a full disk stays if its standby has no room either, and its demotion succeeds', async context => {
  const db = await startPrimary(context);
  db.record += ' standby=b';
  db.peers = [{ node: 'b', state: 'standby', hasRoom: false }];
  db.freeBytes = 0;
  assert.equal(await monitor(db.context), OCF.runningPromoted);
  assert.equal(await demote(db.context), OCF.ok);
  assert.equal(findPostmaster(db.context.instance), undefined);
});

test('rewound data whose server ends in its recovery need a copy, which waits for the pause after the last repair', async context => {
  const db = createCopy(context);
  setPrimary(db);
  db.write('side/rewound', '');
  db.context.run.update({ expectsServer: true, attempts: { count: 1, next: uptime() + 300 } });
  assert.equal(await monitor(db.context), OCF.ok);
  assert.equal(db.attributes.get('db-state'), 'repairing: a copy is due');
});

test('a missing folder has no usable data, and a probe finds it stopped', async context => {
  const db = createCopy(context);
  rmSync(db.locate('data'), { recursive: true });
  assert.equal(await probe(db), OCF.notRunning);
  assert.equal(hasUsableData(db.context.instance), false);
});

test('a standby that a person has restarted is not promoted', async context => {
  const db = createCopy(context);
  db.context.run.update({ expectsServer: true });
  db.write('data/standby.signal', '');
  spawn(db.locate('bin/postgres'), { stdio: 'ignore' });
  await waitUntil(() => findPostmaster(db.context.instance) !== undefined, 60_000);
  await assert.rejects(promote(db.context), /started outside/);
  assert.deepEqual(db.events, ['start as standby']);
});

test('a full disk of pg_wal is named', async context => {
  const db = createCopy(context);
  fs.statfsSync.mock.mockImplementation(path => ({
    bavail: path.endsWith('pg_wal') ? 0 : 2 ** 30,
    bsize: 1,
  }));
  await assert.rejects(start(db.context), /data\/pg_wal is full/);
});

test('a standby that hangs loses its score when it has left the record', async context => {
  const db = await startStandby(context);
  for (const [standby, score] of [
    ['a', SCORES.recorded],
    ['c', SCORES.never],
  ]) {
    db.record = `system=7 generation=2 primary=b standby=${standby}`;
    db.attributes.set('master-db', SCORES.recorded);
    childProcess.spawnSync.mock.mockImplementationOnce(() => {
      throw new ProgramTimeout();
    });
    assert.equal(await monitor(db.context), OCF.ok);
    assert.equal(readScore(db), score);
  }
});
