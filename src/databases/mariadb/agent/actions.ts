/** The actions of the agent. Each returns an exit status of OCF, or throws the reason of its failure. */
import { uptime } from 'node:os';
import { attempt, type Problem } from '../../../agents/action.ts';
import { ClusterSilence } from '../../../agents/cluster-link.ts';
import { describeError } from '../../../core/base/failure.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import type { Position } from '../../../core/replication/position.ts';
import { formatState } from '../../../core/replication/states.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { ERRORS, isDenial, Refusal, Silence } from '../client.ts';
import { isDiskFull } from '../data-folder.ts';
import { logIn } from './accounts.ts';
import { createReport, findPrimary, moveMark, publish, readCluster } from './cluster.ts';
import { type Context, isPromoted, ServerFault } from './context.ts';
import { endDonors } from './donors.ts';
import { awaitOpening, hasSuccessor, launch } from './launch.ts';
import { drain } from './link.ts';
import { log, logDecision } from './log.ts';
import { rememberStop } from './plain-run.ts';
import { type Occasion, tendPrimary } from './primary.ts';
import { endRepair, isRepairing, watchRepair } from './repair.ts';
import { tendReplica } from './replica.ts';
import { readReplicaFacts } from './replica-facts.ts';
import { demoteServer, promoteServer } from './role-change.ts';
import { findServer, isStartedByAgent, killServer, stopServer } from './server-process.ts';
import { publishStart, publishStop, tendWithoutServer } from './without-server.ts';

type Result = Promise<number | Problem>;

const HANG_SECONDS = 60;
/** A longer recovery continues after the start, because a promotion waits for all starts. */
const START_PATIENCE_MS = 15_000;
const OPENING_PATIENCE_MS = 2000;
/** The part of a timeout that is left for the kill. */
const KILL_RESERVE_MS = 10_000;
/** An announced stop that has not happened by then was cancelled. */
const LEAVING_SECONDS = 60;
const INVITATION_PATIENCE_MS = 5000;

const STARTED_OUTSIDE = 'MariaDB was started outside of the cluster';
const UNFINISHED = 'a promotion or a demotion was interrupted';

const isHung = ({ run }: Context): boolean =>
  uptime() > (run.state?.silentSince ?? Number.POSITIVE_INFINITY) + HANG_SECONDS;

const isHalfPromoted = (context: Context): boolean => isPromoted(context) && !context.run.state?.isServing;

/** The nodes on which the present transition performs this operation. */
const listPlannedNodes = ({ readMeta }: Context, operation: string): readonly string[] =>
  readMeta(`notify_${operation}_uname`).match(/\S+/g) ?? [];

/** Whether the agent cannot reach the server, and only a restart would end that. */
async function isSilence(context: Context, error: unknown): Promise<boolean> {
  if (error instanceof Silence || isDenial(error)) return true;

  // Clients with all privileges can also take the spare connection, while their commits wait for a lost standby.
  const isFull = error instanceof Refusal && error.errno === ERRORS.tooManyConnections;
  if (!isFull || !isPromoted(context)) return false;
  const { record, peers } = await readCluster(context);
  return (
    record?.standby !== undefined &&
    !peers.some(({ node, source }) => node === record.standby && source === context.node)
  );
}

async function tendServer(context: Context, occasion: Occasion): Promise<void> {
  const { instance, run } = context;
  using client = run.state?.isOpen ? await logIn(instance) : await awaitOpening(context, OPENING_PATIENCE_MS);
  if (client === undefined) return await publishStart(context);
  if (isPromoted(context)) return await tendPrimary(context, client, occasion);

  if ((await readReplicaFacts(context, client)).isWritable)
    throw new ServerFault('MariaDB accepts writes, although the cluster has not promoted it');
  await tendReplica(context, client, occasion);
}

/**
 * Returns the error, if there is one. A refused statement, a slow query or a silent cluster is no reason to restart the database: the next
 * monitor tries again.
 */
