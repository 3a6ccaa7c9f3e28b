/** The health and the alerts while a network drops only large packets, so that Corosync keeps its members and passes no message. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const DROP_LARGE_PACKETS = `nft 'add table inet path; add chain inet path input { type filter hook prerouting priority -450; }
add rule inet path input iifname "eth0" meta length > 1200 drop'`;
const REPAIR = 'nft delete table inet path';
const WRITE_LARGE_VALUE =
  "timeout 5 crm_attribute -n remark -v $(od -An -N1500 -tx1 /dev/urandom | tr -d ' \\n')";
/** Longer than a message needs to count as stalled. */
const PAUSE_MS = 40_000;
const RECOVERY_MS = 15_000;

testOnHosts(
  'a node without messages warns and alerts by itself, until the repair',
  2,
  async (hosts, context) => {
    const readLine = (host: string) => hosts.execute(host, 'crm_mon -s || true');
    const readAlerts = (host: string) => hosts.execute(host, 'cat /var/lib/alerts');
    const expectText = (read: () => Promise<string>, pattern: RegExp) =>
      waitUntil(`${pattern}`, async () => pattern.test(await read()) || wait(1000, false), 90_000);

    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}; install -m 666 /dev/null /var/lib/alerts
    install /usr/lib/pacemaker-ts/alerts/alert_file.sh.sample /usr/local/bin/alert`);
    await hosts.execute(
      'node1',
      `set -e; crm cluster init -y -N node1 -N node2; crm_attribute -n load-threshold -v 10000%
    crm configure alert file /usr/local/bin/alert meta incidents=true to /var/lib/alerts`,
    );

    await Promise.all(hosts.names.map(host => hosts.control('freeze', host)));
    await wait(PAUSE_MS);
    await Promise.all(hosts.names.map(host => hosts.control('thaw', host)));
    await wait(RECOVERY_MS);
    await new Cluster(hosts).enableFencing();
    await expectText(() => readLine('node1'), /^CLUSTER OK/);
    for (const log of await hosts.executeOnAll('cat /var/log/pacemaker/pacemaker.log'))
      assert.doesNotMatch(log, /delivers no messages/);

    const dc = (await hosts.execute('node1', 'crmadmin --dc_lookup --quiet')).trim();
    const other = dc === 'node1' ? 'node2' : 'node1';
    await expectText(() => hosts.execute(dc, 'corosync-cfgtool -n'), /mtu: 1[34]\d\d/);

    const begin = Date.now();
    const stall = `The network of Corosync delivers no messages to ${other}`;
    await hosts.execute(other, DROP_LARGE_PACKETS);
    await hosts.succeeds(dc, WRITE_LARGE_VALUE);
    await expectText(() => readLine(other), new RegExp(`^CLUSTER WARN: ${stall}`));
    context.diagnostic(`warning after ${Date.now() - begin} ms`);
    await expectText(() => readAlerts(other), new RegExp(`is open: ${stall}`));
    context.diagnostic(`alert after ${Date.now() - begin} ms; the DC has ${await readLine(dc)}`);
    for (const command of ['crm_mon -1 --include=health', 'crm cluster health'])
      assert.match(await hosts.execute(other, `${command} 2>&1 || true`), new RegExp(stall));

    await hosts.execute(other, REPAIR);
    await expectText(() => readLine(other), /^CLUSTER OK/);
    await expectText(() => readAlerts(other), new RegExp(`is resolved: ${stall}`));
    assert.doesNotMatch(await readAlerts(dc), new RegExp(`is \\w+: ${stall}`));
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
);
