/** Builds an archive for systems without dpkg or rpm: its files belong into the root folder. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { listFiles } from './file-list.ts';
import { ROLES } from './roles.ts';
import { type PackageOptions, stageFiles } from './staging.ts';

/** Returns the path of the archive. */
export async function buildTarball(options: PackageOptions): Promise<string> {
  const { role, outputFolder, stagingFolder, version, date, compression } = options;
  const root = join(stagingFolder, 'tar-root');
  const folders = {
    daemons: ['/usr/lib/pacemaker'],
    settingsFile: '/etc/default/pacemaker',
    // Not every distribution has a file to include.
    pamRules: ['auth required pam_unix.so', 'account required pam_unix.so'],
  };
  stageFiles(await listFiles(options, folders), root);
  const path = join(outputFolder, `${ROLES[role].name}-${version}-linux-${process.arch}.tar.gz`);
  const compressor = compression === 'fast' ? 'gzip -1' : 'gzip -9';
  const metadata = [
    '--owner=0',
    '--group=0',
    '--numeric-owner',
    '--sort=name',
    `--mtime=${date.toISOString()}`,
  ];
  execFileSync('tar', ['-C', root, ...metadata, '-I', compressor, '-cf', path, '.'], { stdio: 'inherit' });
  return path;
}
