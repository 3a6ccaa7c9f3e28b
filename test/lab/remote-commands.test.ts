/** The commands of the shell and of pcs that add and remove remote and guest nodes. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { KEY_FILE } from './remote-daemons.ts';

const CRM = '/usr/bin/crm';
/** On a busy machine, pcsd needs more than its default of a minute. */
const PCS = 'pcs --request-timeout=300';
const RESET = `systemctl disable --now pacemaker_remote; rm -f ${KEY_FILE} /etc/corosync/corosync.conf`;
/** Stands for a virtual machine: its node is another host. */
const MACHINE = 'primitive vm ocf:pacemaker:Dummy op monitor interval=10s';

const waitForService = (cluster: RemoteCluster, pattern: RegExp) =>
  cluster.waitFor(`web runs on ${pattern}`, async () =>
    pattern.test((await cluster.findNodeOf('web')) ?? ''),
  );

/** Adds node3, moves a service there, and removes the node again. */
async function addAndRemove(cluster: RemoteCluster, add: string, remove: string): Promise<void> {
  const { hosts } = cluster;
  const events = cluster.watch();
  await hosts.execute('node1', add);
  await cluster.waitForNodes('node3');
  assert.equal(new Set(await hosts.executeOnAll(`sha256sum ${KEY_FILE}`)).size, 1);
  await hosts.execute('node1', `${CRM} resource move web node3`);
  await waitForService(cluster, /node3/);
  await hosts.execute('node1', remove);
  await waitForService(cluster, /node[12]/);
  await cluster.settle();
  assert.doesNotMatch(await cluster.readStatus(), /<node name="node3"/);
  assert.deepEqual([events().fenced, await cluster.readFailures()], [[], []]);
  await hosts.execute('node3', `! test -e ${KEY_FILE} && ! systemctl is-active pacemaker_remote`);
}

testWithRemotes(
  'commands for remote nodes',
  { kind: 'debian', members: 2, remotes: 1 },
  async (cluster, context) => {
    const { hosts } = cluster;
    await hosts.allowSsh();
    await hosts.execute('node3', RESET);
    await hosts.executeOnAll(`rm -f ${KEY_FILE}`);
    await cluster.configure(
      `${cluster.formatService('web', 'node1')}\n${MACHINE}\nlocation vm-home vm inf: node2`,
    );
    await cluster.check(context, 'a member of the cluster is refused', async () => {
      await assert.rejects(
        hosts.execute('node1', `${CRM} node add-remote node2 --name far`),
        /is a member of a cluster/,
      );
    });
    await cluster.check(context, 'crm creates the key, and adds and removes a remote node', () =>
      addAndRemove(cluster, `${CRM} node add-remote node3`, `${CRM} node remove-remote -y node3`),
    );
    await cluster.check(context, 'crm adds and removes a guest node', () =>
      addAndRemove(
        cluster,
        `${CRM} node add-remote 10.77.0.3 --guest vm`,
        `${CRM} node remove-remote -y node3`,
      ),
    );
    await context.test(
      'pcs',
      { skip: !existsSync('/usr/sbin/pcsd') && 'pcs is not installed' },
      async inner => {
        await hosts.executeOnAll('echo hacluster:lab-password | chpasswd && systemctl start pcsd');
        const login = 'pcs host auth node1 node2 node3 -u hacluster -p lab-password';
        await cluster.waitFor('pcsd accepts the login', () => hosts.succeeds('node1', login));
        // pcs stops the daemon first, and that of Pacemaker 2.1.5 does not wait for the cluster.
        const empty = 'pcs resource clear web --wait && pcs node standby node3 --wait';
        await cluster.check(inner, 'pcs adds and removes a remote node', () =>
          addAndRemove(
            cluster,
            `${PCS} cluster node add-remote node3`,
            `${empty} && pcs resource disable node3 --wait && ${PCS} cluster node remove-remote node3`,
          ),
        );
        await cluster.check(inner, 'pcs adds a guest node', async () => {
          await hosts.execute(
            'node1',
            `${PCS} cluster node add-guest node3 vm && pcs resource move-with-constraint web node3`,
          );
          await waitForService(cluster, /node3/);
          assert.match(await hosts.execute('node1', 'pcs status'), /GuestOnline: \[ node3 \]/);
          await hosts.execute('node1', `${empty} && ${PCS} cluster node remove-guest node3 --wait`);
          assert.doesNotMatch(await cluster.readStatus(), /<node name="node3"/);
        });
      },
    );
  },
);
