/** Runs the commands of `docs/start/three-servers.md` on three hosts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts } from './hosts.ts';
import { readCommands } from './manual.ts';

/** Replaces what cannot work on test hosts. */
function adapt(command: string): string {
  // The hosts have no package archive, and their power switch is not IPMI.
  if (command.startsWith('apt-get install')) return 'dpkg -i /root/pacemaker-ts.deb';
  return command
    .replace('witness', 'node4')
    .replace(/stonith:fence_ipmilan params .* (pcmk_host_list=.*)$/, 'stonith:fence_lab params $1');
}

const skip = findObstacle() ?? false;

test('the guide for three servers', { skip, timeout: 900_000 }, async context => {
  // The fourth host is the quorum device.
  const hosts = await Hosts.start(4);
  const cluster = new Cluster(hosts, 3);
  try {
    await hosts.allowSsh();
    const packageFile = buildPackage(hosts.sharedFolder, '0.0.1');
    await hosts.executeOnAll(`cp ${packageFile} /root/pacemaker-ts.deb`);
    const commands = readCommands('start/three-servers.md').map(adapt);
    assert.ok(commands.length > 15);
    let hasCluster = false;
    for (const command of commands) {
      const start = Date.now();
      if (command.startsWith('dpkg')) await hosts.executeOnAll(command);
      else await hosts.execute('node1', command);
      context.diagnostic(`${((Date.now() - start) / 1000).toFixed(1)} s: ${command}`);
      hasCluster ||= command.startsWith('crm cluster init');
      if (hasCluster && /^(?:dpkg|stonith_admin)/.test(command)) await cluster.waitUntilOnline();
    }
    assert.deepEqual([...new Set(hosts.readFencedHosts())], ['node3'], 'no other host was fenced');
    const status = await cluster.readStatus();
    assert.match(status, /<resource id="web"[^>]* role="Started"/);
    assert.doesNotMatch(status, /<failure /);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
