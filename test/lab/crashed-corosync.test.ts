import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';

const skip = findObstacle() ?? false;

test('a crashed Corosync is started again if no node can fence its host', {
  skip,
  timeout: 600_000,
}, async context => {
  const hosts = await Hosts.start(2);
  const cluster = new Cluster(hosts);
  const isCorosync = (state: string) =>
    hosts.succeeds('node1', `[ $(systemctl show -P ActiveState corosync) = ${state} ]`);
  try {
    await cluster.start(buildPackage(hosts.sharedFolder, '0.0.1'));
    await cluster.enableFencing();
    const dummy = '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>';
    await hosts.execute('node1', `cibadmin -o resources -C -X '${dummy}'`);
    await waitUntil('the service runs', async () => (await cluster.findNodeOf('web')) !== undefined);

    await Promise.all(hosts.names.map(host => hosts.execute(host, 'kill -KILL $(pidof corosync)')));
    await waitUntil('the unit has failed', () => isCorosync('failed'));
    await waitUntil('Corosync runs again', () => isCorosync('active'));
    await cluster.waitUntilOnline();
    await waitUntil('the service runs again', async () => (await cluster.findNodeOf('web')) !== undefined);
    assert.match(await hosts.execute('node1', 'journalctl -u pacemaker'), /starting Corosync again/);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
