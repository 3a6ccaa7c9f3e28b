/** Builds the package for Debian and its relatives. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ALIAS_VERSIONS } from '../src/core/model/package-aliases.ts';
import { PACEMAKER_VERSION } from '../src/core/model/version.ts';
import { buildDebAliases, listAliases, listRivals } from './aliases.ts';
import { documentFolderOf, listFiles, type PackageFile, PROGRAM_FOLDER } from './file-list.ts';
import { LIBRARIES, MINIMUM_VERSIONS, NEWEST_PACEMAKER_VERSION, REMOTE_LIBRARIES } from './platforms.ts';
import { ROLES, type Role } from './roles.ts';
import { type PackageOptions, stageFiles } from './staging.ts';

const DEPENDENCIES = [
  `corosync (>= ${MINIMUM_VERSIONS.corosync})`,
  `systemd (>= ${MINIMUM_VERSIONS.systemd})`,
  'dbus | dbus-system-bus',
  ...Object.values(LIBRARIES),
  // The files that our PAM rules include.
  'libpam-runtime',
  // ps, pidof and pgrep, which agents and the shell call.
  'procps',
  // The accounts, the folders, the settings in /etc/default, and the schemas that crmsh and pcs read.
  'pacemaker-common',
];

const formatProvided = (names: readonly string[]): string =>
  names
    .flatMap(name => [PACEMAKER_VERSION, NEWEST_PACEMAKER_VERSION].map(version => `${name} (= ${version})`))
    .join(', ');

/** Every version but that of the aliases. */
const CONFLICTS = listRivals('deb')
  .flatMap(name => ['<<', '>>'].map(relation => `${name} (${relation} ${ALIAS_VERSIONS.deb})`))
  .join(', ');

/** For each host that runs agents. */
const RECOMMENDATIONS = [
  'pacemaker-resource-agents',
  // Ubuntu has the agents in two packages, and none with Debian's name.
  'resource-agents | resource-agents-base',
  'resource-agents | resource-agents-extra',
  // `ss` and `nft`, for `reset-connections`.
  'iproute2',
  'nftables',
  'logrotate',
];

/**
 * On Debian 13, `fence-agents` installs a package for each agent, with the libraries of all clouds. So only the agent for IPMI is
 * recommended there. The alternative serves Debian 12, and keeps `apt autoremove` from deleting the agents of an existing cluster.
 */
const FENCE_AGENTS = 'fence-agents-ipmilan | fence-agents';

/**
 * Node.js does not start without it, and a lean host can lack it. With `Depends` alone, `dpkg -i` would replace the programs of a
 * running node before it reports that.
 */
const PRE_DEPENDS = `Pre-Depends: ${LIBRARIES['libatomic.so.1']}`;

const RELATIONS: Readonly<Record<Role, string>> = {
  cluster: `${PRE_DEPENDS}
Depends: ${DEPENDENCIES.join(', ')}
Recommends: ${RECOMMENDATIONS.join(', ')}, ${FENCE_AGENTS}, bzip2
Provides: ${formatProvided(listAliases('cluster', 'deb'))}
Conflicts: ${CONFLICTS}
Replaces: ${listAliases('cluster', 'deb').join(', ')}`,
  // Without systemd, because the image of a container has none. `Provides` is last: dpkg reads the fields in their order, and
  // refuses the package unless it has already decided to remove Debian's pacemaker.
  remote: `${PRE_DEPENDS}
Depends: ${Object.values(REMOTE_LIBRARIES).join(', ')}, pacemaker-common
Recommends: ${RECOMMENDATIONS.join(', ')}
Conflicts: ${CONFLICTS}
Replaces: ${listRivals('deb').join(', ')}
Provides: ${formatProvided(listAliases('remote', 'deb'))}`,
};

/** Relative to this file. */
const SOURCES: Readonly<
  Record<Role, { readonly unit: string; readonly scripts: string; readonly overrides: string }>
> = {
  cluster: { unit: 'systemd/pacemaker.service', scripts: 'deb', overrides: 'lintian-overrides' },
  remote: {
    unit: 'remote/pacemaker_remote.service',
    scripts: 'remote/deb',
    overrides: 'remote/lintian-overrides',
  },
};

const CONTROL = (
  { role, version, processor, maintainer }: PackageOptions,
  size: number,
): string => `Package: ${ROLES[role].name}
Version: ${version}
Architecture: ${processor.deb}
Maintainer: ${maintainer}
Installed-Size: ${Math.ceil(size / 1024)}
Section: admin
Priority: optional
${RELATIONS[role]}
Description: ${[ROLES[role].summary, ...ROLES[role].description].join('\n ')}
`;

const CHANGELOG = ({
  role,
  version,
  maintainer,
  date,
}: PackageOptions): string => `${ROLES[role].name} (${version}) stable; urgency=medium

  * See CHANGELOG.md in this folder.

 -- ${maintainer}  ${date.toUTCString().replace('GMT', '+0000')}
`;

const listDebianFiles = (options: PackageOptions): readonly PackageFile[] => [
  {
    target: `${documentFolderOf(options.role)}/changelog.gz`,
    content: gzipSync(CHANGELOG(options), { level: 9 }),
  },
  {
    target: `/usr/share/lintian/overrides/${ROLES[options.role].name}`,
    source: join(import.meta.dirname, SOURCES[options.role].overrides),
  },
  ...buildDebAliases(options),
  {
    target: `${PROGRAM_FOLDER}/scripts/keep-agents`,
    source: join(import.meta.dirname, 'keep-agents'),
    mode: 0o755,
  },
  // See deb/postinst.
  {
    target: `${PROGRAM_FOLDER}/${basename(SOURCES[options.role].unit)}`,
    source: join(import.meta.dirname, SOURCES[options.role].unit),
  },
];

/** Returns the path of the package. */
export async function buildDeb(options: PackageOptions): Promise<string> {
  const { role, outputFolder, stagingFolder, version, compression, processor } = options;
  const root = join(stagingFolder, 'deb');
  const hostFolders = {
    daemons: ['/usr/lib/pacemaker'],
    pamRules: ['@include common-auth', '@include common-account'],
  };
  const files = [...(await listFiles(options, hostFolders)), ...listDebianFiles(options)];
  stageFiles(files, root);
  writeControlFiles(root, files, options);
  const path = join(outputFolder, `${ROLES[role].name}_${version}_${processor.deb}.deb`);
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
  if (targets.some(isConfiguration)) writeLines('conffiles', targets.filter(isConfiguration));
  writeLines('md5sums', targets.filter(target => !isConfiguration(target)).map(formatSum));
  const scripts = join(import.meta.dirname, SOURCES[options.role].scripts);
  const copies = readdirSync(scripts).map(name => ({
    source: join(scripts, name),
    target: name,
    mode: name === 'triggers' ? 0o644 : 0o755,
  }));
  stageFiles(copies, folder);
}
