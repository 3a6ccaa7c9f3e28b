/** A broken spare and a failing WAL archive each give one alert and one `resolved`, whatever happens to the cluster in between. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import {
  ALERT_DELAY_MS,
  checkNodes,
  createAlertedSite,
  listAlerts,
  NEEDED_FILES,
  readDc,
  waitForAlerts,
  waitForLine,
} from './alerted-site.ts';
import type { Hosts } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import type { DatabaseSite } from './postgresql-site.ts';
import { writeUnit } from './spare-services.ts';

const INSTALL = 'cp /bin/sleep /opt/shop';
const SPARE = /node3 is not ready for shop: \/opt\/shop is missing/;
const ARCHIVE = /postgresql on node\d does not archive its WAL/;

/** The scheduler chooses node3 for the service only after the loss of both others. */
async function addService(site: DatabaseSite, hosts: Hosts): Promise<void> {
  await hosts.executeOnAll(
    `${INSTALL}; ${writeUnit('shop', 'ExecStart=/opt/shop infinity')}; systemctl daemon-reload`,
  );
  await site.run(
    'node1',
    `set -e; crm configure primitive shop systemd:shop op monitor interval=10s
crm configure location shop-home shop 2000: node1; crm --wait configure location shop-spare shop 1000: node2`,
  );
}

async function finishWalFile(site: DatabaseSite): Promise<void> {
  const [primary] = await site.expectWhole();
  await site.query(primary, 'SELECT pg_switch_wal()');
}

async function changeDc(site: DatabaseSite): Promise<void> {
  const dc = await readDc(site);
  await site.run(dc, 'crm cluster stop && crm cluster start');
  assert.notEqual(await readDc(site), dc);
}

/** A roll moves a service to a finished host, and ends with the primary. With that on node1, node2 is finished before `shop` moves. */
async function roll(site: DatabaseSite): Promise<void> {
  const [primary] = await site.expectWhole();
  if (primary !== 'node1') {
    await site.run('node1', 'crm resource switchover postgresql node1');
    await site.expectWhole();
  }
  await site.run('node1', 'crm cluster roll --watch 3s true');
}

const DISTURBANCES: Record<string, (site: DatabaseSite) => Promise<unknown>> = {
  'a change of the DC': changeDc,
  'a reload of all daemons': site =>
    Promise.all(site.nodes.map(node => site.run(node, 'systemctl reload pacemaker'))),
  'a restart of the cluster': site => site.run('node1', 'crm cluster stop --all && crm cluster start --all'),
  'a roll': roll,
};

testOnHosts(
  'a lasting problem gives one alert, which only its repair resolves',
  4,
  async (hosts, context) => {
    const repository = `${hosts.sharedFolder}/backup`;
    const site = await createAlertedSite(hosts);
    await addService(site, hosts);
    await waitForLine(site, /^CLUSTER OK/);

    // Problems that begin together would share their alert.
    await site.run('node3', 'rm /opt/shop');
    await checkNodes(site);
    await waitForAlerts(site, 1);
    await site.run('node1', `chmod 0 ${repository}`);
    await finishWalFile(site);
    const open = await waitForAlerts(site, 2);
    assert.equal(open.length, 2, open.join('\n'));
    assert.match(open[0], SPARE);
    assert.match(open[1], ARCHIVE);

    for (const [name, disturb] of Object.entries(DISTURBANCES))
      await context.test(name, async () => {
        await disturb(site);
        await site.expectWhole();
        await checkNodes(site);
        for (const warning of [SPARE, ARCHIVE]) await waitForLine(site, warning);
        assert.deepEqual(await listAlerts(site), open);
      });
    await wait(ALERT_DELAY_MS);
    assert.deepEqual(await listAlerts(site), open);

    await site.run('node3', `${INSTALL}; chmod 755 ${repository}`);
    await finishWalFile(site);
    // The advice of the alert.
    await site.run('node1', 'crm cluster health || true');
    const resolved = open.map(alert => alert.replace('open', 'resolved'));
    assert.deepEqual(await waitForAlerts(site, 4), [...open, ...resolved]);
    await waitForLine(site, /^CLUSTER OK/);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  NEEDED_FILES,
);
