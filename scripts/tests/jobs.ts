/** Runs test files in processes. Prints a line for each process, the failures, and one total. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Files that share one process. */
export interface Job {
  readonly name: string;
  readonly files: readonly string[];
  readonly options?: readonly string[];
  readonly timeoutMinutes?: number;
  readonly hasLowPriority?: boolean;
  /** The reason why none of the files can run here. */
  readonly skip?: string;
}

export interface Queue {
  readonly jobs: readonly Job[];
  readonly concurrency: number;
}

/** Its queues run at the same time. */
export interface Phase {
  readonly title: string;
  readonly queues: readonly Queue[];
}

export const listFiles = ({ queues }: Phase): string[] =>
  queues.flatMap(({ jobs }) => jobs).flatMap(({ files }) => files);

export interface Result {
  readonly title: string;
  /** The files of the job, and the title that selects this test or its parent among them. */
  readonly files: readonly string[];
  readonly outerTitle: string;
  /** The file that declares the test, which can be a helper. */
  readonly file?: string;
  /** Absent for a subtest. */
  readonly durationMs?: number;
  readonly skip?: string;
  readonly error?: string;
}

const TIMEOUT_MINUTES = 30;
const OUTPUT_LINES = 100;
const SLOWEST_FILES = 5;

export const readJsonLines = <Line>(path: string): Line[] =>
  readFileSync(path, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map(line => JSON.parse(line));

async function runJob({
  name,
  files,
  options = [],
  timeoutMinutes = TIMEOUT_MINUTES,
  hasLowPriority = false,
}: Job): Promise<{ results: Result[]; output: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'tests-'));
  const [report, log] = [join(folder, 'report'), join(folder, 'log')];
  writeFileSync(report, '');
  const descriptor = openSync(log, 'w');
  const words = [
    `--test-reporter=${join(import.meta.dirname, 'reporter.cjs')}`,
    `--test-reporter-destination=${report}`,
    ...(process.env.TEST_SEED ? [`--import=${import.meta.resolve('./fix-seed.ts')}`] : []),
    ...options,
  ];
  const child = spawn(
    hasLowPriority ? 'nice' : process.execPath,
    [
      ...(hasLowPriority ? ['-n', '10', process.execPath] : []),
      ...words,
      ...(files.length > 1 ? ['--test', '--test-isolation=none'] : []),
      ...files,
    ],
    {
      stdio: ['ignore', descriptor, descriptor],
      timeout: timeoutMinutes * 60_000,
      killSignal: 'SIGKILL',
    },
  );
  const [status, signal] = await once(child, 'exit');
  closeSync(descriptor);
  const lines = readJsonLines<(Result & { file: string }) | { note: string }>(report);
  const results: Result[] = lines.flatMap(line =>
    'note' in line ? [] : { ...line, files: files.includes(line.file) ? [line.file] : files },
  );
  if (status !== 0 && !results.some(isFailed)) {
    const error = child.killed
      ? `no end within ${timeoutMinutes} minutes`
      : `the process has ended with ${signal ?? status}`;
    results.push({ title: name, outerTitle: name, files, error });
  }
  const notes = lines.flatMap(line => ('note' in line ? line.note : []));
  const output = [...readFileSync(log, 'utf8').split('\n').slice(-OUTPUT_LINES), ...notes].join('\n');
  rmSync(folder, { recursive: true });
  return { results, output };
}

const skipJob = ({ files }: Job, skip: string): { results: Result[]; output: string } => ({
  results: files.map(file => ({ title: file, outerTitle: file, files: [file], skip })),
  output: '',
});

export const isFailed = ({ error }: Result): boolean => error !== undefined;

export async function runQueues(queues: readonly Queue[]): Promise<Result[]> {
  const all: Result[] = [];
  const total = queues.flatMap(({ jobs }) => jobs).length;
  let finished = 0;
  async function work(queue: Iterable<Job>): Promise<void> {
    for (const job of queue) {
      const start = performance.now();
      const { results, output } = job.skip === undefined ? await runJob(job) : skipJob(job, job.skip);
      const failures = results.filter(isFailed);
      const seconds = Math.round((performance.now() - start) / 1000);
      finished += 1;
      if (failures.length > 0 || seconds >= 5 || finished % 20 === 0 || finished === total)
        console.log(
          `[${finished}/${total}] ${failures.length > 0 ? 'FAILED' : 'ok'} ${job.name} (${seconds} s)`,
        );
      for (const { title, error } of failures) console.log(`\n✖ ${title}\n${error}`);
      if (failures.length > 0) console.log(output);
      all.push(...results);
    }
  }
  await Promise.all(
    queues.flatMap(({ jobs, concurrency }) => {
      const queue = jobs.values();
      return Array.from({ length: concurrency }, () => work(queue));
    }),
  );
  return all;
}

export function printSlowestFiles(results: readonly Result[]): void {
  const groups = Map.groupBy(results, ({ files, file }) => (files.length === 1 ? files[0] : file));
  const times = [...groups].map(([file, tests]) => ({
    file,
    seconds: tests.reduce((sum, { durationMs = 0 }) => sum + durationMs / 1000, 0),
  }));
  console.log('The slowest files:');
  for (const { file, seconds } of times.sort((a, b) => b.seconds - a.seconds).slice(0, SLOWEST_FILES))
    console.log(`${seconds.toFixed(1).padStart(8)} s  ${file}`);
}

export function printTotal(results: readonly Result[]): void {
  const skipped = results.filter(({ skip }) => skip !== undefined);
  const failed = results.filter(isFailed);
  for (const [reason, tests] of Map.groupBy(skipped, ({ skip }) => skip))
    console.log(
      `Skipped, because ${reason}: ${tests.length} in ${[...new Set(tests.flatMap(({ files }) => files))].join(', ')}`,
    );
  for (const { title, files } of failed) console.log(`Failed: ${title} (${files.join(', ')})`);
  console.log(
    `${results.length - skipped.length - failed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  );
}
