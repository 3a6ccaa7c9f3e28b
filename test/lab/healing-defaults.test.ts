/** Which real services return by themselves with the defaults of `crm cluster init`. `night.test.ts` has nginx and the fence devices. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { configure } from './matrix/managers.ts';
import { defineMount, formatPrimitive, MARIADB } from './matrix/services.ts';
import { DATA, SETTINGS, SLOW_MS } from './postgresql.ts';
import { createSite } from './postgresql-site.ts';

const OUTAGE_MS = 60_000;
/** After such an outage, the next attempt comes within this time. */
const PAUSE_MS = 90_000;
const DISK = '/var/lib/mariadb.disk';
const BAD_SETTING = `${SETTINGS}/conf.d/bad.conf`;

const UNIT = `[Service]
ExecStartPre=test ! -e /run/shop.down
ExecStart=sleep infinity
Restart=always
RestartSec=5
`;

const PRIMITIVES = {
  shop: 'systemd:shop',
  cache: 'systemd:redis-server meta storage=external',
  disk: defineMount('mariadb'),
  mariadb: MARIADB.definition,
  route: 'ocf:heartbeat:Route params destination=10.77.8.0/24 device=vpn0 family=ip4',
  policy: 'ocf:heartbeat:Route params destination=10.77.9.0/24 device=vpn0 family=ip4 table=100',
};

/** Each command succeeds on the host of its service. */
const SIGNS = {
  shop: 'systemctl -q is-active shop',
  cache: 'redis-cli ping',
  database: 'mariadb -e "select 1"',
  route: 'ip route | grep -q ^10.77.8.0/24',
  policy: 'ip route show table 100 | grep -q ^10.77.9.0/24',
};
type Name = keyof typeof SIGNS;

const define = (id: keyof typeof PRIMITIVES): string =>
  formatPrimitive({ id, definition: PRIMITIVES[id], intervalSeconds: 10 });

const isRunning = async (nodes: Hosts, name: Name): Promise<boolean> =>
  (await Promise.all(nodes.names.map(node => nodes.succeeds(node, SIGNS[name])))).includes(true);

const awaitService = (nodes: Hosts, name: Name): Promise<void> =>
  waitUntil(`${name} runs`, async () => (await isRunning(nodes, name)) || wait(2000, false), 2 * SLOW_MS);

const awaitFailedStart = (nodes: Hosts, id: string, node: string): Promise<void> =>
  waitUntil(
    `the start of ${id} has failed on ${node}`,
    async () =>
      (await nodes.succeeds(
        node,
        `grep -qa 'start of ${id}\\S* on ${node} failed' /var/log/pacemaker/pacemaker.log`,
      )) || wait(2000, false),
    SLOW_MS,
  );

async function addServices(hosts: Hosts, nodes: Hosts): Promise<void> {
  for (const [path, text] of Object.entries({ ...MARIADB.files, '/etc/systemd/system/shop.service': UNIT }))
    await nodes.writeFile(path, text);
  await nodes.executeOnAll('systemctl daemon-reload; mkdir /srv/mariadb; install -d -o mysql /run/mysqld');
  await hosts.addSharedDisk(DISK, '1G');
  await nodes.execute(
    'node1',
    `mkfs.ext4 -q ${DISK} && mount ${DISK} /srv/mariadb && ${MARIADB.create} && umount /srv/mariadb`,
  );
  await configure(
    nodes,
    [define('shop'), define('cache'), define('disk'), define('mariadb'), 'group database disk mariadb'].join(
      '\n',
    ),
  );
  for (const name of ['shop', 'cache', 'database'] as const) await awaitService(nodes, name);
}

/** All services crash, and cannot start for a minute. */
async function causeOutage(nodes: Hosts, replica: string): Promise<void> {
  await nodes.executeOnAll(`touch /run/shop.down; echo bad-setting | tee -a /etc/redis/redis.conf /etc/shop.cnf
    systemctl kill -s KILL shop redis-server; ${MARIADB.removeCopy}; true`);
  await nodes.execute(
    replica,
    `echo "shared_preload_libraries = missing" >${BAD_SETTING}; kill -QUIT $(head -1 ${DATA}/postmaster.pid)`,
  );
  await wait(OUTAGE_MS);
  for (const node of nodes.names)
    for (const id of ['shop', 'cache', 'mariadb']) await awaitFailedStart(nodes, id, node);
  assert.ok(!(await nodes.succeeds(replica, 'pg_isready')), 'the replica is down');
  await nodes.executeOnAll(
    `rm -f /run/shop.down ${BAD_SETTING}; sed -i /bad-setting/d /etc/redis/redis.conf /etc/shop.cnf`,
  );
}

testOnHosts(
  'the default of self-heal retries only the services that hold no data, or guard them',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    const nodes = hosts.selectFirst(2);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await site.client.start();
    const [primary, replica] = await site.expectWhole();
    await addServices(hosts, nodes);
    await causeOutage(nodes, replica);

    await context.test('a replica returns', async () => {
      await wait(PAUSE_MS);
      assert.deepEqual(await site.expectWhole(), [primary, replica]);
    });
    await context.test(
      "a unit with Restart=always, Debian's unit of Redis, and MariaDB on a file system, return only with their own setting",
      async () => {
        assert.match(await site.run('node1', 'crm_mon -1'), /cache.*self-heal/);
        for (const name of ['shop', 'cache', 'database'] as const) {
          assert.equal(await isRunning(nodes, name), false, name);
          await site.run('node1', `crm resource meta ${name} set self-heal true`);
          await awaitService(nodes, name);
        }
        assert.deepEqual(hosts.readFencedHosts(), []);
      },
    );
    await context.test(
      'a route with a wrong device gets no host fenced, and starts when the device appears',
      async () => {
        await configure(nodes, `${define('route')}\n${define('policy')}`);
        for (const node of nodes.names) await awaitFailedStart(nodes, 'route', node);
        await wait(OUTAGE_MS);
        await nodes.executeOnAll('ip link add vpn0 up type bridge');
        for (const name of ['route', 'policy'] as const) await awaitService(nodes, name);
        assert.deepEqual(hosts.readFencedHosts(), []);
      },
    );
  },
  [DATA, '/usr/sbin/mariadbd', '/usr/bin/redis-server'],
);
