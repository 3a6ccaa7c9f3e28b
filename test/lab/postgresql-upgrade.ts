/** Installs another release on a host of a database, which must not notice that. */
import assert from 'node:assert/strict';
import type { DatabaseSite } from './postgresql-site.ts';
import { upgradeHost } from './upgrade-host.ts';

/** A restart changes the first lines of the pid file, a new copy the inode, and each repair the kept folders. */
const identifyServers = (site: DatabaseSite) =>
  Promise.all(
    site.nodes.map(node =>
      site.run(
        node,
        'cd /var/lib/postgresql && head -n 3 */main/postmaster.pid && stat -c %i */main/PG_VERSION && echo */main.cluster/kept-*',
      ),
    ),
  );

export async function expectUnnoticed(site: DatabaseSite, change: () => Promise<unknown>): Promise<void> {
  const before = [await site.expectWhole(), await identifyServers(site)];
  await change();
  assert.deepEqual([await site.expectWhole(), await identifyServers(site)], before);
}

export const installUnnoticed = (site: DatabaseSite, node: string, packageFile: string): Promise<void> =>
  expectUnnoticed(site, () => upgradeHost(site.hosts, node, packageFile));
