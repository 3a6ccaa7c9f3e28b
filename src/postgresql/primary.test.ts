import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { FakeDatabase, onFirstTimeline } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { reportPrimary, tendPrimary } from './primary.ts';
import { readServerFacts, type ServerFacts } from './queries.ts';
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
