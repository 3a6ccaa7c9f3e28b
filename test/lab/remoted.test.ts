/** Our `pacemaker-remoted` with other programs: Debian's Pacemaker as the cluster, and `sbd`. */
import assert from 'node:assert/strict';
import { formatCorosyncConfiguration } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { testWithRemotes } from './remote-cluster.ts';
import { installDaemon, installKey } from './remote-daemons.ts';

const TIMEOUT_MS = 180_000;
/** Of private memory. The code is locked on purpose. */
const MAX_MEMORY_KIB = 32 * 1024;

const RESOURCES = `<resources>
  <primitive id="node2" class="ocf" provider="pacemaker" type="remote"/>
  <clone id="state-clone">
    <meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
    <primitive id="state" class="ocf" provider="pacemaker" type="Stateful">
      <operations><op id="monitor" name="monitor" interval="2s" role="Promoted"/></operations>
    </primitive>
  </clone>
</resources>`;

testOnHosts("our pacemaker-remoted runs resources for Debian's Pacemaker", 2, async (hosts, context) => {
  await installKey(hosts);
  await installDaemon(hosts, 'node2', 'ours');
  await hosts.writeFile('/etc/corosync/corosync.conf', formatCorosyncConfiguration(['node1']));
  const waitFor = (host: string, command: string) =>
    waitUntil(command, () => hosts.succeeds(host, `sleep 1; ${command}`), TIMEOUT_MS);
  await hosts.execute('node1', 'systemctl start corosync pacemaker');
  await waitFor(
    'node1',
    'crm_attribute -n stonith-enabled -v false && crm_attribute -n load-threshold -v 10000%',
  );
  await hosts.execute('node1', `cibadmin -R -o resources -X '${RESOURCES}'`);
  await hosts.execute(
    'node1',
    `cibadmin -C -o constraints -X '<rsc_location id="l" rsc="state-clone" node="node1" score="-INFINITY"/>'`,
  );

  // The agent sets its promotion score with our tools, and our crm_mon reads the result.
  await waitFor('node2', 'crm_mon -1 | grep -q "Promoted: . node2"');
  await hosts.execute('node2', 'rm /run/Stateful-state.state');
  await waitFor(
    'node2',
    'crm_failcount -G -r state | grep -q "value=[12]" && test -e /run/Stateful-state.state',
  );

  const memory = await hosts.execute(
    'node2',
    "awk '/^RssAnon/ {print $2}' /proc/$(systemctl show -P MainPID pacemaker_remote)/status",
  );
  context.diagnostic(`private memory of the daemon: ${memory.trim()} KiB`);
  assert.ok(Number(memory) <= MAX_MEMORY_KIB, memory);

  await hosts.execute('node2', 'systemctl stop pacemaker_remote && test ! -e /run/Stateful-state.state');
});

const SBD_SETTINGS = `SBD_PACEMAKER=yes
SBD_WATCHDOG_DEV=/dev/null
SBD_WATCHDOG_TIMEOUT=15
SBD_MOVE_TO_ROOT_CGROUP=no
SBD_OPTS="-n node2"
`;

testWithRemotes(
  'sbd resets a remote node that has lost its cluster',
  { kind: 'ours', members: 1, remotes: 1 },
  async cluster => {
    const { hosts } = cluster;
    await hosts.writeFile('/etc/default/sbd', SBD_SETTINGS);
    await hosts.execute(
      'node2',
      'systemctl enable sbd_remote && systemctl restart pacemaker_remote && touch /run/not-reset',
    );
    await cluster.configure('property stonith-enabled=false\nprimitive node2 ocf:pacemaker:remote');
    const isWatched = 'journalctl -b -t sbd | grep -q "Servant pcmk is healthy"';
    await cluster.waitFor('sbd watches the node', () => hosts.succeeds('node2', isWatched));

    await cluster.run('systemctl reload pacemaker');
    await hosts.execute('node2', 'sleep 25; test -e /run/not-reset');
    await hosts.control('isolate', 'node2');
    await cluster.waitFor('the reset', () => hosts.succeeds('node2', 'test ! -e /run/not-reset'));
  },
);
