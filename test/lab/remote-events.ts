/**
 * The events of a remote node, and the required reactions of the cluster. node1 and node2 are the members; the service `db`
 * prefers the remote node node3. Each event starts and ends with a cluster in which all is well.
 */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import type { Events, RemoteCluster } from './remote-cluster.ts';
import { type DaemonKind, exitsEarly, KEY_FILE } from './remote-daemons.ts';

export const REMOTE = 'node3';
export const REMOTE_LAYOUT = { members: 2, remotes: 1 } as const;

export type RemoteEvent = (cluster: RemoteCluster, kind: DaemonKind) => Promise<void>;

const UNNOTICED: Events = { fenced: [], operations: [] };
const SIGNAL_DAEMON = 'systemctl kill --kill-whom=main pacemaker_remote --signal';

export async function findHolder(cluster: RemoteCluster): Promise<{ holder: string; other: string }> {
  const holder = await cluster.findNodeOf(REMOTE);
  assert.ok(holder, 'no node holds the connection');
  return { holder, other: holder === 'node1' ? 'node2' : 'node1' };
}

/** Waits until all nodes are online and the service runs on the remote node, and deletes the failures. */
export async function recover(cluster: RemoteCluster): Promise<void> {
  await cluster.waitForNodes(...cluster.hosts.names);
  await cluster.services.waitUntilActive('db', { on: REMOTE });
  await cluster.settle();
  if ((await cluster.readFailures()).length === 0) return;
  await cluster.run('crm_resource --cleanup');
  await cluster.waitFor('no failure is left', async () => (await cluster.readFailures()).length === 0);
  await cluster.settle();
}

/** Kills the service, which must then be restarted on the remote node. */
export async function checkMonitor(cluster: RemoteCluster): Promise<void> {
  const events = cluster.watch();
  await cluster.hosts.execute(REMOTE, 'kill -9 $(cat /run/exclusive-services/db)');
  await cluster.waitFor('the service is restarted', async () =>
    events().operations.includes('db start node3'),
  );
  assert.deepEqual(events(), { fenced: [], operations: ['db stop node3', 'db start node3'] });
  await recover(cluster);
}

const readState = (cluster: RemoteCluster): Promise<string> =>
  cluster.run(`cibadmin -Q --xpath "//node_state[@uname='${REMOTE}']"`);

const withoutProbes = ({ fenced, operations }: Events): Events => ({
  fenced,
  operations: operations.filter(line => !line.includes(' monitor ')),
});

export const start: RemoteEvent = async cluster => {
  await cluster.configure(`rsc_defaults resource-stickiness=10
primitive ${REMOTE} ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=3s timeout=10s`);
  await cluster.waitForNodes(REMOTE);
  await cluster.configure(cluster.formatService('db', REMOTE));
  await recover(cluster);
  const operations = cluster.services.readOperations().filter(line => line.endsWith(REMOTE));
  assert.deepEqual(operations, ['db monitor node3', 'db start node3']);
  const state = await readState(cluster);
  for (const part of ['remote_node="true"', 'in_ccm="true"', 'node_fenced="0"', 'id="db_monitor_2000"'])
    assert.ok(state.includes(part), `${part} in ${state}`);
};

export const useTools: RemoteEvent = async cluster => {
  const run = (command: string) => cluster.hosts.execute(REMOTE, `timeout 60 ${command}`);
  assert.equal(await run('crm_node -n'), `${REMOTE}\n`);
  await run('attrd_updater -n color -U red');
  await run('crm_attribute -n written-on-remote -v 1');
  await cluster.waitFor('the attribute is written', async () =>
    (await readState(cluster)).includes('value="red"'),
  );
  assert.equal(await cluster.run('crm_attribute -n written-on-remote -G -q'), '1\n');
  assert.match(await run('crm_mon -1'), /db\s.*Started node3/);
};

export const moveConnection: RemoteEvent = async cluster => {
  const { other } = await findHolder(cluster);
  await cluster.run(`attrd_updater -N ${REMOTE} -n size -U large`);
  const events = cluster.watch();
  await cluster.run(`crm_resource --move -r ${REMOTE} -N ${other}`);
  await cluster.waitFor('the connection has moved', async () => (await cluster.findNodeOf(REMOTE)) === other);
  await cluster.settle();
  await cluster.run(`crm_resource --clear -r ${REMOTE}`);
  assert.deepEqual(events(), UNNOTICED);
  assert.deepEqual(await cluster.readFailures(), []);
  assert.match(await readState(cluster), /value="large"/);
};

