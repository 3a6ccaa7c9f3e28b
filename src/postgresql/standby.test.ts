import assert from 'node:assert/strict';
import fs from 'node:fs';
import { uptime } from 'node:os';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  createCopy,
  type FakeDatabase,
  onFirstTimeline,
  probe,
  readScore,
  readSetting,
  SUCCESSOR,
  setPrimary,
  startStandby,
} from '../../test/support/hosts/fake-postgresql.ts';
import { replaceInFs } from '../../test/support/hosts/service-host.ts';
import { SCORES } from '../core/replication/states.ts';
import { ACTIONS } from './actions.ts';
import type { ServerFacts } from './queries.ts';
import { findPostmaster, stopServer } from './server.ts';
import { observeStandby, setSource, tendStandby } from './standby.ts';
import { MAX_LAG_BYTES } from './standby-choice.ts';

test('a standby outside the record has a score only close behind the primary, and with room on its disk', async context => {
  const db = await startStandby(context);
  db.setFacts({ isStreaming: true });
  for (const [position, freeBytes, score] of [
    [onFirstTimeline(300), 2 ** 30, SCORES.streaming],
    [onFirstTimeline(300), 0, SCORES.never],
    [onFirstTimeline(256 + MAX_LAG_BYTES), 2 ** 30, SCORES.never],
    [{ ...SUCCESSOR.position, timeline: { id: 2, begin: 280 } }, 2 ** 30, SCORES.never],
  ] as const) {
    setPrimary(db, { position });
    db.freeBytes = freeBytes;
    await tendStandby(db.context);
    assert.equal(readScore(db), score);
  }
});

/** This primary has all WAL of the local copy. */
const LATER_PRIMARY = { position: { ...SUCCESSOR.position, timeline: { id: 2, begin: 256 } } };

const readReportedTimeline = (db: FakeDatabase): number =>
  JSON.parse(db.attributes.get('db-report')).position.timeline.id;

/** The first query of the action still finds the former timeline. */
function joinTimelineSoon(db: FakeDatabase): void {
  setImmediate(() => {
    db.setFacts({ isStreaming: true });
    db.write('facts', db.read('facts').replace('7|1|', '7|2|'));
    db.write('data/pg_wal/00000002.history', '1\t0/100\tno recovery target specified\n');
  });
}

test('the action that gives a standby its new primary also reports the new timeline', async context => {
  const db = await startStandby(context);
  setPrimary(db, LATER_PRIMARY);
  joinTimelineSoon(db);
  await tendStandby(db.context);
  assert.equal(readReportedTimeline(db), 2);
  assert.equal(readScore(db), SCORES.streaming);
});

test('a standby that does not reach its new primary holds up only one action', async context => {
  const db = await startStandby(context);
  setPrimary(db, LATER_PRIMARY);
  await tendStandby(db.context);
  assert.equal(readReportedTimeline(db), 1);

  joinTimelineSoon(db);
  await tendStandby(db.context);
  assert.equal(readReportedTimeline(db), 1);
  await nextTurn();
});

test('no action waits for the timeline of a delayed standby', async context => {
  const db = await startStandby(context);
  db.setFacts({ isDelayed: true });
  setPrimary(db, LATER_PRIMARY);
  joinTimelineSoon(db);
  await tendStandby(db.context);
  assert.equal(readReportedTimeline(db), 1);
  await nextTurn();
});

test('a standby keeps the stream of a primary that shuts down, but not that of one which lacks its commits', async context => {
  const db = await startStandby(context);
  for (const [peers, isStreaming, keepsSource] of [
    [[], true, true],
    [[], false, false],
    [[SUCCESSOR], true, false],
  ] as const) {
    db.setFacts({ isStreaming });
    setPrimary(db, { mark: onFirstTimeline(250) });
    await tendStandby(db.context);
    db.peers = peers;
    await tendStandby(db.context);
    assert.equal(readSetting(db, 'primary_conninfo') !== '', keepsSource);
  }
});

test('a standby that still receives or applies WAL is not at its end', async context => {
  const db = await startStandby(context);
  const reading = await db.context.cluster.read();
  const isAtEnd = (facts: Partial<ServerFacts>) => {
    db.setFacts({ recoveryWait: 'RecoveryRetrieveRetryInterval', ...facts });
    return observeStandby(db.context, reading).local.isAtEnd;
  };
  assert.equal(isAtEnd({}), true);
  assert.equal(isAtEnd({ isStreaming: true }), false);
  assert.equal(isAtEnd({ recoveryWait: 'DataFileRead' }), false);
});

test('a long recovery whose progress is unknown does not count as stuck', async context => {
  const db = await startStandby(context);
  const { run, cluster } = db.context;
  db.write('data/postmaster.pid', db.read('data/postmaster.pid')?.replace('ready', 'starting') ?? '');
  observeStandby(db.context, await cluster.read());
  run.update({ recovery: { sign: run.state?.recovery?.sign ?? '', since: uptime() - 3600 } });
  assert.partialDeepStrictEqual(observeStandby(db.context, await cluster.read()).local, {
    state: 'starting',
    isAtEnd: false,
  });
});

