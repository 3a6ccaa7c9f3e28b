/** The health and the alerts while one of two links of Corosync is down. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const CUT = `nft 'add table inet cut; add chain inet cut input { type filter hook input priority 0; }
add rule inet cut input ip saddr 10.78.0.0/24 drop'`;
const REPAIR = 'nft delete table inet cut';
const WARNING = /^CLUSTER WARN: Link 1 of Corosync between node1 and node2 is down\n/;
/** Longer than a link needs to count as down. */
const WATCH_MS = 30_000;

testOnHosts(
  'a link that stays down gives one warning and one alert, until its repair',
  2,
  async (hosts, context) => {
    const run = (command: string) => hosts.execute('node1', command);
    const readLine = () => run('crm_mon -s || true');
    const expectLine = (pattern: RegExp) =>
      waitUntil(`${pattern}`, async () => pattern.test(await readLine()) || wait(1000, false), 90_000);
    const listAlerts = async () =>
      (await hosts.executeOnAll('cat /var/lib/alerts')).join('').match(/is (?:open|resolved): Link 1/g) ?? [];
    const expectAlerts = (count: number) =>
      waitUntil(
        `${count} alerts`,
        async () => (await listAlerts()).length >= count || wait(1000, false),
        90_000,
      );

    await hosts.allowSsh();
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}; install -m 666 /dev/null /var/lib/alerts
    install /usr/lib/pacemaker-ts/alerts/alert_file.sh.sample /usr/local/bin/alert`);
    await run('crm cluster init -y -N node1 -N node2 && crm_attribute -n load-threshold -v 10000%');
    await new Cluster(hosts).enableFencing();
    await run('crm configure alert file /usr/local/bin/alert meta incidents=true to /var/lib/alerts');

    // The daemons have started with one link.
    await hosts.executeOnAll('ip address add 10.78.0.$(hostname | tr -dc 0-9)/24 dev eth0');
    await run('crm corosync link add node1=10.78.0.1 node2=10.78.0.2');
    await waitUntil('link 1 is up', () =>
      hosts.succeeds('node1', '! corosync-cfgtool -s | grep disconnected'),
    );
    await expectLine(/^CLUSTER OK/);

    const begin = Date.now();
    await run(CUT);
    await expectLine(WARNING);
    context.diagnostic(`warning after ${Date.now() - begin} ms`);
    await expectAlerts(1);
    context.diagnostic(`alert after ${Date.now() - begin} ms`);
    const health = await run('crm cluster health 2>&1');
    assert.match(health, /WARNING: node1: link 1 to node2 was disconnected/);
    assert.match(health, /WARNING: node2: the links 0 and 1 of Corosync share the interface eth0/);

    await hosts.executeOnAll('systemctl reload pacemaker');
    await run('crm cluster stop --all && crm cluster start --all');
    await wait(WATCH_MS);
    await expectLine(WARNING);
    assert.deepEqual(await listAlerts(), ['is open: Link 1']);

    await run(REPAIR);
    await expectLine(/^CLUSTER OK/);
    await expectAlerts(2);

    // All links to a stopped node are down.
    await run('crm cluster stop node2');
    await wait(WATCH_MS);
    assert.doesNotMatch(await run('cibadmin --query --scope status'), /#links-down/);
    await run('crm cluster start node2');

    await run(CUT);
    await expectLine(WARNING);
    await run('crm corosync link remove 1');
    await expectLine(/^CLUSTER OK/);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
);
