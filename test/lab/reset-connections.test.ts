/** `reset-connections` with the distribution's agent on a node and on a remote node, beside firewalld; and a gate among mixed releases. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { type Hosts, waitUntil } from './hosts.ts';
import { testWithRemotes } from './remote-cluster.ts';

const CLIENT = 'node1';
const SERVERS = ['node2', 'node3'];

/** It accepts each connection, and never answers. */
const SERVER = `import socket
server = socket.create_server(('::', 8080), family=socket.AF_INET6, dualstack_ipv6=True)
clients = []
while True: clients.append(server.accept())`;

/** It awaits an answer, and connects again at once after an error, as a pool does. */
const POOL = `import socket, sys
while True:
  try:
    with socket.create_connection((sys.argv[1], 8080), timeout=3) as connection:
      connection.settimeout(None)
      print('connected', flush=True)
      connection.recv(1)
  except ConnectionResetError: print('reset', flush=True)
  except OSError: pass`;

const FIREWALLD = `set -e; firewall-offline-cmd --add-port=8080/tcp; firewall-offline-cmd --add-service=high-availability
systemctl restart firewalld; firewall-cmd --state`;

const ADDRESSES = `primitive four ocf:heartbeat:IPaddr2 params ip=10.77.0.100 op monitor interval=10s
primitive six ocf:heartbeat:IPaddr2 params ip=fd77::100 cidr_netmask=64 op monitor interval=10s
group site four six meta reset-connections=true
location site-server site -inf: ${CLIENT}
location site-home site 100: node2
primitive node3 ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=30s`;

/** Returns a function for its events. */
async function startPool(hosts: Hosts, address: string) {
  const file = `${hosts.sharedFolder}/pool-${address}`;
  await hosts.execute(CLIENT, `setsid -f python3 /root/pool.py ${address} </dev/null >${file} 2>&1`);
  const readEvents = () => readFileSync(file, 'utf8').trim().replaceAll('\n', ' ');
  await waitUntil(`a client is connected to ${address}`, async () => readEvents() === 'connected');
  return readEvents;
}

testWithRemotes(
  'an address resets its own connections, and no other',
  {
    kind: 'ours',
    members: 2,
    remotes: 1,
    obstacle: existsSync('/usr/sbin/firewalld') ? undefined : 'firewalld is not installed',
  },
  async (cluster, context) => {
    const { hosts } = cluster;
    await hosts.writeFile('/root/server.py', SERVER);
    await hosts.writeFile('/root/pool.py', POOL);
    await hosts.executeOnAll('ip address add fd77::$(hostname | tr -dc 0-9)/64 dev eth0 nodad');
    for (const host of SERVERS)
      await hosts.execute(host, `${FIREWALLD}\nsystemd-run python3 /root/server.py`);
    await cluster.configure(ADDRESSES);
    await cluster.waitForNodes('node3');
    await cluster.settle();

    const pools = [await startPool(hosts, '10.77.0.100'), await startPool(hosts, 'fd77::100')];
    const bystanders = [];
    for (const address of ['10.77.0.2', '10.77.0.3', 'fd77::2', 'fd77::3'])
      bystanders.push(await startPool(hosts, address));
    const readRules = () =>
      Promise.all(SERVERS.map(host => hosts.execute(host, 'nft --stateless list ruleset')));
    const rules = await readRules();
    assert.match(rules.join(), /table inet firewalld/);

    for (const [i, target] of ['node3', 'node2'].entries())
      await cluster.check(context, `the clients follow a move to ${target}`, async () => {
        await cluster.run(`crm --wait resource move site ${target}`);
        const expected = `connected${' reset connected'.repeat(i + 1)}`;
        await cluster.waitFor('both clients have reconnected', async () =>
          pools.every(readEvents => readEvents().length >= expected.length),
        );
        for (const readEvents of pools) assert.equal(readEvents(), expected);
        const accepted = await hosts.execute(target, 'ss -Htn state established sport = :8080');
        assert.equal(accepted.match(/(?:10\.77\.0\.100|fd77::100)\]:8080/g).length, 2);

        for (const readEvents of bystanders) assert.equal(readEvents(), 'connected');
        assert.deepEqual(await readRules(), rules);
        assert.deepEqual(await cluster.readFailures(), []);
      });

    await cluster.check(context, 'a gate that is removed opens, and moves nothing', async () => {
      const log = `${hosts.sharedFolder}/gate.log`;
      const addGate = `crm --wait script run gate resource=site close='echo close >>${log}' open='echo open >>${log}' 2>&1`;
      await hosts.execute('node1', addGate);
      await hosts.execute('node1', 'crm --wait resource stop gate && crm configure delete gate');
      assert.equal(readFileSync(log, 'utf8'), 'open\n');
      assert.equal(await cluster.findNodeOf('four'), 'node2');

      await hosts.execute('node1', addGate);
      assert.deepEqual(await cluster.readFailures(), []);
    });

    await cluster.check(context, 'a gate also closes and opens on a remote node', async () => {
      for (const target of ['node3', 'node2']) await cluster.run(`crm --wait resource move site ${target}`);
      const calls = readFileSync(`${hosts.sharedFolder}/gate.log`, 'utf8').trim().split('\n');
      assert.deepEqual(calls.slice(-4), ['close', 'open', 'close', 'open']);
      await waitUntil(
        'the start on node2 has ended the timer',
        () => hosts.succeeds('node3', '! ls /run/gate-gate.timer'),
        20_000,
      );
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
);
