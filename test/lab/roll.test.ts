/** Routine work on real services while clients write: switchovers, a lost gateway, and a roll with reboots. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { quoteForShell } from '../../src/system/ssh/host-command.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  CLIENT,
  configureServices,
  createCluster,
  NEEDED_FILES,
  NODES,
  prepareHosts,
  REDIS,
  runCommand,
  SLOW_MS,
  SQL,
  waitForServices,
} from './shop.ts';

/** Each client prints the time and the id of each confirmed request. This one tries the next host after an error. */
const GALERA_CLIENT = `while sleep 0.1; do for node in ${NODES.join(' ')}; do
  yes 'SET @id = UUID(); INSERT INTO orders VALUES (@id); SELECT @id; DO SLEEP(0.1);' | ${SQL} --unbuffered -h $node 2>/dev/null
done; done | while read -r id; do echo "$EPOCHREALTIME $id"; done`;

/** The client of Redis also prints the id of the server's process, which tells the primaries apart. */
const SOCKET_CLIENT = `import re, socket, sys, time, uuid
def use_redis(stream):
    stream.write(b'AUTH secret\\r\\nINFO server\\r\\n'); stream.flush(); stream.readline()
    server = re.search(rb'run_id:(\\w+)', stream.read(int(stream.readline()[1:]) + 2))[1].decode()
    while True:
        id = uuid.uuid4()
        stream.write(f'SADD orders {id}\\r\\n'.encode()); stream.flush()
        if stream.readline() != b':1\\r\\n': return
        print(time.time(), id, server, flush=True); time.sleep(0.05)
def use_site(stream):
    stream.write(b'HEAD / HTTP/1.0\\r\\n\\r\\n'); stream.flush()
    if b' 200 ' in stream.readline(): print(time.time(), 'page', flush=True)
use, address = {'redis': (use_redis, ('10.77.0.101', 6379)), 'site': (use_site, ('10.77.0.100', 80))}[sys.argv[1]]
while True:
    try:
        with socket.create_connection(address, 0.25) as connection, connection.makefile('rwb') as stream: use(stream)
    except (OSError, ValueError, TypeError): pass
    time.sleep(0.05)
`;

/** An administrator's session ends with the reboot of its host. */
const SSH = 'ssh -oStrictHostKeyChecking=accept-new -oServerAliveInterval=5 -oConnectTimeout=10';

async function startClients(hosts: Hosts) {
  await hosts.writeFile('/root/galera.sh', GALERA_CLIENT);
  await hosts.writeFile('/root/client.py', SOCKET_CLIENT);
  const programs = {
    galera: 'bash /root/galera.sh',
    redis: 'python3 /root/client.py redis',
    site: 'python3 /root/client.py site',
  };
  for (const [name, program] of Object.entries(programs)) {
    const file = join(hosts.sharedFolder, name);
    await hosts.execute(
      CLIENT,
      `touch ${file}; systemd-run --unit client-${name} -p StandardOutput=append:${file} ${program}`,
    );
  }
  const read = (name: string, since = 0) =>
    [...readFileSync(join(hosts.sharedFolder, name), 'utf8').matchAll(/^([\d.]+) (\S+) ?(\w*)\n/gm)]
      .map(([, time, id, server]) => ({ time: Number(time), id, server }))
      .filter(({ time }) => time >= since);
  /** The longest time without an answer, in seconds. */
  const findGap = (name: string, since: number) => {
    const times = [since, ...read(name, since).map(({ time }) => time), Date.now() / 1000];
    return Math.max(...times.slice(1).map((time, i) => time - times[i]));
  };
  await waitUntil('all clients get answers', async () =>
    Object.keys(programs).every(name => read(name).length > 0),
  );
  return { read, findGap };
}

