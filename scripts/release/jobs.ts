/** The jobs of a release: the gate, which tests each subject once, and the campaigns. */
import { globSync } from 'node:fs';
import { listTestSources, readsPage } from '../tests/test-inputs.ts';
import { GUIDES_IN_GUESTS, GUIDES_ON_HOSTS } from './guide-tests.ts';
import {
  ANSIBLE_ROLE,
  CONFORMANCE,
  DEBIAN_13,
  MICROMAMBA,
  MONITORING_SCRIPTS,
  type Need,
  needPackages,
  needPostgresql,
  PACEMAKER_SOURCE,
  PACKAGES,
  ROOT,
} from './needs.ts';

export interface ReleaseJob {
  readonly name: string;
  /** For `sh`. It writes its skipped tests to the file SKIPPED_TESTS, as `scripts/tests/reporter.cjs` does. */
  readonly command: string;
  readonly needs: readonly Need[];
  /** An estimate for two processors. */
  readonly minutes: number;
  /** It measures a time, or uses all processors. */
  readonly runsAlone?: boolean;
  /** It counts only if it has run on the released code. A campaign counts on any commit, until it expires. */
  readonly isGate?: boolean;
  /** A change of a page repeats only the jobs of the gate that read it. Absent if the job reads none. */
  readonly readsPage?: (page: string) => boolean;
  /** The same for a test or its helper. */
  readonly runsTestSource: (file: string) => boolean;
  /** It gives a figure of the manual, which depends on these files and folders. */
  readonly measuredPaths?: readonly string[];
  /** `.ci/run` does the same: in its parts without hosts, or if it selects this file. */
  readonly partOfCi?: 'local' | { readonly labFile: string };
}

/** By default, a job runs the files in its command, and the helpers that these import. */
type JobDefinition = Omit<ReleaseJob, 'runsTestSource'> & Partial<Pick<ReleaseJob, 'runsTestSource'>>;

/** Together they must fit into two hours on two processors. */
export const GATE: readonly string[] = [
  'tests',
  'manual',
  'services',
  'sim/fresh-seeds',
  ...Object.values({
    upgrades: 'upgrade healing-upgrade adopt',
    safety: 'safety exerciser twin',
    fencing: 'fence-agents fencing-health sbd',
    postgresql:
      'postgresql-two-nodes postgresql-upgrade postgresql-backups postgresql-set-up postgresql-restart',
    packages: 'package installation rpm-managers',
    services: 'guide own-application systemd dying-units url-check',
    commands: 'setup roll restore web page-day secrets',
    remoteNodes: 'remote remoted',
  }).flatMap(names => names.split(' ').map(name => `lab/${name}`)),
];

const LAB = [ROOT, PACKAGES];
const PATRONI = needPackages('patroni etcd-server python3-etcd');
const RPM = needPackages('rpm rpmlint lintian createrepo-c dnf zypper');
const MARIADB = needPackages('mariadb-server mariadb-backup');
const BUSYBOX = needPackages('busybox');
const GUESTS = needPackages('libfaketime policycoreutils');

/** The code whose speed the figures show. */
const DAEMONS = [
  'src/core/daemons',
  'src/core/cluster',
  'src/core/messages',
  'src/core/scheduler',
  'src/host',
];
const POSTGRESQL_AGENT = ['src/postgresql', 'src/core/postgresql', 'src/core/replication', 'src/agents'];
const COMMANDS = ['bin', 'src/tools', 'src/client', 'src/programs', 'src/core/cib', 'src/core/report'];

const runTests = (files: string, variables = ''): string =>
  `${variables} node --test --test-concurrency=1 --test-reporter=spec --test-reporter-destination=stdout ` +
  `--test-reporter=./scripts/tests/reporter.cjs --test-reporter-destination="$SKIPPED_TESTS" ${files}`;

interface LabSettings extends Partial<Omit<ReleaseJob, 'name' | 'command'>> {
  readonly variables?: string;
}

