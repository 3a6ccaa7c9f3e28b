/** The actions of the agent. Each returns an exit status of OCF, or throws the reason of its failure. */

import { uptime } from 'node:os';
import { attempt, listPlannedNodes } from '../agents/action.ts';
import { moveDurably } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import { OCF } from '../core/model/operation-status.ts';
import { chooseCourse } from '../core/replication/decision.ts';
import { listRecordedNodes } from '../core/replication/record.ts';
import { formatState, SCORES } from '../core/replication/states.ts';
import { endArchiving, endRepair, isArchiving, isRepairing, withFailedRepair } from './background.ts';
import { setAsideUnarchived } from './backlog.ts';
import type { Reading } from './cluster.ts';
import { applyClusterSettings, describeClusterSettings, inspectClusterSettings } from './cluster-file.ts';
import type { Context, Occasion, Settlement } from './context.ts';
import {
  findFullFolder,
  getSidePath,
  hasData,
  hasSideFile,
  hasUsableData,
  readControl,
} from './data-folder.ts';
import { returnTimelines } from './free-timeline.ts';
import { deleteRole } from './hand-start.ts';
import { rememberWalFolder } from './layout.ts';
import { log, logDecision } from './log.ts';
import { addAccepted, findManualWork, noticeNewData } from './manual-work.ts';
import { disownRestart, noticeOutsideRun } from './outside-run.ts';
import { promoteServer, reportPrimary, tendPrimary } from './primary.ts';
import { readServerFacts } from './queries.ts';
import { findNewTarget, rememberTargets } from './recovery-targets.ts';
import { checkSameData, rememberData, rememberStop } from './replaced-data.ts';
import { publishStop, reportWithoutServer } from './reports.ts';
import {
  checkNoSingleUser,
  findPostmaster,
  hasRecoverySignal,
  hasStandbySignal,
  killServer,
  listServerProcesses,
  startServer,
  stopServer,
  usesAgentSettings,
  writeStandbySignal,
} from './server.ts';
import { unlessUnreadable } from './settings-file.ts';
import { describeHang, isHung, recordSilence } from './silence.ts';
import { observeStandby, setSource, tendStandby } from './standby.ts';
import { listCandidates } from './standby-choice.ts';
import { describeLostTablespace, rememberTablespaces } from './tablespaces.ts';

/** An announced stop that has not happened by then was cancelled. */
const LEAVING_SECONDS = 60;

const KILL_SECONDS = 10;

const STARTED_OUTSIDE = 'PostgreSQL was started outside of the cluster';

const hasSuccessor = ({ peers, record }: Reading): boolean =>
  peers.some(({ node, hasRoom }) => node === record?.standby && hasRoom);

/** A standby beside the successor, which can become the synchronous one of that. */
const hasFurtherStandby = ({ peers, record }: Reading): boolean =>
  peers.some(({ node, hasRoom, isDelayed }) => node !== record?.standby && hasRoom && !isDelayed);

async function canFailOver({ cluster }: Context): Promise<boolean> {
  const reading = await cluster.read().catch(() => undefined);
  return reading !== undefined && hasSuccessor(reading);
}

function findDiskFault({ instance }: Context): string | undefined {
  const folder = findFullFolder(instance);
  return folder === undefined ? describeLostTablespace(instance) : `the disk of ${folder} is full`;
}

const isPromoted = ({ run }: Context): boolean => run.state?.generation !== undefined;

/** A silent standby is no target for a switchover. One in the record keeps its score, because no other could take over. */
async function withdrawUnlessRecorded({ cluster, node }: Context): Promise<void> {
  const { record } = await cluster.read();
  if (record !== undefined && !listRecordedNodes(record).includes(node))
    await cluster.publish({ score: SCORES.never });
}

/**
 * Returns nothing if work is left. A refused connection, a slow query or a silent cluster is no reason to restart the database:
 * the next monitor tries again.
 */
async function tend(context: Context, occasion: Occasion = {}): Promise<Settlement | undefined> {
  const { instance, run, cluster } = context;
  const begin = uptime();
  await attempt(() => run.delete('server-ended'));
  await attempt(() => addAccepted(instance, []));
  await attempt(() => rememberTablespaces(instance));
  try {
    let settlement: Settlement | undefined;
    if (isRepairing(context)) {
      await cluster.read();
      const report = { ...reportWithoutServer(context), state: 'repairing' } as const;
      await cluster.publish({
        report,
        score: SCORES.never,
        state: withFailedRepair(context, run.read('progress') ?? formatState('repairing')),
      });
    } else {
      if (occasion.mayRepair) await attempt(() => applyClusterSettings(context));
      settlement = await (isPromoted(context) ? tendPrimary : tendStandby)(context, occasion);
      if (occasion.mayRepair) await attempt(() => inspectClusterSettings(context));
      await cluster.publish(describeClusterSettings(context));
    }
    run.update({ silentSince: undefined });
    return settlement;
  } catch (error) {
    const isSilent = await recordSilence(context, error, begin).catch(() => false);
    const state = formatState('hindered', describeError(error));
    await attempt(() => cluster.publish({ state }));
    if (isSilent && !isPromoted(context)) await attempt(() => withdrawUnlessRecorded(context));
    await attempt(() => logDecision(context, 'state', state));
    return undefined;
  }
}

