/** The tests that need no root: their phases, and the files that share a process. */
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { needsLinux } from '../../test/support/hosts/needs-linux.ts';
import type { Job, Phase } from './jobs.ts';

/**
 * Loading and compiling the source costs more than most tests. The tests in these folders leave the state of their process as it
 * was, so those of one entry share a process. The first entry that has a file gets it.
 */
const SHARED_PROCESSES = [
  // These start hundreds of programs, and the cost of each fork grows with the memory of the process.
  ['src/crmsh/agents', 'src/crmsh/hosts', 'src/node-check', 'src/observation', 'src/crmsh/setup'],
  ['src/core', 'src/sim'],
  ['src/crmsh', 'src/planning', 'src/page', 'src/playground', 'src/tools', 'src/client'],
  ['src/web'],
  ['src/system'],
  ['src/postgresql'],
  ['test/twin', 'test/corpus'],
  ['test/procedures'],
];

/** These entries come first, but only for the short tests: the long ones of such an entry would take too long one after the other. */
const SHARED_BY_SHORT_TESTS = [
  ['src/web', 'test/manual', 'test/procedures', 'test/twin'],
  ['src/host/agents', 'src/host/executor'],
  ['src/host/watch'],
  ['src/host', 'src/demo', 'src/programs', 'test/fuzz'],
  ['packaging', 'scripts', 'test/clients', 'test/mutants'],
];

/** These change their process for good, or need one that has not loaded a native library. */
const OWN_PROCESS = /\/(?:ipc-service|native-md5|pacemaker-login|posix-spawn|sbd-link)\.test\.ts$/;

/** The parts that only servers run. Elsewhere their test files are not even loaded, and each counts as one skipped test. */
const SERVER_PARTS = [
  /^packaging\/(?!launch\.)/,
  /^src\/crmsh\/hosts\/scripts\//,
  /^src\/node-check\/check-(?:node|services)\./,
  /^src\/host\/(?:libqb|sbd|tls|watch)\//,
  /^src\/host\/(?:process|service)\/(?!daemon-service\.)/,
  /^src\/host\/agents\/(?:carrier-agent|flight-recorder|posix-spawn|process-records|read-output)\./,
  /^src\/host\/executor\/replacement\./,
  /^src\/postgresql\//,
  /^src\/databases\/redis\//,
  /^src\/programs\/pacemaker-login\./,
  /^src\/system\/ssh\//,
];

/** These run real daemons, whose timeouts need free processors. */
const REAL_CLUSTERS = /^test\/(?:browser|end-to-end)\//;

/** Their long tests only compute, so they can take the time that the daemons leave. */
const SEARCHES = /^(?:src\/sim|test\/(?:corpus|models|procedures|twin))\//;

/** With a low priority on a busy host. */
const SEARCH_MINUTES = process.env.FULL_SWEEP === '1' ? 600 : 60;

const isLongTest = (file: string): boolean => file.endsWith('.long.test.ts');

const findFiles = ({ isLong }: { readonly isLong: boolean }): string[] =>
  globSync('{src,packaging,scripts,test}/**/*.test.ts')
    .filter(file => !/^test\/(?:guests|lab|tidy)\//.test(file) && isLongTest(file) === isLong)
    .sort();

function createJobs(files: readonly string[]): Job[] {
  if (!needsLinux) return shareProcesses(files);
  const skipped = files.filter(file => SERVER_PARTS.some(part => part.test(file)));
  const jobs = shareProcesses(files.filter(file => !skipped.includes(file)));
  return skipped.length === 0
    ? jobs
    : [{ name: 'the parts for servers', files: skipped, skip: needsLinux }, ...jobs];
}

/** The largest come first, so that no processor is idle at the end. */
function shareProcesses(all: readonly string[]): Job[] {
  const has = (folder: string, files: readonly string[]): boolean =>
    files.some(file => file.startsWith(`${folder}/`));
  const findName = (file: string): string => {
    if (OWN_PROCESS.test(file)) return file;
    const entries = [...(isLongTest(file) ? [] : SHARED_BY_SHORT_TESTS), ...SHARED_PROCESSES];
    const entry = entries.find(folders => folders.some(folder => has(folder, [file])));
    return entry?.filter(folder => has(folder, all)).join(', ') ?? file;
  };
  return [...Map.groupBy(all, findName)]
    .map(([name, files]) => ({ name, files }))
    .sort((a, b) => b.files.length - a.files.length);
}

export function listShortPhases(): readonly Phase[] {
  const files = findFiles({ isLong: false });
  const units = createJobs(files.filter(file => !REAL_CLUSTERS.test(file)));
  const clusters = createJobs(files.filter(file => REAL_CLUSTERS.test(file)));
  return [
    // Many files wait for timers or programs. Two more processes use that time.
    { title: 'Units', queues: [{ jobs: units, concurrency: availableParallelism() + 2 }] },
    { title: 'Real clusters', queues: [{ jobs: clusters, concurrency: 1 }] },
  ];
}

export function listLongPhases(): readonly Phase[] {
  const files = findFiles({ isLong: true });
  const concurrency = availableParallelism();
  const units = createJobs(files.filter(file => !REAL_CLUSTERS.test(file) && !SEARCHES.test(file)));
  const clusters = createJobs(files.filter(file => REAL_CLUSTERS.test(file)));
  const searches = createJobs(files.filter(file => SEARCHES.test(file))).map(job => ({
    ...job,
    hasLowPriority: true,
    timeoutMinutes: SEARCH_MINUTES,
  }));
  return [
    { title: 'Long tests of units', queues: [{ jobs: units, concurrency }] },
    {
      title: 'Simulations and real clusters',
      queues: [
        { jobs: searches, concurrency },
        { jobs: clusters, concurrency: 1 },
      ],
    },
  ];
}
