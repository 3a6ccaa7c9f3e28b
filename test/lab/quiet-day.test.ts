/** A day of planned work on the cluster of the guides for PostgreSQL sends no alert. `src/sim/lasting-problems.long.test.ts` has more kinds of work. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import {
  ALERT_DELAY_MS,
  checkNodes,
  createAlertedSite,
  listAlerts,
  NEEDED_FILES,
  readDc,
  reboot,
  waitForAlerts,
  waitForLine,
} from './alerted-site.ts';
import type { Hosts } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import type { DatabaseSite } from './postgresql-site.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { SLEEP, writeUnit } from './spare-services.ts';
import { upgradeHost } from './upgrade-host.ts';

/** About 300 MB of WAL, in one transaction. */
const IMPORT =
  'CREATE TABLE prices AS SELECT id, repeat(md5(id::text), 30) FROM generate_series(1, 300000) id';
/** The nodes check themselves this long after the begin of each work. */
const CHECK_AFTER_MS = 3000;

async function upgrade(site: DatabaseSite, hosts: Hosts): Promise<void> {
  const packageFile = buildPresentPackage(hosts);
  for (const node of site.nodes) await upgradeHost(hosts, node, packageFile);
}

async function addService(site: DatabaseSite, hosts: Hosts): Promise<void> {
  await hosts.executeOnAll(`${writeUnit('shop', SLEEP)}; systemctl daemon-reload`);
  await site.run('node1', 'crm script run application id=shop unit=shop ip=10.77.0.180');
}

async function importPrices(site: DatabaseSite): Promise<void> {
  const [primary] = await site.expectWhole();
  await site.query(primary, IMPORT);
}

const PLANNED_WORK: Record<string, (site: DatabaseSite, hosts: Hosts) => Promise<unknown>> = {
  'an upgrade from the release before': upgrade,
  'a new service': addService,
  'a switchover': site => site.run('node1', 'crm resource switchover postgresql node2'),
  'a drain': site => site.run('node1', 'crm node drain node2 && sleep 40 && crm --wait node online node2'),
  'a reboot of the DC': async site => reboot(site, await readDc(site)),
  'a roll': site => site.run('node1', 'crm cluster roll --watch 3s true'),
  'a nightly import': importPrices,
};

testOnHosts(
  'a day of planned work sends no alert',
  4,
  async (hosts, context) => {
    const site = await createAlertedSite(hosts, sharePackage(hosts, buildReleasedPackage(PREVIOUS)));
    await hosts.selectFirst(3).executeOnAll('systemctl enable --now pacemaker-web');

    for (const [name, work] of Object.entries(PLANNED_WORK))
      await context.test(name, async () => {
        await Promise.all([work(site, hosts), wait(CHECK_AFTER_MS).then(() => checkNodes(site))]);
        await site.expectWhole();
        // Each problem that alerts also warns, so no alert is still to come.
        await waitForLine(site, /^CLUSTER OK/);
        assert.deepEqual(await listAlerts(site), []);
      });

    await wait(ALERT_DELAY_MS);
    assert.deepEqual(await listAlerts(site), []);
    assert.deepEqual(hosts.readFencedHosts(), []);

    await context.test('a crash does send one', async () => {
      await hosts.executeOnAll('systemctl kill shop || true');
      assert.match((await waitForAlerts(site, 1))[0], /^open: .*shop/);
    });
  },
  NEEDED_FILES,
);
