import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OCF } from '../../src/core/model/operation-status.ts';
import { deleteSideFiles } from '../../src/postgresql/data-folder.ts';
import { requestFreeTimeline } from '../../src/postgresql/free-timeline.ts';
import { acceptTimelines, giveUpData } from '../../src/postgresql/manual-work.ts';
import {
  addArchive,
  awaitArchived,
  fillSegment,
  makeBackup,
  recoverByHand,
  restoreBackup,
} from './archive.ts';
import {
  awaitRows,
  createSite,
  type Host,
  type Hosts,
  insert,
  listKinds,
  REQUIRES_POSTGRESQL,
  readRows,
} from './site.ts';

const giveUp = (host: Host) => host.decide(instance => giveUpData(instance, { keepsOld: true }));

test('a restore to a point in time waits for a person', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], addArchive);
  const [a, b] = site.hosts as Hosts;
  makeBackup(a);
  insert(a, 1);
  a.sql("SELECT pg_create_restore_point('before'); DELETE FROM t");
  await awaitArchived(site, fillSegment(a, 2));
  for (const host of site.hosts) await host.perform('stop');
  restoreBackup(a, "recovery_target_name = 'before'\nrecovery_target_action = promote");

  await context.test('data with recovery.signal are neither started nor changed', async () => {
    const files = a.shell('ls -lR --full-time data');
    for (const host of site.hosts) await host.perform('start');
    await site.monitorUntil(() => b.state === 'waiting: a was restored or promoted by hand');
    assert.equal(a.state, 'conflict: it has recovery.signal from a restore by hand');
    await a.perform('stop');
    await assert.rejects(b.run('promote'), /by hand/);
    assert.equal(a.shell('ls -lR --full-time data'), files);
  });

  await context.test('the recovered data run read-only, and no node is promoted', async () => {
    recoverByHand(a);
    insert(a, 3);
    await a.crash();
    await a.perform('start');
    await site.monitorUntil(() => a.attributes.get('db-report')?.includes('"standby"') === true);
    assert.equal(a.state, 'conflict: it was restored or promoted by hand, to timeline 3');
    for (const host of site.hosts) await assert.rejects(host.run('promote'), /by hand/);
    assert.equal(readRows(a), '1 3');
  });

  await context.test('after the decision, they become the database', async () => {
    await a.decide(acceptTimelines);
    await a.decide(instance => deleteSideFiles(instance, 'mark'));
    await giveUp(b);
    await site.promote(a);
    await site.settle();
    assert.equal(readRows(b), '1 3');
    assert.deepEqual(listKinds(b), ['replaced']);
  });
});

test('a standby that a person has promoted is kept', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b', 'c'], addArchive);
  const [a, b, c] = site.hosts as Hosts;
  const promoteByHand = async (host: Host): Promise<void> => {
    host.control('promote');
    fillSegment(host, 99);
    assert.equal(await host.monitor(), OCF.failedPromoted);
    await host.perform('demote');
  };

  await context.test('the old report of a stopped primary does not count as a running one', async () => {
    a.control('stop');
    await promoteByHand(b);
    await a.perform('stop');
    await a.perform('start');
    await assert.rejects(a.run('promote'), /b was restored or promoted by hand/);
  });

  await context.test(
    'if the person gives it up, the promotion skips its timeline in the archive',
    async () => {
      await awaitArchived(site, '00000003.history');
      await a.decide(requestFreeTimeline);
      await giveUp(b);
      await site.promote(a);
      await site.settle();
      const segment = fillSegment(a, 1);
      assert.match(segment, /^00000004/);
      await awaitArchived(site, segment);
      for (const host of site.hosts) await awaitRows(host, '1');
      assert.deepEqual(listKinds(c), []);
    },
  );

  await context.test('beside a running primary, it blocks no failover, also after a boot', async () => {
    await promoteByHand(c);
    await site.monitorUntil(() => site.recorded === 'a b');
    assert.match(a.attributes.get('db-wal-archive') ?? '', /^forked: .* timeline 5/);
    await a.losePower();
    await c.losePower();
    await c.perform('start');
    await site.promote(b);
    await a.perform('start');
    await site.monitorUntil(() => site.recorded === 'b a');
    assert.match(c.state, /^conflict: .* by hand, to timeline 5/);
    assert.equal(readRows(c), '1 99');
    const segment = fillSegment(b, 2);
    assert.match(segment, /^00000006/);
    assert.doesNotMatch(b.attributes.get('db-wal-archive') ?? '', /^forked/);
    await awaitArchived(site, segment);
  });
});

