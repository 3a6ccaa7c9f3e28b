/** Runs the commands of `docs/start/coming-from-keepalived.md`, and causes the faults that it describes. node3 is the witness. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';

const SERVERS = ['node1', 'node2'];
const WITNESS = 'node3';
const REQUEST = 'curl -sf -m 2 http://10.77.0.190:8404/alive';
const PATIENCE_MS = 180_000;

/** The hosts have no watchdog: `sbd` resets them itself. */
const adapt = (command: string): string =>
  command.replace('witness', WITNESS).replace('/dev/watchdog', '/dev/null');

/** Returns the output of all commands. */
async function type(hosts: Hosts, names: readonly string[], commands: readonly string[]): Promise<string> {
  const script = ['exec 2>&1; set -e', ...commands.map(adapt)].join('\n');
  const outputs = await Promise.all(names.map(host => hosts.execute(host, script)));
  console.log(`${script}\n${outputs[0]}`);
  return outputs.join('');
}

const waitForLine = (hosts: Hosts, pattern: string): Promise<void> =>
  waitUntil(pattern, () => hosts.succeeds('node1', `crm_mon -s | grep '${pattern}'`), PATIENCE_MS);

/** The main process of HAProxy on each server, or 0. */
const readProcesses = (servers: Hosts) => servers.executeOnAll('systemctl show -P MainPID haproxy');

async function answerWithErrors(servers: Hosts): Promise<void> {
  const processes = await readProcesses(servers);
  const reload = () =>
    servers.execute('node1', 'crm cluster copy /etc/haproxy/haproxy.cfg && crm resource reload proxy');
  await servers.execute('node1', "echo '  monitor fail if TRUE' >>/etc/haproxy/haproxy.cfg");
  await reload();
  await waitForLine(servers, '^CLUSTER WARN.*not serving.*503');
  await servers.execute('node1', "sed -i '$d' /etc/haproxy/haproxy.cfg");
  await reload();
  await waitForLine(servers, '^CLUSTER OK');
  assert.deepEqual(await readProcesses(servers), processes);
}

async function freezeProxy(servers: Hosts): Promise<void> {
  const processes = await readProcesses(servers);
  const host = await new Cluster(servers).findNodeOf('proxy-server');
  await servers.execute(host, 'systemctl kill --signal STOP haproxy');
  await waitUntil('HAProxy answers again', () => servers.succeeds(WITNESS, REQUEST), PATIENCE_MS);
  await servers.execute('node1', 'crm_resource --wait');
  assert.notDeepEqual(await readProcesses(servers), processes);
  await servers.execute('node1', 'crm resource cleanup proxy && crm_resource --wait');
}

testOnHosts(
  'the guide for users of keepalived',
  3,
  async (hosts, context) => {
    const servers = hosts.selectFirst(SERVERS.length);
    const [install, create, configure, prove] = readParts('start/coming-from-keepalived.md', SERVERS).map(
      part => () => type(hosts, part.hosts, part.commands),
    );
    await hosts.allowSsh();
    await servers.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await install();
    await create();
    assert.match(await configure(), /200 OK.*^CLUSTER OK/ms);
    await assertNoWarning(servers);

    await context.test('an error is reported, and restarts nothing', () => answerWithErrors(servers));
    await context.test('a frozen HAProxy is restarted', () => freezeProxy(servers));

    await context.test(
      'a server that is cut off resets itself, and the other takes the address',
      async () => {
        await servers.executeOnAll('touch /run/not-reset');
        assert.match(await prove(), /The drill has passed.*200 OK/s);
        assert.equal(await new Cluster(hosts).findNodeOf('proxy-ip'), 'node1');
        const kept = await Promise.all(SERVERS.map(host => hosts.succeeds(host, 'test -e /run/not-reset')));
        assert.deepEqual(kept, [true, false]);
      },
    );

    await context.test('the service outlives the witness', async () => {
      await hosts.control('kill', WITNESS);
      await waitForLine(hosts, '^CLUSTER WARN.*no vote');
      await hosts.execute('node2', REQUEST);
      await hosts.execute('node1', 'test -e /run/not-reset');
    });
  },
  ['/usr/sbin/haproxy', '/usr/sbin/sbd', '/usr/bin/corosync-qnetd', '/usr/sbin/corosync-qdevice'],
);
