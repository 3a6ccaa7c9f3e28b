import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { buildPackage, findObstacle, Hosts } from './hosts.ts';

/** Declares a test on new hosts. After a failure, it keeps their logs. */
export function testOnHosts(
  title: string,
  count: number,
  body: (hosts: Hosts, context: TestContext) => Promise<void>,
): void {
  test(title, { skip: findObstacle() ?? false, timeout: 2_400_000 }, async context => {
    const hosts = await Hosts.start(count);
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

let presentPackage: string | undefined;

/** A package in the folder that the environment variable `PACEMAKER_PACKAGES` names. Tests use it, and build none. */
export function findBuiltPackage(name: string): string | undefined {
  const folder = process.env.PACEMAKER_PACKAGES;
  if (folder === undefined) return undefined;
  const file = readdirSync(folder).find(entry => entry.startsWith(`${name}_`) && entry.endsWith('.deb'));
  return file && join(folder, file);
}

/** Builds the package of this tree once for all tests of a file. Returns its path on the hosts. */
export function buildPresentPackage(hosts: Hosts): string {
  presentPackage ??= findBuiltPackage('pacemaker-ts');
  if (presentPackage === undefined) {
    const folder = mkdtempSync(join(tmpdir(), 'package-'));
    process.once('exit', () => rmSync(folder, { recursive: true }));
    presentPackage = buildPackage(folder, manifest.version);
  }
  return sharePackage(hosts, presentPackage);
}

export function sharePackage(hosts: Hosts, file: string): string {
  const path = join(hosts.sharedFolder, basename(file));
  copyFileSync(file, path);
  return path;
}
