/** The cluster managers that lab hosts can run, and how a host gets one. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buildReleasedPackage, PREVIOUS } from '../../lab/releases.ts';
import type { Release } from '../recordings.ts';

type Role = 'cluster' | 'remote';

export interface Product {
  /** The root file system of the hosts. */
  readonly root: string;
  /** Returns a script that installs the product. The files that it needs are in the folder that was given for them. */
  readonly install: (role: Role) => Promise<string>;
}

const copyTree = (tree: string): string =>
  `tar -C ${tree} -c . | tar -C / -x --keep-directory-symlink --no-overwrite-dir`;

function memoize(create: (role: Role) => Promise<string>): Product['install'] {
  const scripts = new Map<Role, Promise<string>>();
  return role => scripts.get(role) ?? (scripts.set(role, create(role)).get(role) as Promise<string>);
}

function findPackage(folder: string, prefix: string): string {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const name = names.sort().findLast(entry => entry.startsWith(prefix) && entry.endsWith('.deb'));
  if (name === undefined) throw new Error(`${folder} has no package ${prefix}*.deb`);
  return resolve(folder, name);
}

/** The release before this one is built from git, unless `packages` names the folder of its package. */
export function selectRelease(release: Release, packages: string | undefined, folder: string): Product {
  if (release === '2.1' || release === '3.0') return selectPacemaker(release, folder);
  const source = packages ?? join(dirname(buildReleasedPackage(PREVIOUS)), 'packages');
  return selectOurs(source, folder, PREVIOUS.version);
}

/** Debian's Pacemaker is installed in the root, except for `pacemaker-remote`, which conflicts with it. */
function selectPacemaker(release: Release, folder: string): Product {
  const { TWIN_ROOT_3: root3, TWIN_REMOTE_PACKAGES: packages = 'packages' } = process.env;
  const root = release === '2.1' ? '/' : root3;
  if (root === undefined) throw new Error('set TWIN_ROOT_3 to a root file system with Pacemaker 3.0');
  const install = async (role: Role) => {
    if (role === 'cluster') return '';
    const tree = join(folder, `remote-${release}`);
    execFileSync('dpkg-deb', ['--extract', findPackage(packages, `pacemaker-remote_${release}`), tree]);
    return copyTree(tree);
  };
  return { root, install: memoize(install) };
}

/** Installs the packages of a folder, or else copies the files that they would have from this tree, which must be built. */
export function selectOurs(packages: string | undefined, folder: string, version = ''): Product {
  const install = async (role: Role) => {
    if (packages !== undefined) {
      const file = join(folder, `${role}.deb`);
      execFileSync('cp', [
        findPackage(packages, `pacemaker-ts${role === 'cluster' ? '' : '-remote'}_${version}`),
        file,
      ]);
      const removal = role === 'remote' ? 'dpkg --remove --force-depends pacemaker && ' : '';
      return `rm -f /usr/sbin/crm /var/lib/man-db/auto-update; ${removal}dpkg --install --no-triggers --force-unsafe-io ${file}`;
    }
    const { listFiles } = await import('../../../packaging/file-list.ts');
    const { stageFiles } = await import('../../../packaging/staging.ts');
    const files = await listFiles(
      { role, version: '0.0.1', date: new Date() },
      { daemons: ['/usr/lib/pacemaker'], pamRules: [] },
    );
    stageFiles(
      files.filter(({ target }) => !target.startsWith('/usr/share/')),
      join(folder, role),
    );
    return `rm -f /usr/sbin/crm; ${copyTree(join(folder, role))}`;
  };
  return { root: '/', install: memoize(install) };
}
