import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { uptime } from 'node:os';
import { type TestContext, test } from 'node:test';
import {
  type FakeDatabase,
  readScore,
  startPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { ClusterSilence } from '../agents/cluster-link.ts';
import { OCF } from '../core/model/operation-status.ts';
import { SCORES } from '../core/replication/states.ts';
import { ACTIONS } from './actions.ts';
import { findPostmaster } from './server.ts';
import { isHung, recordSilence } from './silence.ts';

const { monitor, demote, notify, stop } = ACTIONS;

function addSuccessor(db: FakeDatabase): void {
  db.record += ' standby=b';
  db.peers = [{ node: 'b', state: 'standby', hasRoom: true }];
}

const setSilence = (db: FakeDatabase, seconds: number): void =>
  db.context.run.update({ silentSince: uptime() - seconds });

/** Returns the list of the signals that the agent sends from now on. */
function watchSignals(context: TestContext): () => readonly unknown[] {
  const kill = context.mock.method(process, 'kill');
  return () => [...new Set(kill.mock.calls.map(call => call.arguments[1]))];
}

test('a primary fails after a minute of silence, and does not get its score back before its demotion', async context => {
  const db = await startPrimary(context);
  addSuccessor(db);
  db.isSilent = true;
  setSilence(db, 50);
  assert.equal(await monitor(db.context), OCF.runningPromoted);

  setSilence(db, 61);
  assert.equal(await monitor(db.context), OCF.failedPromoted);

  db.isSilent = false;
  db.meta = { notify_type: 'pre', notify_operation: 'demote', notify_promote_uname: 'b' };
  await notify(db.context);
  assert.equal(readScore(db), SCORES.never);
});

test('a primary that answers again has not failed, however old its silence is', async context => {
  const db = await startPrimary(context);
  setSilence(db, 600);
  assert.equal(await monitor(db.context), OCF.runningPromoted);
  assert.equal(isHung(db.context), false);
});

test('the demotion kills a hung primary that has a successor, and starts no server', async context => {
  const db = await startPrimary(context);
  addSuccessor(db);
  setSilence(db, 61);
  const listSignals = watchSignals(context);

  assert.equal(await demote(db.context), OCF.ok);
  assert.deepEqual(listSignals(), ['SIGKILL']);
  assert.equal(findPostmaster(db.context.instance), undefined);
  assert.equal(db.read('data/standby.signal'), '');
  assert.equal(readScore(db), SCORES.never);
});

for (const [title, hasSuccessor, seconds] of [
  ['a hung primary without a successor', false, 61],
  ['a primary that has been silent for less than a minute', true, 50],
] as const)
  test(`${title} gets a clean shutdown`, async context => {
    const db = await startPrimary(context);
    if (hasSuccessor) addSuccessor(db);
    setSilence(db, seconds);
    const listSignals = watchSignals(context);

    await demote(db.context);
    assert.equal(listSignals()[0], 'SIGINT');
    assert.deepEqual(db.events, ['start as standby']);
  });

test('a hung standby fails, and its stop kills it', async context => {
  const db = await startStandby(context);
  db.isSilent = true;
  setSilence(db, 61);
  assert.equal(await monitor(db.context), OCF.unknownError);

  const listSignals = watchSignals(context);
  assert.equal(await stop(db.context), OCF.ok);
  assert.deepEqual(listSignals(), ['SIGKILL']);
});

test('a refusal by the server ends its silence, and a silent cluster does not', async context => {
  const db = await startPrimary(context);
  setSilence(db, 61);
  await recordSilence(db.context, new ClusterSilence(), uptime());
  assert.equal(isHung(db.context), true);

  await recordSilence(db.context, new Error('too many connections'), uptime());
  assert.equal(isHung(db.context), false);
});

test('the silence continues when waiting clients have filled the queue of the socket', async context => {
  const db = await startPrimary(context);
  const pid = findPostmaster(db.context.instance)?.pid;
  db.write('data/postmaster.pid', [pid, '', '', 1, db.folder, '', '', 'ready'].join('\n'));
  const path = db.locate('.s.PGSQL.1');
  const server = createServer(socket => socket.destroy()).listen({ path, backlog: 1 });
  context.after(() => server.close());
  await once(server, 'listening');
  setSilence(db, 61);

  // The server accepts nothing before this test awaits a result.
  for (let i = 0; i < 3; i += 1) connect(path).on('error', () => {});
  assert.equal(await recordSilence(db.context, new Error('no connection'), uptime()), true);
  assert.equal(isHung(db.context), true);
});
