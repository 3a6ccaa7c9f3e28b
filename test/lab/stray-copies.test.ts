/**
 * A unit that somebody has started on the spare, without its disk, and an address on a link that is down. The service is a Redis
 * with its files on a shared disk, and the judge is a client that reads back all keys that were confirmed.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const ADDRESS = '10.77.0.180';
const CLIENT = `timeout 5 redis-cli -h ${ADDRESS} -p 6400`;
const PATIENCE_MS = 180_000;

/** With /run/stop-delay, its stop takes that many seconds. */
const UNIT = `[Service]
ExecStart=/usr/bin/redis-server --port 6400 --protected-mode no --dir /srv/store --appendonly yes --appendfsync always
ExecStop=/bin/sh -c 'sleep $(cat /run/stop-delay || echo 0)'
`;

const CONFIGURATION = `property load-threshold=10000%
rsc_defaults resource-stickiness=100
primitive disk ocf:heartbeat:Filesystem params device=/dev/shared directory=/srv/store fstype=ext4 op start timeout=15s op stop timeout=60s
primitive address ocf:heartbeat:IPaddr2 params ip=${ADDRESS}
primitive store systemd:store op monitor interval=5s op stop timeout=30s
group shop disk address store
primitive front ocf:heartbeat:IPaddr2 params ip=10.77.9.100 meta target-role=Stopped
location front-home front inf: node1
`;

class Shop {
  readonly cluster: Cluster;
  readonly #hosts: Hosts;
  #keyCount = 0;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
    this.cluster = new Cluster(hosts);
  }

  /** Waits until the host serves from the disk, which must have all earlier keys. Then writes another. */
  async expectOn(host: string): Promise<void> {
    const serves = `mountpoint -q /srv/store && ${CLIENT} ping | grep -q PONG && timeout 20 crm_resource --wait`;
    await waitUntil(`${host} serves`, () => this.#hosts.succeeds(host, serves), PATIENCE_MS);
    assert.equal(await this.cluster.findNodeOf('store', host), host);
    assert.equal(Number(await this.#hosts.execute(host, `${CLIENT} dbsize`)), this.#keyCount);

    this.#keyCount += 1;
    assert.equal(await this.#hosts.execute(host, `${CLIENT} set order-${this.#keyCount} paid`), 'OK\n');
  }

  async startStray(host: string, stopSeconds = 0): Promise<void> {
    await this.#hosts.execute(host, `echo ${stopSeconds} >/run/stop-delay; systemctl start store`);
    await waitUntil('the copy answers', () =>
      this.#hosts.succeeds(host, 'redis-cli -p 6400 ping | grep -q PONG'),
    );
  }

  readProcess(host: string): Promise<string> {
    return this.#hosts.execute(host, 'systemctl show -P MainPID store');
  }
}

async function createShop(hosts: Hosts): Promise<Shop> {
  execFileSync('mkfs.ext4', ['-q', await hosts.addSharedDisk('/dev/shared', '32M')]);
  await hosts.writeFile('/etc/systemd/system/store.service', UNIT);
  await hosts.writeFile('/root/shop.crm', CONFIGURATION);
  await hosts.executeOnAll('mkdir /srv/store; systemctl daemon-reload');

  const shop = new Shop(hosts);
  const configuration = formatCorosyncConfiguration(hosts.names).replace('token: 1000', 'token: 3000');
  await shop.cluster.start(buildPresentPackage(hosts), { configuration });
  await shop.cluster.enableFencing();
  await hosts.execute(
    'node1',
    'crm node standby node2; crm --force --wait configure load update /root/shop.crm',
  );
  await shop.expectOn('node1');
  await hosts.execute('node1', 'crm --wait node online node2');
  return shop;
}

testOnHosts(
  'a unit never runs without its disk, and an address is gone after its stop',
  2,
  async (hosts, context) => {
    const shop = await createShop(hosts);
    const run = (command: string) => hosts.execute('node1', command);

    await context.test('a switchover names the copy on its target, and stops it', async () => {
      await shop.startStray('node2');
      const output = await run('crm resource switchover shop node2 --watch 0 2>&1');
      assert.match(output, /store runs on node2 outside the cluster/);
      await shop.expectOn('node2');
    });

    await context.test('a move waits for a stop that outlasts the timeout of the mount', async () => {
      await shop.startStray('node1', 18);
      await run('crm resource move shop node1');
      await shop.expectOn('node1');
      await run('rm /run/stop-delay; crm --wait resource clear shop');
      assert.doesNotMatch(await shop.cluster.readStatus(), /<failure /);
    });

    await context.test('a stop that hangs fails the start there, and the service returns', async () => {
      await shop.startStray('node2', 40);
      await run('crm resource move shop node2');
      const hasFailed = async () => /store runs outside the cluster/.test(await shop.cluster.readStatus());
      await waitUntil('the start has failed', hasFailed, PATIENCE_MS);
      await shop.expectOn('node1');
      assert.deepEqual(hosts.readFencedHosts(), []);

      await hosts.execute('node2', 'systemctl stop store; rm /run/stop-delay');
      await run('crm --wait resource clear shop; crm --wait resource cleanup shop');
    });

    await context.test(
      'a maintenance and a restart of pacemakerd keep a process that has the disk',
      async () => {
        await run('crm --wait resource maintenance shop on; systemctl restart store');
        const process = await shop.readProcess('node1');
        await run(
          'crm --wait resource refresh shop; crm --wait resource maintenance shop off; systemctl reload pacemaker',
        );
        await shop.expectOn('node1');
        assert.equal(await shop.readProcess('node1'), process);
      },
    );

    await context.test('a standby and a drain replace the copy', async () => {
      await shop.startStray('node2');
      await run('crm node standby node1');
      await shop.expectOn('node2');

      await run('crm --wait node online node1');
      await shop.startStray('node1');
      await run('crm node drain node2 --watch 0');
      await shop.expectOn('node1');
      await run('crm --wait node online node2');
    });

    await context.test('an address leaves a link that is down, unless verify-stop is off', async () => {
      await run(
        'ip link add front type veth peer name port; ip link set port up; ip address add 10.77.9.1/24 dev front',
      );
      const isLeft = async (): Promise<boolean> => {
        await run(`set -e; ip link set front up; crm --wait resource start front; ip address show front | grep 10.77.9.100
          ip link set front down; crm --wait resource stop front`);
        return hosts.succeeds('node1', 'ip address show front | grep 10.77.9.100');
      };
      assert.equal(await isLeft(), false);
      await run('crm resource meta front set verify-stop false');
      assert.equal(await isLeft(), true);
    });

    await context.test('a failover after a power loss replaces the copy', async () => {
      await shop.startStray('node2');
      await hosts.control('kill', 'node1');
      await shop.expectOn('node2');
    });
  },
  ['/usr/bin/redis-server', '/usr/sbin/mkfs.ext4'],
);