async function tend(context: Context, occasion: Occasion = {}): Promise<unknown> {
  const { run } = context;
  const begin = uptime();
  try {
    if (isRepairing(context)) await watchRepair(context);
    else if (run.state?.expectsServer) await tendServer(context, occasion);
    else await tendWithoutServer(context, occasion);
    run.update({ silentSince: undefined });
    return undefined;
  } catch (error) {
    // The server was not queried. A host that is overloaded by its hung server must not begin the minute again and again.
    if (!(error instanceof ClusterSilence)) {
      const isSilent = await isSilence(context, error).catch(() => false);
      run.update({ silentSince: isSilent ? (run.state?.silentSince ?? begin) : undefined });
    }

    const state = formatState('hindered', describeError(error));
    logDecision(context, 'state', state);
    await attempt(() => publish(context, { state }));
    return error;
  }
}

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
    if (server !== undefined)
      log(instance, `the server is killed, because its writes do not end: ${describeError(error)}`);
    if (server !== undefined) await killServer(server);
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

/** Withdraws the score, so that the recovery promotes another node. */
async function fail(context: Context, result: number | Problem): Result {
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

async function monitor(context: Context): Result {
  const { instance, run } = context;
  const isProbe = !Number(context.readMeta('interval'));
  if (!isProbe) await resume(context);

  const problem = findProcessProblem(context, { isProbe });
  if (problem !== undefined) {
    const wasStarted = run.state !== undefined;
    await fail(context, problem);
    // The report has left its cached values, which must not look like a started resource.
    if (!wasStarted) run.clear();
    return problem;
  }

  const error = await tend(context, { isMonitor: !isProbe });
  // A failure that the cluster ignores must not end the notifications.
  if (error === undefined && run.state?.isOpen) run.write('open', '');
  const failed = isPromoted(context) ? OCF.failedPromoted : OCF.unknownError;
  if (error instanceof ServerFault) return fail(context, [failed, error.message]);
  if (isHung(context))
    return fail(context, [failed, `MariaDB has not answered the agent for ${HANG_SECONDS} s`]);

  // Without a successor, a primary that can still read is better than none.
  const isFull = isPromoted(context) && isDiskFull(instance);
  if (
    isFull &&
    (await readCluster(context).then(
      reading => hasSuccessor(context, reading),
      () => false,
    ))
  )
    return fail(context, [failed, `the disk of ${instance.data} is full`]);

  return isPromoted(context) ? OCF.runningPromoted : OCF.ok;
}

/** The primary invites its successor in its own notification, which runs at the same time. */
async function awaitInvitation(context: Context): Promise<void> {
  await waitUntil(async () => {
    const primary = findPrimary(await readCluster(context));
    return primary === undefined || primary.invited === context.node;
  }, INVITATION_PATIENCE_MS);

  // The account changes only when the relay log is applied.
  await waitUntil(async () => {
    const reading = await readCluster(context);
    if (reading.record?.standby === context.node || findPrimary(reading)?.invited !== context.node)
      return true;
    return (await tend(context)) !== undefined;
  }, INVITATION_PATIENCE_MS);
}

async function notifyPrimary(context: Context, event: string): Promise<void> {
  const [successor] = listPlannedNodes(context, 'promote');
  const stopping = listPlannedNodes(context, 'stop');

  // A primary that has failed must not get its score back.
  if (isDiskFull(context.instance)) return;
  if (event === 'pre-demote' && successor !== undefined) await tend(context, { successor });

  if (event.endsWith('stop') && !stopping.includes(context.node)) {
    context.run.update({
      leaving: event === 'pre-stop' ? { nodes: stopping, until: uptime() + LEAVING_SECONDS } : undefined,
    });
    await tend(context);
  }
}

async function notify(context: Context): Result {
  const { instance, run, readMeta } = context;
  const event = `${readMeta('notify_type')}-${readMeta('notify_operation')}`;

  // A failover waits for each notification, and must not wait for a server that hangs.
  const answers = isStartedByAgent(context) && run.state?.isOpen && run.state.silentSince === undefined;
  if (!answers) return OCF.ok;

  if (isPromoted(context)) await notifyPrimary(context, event);
  else if (event === 'pre-demote') await attempt(() => awaitInvitation(context));
  else if (event.startsWith('post')) await tend(context);
  else if (event === 'pre-promote')
    await attempt(async () => {
      // The end of a link to a lost host takes a second. Now all replicas spend it at once.
      using client = await logIn(instance);
      await drain(context, client, 0);
    });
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
