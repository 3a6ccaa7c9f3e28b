/** Upgrades from the package of the release before, which is built from git, to the package of this tree. */

import assert from 'node:assert/strict';
import { NEW_AGENTS } from '../../src/core/previous-release/misread-changes.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS, TOO_OLD } from './releases.ts';
import { testWithRemotes } from './remote-cluster.ts';
import { ScriptedServices } from './scripted-services.ts';
import { settle, upgradeHost } from './upgrade-host.ts';
import { createWebService, startWebClient } from './web-service.ts';

const CHECK_URL = 'http://localhost:8080/';
const ADD_NEW_AGENT = `crm configure rsc_template newcomer ocf:pacemaker:${NEW_AGENTS[0]}`;

const waitUntilServing = (hosts: Hosts): Promise<void> =>
  waitUntil('the URL check serves', () =>
    hosts.succeeds('node1', `cibadmin -Q -o status | grep -q 'check="serves"'`),
  );

/** The web server runs on node1 with a URL check, `db` on node2. */
async function startOldCluster(hosts: Hosts) {
  const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
  const newPackage = buildPresentPackage(hosts);
  const cluster = new Cluster(hosts);
  await cluster.start(oldPackage);
  await cluster.enableFencing();
  const services = await ScriptedServices.install(hosts);
  await createWebService(cluster);
  await hosts.execute(
    'node1',
    `cibadmin -C -o constraints -X '<rsc_location id="web-location" rsc="web" node="node1" score="INFINITY"/>' &&
     crm_resource -r web --meta -p check-url -v ${CHECK_URL} && crm_resource -r web --meta -p check-restart -v 20s &&
     crm_attribute -t rsc_defaults -n self-heal -v true &&
     crm_attribute -t rsc_defaults -n resource-stickiness -v 1000 && attrd_updater -n pingd -U 100`,
  );
  await services.add('db', { host: 'node2' });
  await services.waitUntilActive('db', { on: 'node2' });
  await settle(hosts, 'node1');
  assert.equal(await cluster.findNodeOf('web'), 'node1');
  await waitUntilServing(hosts);
  return { cluster, services, oldPackage, upgrade: (host: string) => upgradeHost(hosts, host, newPackage) };
}

const readInstallation = (hosts: Hosts, host: string): Promise<string> =>
  hosts.execute(
    host,
    'dpkg -l pacemaker-ts; dpkg --verify pacemaker-ts; pacemakerd --features; systemctl is-active pacemaker || true',
  );

const AGENT_FOLDER = '/usr/lib/pacemaker-ts/agents/ocf/pacemaker';
/** An agent that no release has. */
const INSTALL_NEWCOMER = `cp ${AGENT_FOLDER}/Dummy ${AGENT_FOLDER}/Newcomer`;
const NEWCOMER = '<primitive id="newcomer" class="ocf" provider="pacemaker" type="Newcomer"/>';

async function assertNoWayBack(hosts: Hosts, host: string, oldPackage: string): Promise<void> {
  const before = await readInstallation(hosts, host);
  assert.match(
    await hosts.execute(host, `! dpkg -i ${oldPackage} 2>&1`),
    /lacks the agent ocf:pacemaker:Newcomer of newcomer/,
  );
  assert.equal(await readInstallation(hosts, host), before);
}

/** Without the properties that the DC sets, such as its version. */
const readConfiguration = async (hosts: Hosts, host: string): Promise<string> =>
  (await hosts.execute(host, 'cibadmin -Q -o configuration')).replace(
    /.*name="(?:dc-version|cluster-name)".*\n/g,
    '',
  );

