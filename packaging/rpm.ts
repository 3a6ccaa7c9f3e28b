/** Builds one package for RHEL, SUSE and their relatives. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ALIAS_VERSIONS } from '../src/core/model/package-aliases.ts';
import { PACEMAKER_VERSION } from '../src/core/model/version.ts';
import { buildRpmAliases, listAliases, listRivals } from './aliases.ts';
import { listBundledProvides } from './bundled-software.ts';
import { documentFolderOf, listFiles, listLibraries, PROGRAM_FOLDER } from './file-list.ts';
import { LIBRARIES, MINIMUM_VERSIONS, NEWEST_PACEMAKER_VERSION, REMOTE_LIBRARIES } from './platforms.ts';
import { ROLES, type Role } from './roles.ts';
import { type PackageOptions, stageFiles } from './staging.ts';

/** Names of libraries and files instead of packages, wherever the distributions name their packages differently. */
const REQUIREMENTS = [
  `corosync >= ${MINIMUM_VERSIONS.corosync}`,
  `systemd >= ${MINIMUM_VERSIONS.systemd}`,
  `glibc >= ${MINIMUM_VERSIONS.glibc}`,
  '(dbus or dbus-1 or dbus-broker)',
  ...Object.keys(LIBRARIES).map(name => `${name}()(64bit)`),
  '/usr/bin/setsid',
  'logrotate',
  // pcs and crmsh read the schemas.
  'pacemaker-schemas',
];

/** The pcs of RHEL requires pcmk-cluster-manager. */
const formatProvided = (role: Role): string =>
  [...listAliases(role, 'rpm'), 'pcmk-cluster-manager']
    .flatMap(name => [name, `${name}%{?_isa}`])
    .flatMap(name => [PACEMAKER_VERSION, NEWEST_PACEMAKER_VERSION].map(version => `${name} = ${version}`))
    .concat('user(hacluster)', 'group(haclient)')
    .join(', ');

/** For each host that runs agents. `reset-connections` needs nftables and `ss`, whose package SUSE calls iproute2. */
const RECOMMENDATIONS = 'resource-agents, nftables, (iproute or iproute2)';

const RELATIONS: Readonly<Record<Role, string>> = {
  // The booth of SUSE requires pacemaker-ticket-support.
  cluster: `Requires: ${REQUIREMENTS.join(', ')}
Requires(post): sed, pam
Recommends: ${RECOMMENDATIONS}, (fence-agents-all or fence-agents), bzip2
Provides: ${formatProvided('cluster')}, pacemaker-ticket-support = 2.0`,
  remote: `Requires: glibc >= ${MINIMUM_VERSIONS.glibc}, ${Object.keys(REMOTE_LIBRARIES)
    .map(name => `${name}()(64bit)`)
    .join(', ')}, logrotate
Recommends: ${RECOMMENDATIONS}
Provides: ${formatProvided('remote')}`,
};

/** Every version before that of the aliases. */
const CONFLICTS = listRivals('rpm')
  .map(name => `${name} < ${ALIAS_VERSIONS.rpm}`)
  .join(', ');

/** As in Pacemaker's packages. pcs expects them before the first start of the cluster. */
const DATA_FOLDERS = {
  '/etc/pacemaker': '750,root,haclient',
  '/var/lib/pacemaker': '750,hacluster,haclient',
  '/var/lib/pacemaker/blackbox': '750,hacluster,haclient',
  '/var/lib/pacemaker/cores': '750,hacluster,haclient',
  '/var/lib/pacemaker/cib': '750,hacluster,haclient',
  '/var/lib/pacemaker/pengine': '750,hacluster,haclient',
  '/var/log/pacemaker': '770,hacluster,haclient',
  '/var/log/pacemaker/bundles': '770,hacluster,haclient',
};

const CREATE_ACCOUNT = `# The numbers are those of Pacemaker's packages, so that they are the same on all nodes.
getent group haclient >/dev/null || groupadd -r -g 189 haclient || groupadd -r haclient
account='-r -g haclient -d /var/lib/pacemaker -s /sbin/nologin hacluster'
getent passwd hacluster >/dev/null || useradd -u 189 $account || useradd $account`;

