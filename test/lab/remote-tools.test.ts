/** The tools of a remote node against our cluster: Debian's behind Debian's daemon, and ours behind ours. */
import assert from 'node:assert/strict';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { DAEMON_KINDS } from './remote-daemons.ts';

const CONFIGURATION = `primitive node2 ocf:pacemaker:remote op monitor interval=10s timeout=30s
primitive job ocf:pacemaker:Dummy op monitor interval=60s
location job-location job 100: node2
primitive state ocf:pacemaker:Stateful
clone state-clone state meta promotable=true
location state-location state-clone role=Promoted 100: node2`;

/** Each command is repeated until its output matches, because attributes and histories are written later. */
const COMMANDS: readonly (readonly [change: string, query: string, output: RegExp])[] = [
  ['', 'crm_node -n; crm_node -q; crm_node -l; crm_node -N 1', /^node2\n1\n1 node1 member\nnode1\n$/],
  ['', 'crmadmin -D; crmadmin -S node1', /Controller is: node1\nController on node1 in state S_\w+: ok/],
  ['', 'crm_mon -1', /RemoteOnline: \[ node2 \].*Promoted: \[ node2 \]/s],
  ['attrd_updater -n color -U red', 'attrd_updater -n color -Q', /name="color" host="node2" value="red"/],
  ['attrd_updater -n color -D', 'cibadmin -Q -A "//nvpair[@name=\'color\']" 2>&1 || true', /No such device/],
  ['crm_attribute -l reboot -n shade -v dark', 'crm_attribute -l reboot -n shade -G -q', /^dark/],
  ['crm_attribute -l forever -n rack -v 7', 'cibadmin -Q -o nodes', /type="remote".*name="rack" value="7"/s],
  ['crm_resource -r job --meta -p note -v x', 'cibadmin -Q | head -n 1', /update-client="crm_resource"/],
  ['', 'cibadmin -Q -A //clone -e', /^\/cib\/configuration\/resources\/clone\[@id='state-clone'\]/],
  ['', `cibadmin -C -o resources -X '<primitive id="job"/>' 2>&1; echo $?`, /File exists.*\n108\n$/s],
  ['crm_resource -r job --fail -N node2', 'crm_failcount -G -r job -N node2', /value=1/],
  ['crm_resource -r job --cleanup', 'crm_failcount -G -r job -N node2', /value=0/],
  ['crm_resource --refresh -N node2', 'crm_resource -r job -W', /running on: node2/],
  ['stonith_admin -Q power', 'stonith_admin -L; stonith_admin -l node1', /power\n.*found\npower\n/],
  ['! stonith_admin --reboot absent --timeout 10', 'stonith_admin -H absent -V', /reboot of absent failed/],
  ['stonith_admin -H absent --cleanup', 'stonith_admin -H absent -V', /^0 events/],
];

/** The lab's PATH lacks the folder of Debian's crm_node. */
const runOnRemote = ({ hosts }: RemoteCluster, command: string) =>
  hosts.execute('node2', `PATH=$PATH:/usr/local/sbin; ${command}`);

for (const kind of DAEMON_KINDS) {
  testWithRemotes('tools on a remote node', { kind, members: 1, remotes: 1 }, async (cluster, context) => {
    await cluster.configure(CONFIGURATION);
    await cluster.waitForNodes('node2');
    await cluster.settle();

    for (const [change, query, expected] of COMMANDS) {
      await cluster.check(context, change || query, async () => {
        if (change !== '') await runOnRemote(cluster, change);
        let output = '';
        for (let attempt = 0; attempt < 20 && !expected.test(output); attempt += 1)
          output = await runOnRemote(cluster, `sleep ${Math.min(attempt, 1)}; ${query}`).catch(String);
        assert.match(output, expected);
      });
    }

    await cluster.check(context, 'a running crm_mon shows a change', async () => {
      const monitor = 'crm_mon --daemonize --interval 600 --output-as=text --output-to=/run/status';
      await runOnRemote(cluster, `setsid ${monitor} >/dev/null 2>&1 &`);
      const shows = (text: string) => () => cluster.hosts.succeeds('node2', `grep -q ${text} /run/status`);
      await cluster.waitFor('the first status', shows('RemoteOnline'));
      await cluster.configure('primitive later ocf:pacemaker:Dummy');
      await cluster.waitFor('the new resource', shows('later.*Started'));
    });

    await cluster.check(context, 'with ACLs, root has the permissions of the node', async () => {
      await cluster.configure('property enable-acl=true');
      await assert.rejects(runOnRemote(cluster, 'cibadmin -Q'), /Permission denied/);
      await cluster.configure('role reader read xpath:/cib\nacl_target node2 reader');
      await runOnRemote(cluster, 'cibadmin -Q');
      await assert.rejects(runOnRemote(cluster, 'crm_attribute -n batch-limit -v 1'), /Permission denied/);
      await assert.rejects(runOnRemote(cluster, 'stonith_admin --reboot node1'));
      assert.deepEqual(cluster.hosts.readFencedHosts(), []);
    });
  });
}
