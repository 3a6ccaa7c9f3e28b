/** A real subscriber on the client's host, from the release before through planned work and faults, and back. */
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { AS_POSTGRES, createSite, type DatabaseSite } from './postgresql-site.ts';
import { installUnnoticed } from './postgresql-upgrade.ts';
import { installChosenVersion } from './postgresql-version.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';

const { POSTGRESQL_BINDIR = '/usr/lib/postgresql/17/bin', SWITCHOVERS = 10 } = process.env;
const SUBSCRIBER = 'node3';
/** Without these limits, the subscriber waits a minute for a lost host. */
const SOURCE =
  'host=10.77.0.100 user=shop password=secret connect_timeout=3 tcp_user_timeout=3000 keepalives_idle=1';

async function subscribe(site: DatabaseSite): Promise<void> {
  await site.query('node1', 'ALTER ROLE shop REPLICATION');
  await site.client.query('CREATE PUBLICATION orders FOR TABLE orders');
  await site.run(SUBSCRIBER, 'pg_ctlcluster $(ls /etc/postgresql) main start');
  await site.query(SUBSCRIBER, 'CREATE TABLE orders (id uuid)');
  await site.query(
    SUBSCRIBER,
    `CREATE SUBSCRIPTION orders CONNECTION '${SOURCE}' PUBLICATION orders WITH (failover)`,
  );
}

/** Returns the primary and its standby, once the subscriber has each confirmed row. */
async function expectDelivery(site: DatabaseSite): Promise<readonly [string, string]> {
  const roles = await site.expectWhole();
  const confirmed = site.client.readWrites();
  const hasAll = async (): Promise<boolean> => {
    const rows = await site.hosts.execute(SUBSCRIBER, `${AS_POSTGRES} psql -XAtqc 'SELECT id FROM orders'`);
    const ids = new Set(rows.split('\n'));
    return confirmed.every(({ id }) => ids.has(id)) || wait(1000, false);
  };
  await waitUntil('the subscriber has each confirmed row', hasAll, SLOW_MS);
  return roles;
}

function waitForSlots(site: DatabaseSite, node: string, condition: string, count: number): Promise<void> {
  const query = `SELECT count(*) FROM pg_replication_slots WHERE ${condition}`;
  const isReached = async () => (await site.query(node, query)) === String(count) || wait(3000, false);
  return waitUntil(`${node} has ${count} slots with ${condition}`, isReached, SLOW_MS);
}

const FAULTS = {
  'a crash': (site, primary) =>
    site.run(primary, 'kill -KILL $(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)'),
  'a power loss': (site, primary) => site.hosts.control('kill', primary),
};

testOnHosts(
  'a subscriber misses no row',
  3,
  async (hosts, context) => {
    const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
    const site = await createSite(hosts, oldPackage);
    await installChosenVersion(hosts, POSTGRESQL_BINDIR);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await subscribe(site);
    await expectDelivery(site);

    await context.test('in the upgrade', async () => {
      const newPackage = buildPresentPackage(hosts);
      for (const node of site.nodes) await installUnnoticed(site, node, newPackage);
      await expectDelivery(site);
    });

    await context.test('in switchovers and a roll', async () => {
      for (let round = 0; round < Number(SWITCHOVERS); round += 1)
        await site.run('node1', 'crm resource switchover postgresql --watch 1s');
      await site.run('node1', 'crm cluster roll true --watch 1s');
      await expectDelivery(site);
    });

    for (const [name, cause] of Object.entries(FAULTS))
      await context.test(`in ${name}`, async () => {
        const [primary, standby] = await site.expectWhole();
        await waitForSlots(site, standby, 'synced AND NOT temporary', 1);
        await cause(site, primary);
        await site.waitForStates(states => states[standby]?.startsWith('primary'), standby);
        await expectDelivery(site);
      });

    await context.test('when its failover is turned off, and on the way back', async () => {
      await site.query(SUBSCRIBER, 'ALTER SUBSCRIPTION orders DISABLE');
      await waitForSlots(site, (await site.expectWhole())[0], "slot_name = 'orders' AND active", 0);
      await site.query(SUBSCRIBER, 'ALTER SUBSCRIPTION orders SET (failover = false)');
      await site.query(SUBSCRIBER, 'ALTER SUBSCRIPTION orders ENABLE');
      const [primary, standby] = await site.expectWhole();
      await waitForSlots(site, primary, "slot_type = 'physical'", 0);
      await waitForSlots(site, standby, 'true', 0);

      for (const node of site.nodes) await installUnnoticed(site, node, oldPackage);
      await expectDelivery(site);
    });
  },
  [DATA, POSTGRESQL_BINDIR],
);
