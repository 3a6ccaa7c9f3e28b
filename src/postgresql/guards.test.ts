/** The conditions under which the agent leaves a server, a process or a file alone, and withholds a score. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { uptime } from 'node:os';
import { type TestContext, test } from 'node:test';
import {
  createCopy,
  type FakeDatabase,
  onFirstTimeline,
  readScore,
  readSetting,
  SUCCESSOR,
  setPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import type { Connection } from '../client/connection.ts';
import { OCF } from '../core/model/operation-status.ts';
import { SCORES } from '../core/postgresql/attributes.ts';
import type { Report } from '../core/postgresql/decision.ts';
import { holds } from '../core/postgresql/position.ts';
import { element } from '../core/xml/element.ts';
import { readProcess } from '../system/process-table.ts';
import { ACTIONS } from './actions.ts';
import { endRepair, isRepairing } from './background.ts';
import { Cluster } from './cluster.ts';
import { hasUsableData, readMark } from './data-folder.ts';
import { keepWal } from './kept-folders.ts';
import { tendPrimary } from './primary.ts';
import { ProgramTimeout, runProgram } from './programs.ts';
import { dropCopySlots, nameSlot, readServerFacts, type ServerFacts } from './queries.ts';
import { performRepair } from './repair.ts';
import { moveMark } from './reports.ts';
import { findPostmaster, listServerProcesses, stopServer } from './server.ts';
import { performSetup } from './setup.ts';

const { start, monitor, promote, demote, notify } = ACTIONS;
const STARTED = ['start as standby'];

async function startPrimary(context: TestContext): Promise<FakeDatabase> {
  const db = await startStandby(context);
  await promote(db.context);
  rmSync(db.locate('events'));
  return db;
}

/** A process with a session of its own, which works in the data folder. */
function startProcess(context: TestContext, db: FakeDatabase) {
  const child = spawn('sleep', ['600'], { cwd: db.locate('data'), detached: true, stdio: 'ignore' });
  context.after(() => child.kill());
  const { pid, startTime } = readProcess(child.pid ?? 0) ?? assert.fail('no process');
  return { pid, startTime };
}

const isAlive = ({ pid }: { readonly pid: number }): boolean =>
  (readProcess(pid)?.state ?? 'ended') !== 'ended';
const probe = (db: FakeDatabase) => monitor({ ...db.context, readMeta: () => '' });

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

