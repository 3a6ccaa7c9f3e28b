/** Situations in which a service could run twice or a confirmed change could be lost, on real hosts. See docs/internals/safety-rules.md. */
import assert from 'node:assert/strict';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import {
  BREAK_EXECUTOR,
  createForeignCib,
  interruptStart,
  RESTART_ONLY_COROSYNC,
  START_CRASH_LOOP,
  signalDaemon,
} from './exerciser/safety-faults.ts';
import { CIB_FOLDER, type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { ScriptedServices } from './scripted-services.ts';

const COROSYNC_FILE = '/etc/corosync/corosync.conf';
const START = 'systemctl start corosync pacemaker';
const STOP = 'systemctl stop pacemaker corosync';

/** Starts the first `count` hosts of `members` as a cluster with fencing. */
async function startCluster(hosts: Hosts, { members = hosts.names, count = members.length } = {}) {
  await hosts.executeOnAll(
    `dpkg -i ${buildPresentPackage(hosts)} && ${STOP} && systemctl enable corosync pacemaker`,
  );
  await hosts.writeFile(COROSYNC_FILE, formatCorosyncConfiguration(members));
  await Promise.all(
    members.map((host, i) => hosts.execute(host, i < count ? START : 'systemctl start corosync')),
  );
  const cluster = new Cluster(hosts, count);
  await cluster.waitUntilOnline();
  await cluster.enableFencing();
  await hosts.execute('node1', 'crm_attribute -n join-integration-timeout -v 30s');
  return { cluster, services: await ScriptedServices.install(hosts) };
}

async function startService(hosts: Hosts, services: ScriptedServices, host: string): Promise<void> {
  await services.add('db', { host });
  await services.waitUntilActive('db', { on: host });
  await hosts.execute(host, 'crm_resource --wait');
}

const readProperty = async (hosts: Hosts, host: string, name: string): Promise<string> =>
  (await hosts.execute(host, `crm_attribute -n ${name} -G -q -d none`)).trim();

/** Changes the node list of running nodes. */
async function setMembers(hosts: Hosts, members: readonly string[]): Promise<void> {
  await hosts.writeFile(COROSYNC_FILE, formatCorosyncConfiguration(members));
  await hosts.execute('node1', 'corosync-cfgtool -R');
}

testOnHosts(
  'an added host that has run alone gets the CIB of the cluster, and keeps a backup',
  3,
  async hosts => {
    const { services } = await startCluster(hosts, { members: ['node1', 'node2'] });
    await startService(hosts, services, 'node1');
    await createForeignCib(hosts, 'node3');
    await setMembers(hosts, hosts.names);
    await hosts.execute('node3', START);
    await new Cluster(hosts).waitUntilOnline();
    for (const host of hosts.names) {
      assert.equal(await readProperty(hosts, host, 'stonith-enabled'), 'true');
      assert.equal(await readProperty(hosts, host, 'foreign'), 'none');
    }
    assert.ok(await hosts.succeeds('node3', `grep -rq 'name="foreign"' ${CIB_FOLDER}`));
    assert.ok(!services.readOperations().includes('db stop node1'));
  },
);

testOnHosts('a host with a new name and the node id of a removed host joins, and stops', 3, async hosts => {
  const { cluster, services } = await startCluster(hosts, { members: ['node1', 'node2'] });
  await hosts.execute('node2', STOP);
  await setMembers(hosts, ['node1']);
  await setMembers(hosts, ['node1', 'node3']);
  await hosts.execute('node3', START);
  await cluster.waitUntilOnline();
  await startService(hosts, services, 'node3');
  await hosts.execute('node3', 'timeout 60 systemctl stop pacemaker');
  await services.waitUntilActive('db', { on: 'node1' });
});

testOnHosts('a change on two of three disks survives the node that has missed it', 3, async hosts => {
  const { cluster } = await startCluster(hosts);
  await hosts.execute('node1', 'crm_attribute -n stonith-enabled -v false; crm_resource --wait');
  await hosts.execute('node3', signalDaemon('pacemaker', 'STOP'));
  await hosts.execute('node1', 'crm_attribute -n precious -v 1');
  await hosts.control('kill', 'node2');
  await hosts.execute('node3', `${RESTART_ONLY_COROSYNC}; ${signalDaemon('pacemaker', 'CONT')}`);
  const hasChange = () => hosts.succeeds('node3', `grep -q precious ${CIB_FOLDER}/cib.xml`);
  await waitUntil('node3 has the change', hasChange);
  await hosts.control('boot', 'node2');
  await cluster.waitUntilOnline();
  for (const host of hosts.names) assert.equal(await readProperty(hosts, host, 'precious'), '1');
});

testOnHosts('the changes of the survivor of two nodes outlast its restart', 2, async hosts => {
  const { cluster } = await startCluster(hosts);
  await hosts.execute('node1', 'crm_resource -r power -p pcmk_delay_base -v node1:60s; crm_resource --wait');
  await hosts.execute('node2', 'systemctl disable corosync pacemaker');
  await hosts.control('cut', 'node1', 'node2');
  void hosts.succeeds('node2', 'timeout 25 crm_attribute -N node2 -n stray -v 1');
  await waitUntil('node2 is fenced', async () => hosts.readFencedHosts().includes('node2'));
  await hosts.execute('node1', 'crm_resource --wait');
  for (let i = 1; i <= 5; i += 1) await hosts.execute('node1', `crm_attribute -n precious -v ${i}`);
  await hosts.execute('node1', STOP);
  await hosts.control('heal');
  await waitUntil('node2 has booted', () => hosts.succeeds('node2', START));
  await hosts.execute('node1', START);
  await cluster.waitUntilOnline();
  for (const host of hosts.names) assert.equal(await readProperty(hosts, host, 'precious'), '5');
});

testOnHosts(
  'a restart of the last pacemakerd keeps its ticket, and fences no stopped peer',
  2,
  async hosts => {
    const { services } = await startCluster(hosts);
    await startService(hosts, services, 'node1');
    await hosts.execute(
      'node1',
      `crm_ticket -t site --grant --force &&
     cibadmin -C -o constraints -X '<rsc_ticket id="db-site" rsc="db" ticket="site" loss-policy="stop"/>'`,
    );
    await hosts.execute('node2', STOP);
    await hosts.execute('node1', 'crm_resource --wait');
    const operations = services.readOperations();
    await hosts.execute('node1', signalDaemon('pacemaker', 'KILL'));
    await waitUntil('node1 is idle', () => hosts.succeeds('node1', 'crmadmin -S node1 | grep -q S_IDLE'));
    assert.equal(await hosts.execute('node1', 'crm_ticket -t site -G granted'), 'true\n');
    assert.deepEqual(services.readOperations(), operations);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
);

testOnHosts('a node is fenced if pacemakerd dies during its shutdown, just after a start', 3, async hosts => {
  const { services } = await startCluster(hosts);
  // Without the socket, the unit starts no other pacemakerd, which would finish the stop.
  const kill = `rm /run/crm/pacemakerd.socket; ${signalDaemon('pacemaker', 'KILL')}`;
  const script = `systemctl --no-block stop pacemaker; sleep 0.15; ${kill}; sleep 2`;
  await hosts.execute('node3', `echo '${script}' >/run/after-start-db; systemctl disable pacemaker`);
  await services.add('db', { host: 'node3' });
  await services.waitUntilActive('db', { notOn: 'node3' });
  assert.ok(services.readOperations().includes('db start node3'));
  assert.deepEqual(hosts.readFencedHosts(), ['node3']);
});

testOnHosts('a node without an executor is fenced if it is stopped, and can start again', 3, async hosts => {
  const { services } = await startCluster(hosts);
  await hosts.execute('node1', 'crm_attribute -n shutdown-escalation -v 10s');
  await startService(hosts, services, 'node2');
  await hosts.execute(
    'node2',
    `${BREAK_EXECUTOR}; systemctl reload pacemaker; sleep 8; systemctl --no-block stop pacemaker`,
  );
  await waitUntil('node2 is fenced', async () => hosts.readFencedHosts().length > 0, 120_000);
  await new Cluster(hosts).waitUntilOnline();
  await services.waitUntilActive('db', { on: 'node2' });
  assert.deepEqual(hosts.readFencedHosts(), ['node2']);
});

for (const [fault, command] of [
  ['its executor cannot start', BREAK_EXECUTOR],
  // With a paused executor, no pacemakerd completes a join between two crashes.
  ['its pacemakerd crashes in a loop', `${signalDaemon('pacemaker-execd', 'STOP')}; ${START_CRASH_LOOP}`],
] as const) {
  testOnHosts(`the dead service of a node is recovered while ${fault}`, 3, async hosts => {
    const { services } = await startCluster(hosts);
    await startService(hosts, services, 'node3');
    await hosts.execute('node3', `${command}; kill -9 $(cat /run/exclusive-services/db)`);
    await waitUntil('db has ended', async () => services.findHost('db') === undefined);
    await services.waitUntilActive('db');
    assert.deepEqual(hosts.readFencedHosts(), ['node3']);
  });
}

testOnHosts(
  'a start that continues without its executor is stopped before the service moves',
  3,
  async hosts => {
    const { services } = await startCluster(hosts);
    await interruptStart(hosts, { host: 'node2', target: 'node3' });
    const changes = services.readOperations().filter(line => !line.includes(' monitor '));
    const expected = ['start node2', 'stop node2', 'start node3', 'stop node3'];
    assert.deepEqual(
      changes,
      expected.map(change => `handed-over ${change}`),
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
);

testOnHosts('a host with only Corosync blocks starts until node-pending-timeout', 3, async hosts => {
  const { services } = await startCluster(hosts, { count: 2 });
  await services.add('db', { host: 'node1' });
  const explain = () => hosts.execute('node1', 'crm_resource --why -r db');
  await waitUntil('the explanation names the host', async () => /node3/.test(await explain()));
  assert.equal(services.findHost('db'), undefined);
  await hosts.execute('node1', 'crm_attribute -n node-pending-timeout -v 15s');
  await services.waitUntilActive('db', { on: 'node1' });
  assert.deepEqual(hosts.readFencedHosts(), ['node3']);
});
