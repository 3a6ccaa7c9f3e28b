/** The commands of apt, dnf and zypper for `crm cluster adopt`, and the output of their trial runs. */

import { ALIAS_FOLDER, ALIAS_VERSIONS } from '../../../core/model/package-aliases.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { formatTrial } from './daemon-trial.ts';
import { allowLongRun } from './nodes.ts';

/** Names of packages. */
export interface PackageChanges {
  readonly installed: readonly string[];
  readonly removed: readonly string[];
}

interface PackageManager {
  readonly program: string;
  /** The distribution's package with Pacemaker's tools. */
  readonly tools: string;
  /** Prints the word for the distribution's package with the name `$1`, where that name alone means our alias. */
  readonly selectOriginal: string;
  /** Changes nothing, and downloads the files for the installation. The packages are `"$@"`. */
  readonly simulate: string;
  /** Puts the file of the package `$word` into the current folder, or below it. */
  readonly download: string;
  readonly install: string;
  readonly installAliases: string;
  readonly readChanges: (output: string) => PackageChanges;
}

const APT = 'apt-get -y --allow-downgrades';
/** Without the last option, dnf also removes the packages that only Pacemaker has required, such as the resource agents. */
const DNF = 'dnf -y --allowerasing --setopt=clean_requirements_on_remove=False';
const ZYPPER = 'install --force-resolution --oldpackage --allow-unsigned-rpm';
const INSTALL_RPM_ALIASES = `rpm --upgrade --replacepkgs ${ALIAS_FOLDER}/*.rpm`;

const listMatches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, name = '']) => name);

const MANAGERS: readonly PackageManager[] = [
  {
    program: 'apt-get',
    tools: 'pacemaker-cli-utils',
    selectOriginal: `apt-cache madison "$1" | awk '$3 != "${ALIAS_VERSIONS.deb}" && !/backports|Sources$/ { print $1 "=" $3; exit }'`,
    simulate: `${APT} -s install "$@" && ${APT} -qq --download-only install "$@"`,
    download: 'apt-get -qq download "$word"',
    // A repaired package can have the version of the installed one.
    install: `case " $*" in *' /'*) set -- --reinstall "$@" ;; esac; ${APT} -o Dpkg::Options::=--force-confold install "$@"`,
    installAliases: `dpkg --install ${ALIAS_FOLDER}/*.deb`,
    readChanges: output => ({
      installed: listMatches(output, /^Inst ([^\s:]+)/gm),
      removed: listMatches(output, /^(?:Remv|Purg) ([^\s:]+)/gm),
    }),
  },
  {
    program: 'dnf',
    tools: 'pacemaker-cli',
    selectOriginal: `dnf -q repoquery --latest-limit 1 --queryformat '%{name}-%{evr}\\n' "$1" | head -n 1`,
    simulate: `${DNF} --setopt=tsflags=test install "$@"`,
    // Before dnf 5, the first command is a plugin.
    download: `dnf -q download "$word" || ${DNF} -q install --downloadonly --downloaddir="$PWD" "$word"`,
    install: `${DNF} install "$@"`,
    installAliases: INSTALL_RPM_ALIASES,
    readChanges: output => ({
      installed: readDnfSections(output, '(?:Installing|Upgrading|Downgrading)'),
      removed: readDnfSections(output, 'Removing'),
    }),
  },
  {
    program: 'zypper',
    tools: 'pacemaker-cli',
    selectOriginal: `echo "$1<${ALIAS_VERSIONS.rpm}"`,
    // The first run prints its errors as text.
    simulate: `zypper --non-interactive ${ZYPPER} --download-only "$@" && zypper --non-interactive --xmlout ${ZYPPER} --dry-run "$@"`,
    download: 'zypper --non-interactive --pkg-cache-dir "$PWD" download "$word"',
    install: `zypper --non-interactive ${ZYPPER} "$@"`,
    installAliases: INSTALL_RPM_ALIASES,
    readChanges: output => ({
      installed: readZypperSections(output, '(?:install|upgrade|downgrade)'),
      removed: readZypperSections(output, 'remove'),
    }),
  },
];

