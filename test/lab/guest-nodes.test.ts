/** A guest node: the daemon for remote nodes in a resource of the cluster. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { DAEMON_KINDS, type DaemonKind, extractDaemon } from './remote-daemons.ts';

const AGENT = '/usr/lib/ocf/resource.d/lab/Guest';
const PROGRAMS = { debian: 'usr/sbin/pacemaker-remoted', ours: 'usr/lib/pacemaker-ts/bin/pacemaker-remoted' };
const PROCESSES = '$(ip netns pids guest)';
const KILLS = {
  'its daemon': `nsenter --all --target $(ip netns pids guest | sort -n | sed -n 2p) sh -c 'kill -9 $(cat /run/daemon.pid)'`,
  'the whole guest': `kill -9 ${PROCESSES} || true`,
};

async function startGuest(cluster: RemoteCluster, kind: DaemonKind): Promise<void> {
  const { hosts } = cluster;
  await hosts.writeFile(AGENT, readFileSync(join(import.meta.dirname, 'Guest'), 'utf8'));
  await hosts.executeOnAll(`chmod +x ${AGENT}`);
  const daemon = join(extractDaemon(hosts, kind), PROGRAMS[kind]);
  await cluster.configure(`rsc_defaults resource-stickiness=10
primitive machine ocf:lab:Guest params name=guest daemon=${daemon} op monitor interval=10s \\
  meta remote-node=guest remote-addr=10.78.0.2
${cluster.formatService('db', 'guest').replace('100:', 'inf:')}
location db-only-in-guest db rule -inf: #uname ne guest`);
  await cluster.services.waitUntilActive('db', { on: 'guest' });
  await cluster.settle();
}

/** The service must start again in a new guest, without a stop in the old one. Returns the fenced hosts. */
async function expectNewGuest(cluster: RemoteCluster, cause: (host: string) => Promise<unknown>) {
  const host = (await cluster.findNodeOf('machine')) as string;
  const events = cluster.watch();
  await cause(host);
  await cluster.waitFor('the service starts again', async () =>
    events().operations.includes('db start guest'),
  );
  await cluster.services.waitUntilActive('db', { on: 'guest' });
  await cluster.waitForNodes(...cluster.members, 'guest');
  await cluster.settle();
  assert.deepEqual(
    events().operations.filter(line => !line.includes(' monitor ')),
    ['db start guest'],
  );
  await cluster.run('crm_resource --cleanup');
  await cluster.settle();
  return { host, fenced: events().fenced };
}

for (const kind of DAEMON_KINDS) {
  testWithRemotes('a guest node', { kind, members: 2, remotes: 0 }, async (cluster, context) => {
    await startGuest(cluster, kind);
    for (const [victim, command] of Object.entries(KILLS)) {
      await cluster.check(
        context,
        `${victim} is killed: the guest is restarted, and no fence device is used`,
        async () => {
          const { fenced } = await expectNewGuest(cluster, host => cluster.hosts.execute(host, command));
          assert.deepEqual(fenced, []);
        },
      );
    }
    await cluster.check(context, 'its host dies: the fencing of the host counts for the guest', async () => {
      const { host, fenced } = await expectNewGuest(cluster, victim => cluster.hosts.control('kill', victim));
      assert.deepEqual(fenced, [host]);
      assert.notEqual(await cluster.findNodeOf('machine'), host);
    });
    await cluster.check(context, 'it is stopped: its service stops first', async () => {
      const events = cluster.watch();
      await cluster.run('crm_resource -r machine --meta -p target-role -v Stopped');
      await cluster.settle();
      assert.deepEqual(events(), { fenced: [], operations: ['db stop guest'] });
      assert.deepEqual([await cluster.isOnline('guest'), await cluster.readFailures()], [false, []]);
    });
  });
}
