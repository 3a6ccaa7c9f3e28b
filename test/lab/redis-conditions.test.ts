/** Gives a Redis with data to its recipe, by the commands in the conditions that the recipe prints. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const KEY_COUNT = 200_000;
const CLIENT = 'timeout 10 redis-cli -h 10.77.0.101 -a secret --no-auth-warning';
/** Without the condition on the first primary, node1 would win the tie, and be empty. */
const SOURCE = 'node2';

function findQuotation(help: string, beginning: string): string {
  const quotation = help.match(/"[^"]+"/g).find(text => text.startsWith(`"${beginning}`));
  return quotation?.slice(1, -1) ?? assert.fail(`no condition has "${beginning}"`);
}

async function followConditions(hosts: Hosts): Promise<void> {
  const help = await hosts.execute(SOURCE, 'crm script show redis');
  const quote = (beginning: string): string => findQuotation(help, beginning);
  const isRewritten = async (): Promise<boolean> => {
    const state = await hosts.execute(SOURCE, quote('redis-cli info'));
    return help.match(/aof_\w+:0/g).every(line => state.includes(line));
  };

  await hosts.execute(SOURCE, quote('redis-cli config'));
  await waitUntil('the rewrite has ended', isRewritten);
  await hosts.execute(SOURCE, quote('crm_attribute').replace('ID-', 'cache-').replace('NODE', SOURCE));

  const settings = [quote('appendonly'), 'bind *', 'requirepass secret', 'masterauth secret'];
  await hosts.executeOnAll(`echo '${settings.join('\n')}' >>/etc/redis/redis.conf && ${quote('systemctl')}`);
}

async function expectKeys(hosts: Hosts, count: number): Promise<void> {
  const hasReplica = () => hosts.succeeds('node1', `${CLIENT} info replication | grep state=online`);
  await waitUntil('the primary has its replica', hasReplica, 180_000);
  await hosts.execute('node1', 'crm_resource --wait');

  const sizes = await hosts.executeOnAll('redis-cli -a secret --no-auth-warning dbsize');
  assert.deepEqual(sizes.map(Number), [count, count]);
}

testOnHosts(
  'the conditions of the recipe redis keep its data',
  2,
  async hosts => {
    const cluster = new Cluster(hosts);
    await cluster.start(buildPresentPackage(hosts));
    await cluster.enableFencing();
    await hosts.executeOnAll('systemctl enable --now redis-server');
    await hosts.execute(
      SOURCE,
      `seq -f 'set key%.0f value' ${KEY_COUNT} | redis-cli --pipe && redis-cli save`,
    );

    await followConditions(hosts);
    await hosts.execute('node1', 'crm script run redis id=cache ip=10.77.0.101');
    await expectKeys(hosts, KEY_COUNT);

    const confirmations = await hosts.execute(
      'node1',
      `printf 'set order paid\\nwait 1 5000\\n' | ${CLIENT}`,
    );
    assert.equal(confirmations, 'OK\n1\n');
    await hosts.execute(SOURCE, 'redis-cli -a secret role | grep master && kill -9 $(pidof redis-server)');
    await expectKeys(hosts, KEY_COUNT + 1);
  },
  ['/usr/bin/redis-server'],
);
