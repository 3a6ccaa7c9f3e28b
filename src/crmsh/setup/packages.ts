/** Installs packages on all nodes, with the package manager of the distribution. */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

/** Folder on the nodes for package files. */
const PACKAGE_FOLDER = '/var/cache/crm';

const INSTALL_TIMEOUT_SECONDS = 1800;

/** Copies files to all nodes and keeps names. Returns the words for the package manager, or prints the error. */
export async function preparePackages(
  session: Session,
  hosts: readonly ClusterHost[],
  words: readonly string[],
): Promise<readonly string[] | undefined> {
  const packages: string[] = [];
  for (const word of words) {
    if (!/\/|\.(?:deb|rpm)$/.test(word)) {
      packages.push(word);
      continue;
    }
    const content = await readFile(word).catch((error: Error) => error);
    if (content instanceof Error) {
      session.error(`cannot read ${word}: ${content.message}`);
      return undefined;
    }
    const path = `${PACKAGE_FOLDER}/${basename(word)}`;
    const results = await Promise.all(
      hosts.map(({ host }) => writeHostFile(session.io.runCommand, { host, path, content })),
    );
    if (!reportFailures(session, hosts, results, `write ${path}`)) return undefined;
    packages.push(path);
  }
  return packages;
}

/** Packages whose removal would end the cluster, or reset its hosts. */
const VITAL_PACKAGES = ['corosync', 'corosync-qdevice', 'sbd'];

/** Simulates the installation, and downloads the packages that it needs. Prints what changes. */
export async function simulateInstallation(
  session: Session,
  hosts: readonly ClusterHost[],
  packages: readonly string[],
): Promise<boolean> {
  const names = packages.map(quoteForShell).join(' ');
  const script = `export LC_ALL=C
if command -v apt-get >/dev/null; then
  apt-get -s --allow-downgrades install ${names} && apt-get -qq --download-only --allow-downgrades install ${names}
elif command -v dnf >/dev/null; then dnf -y --allowerasing --setopt=tsflags=test install ${names}
else zypper --non-interactive install --dry-run --force-resolution --allow-unsigned-rpm ${names}
fi`;
  const results = await runOnHosts(session, hosts, { script, timeoutSeconds: INSTALL_TIMEOUT_SECONDS });
  if (!reportFailures(session, hosts, results, 'install the packages')) return false;
  for (const [index, { output }] of results.entries()) {
    const listNames = (action: string) =>
      [...output.matchAll(new RegExp(`^${action} (\\S+)`, 'gm'))].map(([, name]) => name).join(', ');
    const vital = VITAL_PACKAGES.find(name => listNames('Remv').split(', ').includes(name));
    if (vital !== undefined)
      return session.error(
        `${hosts[index]?.name}: the installation would remove ${vital}; nothing was changed`,
      );
    const changes = [
      ['installs', listNames('Inst')],
      ['removes', listNames('Remv')],
    ].filter(([, names]) => names !== '');
    if (changes.length > 0) {
      session.writeLine(
        `${hosts[index]?.name}: ${changes.map(([verb, names]) => `${verb} ${names}`).join('; ')}`,
      );
    }
  }
  return true;
}

/** Installs the packages on all nodes without starting the cluster manager. */
export async function installPackages(
  session: Session,
  hosts: readonly ClusterHost[],
  packages: readonly string[],
): Promise<boolean> {
  const names = packages.map(quoteForShell).join(' ');
  // A repaired package can have the version of the installed one.
  const reinstall = packages.some(name => name.startsWith('/')) ? '--reinstall' : '';
  // The packages of some distributions start their services at once, but the nodes have to start together.
  const script = `export DEBIAN_FRONTEND=noninteractive
systemctl --quiet --runtime mask pacemaker
if command -v apt-get >/dev/null; then
  apt-get -y -o Dpkg::Options::=--force-confold --allow-downgrades ${reinstall} install ${names}
elif command -v dnf >/dev/null; then dnf -y --allowerasing install ${names}
else zypper --non-interactive install --force-resolution --allow-unsigned-rpm ${names}
fi >/var/log/crm-install.log 2>&1 || { status=$?; tail -n 3 /var/log/crm-install.log >&2; }
systemctl --quiet --runtime unmask pacemaker
systemctl daemon-reload
exit $status`;
  const results = await runOnHosts(session, hosts, { script, timeoutSeconds: INSTALL_TIMEOUT_SECONDS });
  return reportFailures(session, hosts, results, 'install the packages (see /var/log/crm-install.log there)');
}
