import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { findPostmaster } from '../../src/postgresql/server.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import {
  addArchive,
  awaitArchived,
  fillSegment,
  locateArchive,
  makeBackup,
  recoverByHand,
  restoreBackup,
  setArchive,
} from './archive.ts';
import {
  awaitRows,
  createSite,
  type Host,
  type Hosts,
  listKinds,
  REQUIRES_POSTGRESQL,
  readRows,
} from './site.ts';

const readHole = (host: Host): string => host.attributes.get('db-wal-archive') ?? '';

for (const mode of ['on', 'always'])
  test(
    `with archive_mode=${mode}, a failover during an outage of the archive leaves no hole`,
    REQUIRES_POSTGRESQL,
    async context => {
      const site = await createSite(context, ['a', 'b'], site => addArchive(site, mode));
      const [a, b] = site.hosts as Hosts;
      makeBackup(a);
      setArchive(site, 'fails');
      for (const id of [1, 2, 3]) fillSegment(a, id);
      await site.monitorUntil(() => /^failing/.test(a.attributes.get('db-wal-archiver') ?? ''));
      await awaitRows(b, '1 2 3');
      await b.perform('notify', { notify_type: 'pre', notify_operation: 'promote' });
      a.sql('SELECT pg_sleep(1), pg_terminate_backend(pid, 60000) FROM pg_stat_replication');
      const diverged = a.sql(
        'SET synchronous_commit = local; INSERT INTO t VALUES (99); SELECT pg_walfile_name(pg_switch_wal() - 1)',
      );
      await a.losePower();
      await site.promote(b);
      assert.match(readHole(b), mode === 'on' ? /^pending: the copy on a/ : /^$/);

      await a.perform('start');
      await site.settle();
      assert.deepEqual(listKinds(a), ['wal']);
      // The standby deletes its old segments meanwhile.
      for (let round = 0; round < 3; round += 1) {
        b.sql(`${'SELECT txid_current(), pg_switch_wal();'.repeat(6)} CHECKPOINT;`);
        await site.settle();
        a.sql('CHECKPOINT');
      }
      await site.monitorUntil(() => /^pending: .*archive_command fails/.test(readHole(a)));

      setArchive(site, 'works');
      await awaitArchived(site, fillSegment(b, 4));
      await site.monitorUntil(() => readHole(a) + readHole(b) === '' && a.sql('SHOW wal_recycle') === 'on');
      // With archive_mode=always, a standby archives the part before the fork under the same name.
      a.shell(
        `test -s data.cluster/kept-*/${diverged}; ! cmp -s data.cluster/kept-*/${diverged} ${locateArchive(site, diverged)}`,
      );
      const history = readFileSync(locateArchive(site, '00000003.history'), 'utf8').trim();
      assert.equal(history, b.shell('cat data/pg_wal/00000003.history'));
      assert.equal(history.match(/# next promotion/g)?.length, 2);
      await a.perform('stop');
      restoreBackup(a);
      recoverByHand(a);
      assert.equal(readRows(a), '1 2 3 4');
    },
  );

test(
  'the backlog of a primary outlasts a power cut, but not its disk',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b'], addArchive);
    const [a, b] = site.hosts as Hosts;

    await context.test('segments whose status was not flushed are archived, too', async () => {
      setArchive(site, 'fails');
      const segments = [fillSegment(a, 1), fillSegment(a, 2)];
      await a.losePower();
      a.shell('rm data/pg_wal/archive_status/*.ready');
      await a.perform('start');
      // A crashed primary with a successor starts its server only now.
      await a.monitor();
      assert.match(readHole(a), new RegExp(`up to ${segments[1]} `));
      await site.promote(a);
      assert.equal(readHole(a), '', 'the server has got its files back');
      setArchive(site, 'works');
      for (const name of segments) await awaitArchived(site, name);
      await site.settle();
    });

    await context.test(
      'a primary that returns with a new disk leaves a hole, which asks for a backup',
      async () => {
        setArchive(site, 'fails');
        for (const id of [3, 4]) fillSegment(a, id);
        await site.settle();
        await a.losePower();
        a.shell('rm -r data');
        await site.promote(b);
        await a.perform('start');
        await site.monitorUntil(() => /^lost: a has returned without .* make a new backup/.test(readHole(b)));
        b.shell('rm data.cluster/archive-hole');
        await site.monitorUntil(() => readHole(b) === '');
      },
    );

    await context.test('so does one that returns from a snapshot', async () => {
      await site.settle();
      b.sql('CHECKPOINT');
      b.shell('mkdir snapshot; cp -a data data.cluster snapshot');
      for (const id of [5, 6]) fillSegment(b, id);
      await site.settle();
      await b.losePower();
      b.shell('rm -r data data.cluster; mv snapshot/* .');
      await site.promote(a);
      await b.perform('start');
      await site.monitorUntil(() => /^lost: b has returned without/.test(readHole(a)));
    });
  },
);

test(
  'an outdated standby gets the commits of a lost primary from the archive',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b'], addArchive);
    const [a, b] = site.hosts as Hosts;
    await b.perform('stop');
    await site.monitorUntil(() => site.recorded === 'a');
    await awaitArchived(site, fillSegment(a, 1));
    await a.losePower();
    writeFileSync(`${b.instance.data}/recovery.signal`, '');
    await performSetup({ ...b.parameters, restoreStep: 'recover' });
    await site.monitorUntil(() => findPostmaster(b.instance)?.isReady === true);
    await performSetup({ ...b.parameters, restoreStep: 'stop' });
    site.recordPrimary(b);
    await performSetup({ ...b.parameters, seeksFreeTimeline: true, givesUp: 'mark', accepts: true });
    await b.perform('start');
    await site.promote(b);
    assert.equal(readRows(b), '1');
  },
);
