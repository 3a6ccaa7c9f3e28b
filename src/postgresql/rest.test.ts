import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  type FakeDatabase,
  onFirstTimeline,
  setPrimary,
  startPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { findPrimaryRest } from './rest.ts';
import { findPostmaster } from './server.ts';

const createSender = (name: string, pid: number) => ({ name, pid, state: 'streaming', flushed: 256 });

/** The standbys b and c stream, and so does a backup tool. */
async function observePrimary(context: TestContext) {
  const db = await startPrimary(context);
  db.record += ' standby=b';
  db.peers = ['b', 'c'].map(node => ({ node, state: 'standby', position: onFirstTimeline(256) }));
  const senders = [createSender('b', 71), createSender('c', 72), createSender('barman', 73)];
  return { db, facts: { senders, failoverSlots: [], standbySlots: [] } };
}

test('a primary at rest names its postmaster and the senders of its standbys', async context => {
  const { db, facts } = await observePrimary(context);
  const pids = findPrimaryRest(db.context, await db.context.cluster.read(), facts);
  assert.deepEqual(pids, [findPostmaster(db.context.instance).pid, 71, 72]);
});

for (const [title, change] of [
  [
    'without a synchronous standby',
    ({ db }) => Object.assign(db, { record: 'system=7 generation=2 primary=a' }),
  ],
  ['beside a copy that does not stream', ({ facts }) => facts.senders.splice(1, 1)],
  [
    'while its WAL waits for the disk',
    ({ db }) => db.context.run.update({ stall: { flushed: 1, since: 1 } }),
  ],
  ['while it keeps WAL for an absent standby', ({ db }) => db.context.run.update({ walRaiseBytes: 1 })],
  ['while a client can create a logical slot', ({ facts }) => Object.assign(facts, { isWalLogical: true })],
  [
    'with an error in its settings',
    ({ facts }) => Object.assign(facts, { settingsError: 'line 1 of a.conf' }),
  ],
  ['with untried settings', ({ db }) => db.context.run.update({ untriedSettings: 'ssl' })],
  ['with a logical slot that follows a failover', ({ facts }) => facts.failoverSlots.push({ name: 'feed' })],
] as const)
  test(`a primary is not at rest ${title}`, async context => {
    const { db, facts } = await observePrimary(context);
    change({ db, facts });
    assert.equal(findPrimaryRest(db.context, await db.context.cluster.read(), facts), undefined);
  });

async function startSynchronousStandby(context: TestContext): Promise<FakeDatabase> {
  const db = await startStandby(context);
  setPrimary(db);
  db.record += ' standby=a';
  db.setFacts({ isStreaming: true, receiverPid: 71 });
  return db;
}

async function monitorRest(db: FakeDatabase): Promise<readonly number[] | undefined> {
  let restingPids: readonly number[] | undefined;
  const onSettled = (pids?: readonly number[]): void => {
    restingPids = pids;
  };
  await ACTIONS.monitor({ ...db.context, onSettled });
  return restingPids;
}

test('a standby at rest names its postmaster and its receiver', async context => {
  const db = await startSynchronousStandby(context);
  assert.deepEqual(await monitorRest(db), [findPostmaster(db.context.instance).pid, 71]);
});

for (const [title, change] of [
  ['while it does not stream', db => db.setFacts({ isStreaming: false, receiverPid: null })],
  ['while the primary has no synchronous standby', db => setPrimary(db)],
  ['while the primary is stalled', db => Object.assign(db.peers[0], { stall: 'b 300 1' })],
  ['while its server is silent', db => Object.assign(db, { isSilent: true })],
  ['while its disk is full', db => Object.assign(db, { freeBytes: 0 })],
] as const)
  test(`a standby is not at rest ${title}`, async context => {
    const db = await startSynchronousStandby(context);
    change(db);
    assert.equal(await monitorRest(db), undefined);
  });
