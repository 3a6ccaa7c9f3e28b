/** The system of which each lab host gets a copy: that of this machine, or the one in `LAB_ROOT`. */
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';

/** The path on this machine of a file that a new host has. */
export const locateInRoot = (path: string): string => join(process.env.LAB_ROOT ?? '/', path);

export const isInRoot = (path: string): boolean => existsSync(locateInRoot(path));

/** Returns the reason to skip a test that needs these files on its hosts, if one is missing. */
export function findMissingFile(paths: readonly string[]): string | undefined {
  const missing = paths.find(path => !isInRoot(path));
  return missing && `${missing} is not installed`;
}

/** The major version of the distribution's database. Without one, its tests are skipped, so any number serves. */
export const POSTGRESQL_VERSION: string =
  globSync('*', { cwd: locateInRoot('/etc/postgresql') }).sort()[0] ?? '15';
