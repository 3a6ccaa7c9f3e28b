/** A bundle on podman. The locks of its primitive show which replicas run, and that only one is ever promoted. */
import assert from 'node:assert/strict';
import { findContainerObstacle, IMAGE, installContainers } from './containers.ts';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { DAEMON_KINDS } from './remote-daemons.ts';

const formatBundle = (folder: string): string => `<bundle id="store">
  <podman image="${IMAGE}" replicas="3" promoted-max="1" network="host" options="--stop-timeout=2"/>
  <network control-port="3125"/>
  <storage><storage-mapping id="store-locks" source-dir="${folder}" target-dir="/locks"/></storage>
  <primitive id="db" class="ocf" provider="lab" type="ExclusiveService">
    <instance_attributes id="db-parameters"><nvpair id="db-folder" name="folder" value="/locks"/></instance_attributes>
    <operations>
      <op id="db-promoted" name="monitor" interval="5s" role="Promoted"/>
      <op id="db-unpromoted" name="monitor" interval="6s" role="Unpromoted"/>
    </operations>
  </primitive>
</bundle>`;

/** Waits for a replica on each host and one promoted replica, also in the status. Returns the host of that one. */
async function waitForReplicas(cluster: RemoteCluster): Promise<string> {
  const { members, services } = cluster;
  const locks = [...members.map(host => `db@${host}`), 'db.promoted'];
  await cluster.waitFor('all replicas run', async () =>
    locks.every(lock => services.findHost(lock) !== undefined),
  );
  await cluster.waitForNodes(...members, 'store-0', 'store-1', 'store-2');
  await cluster.settle();
  const roles = [...(await cluster.readStatus()).matchAll(/<resource id="db"[^>]* role="(\w+)"/g)].map(
    ([, role]) => role,
  );
  assert.deepEqual(roles.sort(), ['Promoted', 'Unpromoted', 'Unpromoted']);
  return services.findHost('db.promoted') as string;
}

const readContainer = (cluster: RemoteCluster, host: string) =>
  cluster.hosts.execute(host, 'podman ps --quiet');

/** Returns the fenced hosts. The other replicas must not be restarted. */
async function hitPromotedReplica(cluster: RemoteCluster, cause: (host: string) => Promise<unknown>) {
  const host = await waitForReplicas(cluster);
  const readOthers = () =>
    Promise.all(
      cluster.members.filter(member => member !== host).map(member => readContainer(cluster, member)),
    );
  const others = await readOthers();
  const events = cluster.watch();
  await cause(host);
  await cluster.waitFor(
    'the replica has ended',
    async () => cluster.services.findHost(`db@${host}`) === undefined,
  );
  await waitForReplicas(cluster);
  assert.deepEqual(await readOthers(), others);
  return { host, fenced: events().fenced };
}

for (const kind of DAEMON_KINDS) {
  const layout = { kind, members: 3, remotes: 0, obstacle: findContainerObstacle() };
  testWithRemotes(
    'a bundle with three replicas and a promotable primitive',
    layout,
    async (cluster, context) => {
      const { hosts } = cluster;
      await installContainers(hosts, kind);
      await cluster.configure('rsc_defaults resource-stickiness=10');
      await cluster.run(`cibadmin -C -o resources -X '${formatBundle(cluster.serviceFolder)}'`);
      await waitForReplicas(cluster);
      assert.deepEqual(await cluster.readFailures(), []);
      await cluster.check(context, 'the promoted container is killed', async () => {
        const { fenced } = await hitPromotedReplica(cluster, host =>
          hosts.execute(host, 'podman kill --all'),
        );
        assert.deepEqual(fenced, []);
      });
      await cluster.check(context, 'the host of the promoted container is killed', async () => {
        const { host, fenced } = await hitPromotedReplica(cluster, victim => hosts.control('kill', victim));
        assert.deepEqual(fenced, [host]);
      });
    },
  );
}
