/** Each event of a remote node, with both daemons. */
import assert from 'node:assert/strict';
import { buildPresentPackage } from './lab-test.ts';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { DAEMON_KINDS, type DaemonKind } from './remote-daemons.ts';
import * as events from './remote-events.ts';
import { createWebService, startWebClient } from './web-service.ts';

const withMonitorCheck =
  (event: events.RemoteEvent): events.RemoteEvent =>
  async (cluster, kind) => {
    await event(cluster, kind);
    await events.checkMonitor(cluster);
  };

const EVENTS: Readonly<Record<string, events.RemoteEvent>> = {
  'tools on the remote node use the cluster': events.useTools,
  'the connection moves: no action on the service, and its monitor continues': withMonitorCheck(
    events.moveConnection,
  ),
  'the remote node loses its power: it is fenced and connected again': events.losePower,
  'the link to the holder is cut: the node is fenced without a try from another holder': events.loseLink,
  'the daemon is killed: the node is fenced, although systemd restarts the daemon': events.killDaemon,
  'with reconnect_interval, the connection stays stopped for that time': events.waitForReconnectInterval,
  'stonith_admin fences the node: no second fencing': events.fenceByCommand,
  'the holder dies: only it is fenced, and the service is probed': withMonitorCheck(events.loseHolder),
  'pacemakerd of the holder is killed: nothing happens': withMonitorCheck(events.killPacemakerd),
  'the executor of the holder is killed: a new connection, and no fencing': withMonitorCheck(
    events.killExecutor,
  ),
  'the executor is killed while the link is cut: its orders are never transmitted': events.strandOrder,
  'the daemon is stopped: the service stops first, unless the daemon exits early': events.stopDaemon,
  'the daemon is stopped in maintenance: the service stays, and nothing fails':
    events.stopDaemonInMaintenance,
  'a missing and a wrong key name the file and the address': events.failToConnect,
};

/** Returns the number of requests. */
async function serveDuringChanges(cluster: RemoteCluster, kind: DaemonKind): Promise<number> {
  await createWebService(cluster);
  await cluster.configure(`location web-location web inf: ${events.REMOTE}`);
  await cluster.settle();
  assert.equal(await cluster.findNodeOf('web'), events.REMOTE);
  const stopClient = await startWebClient(cluster, 'node1');
  const watched = cluster.watch();
  await events.replaceProcess(cluster, 'pacemaker', 'systemctl reload pacemaker');
  await events.replaceProcess(cluster, 'pacemaker-execd', `dpkg -i ${buildPresentPackage(cluster.hosts)}`);
  assert.deepEqual(await cluster.readFailures(), []);
  await events.checkMonitor(cluster);
  await events.moveConnection(cluster, kind);
  const { requests, failures } = await stopClient();
  assert.equal(failures, 0);
  // Only the service that was killed is restarted.
  assert.deepEqual(
    [watched().fenced, watched().operations.filter(line => !line.includes('monitor'))],
    [[], ['db stop node3', 'db start node3']],
  );
  await cluster.run('crm_resource -r web --meta -p target-role -v Stopped');
  await cluster.settle();
  return requests;
}

for (const kind of DAEMON_KINDS) {
  testWithRemotes(
    'the events of a remote node',
    { kind, ...events.REMOTE_LAYOUT },
    async (cluster, context) => {
      await events.start(cluster, kind);
      await cluster.check(
        context,
        'a restart and an upgrade of the holder, and a move, lose no request',
        async () => {
          const requests = await serveDuringChanges(cluster, kind);
          context.diagnostic(`${requests} requests, none failed`);
          assert.ok(requests > 100);
        },
      );
      for (const [title, event] of Object.entries(EVENTS))
        await cluster.check(context, title, () => event(cluster, kind));
    },
  );
}
