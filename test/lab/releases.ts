/** The released commits, taken from git and built by their own scripts. They are kept in `packages/releases/`. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, linkSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { HOST_PATH } from '../support/hosts/host-path.ts';

const PROJECT = join(import.meta.dirname, '..', '..');

export interface Release {
  readonly version: string;
  readonly commit: string;
}

/** The release before. Each live test of an upgrade begins with it. */
export const PREVIOUS: Release = { version: '0.9.0', commit: '5ab6c977' };
/** The package refuses a running cluster with this one. */
export const TOO_OLD: Release = { version: '0.8.0', commit: 'efd8cef2' };

/** Returns the folder of the release, with its bundles. It has its own libraries and its own Node.js, as it was released. */
export function buildRelease({ commit }: Release): string {
  const folder = join(PROJECT, 'packages', 'releases', commit);
  const stamp = join(folder, 'dist', 'complete');
  if (existsSync(stamp)) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const archive = execFileSync('git', ['archive', commit], { cwd: PROJECT, maxBuffer: 1024 ** 3 });
  // Biome refuses to check a project that contains a second configuration.
  execFileSync('tar', ['-x', '--exclude=biome.json'], { cwd: folder, input: archive });
  execFileSync('sh', ['scripts/setup'], { cwd: folder, env: { ...process.env, PATH: HOST_PATH } });
  execFileSync('sh', ['scripts/build'], { cwd: folder });
  writeFileSync(stamp, '');
  return folder;
}

/** Returns the path of the package. Its name differs from that of this tree's package, which has the same version until the next release. */
export function buildReleasedPackage({ version, commit }: Release, format: 'deb' | 'rpm' = 'deb'): string {
  const folder = buildRelease({ version, commit });
  const find = () => globSync(join(folder, `packages/pacemaker-ts?${version}*.${format}`))[0];
  if (find() === undefined)
    execFileSync(
      join(folder, 'node_modules/node/bin/node'),
      ['packaging/package.ts', '--fast', '--format', format],
      { cwd: folder },
    );
  const path = join(folder, `released-${basename(find())}`);
  if (!existsSync(path)) linkSync(find(), path);
  return path;
}
