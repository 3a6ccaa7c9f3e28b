import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { uptime } from 'node:os';
import { test } from 'node:test';
import {
  createIdleSlot,
  FakeDatabase,
  onFirstTimeline,
  readSetting,
  startPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import type { Report } from '../core/replication/decision.ts';
import { ACTIONS } from './actions.ts';
import { reportPrimary, tendPrimary } from './primary.ts';
import { nameSlot, readServerFacts, type ServerFacts } from './queries.ts';
import { findPostmaster } from './server.ts';

const SENDER = { name: 'b', state: 'streaming', flushed: 256, isSynchronous: true };

test('a primary and its synchronous standby', async context => {
  const db = new FakeDatabase(context);
  const { instance } = db.context;
  db.write('data/PG_VERSION', '15\n');
  await ACTIONS.start(db.context);
  await ACTIONS.promote(db.context);
  db.peers = [{ node: 'b', state: 'standby', position: onFirstTimeline(256) }];
  const checkpointer = { pid: findPostmaster(instance)?.pid ?? 0, wait: 'CheckpointerMain' };
  const setFacts = (change: Partial<ServerFacts>) =>
    db.setFacts({ standbyNames: '"b"', senders: [SENDER], checkpointer, ...change });
  const readAwaited = () =>
    /synchronous_standby_names = '(.*)'/.exec(db.read('run/postgresql.conf') ?? '')?.[1];

  for (const [title, change] of [
    ['it lacks WAL', { senders: [{ ...SENDER, flushed: 255 }] }],
    ['the server has not read the setting', { standbyNames: '' }],
    ['its sender has not read the setting', { senders: [{ ...SENDER, isSynchronous: false }] }],
    ['another sender releases commits', { senders: [SENDER, { ...SENDER, name: 'c' }] }],
    ['the checkpointer is busy', { checkpointer: { ...checkpointer, wait: 'DataFileSync' } }],
    ['the checkpointer has just woken', { checkpointer: { ...checkpointer, pid: process.pid } }],
  ] as const)
    await context.test(`the standby does not enter the record while ${title}`, async ({ mock }) => {
      let now = 0;
      mock.method(performance, 'now', () => (now += 60_000));
      setFacts(change);
      await tendPrimary(db.context);
      assert.equal(readAwaited(), '"b"');
      assert.match(db.record, /primary=a$/);
    });

  await context.test(
    'the standby enters the record when it has caught up, and one checkpoint follows',
    async () => {
      setFacts({});
      await tendPrimary(db.context);
      await tendPrimary(db.context);
      assert.deepEqual(db.events.slice(-2), ['record a standby=b', 'CHECKPOINT;']);
    },
  );

  await context.test(
    'the primary leaves a WAL segment that has three files, if the next one fits',
    async () => {
      setFacts({ segmentBytes: 1024 });
      for (const [timelines, freeBytes, switches] of [
        [[1, 2], 2 ** 30, false],
        [[3], 2048, false],
        [[], 2 ** 30, true],
      ] as const) {
        for (const id of timelines) db.write(`data/pg_wal/0000000${id}${'0'.repeat(16)}`, '');
        db.freeBytes = freeBytes;
        await tendPrimary(db.context);
        assert.equal(db.events.includes('switch'), switches);
      }
    },
  );

  await context.test('the mark covers only whole records that the standby has flushed', () => {
    rmSync(db.locate('side/mark'));
    for (const flushed of [150, 200]) {
      setFacts({ senders: [{ ...SENDER, flushed }] });
      assert.equal(reportPrimary(db.context, readServerFacts(instance)).mark?.lsn, 150);
    }
  });

  await context.test(
    'commits wait for a lost standby until a write is confirmed, or for ever if strict',
    async () => {
      setFacts({ senders: [] });
      db.writeReply = { ok: true, provisional: 'b is not fenced' };
      await assert.rejects(tendPrimary(db.context), /not confirmed/);
      assert.equal(readAwaited(), '"b"');
      db.writeReply = { ok: true };
      await tendPrimary({ ...db.context, isStrict: true });
      assert.equal(readAwaited(), '"no standby"');
      await tendPrimary(db.context);
      assert.equal(readAwaited(), '');
    },
  );
});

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
  await ACTIONS.notify(db.context);
  assert.match(db.record, /standby=b$/);
  db.meta.notify_stop_uname = 'b';
  await ACTIONS.notify(db.context);
  assert.match(db.record, /primary=a$/);
});

test('before a switchover, the successor becomes the standby for which commits wait', async context => {
  const db = await startPrimary(context);
  setReplication(db);
  db.meta = { notify_type: 'pre', notify_operation: 'demote', notify_promote_uname: 'b' };
  await ACTIONS.notify(db.context);
  assert.deepEqual(db.events, ['record a standby=b']);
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
    await assert.rejects(ACTIONS.promote(db.context), reason);
  });

test('the slot of a copy ends when its node streams or has stopped, so that its WAL does not fill the disk', async context => {
  const db = await startPrimary(context);
  setReplication(db, { idleSlots: [...'bcd'].map(nameSlot).map(createIdleSlot) });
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

test("a primary that archives reports a person's timeline unless its own is newer", async context => {
  const db = await startPrimary(context);
  for (const [timeline, archiveMode, isForked] of [
    [0, 'on', false],
    [1, 'on', true],
    [2, 'on', true],
    [2, 'off', false],
  ] as const) {
    db.write('side/taken-timelines', JSON.stringify([{ timeline, text: '' }]));
    db.setFacts({ archiveMode });
    db.attributes.clear();
    await tendPrimary(db.context);
    assert.equal(
      /^forked: /.test(db.attributes.get('db-wal-archive') ?? ''),
      isForked,
      `${timeline} ${archiveMode}`,
    );
  }
});
