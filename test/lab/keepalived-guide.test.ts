/** Runs the commands of `docs/start/coming-from-keepalived.md`, and causes the faults that it describes. node3 is the witness. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readPage, readParts } from './manual.ts';
import { PROXY_FILES, SERVERS, WITNESS } from './proxy-site.ts';

const GUIDE = 'start/coming-from-keepalived.md';
const REQUEST = 'curl -sf -m 2 http://10.77.0.190:8404/alive';
const PATIENCE_MS = 180_000;
/** A hang within 30 s after a move counts as an overload that has followed the address, and does not move it back. */
const OVERLOAD_WINDOW_MS = 35_000;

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

const findHolder = (servers: Hosts) => new Cluster(servers).findNodeOf('proxy-ip');

/** Gives the HAProxy of node2 a backend that serves, and the guide's line that counts it. */
async function addBackend(servers: Hosts): Promise<void> {
  const [line] = /monitor fail if [^`]+/.exec(readPage(GUIDE));
  await servers.execute('node2', 'systemd-run --unit shop python3 -m http.server 8500');
  await waitUntil('the backend serves', () => servers.succeeds('node2', 'curl -sf http://127.0.0.1:8500/'));

  await servers.execute(
    'node2',
    `printf '%s\\n' '  ${line.replace('BACKEND', 'shop')}' 'backend shop' '  server one 127.0.0.1:8500 check' >>/etc/haproxy/haproxy.cfg
    systemctl reload haproxy && sleep 5 && curl -sf http://127.0.0.1:8404/alive`,
  );
  assert.equal(await findHolder(servers), 'node2');
}

/** `copy` gives node2 the configuration of node1, and reloads both. */
async function answerWithErrors(servers: Hosts, copy: () => Promise<string>): Promise<void> {
  const processes = await readProcesses(servers);
  await servers.execute('node1', 'crm resource switchover proxy node2');
  await addBackend(servers);

  await servers.execute('node2', 'systemctl stop shop');
  await waitUntil('the address has moved', async () => (await findHolder(servers)) === 'node1');
  await waitForLine(servers, '^CLUSTER WARN.*not serving.*503');
  await servers.execute(WITNESS, REQUEST);

  await copy();
  await waitForLine(servers, '^CLUSTER OK');
  assert.equal(await findHolder(servers), 'node1');
  assert.deepEqual(await readProcesses(servers), processes);
}

async function freezeProxy(servers: Hosts): Promise<void> {
  await wait(OVERLOAD_WINDOW_MS);
  const processes = await readProcesses(servers);
  await servers.execute('node1', 'systemctl kill --signal STOP haproxy');
  await waitUntil('the other HAProxy answers', () => servers.succeeds(WITNESS, REQUEST));

  await servers.execute('node1', 'systemctl kill --signal CONT haproxy');
  await waitForLine(servers, '^CLUSTER OK');
  assert.deepEqual(await readProcesses(servers), processes);
}

async function preferFirstServer(servers: Hosts): Promise<void> {
  const [command] = /crm configure location [^`]+/.exec(readPage(GUIDE));
  assert.equal(await findHolder(servers), 'node2');

  assert.doesNotMatch(await servers.execute('node1', `${command} 2>&1`), /outweighs/);
  await waitUntil('the address has returned', async () => (await findHolder(servers)) === 'node1');
  await servers.execute('node1', 'crm configure delete proxy-home');
}

testOnHosts(
  'the guide for users of keepalived',
  3,
  async (hosts, context) => {
    const servers = hosts.selectFirst(SERVERS.length);
    const [install, create, stopOld, configure, prove, copy] = readParts(GUIDE, SERVERS).map(
      part => () => type(hosts, part.hosts, part.commands),
    );
    await hosts.allowSsh();
    await servers.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await install();
    await create();
    await stopOld();
    assert.match(await configure(), /200 OK.*^CLUSTER OK/ms);
    await assertNoWarning(servers);

    await context.test('errors move the address, and restart nothing', () => answerWithErrors(servers, copy));
    await context.test('so does a frozen HAProxy', () => freezeProxy(servers));
    await context.test('a location is a priority', () => preferFirstServer(servers));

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
  [...PROXY_FILES, '/usr/sbin/keepalived', '/usr/bin/python3'],
);
