import { attempt } from '../../../agents/action.ts';
import { describeError } from '../../../core/base/failure.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import type { Position } from '../../../core/replication/position.ts';
import { logIn } from './accounts.ts';
import { createReport, moveMark, readCluster } from './cluster.ts';
import { type Context, isPromoted, type Result } from './context.ts';
import { endDonors } from './donors.ts';
import { awaitOpening, launch } from './launch.ts';
import { log } from './log.ts';
import { fail, isHalfPromoted, monitor, UNFINISHED } from './monitor.ts';
import { notify } from './notify.ts';
import { rememberStop } from './plain-run.ts';
import { endRepair, isRepairing } from './repair.ts';
import { demoteServer, promoteServer } from './role-change.ts';
import { findServer, isStartedByAgent, killServer, stopServer } from './server-process.ts';
import { isHung, tend } from './tend.ts';
import { publishStart, publishStop } from './without-server.ts';

/** A longer recovery continues after the start, because a promotion waits for all starts. */
const START_PATIENCE_MS = 15_000;
/** The part of a timeout that is left for the kill. */
const KILL_RESERVE_MS = 10_000;

/** Moves the mark over the commits since the last monitor. */
async function markFinalPosition(context: Context, position: Position): Promise<void> {
  const report = await createReport(context, await readCluster(context), { state: 'standby' });
  moveMark(context, { ...report, position }, position);
}

/** Leaves a server that accepts no write, or none. */
async function endWrites(context: Context): Promise<void> {
  const { instance, run } = context;
  const server = findServer(context);
  await endDonors(context);

  try {
    if (server === undefined || isHung(context)) throw new Error('it does not answer');
    using client = await logIn(instance);
    const position = await demoteServer(context, client);

    // A server that a person has started does not use the domain of the database.
    if (isStartedByAgent(context)) await attempt(() => markFinalPosition(context, position));
  } catch (error) {
    // A shutdown would confirm the waiting commits to their clients. A kill loses none that is confirmed.
    if (server !== undefined) {
      log(instance, `the server is killed, because its writes do not end: ${describeError(error)}`);
      await killServer(server);
    }
    run.update({ expectsServer: false, generation: undefined, silentSince: undefined });
  }
}

async function shutDown(context: Context): Promise<void> {
  const begunAt = performance.now();
  await endRepair(context);
  if (isPromoted(context)) await endWrites(context);

  const server = findServer(context);
  const remainingMs = context.timeoutMs - (performance.now() - begunAt);
  if (server !== undefined && isHung(context)) await killServer(server);
  else if (server !== undefined)
    await stopServer(server, Math.max(remainingMs - KILL_RESERVE_MS, remainingMs / 2));
}

async function start(context: Context): Result {
  const { instance, run } = context;
  if (!isRepairing(context) && !isStartedByAgent(context)) {
    await shutDown(context);
    run.clear();
    await launch(context);
  }

  if (run.state?.expectsServer && !run.state.isOpen) {
    // Meanwhile the primary creates the account of this node.
    await attempt(() => publishStart(context));
    (await awaitOpening(context, Math.min(START_PATIENCE_MS, context.timeoutMs / 2)))?.[Symbol.dispose]();
    if (!isStartedByAgent(context))
      return fail(context, [OCF.unknownError, `MariaDB has ended during its start: see ${instance.log}`]);
  }
  await tend(context);
  return OCF.ok;
}

async function stop(context: Context): Result {
  await shutDown(context);
  await attempt(() => rememberStop(context.instance));
  await attempt(() => publishStop(context));
  context.run.clear();
  return OCF.ok;
}

async function promote(context: Context): Result {
  if (!context.run.state?.isOpen || !isStartedByAgent(context))
    throw new Error('the agent runs no server here that accepts connections');
  if (isHalfPromoted(context)) throw new Error(UNFINISHED);
  if (isPromoted(context)) return OCF.ok;

  using client = await logIn(context.instance);
  await promoteServer(context, client);
  return OCF.ok;
}

/** The server keeps running, and follows its successor. */
async function demote(context: Context): Result {
  if (isPromoted(context)) await endWrites(context);
  if (isStartedByAgent(context)) await tend(context);
  else await attempt(() => publishStop(context));
  return OCF.ok;
}

export const ACTIONS: Readonly<Record<string, (context: Context) => Result>> = {
  start,
  stop,
  monitor,
  promote,
  demote,
  notify,
  // The next monitor applies `strict`.
  'reload-agent': async () => OCF.ok,
  'validate-all': async () => OCF.ok,
};
