/** Runs jobs, and stores the result of each as soon as it has one. A job that was interrupted has none. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { type Result, readJsonLines } from '../tests/jobs.ts';
import type { ReleaseJob } from './jobs.ts';
import { getVariables } from './needs.ts';
import type { Results } from './results.ts';
import { listUnwaivedSkips, type Waivers } from './verdicts.ts';

/** Times the estimate. */
const PATIENCE = 10;
const CLEANUP_MS = 30_000;
const POLL_MS = 50;

export interface RunOptions {
  readonly results: Results;
  readonly waivers: Waivers;
  readonly concurrency: number;
  readonly signal: AbortSignal;
  /** Whether the files are still those of the commit. */
  readonly isUnchanged: () => boolean;
  /** Returns the failures that the next result of a job must show. */
  readonly listFailures: (job: ReleaseJob) => readonly string[];
  readonly onEnd: (job: ReleaseJob) => void;
}

/** Returns whether the process group still exists. */
function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-group, signal);
  } catch {
    return false;
  }
}

/** A demo needs time to stop its daemons, which are in other process groups. A lab ends with the process that has started it. */
async function endGroup(group: number): Promise<void> {
  signalGroup(group, 'SIGTERM');
  for (let waitedMs = 0; waitedMs < CLEANUP_MS; waitedMs += POLL_MS) {
    if (!signalGroup(group, 0)) return;
    await wait(POLL_MS);
  }
  signalGroup(group, 'SIGKILL');
}

/** Returns the failure, if there is one. */
async function execute(
  { name, command, needs, minutes }: ReleaseJob,
  { results, signal }: RunOptions,
): Promise<string | undefined> {
  const log = openSync(results.locate(name, 'log'), 'a');
  const child = spawn('sh', ['-ec', command], {
    env: { ...getVariables(needs), SKIPPED_TESTS: results.locate(name, 'tests') },
    stdio: ['ignore', log, log],
    detached: true,
  });
  closeSync(log);
  let ending: Promise<void> | undefined;
  const kill = (): void => {
    if (child.pid !== undefined) ending ??= endGroup(child.pid);
  };
  let isLate = false;
  const timer = setTimeout(
    () => {
      isLate = true;
      kill();
    },
    PATIENCE * minutes * 60_000,
  );
  signal.addEventListener('abort', kill);
  const [status, endSignal] = await once(child, 'exit');
  signal.removeEventListener('abort', kill);
  clearTimeout(timer);
  await ending;
  if (isLate) return `no end within ${PATIENCE * minutes} minutes`;
  return status === 0 ? undefined : `the command has ended with ${endSignal ?? status}`;
}

async function runJob(job: ReleaseJob, options: RunOptions): Promise<void> {
  const { results, waivers, signal, isUnchanged } = options;
  if (signal.aborted || !isUnchanged()) return;
  results.prepare(job.name);
  const list = results.locate(job.name, 'tests');
  writeFileSync(list, '');
  const start = performance.now();
  const failure = await execute(job, options);
  if (signal.aborted || !isUnchanged()) return;
  const skips = listUnwaivedSkips(job.name, readJsonLines<Result>(list), waivers).map(
    ({ title, skip }) => `skipped "${title}": ${skip}`,
  );

  const result = {
    commit: results.commit,
    seconds: Math.round((performance.now() - start) / 1000),
    failure: failure ?? (skips.join('; ') || undefined),
    earlierFailures: options.listFailures(job),
  };
  // A failure that happens only now and then is still there when a repetition passes.
  const hidesFailure = result.failure === undefined && results.read(job.name)?.failure !== undefined;
  if (job.isGate || !hidesFailure) results.write(job.name, result);
  options.onEnd(job);
}

export async function runJobs(jobs: readonly ReleaseJob[], options: RunOptions): Promise<void> {
  // The longest come first, so that no processor is idle at the end.
  const queue = jobs
    .filter(({ runsAlone }) => !runsAlone)
    .sort((left, right) => right.minutes - left.minutes)
    .values();
  const work = async (): Promise<void> => {
    for (const job of queue) await runJob(job, options);
  };
  await Promise.all(Array.from({ length: options.concurrency }, work));
  for (const job of jobs.filter(({ runsAlone }) => runsAlone)) await runJob(job, options);
}