const LINK_SHELL = `${PROGRAM_FOLDER}/scripts/link-shell`;

const SELINUX_MODULE = `${PROGRAM_FOLDER}/scripts/selinux-module`;

/** Later in the same transaction, the policy may have been installed, or our package for the other role removed. */
const RESTORE_MODULE = `${SELINUX_MODULE} install || :`;

/** Only a start of the unit starts its timer, and an upgrade has none. */
const startCheckTimer = (unit: string): string =>
  `if [ -d /run/systemd/system ] && systemctl --quiet is-active ${unit}; then systemctl restart pacemaker-check.timer || :; fi`;
const RELOAD_UNITS = 'if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi';

/** In a subshell, because the script exits. */
const CHECK_RUNNING_RELEASE = `(\n${readFileSync(join(import.meta.dirname, 'deb/preinst'), 'utf8')}) || exit 1`;

const CLUSTER_SCRIPTS = `%pre
${CHECK_RUNNING_RELEASE}
${CREATE_ACCOUNT}
# The removal of Pacemaker's package, later in the same transaction, disables the unit.
if [ -L /etc/systemd/system/multi-user.target.wants/pacemaker.service ]; then touch /run/pacemaker-was-enabled; fi

%post
${LINK_SHELL} create
# SUSE has other files to include than RHEL.
if [ ! -e /etc/pam.d/password-auth ] && [ -e /etc/pam.d/common-auth ]; then
  sed -i -E 's/^(auth|account) include (password|system)-auth$/\\1 include common-\\1/' /etc/pam.d/pacemaker-web
fi
# With wrong labels, a reload would move pacemakerd to a domain that sbd cannot reach.
has_labels=true
${SELINUX_MODULE} install || has_labels=false
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  # After an upgrade, the new programs take over from the running ones. Services are not touched.
  if [ $1 -gt 1 ] && $has_labels; then ${PROGRAM_FOLDER}/scripts/service-control upgraded || :; fi
  ${startCheckTimer('pacemaker.service')}
  systemctl try-restart pacemaker-web.service || :
fi

%posttrans
${RESTORE_MODULE}
if [ -e /run/pacemaker-was-enabled ]; then
  # systemctl refuses to enable a unit that is masked, as it is during "crm cluster adopt".
  mkdir -p /etc/systemd/system/multi-user.target.wants
  ln -sf /usr/lib/systemd/system/pacemaker.service /etc/systemd/system/multi-user.target.wants/
  unlink /run/pacemaker-was-enabled
fi

%preun
if [ $1 = 0 ]; then
  systemctl disable --now pacemaker.service pacemaker-execd.service pacemaker-web.service pacemaker-login.socket || :
  ${LINK_SHELL} delete
  ${SELINUX_MODULE} remove || :
fi

%postun
${RELOAD_UNITS}`;

/** A restart would stop the resources of the node. So the running daemon continues after an upgrade. */
const REMOTE_SCRIPTS = `%pre
${CREATE_ACCOUNT}

%post
${LINK_SHELL} create
${SELINUX_MODULE} install || :
${RELOAD_UNITS}
${startCheckTimer('pacemaker_remote.service')}

%posttrans
${RESTORE_MODULE}

%preun
if [ $1 = 0 ] && [ -d /run/systemd/system ]; then systemctl disable --now pacemaker_remote.service || :; fi
if [ $1 = 0 ]; then
  ${LINK_SHELL} delete
  ${SELINUX_MODULE} remove || :
fi

%postun
${RELOAD_UNITS}`;

