/**
 * `run-tests.ts PART [--list]` runs a part of the tests. Each test that needs no root is `short` unless it is named here as `long`.
 * These two parts append their skipped tests to the file SKIPPED_TESTS, and the part `skipped` runs those.
 * `lab` has the tests on several hosts that CI runs, and `all-labs` has all.
 */
import { appendFileSync, existsSync, globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import {
  isFailed,
  type Job,
  printTotal,
  type Queue,
  type Result,
  readJsonLines,
  runQueues,
} from './tests/jobs.ts';
import { listAllLabJobs, listLabJobsOfCommit } from './tests/lab-jobs.ts';

const PARALLEL_FILES = globSync('{src,packaging,scripts,test}/**/*.test.ts')
  .filter(file => !/^test\/(?:browser|end-to-end|guests|lab|tidy)\//.test(file))
  .sort();

/** These run real daemons, whose timeouts need free processors. */
const SERIAL_FILES = globSync('test/{browser,end-to-end}/**/*.test.ts').sort();

const LONG_FILES = [
  'src/sim/drills.test.ts',
  'src/sim/faults.test.ts',
  'src/sim/remote/seeds.test.ts',
  'src/sim/sweep/guest-sweep.test.ts',
  'src/sim/sweep/remote-sweep.test.ts',
  'src/sim/sweep/sweep.test.ts',
  'test/browser/load.test.ts',
  'test/browser/page.test.ts',
  'test/corpus/random.test.ts',
  'test/corpus/why.test.ts',
  'test/end-to-end/npm-install.test.ts',
  'test/end-to-end/upgrade.test.ts',
  'test/fuzz/fuzz.test.ts',
  'test/models/service.test.ts',
  'test/procedures/rules.test.ts',
  'test/procedures/sweep.test.ts',
  'test/procedures/setup-rules.test.ts',
  'test/procedures/setup-sweep.test.ts',
  'test/twin/drawn.test.ts',
];

/** Files with both kinds, and the titles of their long tests. They run in parallel, and have no subtests. */
const LONG_TITLES = new Map([
  ['src/planning/plan.test.ts', /^for \d+ random changes/],
  ['src/sim/run.test.ts', /^(new seeds do not fail|the bug \S+ is detected)/],
  ['test/models/cib-terms.test.ts', /: (three-nodes|pairs-of-three|two-nodes 2|tickets) /],
  ['test/twin/replay.test.ts', /^(?!primitive-)\S+ runs as on Pacemaker$/],
]);

/** Loading the source costs more than most tests. The tests in these folders change no state of their process, so they share one. */
const SHARED_PROCESS =
  /^(src\/core\/daemons|src\/core|src\/sim\/remote|src\/sim|src\/planning|src\/page|src\/crmsh|src\/tools|test\/twin|test\/corpus)\//;

/** Tests on hosts mostly wait. */
const PARALLEL_LABS = 3;

/** The queues of a stage run at the same time. */
type Stage = readonly Queue[];

function listStages(isLong: boolean): readonly Stage[] {
  const toJobs = (all: readonly string[]): Job[] => {
    const selected = all.filter(file => !LONG_TITLES.has(file) && LONG_FILES.includes(file) === isLong);
    const groups = Map.groupBy(selected, file => (isLong ? file : (SHARED_PROCESS.exec(file)?.[1] ?? file)));
    return [...groups]
      .map(([name, files]) => ({ name, files }))
      .sort((a, b) => b.files.length - a.files.length);
  };
  const mixed = [...LONG_TITLES].map(([name, title]) => ({
    name,
    files: [name],
    options: [`--test-${isLong ? 'name' : 'skip'}-pattern=${title}`],
  }));
  const jobs = [...mixed, ...toJobs(PARALLEL_FILES)];
  const concurrency = availableParallelism();
  const serial = { jobs: toJobs(SERIAL_FILES), concurrency: 1 };
  if (!isLong) return [[{ jobs, concurrency }], [serial]];
  // Of the long searches only the fuzzer measures time. The others can take the time that the daemons leave.
  const searches = jobs.map(job => ({ ...job, hasLowPriority: !job.name.startsWith('test/fuzz/') }));
  return [[{ jobs: searches, concurrency }, serial]];
}

function listSkippedJobs(): Job[] {
  const groups = Map.groupBy(readJsonLines<Result>(process.env.SKIPPED_TESTS ?? ''), ({ files }) =>
    files.join(' '),
  );
  return [...groups].map(([name, tests]) => ({
    name,
    files: name.split(' '),
    options: tests.map(({ outerTitle }) => `--test-name-pattern=^${RegExp.escape(outerTitle)}$`),
  }));
}

const PARTS = new Map<string, () => readonly Stage[]>([
  ['short', () => listStages(false)],
  ['long', () => listStages(true)],
  ['skipped', () => [[{ jobs: listSkippedJobs(), concurrency: 2 }]]],
  ['lab', () => [[{ jobs: listLabJobsOfCommit(), concurrency: PARALLEL_LABS }]]],
  ['all-labs', () => [[{ jobs: listAllLabJobs(), concurrency: 2 }]]],
]);

const [part = '', option] = process.argv.slice(2);
const stages = PARTS.get(part)?.();
if (stages === undefined) throw new Error(`the first argument is one of: ${[...PARTS.keys()].join(', ')}`);
const missing = [...LONG_FILES, ...LONG_TITLES.keys()].find(file => !existsSync(file));
if (missing !== undefined) throw new Error(`${missing} does not exist: correct ${import.meta.filename}`);

if (option === '--list') {
  for (const { files } of stages.flat().flatMap(({ jobs }) => jobs)) console.log(files.join('\n'));
} else {
  const results: Result[] = [];
  for (const queues of stages) results.push(...(await runQueues(queues)));
  const list = part === 'short' || part === 'long' ? process.env.SKIPPED_TESTS : undefined;
  for (const result of results) if (list && result.skip) appendFileSync(list, `${JSON.stringify(result)}\n`);
  printTotal(results);
  if (results.some(isFailed)) process.exitCode = 1;
}