/** The node must be fenced once, and its service must not be stopped there before. */
async function expectFencing(
  cluster: RemoteCluster,
  cause: () => Promise<unknown>,
  repair?: () => Promise<unknown>,
): Promise<void> {
  const events = cluster.watch();
  await cause();
  await cluster.waitForFencing(REMOTE, events);
  await repair?.();
  await cluster.waitFor('the remote node is probed again', async () =>
    events().operations.includes('db monitor node3'),
  );
  await cluster.services.waitUntilActive('db', { on: REMOTE });
  // The cleanup can cause further probes.
  const { operations } = events();
  await recover(cluster);
  assert.deepEqual(events().fenced, [REMOTE]);
  assert.deepEqual(
    operations.filter(line => line.endsWith(REMOTE)),
    ['db monitor node3', 'db start node3'],
  );
}

export const losePower: RemoteEvent = cluster =>
  expectFencing(cluster, () => cluster.hosts.control('kill', REMOTE));

export const loseLink: RemoteEvent = async cluster => {
  const { holder } = await findHolder(cluster);
  const { hosts } = cluster;
  await expectFencing(
    cluster,
    () => hosts.control('cut', holder, REMOTE),
    () => hosts.control('heal'),
  );
};

export const killDaemon: RemoteEvent = cluster =>
  expectFencing(cluster, () => cluster.hosts.execute(REMOTE, `${SIGNAL_DAEMON} KILL`));

export const fenceByCommand: RemoteEvent = cluster =>
  expectFencing(cluster, () => cluster.run(`stonith_admin -B ${REMOTE}`));

export const waitForReconnectInterval: RemoteEvent = async cluster => {
  await cluster.run(`crm_resource -r ${REMOTE} -p reconnect_interval -v 30s`);
  await cluster.settle();
  const events = cluster.watch();
  await cluster.hosts.execute(REMOTE, `${SIGNAL_DAEMON} KILL`);
  const killedAt = Date.now();
  await cluster.services.waitUntilActive('db', { notOn: REMOTE });
  await cluster.waitForNodes(REMOTE);
  assert.ok(Date.now() - killedAt > 28_000, `connected after ${Date.now() - killedAt} ms`);
  await cluster.run(`crm_resource -r ${REMOTE} -d reconnect_interval`);
  await recover(cluster);
  assert.deepEqual(events().fenced, [REMOTE]);
};

export const loseHolder: RemoteEvent = async cluster => {
  const { holder, other } = await findHolder(cluster);
  const events = cluster.watch();
  await cluster.hosts.control('kill', holder);
  await cluster.waitFor('the service is probed', async () =>
    events().operations.includes('db monitor node3'),
  );
  await recover(cluster);
  assert.equal(await cluster.findNodeOf(REMOTE), other);
  assert.deepEqual(withoutProbes(events()), { fenced: [holder], operations: [] });
};

/** Runs a command on the holder, and waits until the unit has a new process that works. */
export async function replaceProcess(cluster: RemoteCluster, unit: string, command: string): Promise<void> {
  const { holder } = await findHolder(cluster);
  const { hosts } = cluster;
  const pid = (await hosts.execute(holder, `systemctl show -P MainPID ${unit}`)).trim();
  await hosts.execute(holder, command);
  const isReplaced = `! kill -0 ${pid} && systemctl is-active ${unit} && crmadmin -S ${holder} | grep -Eq 'S_IDLE|S_NOT_DC'`;
  await cluster.waitFor(`${unit} runs again`, () => hosts.succeeds(holder, isReplaced));
  // Longer than the intervals of the monitors.
  await wait(4000);
  await cluster.waitForNodes(...hosts.names);
  await cluster.settle();
}

export const killPacemakerd: RemoteEvent = async cluster => {
  const events = cluster.watch();
  await replaceProcess(cluster, 'pacemaker', 'systemctl kill --kill-whom=main --signal KILL pacemaker');
  assert.deepEqual(events(), UNNOTICED);
  assert.deepEqual(await cluster.readFailures(), []);
};

export const killExecutor: RemoteEvent = async cluster => {
  const events = cluster.watch();
  await replaceProcess(
    cluster,
    'pacemaker-execd',
    'systemctl kill --kill-whom=main --signal KILL pacemaker-execd',
  );
  await cluster.waitFor('the service is probed', async () =>
    events().operations.includes('db monitor node3'),
  );
  await recover(cluster);
  assert.deepEqual(withoutProbes(events()), UNNOTICED);
};

