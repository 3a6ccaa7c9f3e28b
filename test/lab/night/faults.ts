/** The faults of the night. Each one ends without a command to the cluster. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import { waitForService } from '../matrix/cells.ts';
import type { Service } from '../matrix/services.ts';
import type { Site } from '../matrix/site.ts';
import {
  ADD_NAME,
  ARCHIVE_DISK,
  DATABASE,
  NODES,
  PARTNER,
  SERVICES,
  SHOP,
  SHOP_THRESHOLD,
  WEB,
} from './services.ts';

export interface NightFault {
  /** Resolves when the cause has ended. The result names a harm that the cluster has allowed meanwhile. */
  run: (site: Site) => Promise<string | undefined>;
  /** The other services must keep their processes. Absent if the fault hits whole hosts. */
  victims?: readonly Service[];
  maxFencings?: number;
  /** A shell command that must succeed on one node afterwards. */
  proof?: string;
}

const MINUTE_MS = 60_000;

export async function succeedsOnAnyNode(site: Site, command: string): Promise<boolean> {
  for (const node of NODES) if (await site.hosts.succeeds(node, command)) return true;
  return false;
}

const crash = (site: Site, service: Service) => site.executeAt(service, service.removeCopy);
const findFile = (site: Site, name: string): string => join(site.hosts.sharedFolder, name);

/** A fencing does not boot such a host. */
async function breakHosts(site: Site, ...nodes: string[]): Promise<void> {
  for (const node of nodes) writeFileSync(findFile(site, `${node}.broken`), '');
  await site.hosts.control('kill', ...nodes);
}

async function bootHosts(site: Site, ...nodes: string[]): Promise<void> {
  for (const node of nodes) rmSync(findFile(site, `${node}.broken`));
  await site.hosts.control('boot', ...nodes);
}

async function awaitFailover(site: Site): Promise<string | undefined> {
  const answers = await Promise.all(SERVICES.map(service => waitForService(site, service)));
  const ids = SERVICES.filter((_, i) => !answers[i]).map(({ id }) => id);
  return ids.length === 0 ? undefined : `no failover of ${ids.join(', ')}`;
}

/** The host returns only when the others have taken over, or have failed to. */
export async function loseHost(site: Site, node: string): Promise<string | undefined> {
  await breakHosts(site, node);
  const harm = await awaitFailover(site);
  await bootHosts(site, node);
  return harm;
}

async function silenceBoards(site: Site, durationMs: number): Promise<undefined> {
  writeFileSync(findFile(site, 'boards.down'), '');
  await wait(durationMs);
  rmSync(findFile(site, 'boards.down'));
}

/** With Pacemaker, a failed start stays failed. So a person repairs the file system and looks at its files, without a word to the cluster. */
async function repairArchive(site: Site): Promise<string | undefined> {
  const isMounted = 'mountpoint -q /srv/archive';
  const eraseMagicNumber = `dd if=/dev/zero of=${ARCHIVE_DISK} bs=1 seek=1080 count=2 conv=notrunc,fsync`;
  await site.nodes.executeOnAll(`if ${isMounted}; then umount /srv/archive && ${eraseMagicNumber}; fi`);
  for (const node of NODES)
    await waitUntil(
      `its start has failed on ${node}`,
      () => site.hosts.succeeds(node, 'crm_failcount -G -r archive -N $(uname -n) | grep -q INFINITY'),
      3 * MINUTE_MS,
    );
  await site.hosts.execute('node1', `e2fsck -fy -b 8193 ${ARCHIVE_DISK}; mount ${ARCHIVE_DISK} /mnt`);
  // Long enough for an attempt on each node.
  await wait(1.5 * MINUTE_MS);
  const isMountedTwice = await succeedsOnAnyNode(site, isMounted);
  await site.hosts.execute('node1', 'umount /mnt');
  return isMountedTwice ? 'the cluster has mounted the archive during its repair' : undefined;
}