/** A section has a title such as "Removing dependent packages:". Its rows begin with one blank, their further lines with more. */
const readDnfSections = (output: string, verb: string): readonly string[] =>
  listMatches(output, new RegExp(`^${verb}[a-z/ ]*:\\n((?: .*\\n)+)`, 'gm')).flatMap(rows =>
    listMatches(rows, /^ (\S+)/gm),
  );

const readZypperSections = (output: string, verb: string): readonly string[] =>
  listMatches(output, new RegExp(`<to-${verb}(?:-change-arch)?>(.*?)</to-`, 'gs')).flatMap(section =>
    listMatches(section, /<solvable type="package" name="([^"]+)"/g),
  );

/** A script that runs `command` with the first package manager that the host has. It first prints the name of that one. */
function formatForManagers(
  packages: readonly string[],
  command: (manager: PackageManager) => string,
): string {
  const branches = MANAGERS.map(
    manager => `if command -v ${manager.program} >/dev/null; then
  echo 'package manager: ${manager.program}'
  ${formatArguments(packages, manager)}
  ${command(manager)}`,
  );
  return `${branches.join('\nel')}\nelse echo 'this host has neither apt, dnf nor zypper' >&2; false\nfi`;
}

/** Sets `"$@"`. The name `pacemaker` means the distribution's package, with its tools. */
function formatArguments(packages: readonly string[], { tools, selectOriginal }: PackageManager): string {
  const needsTools = packages.includes('pacemaker') && !packages.some(word => word.includes(tools));
  const words = [...packages, ...(needsTools ? [tools] : [])].map(word =>
    word === 'pacemaker' || word === tools ? `"$(original ${word})"` : quoteForShell(word),
  );
  // Without an original, the impossible version makes the package manager fail, where the bare name would select the alias.
  return `original() { if [ -d ${ALIAS_FOLDER} ]; then ${selectOriginal} | grep . || echo "$1=none"; else echo "$1"; fi; }
  set -- ${words.join(' ')}`;
}

const formatSimulation = (packages: readonly string[]): string =>
  `export LC_ALL=C\n${formatForManagers(packages, ({ simulate }) => simulate)}`;

/** Also installs the aliases, if the new package has some. */
const formatInstallation = (packages: readonly string[]): string =>
  formatForManagers(
    packages,
    ({ install, installAliases }) => `${install} && { [ ! -d ${ALIAS_FOLDER} ] || ${installAliases}; }`,
  );

/** `output`: that of the script of `formatSimulation`. */
export function readChanges(output: string): PackageChanges | undefined {
  return MANAGERS.find(({ program }) => output.includes(`package manager: ${program}\n`))?.readChanges(
    output,
  );
}

export const PACKAGE_SCRIPTS = {
  'simulate-packages': ({ packages }: { packages: readonly string[] }) =>
    allowLongRun(formatSimulation(packages)),
  'try-daemons': ({ packages }: { packages: readonly string[] }) =>
    allowLongRun(formatTrial(formatForManagers(packages, ({ download }) => `download() { ${download}; }`))),
  'install-packages': ({ packages }: { packages: readonly string[] }) => {
    // The packages of some distributions start their services at once, but the nodes have to start together. Their scripts also
    // enable or disable the unit.
    const script = `export DEBIAN_FRONTEND=noninteractive
at_boot=$(systemctl is-enabled pacemaker 2>/dev/null)
systemctl --quiet --runtime mask pacemaker
${formatInstallation(packages)} >/var/log/crm-install.log 2>&1 || { status=$?; tail -n 3 /var/log/crm-install.log >&2; }
systemctl --quiet --runtime unmask pacemaker
systemctl daemon-reload
case $at_boot in enabled | disabled) systemctl --quiet "\${at_boot%d}" pacemaker ;; esac
exit $status`;
    return allowLongRun(script);
  },
};
