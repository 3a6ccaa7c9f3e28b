/** The reload of a unit and the check of a host by the API, with the real systemd. The hosts have no ssh. */
import assert from 'node:assert/strict';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';

/** It reads its file at each SIGHUP, and ends if the file is bad. */
const PROGRAM = `#!/bin/sh
read_file() { grep -q bad /etc/shop.conf && exit 1; cp /etc/shop.conf /run/shop.loaded; }
trap read_file HUP
read_file
while :; do sleep 1 & wait $!; done
`;

const CONFIGURATION = `primitive node3 ocf:pacemaker:remote op monitor interval=30s
primitive shop systemd:shop op monitor interval=2s
clone shops shop
primitive plain systemd:plain op monitor interval=10s
location plain-home plain 100: node1`;

async function install(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  const units = '/etc/systemd/system';
  await hosts.writeFile('/usr/local/bin/shop', PROGRAM);
  await hosts.writeFile(
    `${units}/shop.service`,
    '[Service]\nExecStart=/usr/local/bin/shop\nExecReload=/bin/sh -c "test ! -e /run/typo && kill -HUP $MAINPID"\n',
  );
  await hosts.writeFile(`${units}/plain.service`, '[Service]\nExecStart=/usr/local/bin/plain infinity\n');
  await hosts.executeOnAll(
    'echo first >/etc/shop.conf && chmod 755 /usr/local/bin/shop && cp /bin/sleep /usr/local/bin/plain && systemctl daemon-reload',
  );

  await cluster.configure(CONFIGURATION);
  await cluster.waitForNodes('node3');
  await cluster.settle();
  await hosts.execute('node2', 'systemctl start pacemaker-web');
  await cluster.waitFor('the server answers', () =>
    request(cluster, 'GET status').then(
      ({ nodes }) => nodes !== undefined,
      () => false,
    ),
  );
}

/** `line` is a method and a path. The server is that of node2. */
async function request({ hosts }: RemoteCluster, line: string) {
  const [method, path] = line.split(' ');
  const address = new URL(
    /http\S+/.exec(await hosts.execute('node2', 'pacemaker-web --show-address'))?.[0] ?? '',
  );
  const header = `Authorization: Bearer ${address.searchParams.get('key')}`;
  const curl = `curl -sk --noproxy '*' -X ${method} -H '${header}' ${address.origin}/api/v1/${path}`;
  return JSON.parse(await hosts.execute('node2', curl));
}

const listLoaded = ({ hosts }: RemoteCluster): Promise<readonly string[]> =>
  Promise.all(hosts.names.map(async name => (await hosts.execute(name, 'cat /run/shop.loaded')).trim()));

async function reloadClone(cluster: RemoteCluster): Promise<void> {
  await cluster.hosts.executeOnAll('echo second >/etc/shop.conf');
  const { reloaded } = await request(cluster, 'POST resources/shops/reload');
  assert.equal(reloaded?.length, 3);
  assert.deepEqual(await listLoaded(cluster), ['second', 'second', 'second']);
  assert.deepEqual((await request(cluster, 'GET resources/shops/downtime')).interruptions, 0);

  const { message } = await request(cluster, 'POST resources/plain/reload');
  assert.equal(message, 'node1: the unit plain.service has no ExecReload=, so it needs a restart');
}

/** node3 is the remote node, whose results pass its holder. */
async function rejectReload(cluster: RemoteCluster): Promise<void> {
  const warns = async () =>
    /The last reload of shop on node3 has failed/.test(await cluster.run('crm_mon -s'));
  await cluster.hosts.execute('node3', 'touch /run/typo');
  assert.deepEqual((await request(cluster, 'POST resources/shops/reload')).log, {
    resource: 'shop',
    node: 'node3',
  });
  assert.ok(await warns());

  await cluster.hosts.execute('node3', 'rm /run/typo');
  await cluster.run('crm --wait node standby node3');
  assert.ok(await warns());
  await cluster.run('crm --wait node online node3');
  await cluster.waitFor('the start ends the warning', async () => !(await warns()));
}

async function checkHosts(cluster: RemoteCluster): Promise<void> {
  for (const node of ['node2', 'node3']) {
    const listFindings = async (): Promise<string> => {
      const reply = await request(cluster, `POST nodes/${node}/check`);
      assert.ok(reply.findings, JSON.stringify(reply));
      return JSON.stringify(reply.findings);
    };
    await cluster.hosts.execute(node, 'rm /usr/local/bin/plain');
    assert.match(await listFindings(), new RegExp(`${node} is not ready for plain: /usr/local/bin/plain`));
    await cluster.hosts.execute(node, 'cp /bin/sleep /usr/local/bin/plain');
    assert.doesNotMatch(await listFindings(), /not ready for plain/);
  }
}

async function reloadBadFile(cluster: RemoteCluster): Promise<void> {
  await cluster.hosts.executeOnAll('echo bad >/etc/shop.conf');
  const { message } = await request(cluster, 'POST resources/shops/reload');
  // The program can end before or after systemd has ended the reload, so the reason varies.
  assert.match(message, /^node\d: the reload of shop.service has failed: /);

  const spared = cluster.hosts.names.filter(name => !message.startsWith(name));
  for (const name of spared) assert.ok(await cluster.hosts.succeeds(name, 'systemctl is-active shop'), name);
}

testWithRemotes(
  'the API reloads units and checks hosts on any node',
  { kind: 'ours', members: 2, remotes: 1 },
  async (cluster, context) => {
    await install(cluster);
    await cluster.check(context, 'each instance reads its file again, without downtime', () =>
      reloadClone(cluster),
    );
    await cluster.check(context, 'a rejected reload warns until a start', () => rejectReload(cluster));
    await cluster.check(context, 'a check finds a missing program, and its repair', () =>
      checkHosts(cluster),
    );
    await cluster.check(context, 'a bad file ends only one instance', () => reloadBadFile(cluster));
  },
);
