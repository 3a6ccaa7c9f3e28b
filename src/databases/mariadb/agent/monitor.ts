import { attempt, type Problem } from '../../../agents/action.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { isDiskFull } from '../data-folder.ts';
import { readCluster } from './cluster.ts';
import { type Context, isPromoted, type Result, ServerFault } from './context.ts';
import { hasSuccessor, launch } from './launch.ts';
import { endRepair, isRepairing } from './repair.ts';
import { findServer, isStartedByAgent } from './server-process.ts';
import { HANG_SECONDS, isHung, tend } from './tend.ts';
import { publishStop } from './without-server.ts';

const STARTED_OUTSIDE = 'MariaDB was started outside of the cluster';
export const UNFINISHED = 'a promotion or a demotion was interrupted';

export const isHalfPromoted = (context: Context): boolean =>
  isPromoted(context) && !context.run.state?.isServing;

/** Withdraws the score, so that the recovery promotes another node. */
export async function fail(context: Context, result: number | Problem): Result {
  context.run.delete('open');
  await attempt(() => publishStop(context));
  return result;
}

/** After a repair, and after a start or a demotion that has left no server. */
async function resume(context: Context): Promise<void> {
  if (context.run.state?.expectsServer !== false || isRepairing(context)) return;
  await endRepair(context);

  // A repair that has failed early leaves the server running.
  if (isStartedByAgent(context)) context.run.update({ expectsServer: true });
  else if (findServer(context) === undefined && (await context.cluster.isManaged().catch(() => false)))
    await launch(context);
}

/** Nothing if the resource is as the agent has left it. */
function findProcessProblem(
  context: Context,
  { isProbe }: { readonly isProbe: boolean },
): number | Problem | undefined {
  const { instance, run } = context;
  const { state } = run;
  if (isStartedByAgent(context) && isHalfPromoted(context)) return [OCF.failedPromoted, UNFINISHED];
  if (isStartedByAgent(context) || isRepairing(context)) return undefined;

  // A probe only reports a server that others have started. The first recurring monitor fails it.
  if (findServer(context) !== undefined)
    return isProbe && state === undefined ? OCF.ok : [OCF.unknownError, STARTED_OUTSIDE];

  if (state === undefined) return OCF.notRunning;
  const hasEnded = state.expectsServer && !state.isCutting;
  return hasEnded ? [OCF.notRunning, `MariaDB has ended: see ${instance.log}`] : undefined;
}

async function canFailOver(context: Context): Promise<boolean> {
  const reading = await readCluster(context).catch(() => undefined);
  return reading !== undefined && hasSuccessor(context, reading);
}

export async function monitor(context: Context): Result {
  const { instance, run } = context;
  const isProbe = !Number(context.readMeta('interval'));
  if (!isProbe) await resume(context);

  const problem = findProcessProblem(context, { isProbe });
  if (problem !== undefined) return fail(context, problem);

  const error = await tend(context, { isMonitor: !isProbe });
  // A failure that the cluster ignores must not end the notifications.
  if (error === undefined && run.state?.isOpen) run.write('open', '');
  const failed = isPromoted(context) ? OCF.failedPromoted : OCF.unknownError;
  if (error instanceof ServerFault) return fail(context, [failed, error.message]);
  if (isHung(context))
    return fail(context, [failed, `MariaDB has not answered the agent for ${HANG_SECONDS} s`]);

  // Without a successor, a primary that can still read is better than none.
  const isFull = isPromoted(context) && isDiskFull(instance);
  if (isFull && (await canFailOver(context)))
    return fail(context, [failed, `the disk of ${instance.data} is full`]);

  return isPromoted(context) ? OCF.runningPromoted : OCF.ok;
}
