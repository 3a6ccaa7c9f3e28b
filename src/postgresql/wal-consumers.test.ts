import assert from 'node:assert/strict';
import { utimesSync } from 'node:fs';
import { test } from 'node:test';
import { createCopy, onFirstTimeline, SUCCESSOR } from '../../test/support/hosts/fake-postgresql.ts';
import type { Report } from '../core/replication/decision.ts';
import type { ServerFacts } from './queries.ts';
import { publishConsumers, rememberArchiver, takeOverArchive } from './wal-consumers.ts';

const FACTS = {
  position: SUCCESSOR.position,
  segmentBytes: 100,
  archiveMode: 'on',
  failedFile: null,
  logicalSlots: ['feed'],
  failoverSlots: [],
  standbySlots: [],
} as Partial<ServerFacts> as ServerFacts;

const beside = (peers: readonly Report[]) => ({
  peers,
  record: { system: '7', generation: 2, primary: 'b' },
});

for (const [title, archivedLsn, report, expected] of [
  ['had archived all', 200, undefined, undefined],
  ['is absent', 100, undefined, 'pending'],
  [
    'is stopped with its backlog',
    100,
    { state: 'stopped', backlog: { timeline: 1, end: 200, count: 1 } },
    'pending',
  ],
  [
    'is stopped without a backlog',
    100,
    { state: 'stopped', backlog: { timeline: 1, end: 200, count: 0 } },
    undefined,
  ],
  [
    'reports its backlog itself',
    100,
    { state: 'standby', backlog: { timeline: 1, end: 200, count: 1 } },
    undefined,
  ],
  [
    'returns from a snapshot',
    100,
    { state: 'standby', backlog: { timeline: 1, end: 100, count: 0 } },
    'lost',
  ],
  ['returns without its WAL', 100, { state: 'standby' }, 'lost'],
] as const)
  test(`the hole after a primary that ${title} is ${expected ?? 'not reported'}`, async context => {
    const db = createCopy(context);
    rememberArchiver(db.context.instance, { ...SUCCESSOR, position: onFirstTimeline(200), archivedLsn }, []);
    takeOverArchive(db.context, FACTS);
    await publishConsumers(db.context, beside(report ? [{ node: 'b', ...report }] : []), {
      asPrimary: FACTS,
    });
    assert.equal(db.attributes.get('db-wal-archive')?.split(':')[0], expected);
  });

for (const [title, change, expected] of [
  ['has archived all', {}, undefined],
  ['has a backlog', { count: 1 }, 'pending'],
  ['is from a snapshot', { end: 100 }, 'pending'],
  ['reports another timeline', { timeline: 0 }, 'pending'],
] as const)
  test(`the hole after a demoted primary that ${title}, and leaves before the promotion, is ${expected ?? 'not reported'}`, async context => {
    const db = createCopy(context);
    const { instance } = db.context;
    rememberArchiver(instance, { ...SUCCESSOR, position: onFirstTimeline(200), archivedLsn: 100 }, []);
    rememberArchiver(instance, undefined, [
      { node: 'b', state: 'standby', backlog: { timeline: 1, end: 200, count: 0, ...change } },
    ]);
    takeOverArchive(db.context, FACTS);
    await publishConsumers(db.context, beside([]), { asPrimary: FACTS });
    assert.equal(db.attributes.get('db-wal-archive')?.split(':')[0], expected);
  });

test('an archiver is reported while a file waits after a failure, or for a minute', async context => {
  const db = createCopy(context);
  const judge = async (failedFile: string) => {
    await publishConsumers(db.context, beside([]), { asPrimary: { ...FACTS, failedFile } });
    return db.attributes.get('db-wal-archiver')?.split(':')[0];
  };
  db.write('data/pg_wal/archive_status/2.ready', '');
  assert.equal(await judge('1'), undefined);
  assert.equal(await judge('2'), 'failing');
  utimesSync(db.locate('data/pg_wal/archive_status/2.ready'), 1, 1);
  assert.equal(await judge('1'), 'stalled');
});

test('a former primary names its logical slots until the next one has them', async context => {
  const db = createCopy(context);
  await publishConsumers(db.context, beside([]), { asPrimary: FACTS });
  assert.equal(db.attributes.get('db-wal-slots'), 'held: feed');
  await publishConsumers(db.context, beside([SUCCESSOR]));
  assert.match(db.attributes.get('db-wal-slots') ?? '', /^left: .* feed;/);
  await publishConsumers(db.context, beside([{ ...SUCCESSOR, logicalSlots: ['feed'] }]));
  assert.equal(db.attributes.get('db-wal-slots'), undefined);
});

test('a demoted primary keeps the list of its logical slots until it has a successor', async context => {
  const db = createCopy(context);
  const record = { system: '7', generation: 1, primary: db.context.node };
  await publishConsumers(db.context, { peers: [], record }, { asPrimary: FACTS });
  await publishConsumers(db.context, { peers: [], record });
  assert.equal(db.attributes.get('db-wal-slots'), 'held: feed');

  await publishConsumers(db.context, { peers: [SUCCESSOR], record });
  assert.match(db.attributes.get('db-wal-slots') ?? '', /^left: /);
});

test('a standby names each inactive slot, also when the primary has one of that name', async context => {
  const db = createCopy(context);
  const idleSlots = [
    { name: 'feed', holdsWal: true, holdsRows: true },
    { name: 'barman', holdsWal: true, holdsRows: false },
    { name: 'pacemaker_copy_c', holdsWal: true, holdsRows: false },
  ];
  db.write('side/logical-slots', 'feed');
  const asFollower = { ...FACTS, idleSlots };
  await publishConsumers(db.context, beside([{ ...SUCCESSOR, logicalSlots: ['feed'] }]), { asFollower });
  const text = db.attributes.get('db-wal-slots') ?? '';
  assert.match(text, /^left: its inactive slot feed holds back WAL on this disk and VACUUM on the primary;/);
  assert.match(text, /slot barman holds back WAL on this disk; .*'barman'.* discards the changes/);
  assert.doesNotMatch(text, /pacemaker_copy/);
});

for (const [title, ends, peers, expected] of [
  ['ends at the fork', [200, 300], [SUCCESSOR], /^pending: its WAL up to file-200 /],
  ['is none after the fork', [300], [SUCCESSOR], /^$/],
  ['is none while the recorded primary waits', [300], [{ ...SUCCESSOR, state: 'standby' }], /^$/],
  ['has all files without the recorded primary', [300], [{ ...SUCCESSOR, node: 'c' }], /file-300/],
] as const)
  test(`the hole of a backlog ${title}`, async context => {
    const db = createCopy(context);
    const files = ends.map(lsn => ({ name: `file-${lsn}`, end: onFirstTimeline(lsn) }));
    db.write('side/unarchived', JSON.stringify({ files }));
    await publishConsumers(db.context, beside(peers));
    assert.match(db.attributes.get('db-wal-archive') ?? '', expected);
  });

test('an absent primary of an abandoned timeline leaves no hole', async context => {
  const db = createCopy(context);
  db.write('side/archive-debts', JSON.stringify([{ node: 'c', timeline: 3, end: 400 }]));
  await publishConsumers(db.context, beside([]));
  assert.match(
    db.attributes.get('db-wal-archive') ?? '',
    /^pending: the copy on c .* "crm resource cleanup db c"/,
  );
  await publishConsumers(db.context, beside([SUCCESSOR]));
  assert.equal(db.attributes.get('db-wal-archive'), undefined);
});