/** Data that do not start after a rewind need a copy. Returns whether these are such data. */
function rejectRewind({ instance, run }: Context): boolean {
  if (!hasSideFile(instance, 'rewound')) return false;
  moveDurably(getSidePath(instance, 'rewound'), getSidePath(instance, 'unusable'));
  run.update({ expectsServer: false });
  return true;
}

/**
 * Starts no server on data that wait for a copy, or for a person's recovery. With `mayDefer`, a crashed primary leaves its start to the
 * first monitor, because the promotion of its successor waits for this action.
 */
async function launch(context: Context, { mayDefer = false } = {}): Promise<'deferred' | undefined> {
  const { instance, run, cluster } = context;
  checkNoSingleUser(instance);
  noticeNewData(instance);
  if (hasUsableData(instance) && !hasRecoverySignal(instance)) await noticeOutsideRun(context);
  // Data that a person has given up can also have WAL that the archive needs.
  if (hasData(instance) && !hasRecoverySignal(instance) && !isArchiving(context))
    await attempt(() => setAsideUnarchived(instance));
  if (!hasUsableData(instance) || hasRecoverySignal(instance)) {
    run.update({ expectsServer: false });
    return undefined;
  }
  await attempt(() => rememberData(instance));
  await attempt(() => applyClusterSettings(context));
  const control = readControl(instance);
  const reading = await cluster.read();
  const isManual = findManualWork(instance, control.position) !== undefined;
  // The other nodes start at the same time, and choose their scores when their servers are ready.
  if (isManual) await publishStop(context);
  if ((reading.record?.system ?? control.position.system) !== control.position.system)
    throw new Error(`${instance.data} has another database than the cluster`);
  const fault = findDiskFault(context);
  if (fault !== undefined) throw new Error(fault);
  // A copy that a person has promoted has reached its target.
  const target = isManual ? undefined : findNewTarget(instance);
  if (target !== undefined)
    throw new Error(
      `a start by the cluster would ignore ${target}: put the node in standby and start PostgreSQL by hand, or delete that setting`,
    );
  returnTimelines(instance);
  await attempt(() => rememberWalFolder(instance));

  // The standby of a crashed primary takes over. If the recovery fails, a monitor reports that.
  const delaysFailover =
    control.wasPrimary &&
    !control.isShutDown &&
    reading.record?.primary === context.node &&
    hasSuccessor(reading);
  // After work by hand, this copy can have confirmed commits that the successor lacks.
  const isOrdinary = !isManual && !hasSideFile(instance, 'outside-run');
  // Without a further standby, the successor would commit to one disk for longer.
  if (mayDefer && delaysFailover && isOrdinary && hasFurtherStandby(reading)) {
    run.update({ expectsServer: false });
    return 'deferred';
  }

  run.update({ expectsServer: true, hasCrashed: !control.isShutDown });
  try {
    await startServer(context, control, { delaysFailover });
    await attempt(() => rememberTargets(instance));
  } catch (error) {
    // No copy replaces a person's work, also if it does not start.
    if (isManual) throw error;
    const needsCopy =
      rejectRewind(context) ||
      chooseCourse({ ...reading, ...observeStandby(context, reading) }).kind === 'copy';
    // Otherwise the cause can be a wrong setting, and the data can be good.
    if (!needsCopy) throw error;
    run.update({ expectsServer: false });
  }
  return undefined;
}

async function start(context: Context): Promise<number> {
  if (context.run.state === undefined || !(isRepairing(context) || findPostmaster(context.instance))) {
    await checkSameData(context);
    await shutDown(context);
    if ((await launch(context, { mayDefer: true })) === 'deferred') {
      // After a boot, the successor has not seen the mark of this copy yet (rule 5).
      await publishStop(context);
      return OCF.ok;
    }
  }
  await tend(context);
  return OCF.ok;
}

