import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { findObstacle, Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { OPEN_TO_NETWORK } from './web-server.ts';

const CURL =
  'curl -sS --noproxy "*" --cacert /var/lib/pacemaker-web/authority.pem -b /tmp/cookies -c /tmp/cookies';

test('a login on one server is valid on another, whose certificate has the same authority', {
  skip: findObstacle() ?? false,
  timeout: 900_000,
}, async context => {
  const hosts = await Hosts.start(2);
  context.after(() => hosts.stop());
  await new Cluster(hosts).start(buildPresentPackage(hosts));
  for (const host of hosts.names) await hosts.execute(host, OPEN_TO_NETWORK);
  await hosts.execute('node1', 'useradd -G haclient alice && echo alice:a-long-password | chpasswd');
  const call = (url: string, options = '') =>
    hosts.execute('node1', `${CURL} ${options} '${url}' 2>&1 || true`);
  await waitUntil('the server answers', async () =>
    /has quorum/.test(await call('https://node1:7630/health/member')),
  );
  assert.match(
    await call('https://node1:7630/api/v1/login', `-d '{"user":"alice","password":"a-long-password"}'`),
    /"user":"alice"/,
  );
  const readSession = async () => JSON.parse(await call('https://node1:7630/api/v1/session'));
  await waitUntil('the other server is known', async () => (await readSession()).peers.length === 1);
  const { peers, ticket } = await readSession();
  await call(`${peers[0]}/?key=${ticket}`);
  assert.match(await call('https://node2:7630/api/v1/nodes/node1/standby', '-X POST'), /"isCommitted":true/);
  await waitUntil('the history names the user', async () =>
    /by alice with pacemaker-web on node2/.test(await call('https://node1:7630/api/v1/history')),
  );
  assert.match(await call('https://node1:7630/api/v1/agents/ocf:pacemaker:Dummy'), /"name":"state"/);
  assert.match(await call('https://node1:7630/playground.html', '-I'), /200 OK/);

  // These start threads and other programs, within the restrictions of the unit.
  assert.match(await call('https://node1:7630/api/v1/sweep', '-i'), /200 OK/);
  await call('https://node1:7630/api/v1/report', '-o /tmp/report');
  assert.match(await hosts.execute('node1', 'tar -tf /tmp/report'), /cib\.xml/);
  // Fails with an exposure above 4.0.
  await hosts.execute('node1', 'systemd-analyze security --threshold=40 pacemaker-web.service');
});