test('half-rewound data have no position', async context => {
  const db = createCopy(context);
  db.write('side/unusable', '');
  const { local } = observeStandby(db.context, await db.context.cluster.read());
  assert.deepEqual(local, { node: 'a', state: 'empty', backlog: undefined, mark: undefined });
});

test('a recovery counts as stuck only after two minutes in one WAL file', async context => {
  const db = await startStandby(context);
  const { run } = db.context;
  const reading = await db.context.cluster.read();
  const { readFileSync } = fs;
  let segment = '1';
  replaceInFs(context, 'readFileSync', (path: string, options: 'utf8') =>
    String(path).endsWith('/cmdline') ? `recovering ${segment.repeat(24)}` : readFileSync(path, options),
  );
  db.write('data/postmaster.pid', db.read('data/postmaster.pid')?.replace('ready', 'starting') ?? '');
  const isStuckAfter = (seconds: number) => {
    run.update({ recovery: { sign: run.state?.recovery?.sign ?? '', since: uptime() - seconds } });
    return observeStandby(db.context, reading).local.isAtEnd;
  };
  assert.equal(isStuckAfter(0), false);
  assert.equal(isStuckAfter(100), false);
  assert.equal(isStuckAfter(121), true);
  segment = '2';
  assert.equal(isStuckAfter(121), false);
});

test('a standby in the record keeps its score, and only its stream ends the pauses between repairs', async context => {
  const db = await startStandby(context);
  setPrimary(db);
  db.record += ' standby=a';
  db.context.run.update({ attempts: { count: 3, next: 0 } });
  await tendStandby(db.context);
  assert.equal(db.context.run.state?.attempts?.count, 3);
  db.setFacts({ isStreaming: true });
  await tendStandby(db.context);
  assert.equal(db.context.run.state?.attempts, undefined);
  assert.equal(readScore(db), SCORES.recorded);
});

test('a standby is reloaded until it has left its former primary', async context => {
  const db = await startStandby(context);
  const kill = context.mock.method(process, 'kill');
  await tendStandby(db.context);
  assert.equal(kill.mock.callCount(), 0);
  db.setFacts({ source: 'host=b' });
  await tendStandby(db.context);
  assert.equal(kill.mock.callCount(), 1);
  setSource(db.context, SUCCESSOR);
  assert.equal(kill.mock.callCount(), 2);
});

test('rewound data are not trusted before their server accepts connections', async context => {
  const db = createCopy(context);
  db.write('side/rewound', '');
  await tendStandby(db.context);
  assert.equal(db.read('side/rewound'), '');
});

test('a standby that lacks a raised limit has no score, and only the monitor of a managed copy restarts it', async context => {
  const db = await startStandby(context);
  db.write('control', `${db.read('control')}\nmax_connections setting: 200\n`);
  db.setFacts({ recoveryWait: 'RecoveryPause' });
  await probe(db);
  db.isManaged = false;
  await ACTIONS.monitor(db.context);
  assert.equal(readScore(db), SCORES.never);
  assert.ok(findPostmaster(db.context.instance));
  db.isManaged = true;
  await ACTIONS.monitor(db.context);
  assert.equal(findPostmaster(db.context.instance), undefined);
});

test('the lag of a delayed standby is that of its received WAL', async context => {
  const db = await startStandby(context);
  setPrimary(db, { position: onFirstTimeline(256 + MAX_LAG_BYTES) });
  for (const [facts, state] of [
    [{ isDelayed: false }, 'standby: over 16 MB behind'],
    [{}, 'standby'],
    [{ received: 256 }, 'standby: over 16 MB behind'],
    [
      { isStreaming: false, recoveryWait: 'RecoveryApplyDelay' },
      'standby: not connected to b until it has applied its delayed WAL',
    ],
  ] as const) {
    db.setFacts({ isStreaming: true, isDelayed: true, received: MAX_LAG_BYTES, ...facts });
    await tendStandby(db.context);
    assert.equal(db.attributes.get('db-state'), state);
  }
});

test('a backup has a position only when it has its first WAL file', async context => {
  const db = createCopy(context);
  const reading = await db.context.cluster.read();
  const observe = () => observeStandby(db.context, reading).local;
  db.write('data/backup_label', 'START WAL LOCATION: 0/200 (file 04)\n');
  assert.partialDeepStrictEqual(observe().backup, { start: 512, reached: { lsn: 512 } });
  assert.equal(observe().position, undefined);
  db.write('data/pg_wal/04', '');
  assert.equal(observe().backup, undefined);
  assert.equal(observe().position.lsn, 256);
});

test('the state of a waiting copy shows whether it has a server', async context => {
  const db = await startStandby(context);
  db.record = 'system=7 generation=2 primary=b';
  await tendStandby(db.context);
  assert.equal(db.attributes.get('db-state'), 'waiting: only b is known to have all commits');
  await stopServer(db.context.instance, 1000);
  await tendStandby(db.context);
  assert.match(
    db.attributes.get('db-state') ?? '',
    /^waiting: only b .*; its server accepts no connections$/,
  );
});
