/**
 * A server whose disk of the WAL stalls still answers each query of the monitor, but no commit passes.
 *
 * A failover helps only if the successor has another disk. A standby on the same stalled storage gets no WAL, so it looks well.
 * So the primary reports its stall, and fails only after the synchronous standby has answered with a test write.
 */
import { uptime } from 'node:os';
import { join } from 'node:path';
import { runAsRoot } from '../agents/account.ts';
import { isRunning } from '../agents/background-job.ts';
import type { Report } from '../core/replication/decision.ts';
import { readProcess } from '../system/process-table.ts';
import { waitUntil } from '../system/wait-until.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import { spawnProgram } from './programs.ts';
import type { ServerFacts } from './queries.ts';
import { HANG_SECONDS } from './silence.ts';

const WARNING_SECONDS = 15;
/** After a stall of shared storage, the path of the standby can return some seconds before that of the primary. */
const SURVIVAL_SECONDS = 10;
const TEST_PATIENCE_MS = 2000;

/** Any progress begins the count again: a disk that is only slow is no reason for a failover. */
export function recordStall({ run }: Context, { waitsForWal, flushed }: ServerFacts): void {
  const last = run.state?.stall;
  if (waitsForWal && last?.flushed !== flushed) run.update({ stall: { flushed, since: uptime() } });
  else if (!waitsForWal && last !== undefined) run.update({ stall: undefined });
}

export function hasStalled({ run }: Context, seconds = WARNING_SECONDS): boolean {
  const since = run.state?.stall?.since;
  return since !== undefined && uptime() > since + seconds;
}

/** A test write counts only for the stall that it names. */
export function nameStall(context: Context): string | undefined {
  const stall = context.run.state?.stall;
  return stall && hasStalled(context) ? `${context.node} ${stall.flushed} ${stall.since}` : undefined;
}

/** For a primary. `reading` must be older than the facts of the stall, which may have ended together with that of the standby. */
export function judgeStall(context: Context, { record, peers }: Reading): void {
  const { run } = context;
  const stall = run.state?.stall;
  const name = nameStall(context);
  if (stall === undefined || name === undefined) return;

  const successor = peers.find(({ node }) => node === record?.standby);
  const hasSurvived = successor?.survivedStall === name && successor.hasRoom === true;
  const survivedSince = hasSurvived ? (stall.survivedSince ?? uptime()) : undefined;
  const isFatal =
    hasStalled(context, HANG_SECONDS) &&
    survivedSince !== undefined &&
    uptime() > survivedSince + SURVIVAL_SECONDS;
  run.update({ stall: { ...stall, survivedSince, isFatal } });
}

const TEST_WRITE = 'dd if=/dev/zero of="$1" bs=8k count=1 conv=fsync; status=$?; rm -f "$1"; exit $status';

/** For the synchronous standby: returns the stall of its primary if the local disk answers. */
export async function testDisk(
  { instance, run, node }: Context,
  { record }: Reading,
  primary: Report | undefined,
): Promise<string | undefined> {
  if (primary?.stall === undefined || record?.standby !== node) return undefined;
  // The last test still hangs.
  if (isRunning(run.state?.diskTest)) return undefined;

  // No signal ends a write to a stalled disk. So it has a session of its own, for which no action waits.
  const path = join(instance.data, 'pg_wal/pacemaker-test');
  const child = spawnProgram(instance, ['/bin/sh', '-c', TEST_WRITE, 'sh', path], {
    detached: true,
    stdio: 'ignore',
  });
  child.on('error', () => {}).unref();
  const entry = runAsRoot(() => readProcess(child.pid ?? 0));
  if (entry !== undefined) run.update({ diskTest: { pid: entry.pid, startTime: entry.startTime } });

  await waitUntil(() => child.exitCode !== null, TEST_PATIENCE_MS);
  return child.exitCode === 0 ? primary.stall : undefined;
}
