/** Debian's own packages, for lab hosts, which have no network. */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';

/** For the hosts' release, which `LAB_ROOT` can choose. */
function runApt(words: readonly string[], folder: string): string {
  const root = process.env.LAB_ROOT;
  const otherRelease = root ? [`Dir=${root}`, 'Dir::Cache::pkgcache=', 'Dir::Cache::srcpkgcache='] : [];
  const options = ['APT::Sandbox::User=root', ...otherRelease].flatMap(option => ['-o', option]);
  return execFileSync('apt-get', ['-qq', ...options, ...words], {
    cwd: folder,
    stdio: 'pipe',
    encoding: 'utf8',
  });
}

const findFile = (name: string, folder: string): string => globSync(join(folder, `${name}_*.deb`))[0];

/** Returns the path of the package. */
export function downloadPackage(name: string, folder: string): string {
  runApt(['download', name], folder);
  return findFile(name, folder);
}

/** Also downloads the dependencies that the hosts lack. Returns all paths. */
export function downloadWithDependencies(names: readonly string[], folder: string): readonly string[] {
  const plan = runApt(['install', '--simulate', '--reinstall', '--no-install-recommends', ...names], folder);
  const all = plan.match(/(?<=^Inst )\S+/gm) ?? [];
  runApt(['download', ...all], folder);
  return all.map(name => findFile(name, folder));
}
