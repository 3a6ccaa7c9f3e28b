/** The released commits, taken from git and built by their own scripts. They are kept in `packages/releases/`. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, linkSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const PROJECT = join(import.meta.dirname, '..', '..');

/** The first has only the local bus. A running cluster of 0.4.0 or later can be upgraded. */
export const RELEASES = {
  first: 'f0cb519',
  '0.1.0': '97dc9e3',
  '0.2.0': '19510635',
  '0.3.0': '046eacae',
  '0.4.0': 'c8cba41c',
  '0.5.0': '5eadc349',
  '0.6.0': '810fda9e',
  '0.7.0': '653a6678',
} as const;

/** Returns the folder of the release, with its bundles. It uses the installed dependencies of the project. */
export function buildRelease(commit: string): string {
  const folder = join(PROJECT, 'packages', 'releases', commit);
  const stamp = join(folder, 'dist', 'complete');
  if (existsSync(stamp)) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const archive = execFileSync('git', ['archive', commit], { cwd: PROJECT, maxBuffer: 1024 ** 3 });
  // Biome refuses to check a project that contains a second configuration.
  execFileSync('tar', ['-x', '--exclude=biome.json'], { cwd: folder, input: archive });
  symlinkSync(join(PROJECT, 'node_modules'), join(folder, 'node_modules'));
  execFileSync('sh', ['scripts/build'], { cwd: folder });
  writeFileSync(stamp, '');
  return folder;
}

/** Returns the path of the package. Its name differs from that of this tree's package, which has the same version until the next release. */
export function buildReleasedPackage(
  version: Exclude<keyof typeof RELEASES, 'first'>,
  format: 'deb' | 'rpm' = 'deb',
): string {
  const folder = buildRelease(RELEASES[version]);
  const find = () => globSync(join(folder, `packages/pacemaker-ts?${version}*.${format}`))[0];
  if (find() === undefined)
    execFileSync(process.execPath, ['packaging/package.ts', '--fast', '--format', format], { cwd: folder });
  const path = join(folder, `released-${basename(find())}`);
  if (!existsSync(path)) linkSync(find(), path);
  return path;
}
