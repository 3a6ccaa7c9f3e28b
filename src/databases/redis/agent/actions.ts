/** The actions of the agent for Redis. docs/internals/redis.md has their rules. */
import { attempt, type Problem } from '../../../agents/action.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { formatState, SCORES } from '../../../core/redis/attributes.ts';
import { findObstacle, planPromotion } from '../../../core/redis/election.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { Silence } from '../../answer.ts';
import { Absence, Refusal } from '../client.ts';
import { nameStore } from '../store-name.ts';
import type { Context } from './context.ts';
import {
  type Hindrance,
  MAX_SILENCE_S,
  measurePatienceMs,
  noteHindrance,
  publishHindrance,
} from './hindrance.ts';
import {
  createReport,
  isLoading,
  isWritable,
  observeServer,
  publish,
  readCluster,
  type Server,
  writeRecord,
} from './observe.ts';
import { beginLead, endWrites, handOver, isPromoted, lead, reportPrimary } from './primary.ts';
import { tendReplica } from './replica.ts';
import { secureFiles } from './saved-files.ts';
import {
  findServerProcess,
  isRunning,
  type ServerProcess,
  saveNotes,
  startServerProcess,
  stopServerProcess,
} from './server-process.ts';

type Result = Promise<number | Problem>;

/** A longer load continues after the start, because a promotion waits for all starts. */
const LOAD_PATIENCE_MS = 3000;
/** The part of a timeout that is left for the kill. */
const KILL_RESERVE_MS = 10_000;

const isHindrance = (result: unknown): result is Hindrance =>
  result instanceof Silence || result instanceof Refusal;

/** Asks the server, and keeps the notes on its process. */
async function visit(context: Context): Promise<Server | Hindrance | undefined> {
  const noted = findServerProcess(context);
  if (noted === undefined) return undefined;

  try {
    const server = await observeServer(context);
    saveNotes(context, { ...noted, isWritable: isWritable(server), silentSince: undefined });
    return server;
  } catch (error) {
    if (!isHindrance(error)) throw error;
    if (!isRunning(noted)) return undefined;
    noteHindrance(context, noted, error);
    return error;
  }
}

/** Visits the server until the result is final. */
async function revisit(
  context: Context,
  isFinal: (result: Server | Hindrance) => boolean,
  timeoutMs: number,
): Promise<Server | Hindrance | undefined> {
  let result: Server | Hindrance | undefined;
  await waitUntil(async () => {
    if (result !== undefined && !isHindrance(result)) result[Symbol.dispose]();
    result = await visit(context);
    return result === undefined || isFinal(result);
  }, timeoutMs);
  return result;
}

const publishStop = (context: Context): Promise<void> =>
  attempt(() =>
    publish(
      context,
      { node: context.node, state: 'stopped' },
      { score: SCORES.never, state: formatState('stopped') },
    ),
  );

/** A probe changes no server, and only a recurring monitor of the primary judges the links. */
async function tend(
  context: Context,
  server: Server,
  occasion: 'probe' | 'monitor' | 'other',
): Promise<void> {
  if (occasion !== 'probe' && !isLoading(server)) await attempt(() => secureFiles(context, server));

  const reading = await readCluster(context);
  if (!isWritable(server)) return tendReplica(context, server, reading, { mayChange: occasion !== 'probe' });
  if (isPromoted(context, server, reading))
    return occasion === 'monitor' ? lead(context, server, reading) : reportPrimary(context, server);

  const state = formatState('hindered', 'it accepts writes, although the cluster has not promoted it');
  return publish(context, createReport(context, server, 'stray'), { score: SCORES.never, state });
}

/** Only the server decides the result. A cluster that does not answer fails no action. */
async function conclude(
  context: Context,
  result: Server | Hindrance | undefined,
  occasion: 'probe' | 'monitor' | 'other',
): Result {
  if (result !== undefined && !isHindrance(result)) {
    using server = result;
    await attempt(() => tend(context, server, occasion));
    return isWritable(server) ? OCF.runningPromoted : OCF.ok;
  }

  const noted = findServerProcess(context);
  if (result === undefined || noted === undefined) {
    await publishStop(context);
    return OCF.notRunning;
  }

  if (measurePatienceMs(noted) <= 0) {
    await publishStop(context);
    return [
      noted.isWritable ? OCF.failedPromoted : OCF.unknownError,
      `${result.message}, for ${MAX_SILENCE_S} s`,
    ];
  }
  await attempt(() => publishHindrance(context, noted, result));
  return noted.isWritable ? OCF.runningPromoted : OCF.ok;
}