test(
  'a primary that has committed alone after ALTER SYSTEM in maintenance is kept',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b']);
    const [a, b] = site.hosts as Hosts;
    await b.losePower();
    a.sql("ALTER SYSTEM SET synchronous_standby_names = ''; SELECT pg_reload_conf()");
    insert(a, 1);
    await a.losePower();
    await b.perform('start');
    await site.promote(b);
    await a.perform('start');
    await site.monitorUntil(() => a.state.startsWith('conflict'));
    assert.equal(readRows(a), '1');
  },
);

test('a start without standby.signal loses no commit', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  const runOutside = async (host: Host, row?: number): Promise<void> => {
    host.shell('rm -f data/standby.signal data/postmaster.pid');
    host.control('start');
    // An ordinary commit of a former primary would wait for its standby.
    if (row !== undefined) host.sql(`SET synchronous_commit = local; INSERT INTO t VALUES (${row})`);
    await host.perform('demote');
  };
  const awaitConflict = (host: Host) => site.monitorUntil(() => /^conflict: it was started/.test(host.state));

  await context.test('the recorded primary continues the database', async () => {
    for (const host of site.hosts) await host.perform('stop');
    await runOutside(a, 1);
    await b.perform('start');
    await site.monitorUntil(() => b.state.includes('lacks commits'));
    await assert.rejects(b.run('promote'), /lacks commits that were confirmed on a/);
    await site.promote(a);
    await site.settle();
  });

  await context.test('a replaced primary without a new commit is rewound', async () => {
    await a.losePower();
    await site.promote(b);
    await runOutside(a);
    await site.settle();
    assert.equal(readRows(a), '1');
  });

  await context.test('a replaced primary with a new commit is kept', async () => {
    await b.losePower();
    await site.promote(a);
    await runOutside(b, 2);
    await awaitConflict(b);
    assert.equal(readRows(b), '1 2');
    await giveUp(b);
    await site.settle();
    assert.equal(readRows(b), '1');
  });

  await context.test('a standby is kept, and can become the primary', async () => {
    b.shell('rm data/standby.signal; pg_ctl restart -D data -l log');
    insert(b, 3);
    await b.perform('demote');
    await awaitConflict(b);
    await a.losePower();
    site.recordPrimary(b);
    await b.decide(instance => deleteSideFiles(instance, 'mark'));
    await b.decide(acceptTimelines);
    await site.promote(b);
    await a.perform('start');
    await site.monitorUntil(() => a.state.startsWith('conflict'));
    await giveUp(a);
    await site.settle();
    assert.equal(readRows(a), '1 3');
  });
});

test('a standby from a backup without WAL follows the primary', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  const seed = () => b.shell('rm -r data; cp -a backup data; touch data/standby.signal');
  b.shell(`pg_basebackup ${a.address} -N -c fast -X none -D backup`);
  insert(a, 1);

  await context.test('it holds up no promotion, and streams across timelines', async () => {
    for (const host of site.hosts) await host.perform('stop');
    assert.equal(site.recorded, 'a b');
    seed();
    for (const host of [b, a]) await host.perform('start');
    await site.promote(a);
    await site.settle();
    await awaitRows(b, '1');
    assert.deepEqual(listKinds(b), []);
  });

  await context.test('it is copied at once if the primary has deleted that WAL', async () => {
    await b.perform('stop');
    await site.monitorUntil(() => site.recorded === 'a');
    a.sql('SELECT txid_current(), pg_switch_wal(); CHECKPOINT;'.repeat(12));
    await a.monitor();
    seed();
    await b.perform('start');
    assert.equal(b.state, 'repairing: a copy is due');
    await site.settle();
    assert.equal(readRows(b), '1');
  });
});

test('a backup with WAL and without history holds up no promotion', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  b.shell(`pg_basebackup ${a.address} -N -c fast -X fetch -D backup; rm backup/pg_wal/*.history`);
  insert(a, 1);
  for (const host of site.hosts) await host.perform('stop');
  assert.equal(site.recorded, 'a b');
  b.shell('rm -r data; mv backup data; touch data/standby.signal');
  for (const host of [b, a]) await host.perform('start');
  assert.doesNotMatch(a.state, /b has changes/);
  await site.promote(a);
  await site.settle();
  await awaitRows(b, '1');
  assert.equal(listKinds(b).length, 1, 'the new copy keeps the restored data');
});