for (const count of [3, 2]) {
  testOnHosts(
    `${count} hosts are upgraded one after the other, with a failover`,
    count,
    async (hosts, context) => {
      const { cluster, services, upgrade } = await startOldCluster(hosts);
      const readWebProcess = () => hosts.execute('node1', 'systemctl show -P InvocationID web');
      const webProcess = await readWebProcess();
      const stopClient = await startWebClient(cluster, count === 2 ? 'node1' : 'node3');
      const upgradeUnnoticed = async (host: string) => {
        const before = [services.readOperations(), await readConfiguration(hosts, host)];
        await upgrade(host);
        await cluster.waitUntilOnline();
        await waitUntilServing(hosts);
        assert.deepEqual([services.readOperations(), await readConfiguration(hosts, host)], before);
      };

      await upgradeUnnoticed('node1');
      assert.match(
        await hosts.execute('node1', 'crm resource log web'),
        /^The .*journal of web.service on node1/,
      );
      await hosts.execute('node1', 'crm resource log db');
      await hosts.execute('node2', 'crm resource log web');
      assert.match(
        await hosts.execute('node1', `! ${ADD_NEW_AGENT} 2>&1`),
        /the release on node2.* lacks the agent/,
      );
      for (const host of hosts.names) await hosts.execute(host, `crm_attribute -n written-on-${host} -v 1`);
      await hosts.control('kill', 'node2');
      await services.waitUntilActive('db', { notOn: 'node2' });
      await hosts.execute('node1', 'crm_attribute -n written-without-node2 -v 1');
      await cluster.waitUntilOnline();
      await settle(hosts, 'node1');
      if (count === 3) await upgradeUnnoticed('node3');

      await services.add('slow', { host: 'node2', startSeconds: 20 });
      await services.waitUntilStarting('slow', 'node2');
      const earlierCount = services.readOperations().length;
      await upgrade('node2');
      assert.equal(services.findHost('slow'), 'node2');
      // The DC may order a pending start again after the node has rejoined.
      const otherOperations = services
        .readOperations()
        .slice(earlierCount)
        .filter(line => line !== 'slow start node2');
      assert.deepEqual(otherOperations, []);
      assert.doesNotMatch(
        await hosts.execute('node2', 'cat /var/log/pacemaker/pacemaker.log'),
        /agents left over/,
      );

      await hosts.execute('node1', ADD_NEW_AGENT);

      const { requests, failures } = await stopClient();
      context.diagnostic(`${requests} requests, ${failures} failed`);
      assert.deepEqual({ failures, webProcess: await readWebProcess() }, { failures: 0, webProcess });
      assert.ok(requests > 100);
      assert.deepEqual(hosts.readFencedHosts(), ['node2']);
      for (const host of hosts.names) {
        const cib = await hosts.execute(host, 'cat /var/lib/pacemaker/cib/cib.xml');
        assert.equal(cib.match(/name="written-/g)?.length, count + 1);
      }
      assert.match(await hosts.execute('node2', 'attrd_updater -Q -n pingd -N node1'), /value="100"/);
      assert.doesNotMatch(await cluster.readStatus(), /<failure /);
      await hosts.execute('node2', 'kill -9 $(cat /run/exclusive-services/slow)');
      const isRecovered = async () => services.readOperations().includes('slow stop node2');
      await waitUntil('a monitor of the new executor finds a failure', isRecovered);
    },
  );
}

testOnHosts('mixed releases fail over, with either as the DC', 3, async hosts => {
  const { cluster, services, upgrade } = await startOldCluster(hosts);
  const findDc = async () => (await hosts.execute('node1', 'crmadmin --dc_lookup --quiet')).trim();
  const failOverFrom = async (host: string): Promise<void> => {
    const service = `from-${host}`;
    await services.add(service, { host });
    await services.waitUntilActive(service, { on: host });
    await hosts.control('kill', host);
    await services.waitUntilActive(service, { notOn: host });
    await cluster.waitUntilOnline();
    await settle(hosts, 'node1');
  };
  const oldDc = await findDc();
  const [newHost, oldHost] = hosts.names.filter(host => host !== oldDc);
  await upgrade(newHost);

  await failOverFrom(oldHost);
  assert.equal(await findDc(), oldDc);

  // The node that has run longest wins the election.
  await failOverFrom(oldDc);
  assert.equal(await findDc(), newHost);

  await failOverFrom(newHost);
  assert.equal(await findDc(), oldHost);
  assert.deepEqual(hosts.readFencedHosts(), [oldHost, oldDc, newHost]);
});

testOnHosts('an upgrade during a live migration lets it complete', 2, async hosts => {
  const { services, upgrade } = await startOldCluster(hosts);
  const hold = `${hosts.sharedFolder}/services/hold-migration`;
  await hosts.execute(
    'node1',
    `touch ${hold}; crm_attribute -t op_defaults -n timeout -v 300s &&
     crm_resource -r db --meta -p allow-migrate -v true && crm_resource --wait --timeout 120s`,
  );
  const earlierCount = services.readOperations().length;
  await hosts.execute('node1', 'crm_resource -r db --move --node node1');
  await waitUntil('db migrates', async () => services.readOperations().includes('db migrate_to node2'));
  const release = `until journalctl -u pacemaker | grep -q 'Reloaded pacemaker'; do sleep 1; done; sleep 5; rm ${hold}`;
  await Promise.all([upgrade('node2'), hosts.execute('node2', release)]);
  assert.deepEqual(services.readOperations().slice(earlierCount), [
    'db migrate_to node2',
    'db migrate_from node1',
    'db stop node2',
  ]);
  assert.deepEqual([services.findHost('db'), hosts.readFencedHosts()], ['node1', []]);
});

testOnHosts(
  'two hosts go back to the release before without a restart of a service, and can still fail over',
  2,
  async hosts => {
    const { cluster, services, oldPackage, upgrade } = await startOldCluster(hosts);
    const readWebProcess = () => hosts.execute('node1', 'systemctl show -P InvocationID web');
    const webProcess = await readWebProcess();
    for (const host of hosts.names) await upgrade(host);

    await hosts.executeOnAll(INSTALL_NEWCOMER);
    await hosts.execute('node1', `cibadmin -C -o resources -X '${NEWCOMER}'`);
    await settle(hosts, 'node1');
    await assertNoWayBack(hosts, await cluster.findNodeOf('newcomer'), oldPackage);
    await cluster.waitUntilOnline();
    await hosts.execute('node1', `cibadmin -D -o resources -X '${NEWCOMER}'`);

    // This release writes all kinds of its files.
    await services.add('new', { host: 'node2' });
    await services.waitUntilActive('new');
    await hosts.execute(
      'node1',
      'crm resource meta web set check-attribute web-serves && crm export /root/cluster.crm && crm apply /root/cluster.crm && attrd_updater -n pingd -U 200',
    );
    await waitUntil('web has its attribute', () =>
      hosts.succeeds('node1', `attrd_updater -Q -n web-serves | grep -q 'value="1"'`),
    );
    await settle(hosts, 'node1');
    const before = [services.readOperations(), await readConfiguration(hosts, 'node1')];
    for (const host of hosts.names) {
      await upgradeHost(hosts, host, oldPackage);
      await cluster.waitUntilOnline();
      await waitUntilServing(hosts);
      assert.deepEqual([services.readOperations(), await readConfiguration(hosts, host)], before);
      assert.equal(await hosts.execute(host, 'find /run/crm /run/resource-agents -path "*+refused/*"'), '');
    }
    assert.match(await hosts.execute('node2', 'attrd_updater -Q -n pingd -N node1'), /value="200"/);
    assert.equal(await readWebProcess(), webProcess);
    await hosts.execute('node1', 'crm apply --check /root/cluster.crm && crm history story');
    await hosts.control('kill', 'node2');
    await services.waitUntilActive('new', { on: 'node1' });
    await cluster.waitUntilOnline();
    assert.deepEqual(hosts.readFencedHosts(), ['node2']);
  },
);

testOnHosts('the last running node is upgraded: no fencing, and its ticket stays', 2, async hosts => {
  const { cluster, services, upgrade } = await startOldCluster(hosts);
  await hosts.execute(
    'node1',
    `crm_ticket -t site --grant --force &&
     cibadmin -C -o constraints -X '<rsc_ticket id="db-site" rsc="db" ticket="site" loss-policy="stop"/>'`,
  );
  await hosts.execute('node2', 'systemctl stop pacemaker corosync');
  await services.waitUntilActive('db', { on: 'node1' });
  await settle(hosts, 'node1');
  const operations = services.readOperations();
  // From the release before, and then from this release.
  for (let round = 0; round < 2; round += 1) {
    await upgrade('node1');
    assert.equal(await hosts.execute('node1', 'crm_ticket -t site -G granted'), 'true\n');
    assert.deepEqual(services.readOperations(), operations);
  }
  await hosts.execute('node2', 'systemctl start corosync pacemaker');
  await cluster.waitUntilOnline();
  await upgrade('node2');
  assert.equal(services.findHost('db'), 'node1');
  assert.deepEqual(hosts.readFencedHosts(), []);
});

testOnHosts('the installation is refused beside a third node that is too old, and no DC', 3, async hosts => {
  const [tooOld, previous] = [TOO_OLD, PREVIOUS].map(release =>
    sharePackage(hosts, buildReleasedPackage(release)),
  );
  const present = buildPresentPackage(hosts);
  const cluster = new Cluster(hosts);
  await cluster.start(previous);
  await cluster.enableFencing();
  const dc = (await hosts.execute('node1', 'crmadmin --dc_lookup --quiet 2>&1')).trim();
  const [first, third] = hosts.names.filter(host => host !== dc);
  await upgradeHost(hosts, third, tooOld);
  await cluster.waitUntilOnline();
  await settle(hosts, dc);
  assert.match(await cluster.readStatus(), new RegExp(`<current_dc [^>]*${PREVIOUS.version}`));

  // After the refusal, dpkg runs the installed postinst, which reloads pacemakerd. So the DC comes last: another node can succeed it.
  for (const host of [first, third, dc]) {
    const before = await readInstallation(hosts, host);
    const refusal = await hosts.execute(host, `! dpkg -i ${present} 2>&1`);
    assert.ok(
      refusal.includes(host === third ? `runs pacemaker-ts ${TOO_OLD.version}` : `runs on: ${third}.`),
      refusal,
    );
    assert.ok(refusal.includes(`Install ${PREVIOUS.version} on all nodes first`), refusal);
    assert.equal(await readInstallation(hosts, host), before);
    await cluster.waitUntilOnline();
  }

  // An offline node is no obstacle, and a stopped one takes this release directly.
  await hosts.execute(third, `cibadmin -C -o resources -X '${NEWCOMER}' && systemctl stop pacemaker`);
  await upgradeHost(hosts, first, present);
  await hosts.execute(third, `dpkg -i ${present} && ${INSTALL_NEWCOMER}`);

  // A stopped node judges the way back by its stored CIB.
  await assertNoWayBack(hosts, third, previous);
  await hosts.execute(third, 'systemctl start pacemaker');
  await cluster.waitUntilOnline();
  assert.deepEqual(hosts.readFencedHosts(), []);
});

testWithRemotes(
  'the service of a remote node continues through the upgrades of its holders, handovers between the releases, and the way back',
  { kind: 'ours', members: 2, remotes: 1, release: PREVIOUS },
  async cluster => {
    const { hosts, services } = cluster;
    const packageFile = buildPresentPackage(hosts);
    const handOver = async (holder: string): Promise<void> => {
      await cluster.run(`crm resource move node3 ${holder}`);
      await cluster.settle();
      assert.equal(await cluster.findNodeOf('node3'), holder);
      await waitUntilServing(hosts);
    };
    await cluster.configure(`primitive node3 ocf:pacemaker:remote op monitor interval=10s
location holder node3 100: node1
${cluster.formatService('db', 'node3')}`);
    await services.waitUntilActive('db', { on: 'node3' });
    await hosts.execute('node3', 'systemd-run python3 -m http.server --directory /srv 8080');
    await cluster.run(
      `crm resource meta db set check-url ${CHECK_URL}; crm resource meta db set check-restart 20s`,
    );
    await waitUntilServing(hosts);
    await cluster.settle();
    const events = cluster.watch();
    await upgradeHost(hosts, 'node1', packageFile);
    for (const holder of ['node2', 'node1', 'node2']) await handOver(holder);
    await upgradeHost(hosts, 'node2', packageFile);
    await handOver('node1');

    const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
    for (const member of cluster.members) {
      await upgradeHost(hosts, member, oldPackage);
      await waitUntilServing(hosts);
    }
    await handOver('node2');
    assert.deepEqual(events().fenced, []);
    assert.deepEqual(
      events().operations.filter(operation => / (start|stop) /.test(operation)),
      [],
    );
    assert.deepEqual(await cluster.readFailures(), []);
  },
);
