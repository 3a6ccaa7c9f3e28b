/** Debian's `sbd`, unmodified: it judges the health of a node by its quorum and by `pacemakerd`, and resets the host. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { downloadPackage } from './debian-packages.ts';
import { findObstacle, Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { findMissingFile } from './hosts-root.ts';
import { buildPresentPackage } from './lab-test.ts';

const WATCHDOG_SECONDS = 10;
/** Lost after a boot. */
const MARKER = '/run/not-reset';

const skip = findObstacle() ?? findMissingFile(['/usr/sbin/sbd']) ?? false;

for (const withDisk of [false, true]) {
  test(`sbd ${withDisk ? 'with a disk' : 'without disks'}`, { skip, timeout: 900_000 }, async context => {
    const hosts = await Hosts.start(3);
    try {
      await testSbd(context, new Cluster(hosts), withDisk);
    } catch (error) {
      context.diagnostic(hosts.saveLogs());
      throw error;
    } finally {
      await hosts.stop();
    }
  });
}

async function testSbd(context: TestContext, cluster: Cluster, withDisk: boolean): Promise<void> {
  const { hosts } = cluster;
  await cluster.start(buildPresentPackage(hosts));
  if (withDisk) {
    // Debian 13 has the agent in a package of its own.
    if (!(await hosts.succeeds('node1', 'command -v fence_sbd')))
      await hosts.executeOnAll(`dpkg -i ${downloadPackage('fence-agents-sbd', hosts.sharedFolder)}`);
    await hosts.addSharedDisk();
    await hosts.execute(
      'node1',
      `sbd -d ${SHARED_DISK} -1 ${WATCHDOG_SECONDS} -4 ${2 * WATCHDOG_SECONDS} create`,
    );
  }
  // The hosts have no watchdog: sbd resets them itself.
  const settings = [
    'SBD_PACEMAKER=yes',
    'SBD_WATCHDOG_DEV=/dev/null',
    `SBD_WATCHDOG_TIMEOUT=${WATCHDOG_SECONDS}`,
    ...(withDisk ? [`SBD_DEVICE=${SHARED_DISK}`] : []),
  ];
  await hosts.writeFile('/etc/default/sbd', `${settings.join('\n')}\n`);
  await hosts.executeOnAll('systemctl stop corosync && systemctl enable sbd');
  await hosts.executeOnAll('systemctl start pacemaker');
  await cluster.waitUntilOnline();
  const fencing = withDisk
    ? `cibadmin -o resources -C -X '<primitive id="disk" class="stonith" type="fence_sbd"><instance_attributes id="d">
         <nvpair id="d1" name="devices" value="${SHARED_DISK}"/></instance_attributes></primitive>'`
    : `crm_attribute -n stonith-watchdog-timeout -v ${3 * WATCHDOG_SECONDS}`;
  await hosts.execute('node1', fencing);
  await hosts.executeOnAll(`touch ${MARKER}`);
  const isReset = async (host: string) =>
    (await hosts.execute(host, `cat ${MARKER} && echo kept || true`).catch(() => 'kept')) === '';

  const readLog = (host: string) => hosts.execute(host, 'journalctl --merge --identifier sbd --output cat');
  // With a disk, sbd leaves the reset to the other nodes, which can be faster than its report.
  const expectUnhealthy = async (host: string) => {
    if (withDisk) return;
    await waitUntil(`the journal of ${host} has the report of sbd`, async () =>
      /Servant pcmk is outdated/.test(await readLog(host).catch(() => '')),
    );
  };

  await context.test('healthy nodes are not reset', async () => {
    await wait(2 * WATCHDOG_SECONDS * 1000);
    assert.match(await readLog('node1'), /Servant pcmk is healthy/);
    for (const host of hosts.names) assert.equal(await isReset(host), false, host);
  });

  await context.test('a node that loses quorum is reset', async () => {
    await hosts.control('isolate', 'node3');
    await waitUntil('node3 is reset', () => isReset('node3'));
    await hosts.control('heal');
    await cluster.waitUntilOnline();
    await expectUnhealthy('node3');
  });

  await context.test('a node whose pacemakerd hangs is reset', async () => {
    await hosts.execute('node2', 'kill -STOP $(pidof pacemakerd)');
    await waitUntil('node2 is reset', () => isReset('node2'));
    await cluster.waitUntilOnline();
    await expectUnhealthy('node2');
  });

  await context.test(
    'a node leaves when its sbd ends, and does not join while sbd does not watch it',
    async () => {
      await hosts.execute('node3', 'touch /run/still-running; kill $(cat /run/sbd.pid)');
      await waitUntil(
        'pacemakerd has ended',
        async () => !(await hosts.succeeds('node3', 'pidof pacemakerd')),
      );
      await hosts.execute('node3', 'systemctl stop corosync && systemctl start corosync');
      await hosts.execute(
        'node3',
        `kill -STOP $(pgrep -f '^sbd: watcher: Pacemaker') && systemctl start pacemaker`,
      );
      assert.match(await hosts.execute('node3', 'journalctl -b -u pacemaker'), /this node does not join/);
      // A host that has only Corosync is pending.
      assert.match(await cluster.readStatus(), /<node name="node3"[^>]* (?:online="false"|pending="true")/);
      await hosts.execute(
        'node3',
        `kill -CONT $(pgrep -f '^sbd: watcher: Pacemaker') && test -e /run/still-running`,
      );
      await cluster.waitUntilOnline();
    },
  );

  assert.equal(await isReset('node1'), false, 'the healthy node was not reset');
}
