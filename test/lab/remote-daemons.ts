/** The two daemons for remote nodes, Debian's and ours, for lab hosts, guests and containers. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { downloadPackage } from './debian-packages.ts';
import { buildPackage, type Hosts } from './hosts.ts';
import { isInRoot } from './hosts-root.ts';
import { findBuiltPackage, sharePackage } from './lab-test.ts';

export type DaemonKind = 'debian' | 'ours';
export const DAEMON_KINDS: readonly DaemonKind[] = ['debian', 'ours'];
export const KEY_FILE = '/etc/pacemaker/authkey';

export const describeDaemon = (kind: DaemonKind): string =>
  kind === 'debian' ? "Debian's pacemaker-remoted" : 'our pacemaker-remoted';

const packages = new Map<DaemonKind, string | undefined>();

/** Debian's package is only downloaded, because it conflicts with `pacemaker`. */
function findPackage(kind: DaemonKind): string | undefined {
  if (packages.has(kind)) return packages.get(kind);
  const built = findBuiltPackage(kind === 'debian' ? 'pacemaker-remote' : 'pacemaker-ts-remote');
  if (built !== undefined) return built;
  const folder = mkdtempSync(join(tmpdir(), 'package-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  if (kind === 'debian') {
    try {
      downloadPackage('pacemaker-remote', folder);
    } catch {
      // `findDaemonObstacle` reports it.
    }
  } else buildPackage(folder, manifest.version, 'deb', 'remote');
  const [file] = readdirSync(folder);
  packages.set(kind, file && join(folder, file));
  return packages.get(kind);
}

/** Why this machine cannot run the daemon, if it cannot. */
export function findDaemonObstacle(kind: DaemonKind): string | undefined {
  if (kind === 'ours') return undefined;
  if (!isInRoot('/usr/sbin/crm_attribute')) return 'the package pacemaker-cli-utils is not installed';
  return findPackage(kind) === undefined ? 'apt-get cannot download the package pacemaker-remote' : undefined;
}

/** Returns the folder with the files of the package. All hosts have it. */
export function extractDaemon(hosts: Hosts, kind: DaemonKind): string {
  const folder = join(hosts.sharedFolder, `daemon-${kind}`);
  if (mkdirSync(folder, { recursive: true }) !== undefined)
    execFileSync('dpkg-deb', ['--extract', findPackage(kind) as string, folder]);
  return folder;
}

/** Gives all hosts the same key, of the length that crmsh creates. */
export async function installKey(hosts: Hosts): Promise<void> {
  const file = join(hosts.sharedFolder, 'authkey');
  await hosts.execute('node1', `head -c 4096 /dev/urandom >${file}`);
  await hosts.executeOnAll(`install -D -m 640 -g haclient ${file} ${KEY_FILE}`);
}

/** Starts the unit `pacemaker_remote`, also after each boot. The host needs the key. */
export async function installDaemon(hosts: Hosts, host: string, kind: DaemonKind): Promise<void> {
  const packageFile = sharePackage(hosts, findPackage(kind) as string);
  // Debian has crm_node, which many agents call, in the package for cluster nodes.
  const installation =
    kind === 'ours'
      ? `dpkg --remove --force-depends pacemaker && dpkg -i ${packageFile}`
      : `[ ! -e /usr/sbin/crm_node ] || cp /usr/sbin/crm_node /usr/local/sbin
         dpkg --remove --force-depends pacemaker && dpkg -i --force-depends ${packageFile}`;
  await hosts.execute(host, `${installation} && systemctl enable --now pacemaker_remote`);
}

/** The daemon of Pacemaker 2.1.5 exits right after its request for a shutdown. */
export const exitsEarly = (kind: DaemonKind): boolean =>
  kind === 'debian' && /_2\.1\.[0-5]-/.test(findPackage(kind) ?? '');