/** A file without an entry needs only the lab, and some minutes. */
export const LAB_SETTINGS: Readonly<Record<string, LabSettings>> = {
  'lab/ansible-role': { needs: [ANSIBLE_ROLE, needPackages('ansible libxml2-utils')], minutes: 8 },
  'lab/arm64': {
    needs: [needPackages('qemu-user gcc-aarch64-linux-gnu libstdc++6-arm64-cross')],
    minutes: 10,
  },
  'lab/bundles': { needs: [needPackages('podman crun')] },
  'lab/check-during-faults': { minutes: 12 },
  'lab/clients': { needs: [needPackages('socat net-tools')], minutes: 20 },
  'lab/company-hosts': { minutes: 12 },
  'lab/database-crashes': { minutes: 15 },
  'lab/deployments': { minutes: 10 },
  'lab/false-alarms': { minutes: 15 },
  'lab/fast-fencing': { minutes: 24, measuredPaths: ['src/core/daemons/fencer', 'agents/fence'] },
  'lab/gate': { variables: 'ROUNDS=20', minutes: 8 },
  'lab/gate-faults': { minutes: 13 },
  'lab/healing-defaults': { minutes: 15 },
  'lab/healthy-guides': { minutes: 15 },
  'lab/installation': { needs: [RPM], minutes: 8 },
  'lab/interrupted-upgrade': { minutes: 20 },
  'lab/lasting-alerts': { minutes: 11 },
  'lab/late-names': { needs: [RPM] },
  'lab/mariadb-application': {
    needs: [MARIADB, needPackages('sysbench wordpress php-cli php-mysql')],
    minutes: 20,
    runsAlone: true,
  },
  'lab/mariadb-campaign': { variables: 'FAULTS=100', needs: [MARIADB], minutes: 45 },
  'lab/matrix': { minutes: 60, runsAlone: true },
  'lab/newer-clients': { needs: [DEBIAN_13], minutes: 8 },
  'lab/night': { minutes: 20 },
  'lab/page-day': { needs: [needPackages('chromium')] },
  'lab/outside-tools': { needs: [MONITORING_SCRIPTS], minutes: 10 },
  'lab/postgresql': { minutes: 45 },
  'lab/postgresql-backups': { needs: [needPostgresql(17)], minutes: 15 },
  'lab/postgresql-idle-cost': { needs: [PATRONI], runsAlone: true, measuredPaths: POSTGRESQL_AGENT },
  'lab/postgresql-judge': { variables: 'SERVERS=3 RANDOM_FAULTS=20', minutes: 45 },
  'lab/postgresql-subscriber': { needs: [needPostgresql(18)], minutes: 12 },
  'lab/quadlet': { needs: [DEBIAN_13] },
  'lab/quiet-day': { minutes: 8 },
  'lab/recipes': { minutes: 12 },
  'lab/redis-life': { minutes: 10 },
  'lab/redis-set-up': { minutes: 15 },
  'lab/repository': { needs: [RPM, BUSYBOX], minutes: 12 },
  'lab/reset-connections': { needs: [needPackages('firewalld')] },
  'lab/restore-databases': { minutes: 8 },
  'lab/returned-host': { minutes: 7, runsAlone: true },
  'lab/rpm-managers': { needs: [RPM] },
  'lab/spare-node': { minutes: 12, runsAlone: true },
  'lab/stalls': { minutes: 15 },
  'lab/stateless': { minutes: 10 },
  'lab/two-sites': { needs: [DEBIAN_13], minutes: 15 },
  'lab/uutils': { needs: [DEBIAN_13], minutes: 8 },
  'lab/valkey': { needs: [DEBIAN_13] },
};

function createLabJob(
  name: string,
  file: string,
  { variables, needs = [], ...rest }: LabSettings = {},
): JobDefinition {
  const runsAsInCi = variables === undefined && needs.every(({ folders }) => folders === undefined);
  return {
    name,
    command: runTests(file, variables),
    needs: [...LAB, ...needs],
    minutes: 4,
    readsPage: page => readsPage(file, page),
    ...(runsAsInCi && { partOfCi: { labFile: file } }),
    ...rest,
  };
}

