/** Begins, watches and ends the job that gets a new copy for this node. */
import { randomUUID } from 'node:crypto';
import { uptime } from 'node:os';
import { beginJob, endJob, isRunning } from '../../../agents/background-job.ts';
import type { Report } from '../../../core/mariadb/report.ts';
import { listRecordedNodes } from '../../../core/replication/record.ts';
import { addFailedRepair, formatState, NO_PASSWORD, SCORES } from '../../../core/replication/states.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { readSideFile } from '../side-files.ts';
import {
  createReport,
  findOwnAddress,
  findPrimary,
  type Primary,
  publish,
  type Reading,
  readCluster,
} from './cluster.ts';
import type { Context } from './context.ts';
import type { Progress, ReceiverJob } from './copy-jobs.ts';
import { COPY_PROGRAMS } from './donors.ts';
import { log } from './log.ts';

const FIRST_PAUSE_SECONDS = 5;
const MAX_PAUSE_SECONDS = 300;
const LISTEN_PATIENCE_MS = 2000;

export const isRepairing = ({ run }: Context): boolean => isRunning(run.state?.repair);

const readProgress = ({ run }: Context): Progress | undefined =>
  JSON.parse(run.read('progress') ?? 'null') ?? undefined;

export async function endRepair({ run }: Context): Promise<void> {
  const repair = run.state?.repair;
  if (repair === undefined) return;
  await endJob(repair, COPY_PROGRAMS);
  run.update({ repair: undefined });
}

export const withFailedRepair = ({ run }: Context, state: string): string =>
  run.state?.attempts?.hasFailed ? addFailedRepair(state) : state;

export async function watchRepair(context: Context): Promise<void> {
  const { instance, run } = context;
  const reading = await readCluster(context);
  const { id = '', timeline } = run.state?.repair ?? {};
  const progress = readProgress(context);

  // The connection to a host that has lost its power would stay open. A complete copy no longer needs its source.
  const needsSource =
    progress === undefined || progress.step === 'listening' || progress.step === 'receiving';
  if (needsSource && findPrimary(reading)?.position.timeline.id !== timeline) {
    log(instance, 'the new copy is given up, because its source is no longer the primary');
    await endRepair(context);
    run.update({ attempts: undefined });
    return;
  }

  const copyRequest = needsSource && progress !== undefined ? { id, port: instance.copyPort } : undefined;
  const report = { ...(await createReport(context, reading, { state: 'repairing' })), copyRequest };
  const percent = progress?.percent === undefined ? '' : `, ${progress.percent} %`;
  const state = formatState('repairing', `copy from ${reading.record?.primary}${percent}`);
  await publish(context, { report, score: SCORES.never, state: withFailedRepair(context, state) });
}

async function beginRepair(context: Context, primary: Primary): Promise<void> {
  const { instance, run } = context;
  const { count = 0, hasFailed = false } = run.state?.attempts ?? {};
  const attempts = {
    count: count + 1,
    hasFailed: hasFailed || readProgress(context)?.step === 'failed',
    next: uptime() + Math.min(FIRST_PAUSE_SECONDS * 2 ** count, MAX_PAUSE_SECONDS),
  };
  run.delete('progress');

  const { system, timeline } = primary.position;
  const job: ReceiverJob = {
    instance,
    runFolder: run.path,
    id: randomUUID(),
    host: await findOwnAddress(context),
    source: { node: primary.node, domain: Number(system), timeline: timeline.id },
    server: run.state?.server,
  };
  await beginJob(['mariadb-agent', 'receive-copy'], job, leader =>
    run.update({ expectsServer: false, attempts, repair: { ...leader, id: job.id, timeline: timeline.id } }),
  );
  await waitUntil(() => readProgress(context) !== undefined, LISTEN_PATIENCE_MS);
}

interface Request {
  readonly report: Report;
  readonly primary: Primary;
  readonly reason: string;
  readonly mayBegin: boolean;
}

/** Begins a repair unless the last one has just failed. */
export async function requestRepair(
  context: Context,
  reading: Reading,
  { report, primary, reason, mayBegin }: Request,
): Promise<void> {
  const { instance, cluster, run, node } = context;

  // A new node waits for the set-up. Failed attempts would delay its copy by minutes after that.
  if (readSideFile(instance, 'secret') === undefined)
    return publish(context, { report, score: SCORES.never, state: formatState('hindered', NO_PASSWORD) });

  // The relay log of the standby can have the only second copy of confirmed commits. The primary drops it at its next monitor.
  const isRecorded = reading.record !== undefined && listRecordedNodes(reading.record).includes(node);
  const isDue = mayBegin && !isRecorded && uptime() >= (run.state?.attempts?.next ?? 0);
  if (isDue && (await cluster.isManaged())) {
    log(instance, `a new copy from ${primary.node} begins, because ${reason}`);
    await beginRepair(context, primary);
    if (isRepairing(context)) return watchRepair(context);
  }

  const error = run.state?.attempts === undefined ? undefined : readProgress(context)?.error;
  const state =
    error === undefined
      ? formatState('repairing', 'a copy is due')
      : formatState('hindered', `the copy from ${primary.node} has failed: ${error}`);
  return publish(context, { report, score: SCORES.never, state });
}
