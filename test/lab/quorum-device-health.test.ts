/** The health and the alerts with a real quorum device. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { assertNoWarning } from './health.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

testOnHosts(
  'a missing vote of the quorum device is reported until it is back',
  3,
  async hosts => {
    const nodes = hosts.selectFirst(2);
    const run = (command: string) => hosts.execute('node1', command);
    const expectOutput = (command: string, pattern: RegExp) =>
      waitUntil(
        `${command}: ${pattern}`,
        async () => pattern.test((await nodes.executeOnAll(command)).join('')) || wait(2000, false),
        120_000,
      );
    await hosts.allowSsh();
    await nodes.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}; install -m 666 /dev/null /var/lib/alerts
    install /usr/lib/pacemaker-ts/alerts/alert_file.sh.sample /usr/local/bin/alert`);
    await run('crm cluster init -y -N node1 -N node2 && crm cluster init qdevice -y --qnetd-hostname node3');
    await new Cluster(nodes).enableFencing();
    await run('crm configure alert file /usr/local/bin/alert meta incidents=true to /var/lib/alerts');
    await expectOutput('crm_mon -s', /^CLUSTER OK/);
    await run('crm configure primitive job ocf:heartbeat:Dummy op monitor interval=10s');
    await assertNoWarning(hosts);
    await run('crm --wait resource stop job && crm configure delete job');

    await hosts.execute('node2', 'systemctl stop corosync-qdevice');
    await expectOutput('crm_mon -s', /^CLUSTER WARN: node2 has no vote from the quorum device\n/);
    await assert.rejects(run('crm cluster health'), /node2 has no vote/);
    await expectOutput('cat /var/lib/alerts', /is open: node2 has no vote/);
    await hosts.execute('node2', 'systemctl start corosync-qdevice');
    await expectOutput('cat /var/lib/alerts', /is resolved: node2 has no vote/);

    await hosts.execute('node3', 'systemctl stop corosync-qnetd');
    await expectOutput('crm_mon -s', /^CLUSTER WARN: node1 has no vote.*node2 has no vote/);
    await run('crm -F cluster remove --qdevice -y');
    await expectOutput('crm_mon -s', /^CLUSTER OK/);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/bin/corosync-qnetd', '/usr/sbin/corosync-qdevice'],
);
