/**
 * `run-tests.ts PART [--list]` runs a part of the tests. Each test that needs no root is `short` unless its file is named `*.long.test.ts`.
 * A part appends its skipped tests to the file SKIPPED_TESTS, and `run-tests.ts skipped FILE` runs those.
 * `lab` has the tests on several hosts that the last changes need. It appends all its results to the file LAB_RESULTS.
 */
import { appendFileSync } from 'node:fs';
import {
  isFailed,
  type Job,
  listFiles,
  type Phase,
  printSlowestFiles,
  printTotal,
  type Result,
  readJsonLines,
  runQueues,
} from './tests/jobs.ts';
import { listLabJobsOfCommit } from './tests/lab-jobs.ts';
import { listLongPhases, listShortPhases } from './tests/local-jobs.ts';

/** Two labs keep two processors busy. With more, the timeouts of their daemons expire. */
const PARALLEL_LABS = 2;

function listSkippedJobs(list: string | undefined): Job[] {
  if (list === undefined) throw new Error('the second argument is the file with the skipped tests');
  const groups = Map.groupBy(readJsonLines<Result>(list), ({ files }) => files.join(' '));
  return [...groups].map(([name, tests]) => ({
    name,
    files: name.split(' '),
    options: tests.map(({ outerTitle }) => `--test-name-pattern=^${RegExp.escape(outerTitle)}$`),
  }));
}

function appendResults(file: string | undefined, results: readonly Result[]): void {
  if (file) appendFileSync(file, results.map(result => `${JSON.stringify(result)}\n`).join(''));
}

const inOnePhase = (title: string, jobs: readonly Job[], concurrency: number): Phase[] => [
  { title, queues: [{ jobs, concurrency }] },
];

const PARTS = new Map<string, (operand?: string) => readonly Phase[]>([
  ['short', listShortPhases],
  ['long', listLongPhases],
  ['skipped', list => inOnePhase('Tests that were skipped', listSkippedJobs(list), 2)],
  ['lab', () => inOnePhase('Tests on several hosts', listLabJobsOfCommit(), PARALLEL_LABS)],
]);

const [part = '', ...operands] = process.argv.slice(2);
const phases = PARTS.get(part)?.(operands[0]);
if (phases === undefined) throw new Error(`the first argument is one of: ${[...PARTS.keys()].join(', ')}`);

if (operands.includes('--list')) {
  console.log(phases.flatMap(listFiles).join('\n'));
} else {
  const results: Result[] = [];
  for (const phase of phases) {
    console.log(`== ${phase.title}: ${listFiles(phase).length} files`);
    results.push(...(await runQueues(phase.queues)));
  }
  appendResults(
    process.env.SKIPPED_TESTS,
    results.filter(({ skip }) => skip),
  );
  if (part === 'lab') appendResults(process.env.LAB_RESULTS, results);
  printSlowestFiles(results);
  printTotal(results);
  if (results.some(isFailed)) process.exitCode = 1;
}
