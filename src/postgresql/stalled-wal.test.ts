import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { type TestContext, test } from 'node:test';
import {
  type FakeDatabase,
  readScore,
  setPrimary,
  startPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { OCF } from '../core/model/operation-status.ts';
import type { Report } from '../core/replication/decision.ts';
import { SCORES, WAL_STALLED } from '../core/replication/states.ts';
import { ACTIONS } from './actions.ts';
import { readServerFacts } from './queries.ts';
import { findPostmaster } from './server.ts';
import { findPatienceMs } from './silence.ts';
import { recordStall } from './stalled-wal.ts';

const { monitor, demote, stop } = ACTIONS;

const readReport = (db: FakeDatabase): Report => JSON.parse(db.attributes.get('db-report') ?? '');

/** The uptime of the host stands still, unless the test sets it. */
function holdClock(context: TestContext): { seconds: number } {
  const clock = { seconds: 0 };
  const { mock } = context.mock.method(os, 'uptime', () => clock.seconds);
  syncBuiltinESMExports();
  context.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  return clock;
}

/** The WAL of the primary stands still from the second 0 on. Its synchronous standby is b. */
async function stallPrimary(context: TestContext) {
  const db = await startPrimary(context);
  const clock = holdClock(context);
  const position = { system: '7', ancestors: [], timeline: { id: 1, begin: 0 }, lsn: 256 };
  const sender = { name: 'b', state: 'streaming', flushed: 256, isSynchronous: true };
  db.record += ' standby=b';
  db.setFacts({ waitsForWal: true, standbyNames: '"b"', senders: [sender] });

  const monitorAt = (seconds: number, { survivor = '', stall = readReport(db).stall } = {}) => {
    clock.seconds = seconds;
    db.peers = ['b', 'c'].map(node => ({
      node,
      state: 'standby',
      position,
      hasRoom: true,
      survivedStall: node === survivor ? stall : undefined,
    }));
    return monitor(db.context);
  };
  await monitorAt(0);
  return { db, clock, monitorAt };
}

test('a stalled primary warns after 15 s, and fails after a minute if the disk of its standby answers', async context => {
  const { db, monitorAt } = await stallPrimary(context);
  await monitorAt(14);
  assert.equal(db.attributes.get('db-state'), 'primary');
  await monitorAt(16);
  assert.equal(db.attributes.get('db-state'), `primary: ${WAL_STALLED}`);

  for (const seconds of [20, 59])
    assert.equal(await monitorAt(seconds, { survivor: 'b' }), OCF.runningPromoted);
  assert.equal(await monitorAt(61, { survivor: 'b' }), OCF.failedPromoted);
  assert.equal(readScore(db), SCORES.never);

  const kill = context.mock.method(process, 'kill');
  assert.equal(await demote(db.context), OCF.ok);
  assert.equal(kill.mock.calls[0].arguments[1], 'SIGKILL');
  assert.equal(findPostmaster(db.context.instance), undefined);
});

for (const [title, answer] of [
  ['no standby has synced a test write', {}],
  ['only a standby outside of the record has', { survivor: 'c' }],
  ['the test write was for an earlier stall', { survivor: 'b', stall: 'a 100 5' }],
] as const)
  test(`a stalled primary only warns if ${title}`, async context => {
    const { monitorAt } = await stallPrimary(context);
    for (const seconds of [16, 20, 61, 180])
      assert.equal(await monitorAt(seconds, answer), OCF.runningPromoted);
  });

test('a standby whose path to shared storage returns first causes no failover', async context => {
  const { monitorAt } = await stallPrimary(context);
  await monitorAt(16);
  for (const seconds of [180, 185])
    assert.equal(await monitorAt(seconds, { survivor: 'b' }), OCF.runningPromoted);
});

test('any progress of the WAL begins the count again', async context => {
  const { db, clock } = await stallPrimary(context);
  const facts = readServerFacts(db.context.instance);
  clock.seconds = 50;
  recordStall(db.context, { ...facts, flushed: facts.flushed + 1 });
  assert.equal(db.context.run.state?.stall?.since, 50);

  recordStall(db.context, { ...facts, flushed: facts.flushed + 1, waitsForWal: false });
  assert.equal(db.context.run.state?.stall, undefined);
});

test('a stalled standby only warns', async context => {
  const db = await startStandby(context);
  const clock = holdClock(context);
  setPrimary(db);
  db.setFacts({ waitsForWal: true, isStreaming: true });
  await monitor(db.context);
  clock.seconds = 600;
  assert.equal(await monitor(db.context), OCF.ok);
  assert.equal(db.attributes.get('db-state'), `hindered: ${WAL_STALLED}`);
});

test('the synchronous standby answers a stall only if its test write succeeds', async context => {
  const db = await startStandby(context);
  setPrimary(db, { stall: 'b 300 7' });
  db.record += ' standby=a';
  db.setFacts({ isStreaming: true });
  // A busy machine can need more than one monitor for the write.
  for (let round = 0; round < 30 && readReport(db).survivedStall === undefined; round += 1)
    await monitor(db.context);
  assert.equal(readReport(db).survivedStall, 'b 300 7');
  assert.equal(db.read('data/pg_wal/pacemaker-test'), undefined);

  db.write('data/pg_wal/pacemaker-test/obstacle', '');
  await monitor(db.context);
  assert.equal(readReport(db).survivedStall, undefined);
});

for (const hasFencing of [true, false])
  test(`a stop ${hasFencing ? 'with fencing fails at once' : 'without fencing waits'} for a process that has outlived SIGKILL`, async context => {
    const { db, clock } = await stallPrimary(context);
    context.mock.method(db.context.cluster, 'hasFencing', async () => hasFencing);
    db.context.run.update({ killedAt: 61 });
    clock.seconds = 72;

    if (hasFencing) await assert.rejects(stop(db.context), /outlived SIGKILL by 10 s/);
    else assert.equal(await stop(db.context), OCF.ok);
  });

test('the last query of a silence ends with its minute', async context => {
  const { db, clock } = await stallPrimary(context);
  db.context.run.update({ silentSince: 0 });
  const findAt = (seconds: number): number => {
    clock.seconds = seconds;
    return findPatienceMs(db.context);
  };
  assert.equal(findAt(12), 10_000);
  assert.equal(findAt(57), 4000);
  assert.equal(findAt(60), 1000);
});