async function shutDown(context: Context): Promise<void> {
  const { instance, run } = context;
  let wasPromoted = false;
  await attempt(() => {
    // In maintenance mode, a person can have replaced the data of the promoted server.
    wasPromoted = isPromoted(context) && findManualWork(instance) === undefined;
  });
  await endRepair(context);
  await endArchiving(context);
  // The mark moves over the commits since the last monitor.
  if (wasPromoted && findPostmaster(instance))
    await attempt(() => reportPrimary(context, readServerFacts(instance, 2000)));
  await stopServer(instance, context.timeoutMs / 2);
  await attempt(() => disownRestart(context));
  await attempt(() => deleteRole(instance));
  // A start by hand is then one of a standby, too.
  if (wasPromoted) await attempt(() => hasUsableData(instance) && writeStandbySignal(instance));
  run.clear();
}

/**
 * Ends a hung server as a crash would, which loses no commit. A clean shutdown would wait for minutes, and if it succeeded, the same
 * host would be promoted again. A primary without a successor is promoted again anyway, so it gets the time to write its buffers.
 */
async function killIfHung(context: Context): Promise<void> {
  const reason = describeHang(context);
  if (reason === undefined || (isPromoted(context) && !(await canFailOver(context)))) return;

  log(context.instance, `the server is killed: ${reason}`);
  context.run.update({ killedAt: uptime() });
  await killServer(context.instance, (KILL_SECONDS + 0.1) * 1000);
}

/**
 * No signal ends a process that waits for a stalled disk. Its successor would wait for the timeouts of the demotion and the stop,
 * after which the node is fenced anyway. Without fencing, a failed stop would block the database even after the disk has returned.
 */
async function checkKilled({ instance, run, cluster }: Context): Promise<void> {
  const killedAt = unlessUnreadable(() => run.state?.killedAt);
  if (killedAt === undefined || uptime() < killedAt + KILL_SECONDS) return;

  const [survivor] = listServerProcesses(instance);
  if (survivor !== undefined && (await cluster.hasFencing().catch(() => false)))
    throw new Error(`the process ${survivor.pid} of PostgreSQL has outlived SIGKILL by ${KILL_SECONDS} s`);
}

async function stop(context: Context): Promise<number> {
  await attempt(() => killIfHung(context));
  await checkKilled(context);
  await shutDown(context);
  await attempt(() => rememberStop(context));
  await attempt(() => publishStop(context));
  return OCF.ok;
}

async function promote(context: Context): Promise<number> {
  const { run, instance } = context;
  if (!run.state?.expectsServer || findPostmaster(instance) === undefined)
    throw new Error('the agent has started no server here');
  if (!usesAgentSettings(context)) throw new Error(STARTED_OUTSIDE);
  if (!isPromoted(context)) await promoteServer(context);
  await tend(context);
  return OCF.ok;
}

/** Whether a demotion may leave the restart of the server, for which the clients would wait, to the next monitor. */
async function mayStartLater(context: Context): Promise<boolean> {
  const { instance, cluster, node } = context;
  // After work by hand, only the start finds commits that the successor can lack.
  if (!isPromoted(context) || !usesAgentSettings(context)) return false;
  if (listPlannedNodes(context, 'stop').includes(node)) return true;

  // Any other node is refused, and this one is then promoted again.
  const reading = await cluster.read();
  const [successor] = listPlannedNodes(context, 'promote');
  if (successor === undefined || successor !== reading.record?.standby) return false;

  // Without a further standby, the successor would commit to one disk for longer.
  return listCandidates(context, reading, readServerFacts(instance, 2000)).some(name => name !== successor);
}

async function stopUntilMonitor(context: Context): Promise<number> {
  await shutDown(context);
  // The successor reads from the report whether this copy owes WAL to the archive.
  await attempt(() => setAsideUnarchived(context.instance));
  context.run.update({ expectsServer: false });
  await publishStop(context);
  return OCF.ok;
}

/** A primary becomes a standby only by a restart. After a failure, a stop follows in its place. */
async function demote(context: Context): Promise<number> {
  const { instance } = context;
  await killIfHung(context);
  await checkKilled(context);
  const hasEnded = findPostmaster(instance) === undefined || context.run.state?.killedAt !== undefined;
  if (hasEnded || findDiskFault(context) !== undefined) return stop(context);
  if (await mayStartLater(context).catch(() => false)) return stopUntilMonitor(context);
  if (isPromoted(context) || !hasStandbySignal(instance)) await shutDown(context);
  return start(context);
}

/** Withdraws the score, so that the recovery promotes another node. */
async function fail(context: Context, status: number, reason?: string): Promise<number> {
  if (reason !== undefined) process.stderr.write(`ocf-exit-reason:${reason}\n`);
  await attempt(() => publishStop(context));
  return status;
}

