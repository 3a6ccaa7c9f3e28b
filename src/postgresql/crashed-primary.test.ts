import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  createCopy,
  type FakeDatabase,
  onFirstTimeline,
  readScore,
  startPrimary,
} from '../../test/support/hosts/fake-postgresql.ts';
import { OCF } from '../core/model/operation-status.ts';
import { SCORES } from '../core/replication/states.ts';
import { ACTIONS } from './actions.ts';
import { stopServer } from './server.ts';

const { start, monitor, promote } = ACTIONS;
const STARTED = ['start as standby'];

/** As after a boot. The standby b is in the record, and c is a further one. */
function createCrashedPrimary(context: TestContext): FakeDatabase {
  const db = createCopy(context);
  db.write('control', `${db.read('control')}\nDatabase cluster state: in production`);
  db.write('side/mark', JSON.stringify(onFirstTimeline(200)));
  db.record += ' standby=b';
  db.peers = ['b', 'c'].map(node => ({
    node,
    state: 'standby',
    position: onFirstTimeline(256),
    hasRoom: true,
  }));
  return db;
}

test('the start of a crashed primary with a successor reports its mark, and starts no server', async context => {
  const db = createCrashedPrimary(context);
  assert.equal(await start(db.context), OCF.ok);
  assert.deepEqual(db.events, []);
  assert.equal(JSON.parse(db.attributes.get('db-report')).mark.lsn, 200);
  assert.equal(readScore(db), SCORES.never);
  await assert.rejects(promote(db.context), /has started no server/);

  assert.equal(await monitor(db.context), OCF.ok);
  assert.deepEqual(db.events, STARTED);
});

for (const [title, change] of [
  ['the record has no standby', db => Object.assign(db, { record: 'system=7 generation=1 primary=a' })],
  ['its standby is absent', db => Object.assign(db, { peers: db.peers.slice(1) })],
  ['there is no further standby', db => Object.assign(db, { peers: db.peers.slice(0, 1) })],
  ['the further standby is delayed', db => Object.assign(db.peers[1], { isDelayed: true })],
  ['its standby has a full disk', db => Object.assign(db.peers[0], { hasRoom: false })],
  ['it has run outside of the cluster', db => db.write('side/outside-run', '')],
] as const)
  test(`a crashed primary starts at once if ${title}`, async context => {
    const db = createCrashedPrimary(context);
    change(db);
    await start(db.context);
    assert.deepEqual(db.events, STARTED);
  });

test('the script answers the notifications only while the server is gone', async context => {
  const db = await startPrimary(context);
  await stopServer(db.context.instance, 1000);
  assert.equal(await monitor(db.context), OCF.notRunning);
  assert.equal(db.read('run/server-ended'), '');

  await start(db.context);
  assert.equal(db.read('run/server-ended'), undefined);
});