export const monitor = async (context: Context, { isProbe }: { readonly isProbe: boolean }): Result =>
  conclude(context, await visit(context), isProbe ? 'probe' : 'monitor');

export async function notify(context: Context): Result {
  // A failover waits for each notification, and must not wait for a server that hangs.
  if (findServerProcess(context)?.silentSince === undefined)
    await conclude(context, await visit(context), 'other');
  return OCF.ok;
}

export async function start(context: Context): Result {
  // A server that a person has started since the probe would be a second primary.
  if (findServerProcess(context) !== undefined) await demote(context);
  if (findServerProcess(context) !== undefined) return OCF.ok;

  await startServerProcess(context);

  const opened = await revisit(context, result => !(result instanceof Absence), context.timeoutMs / 2);
  if (opened !== undefined && !isHindrance(opened)) opened[Symbol.dispose]();
  const result = await revisit(
    context,
    result => isHindrance(result) || !isLoading(result),
    LOAD_PATIENCE_MS,
  );

  const status = await conclude(context, result, 'other');
  return status === OCF.notRunning
    ? [OCF.unknownError, 'the server has ended during its start; its log has the reason']
    : status;
}

async function endProcess(context: Context, noted: ServerProcess, timeoutMs: number): Promise<void> {
  const killReserveMs = Math.min(KILL_RESERVE_MS, timeoutMs / 2);
  const patienceMs = Math.min(timeoutMs - killReserveMs, measurePatienceMs(noted));
  await stopServerProcess(context, noted, patienceMs);
}

export async function stop(context: Context): Result {
  const noted = findServerProcess(context);
  if (noted !== undefined) await endProcess(context, noted, context.timeoutMs);
  await publishStop(context);
  return OCF.ok;
}

export async function promote(context: Context): Result {
  const result = await visit(context);
  if (result === undefined || isHindrance(result)) {
    await conclude(context, result, 'other');
    return [OCF.unknownError, result?.message ?? 'the server does not run'];
  }

  using server = result;
  const first = await readCluster(context);
  if (isWritable(server) && isPromoted(context, server, first)) return OCF.ok;

  const isReady = !isWritable(server) && !isLoading(server);
  const view = { ...first, local: createReport(context, server, isReady ? 'replica' : 'unknown') };
  const obstacle = findObstacle(view);
  if (obstacle !== undefined) {
    await publish(context, view.local, { score: SCORES.never, state: formatState('waiting', obstacle) });
    return [OCF.unknownError, `it is not promoted: ${obstacle}`];
  }

  await writeRecord(
    context,
    first,
    planPromotion(view, { run: server.info.run_id ?? '', newStore: nameStore() }),
  );
  const reading = await readCluster(context);
  if (!isPromoted(context, server, reading)) return [OCF.unknownError, 'the record names another primary'];

  await server.client.send('REPLICAOF', 'NO', 'ONE');
  const noted = findServerProcess(context);
  if (noted !== undefined) saveNotes(context, { ...noted, isWritable: true });
  await beginLead(context, server, reading);
  return OCF.ok;
}

export async function demote(context: Context): Result {
  const begunAt = performance.now();
  const hasFailed = (): boolean => measurePatienceMs(findServerProcess(context) ?? {}) <= 0;
  const result = await revisit(
    context,
    result => !(result instanceof Silence) || hasFailed(),
    context.timeoutMs / 2,
  );

  if (result !== undefined && !isHindrance(result)) {
    using server = result;
    if (isWritable(server)) {
      // Without quorum, the record cannot change. The writes must end all the same.
      await attempt(async () => {
        const reading = await readCluster(context);
        if (isPromoted(context, server, reading)) await handOver(context, server, reading);
      });
      await endWrites(server.client);
    }
  } else {
    // Without a login, only a signal ends the writes. The next monitor finds the server stopped, and the cluster starts it.
    const noted = findServerProcess(context);
    if (noted !== undefined)
      await endProcess(context, noted, context.timeoutMs - (performance.now() - begunAt));
  }

  await conclude(context, await visit(context), 'other');
  return OCF.ok;
}
