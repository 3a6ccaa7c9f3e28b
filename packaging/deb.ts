/** Builds the package for Debian and its relatives. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { PACEMAKER_VERSION } from '../src/core/model/version.ts';
import { DOCUMENT_FOLDER, listFiles, type PackageFile, PROGRAM_FOLDER } from './file-list.ts';
import { LIBRARIES, MINIMUM_VERSIONS, NEWEST_PACEMAKER_VERSION } from './platforms.ts';
import { type PackageOptions, stageFiles } from './staging.ts';

const DEPENDENCIES = [
  `corosync (>= ${MINIMUM_VERSIONS.corosync})`,
  `systemd (>= ${MINIMUM_VERSIONS.systemd})`,
  'dbus | dbus-system-bus',
  ...Object.values(LIBRARIES),
  // The files that our PAM rules include.
  'libpam-runtime',
  // /bin/kill, for `systemctl reload`.
  'procps',
  // The accounts, the folders, the settings in /etc/default, and the schemas that crmsh and pcs read.
  'pacemaker-common',
];

const PROVIDED = ['pacemaker', 'pacemaker-cli-utils'].flatMap(name =>
  [PACEMAKER_VERSION, NEWEST_PACEMAKER_VERSION].map(version => `${name} (= ${version})`),
);

const CONTROL = (
  { version, processor, maintainer }: PackageOptions,
  size: number,
): string => `Package: pacemaker-ts
Version: ${version}
Architecture: ${processor.deb}
Maintainer: ${maintainer}
Installed-Size: ${Math.ceil(size / 1024)}
Section: admin
Priority: optional
Depends: ${DEPENDENCIES.join(', ')}
Recommends: pacemaker-resource-agents, resource-agents, fence-agents, bzip2
Provides: ${PROVIDED.join(', ')}
Conflicts: pacemaker, pacemaker-cli-utils, pacemaker-remote
Replaces: pacemaker, pacemaker-cli-utils
Description: cluster resource manager for highly available services
 Keeps services running on one of several machines, and recovers them when a
 machine or an application fails. It takes the place of Pacemaker, with the same
 configuration, agents and command-line tools.
`;

const CHANGELOG = ({
  version,
  maintainer,
  date,
}: PackageOptions): string => `pacemaker-ts (${version}) stable; urgency=medium

  * See CHANGELOG.md in this folder.

 -- ${maintainer}  ${date.toUTCString().replace('GMT', '+0000')}
`;

const listDebianFiles = (options: PackageOptions): readonly PackageFile[] => [
  { target: `${DOCUMENT_FOLDER}/changelog.gz`, content: gzipSync(CHANGELOG(options), { level: 9 }) },
  {
    target: '/usr/share/lintian/overrides/pacemaker-ts',
    source: join(import.meta.dirname, 'lintian-overrides'),
  },
  // See deb/postinst.
  {
    target: `${PROGRAM_FOLDER}/pacemaker.service`,
    source: join(import.meta.dirname, 'systemd/pacemaker.service'),
  },
];

/** Returns the path of the package. */
export async function buildDeb(options: PackageOptions): Promise<string> {
  const { outputFolder, stagingFolder, version, compression, processor } = options;
  const root = join(stagingFolder, 'deb');
  const hostFolders = {
    daemons: ['/usr/lib/pacemaker'],
    pamRules: ['@include common-auth', '@include common-account'],
  };
  const files = [...(await listFiles(hostFolders)), ...listDebianFiles(options)];
  stageFiles(files, root);
  writeControlFiles(root, files, options);
  const path = join(outputFolder, `pacemaker-ts_${version}_${processor.deb}.deb`);
  const compressor = compression === 'fast' ? ['-Zzstd', '-z1'] : ['-Zxz'];
  execFileSync('dpkg-deb', ['--root-owner-group', ...compressor, '--build', root, path], {
    stdio: 'inherit',
  });
  return path;
}

function writeControlFiles(root: string, files: readonly PackageFile[], options: PackageOptions): void {
  const folder = join(root, 'DEBIAN');
  const writeLines = (name: string, lines: readonly string[]) =>
    writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
  const targets = files.filter(file => !('link' in file)).map(({ target }) => target);
  const isConfiguration = (target: string): boolean => target.startsWith('/etc/');
  const formatSum = (target: string): string =>
    `${hash('md5', readFileSync(join(root, target)))}  ${target.slice(1)}`;
  mkdirSync(folder);
  const size = targets.reduce((sum, target) => sum + statSync(join(root, target)).size, 0);
  writeFileSync(join(folder, 'control'), CONTROL(options, size));
  writeLines('conffiles', targets.filter(isConfiguration));
  writeLines('md5sums', targets.filter(target => !isConfiguration(target)).map(formatSum));
  const scripts = join(import.meta.dirname, 'deb');
  for (const name of readdirSync(scripts)) cpSync(join(scripts, name), join(folder, name));
}