async function monitor(context: Context): Promise<number> {
  const { instance, run } = context;
  const isProbe = !Number(context.readMeta('interval'));
  if (run.state?.expectsServer === false && !isProbe && !isRepairing(context)) await resume(context);
  const { state } = run;
  if (findPostmaster(instance) !== undefined) {
    const isPrimary = isPromoted(context) || !hasStandbySignal(instance);
    // A probe only reports a server that others have started. The first recurring monitor fails it.
    if (state === undefined && isProbe) return fail(context, isPrimary ? OCF.runningPromoted : OCF.ok);
    const problem = await findFailure(context, isPrimary);
    if (problem !== undefined)
      return fail(context, isPrimary ? OCF.failedPromoted : OCF.unknownError, problem);
  } else if (state === undefined || (state.expectsServer && !rejectRewind(context))) {
    if (state !== undefined) await attempt(() => run.write('server-ended', ''));
    // A backend can outlive its postmaster, and only a stop ends it.
    const hasOrphans = isProbe && listServerProcesses(instance).length > 0;
    return fail(
      context,
      hasOrphans ? OCF.unknownError : OCF.notRunning,
      state && `PostgreSQL has ended: see ${instance.log}`,
    );
  }
  return tendInMonitor(context, { isProbe });
}

async function tendInMonitor(context: Context, { isProbe }: { readonly isProbe: boolean }): Promise<number> {
  const settlement = await tend(context, { mayRepair: !isProbe });

  // The verdict follows the query, so that a server that answers again has not failed.
  const hang = describeHang(context);
  if (hang !== undefined)
    return fail(context, isPromoted(context) ? OCF.failedPromoted : OCF.unknownError, hang);

  if (settlement !== undefined && !isProbe) context.onSettled?.(settlement.restingPids);
  return isPromoted(context) ? OCF.runningPromoted : OCF.ok;
}

/** After a repair, with or without success, and after a demotion or a start that has started no server. */
async function resume(context: Context): Promise<void> {
  const { run, instance, cluster } = context;
  await endRepair(context);
  run.update({ repair: undefined, expectsServer: findPostmaster(instance) !== undefined });
  if (!run.state?.expectsServer && (await cluster.isManaged().catch(() => false))) await launch(context);
}

async function findFailure(context: Context, isPrimary: boolean): Promise<string | undefined> {
  const { instance, run } = context;
  if (run.state === undefined || !usesAgentSettings(context)) return STARTED_OUTSIDE;
  if (isPrimary && !isPromoted(context))
    return 'PostgreSQL was promoted outside of the cluster, or its standby.signal was deleted';
  // A standby with a full disk can recover without a restart.
  if (!isPrimary) return isRepairing(context) ? undefined : describeLostTablespace(instance);
  const fault = findDiskFault(context);
  if (fault === undefined) return undefined;
  // Without a successor, a primary that can still read is better than none.
  return (await canFailOver(context)) ? fault : undefined;
}

async function notify(context: Context): Promise<number> {
  const { run, instance, readMeta } = context;
  const event = `${readMeta('notify_type')}-${readMeta('notify_operation')}`;
  const listNodes = (operation: string): readonly string[] => listPlannedNodes(context, operation);
  const postmaster = findPostmaster(instance);
  if (!run.state?.expectsServer || postmaster === undefined || !usesAgentSettings(context)) return OCF.ok;
  if (!isPromoted(context)) {
    // A standby follows the next primary only after a comparison of their data.
    if (event === 'pre-promote') await attempt(() => setSource(context, undefined));
    if (event.startsWith('post') && hasStandbySignal(instance)) await tend(context);
  } else if (event === 'pre-demote') {
    const [successor] = listNodes('promote');
    // A primary that has failed must not get its score back.
    if (successor !== undefined && !isHung(context) && (await findFailure(context, true)) === undefined)
      await tend(context, { successor });
  } else if (event.endsWith('stop') && !listNodes('stop').includes(context.node)) {
    run.update({
      leaving:
        event === 'pre-stop' ? { nodes: listNodes('stop'), until: uptime() + LEAVING_SECONDS } : undefined,
    });
    await tend(context);
  }
  return OCF.ok;
}

export const ACTIONS: Readonly<Record<string, (context: Context) => Promise<number>>> = {
  start,
  stop,
  monitor,
  promote,
  demote,
  notify,
  // The next monitor applies `strict` and `site_attribute`.
  'reload-agent': async () => OCF.ok,
  'validate-all': async () => OCF.ok,
};
