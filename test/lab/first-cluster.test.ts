/** The shortest way from bare hosts to a fenced cluster that serves a page from a shared disk. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, SHARED_DISK, waitUntil } from './hosts.ts';

const PAGE = 'from the shared disk';
const REQUEST = 'curl -sf --max-time 1 http://10.77.0.100/';
const COMMANDS = [
  'crm cluster init -y -N node1 -N node2 -N node3',
  `crm configure <<END
primitive power stonith:fence_lab
primitive address IPaddr2 params ip=10.77.0.100 op monitor interval=10s
primitive files Filesystem params device=${SHARED_DISK} directory=/var/www/html fstype=ext4 op monitor interval=20s
primitive web nginx op monitor interval=10s
group site address files web
commit
END`,
  'crm_resource --wait',
];

const skip = findObstacle() ?? (existsSync('/dev/loop-control') ? false : 'this machine has no loop devices');

test('three commands create a cluster with a web site', { skip, timeout: 300_000 }, async context => {
  const hosts = await Hosts.start(3);
  try {
    await hosts.allowSsh();
    await hosts.addSharedDisk();
    await hosts.execute(
      'node1',
      `mkdir /tmp/site && printf '${PAGE}' >/tmp/site/index.html && mkfs.ext4 -q -d /tmp/site ${SHARED_DISK}`,
    );
    await hosts.executeOnAll(`dpkg -i ${buildPackage(hosts.sharedFolder, '0.0.1')}`);

    const start = Date.now();
    for (const command of COMMANDS) await hosts.execute('node1', command);
    assert.equal(await hosts.execute('node1', REQUEST), PAGE);
    const seconds = (Date.now() - start) / 1000;
    context.diagnostic(`${seconds.toFixed(1)} s until the first page`);
    assert.ok(seconds < 60);

    const server = (await new Cluster(hosts).findNodeOf('web')) as string;
    const client = hosts.names.find(name => name !== server) as string;
    await hosts.control('kill', server);
    await waitUntil(
      'another node serves the page',
      async () => (await hosts.execute(client, `${REQUEST} || true`)) === PAGE,
    );
    assert.deepEqual(hosts.readFencedHosts(), [server]);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