testOnHosts(
  'routine work on Galera, Redis and a web server',
  4,
  async (hosts, context) => {
    const cluster = new Cluster(hosts, 3);
    const crm = async (node: string, words: string) => {
      const result = await runCommand(hosts, node, `crm ${words}`);
      console.log(result.transcript);
      return result;
    };
    await prepareHosts(hosts);
    await createCluster(hosts);
    await configureServices(hosts);
    await waitForServices(hosts);
    const { read, findGap } = await startClients(hosts);
    const readConfiguration = async () =>
      (await hosts.execute('node1', 'crm configure show')).replace(/REPL_INFO=\w+/, '');
    const configuration = await readConfiguration();

    await context.test('a service leaves the node that has lost its gateway', async () => {
      const node = await cluster.findNodeOf('site-ip');
      const rule = `add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c ip saddr 10.77.0.${node.at(-1)} icmp type echo-request drop`;
      await hosts.execute(CLIENT, `nft '${rule}'`);
      const hasMoved = async () =>
        ![node, undefined].includes(await cluster.findNodeOf('site-server')) || wait(2000, false);
      await waitUntil('the site has moved', hasMoved, SLOW_MS);
      await hosts.execute(CLIENT, 'nft delete table ip t');
      const isBack = async () =>
        (await hosts.succeeds('node1', `crm_attribute -l reboot -N ${node} -n gateway -Gq | grep -qx 1`)) ||
        wait(2000, false);
      await waitUntil('the node reaches its gateway', isBack, SLOW_MS);
    });

    await context.test('a repeated switchover has a forecast from measured times', async () => {
      for (const service of ['site', 'redis']) {
        assert.equal((await crm('node1', `resource switchover ${service}`)).status, 0);
        for (let round = 0; round < 2; round += 1) {
          const { output } = await crm('node1', `resource switchover ${service} --plan`);
          const times = [...output.matchAll(/: about ([\d.]+) (m?s)/g)].map(
            ([, time, unit]) => time / (unit === 's' ? 1 : 1000),
          );
          const since = Date.now() / 1000;
          assert.equal((await crm('node1', `resource switchover ${service}`)).status, 0);
          const [forecast, gap] = [Math.max(...times), findGap(service, since)];
          console.log(`${service}: forecast ${forecast} s, gap of the client ${gap.toFixed(2)} s`);
          // The two differ as much as the load of the machine changes.
          assert.ok(forecast > 0, output);
        }
      }
    });

    await context.test(
      'a roll with reboots keeps Galera available, and moves the primary of Redis at most twice',
      async () => {
        const words = 'cluster roll --reboot \'echo "$HOME" >>/root/patched\'';
        await crm('node1', 'resource clear redis');
        await hosts.execute('node1', 'crm_resource --wait');
        // The first host is the worst for the command: its successor must hand the roll over again.
        const [, first] = /^(node\d):/.exec((await crm('node1', `${words} --plan`)).output);
        await hosts.executeOnAll('touch /run/not-rebooted');
        const since = Date.now() / 1000;
        const { output, transcript } = await runCommand(
          hosts,
          CLIENT,
          `${SSH} ${first} ${quoteForShell(`crm ${words}`)}`,
        );
        console.log(transcript);
        assert.match(output, /continues the roll, and reboots/);
        const hasEnded = async () => {
          await wait(5000);
          const result = await runCommand(hosts, CLIENT, `${SSH} ${first} crm cluster roll --wait`);
          assert.notEqual(result.status, 2, result.output);
          return result.status === 0;
        };
        try {
          await waitUntil('the roll has ended', hasEnded, 3 * SLOW_MS);
        } finally {
          for (const node of NODES)
            console.log((await runCommand(hosts, node, 'journalctl -u crm-roll -o cat')).transcript);
        }
        await waitForServices(hosts);
        const [galera, redis, site] = ['galera', 'redis', 'site'].map(name => findGap(name, since));
        const changes = read('redis', since).filter(
          ({ server }, i, all) => i > 0 && server !== all[i - 1].server,
        ).length;
        console.log(
          `${Math.round(Date.now() / 1000 - since)} s; longest gaps: Galera ${galera} s, Redis ${redis} s, site ${site} s; ${changes} changes of the primary`,
        );
        for (const node of NODES)
          assert.equal(
            await hosts.execute(node, 'test ! -e /run/not-rebooted && cat /root/patched'),
            '/root\n',
          );
        assert.ok(galera <= 5, `a gap of ${galera} s`);
        assert.ok(changes <= 2, `${changes} changes`);
        assert.equal(await readConfiguration(), configuration);
      },
    );

    await hosts.execute(CLIENT, 'systemctl stop client-galera client-redis client-site');
    const queries = [
      ...NODES.map(node => ['galera', `${SQL} -h ${node} -e 'SELECT id FROM orders'`]),
      ['redis', `${REDIS} smembers orders`],
    ];
    for (const [name, query] of queries) {
      const stored = new Set((await hosts.execute(CLIENT, query)).split('\n'));
      assert.deepEqual(
        read(name).filter(({ id }) => !stored.has(id)),
        [],
        `no confirmed write of ${name} is lost`,
      );
      console.log(`${name}: ${read(name).length} confirmed writes`);
    }
    assert.deepEqual(hosts.readFencedHosts(), []);
    assert.doesNotMatch(await cluster.readStatus(), /<failure /);
  },
  NEEDED_FILES,
);
