import assert from 'node:assert/strict';
import { rmSync, utimesSync } from 'node:fs';
import { test } from 'node:test';
import {
  createCopy,
  type FakeDatabase,
  formatControl,
  onFirstTimeline,
  readScore,
  SUCCESSOR,
  setPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { hasUsableData } from './data-folder.ts';
import { acceptTimelines, findManualWork, giveUpData, noticeNewData } from './manual-work.ts';

function promoteByHand(db: FakeDatabase, begin = 'C8'): void {
  db.write('control', formatControl('7').replace('TimeLineID: 1', 'TimeLineID: 2'));
  db.write('data/pg_wal/00000002.history', `1 0/${begin}`);
}

const readWork = (db: FakeDatabase) => JSON.parse(db.attributes.get('db-report') ?? '').manualWork;

test('data with recovery.signal are not started, not repaired and not accepted', async context => {
  const db = createCopy(context);
  db.write('data/recovery.signal', '');
  setPrimary(db, SUCCESSOR);
  await ACTIONS.start(db.context);
  await ACTIONS.monitor(db.context);
  assert.match(db.attributes.get('db-state') ?? '', /^conflict: it has recovery.signal/);
  assert.equal(readScore(db), '-INFINITY');
  assert.deepEqual(db.events, []);
  assert.throws(() => acceptTimelines(db.context.instance), /end its recovery/);
});

test('the stop of a primary does not turn a restore into a standby', async context => {
  const db = await startStandby(context);
  await ACTIONS.promote(db.context);
  db.write('data/recovery.signal', '');
  await ACTIONS.stop(db.context);
  assert.equal(db.read('data/standby.signal'), undefined);
});

test('a timeline counts as one of 0.5.0 only before the first action, and not behind the mark', async context => {
  const db = await startStandby(context);
  const { instance } = db.context;
  promoteByHand(db);
  assert.equal(findManualWork(instance)?.kind, 'timeline');
  rmSync(db.locate('side/timelines'));
  db.write('side/mark', JSON.stringify(onFirstTimeline(201)));
  assert.equal(findManualWork(instance)?.kind, 'timeline');
  db.write('side/mark', JSON.stringify(onFirstTimeline(200)));
  await ACTIONS.monitor(db.context);
  assert.equal(db.read('side/timelines'), '2 200');
});

test("a timeline in the history of the primary is the agent's", async context => {
  const db = createCopy(context);
  db.write('side/timelines', '');
  promoteByHand(db);
  setPrimary(db, SUCCESSOR);
  await ACTIONS.stop(db.context);
  assert.equal(readWork(db), undefined);
});

for (const [title, decide] of [
  ['keep', (db: FakeDatabase) => acceptTimelines(db.context.instance)],
  ['give up', (db: FakeDatabase) => giveUpData(db.context.instance, { keepsOld: true })],
] as const)
  test(`the decision to ${title} one restore does not count for the next`, context => {
    const db = createCopy(context);
    db.write('side/timelines', '');
    promoteByHand(db);
    decide(db);
    assert.equal(findManualWork(db.context.instance), undefined);
    promoteByHand(db, 'A0');
    assert.equal(findManualWork(db.context.instance)?.kind, 'timeline');
  });

test('work is bypassed once a primary answers beside it, and until the next restore', async context => {
  const db = createCopy(context);
  const isBypassed = () => ACTIONS.stop(db.context).then(() => readWork(db).isBypassed);
  db.write('data/recovery.signal', '');
  setPrimary(db, SUCCESSOR);
  db.write('source', 't\n7|2|');
  assert.equal(await isBypassed(), false);
  db.write('source', 'f\n7|2|');
  assert.equal(await isBypassed(), true);
  db.peers = [];
  assert.equal(await isBypassed(), true);
  utimesSync(db.locate('data/recovery.signal'), 1, 1);
  assert.equal(await isBypassed(), false);
});

for (const [title, label, isWhole, isAccepted] of [
  ['a new base backup', 'START TIME: 2', true, true],
  ['half a base backup', 'START TIME: 2', false, false],
  ['the base backup that was given up', 'START TIME: 1', true, false],
  ['an interrupted rewind', 'BACKUP METHOD: pg_rewind', true, false],
] as const)
  test(`${title} ${isAccepted ? 'cancels' : 'does not cancel'} a pending copy`, context => {
    const db = createCopy(context);
    const { instance } = db.context;
    db.write('data/backup_label', 'START TIME: 1');
    db.write('side/mark', '');
    giveUpData(instance, { keepsOld: true });
    db.write('data/backup_label', label);
    if (!isWhole) rmSync(db.locate('data/global/pg_control'));
    noticeNewData(instance);
    assert.equal(hasUsableData(instance), isAccepted);
    assert.equal(db.read('side/mark') === undefined, isAccepted);
  });