/** The faults of one resource lie apart: a failure soon after a recovery would continue with the longer pauses. */
export const FAULTS: Record<string, NightFault> = {
  'a minute without names': {
    victims: [WEB, SHOP],
    async run(site) {
      await site.nodes.executeOnAll('sed -i /payments/d /etc/hosts');
      await Promise.all([crash(site, WEB), crash(site, SHOP), wait(MINUTE_MS)]);
      await site.nodes.executeOnAll(ADD_NAME);
    },
  },
  'a full disk': {
    victims: [DATABASE],
    async run(site) {
      const node = await site.findNode(DATABASE);
      await site.hosts.fillDisk(node);
      await site.executeOnDisk(DATABASE, 'fallocate -l 1G filler || true');
      await Promise.all([
        site.executeOnDisk(DATABASE, DATABASE.faults['full disk'].onDisk),
        wait(5000).then(() => site.hosts.succeeds(node, DATABASE.removeCopy)),
      ]);
      await site.hosts.emptyDisk(node);
    },
  },
  'silent fence devices': { victims: [], run: site => silenceBoards(site, 40_000) },
  'a minute without the file server': {
    victims: [SHOP],
    async run(site) {
      renameSync(findFile(site, 'export'), findFile(site, 'export.down'));
      await site.nodes.executeOnAll('umount -l /srv/share || true');
      await wait(MINUTE_MS);
      renameSync(findFile(site, 'export.down'), findFile(site, 'export'));
    },
  },
  'a failed start on two nodes': {
    victims: [WEB],
    async run(site) {
      // The agent fails on whichever two nodes try first.
      const starts = '/matrix/failed-starts';
      await site.nodes.executeOnAll(`cd /usr/lib/ocf/resource.d/heartbeat; touch ${starts}
        sed -i '1a [ "$1" != start ] || [ $(wc -l <${starts}) -ge 2 ] || { uname -n >>${starts}; exit 1; }' nginx`);
      await crash(site, WEB);
      await waitUntil(
        'two starts have failed',
        () => succeedsOnAnyNode(site, `[ $(wc -l <${starts}) = 2 ]`),
        6 * MINUTE_MS,
      );
    },
  },
  'a crashed Corosync': {
    maxFencings: 1,
    async run(site) {
      await site.executeAt(DATABASE, 'pkill -KILL -x corosync');
      // The services still answer until the other nodes have noticed the loss.
      await wait(10_000);
    },
  },
  'the loss of one host and then of another': {
    maxFencings: 2,
    async run(site) {
      const first = await site.findNode(DATABASE);
      await breakHosts(site, first);
      const harm = await awaitFailover(site);
      const second = site.listNodes(DATABASE)[0] ?? NODES.find(node => node !== first);
      await breakHosts(site, second);
      await wait(20_000);
      await bootHosts(site, first, second);
      return harm;
    },
  },
  'crashes that add up to the threshold': {
    victims: [SHOP],
    async run(site) {
      await crash(site, SHOP);
      for (let count = 1; count < SHOP_THRESHOLD * NODES.length; count += 1) {
        if (!(await waitForService(site, SHOP))) return `shop is down after ${count} crashes`;
        await crash(site, SHOP);
      }
    },
  },
  'a lost host that cannot be fenced for two minutes': {
    maxFencings: 1,
    async run(site) {
      const node = await site.findNode(DATABASE);
      await Promise.all([silenceBoards(site, 2 * MINUTE_MS), site.hosts.control('kill', node)]);
    },
  },
  'a power cut with uneven return': {
    maxFencings: 1,
    async run(site) {
      await breakHosts(site, ...NODES);
      await bootHosts(site, 'node3');
      await wait(25_000);
      await bootHosts(site, 'node1');
      const harm = await awaitFailover(site);
      await bootHosts(site, 'node2');
      return harm;
    },
  },
  'a route without its device for two minutes': {
    maxFencings: 2,
    proof: `ip route | grep -q ^${PARTNER}`,
    async run(site) {
      writeFileSync(findFile(site, 'tunnel.down'), '');
      await site.nodes.executeOnAll('ip link delete vpn0');
      await wait(2 * MINUTE_MS);
      rmSync(findFile(site, 'tunnel.down'));
      // A host that is rebooting starts the unit by itself.
      await Promise.all(NODES.map(node => site.hosts.succeeds(node, 'systemctl start tunnel')));
    },
  },
  // The last one, because the archive stays down until the morning's cleanup.
  'a repair by hand': { victims: [], run: repairArchive },
};
