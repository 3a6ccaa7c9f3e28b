/** Follows `docs/operating/upgrades.md` with a database of the release before, while a client writes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { DATA } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';
import { expectUnnoticed, installUnnoticed } from './postgresql-upgrade.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';

const CHANGELOG = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
const [LENGTHEN_INTERVALS] =
  /crm configure filter .* postgresql-server/.exec(CHANGELOG) ??
  assert.fail('the changelog lacks the command');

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
  'a database of the release before is upgraded and goes back, without a restart or a new copy',
  3,
  async (hosts, context) => {
    const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
    const newPackage = buildPresentPackage(hosts);
    const site = await createSite(hosts, oldPackage);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    await losePrimary(site);

    await context.test('a new standby follows the old primary', () =>
      installUnnoticed(site, 'node1', newPackage),
    );
    await context.test('the shell of each release checks the hosts of both', async () => {
      for (const node of site.nodes) {
        assert.doesNotMatch(
          await site.run(node, 'crm cluster health; true'),
          /postgresql on node\d:|TypeError/,
        );
        await site.run(node, 'crm script run postgresql');
      }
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
    await context.test('the primary keeps running during its upgrade', () =>
      installUnnoticed(site, 'node2', newPackage),
    );
    await context.test('the new intervals and the parameter for sites restart no server', () =>
      expectUnnoticed(site, async () => {
        await site.run('node1', LENGTHEN_INTERVALS);
        for (const change of ['set site_attribute room', 'delete site_attribute'])
          await site.run('node1', `crm -w resource param postgresql-server ${change}`);
        assert.match(await site.run('node1', 'cibadmin -Q -o status'), /postgresql-server_monitor_11000/);
      }),
    );
    await context.test(
      'the release before continues on a timeline of this release, and can fail over',
      async () => {
        await site.run('node1', 'crm resource switchover postgresql node1');
        await site.run('node1', 'crm -w resource meta postgresql-address set reset-connections true');
        for (const node of site.nodes) await installUnnoticed(site, node, oldPackage);
        await losePrimary(site);
      },
    );
    assert.deepEqual(hosts.readFencedHosts(), ['node1', 'node1']);
  },
  [DATA],
);
