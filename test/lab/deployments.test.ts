/** `crm service deploy` with real clients: a stateless program under 50 connections a second, and one with a file system beside it. */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import type { Outcome } from './proxy-client.ts';

const CLIENT = 'node4';
const FRONT = '10.77.0.190';
const WIKI = '10.77.0.181';
/** Each has a bad release and a good one. */
const ROUNDS = Number(process.env.DEPLOYMENTS ?? 10);

/** `program NAME PORT` reads its release from `/etc/NAME-release` at its start. A release whose name has "bad" answers with 503. */
const PROGRAM = `import http.server, socket, sys, time
release = open('/etc/%s-release' % sys.argv[1]).read().strip()
class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == '/slow': time.sleep(5)
        self.send_response(503 if 'bad' in release else 200)
        self.end_headers()
        self.wfile.write((release + ' ' + socket.gethostname()).encode())
    def log_message(self, *words): pass
http.server.ThreadingHTTPServer.request_queue_size = 512
http.server.ThreadingHTTPServer(('', int(sys.argv[2])), Answer).serve_forever()
`;

async function createServices(hosts: Hosts, servers: Hosts): Promise<void> {
  await hosts.allowSsh();
  await servers.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
  await servers.writeFile('/usr/local/bin/program', PROGRAM);
  for (const [name, port] of [
    ['front', 80],
    ['wiki', 8081],
  ]) {
    await servers.writeFile(`/etc/${name}-release`, 'first');
    await servers.writeFile(
      `/etc/systemd/system/${name}.service`,
      `[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/program ${name} ${port}\n`,
    );
  }
  await servers.executeOnAll('systemctl daemon-reload; mkdir /srv/wiki');
  await servers.addSharedDisk(SHARED_DISK, '32M');

  await hosts.execute('node1', 'crm cluster init -y -N node1,node2,node3 </dev/null');
  const cluster = new Cluster(servers);
  await cluster.waitUntilOnline();
  await cluster.enableFencing();
  await hosts.execute('node1', 'crm_attribute -n load-threshold -v 10000%');
  await hosts.execute(
    'node1',
    `set -e; exec </dev/null; mkfs.ext4 -q ${SHARED_DISK}
    crm script run stateless id=front unit=front ip=${FRONT} check-url=http://127.0.0.1/ check-timeout=5s
    crm --force script run application id=wiki unit=wiki ip=${WIKI} check-url=http://127.0.0.1:8081/ device=${SHARED_DISK} directory=/srv/wiki fstype=ext4
    crm_resource --wait`,
  );
  for (const url of [`http://${FRONT}/`, `http://${WIKI}:8081/`])
    await waitUntil(`${url} answers`, () => hosts.succeeds(CLIENT, `curl -fs -m 2 ${url}`));
}

/** The output ends with the exit status. */
async function deploy(hosts: Hosts, service: string, release: string, options = ''): Promise<string> {
  const begin = Date.now();
  const command = `crm service deploy ${service} 'echo ${release} >/etc/${service}-release' ${options}`;
  const output = await hosts.execute('node1', `${command} 2>&1 </dev/null; echo "status $?"`);
  console.log(`${command}\n${output}(${Date.now() - begin} ms)`);
  return output;
}

async function deployStateless(hosts: Hosts): Promise<void> {
  const folder = hosts.sharedFolder;
  copyFileSync(process.execPath, join(folder, 'node'));
  copyFileSync(join(import.meta.dirname, 'proxy-client.ts'), join(folder, 'client.ts'));
  await hosts.execute(
    CLIENT,
    `systemd-run -u client -p StandardError=journal -p StandardOutput=append:${folder}/outcomes ${folder}/node ${folder}/client.ts ${FRONT}`,
  );
  const readNeighbour = () => hosts.executeOnAll('systemctl show -p ActiveState -p InvocationID wiki');
  const neighbour = await readNeighbour();

  for (let round = 1; round <= ROUNDS; round += 1) {
    assert.match(
      await deploy(hosts, 'front', `bad-${round}`, '--within 4s'),
      /has not passed its check.*status 2/s,
    );
    assert.match(await deploy(hosts, 'front', `good-${round}`), /Downtime:.*status 0/s);
    assert.match(await hosts.execute(CLIENT, `curl -fs http://${FRONT}/`), new RegExp(`^good-${round} `));
  }
  await wait(3000);
  await hosts.execute(CLIENT, 'systemctl stop client');

  // The move of an address resets the connections that it has, so only a request in flight at that moment may be cut.
  const outcomes: readonly Outcome[] = readFileSync(join(folder, 'outcomes'), 'utf8')
    .split('\n')
    .slice(0, -1)
    .map(line => JSON.parse(line));
  const quick = outcomes.filter(({ kind }) => kind === 'quick');
  const failed = quick.filter(({ result }) => result !== '200');
  console.log(`${quick.length} requests, and these have failed: ${JSON.stringify(failed)}`);
  assert.ok(quick.length > 100 * ROUNDS);
  assert.deepEqual(
    failed.filter(({ wasConnected, result }) => !(wasConnected && result === 'ECONNRESET')),
    [],
  );
  assert.deepEqual(await readNeighbour(), neighbour);
}

async function deployWithData(hosts: Hosts, servers: Hosts): Promise<void> {
  const answers = `${hosts.sharedFolder}/answers`;
  await hosts.execute(
    CLIENT,
    `systemd-run -u wiki-client sh -c 'while sleep 0.1; do curl -fs -m 0.5 -o /dev/null http://${WIKI}:8081/ && date +%s%3N >>${answers}; done'`,
  );
  await wait(2000);
  assert.match(await deploy(hosts, 'wiki', 'second', '--watch 3s'), /Downtime:\n {2}wiki.*status 0/s);
  assert.match(await hosts.execute(CLIENT, `curl -fs http://${WIKI}:8081/`), /^second /);
  const times = readFileSync(answers, 'utf8').trim().split('\n').map(Number);
  console.log(
    `the longest gap of the client: ${Math.max(...times.slice(1).map((time, i) => time - times[i]))} ms`,
  );

  const old = await new Cluster(servers).findNodeOf('wiki-unit');
  assert.match(
    await hosts.execute('node1', `! crm service deploy wiki 'systemctl restart wiki' 2>&1 </dev/null`),
    /only the cluster starts it/,
  );
  for (const name of servers.names)
    assert.equal(await hosts.succeeds(name, 'systemctl is-active wiki'), name === old);

  assert.match(
    await deploy(hosts, 'wiki', 'bad', '--within 4s'),
    new RegExp(`wiki stays banned from ${old}.*status 2`, 's'),
  );
  await hosts.execute(
    'node1',
    `for node in ${servers.names.filter(name => name !== old).join(' ')}; do crm --force --wait node standby $node; done </dev/null`,
  );
  assert.equal(await hosts.succeeds(old, 'systemctl is-active wiki'), false);

  await hosts.execute(
    'node1',
    `for node in ${servers.names.join(' ')}; do crm --wait node online $node; done </dev/null`,
  );
  assert.match(await deploy(hosts, 'wiki', 'third', '--watch 3s'), /status 0/);
  assert.match(await hosts.execute(CLIENT, `curl -fs http://${WIKI}:8081/`), /^third /);
}

testOnHosts('deployments with good and bad releases', 4, async hosts => {
  const servers = hosts.selectFirst(3);
  await createServices(hosts, servers);
  await deployStateless(hosts);
  await deployWithData(hosts, servers);
  assert.deepEqual(hosts.readFencedHosts(), []);
});
