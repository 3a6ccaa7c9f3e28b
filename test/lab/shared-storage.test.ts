/** The guide for a shared disk, with Debian's `sbd` and `fence_sbd`. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { assertQuietMaintenance } from './health.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';

const DATA_DISK = '/var/lib/data-disk';
const PAGE = 'written on node2\n';
const NEEDED_FILES = ['/usr/sbin/sbd', '/usr/sbin/fence_sbd', '/usr/sbin/nginx'];

/** The hosts have no watchdog: `sbd` resets them itself. */
const adapt = (script: string): string =>
  script
    .replace('/dev/watchdog', '/dev/null')
    .replace('/dev/disk/by-id/sbd', SHARED_DISK)
    .replaceAll('/dev/disk/by-id/data', DATA_DISK);

/** Returns the output of all commands. */
async function followGuide(hosts: Hosts): Promise<string> {
  await hosts.allowSsh();
  await hosts.addSharedDisk(SHARED_DISK, '10M');
  await hosts.addSharedDisk(DATA_DISK);
  await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)} && touch /run/not-reset`);
  let output = '';
  for (const part of readParts('operating/shared-storage.md#a-web-server-on-a-shared-disk', hosts.names))
    for (const host of part.hosts)
      output += await hosts.execute(host, adapt(['set -e', ...part.commands].join('\n')));
  return output;
}

testOnHosts(
  'a service on shared storage',
  2,
  async (hosts, context) => {
    const isMounted = (host: string) => hosts.succeeds(host, 'mountpoint /srv/downloads');
    const output = await followGuide(hosts);
    context.diagnostic(output);
    assert.ok(output.endsWith(PAGE), output);
    assert.ok(await hosts.succeeds('node2', 'test ! -e /run/not-reset'), 'sbd has reset node2');
    await new Cluster(hosts).waitUntilOnline();
    assert.ok(await isMounted('node1'));
    assert.ok(!(await isMounted('node2')));
    await assertQuietMaintenance(hosts);
    assert.ok(await isMounted('node1'));

    // In the place of the random delay, this one lets the node without the mount win.
    await hosts.execute(
      'node1',
      `crm resource param stonith-sbd delete pcmk_delay_max &&
       crm resource param stonith-sbd set pcmk_delay_base node2:60s && crm_resource --wait`,
    );
    await hosts.control('split', 'node1', 'node2');
    await waitUntil('node2 has mounted the disk', () => isMounted('node2'), 180_000);
    assert.ok(!(await isMounted('node1')), 'node1 has lost the mount before');
    await waitUntil('node2 serves the file', () =>
      hosts.succeeds('node2', 'curl -sf http://10.77.0.130:8081/'),
    );
    assert.equal(await hosts.execute('node2', 'curl -s http://10.77.0.130:8081/'), PAGE);
  },
  NEEDED_FILES,
);
