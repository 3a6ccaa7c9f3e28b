/** Runs the commands of `docs/operating/fencing.md` on three hosts, with Debian's `sbd` and `fence_sbd`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { findObstacle, Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { findMissingFile } from './hosts-root.ts';
import { buildPresentPackage } from './lab-test.ts';
import { readCommands, useLabPower } from './manual.ts';

/** The hosts have no watchdog: `sbd` resets them itself. */
const adapt = (command: string): string =>
  useLabPower(command).replace('/dev/watchdog', '/dev/null').replace('/dev/disk/by-id/shared', SHARED_DISK);

const SECTIONS = [
  'operating/fencing.md#devices',
  'operating/fencing.md#levels',
  'operating/fencing.md#delays',
  'operating/fencing.md#watchdogs',
  'operating/fencing.md#dlm',
];

const STATE_FILE = '/run/resource-agents/Dummy-job.state';

const skip = findObstacle() ?? findMissingFile(['/usr/sbin/sbd', '/usr/sbin/fence_sbd']) ?? false;

test('the manual page about fencing', { skip, timeout: 1_800_000 }, async context => {
  const hosts = await Hosts.start(3);
  const cluster = new Cluster(hosts);
  const run = (command: string) => hosts.execute('node1', command);
  const readService = () => run(`stat -c %y ${STATE_FILE}`);
  const expectReset = async (cause: () => Promise<unknown>) => {
    await hosts.execute('node3', 'touch /run/not-reset');
    await cause();
    await waitUntil('node3 was reset', () => hosts.succeeds('node3', 'test ! -e /run/not-reset'), 120_000);
    await cluster.waitUntilOnline();
  };
  try {
    await hosts.allowSsh();
    await hosts.addSharedDisk();
    await cluster.start(buildPresentPackage(hosts));
    await run(
      'crm configure primitive job ocf:heartbeat:Dummy && crm configure location first job inf: node1',
    );
    let startedAt: string | undefined;
    for (const command of SECTIONS.flatMap(readCommands).map(adapt)) {
      const start = Date.now();
      const output = await run(`${command} 2>&1`);
      context.diagnostic(`${((Date.now() - start) / 1000).toFixed(1)} s: ${command}\n${output}`);
      await cluster.waitUntilOnline();
      await run('crm_resource --wait');
      startedAt ??= await readService();
      if (command === 'crm sbd status') {
        assert.match(
          output,
          /Diskless SBD configured.*node3 +\|YES +\|YES.*node3 +\|\/dev\/null +\|N\/A +\|20 s/s,
        );
        assert.equal(await run('crm_attribute -q -n stonith-watchdog-timeout'), '40s\n');
      } else if (command === 'crm sbd configure show') {
        assert.match(output, /Timeout \(msgwait\) +: 30\n.*have-watchdog=true/s);
        assert.doesNotMatch(output, /stonith-watchdog-timeout/);
        await run(
          'stonith_admin --register-level node3 --index 1 --device stonith-sbd && cibadmin --delete --xpath //fencing-topology',
        );
        await expectReset(() => run('stonith_admin --reboot node3'));
      }
    }
    assert.equal(await readService(), startedAt, 'the service was never restarted');
    assert.deepEqual(hosts.readFencedHosts(), ['node3'], 'only one host was switched off');
    assert.ok(!(await hosts.succeeds('node2', 'systemctl is-active sbd')));
    assert.doesNotMatch(await run('cibadmin --query --scope configuration'), /fence_sbd|maintenance-mode/);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
