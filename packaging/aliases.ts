/**
 * Alias packages: empty packages with the names of Pacemaker's, which only depend on ours. Playbooks demand "the package
 * pacemaker is present", and support tools query it. A name in `Provides` satisfies neither: package managers prefer the
 * distribution's real package, and would remove ours to install it. Our package contains the files of its aliases.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ALIAS_FOLDER, ALIAS_VERSIONS } from '../src/core/model/package-aliases.ts';
import type { PackageFile } from './file-list.ts';
import { ROLES, type Role } from './roles.ts';
import type { PackageOptions } from './staging.ts';

type Format = keyof typeof ALIAS_VERSIONS;

const DAEMON_PACKAGES: Readonly<Record<Role, string>> = { cluster: 'pacemaker', remote: 'pacemaker-remote' };
const TOOL_PACKAGES: Readonly<Record<Format, string>> = { deb: 'pacemaker-cli-utils', rpm: 'pacemaker-cli' };

/** The packages of Pacemaker in whose place ours is installed. */
export const listAliases = (role: Role, format: Format): readonly string[] => [
  DAEMON_PACKAGES[role],
  TOOL_PACKAGES[format],
];

/** The packages of Pacemaker that have files of the same names as ours, in either role. */
export const listRivals = (format: Format): readonly string[] => [
  ...Object.values(DAEMON_PACKAGES),
  TOOL_PACKAGES[format],
];

const describeAlias = (role: Role): string =>
  `Lets playbooks and support tools find ${ROLES[role].name} under this name.`;

/** The aliases, and the settings with which `apt install pacemaker` installs the alias. */
export function buildDebAliases({ role, maintainer, stagingFolder }: PackageOptions): readonly PackageFile[] {
  const owner = ROLES[role].name;
  const aliases = listAliases(role, 'deb').map(name => {
    const folder = mkdtempSync(join(stagingFolder, 'alias-'));
    mkdirSync(join(folder, 'root/DEBIAN'), { recursive: true });
    writeFileSync(
      join(folder, 'root/DEBIAN/control'),
      `Package: ${name}
Version: ${ALIAS_VERSIONS.deb}
Architecture: all
Maintainer: ${maintainer}
Section: admin
Priority: optional
Depends: ${owner}
Description: empty package that depends on ${owner}
 ${describeAlias(role)}
`,
    );
    const source = join(folder, `${name}.deb`);
    execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '--build', join(folder, 'root'), source]);
    return { source, target: `${ALIAS_FOLDER}/${name}.deb` };
  });
  const sources = `// Makes the empty packages of ${owner} known to apt.
APT::Sources::With { ${aliases.map(({ target }) => `"${target}";`).join(' ')} };
`;
  const preferences = `Explanation: These empty packages only depend on ${owner}.
Package: ${listAliases(role, 'deb').join(' ')}
Pin: version ${ALIAS_VERSIONS.deb}
Pin-Priority: 500

Explanation: The distribution's packages would remove ${owner}. "crm cluster adopt pacemaker" changes back to them.
Package: ${listRivals('deb').join(' ')}
Pin: version *
Pin-Priority: -1
`;
  return [
    ...aliases,
    { target: `${ALIAS_FOLDER}/apt.conf`, content: sources },
    { target: `${ALIAS_FOLDER}/apt-preferences`, content: preferences },
    // Links, because dpkg would keep files in /etc after the removal of the package.
    { target: `/etc/apt/apt.conf.d/50${owner}`, link: `${ALIAS_FOLDER}/apt.conf` },
    { target: `/etc/apt/preferences.d/${owner}`, link: `${ALIAS_FOLDER}/apt-preferences` },
  ];
}

/** `build` returns the path of the package of a specification. */
export function buildRpmAliases(
  role: Role,
  build: (specification: string) => string,
): readonly PackageFile[] {
  const [epoch, version, release] = ALIAS_VERSIONS.rpm.split(/[:-]/);
  return listAliases(role, 'rpm').map(name => ({
    target: `${ALIAS_FOLDER}/${name}.rpm`,
    source: build(`Name: ${name}
Epoch: ${epoch}
Version: ${version}
Release: ${release}
Summary: Empty package that depends on ${ROLES[role].name}
License: GPL-2.0-or-later
BuildArch: noarch
Requires: ${ROLES[role].name}

%description
${describeAlias(role)}

%files
`),
  }));
}
