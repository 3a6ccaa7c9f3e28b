/** Debian's own packages, for lab hosts, which have no network. */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';

/** Downloads a package of the hosts' release, which `LAB_ROOT` can choose. Returns its path. */
export function downloadPackage(name: string, folder: string): string {
  const root = process.env.LAB_ROOT;
  const otherRelease = root ? [`Dir=${root}`, 'Dir::Cache::pkgcache=', 'Dir::Cache::srcpkgcache='] : [];
  const options = ['APT::Sandbox::User=root', ...otherRelease].flatMap(option => ['-o', option]);
  execFileSync('apt-get', ['-qq', ...options, 'download', name], { cwd: folder, stdio: 'pipe' });
  return globSync(join(folder, `${name}_*.deb`))[0];
}