/** The order is in the kernel of the holder when its executor ends, and the link is repaired later. */
export const strandOrder: RemoteEvent = async cluster => {
  const { holder } = await findHolder(cluster);
  const { hosts } = cluster;
  const countUnsent = async () =>
    Number(await hosts.execute(holder, `ss -Htn dport = :3121 | awk '$3 > 0 && $1 != "SYN-SENT"' | wc -l`));
  const events = cluster.watch();
  await hosts.control('cut', holder, REMOTE);
  await cluster.waitFor('a request is not transmitted', async () => (await countUnsent()) > 0);
  await hosts.execute(holder, 'systemctl kill --kill-whom=main --signal KILL pacemaker-execd; sleep 2');
  const unsent = await countUnsent();
  await hosts.control('heal');
  await cluster.waitFor('the service is probed', async () =>
    events().operations.includes('db monitor node3'),
  );
  await recover(cluster);
  assert.equal(unsent, 0);
};

export const stopDaemon: RemoteEvent = async (cluster, kind) => {
  const stop = () => cluster.hosts.execute(REMOTE, 'systemctl stop pacemaker_remote');
  // A host that is fenced ends the command.
  if (exitsEarly(kind)) return expectFencing(cluster, () => stop().catch(String));
  const events = cluster.watch();
  await stop();
  await cluster.services.waitUntilActive('db', { notOn: REMOTE });
  assert.deepEqual([events().fenced, events().operations[0]], [[], 'db stop node3']);
  await cluster.hosts.execute(REMOTE, 'systemctl start pacemaker_remote');
  await recover(cluster);
  assert.deepEqual(events().fenced, []);
};

export const stopDaemonInMaintenance: RemoteEvent = async cluster => {
  await cluster.run(`crm_attribute -t nodes -N ${REMOTE} -n maintenance -v true`);
  await cluster.waitFor('the maintenance is recorded', async () =>
    (await readState(cluster)).includes('node_in_maintenance="1"'),
  );
  await cluster.settle();
  const events = cluster.watch();
  await cluster.hosts.execute(REMOTE, 'systemctl stop pacemaker_remote');
  // The node counts as online again as soon as the next start of its connection is pending.
  const isConnected = async () => (await readState(cluster)).includes('in_ccm="true"');
  await cluster.waitFor('the connection has ended', async () => !(await isConnected()));
  assert.equal(cluster.services.findHost('db'), REMOTE);
  await cluster.hosts.execute(REMOTE, 'systemctl start pacemaker_remote');
  await cluster.waitFor('the node is connected', isConnected);
  assert.deepEqual(await cluster.readFailures(), []);
  await cluster.run(`crm_attribute -t nodes -N ${REMOTE} -n maintenance -D`);
  await recover(cluster);
  assert.deepEqual(withoutProbes(events()), UNNOTICED);
};

export const failToConnect: RemoteEvent = async cluster => {
  const { hosts } = cluster;
  const setRole = (role: string) => cluster.run(`crm_resource -r ${REMOTE} --meta -p target-role -v ${role}`);
  const events = cluster.watch();
  await setRole('Stopped');
  await cluster.settle();
  assert.deepEqual([events().fenced, events().operations[0]], [[], 'db stop node3']);
  await cluster.configure(`primitive ${REMOTE} ocf:pacemaker:remote params server=10.77.0.3 meta target-role=Stopped \\
    op monitor interval=3s timeout=10s op start timeout=5s`);
  await hosts.execute('node1', `rm ${KEY_FILE}`);
  await hosts.execute('node2', `echo wrong >${KEY_FILE}`);
  await setRole('Started');
  await cluster.waitFor('both starts have failed', async () => (await cluster.readFailures()).length === 2);
  const status = await cluster.readStatus();
  assert.match(
    status,
    /10\.77\.0\.3:3121: cannot read the key \/etc\/pacemaker\/authkey: the file does not exist/,
  );
  assert.match(status, /10\.77\.0\.3:3121: [^"]*the same key in \/etc\/pacemaker\/authkey/);
  await cluster.settle();
  for (const member of cluster.members)
    await hosts.execute(member, `cp ${hosts.sharedFolder}/authkey ${KEY_FILE}`);
  await cluster.configure(
    `primitive ${REMOTE} ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=3s timeout=10s`,
  );
  await cluster.run('crm_resource --cleanup');
  await recover(cluster);
};