const SPECIFICATION = (
  { role, version, maintainer, date }: PackageOptions,
  root: string,
  files: readonly string[],
): string => `Name: ${ROLES[role].name}
Version: ${version}
Release: 1
Summary: ${ROLES[role].summary.replace(/^./, letter => letter.toUpperCase())}
License: GPL-2.0-or-later
Group: Productivity/Clustering/HA
Packager: ${maintainer}
# The files are finished: no search for dependencies, no changes.
AutoReqProv: no
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
${RELATIONS[role]}
Provides: ${listBundledProvides(listLibraries(role)).join(', ')}
Requires(pre): /usr/sbin/groupadd, /usr/sbin/useradd, coreutils
Conflicts: ${CONFLICTS}

%description
${ROLES[role].description.join('\n')}

%install
cp -a ${root}/. %{buildroot}/
cd %{buildroot} && mkdir -p .${Object.keys(DATA_FOLDERS).join(' .')}

${role === 'cluster' ? CLUSTER_SCRIPTS : REMOTE_SCRIPTS}

%triggerpostun -- crmsh
${LINK_SHELL} create

%files
%defattr(-,root,root)
${formatFileList(files)}

%changelog
* ${date.toDateString()} ${maintainer} - ${version}-1
- See CHANGELOG.md in ${documentFolderOf(role)}.
`;

function formatFileList(files: readonly string[]): string {
  const folders = new Set(files.map(dirname));
  // A set also iterates over the elements that are added meanwhile.
  for (const folder of folders) folders.add(dirname(folder));
  return [
    ...Object.entries(DATA_FOLDERS).map(([folder, attributes]) => `%dir %attr(${attributes}) ${folder}`),
    ...[...folders].filter(folder => folder.includes('/pacemaker')).map(folder => `%dir "${folder}"`),
    ...files.map(file => `${classifyFile(file)}"${file}"`),
  ].join('\n');
}

function classifyFile(file: string): string {
  if (file.startsWith('/etc/')) return '%config(noreplace) ';
  return /\/(?:copyright|LICENSE|third-party-licenses)$/.test(file) ? '%license ' : '';
}

/** Returns the path of the package. */
export async function buildRpm(options: PackageOptions): Promise<string> {
  const { role, outputFolder, stagingFolder } = options;
  const root = join(stagingFolder, 'rpm-root');
  const hostFolders = {
    // Some releases of SUSE use the second.
    daemons: ['/usr/libexec/pacemaker', '/usr/lib/pacemaker'],
    settingsFile: '/etc/sysconfig/pacemaker',
    // RHEL's rules for logins over the network.
    pamRules: ['auth include password-auth', 'account include password-auth'],
  };
  const files = [
    ...(await listFiles(options, hostFolders)),
    ...buildRpmAliases(role, specification => runRpmbuild(specification, stagingFolder, options)),
  ];
  stageFiles(files, root);
  const targets = files.map(({ target }) => target);
  return runRpmbuild(SPECIFICATION(options, root, targets), outputFolder, options);
}

/** Returns the path of the package, which is in `folder`. */
function runRpmbuild(
  specification: string,
  folder: string,
  { stagingFolder, compression, processor }: PackageOptions,
): string {
  const buildFolder = mkdtempSync(join(stagingFolder, 'rpmbuild-'));
  const file = join(buildFolder, 'package.spec');
  writeFileSync(file, specification);
  const settings = {
    _topdir: buildFolder,
    _rpmdir: folder,
    _buildhost: 'localhost',
    use_source_date_epoch_as_buildtime: 1,
    clamp_mtime_to_source_date_epoch: 1,
    _build_name_fmt: '%%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm',
    _binary_payload: compression === 'fast' ? 'w1.zstdio' : 'w6.xzdio',
  };
  const definitions = Object.entries(settings).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  const words = ['-bb', '--nodeps', '--target', `${processor.rpm}-linux`, ...definitions, file];
  const environment = { ...process.env, LC_ALL: 'C' };
  const output = execFileSync('rpmbuild', words, { encoding: 'utf8', env: environment, stdio: 'pipe' });
  const path = /^Wrote: (.*)$/m.exec(output)?.[1];
  if (path === undefined) throw new Error(`rpmbuild has written no package:\n${output}`);
  return path;
}
