/**
 * Builds packages for servers into `packages/`. Options: `--format deb|rpm|tar` (several; default: deb), `--role remote` for
 * remote nodes, `--fast` compresses less, `--output FOLDER`, and `--version VERSION` in place of the version in package.json. `DEBFULLNAME` and
 * `DEBEMAIL` name the maintainer, and `SOURCE_DATE_EPOCH` the time of all files (default: that of the commit).
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildDeb } from './deb.ts';
import { findProcessor } from './platforms.ts';
import { buildRpm } from './rpm.ts';
import type { PackageOptions } from './staging.ts';
import { buildTarball } from './tarball.ts';

const ROOT = join(import.meta.dirname, '..');
const BUILDERS = [
  { format: 'deb', run: buildDeb },
  { format: 'rpm', run: buildRpm },
  { format: 'tar', run: buildTarball },
];
const MEBIBYTE = 1024 * 1024;

/** In seconds. Outside a clone, it is the present time. */
function findSourceTime(): number {
  const text =
    process.env.SOURCE_DATE_EPOCH ||
    spawnSync('git', ['log', '-1', '--no-show-signature', '--format=%ct'], {
      cwd: ROOT,
      encoding: 'utf8',
    }).stdout?.trim();
  if (!text) return Math.floor(Date.now() / 1000);
  if (!/^\d{1,10}$/.test(text)) throw new Error(`SOURCE_DATE_EPOCH=${text}: expected seconds since 1970`);
  return Number(text);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      fast: { type: 'boolean' },
      version: { type: 'string' },
      role: { type: 'string', default: 'cluster' },
      output: { type: 'string' },
      format: { type: 'string', multiple: true },
    },
  });
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    readonly version: string;
  };
  const formats = values.format ?? ['deb'];
  const unknown = formats.find(name => !BUILDERS.some(({ format }) => format === name));
  if (unknown !== undefined) throw new Error(`unknown format ${unknown}: use deb, rpm or tar`);
  const { role } = values;
  if (role !== 'cluster' && role !== 'remote') throw new Error(`unknown role ${role}: use cluster or remote`);
  const processor = findProcessor();
  const { DEBFULLNAME = 'pacemaker-ts contributors', DEBEMAIL = 'pacemaker-ts@localhost' } = process.env;
  // The folders of the package get their permissions from it.
  process.umask(0o022);
  // Two builds of one commit get the same times, also from dpkg-deb and rpmbuild.
  const seconds = findSourceTime();
  Object.assign(process.env, { SOURCE_DATE_EPOCH: String(seconds), TZ: 'UTC' });
  const stagingFolder = mkdtempSync(join(tmpdir(), 'package-'));
  const options: PackageOptions = {
    role,
    version: values.version ?? version,
    processor,
    maintainer: `${DEBFULLNAME} <${DEBEMAIL}>`,
    date: new Date(seconds * 1000),
    outputFolder: values.output ?? join(ROOT, 'packages'),
    stagingFolder,
    compression: values.fast === true ? 'fast' : 'small',
  };
  try {
    mkdirSync(options.outputFolder, { recursive: true });
    for (const build of BUILDERS.filter(({ format }) => formats.includes(format))) {
      const path = await build.run(options);
      process.stdout.write(`${path}: ${(statSync(path).size / MEBIBYTE).toFixed(1)} MiB\n`);
    }
  } finally {
    rmSync(stagingFolder, { recursive: true, force: true });
  }
}

main().catch((error: Error) => {
  process.stderr.write(`Cannot build the package: ${error.message}\n`);
  process.exitCode = 1;
});
