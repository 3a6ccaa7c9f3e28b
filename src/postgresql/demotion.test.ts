import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  type FakeDatabase,
  onFirstTimeline,
  readScore,
  startPrimary,
} from '../../test/support/hosts/fake-postgresql.ts';
import { OCF } from '../core/model/operation-status.ts';
import { SCORES } from '../core/replication/states.ts';
import { ACTIONS } from './actions.ts';
import { RunFolder } from './run-state.ts';
import { findPostmaster } from './server.ts';

const { demote, monitor } = ACTIONS;

/** The standby b is in the record. */
async function startWithStandbys(context: TestContext, names: readonly string[]): Promise<FakeDatabase> {
  const db = await startPrimary(context);
  db.record += ' standby=b';
  db.peers = ['b', 'c'].map(node => ({ node, state: 'standby', position: onFirstTimeline(256) }));
  db.setFacts({
    senders: names.map(name => ({ name, state: 'streaming', flushed: 256, isSynchronous: false })),
  });
  return db;
}

for (const [title, standbys, meta] of [
  ['a stop follows', ['b'], { notify_stop_uname: 'c a' }],
  ['a further standby streams beside the recorded successor', ['b', 'c'], { notify_promote_uname: 'b' }],
] as const)
  test(`a demotion moves the mark, and leaves the start to the monitor if ${title}`, async context => {
    const db = await startWithStandbys(context, standbys);
    rmSync(db.locate('side/mark'));
    Object.assign(db.meta, meta);

    assert.equal(await demote(db.context), OCF.ok);
    assert.equal(findPostmaster(db.context.instance), undefined);
    assert.equal(JSON.parse(db.attributes.get('db-report')).mark.lsn, 256);
    assert.equal(readScore(db), SCORES.never);

    assert.equal(await monitor(db.context), OCF.ok);
    assert.deepEqual(db.events, ['start as standby']);
  });

for (const [title, standbys, meta] of [
  ['the successor would have no other standby', ['b'], { notify_promote_uname: 'b' }],
  ['the successor is not in the record', ['b', 'c'], { notify_promote_uname: 'c' }],
  ['there is no successor', ['b', 'c'], { notify_stop_uname: 'c' }],
] as const)
  test(`a demotion starts the server if ${title}`, async context => {
    const db = await startWithStandbys(context, standbys);
    Object.assign(db.meta, meta);
    await demote(db.context);
    assert.deepEqual(db.events, ['start as standby']);
  });

test('a demotion starts a server that has run without the settings of the agent', async context => {
  const db = await startWithStandbys(context, ['b', 'c']);
  db.meta.notify_promote_uname = 'b';
  const run = new RunFolder(db.locate('other-settings'));
  run.update(db.context.run.state);
  await demote({ ...db.context, run });
  assert.deepEqual(db.events, ['start as standby']);
});

test('a demotion without a start reports the WAL that the archive lacks', async context => {
  const db = await startWithStandbys(context, ['b']);
  const segment = '000000010000000000000001';
  db.write('control', `${db.read('control')}\nDatabase cluster state: shut down`);
  db.write('data/postgresql.conf', 'archive_mode = on\n');
  for (const path of [segment, `archive_status/${segment}.ready`]) db.write(`data/pg_wal/${path}`, '');
  db.meta.notify_stop_uname = 'a';
  await demote(db.context);
  assert.equal(JSON.parse(db.attributes.get('db-report')).backlog.count, 1);
});
