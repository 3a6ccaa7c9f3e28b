import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readText } from '../../src/agents/files.ts';
import { holds } from '../../src/core/replication/position.ts';
import { readControl, readMark } from '../../src/postgresql/data-folder.ts';
import { spawnProgram } from '../../src/postgresql/programs.ts';
import { query } from '../../src/postgresql/queries.ts';
import { findPostmaster } from '../../src/postgresql/server.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { addArchive, fillSegment, setArchive } from './archive.ts';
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

const startClient = (host: Host, program: string, ...words: readonly string[]) =>
  spawnProgram(host.instance, [program, ...host.address.split(' '), '-d', 'postgres', ...words], {
    stdio: 'ignore',
  });

const countWaits = (host: Host, event: string): number =>
  Number(host.sql(`SELECT count(*) FROM pg_stat_activity WHERE wait_event = '${event}'`));

test('nothing minor holds up a promotion', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], site => {
    addArchive(site);
    site.settings += '\nwal_level = logical\nmax_standby_streaming_delay = -1';
  });
  const [a, b] = site.hosts as Hosts;

  await context.test(
    'a stop ends a hanging archiver and a logical sender, and is still clean',
    async context => {
      a.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
      const receiver = startClient(a, 'pg_recvlogical', '--slot=feed', '--start', '--file=-');
      context.after(() => receiver.kill('SIGKILL'));
      await site.monitorUntil(
        () => a.sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'feed'") === 't',
      );
      receiver.kill('SIGSTOP');
      setArchive(site, 'hangs');
      fillSegment(a, 1);
      await a.perform('stop');
      assert.match(readText(a.instance.log) ?? '', /ends the sender.*ends the archiver/s);
      assert.doesNotMatch(readText(a.instance.log) ?? '', /immediate shutdown/);
      assert.ok(readControl(a.instance).isShutDown);
      await site.promote(b);
      await a.perform('start');
      await site.settle();
      assert.deepEqual(listKinds(a), []);
      setArchive(site, 'works');
    },
  );

  for (const [primary, standby, change, event] of [
    [b, a, 'TRUNCATE t', 'relation'],
    [a, b, 'DELETE FROM t; VACUUM t', 'RecoveryConflictSnapshot'],
  ] as const)
    await context.test(`a query that blocks the replay of "${change}" ends only at a promotion`, async () => {
      await awaitRows(standby, readRows(primary));
      startClient(standby, 'psql', '-c', 'SELECT pg_sleep(3600) FROM t');
      await site.monitorUntil(() => countWaits(standby, 'PgSleep') === 1);
      primary.sql(change);
      insert(primary, 2);
      await site.monitorUntil(() => countWaits(standby, event) === 1);
      await primary.losePower();
      await standby.monitor();
      assert.equal(countWaits(standby, 'PgSleep'), 1);
      await site.promote(standby);
      assert.equal(readRows(standby), '2');
      await primary.perform('start');
      await site.settle();
    });
});

test('a delayed standby with capitals and dots in its name', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['DB-1.Example.org', 'DB-2.Example.org', 'DB-3.Example.org']);
  const [a, b, c] = site.hosts as Hosts;
  const delay = (host: Host) =>
    host.sql("ALTER SYSTEM SET recovery_min_apply_delay = '1h';\nSELECT pg_reload_conf()");

  await context.test('leaves the place of the synchronous standby to another', async () => {
    delay(b);
    await site.monitorUntil(() => site.recorded === `${a.name} ${c.name}`);
  });

  await context.test('takes over with all commits if there is no other, also after a restart', async () => {
    delay(c);
    await c.monitor();
    await site.settle();
    insert(a, 1);
    a.sql("SELECT pg_create_restore_point('before')");
    a.sql('SELECT txid_current(), pg_switch_wal();'.repeat(3));
    insert(a, 2);
    await site.settle();
    await a.perform('stop');
    await c.perform('stop');
    await c.perform('start');
    await site.monitorUntil(() => Number(c.score) > 0);
    assert.equal(readRows(c), '');
    const { position } = await performSetup(c.parameters);
    assert.ok(position && holds(position, readMark(a.instance)), 'a takeover finds those commits, too');
    await site.promote(c);
    assert.equal(readRows(c), '1 2');
  });

  await context.test('is recovered up to a target without its delay', async () => {
    await b.perform('stop');
    b.shell(`echo "recovery_target_name = 'before'" >>data/postgresql.auto.conf`);
    await assert.rejects(b.run('start'), /would ignore recovery_target_name/);
    await performSetup({ ...b.parameters, restoreStep: 'recover' });
    await site.monitorUntil(() => findPostmaster(b.instance)?.isReady === true);
    assert.equal(query(b.instance, 'TABLE public.t').trim(), '1');
  });
});
