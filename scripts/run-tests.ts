/**
 * `run-tests.ts short|long [--list]`: runs one of the two parts of the tests that need no root. Each test is in exactly one
 * part: it is short unless it is named here.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { availableParallelism } from 'node:os';

const PARALLEL_FILES = globSync([
  'src/**/*.test.ts',
  'packaging/*.test.ts',
  'test/{corpus,fuzz,manual,models,mutants,twin}/**/*.test.ts',
]).sort();

/** These run real daemons, whose timeouts need free processors. */
const SERIAL_FILES = globSync('test/{browser,end-to-end}/**/*.test.ts').sort();

const LONG_FILES = [
  'src/sim/drills.test.ts',
  'src/sim/faults.test.ts',
  'src/sim/remote/seeds.test.ts',
  'test/browser/load.test.ts',
  'test/browser/page.test.ts',
  'test/corpus/random.test.ts',
  'test/corpus/why.test.ts',
  'test/end-to-end/npm-install.test.ts',
  'test/end-to-end/upgrade.test.ts',
  'test/fuzz/fuzz.test.ts',
  'test/models/service.test.ts',
  'test/twin/drawn.test.ts',
];

/** Files with both kinds, and the titles of their long tests. They run in parallel, and have no subtests. */
const LONG_TITLES = new Map([
  ['src/planning/plan.test.ts', /^for \d+ random changes/],
  ['src/sim/run.test.ts', /^(seeds that failed once|new seeds do not fail|the bug \S+ is detected)/],
  ['test/models/cib-terms.test.ts', /: (three-nodes|pairs-of-three|two-nodes 2|tickets) /],
  ['test/twin/replay.test.ts', /^(?!primitive-)\S+ runs as on Pacemaker$/],
]);

/** Each run ends with a list of its skipped tests. */
const REPORTERS = ['spec', './scripts/list-skipped-tests.cjs'].flatMap(name => [
  `--test-reporter=${name}`,
  '--test-reporter-destination=stdout',
]);

/** The arguments of each call of `node --test`. */
function listRuns(isLong: boolean): readonly (readonly string[])[] {
  const select = (files: readonly string[]): readonly string[] =>
    files.filter(file => !LONG_TITLES.has(file) && LONG_FILES.includes(file) === isLong);
  // By default, Node.js leaves one processor idle.
  const parallel = `--test-concurrency=${availableParallelism()}`;
  const patterns = [...LONG_TITLES.values()].map(
    title => `--test-${isLong ? 'name' : 'skip'}-pattern=${title}`,
  );
  return [
    [parallel, ...select(PARALLEL_FILES)],
    [parallel, ...patterns, ...LONG_TITLES.keys()],
    ['--test-concurrency=1', ...select(SERIAL_FILES)],
  ];
}

const [part, option] = process.argv.slice(2);
if (part !== 'short' && part !== 'long') throw new Error('the first argument is short or long');
const missing = [...LONG_FILES, ...LONG_TITLES.keys()].find(file => !existsSync(file));
if (missing !== undefined) throw new Error(`${missing} does not exist: correct ${import.meta.filename}`);

for (const words of listRuns(part === 'long')) {
  if (option === '--list') console.log(words.join('\n'));
  else if (spawnSync(process.execPath, ['--test', ...REPORTERS, ...words], { stdio: 'inherit' }).status !== 0)
    process.exit(1);
}
