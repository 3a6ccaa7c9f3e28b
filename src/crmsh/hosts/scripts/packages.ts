/** The commands of apt, dnf and zypper for `crm cluster adopt`, and the output of their trial runs. */

import { ALIAS_FOLDER, ALIAS_VERSIONS } from '../../../core/model/package-aliases.ts';
import { formatTrial } from './daemon-trial.ts';
import { allowLongRun } from './nodes.ts';
import { callScript } from './script-files.ts';

/** Names of packages. */
export interface PackageChanges {
  readonly installed: readonly string[];
  readonly removed: readonly string[];
}

interface PackageManager {
  readonly program: string;
  readonly readChanges: (output: string) => PackageChanges;
}

const listMatches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, name = '']) => name);

const MANAGERS: readonly PackageManager[] = [
  {
    program: 'apt-get',
    readChanges: output => ({
      installed: listMatches(output, /^Inst ([^\s:]+)/gm),
      removed: listMatches(output, /^(?:Remv|Purg) ([^\s:]+)/gm),
    }),
  },
  {
    program: 'dnf',
    readChanges: output => ({
      installed: readDnfSections(output, '(?:Installing|Upgrading|Downgrading)'),
      removed: readDnfSections(output, 'Removing'),
    }),
  },
  {
    program: 'zypper',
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

/** The arguments of `package-manager.sh`. */
const listArguments = (packages: readonly string[]): readonly string[] => [
  ALIAS_FOLDER,
  ALIAS_VERSIONS.deb,
  ALIAS_VERSIONS.rpm,
  ...packages,
];

/** `output`: that of `simulate-packages.sh`. */
export function readChanges(output: string): PackageChanges | undefined {
  return MANAGERS.find(({ program }) => output.includes(`package manager: ${program}\n`))?.readChanges(
    output,
  );
}

export const PACKAGE_SCRIPTS = {
  'simulate-packages': ({ packages }: { packages: readonly string[] }) =>
    allowLongRun(callScript('simulate-packages', ...listArguments(packages))),
  'try-daemons': ({ packages }: { packages: readonly string[] }) =>
    allowLongRun(formatTrial(listArguments(packages))),
  'install-packages': ({ packages }: { packages: readonly string[] }) =>
    allowLongRun(callScript('install-packages', ...listArguments(packages))),
};
