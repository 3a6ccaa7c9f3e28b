/** Builds the package for Fedora, RHEL, SUSE and their relatives. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACEMAKER_VERSION } from '../src/core/model/version.ts';
import { listFiles } from './file-list.ts';
import { type PackageOptions, stageFiles } from './staging.ts';

const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'x86_64', arm64: 'aarch64' };

const SPECIFICATION = (version: string, root: string, files: readonly string[]): string => `Name: pacemaker-ts
Version: ${version}
Release: 1
Summary: Cluster resource manager for highly available services
License: GPL-2.0-or-later
# The files are finished: no search for dependencies, no changes.
AutoReqProv: no
%global __os_install_post %{nil}
%global debug_package %{nil}
Requires: corosync >= 3, corosynclib
Requires(pre): shadow-utils
Recommends: pacemaker-schemas, resource-agents, fence-agents-all, bzip2
Provides: pacemaker = ${PACEMAKER_VERSION}, pacemaker-cli = ${PACEMAKER_VERSION}
Conflicts: pacemaker, pacemaker-cli, pacemaker-remote

%description
Keeps services running on one of several machines, and recovers them when a
machine or an application fails. It takes the place of Pacemaker, with the same
configuration, agents and command-line tools.

%install
cp -a ${root}/. %{buildroot}/

%pre
getent group haclient >/dev/null || groupadd -r haclient
getent passwd hacluster >/dev/null ||
  useradd -r -g haclient -d /var/lib/pacemaker -s /sbin/nologin hacluster

%post
systemctl daemon-reload || :
# After an upgrade, the new programs take over from the running ones. Services are not touched.
if systemctl --quiet is-active pacemaker.service; then systemctl reload pacemaker.service || :; fi

%preun
if [ $1 = 0 ]; then systemctl disable --now pacemaker.service pacemaker-execd.service || :; fi

%postun
systemctl daemon-reload || :

%files
%defattr(-,root,root)
${files.map(file => `${file.startsWith('/etc/') ? '%config(noreplace) ' : ''}"${file}"\n`).join('')}`;

/** Returns the path of the package. */
export async function buildRpm({
  outputFolder,
  stagingFolder,
  version,
  compression,
}: PackageOptions): Promise<string> {
  const root = join(stagingFolder, 'rpm-root');
  const files = await listFiles({
    systemdUnits: '/usr/lib/systemd/system',
    daemons: '/usr/libexec/pacemaker',
    settingsFile: '/etc/sysconfig/pacemaker',
    pamRules: ['auth include system-auth', 'account include system-auth'],
  });
  stageFiles(files, root);
  const specification = join(stagingFolder, 'pacemaker-ts.spec');
  const targets = files.map(({ target }) => target);
  writeFileSync(specification, SPECIFICATION(version, root, targets));
  const buildFolder = join(stagingFolder, 'rpmbuild');
  mkdirSync(buildFolder);
  const settings = {
    _topdir: buildFolder,
    _rpmdir: outputFolder,
    _build_name_fmt: '%{NAME}-%{VERSION}-%{RELEASE}.%{ARCH}.rpm',
    _binary_payload: compression === 'fast' ? 'w1.gzdio' : 'w6.xzdio',
  };
  const definitions = Object.entries(settings).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  execFileSync('rpmbuild', ['-bb', '--quiet', '--nodeps', ...definitions, specification], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return join(outputFolder, `pacemaker-ts-${version}-1.${ARCHITECTURES[process.arch] ?? process.arch}.rpm`);
}