const GUEST_SETTINGS: LabSettings = { needs: [GUESTS], minutes: 30, runsAlone: true };

/** The hosts have the packages of their own root. These are the needs on the machine. */
const DEBIAN_13_NEEDS: Readonly<Record<string, readonly Need[]>> = {
  installation: [RPM],
  'postgresql-backups': [needPostgresql(18)],
};

/** The tests that follow a guide, on the system that a new user installs. */
const listDebian13Jobs = (): readonly JobDefinition[] => [
  ...GUIDES_ON_HOSTS.map(name =>
    createLabJob(`debian-13/${name}`, `test/lab/${name}.test.ts`, {
      minutes: LAB_SETTINGS[`lab/${name}`]?.minutes ?? 4,
      needs: [DEBIAN_13, ...(DEBIAN_13_NEEDS[name] ?? [])],
    }),
  ),
  ...GUIDES_IN_GUESTS.map(name =>
    createLabJob(`debian-13/${name}`, `test/guests/${name}.test.ts`, {
      ...GUEST_SETTINGS,
      variables: 'GUEST_SUITE=trixie',
    }),
  ),
];

function listLabJobs(): readonly JobDefinition[] {
  const judge = 'test/lab/postgresql-judge.test.ts';
  const ofFiles = globSync('test/{lab,guests}/*.test.ts')
    .sort()
    .map(file => {
      const name = file.slice('test/'.length, -'.test.ts'.length);
      return createLabJob(name, file, name.startsWith('guests/') ? GUEST_SETTINGS : LAB_SETTINGS[name]);
    });
  return [
    ...ofFiles,
    createLabJob('lab/postgresql-judge-of-two', judge, {
      variables: 'SERVERS=2 RANDOM_FAULTS=20',
      minutes: 45,
    }),
    createLabJob('lab/mariadb-campaign-of-two', 'test/lab/mariadb-campaign.test.ts', {
      ...LAB_SETTINGS['lab/mariadb-campaign'],
      variables: 'SERVERS=2 FAULTS=100 SEED=2',
    }),
    createLabJob('figures/patroni', judge, {
      variables: 'MANAGER=patroni SERVERS=3 FAULTS=crash,power,standby,isolation,disk',
      needs: [PATRONI],
      minutes: 15,
      measuredPaths: POSTGRESQL_AGENT,
    }),
  ];
}

const createSimulation = (name: string, options: string, minutes: number): JobDefinition => ({
  name: `sim/${name}`,
  command: `node src/sim/main.ts ${options} --keep-going --jobs 1`,
  needs: [],
  minutes,
});

const createFigure = (name: string, words: string, minutes: number, paths = DAEMONS): JobDefinition => ({
  name: `figures/${name}`,
  command: `node bench/${words}`,
  needs: LAB,
  minutes,
  runsAlone: true,
  measuredPaths: ['bench', ...paths],
});

const createWorkstation = (system: 'macos' | 'alpine'): JobDefinition => ({
  name: `systems/${system}`,
  command: `test/systems/workstation ${system} && test/systems/workstation ${system} 'npm test'`,
  needs: [...LAB, BUSYBOX, needPackages('musl binutils')],
  minutes: 6,
  runsAlone: true,
});

const FULL_SWEEPS =
  'test/procedures/*sweep.long.test.ts test/models/postgresql.long.test.ts src/sim/supported-size.long.test.ts src/crmsh/setup/remote-sweep.test.ts';

/**
 * These read every page, and the sources of the tests on hosts. The job `manual` repeats them and the static checks after a change of such a
 * file, in the place of the long job `tests`.
 */
const MANUAL_TESTS = 'test/manual/*.test.ts test/tidy/*.test.ts scripts/*/*.test.ts';

const isOnHosts = (file: string): boolean => /^test\/(?:lab|guests)\//.test(file);

/** The tests that only the job `tests` runs. */
const listOtherTests = (): readonly string[] =>
  globSync('{src,packaging,test}/**/*.test.ts').filter(
    file => !isOnHosts(file) && !/^test\/(?:manual|tidy)\//.test(file),
  );

