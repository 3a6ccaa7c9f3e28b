/** Follows `docs/operating/upgrades.md` with a database of 0.6.0, while a client writes. */
import assert from 'node:assert/strict';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';
import { buildReleasedPackage } from './releases.ts';
import { upgradeHost } from './upgrade-host.ts';

/** A restart changes the first lines of the pid file, a new copy the inode, and each repair the kept folders. */
const identifyServers = (site: DatabaseSite) =>
  Promise.all(
    site.nodes.map(node =>
      site.run(
        node,
        `head -n 3 ${DATA}/postmaster.pid; stat -c %i ${DATA}/PG_VERSION; echo ${DATA}.cluster/kept-*`,
      ),
    ),
  );

async function installUnnoticed(site: DatabaseSite, node: string, packageFile: string): Promise<void> {
  const before = [await site.expectWhole(), await identifyServers(site)];
  await upgradeHost(site.hosts, node, packageFile);
  assert.deepEqual([await site.expectWhole(), await identifyServers(site)], before);
}

/** Commits wait for the paused standby, so the primary has WAL that its successor lacks. */
async function losePrimary(site: DatabaseSite): Promise<void> {
  const [primary, standby] = await site.expectWhole();
  const receiver = await site.query(standby, 'SELECT pid FROM pg_stat_wal_receiver');
  await site.run(standby, `kill -STOP ${receiver}; sleep 2`);
  await site.hosts.control('kill', primary);
  await site.run(standby, `kill -TERM ${receiver}; kill -CONT ${receiver}`);
  await site.waitForStates(states => states[standby]?.startsWith('primary'), standby);
  assert.deepEqual(await site.expectWhole(), [standby, primary]);
}

testOnHosts(
  'a database of 0.6.0 is upgraded and goes back, without a restart or a new copy',
  3,
  async (hosts, context) => {
    const oldPackage = sharePackage(hosts, buildReleasedPackage('0.6.0'));
    const newPackage = buildPresentPackage(hosts);
    const site = await createSite(hosts, oldPackage);
    const waitForLine = (node: string, pattern: string) =>
      waitUntil(
        `crm_mon -s on ${node} has "${pattern}"`,
        () => hosts.succeeds(node, `sleep 2; crm_mon -s | grep -E '${pattern}'`),
        SLOW_MS,
      );
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await losePrimary(site);
    await hosts.writeFile(
      '/etc/systemd/system/mail.service',
      '[Service]\nExecStartPre=test -e /srv/repaired\nExecStart=sleep infinity\n',
    );
    await site.run(
      'node1',
      'crm configure primitive mail systemd:mail meta self-heal=true op monitor interval=10s',
    );

    await context.test('a new node under the old DC reports a service that is being tried', async () => {
      await waitForLine('node1', 'mail');
      await installUnnoticed(site, 'node1', newPackage);
      assert.equal(await site.run('node1', 'crmadmin -qD'), 'node2\n');
      assert.match(await site.run('node1', 'crm_mon -s; true'), /^CLUSTER WARN: mail is down/);
    });
    await context.test('each release switches the primary over to the other', async () => {
      for (const [from, to] of [
        ['node2', 'node1'],
        ['node1', 'node2'],
      ]) {
        await site.run(from, `crm resource switchover postgresql ${to}`);
        assert.deepEqual(await site.expectWhole(), [to, from]);
      }
    });
    await context.test('the new DC continues the attempts', async () => {
      await installUnnoticed(site, 'node2', newPackage);
      await hosts.executeOnAll('touch /srv/repaired');
      const isActive = async () =>
        (
          await Promise.all(site.nodes.map(node => hosts.succeeds(node, 'sleep 2; systemctl is-active mail')))
        ).includes(true);
      await waitUntil('mail runs', isActive, 400_000);
    });
    await context.test('0.6.0 continues on a timeline of this release, and can fail over', async () => {
      await site.run('node1', 'crm resource switchover postgresql node1');
      await site.run('node1', 'crm configure rsc_defaults self-heal=false');
      for (const node of site.nodes) await installUnnoticed(site, node, oldPackage);
      await losePrimary(site);
    });
    assert.deepEqual(hosts.readFencedHosts(), ['node1', 'node1']);
  },
  [DATA],
);
