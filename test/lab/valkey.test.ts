/** The guide to Redis with Debian's Valkey in its place. `LAB_ROOT` must be Debian 13 or newer. */
import assert from 'node:assert/strict';
import { downloadWithDependencies } from './debian-packages.ts';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import { createCluster } from './shop.ts';

const CLI = 'timeout 10 valkey-cli -a secret --no-auth-warning';
const CLIENT = `${CLI} -h 10.77.0.101`;
const KEY_COUNT = 100;
const PATIENCE_MS = 180_000;

async function installValkey(hosts: Hosts): Promise<void> {
  const files = downloadWithDependencies(['valkey-server', 'valkey-tools'], hosts.sharedFolder);
  await hosts.executeOnAll(`set -e; dpkg --purge redis-server redis-tools
    dpkg --force-unsafe-io -i ${files.join(' ')} ${buildPresentPackage(hosts)}; systemctl is-active valkey-server`);
}

async function followGuide(hosts: Hosts): Promise<void> {
  const [open, create] = readParts('operating/recipes.md#redis', hosts.names);
  await hosts.executeOnAll(open.commands.join('\n').replace('/redis/redis.conf', '/valkey/valkey.conf'));
  console.log(await hosts.execute('node1', create.commands.join('\n')));
}

/** Waits for both replicas, and requires all keys on each host. Returns the primary. */
async function expectKeys(hosts: Hosts, count: number): Promise<string> {
  const hasReplicas = `[ $(crm_mon -1 -A | grep -c 'redis-server-state.*: replica') = 2 ] &&
    ${CLIENT} info replication | grep -c state=online | grep -x 2`;
  await waitUntil('both replicas are listed', () => hosts.succeeds('node1', hasReplicas), PATIENCE_MS);
  assert.deepEqual((await hosts.executeOnAll(`${CLI} dbsize`)).map(Number), [count, count, count]);

  const roles = await hosts.executeOnAll(`${CLI} role`);
  const primaries = hosts.names.filter((_, i) => roles[i].startsWith('master'));
  assert.equal(primaries.length, 1);
  return primaries[0];
}

async function addKeys(hosts: Hosts, name: string): Promise<void> {
  const commands = `seq -f 'set ${name}-%.0f paid' ${KEY_COUNT}; echo wait 2 5000`;
  assert.match(await hosts.execute('node1', `(${commands}) | ${CLIENT}`), /^OK\n2\n$/m);
}

testOnHosts(
  'the guide to Redis works with Valkey',
  3,
  async (hosts, context) => {
    await hosts.allowSsh();
    await installValkey(hosts);
    await createCluster(hosts);
    await followGuide(hosts);
    await expectKeys(hosts, 0);
    await hosts.executeOnAll('! systemctl is-enabled valkey-server');
    await assertNoWarning(hosts);

    await context.test('a switchover loses no key', async () => {
      await addKeys(hosts, 'first');
      const target = (await expectKeys(hosts, KEY_COUNT)) === 'node2' ? 'node3' : 'node2';
      await hosts.execute('node1', `crm resource switchover redis ${target}`);
      assert.equal(await expectKeys(hosts, KEY_COUNT), target);
    });

    await context.test('a replica takes over from a lost host, which returns as a replica', async () => {
      await addKeys(hosts, 'second');
      const lost = await expectKeys(hosts, 2 * KEY_COUNT);
      await hosts.control('kill', lost);
      const isServed = () => hosts.succeeds('node1', `${CLIENT} set third paid | grep -x OK`);
      await waitUntil('a new primary accepts a write', isServed, PATIENCE_MS);

      assert.notEqual(await expectKeys(hosts, 2 * KEY_COUNT + 1), lost);
      assert.deepEqual(hosts.readFencedHosts(), [lost]);
    });
  },
  [],
  { obstacle: process.env.LAB_ROOT ? undefined : 'LAB_ROOT names no folder' },
);
