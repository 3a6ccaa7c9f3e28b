/** A real subscriber, whose slot follows the primary. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { parseHeldSlots } from '../../src/core/postgresql/logical-slots.ts';
import { findPostmaster, listServerProcesses } from '../../src/postgresql/server.ts';
import { sendSignal } from '../../src/system/process-table.ts';
import { startOnPaper } from '../support/clusters/paper-cluster.ts';
import {
  createSite,
  findFreePort,
  Host,
  type Hosts,
  insert,
  REQUIRES_POSTGRESQL_17,
  readRows,
  type Site,
} from './site.ts';

const SWITCHOVERS = Number(process.env.SWITCHOVERS ?? 2);

const CLUSTER = `node 1: a\nnode 2: b\nnode 3: c\nproperty stonith-enabled=false
primitive db ocf:pacemaker:PostgreSQL\nclone shop db meta promotable=true\n`;

const listSlots = (host: Host, condition = 'true'): string =>
  host.sql(
    `SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots WHERE ${condition}`,
  );

async function subscribe(context: TestContext, constraints = '') {
  let subscriber: Host | undefined;
  context.after(() => subscriber?.crash());
  const site = await createSite(context, ['a', 'b', 'c'], site => {
    site.cib = startOnPaper(`${CLUSTER}${constraints}`, instant(0)).cib;
    site.settings = 'wal_level = logical\nwal_keep_size = 64MB\nwal_retrieve_retry_interval = 300ms';
  });
  const [a] = site.hosts;
  for (const name of ['synchronized_standby_slots', 'primary_slot_name'])
    for (const host of site.hosts) assert.equal(host.sql(`SHOW ${name}`), '', 'no slot has failover yet');
  assert.equal(listSlots(a), '');

  subscriber = new Host(site, 'subscriber', await findFreePort());
  await subscriber.install({ hasData: true });
  subscriber.control('start');
  const places = `host=${site.hosts.map(({ folder }) => folder)} port=${site.hosts.map(({ port }) => port)}`;
  a.sql('CREATE PUBLICATION orders FOR TABLE t');
  subscriber.sql(`CREATE TABLE t (id int);
    CREATE SUBSCRIPTION feed CONNECTION '${places} dbname=postgres target_session_attrs=primary' PUBLICATION orders WITH (failover, copy_data = false)`);
  return { site, subscriber };
}

const awaitCopies = (primary: Host, ...holders: readonly Host[]): Promise<void> =>
  primary.site.monitorUntil(() => {
    const [slot] = parseHeldSlots(primary.attributes.get('db-wal-slots') ?? '');
    return holders.every(({ name }) => slot?.copies?.includes(name));
  });

async function switchOver(site: Site, source: Host, target: Host): Promise<void> {
  const plan = { notify_promote_uname: target.name };
  await source.perform('notify', { ...plan, notify_type: 'pre', notify_operation: 'demote' });
  await source.perform('demote', plan);
  await site.promote(target);
  await site.settle();
}

test('a subscriber misses no row', REQUIRES_POSTGRESQL_17, async context => {
  const { site, subscriber } = await subscribe(context);
  let [primary] = site.hosts;
  let count = 0;
  const write = () => insert(primary, ++count);
  const listStandbys = () => site.hosts.filter(host => host !== primary);
  const findSynchronous = () =>
    site.hosts.find(({ name }) => name === site.recorded.split(' ')[1]) ?? assert.fail();
  const awaitDelivery = async () => {
    const rows = Array.from({ length: count }, (_, i) => i + 1).join(' ');
    await site.monitorUntil(() => readRows(subscriber) === rows);
  };

  await context.test('of an idle database, the standbys get copies of the slot', () =>
    awaitCopies(primary, ...listStandbys()),
  );

  await context.test('after switchovers, also with unread changes', async () => {
    for (let round = 0; round < SWITCHOVERS; round += 1) {
      const target = site.hosts[(site.hosts.indexOf(primary) + 1) % 3];
      await awaitCopies(primary, target);
      if (round % 2 === 0) subscriber.control('stop');
      write();
      await switchOver(site, primary, target);
      primary = target;
      write();
      if (round % 2 === 0) subscriber.control('start');
      await awaitDelivery();
    }
    await awaitCopies(primary, ...listStandbys());
    for (const host of listStandbys()) {
      assert.equal(listSlots(host), 'feed');
      assert.equal(host.attributes.get('db-wal-slots'), undefined);
    }
  });

  await context.test(
    'while the synchronous standby is frozen, the subscriber gets no newer row',
    async () => {
      const receivers = listServerProcesses(findSynchronous().instance);
      for (const { pid } of receivers) sendSignal(pid, 'SIGSTOP');
      try {
        primary.sql(`SET synchronous_commit = local; INSERT INTO t VALUES (${++count})`);
        subscriber.sql('SELECT pg_sleep(2)');
        assert.equal(subscriber.sql(`SELECT count(*) FROM t WHERE id = ${count}`), '0');
      } finally {
        for (const { pid } of receivers) sendSignal(pid, 'SIGCONT');
      }
      await awaitDelivery();
    },
  );

  await context.test('while a standby is absent, which holds back nothing', async () => {
    const absent = findSynchronous();
    await absent.losePower();
    const holding =
      "slot_type = 'physical' AND NOT active AND coalesce(restart_lsn::text, xmin::text, catalog_xmin::text) IS NOT NULL";
    await site.monitorUntil(() => !site.recorded.includes(absent.name) && listSlots(primary, holding) === '');
    write();
    await awaitDelivery();

    await absent.perform('start');
    await site.settle();
    await awaitCopies(primary, ...listStandbys());
  });

  await context.test('if the synchronous standby has no copy, because the subscriber is away', async () => {
    const [former, holder] = [primary, findSynchronous()];
    const lacking = listStandbys().find(host => host !== holder) ?? assert.fail();
    const awaitSynchronous = ({ name }: Host) =>
      site.monitorUntil(() => site.recorded === `${former.name} ${name}`);
    subscriber.control('stop');
    write();
    // As after a new copy of the data.
    await lacking.perform('stop');
    lacking.shell('rm -r data/pg_replslot/feed');
    await lacking.perform('start');

    await holder.perform('stop');
    await awaitSynchronous(lacking);
    await holder.perform('start');
    await awaitSynchronous(holder);

    write();
    await former.losePower();
    await holder.perform('promote', { timeout: '20000' });
    primary = holder;
    await site.settle();
    subscriber.control('start');
    await awaitDelivery();

    await former.perform('start');
    await site.settle();
    await awaitCopies(primary, ...listStandbys());
  });

  for (const fault of ['crash', 'freeze'])
    await context.test(`after a ${fault} of the primary`, async () => {
      const [former, successor] = [primary, findSynchronous()];
      write();
      if (fault === 'crash') await former.losePower();
      else {
        // A host that is lost closes no connection, so the synchronization waits for its answer.
        for (const { pid } of listServerProcesses(former.instance)) sendSignal(pid, 'SIGSTOP');
        former.attributes.clear();
        former.isStarted = false;
        successor.sql('SELECT pg_reload_conf(), pg_sleep(1)');
      }
      await successor.perform('promote', { timeout: '20000' });
      if (findPostmaster(former.instance) !== undefined) await former.losePower();
      primary = successor;
      await site.settle();
      write();
      await awaitDelivery();

      await former.perform('start');
      await site.settle();
      await awaitCopies(primary, ...listStandbys());
    });

  await context.test('and the end of the subscription leaves no slot and no setting', async () => {
    subscriber.sql('DROP SUBSCRIPTION feed');
    await site.monitorUntil(() => site.hosts.every(host => listSlots(host) === ''));
    await site.monitorUntil(() => site.hosts.every(host => host.sql('SHOW hot_standby_feedback') === 'off'));
    assert.equal(primary.sql('SHOW synchronized_standby_slots'), '');
  });
});

test('a node for reports sends no feedback', REQUIRES_POSTGRESQL_17, async context => {
  const { site } = await subscribe(context, 'location reports-only shop role=Promoted -inf: c\n');
  const [a, b, c] = site.hosts as Hosts;
  await awaitCopies(a, b);
  assert.equal(c.sql('SHOW hot_standby_feedback'), 'off');
  assert.equal(listSlots(c), '');
});