const isImported = (source: string, files: readonly string[]): boolean =>
  files.some(file => listTestSources(file).includes(source));

const completeJob = (job: JobDefinition): ReleaseJob => ({
  runsTestSource: source => isImported(source, globSync(job.command.match(/\S+\.ts\b/g) ?? [])),
  ...job,
  isGate: GATE.includes(job.name),
});

/** Each release has new seeds. A new commit has the same ones, so that only a correction gets rid of a seed that fails. */
export const findFirstSeed = (version: string): number =>
  10_000 * (version.match(/\d+/g) ?? []).slice(0, 3).reduce((sum, part) => 100 * sum + Number(part), 0);

export function listReleaseJobs(firstSeed: number): readonly ReleaseJob[] {
  const seeds = (count: number): string => `--seeds ${firstSeed}..${firstSeed + count - 1}`;
  const jobs: readonly JobDefinition[] = [
    {
      name: 'tests',
      command: 'bash .ci/run --without-labs',
      needs: [...LAB, CONFORMANCE, PACEMAKER_SOURCE],
      minutes: 30,
      runsAlone: true,
      readsPage: page => listOtherTests().some(file => readsPage(file, page)),
      runsTestSource: source => !isOnHosts(source) || isImported(source, listOtherTests()),
      partOfCi: 'local',
    },
    {
      name: 'manual',
      command: `sh scripts/check; node_modules/.bin/knip --no-progress; ${runTests(MANUAL_TESTS)}`,
      needs: [],
      minutes: 2,
      readsPage: () => true,
      runsTestSource: () => true,
      partOfCi: 'local',
    },
    {
      name: 'services',
      command: runTests('test/services/table.long.test.ts', 'FULL_SWEEP=1'),
      needs: [needPackages('pcs')],
      minutes: 5,
    },
    { name: 'full-sweeps', command: runTests(FULL_SWEEPS, 'FULL_SWEEP=1'), needs: [], minutes: 120 },
    {
      name: 'postgresql-18',
      command: runTests('test/postgresql/*.test.ts'),
      needs: [...LAB, needPostgresql(18)],
      minutes: 5,
    },
    {
      name: 'sim/fresh-seeds',
      command: `node scripts/tests/commit-seeds.ts ${firstSeed + 5000} 300`,
      needs: [],
      minutes: 12,
    },
    createSimulation('seeds', seeds(1000), 30),
    createSimulation('remotes', `${seeds(300)} --remotes`, 15),
    createSimulation('self-heal', `${seeds(1000)} --self-heal`, 45),
    createSimulation('self-heal-sweep', '--sweep ordinary --self-heal', 60),
    createSimulation('healing-sweep', '--sweep healing --self-heal', 60),
    createWorkstation('macos'),
    createWorkstation('alpine'),
    // It builds dist/ again, which other jobs read.
    {
      name: 'systems/red-hat',
      command: 'test/systems/red-hat',
      needs: [...LAB, BUSYBOX, MICROMAMBA],
      minutes: 4,
      runsAlone: true,
    },
    ...listLabJobs(),
    ...listDebian13Jobs(),
    {
      name: 'lab/twin',
      command: 'node test/twin/main.ts lab --labs 1 --without-replay',
      needs: LAB,
      minutes: 5,
    },
    createFigure('outages', 'beside-pacemaker.ts --outages', 36),
    createFigure('commands', 'beside-pacemaker.ts --small --rest 35', 4, [...DAEMONS, ...COMMANDS]),
    createFigure('costs', 'beside-pacemaker.ts --costs --hosts 4 --resources 400 --rounds 3', 4),
    createFigure('keepalived', 'beside-keepalived.ts', 60),
    // With 100 resources on two slow cores, Pacemaker kills its own busy CIB manager, and the node is fenced.
    createFigure('eight-hosts', 'beside-pacemaker.ts --hosts 8 --resources 50', 10),
  ];
  return jobs.map(completeJob);
}
