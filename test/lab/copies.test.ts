/** Two copies on three hosts behind HAProxy, under 50 requests a second and one slow request: releases, and a rebalancing. */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import type { Outcome } from './proxy-client.ts';

const PROXY = 'node4';

/** At SIGTERM, it closes its port and finishes its requests. The release "bad" answers with 503. */
const PROGRAM = `import http.server, signal, socket, threading, time
release = open('/etc/release').read().strip()
class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == '/slow': time.sleep(2)
        self.send_response(503 if release == 'bad' else 200)
        self.end_headers()
        self.wfile.write((release + ' ' + socket.gethostname()).encode())
    def log_message(self, *words): pass
class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 512
    daemon_threads = False
server = Server(('', 8080), Answer)
signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
server.serve_forever()
server.server_close()
`;

/** The kernel resets a connection that the program has not accepted when it closes its port. */
const formatProxy = (names: readonly string[]): string => `defaults
  mode http
  timeout connect 1s
  timeout client 30s
  timeout server 30s
  retry-on conn-failure empty-response
  option redispatch 1
listen shop
  bind :80
  option httpchk GET /
${names.map(name => `  server ${name} ${name}:8080 check inter 1s fall 1 rise 1\n`).join('')}`;

async function createService(hosts: Hosts, servers: Hosts): Promise<void> {
  await hosts.allowSsh();
  await servers.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
  await servers.writeFile('/usr/local/bin/shop', PROGRAM);
  await servers.writeFile('/etc/release', 'first');
  await servers.writeFile(
    '/etc/systemd/system/shop.service',
    '[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/shop\n',
  );
  await servers.executeOnAll('systemctl daemon-reload');

  await hosts.execute('node1', 'crm cluster init -y -N node1,node2,node3 </dev/null');
  const cluster = new Cluster(servers);
  await cluster.waitUntilOnline();
  await cluster.enableFencing();
  await hosts.execute(
    'node1',
    `set -e; exec </dev/null; crm_attribute -n load-threshold -v 10000%
    crm script run application id=shop unit=shop copies=2 check-url=http://127.0.0.1:8080/
    crm_resource --wait`,
  );
}

async function startClients(hosts: Hosts): Promise<void> {
  const folder = hosts.sharedFolder;
  await hosts.writeFile('/etc/shop-proxy.cfg', formatProxy(['node1', 'node2', 'node3']));
  await hosts.execute(PROXY, 'systemd-run -u proxy haproxy -f /etc/shop-proxy.cfg');
  await waitUntil('the proxy answers', () =>
    hosts.succeeds(PROXY, 'sleep 2; curl -fs -m 2 http://127.0.0.1/'),
  );

  copyFileSync(process.execPath, join(folder, 'node'));
  copyFileSync(join(import.meta.dirname, 'proxy-client.ts'), join(folder, 'client.ts'));
  await hosts.execute(
    PROXY,
    `systemd-run -u client -p StandardError=journal -p StandardOutput=append:${folder}/outcomes ${folder}/node ${folder}/client.ts 127.0.0.1`,
  );
}

testOnHosts('releases and a rebalancing of copies fail no request behind HAProxy', 4, async hosts => {
  const servers = hosts.selectFirst(3);
  await createService(hosts, servers);
  await startClients(hosts);

  const crm = (words: string): Promise<string> =>
    hosts.execute('node1', `crm ${words} 2>&1 </dev/null; echo "status $?"`);
  const listCopies = async (): Promise<readonly string[]> => {
    const script = 'for node in node1 node2 node3; do curl -s -m 2 http://$node:8080/ && echo; done; true';
    return (await hosts.execute(PROXY, script)).trim().split('\n');
  };

  const first = await listCopies();
  assert.match(
    await crm(`service deploy shop 'echo bad >/etc/release' --within 4s`),
    /has not passed its check.*status 2/s,
  );
  assert.deepEqual(await listCopies(), first);

  assert.match(await crm(`service deploy shop 'echo good >/etc/release' --watch 3s`), /status 0/);
  const copies = await listCopies();
  assert.match(copies.join(), /^good node\d,good node\d$/);

  const [, crowded] = copies[0].split(' ');
  await crm('configure primitive mail ocf:pacemaker:Dummy');
  assert.match(await crm(`resource switchover mail ${crowded} --watch 0`), /status 0/);
  assert.match(await crm('cluster rebalance --watch 2s'), /move a copy of shop.*are balanced.*status 0/s);
  assert.doesNotMatch(await crm('configure show'), /cli-/);

  await hosts.execute(PROXY, 'systemctl stop client');
  const lines = readFileSync(join(hosts.sharedFolder, 'outcomes'), 'utf8').split('\n').slice(0, -1);
  const outcomes: readonly Outcome[] = lines.map(line => JSON.parse(line));
  console.log(`${outcomes.length} requests`);
  assert.ok(outcomes.length > 500);
  assert.deepEqual(
    outcomes.filter(({ result }) => result !== '200'),
    [],
  );
  assert.deepEqual(hosts.readFencedHosts(), []);
});
