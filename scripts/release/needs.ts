/** The programs and files that the jobs of a release need beyond a clone. */
import { spawnSync } from 'node:child_process';

/** Its commands are for `sh`, and have `RELEASE_CACHE`: a folder that lab hosts can read. */
export interface Need {
  readonly title: string;
  /** Succeeds if the need is met. */
  readonly check: string;
  /** The release command runs it. Without one, a person must follow the advice. */
  readonly install?: string;
  readonly advice?: string;
  /** The job gets each of these variables, with this path in the cache unless a person has set it. */
  readonly folders?: Readonly<Record<string, string>>;
}

const RELEASE_CACHE = process.env.RELEASE_CACHE ?? '/var/cache/pacemaker-ts-release';

/** With one of these from the caller's shell, a job would test less, or something else. */
const SELECTING =
  /^(?:LAB_ROOT|GUEST_SUITE|POSTGRESQL_BINDIR|PACEMAKER_(?:PACKAGES|REFERENCE)|MATRIX_\w+|NIGHT_\w+|MANAGER|FAULTS|ROUNDS|(?:FAULT|IDLE)_SECONDS)$/;

export const hasSelectingVariable = (): boolean =>
  Object.keys(process.env).some(name => SELECTING.test(name));

const listFolders = ({ folders = {} }: Need): readonly (readonly [string, string])[] =>
  Object.entries(folders).map(([name, path]) => [name, process.env[name] ?? `${RELEASE_CACHE}/${path}`]);

export const getVariables = (needs: readonly Need[]): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !SELECTING.test(name))),
  ...Object.fromEntries(needs.flatMap(listFolders)),
  RELEASE_CACHE,
});

export const isMet = (need: Need): boolean =>
  spawnSync('sh', ['-c', need.check], { env: getVariables([need]), stdio: 'ignore' }).status === 0;

/** Returns whether the need is met afterwards. */
export function provide(need: Need): boolean {
  if (isMet(need)) return true;
  if (need.install === undefined) return false;
  console.log(`== Installing ${need.title}`);
  spawnSync('sh', ['-ec', `mkdir -p "$RELEASE_CACHE"; ${need.install}`], {
    env: getVariables([need]),
    stdio: ['ignore', 1, 2],
  });
  return isMet(need);
}

export const formatNeed = (need: Need): string =>
  [
    `Missing: ${need.title}`,
    ...(need.install === undefined ? [] : [`As root, the release command runs: ${need.install}`]),
    ...(need.advice === undefined ? [] : [need.advice]),
    ...listFolders(need).map(([name, path]) => `${name} is ${path}`),
  ].join('\n  ');

export const ROOT: Need = {
  title: 'root, on a machine that allows namespaces',
  check: '[ "$(id -u)" = 0 ] && unshare --mount --net --pid --fork true',
  advice: 'Run the command as root in a virtual machine with Debian 12.',
};

export const needPackages = (names: string): Need => ({
  title: `Debian's ${names}`,
  check: `bash .ci/packages --check ${names}`,
  install: `bash .ci/packages ${names}`,
});

export const PACKAGES: Need = { ...needPackages(''), title: "Debian's packages for the tests" };

export const CONFORMANCE: Need = {
  title: "the recorded calls of Pacemaker's commands",
  check: 'node test/support/data/reference-data.ts',
  advice:
    'They are not in this repository. Get the folder from a maintainer, and name it in PACEMAKER_CONFORMANCE.',
};

export const PACEMAKER_SOURCE: Need = {
  title: 'the source of Pacemaker 3.0.2',
  check: '[ -f "$PACEMAKER_SOURCE/cts/cts-scheduler.in" ]',
  install:
    'git clone --depth 1 --branch Pacemaker-3.0.2 https://github.com/ClusterLabs/pacemaker "$PACEMAKER_SOURCE"',
  folders: { PACEMAKER_SOURCE: 'pacemaker' },
};

export const ANSIBLE_ROLE: Need = {
  title: 'the Ansible role ha_cluster',
  check: '[ -d "$HA_CLUSTER_ROLE/tasks" ]',
  install: 'git clone --depth 1 https://github.com/linux-system-roles/ha_cluster "$HA_CLUSTER_ROLE"',
  folders: { HA_CLUSTER_ROLE: 'ha_cluster' },
};

export const MONITORING_SCRIPTS: Need = {
  title: 'two scripts for monitoring',
  check: '[ -x "$MONITORING_SCRIPTS/check_mk_agent" ] && [ -x "$MONITORING_SCRIPTS/check_crm" ]',
  advice:
    'Save agents/check_mk_agent.linux of Checkmk 2.0 as check_mk_agent, and check_crm of Nagios Exchange, as programs in this folder. In check_crm, replace Nagios::Plugin by Monitoring::Plugin.',
  folders: { MONITORING_SCRIPTS: 'monitoring' },
};

export const needPostgresql = (version: number): Need => ({
  title: `PostgreSQL ${version}`,
  check: `"$POSTGRESQL_BINDIR/postgres" --version | grep -F ') ${version}.'`,
  install: `micromamba create -y -q -p "$RELEASE_CACHE/postgresql-${version}" -c conda-forge postgresql=${version}`,
  advice: 'Without micromamba, make this folder a link to the programs of another installation.',
  folders: { POSTGRESQL_BINDIR: `postgresql-${version}/bin` },
});

export const DEBIAN_13: Need = {
  title: 'a system of Debian 13 for lab hosts',
  check: '[ -f "$LAB_ROOT/usr/lib/ocf/resource.d/pacemaker/booth-site" ]',
  install: 'bash .ci/create-lab-root trixie "$LAB_ROOT"',
  folders: { LAB_ROOT: 'trixie' },
};

export const MICROMAMBA: Need = {
  title: 'micromamba',
  check: 'command -v micromamba',
  advice: 'Install it from conda-forge.',
};
