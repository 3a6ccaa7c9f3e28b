/** Runs many seeds in parallel. With N workers, each worker runs every Nth seed. */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { BUGS, type Bug } from './bugs.ts';
import { type Outcome, run } from './run.ts';
import { addVerdicts, formatVerdicts, type VerdictCounts } from './world/verdicts.ts';

interface ParallelOptions {
  readonly first: number;
  readonly last: number;
  readonly jobs: number;
  /** No seed is started after this time, in milliseconds since 1970. */
  readonly deadline?: number;
  readonly nodes?: number;
  readonly hasRemotes: boolean;
  readonly hasExecutorOptions: boolean;
  readonly hasSelfHeal: boolean;
  readonly bug?: Bug;
  /** Whether the other seeds still run after a failure. */
  readonly keepsGoing: boolean;
  readonly print: (line: string) => void;
}

interface WorkerSeeds {
  readonly first: number;
  readonly last: number;
  readonly step: number;
  readonly deadline?: number;
  readonly nodes?: number;
  readonly hasRemotes: boolean;
  readonly hasExecutorOptions: boolean;
  readonly hasSelfHeal: boolean;
  readonly bug?: string;
  readonly keepsGoing: boolean;
}

interface Totals {
  seeds: number;
  duration: number;
  lines: number;
}

/** Most objects are short-lived. A larger young generation makes the simulations 5 % faster. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 96 };

/** Runs the seeds and prints the progress. Returns false if a seed failed. */
export async function runInParallel({ jobs, bug, print, ...range }: ParallelOptions): Promise<boolean> {
  const startedAt = Date.now();
  const totals: Totals = { seeds: 0, duration: 0, lines: 0 };
  const verdicts: VerdictCounts = {};
  const failures: Outcome[] = [];
  const workers = [...Array(jobs).keys()].map(index => {
    const workerSeeds: WorkerSeeds = {
      ...range,
      first: range.first + index,
      step: jobs,
      ...(bug === undefined ? {} : { bug: bug.name }),
    };
    return new Worker(new URL(import.meta.url), { workerData: workerSeeds, resourceLimits: RESOURCE_LIMITS });
  });
  const exits = workers.map(
    worker =>
      new Promise<void>((resolve, reject) => {
        worker.on('message', (outcome: Outcome) => {
          totals.seeds += 1;
          totals.duration += outcome.duration;
          totals.lines += outcome.lines;
          addVerdicts(verdicts, outcome.verdicts);
          if (totals.seeds % 100 === 0) print(formatProgress(totals, startedAt));
          if (outcome.violation === undefined) return;
          failures.push(outcome);
          if (range.keepsGoing) print(formatFailure(outcome));
          else for (const otherWorker of workers) void otherWorker.terminate();
        });
        worker.on('error', reject);
        worker.on('exit', () => resolve());
      }),
  );
  await Promise.all(exits);
  for (const line of formatVerdicts(verdicts)) print(line);
  print(formatProgress(totals, startedAt));
  const [failure] = failures.sort((left, right) => left.seed - right.seed);
  if (failure === undefined) return true;
  if (range.keepsGoing) for (const line of formatFailedCheckers(failures)) print(line);
  print(formatFailure(failure));
  print(
    `To see its history: npm run sim -- --seed ${failure.seed}${range.hasRemotes ? ' --remotes' : ''}${range.hasExecutorOptions ? ' --executor-options' : ''}${range.hasSelfHeal ? ' --self-heal' : ''} --verbose`,
  );
  return false;
}

const formatFailedCheckers = (failures: readonly Outcome[]): readonly string[] =>
  [...Map.groupBy(failures, ({ violation }) => violation?.checker)].map(
    ([checker, outcomes]) =>
      `${checker}: ${outcomes.length} failed: ${outcomes.map(({ seed }) => seed).join(' ')}`,
  );

const formatFailure = ({ seed, violation }: Outcome): string =>
  `FAILED seed ${seed}: ${violation?.checker}: ${violation?.text}`;

function formatProgress({ seeds, duration, lines }: Totals, startedAt: number): string {
  const minutes = (Date.now() - startedAt) / 60_000;
  const rate = Math.round(seeds / Math.max(minutes, 1 / 60_000));
  return `${seeds} seeds, ${Math.round(duration / 3_600_000)} h of virtual time, ${lines} lines, ${rate} seeds a minute`;
}

function runSeeds({
  first,
  last,
  step,
  deadline,
  nodes,
  hasRemotes,
  hasExecutorOptions,
  hasSelfHeal,
  bug: bugName,
  keepsGoing,
}: WorkerSeeds): void {
  const bug = BUGS.find(({ name }) => name === bugName);
  for (let seed = first; seed <= last; seed += step) {
    if (deadline !== undefined && Date.now() > deadline) return;
    const outcome = run({
      seed,
      hasRemotes,
      hasExecutorOptions,
      hasSelfHeal,
      ...(nodes === undefined ? {} : { nodes }),
      ...(bug === undefined ? {} : { bug }),
    });
    parentPort?.postMessage(outcome);
    if (outcome.violation !== undefined && !keepsGoing) return;
  }
}

if (!isMainThread) runSeeds(workerData as WorkerSeeds);