test('neither a start nor a monitor disturbs a running repair', async context => {
  const db = createCopy(context);
  const repair = startProcess(context, db);
  db.context.run.update({ repair });
  await start(db.context);
  assert.equal(await monitor(db.context), OCF.ok);
  assert.ok(isAlive(repair));
  assert.deepEqual(db.events, []);
  assert.equal(db.attributes.get('db-state'), 'repairing');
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

test('the end of a repair kills its session, and no later process with its id', async context => {
  const db = createCopy(context);
  const [repair, other] = [startProcess(context, db), startProcess(context, db)];
  db.context.run.update({ repair: { ...other, startTime: '1' } });
  assert.equal(isRepairing(db.context), false);
  await endRepair(db.context);
  db.context.run.update({ repair });
  await endRepair(db.context);
  assert.equal(isAlive(repair), false);
  assert.equal(isAlive(other), true);
});

test('an old pid file makes neither another program nor another database the server', async context => {
  const db = await startStandby(context);
  const other = { ...db.context.instance, data: db.locate('other') };
  db.write('other/postmaster.pid', db.read('data/postmaster.pid') ?? '');
  assert.equal(findPostmaster(other), undefined);
  assert.deepEqual(listServerProcesses(other), []);
  db.write('data/postmaster.pid', `${startProcess(context, db).pid}\n`);
  assert.equal(findPostmaster(db.context.instance), undefined);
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

test('a primary that hangs fails, and does not get its score back before its demotion', async context => {
  const db = await startPrimary(context);
  db.record += ' standby=b';
  db.peers = [{ node: 'b', state: 'standby', hasRoom: true }];
  assert.equal(await monitor(db.context), OCF.runningPromoted);
  db.context.run.update({ silentSince: uptime() - 61 });
  assert.equal(await monitor(db.context), OCF.failedPromoted);
  db.meta = { notify_type: 'pre', notify_operation: 'demote', notify_promote_uname: 'b' };
  await notify(db.context);
  assert.equal(readScore(db), SCORES.never);
});

const SENDER = { name: 'b', state: 'streaming', flushed: 256, isSynchronous: true };
const STANDBY: Report = { node: 'b', state: 'standby', position: onFirstTimeline(256) };

/** Its commits wait for `b`, which has caught up. */
function setReplication(db: FakeDatabase, change: Partial<ServerFacts> = {}): void {
  const checkpointer = { pid: findPostmaster(db.context.instance)?.pid ?? 0, wait: 'CheckpointerMain' };
  db.setFacts({ standbyNames: '"b"', senders: [SENDER], checkpointer, ...change });
  db.peers = [STANDBY];
}

test('only a standby that streams the history of the primary enters the record', async context => {
  const db = await startPrimary(context);
  for (const [peer, sender] of [
    [{ state: 'repairing' }, {}],
    [{ position: onFirstTimeline(257) }, {}],
    [{}, { state: 'catchup' }],
    [{}, { name: 'backup' }],
  ] as const) {
    setReplication(db, { standbyNames: '', senders: [{ ...SENDER, ...sender }] });
    db.peers = [{ ...STANDBY, ...peer }];
    await tendPrimary(db.context);
    assert.equal(readSetting(db, 'synchronous_standby_names'), '', JSON.stringify([peer, sender]));
  }
  setReplication(db);
  await tendPrimary(db.context);
  assert.deepEqual(db.events, ['record a standby=b']);
});

test('a standby leaves the record before its stop, but not if the primary stops, too', async context => {
  const db = await startPrimary(context);
  setReplication(db);
  db.record += ' standby=b';
  db.meta = { notify_type: 'pre', notify_operation: 'stop', notify_stop_uname: 'a b' };
  await notify(db.context);
  assert.match(db.record, /standby=b$/);
  db.meta.notify_stop_uname = 'b';
  await notify(db.context);
  assert.match(db.record, /primary=a$/);
});

test('before a switchover, the successor becomes the standby for which commits wait', async context => {
  const db = await startPrimary(context);
  setReplication(db);
  db.meta = { notify_type: 'pre', notify_operation: 'demote', notify_promote_uname: 'b' };
  await notify(db.context);
  assert.deepEqual(db.events, ['record a standby=b']);
});

test('a standby that lacks a raised limit has no score, and only the monitor of a managed copy restarts it', async context => {
  const db = await startStandby(context);
  db.write('control', `${db.read('control')}\nmax_connections setting: 200\n`);
  db.setFacts({ recoveryWait: 'RecoveryPause' });
  await probe(db);
  db.isManaged = false;
  await monitor(db.context);
  assert.equal(readScore(db), SCORES.never);
  assert.ok(findPostmaster(db.context.instance));
  db.isManaged = true;
  await monitor(db.context);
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

test('a primary restores the wait of its commits after a change of "strict", and after ALTER SYSTEM', async context => {
  const db = await startPrimary(context);
  db.write('data/postgresql.auto.conf', "synchronous_standby_names = ''\n");
  await tendPrimary(db.context);
  assert.equal(db.read('data/postgresql.auto.conf'), '');
  await tendPrimary({ ...db.context, isStrict: true });
  assert.equal(readSetting(db, 'synchronous_standby_names'), '"no standby"');
  db.record = 'system=7 generation=9 primary=b';
  await assert.rejects(tendPrimary(db.context), /names b as the primary/);
});

for (const [title, answers, reason] of [
  ['ignores the new setting', '*SHOW*) echo other ;; *) echo f', /does not reload/],
  ['stays in recovery', '*SHOW*) ;; *) echo t', /has not ended its recovery/],
] as const)
  test(`a promotion fails if the server ${title}`, async context => {
    const db = await startStandby(context);
    db.setProgram('psql', `read -r sql; case $sql in *jsonb*) cat facts ;; ${answers}; esac`);
    let now = 0;
    context.mock.method(performance, 'now', () => (now += 100_000));
    await assert.rejects(promote(db.context), reason);
  });

test('no copy holds a mark with impossible numbers', context => {
  const db = createCopy(context);
  for (const change of [{ lsn: -1 }, { lsn: -1, timeline: { id: 0, begin: 0 } }]) {
    db.write('side/mark', JSON.stringify({ ...onFirstTimeline(1), ...change }));
    assert.equal(holds(onFirstTimeline(256), readMark(db.context.instance)), false);
  }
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
    const { instance, run } = db.context;
    db.write(`side/${leftover}`, 'outdated');
    db.write('data/conf.d/memory', '');
    await performRepair({
      instance,
      node: 'a',
      runFolder: run.path,
      repair: { kind: 'copy', primary: SUCCESSOR },
    });
    assert.equal(db.read('data/postgresql.conf'), 'old');
    assert.partialDeepStrictEqual(db.flushed, [
      'side/own-files/conf.d/memory',
      'side/own-files/postgresql.conf',
    ]);
  });

test("the agent drops neither a person's replication slot nor that of a running copy", async context => {
  const db = await startStandby(context);
  db.setFacts({ idleSlots: ['backup', 'pacemaker_copy_b', 'pacemaker_copy_c'] });
  const facts = readServerFacts(db.context.instance);
  db.setProgram('psql', 'cat >>statements');
  dropCopySlots(db.context.instance, facts, ['b']);
  assert.deepEqual(db.read('statements')?.match(/'\w+'/g), ["'pacemaker_copy_c'"]);
});

test('the variables of a caller do not lead a program to another server', context => {
  const db = createCopy(context);
  process.env.PGSERVICE = 'other';
  context.after(() => delete process.env.PGSERVICE);
  db.setProgram('psql', 'echo "$PGSERVICE"');
  assert.equal(runProgram(db.context.instance, ['psql']), '\n');
});

test('the set-up stops no server and gives up no mark unless its job says so, and keeps the rules of pg_hba.conf', async context => {
  const db = await startStandby(context);
  const { instance } = db.context;
  const job = { pgdata: instance.data, bindir: instance.programs, user: instance.account.name };
  const access = { password: 'secret', address: '192.0.2.1', peers: ['192.0.2.2'] };
  db.write('data.cluster/mark', '{}');
  db.write('data/pg_hba.conf', 'host all all all reject');
  for (let run = 0; run < 2; run += 1) await performSetup({ ...job, access });
  assert.deepEqual(db.read('data/pg_hba.conf')?.split('\n'), [
    'host replication,postgres pacemaker_replication 192.0.2.2/32 scram-sha-256',
    'host all all all reject',
  ]);
  assert.equal(statSync(db.locate('data.cluster/pgpass')).mode & 0o777, 0o600);
  assert.ok(findPostmaster(instance));
  assert.equal(db.read('data.cluster/mark'), '{}');
  await performSetup({ ...job, givesUp: 'mark' });
  assert.equal(db.read('data.cluster/mark'), undefined);
  await performSetup({ ...job, givesUp: 'data' });
  assert.equal(db.read('data.cluster/replace'), '');
  await assert.rejects(performSetup({ ...job, pgdata: 'data' }), /must be the absolute path/);
  await assert.rejects(performSetup({ ...job, pgdata: db.locate('none/data') }), /must be a folder of/);
});

const connect = (request: Connection['request'], isFile = false): Cluster =>
  new Cluster({ request, resource: 'db', node: 'a', isFile });

test('a missing answer of the cluster means neither that a copy is managed nor that it has no peers', async () => {
  const lost = { ok: false, refusal: 'not-connected', message: 'lost' } as const;
  await assert.rejects(connect(async () => lost).isManaged(), /does not answer/);
  const withoutAttributes = connect(async ({ kind }) =>
    kind === 'cib' ? { ok: true, output: element('crm_config') } : lost,
  );
  await assert.rejects(withoutAttributes.read(), /does not answer/);
  assert.equal(await connect(async () => ({ ...lost, refusal: 'no-such-object' })).isManaged(), true);
});

test('each other cluster node is a peer with a report, or absent', async () => {
  const nodes = [...'abcr'].map(uname =>
    element('node', { uname, type: uname === 'r' ? 'remote' : 'member' }),
  );
  const attributes = [
    ...['a', 'b'].map(host =>
      element('attribute', { host, name: 'db-report', value: JSON.stringify({ node: host }) }),
    ),
    element('attribute', { host: 'c', name: 'master-db', value: 100 }),
  ];
  const { peers, absent } = await connect(async ({ kind }) => ({
    ok: true,
    output: element('xpath-query', {}, kind === 'cib' ? nodes : attributes),
  })).read();
  assert.deepEqual({ peers, absent }, { peers: [{ node: 'b' }], absent: ['c'] });
});

test('neither a trial with a CIB file nor a copy with a full disk writes a mark', context => {
  const db = createCopy(context);
  moveMark({ ...db.context, cluster: connect(assert.fail, true) }, STANDBY, onFirstTimeline(9));
  db.freeBytes = 0;
  assert.equal(moveMark(db.context, STANDBY, onFirstTimeline(9)).mark?.lsn, 9);
  assert.equal(db.read('side/mark'), undefined);
});

test('the slot of a copy ends when its node streams or has stopped, so that its WAL does not fill the disk', async context => {
  const db = await startPrimary(context);
  setReplication(db, { idleSlots: [...'bcd'].map(nameSlot) });
  db.record += ' standby=b';
  db.peers = [STANDBY, { node: 'c', state: 'repairing' }, { node: 'd', state: 'stopped' }];
  db.setProgram('psql', 'read -r sql; echo "$sql" >>statements; exec cat facts');
  await tendPrimary(db.context);
  assert.deepEqual(db.read('statements')?.match(/pacemaker_copy_\w/g), [...'bd'].map(nameSlot));
});

test('a standby whose announced stop was cancelled enters the record again', async context => {
  const db = await startPrimary(context);
  setReplication(db);
  db.context.run.update({ leaving: { nodes: ['b'], until: uptime() - 1 } });
  await tendPrimary(db.context);
  assert.deepEqual(db.events, ['record a standby=b']);
});

test('a program that hangs is told apart from one that fails', context => {
  const db = createCopy(context);
  db.setProgram('psql', 'exec sleep 600');
  assert.throws(() => runProgram(db.context.instance, ['psql'], { timeoutMs: 1 }), ProgramTimeout);
});
