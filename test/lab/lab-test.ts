import { copyFileSync, globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { buildPackage, findObstacle, Hosts } from './hosts.ts';
import { findMissingFile } from './hosts-root.ts';

interface Settings {
  readonly timeoutMs?: number;
  /** A further reason to skip the test. */
  readonly obstacle?: string | undefined;
}

/** Declares a test on new hosts, which must have the needed files. After a failure, it keeps their logs. */
export function testOnHosts(
  title: string,
  count: number,
  body: (hosts: Hosts, context: TestContext) => Promise<void>,
  neededFiles: readonly string[] = [],
  { timeoutMs = 3_600_000, obstacle }: Settings = {},
): void {
  const skip = findObstacle() ?? obstacle ?? findMissingFile(neededFiles) ?? false;
  test(title, { skip, timeout: timeoutMs }, async context => {
    const hosts = await Hosts.start(count);
    // A subtest that fails throws no error in the body.
    context.afterEach(subtest => {
      if (subtest.error) context.diagnostic(hosts.saveLogs());
    });
    try {
      await body(hosts, context);
    } catch (error) {
      context.diagnostic(hosts.saveLogs());
      throw error;
    } finally {
      await hosts.stop();
    }
  });
}

/** A package in the folder that the environment variable `PACEMAKER_PACKAGES` names. Tests use it, and build none. */
export function findBuiltPackage(name: string, format = 'deb'): string | undefined {
  const folder = process.env.PACEMAKER_PACKAGES;
  if (!folder) return undefined;

  // The folder can still have the package of the release before.
  const files = globSync(join(folder, `${name}[_-][0-9]*.${format}`));
  return files.sort(new Intl.Collator('en', { numeric: true }).compare).at(-1);
}

/** Builds the package of this tree. Returns its path on the hosts. */
export function buildPresentPackage(hosts: Hosts, format: 'deb' | 'rpm' = 'deb'): string {
  const file = findBuiltPackage('pacemaker-ts', format);
  return file ? sharePackage(hosts, file) : buildPackage(hosts.sharedFolder, manifest.version, format);
}

export function sharePackage(hosts: Hosts, file: string): string {
  const path = join(hosts.sharedFolder, basename(file));
  copyFileSync(file, path);
  return path;
}
