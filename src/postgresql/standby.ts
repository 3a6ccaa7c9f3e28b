/** Lets a copy follow the primary, and publishes whether it can take over. */

import { uptime } from 'node:os';
import { attempt } from '../agents/action.ts';
import { MEGABYTE } from '../agents/files.ts';
import { isExpectedFailure } from '../core/base/failure.ts';
import {
  type Course,
  chooseCourse,
  findPrimary,
  planPromotion,
  type Report,
  type View,
} from '../core/replication/decision.ts';
import { formatState, NO_SERVER, SCORES, WAL_STALLED } from '../core/replication/states.ts';
import { readProcessFile } from '../system/process-table.ts';
import { waitUntil } from '../system/wait-until.ts';
import { beginRepair, withFailedRepair } from './background.ts';
import { reportBacklog } from './backlog.ts';
import type { Reading } from './cluster.ts';
import { reportClusterSettings } from './cluster-file.ts';
import { watchConnections } from './connections.ts';
import type { Context, Occasion, Settlement } from './context.ts';
import { deleteSideFiles, hasUsableData, isDiskFull, readControl, readMark } from './data-folder.ts';
import { describeDisconnection, tryConnection } from './disconnection.ts';
import { rememberTaken } from './free-timeline.ts';
import { saveRole } from './hand-start.ts';
import { findNewestKept } from './kept-folders.ts';
import { logDecision } from './log.ts';
import { protectOutsideCommits } from './outside-run.ts';
import { dropCopySlots, query, readServerFacts, type ServerFacts } from './queries.ts';
import { moveMark, reportWithoutServer, withManualWork } from './reports.ts';
import { findStandbyRest } from './rest.ts';
import {
  findPostmaster,
  hasRecoverySignal,
  listServerProcesses,
  reloadServer,
  stopServer,
} from './server.ts';
import { formatSource, writeSettings } from './settings.ts';
import { findPatienceMs } from './silence.ts';
import { chooseSlot, dropFormerSlots, reportSlotCopies } from './slot-copies.ts';
import { hasStalled, recordStall, testDisk } from './stalled-wal.ts';
import { MAX_LAG_BYTES } from './standby-choice.ts';
import { findBareBackup, findStoredPosition } from './stored-wal.ts';
import { publishConsumers, rememberArchiver, tendBacklog } from './wal-consumers.ts';

/** A recovery that stays in one WAL file for this time cannot get the next one. */
const STUCK_SECONDS = 120;

/** The address of a new primary waits for the notifications of its standbys. */
const JOIN_PATIENCE_MS = 500;

interface Observation {
  readonly local: Report;
  readonly facts?: ServerFacts;
}

export function observeStandby(context: Context, reading: Reading): Observation {
  const observation = observeServer(context, reading);
  const local = withManualWork(context, { ...reading, local: observation.local });
  // A new conflict changes the stamp in the position.
  if (protectOutsideCommits(context.instance, { ...reading, local })) return observeStandby(context, reading);
  return { ...observation, local };
}

function observeServer(context: Context, reading: Reading): Observation {
  const { instance, node } = context;
  if (!hasUsableData(instance) || hasRecoverySignal(instance)) return { local: reportWithoutServer(context) };
  const postmaster = findPostmaster(instance);
  const mark = readMark(instance);
  if (!postmaster?.isReady) {
    const { position } = readControl(instance);
    const backup = findBareBackup(instance, position);
    const local: Report = {
      node,
      mark,
      state: postmaster ? 'starting' : 'stopped',
      // Without WAL, the copy is neither a candidate nor a rival in an election.
      ...(backup === undefined ? { position } : { backup }),
    };
    return {
      local: {
        ...local,
        isAtEnd: postmaster !== undefined && isRecoveryStuck(context, { ...reading, local }),
      },
    };
  }
  let facts = readServerFacts(instance, findPatienceMs(context));
  // A recovery at its end wakes each second to look for WAL.
  if (!facts.isStreaming && [null, 'RestoreCommand'].includes(facts.recoveryWait))
    facts = readServerFacts(instance);
  // If each refused request for WAL takes longer than the interval between two, the recovery never sleeps.
  const asksPrimary = facts.recoveryWait === 'RecoveryWalStream' && findPrimary(reading) !== undefined;
  const isAtEnd =
    !facts.isStreaming && (facts.recoveryWait === 'RecoveryRetrieveRetryInterval' || asksPrimary);
  return {
    local: {
      node,
      mark,
      state: 'standby',
      position: facts.position,
      isAtEnd,
      hasRoom: !isDiskFull(instance),
      isDelayed: facts.isDelayed,
      slotCopies: reportSlotCopies(facts),
    },
    facts,
  };
}

/** The titles of the processes name the WAL that they apply and receive. */
function isRecoveryStuck({ instance, run }: Context, view: View): boolean {
  const titles = listServerProcesses(instance)
    .map(({ pid }) => readProcessFile(pid, 'cmdline'))
    .join();
  const places = titles.match(/\b[\dA-F]{24}\b|streaming \w+\/\w+/g);
  const sign = `${places} ${view.local.position?.lsn} ${findPrimary(view)?.node}`;
  const { recovery } = run.state ?? {};
  if (recovery?.sign === sign) return places !== null && uptime() > recovery.since + STUCK_SECONDS;
  run.update({ recovery: { sign, since: uptime() } });
  return false;
}

/** A promotion also applies the WAL that is only on the disk. */
export function withReceivedWal({ instance }: Context, view: View, facts: ServerFacts | undefined): Report {
  if (facts === undefined) return view.local;
  // Only an election is worth a look into the files.
  if (findPrimary(view) === undefined)
    return { ...view.local, position: findStoredPosition(instance, facts) };
  return { ...view.local, position: { ...facts.position, lsn: facts.flushed } };
}

/** Returns whether the settings have changed. */
export function setSource(context: Context, primary: Report | undefined, facts?: ServerFacts): boolean {
  const source = primary?.address;
  const slot = primary && chooseSlot(context, primary, facts);
  const wanted = source === undefined ? '' : formatSource(context.instance, source, context.node);
  const hasChanged = writeSettings(context, { source, slot });
  if (hasChanged || (facts?.source ?? wanted) !== wanted) reloadServer(context.instance);
  return hasChanged;
}

/**
 * A new primary commits to one disk until a standby reports its timeline. The server usually reaches that within 100 ms, and the next
 * monitor would report it only after 3 s. Returns whether the server has just reached it.
 */
async function waitForTimeline(
  { instance }: Context,
  primary: Report | undefined,
  facts: ServerFacts | undefined,
): Promise<boolean> {
  const wanted = primary?.position?.timeline.id;
  if (wanted === undefined || facts === undefined) return false;
  if (facts.isDelayed || facts.position.timeline.id === wanted) return false;

  return waitUntil(() => {
    const { isStreaming, position } = readServerFacts(instance);
    return isStreaming && position.timeline.id === wanted;
  }, JOIN_PATIENCE_MS);
}

/** Returns nothing while the server starts, or needs a repair or a restart. */
export async function tendStandby(
  context: Context,
  occasion: Occasion = {},
): Promise<Settlement | undefined> {
  const { mayRepair } = occasion;
  const { instance, cluster, run } = context;
  const reading = await cluster.read();
  const { local, facts } = observeStandby(context, reading);
  const course = chooseCourse({ ...reading, local });
  logDecision(context, 'course', `${course.kind}, because ${course.reason}`);
  const primary = course.kind === 'follow' ? course.primary : undefined;
  // A primary that shuts down still sends its last WAL.
  const keepsSource = course.kind === 'wait' && facts?.isStreaming;
  const hasServer = ['starting', 'standby'].includes(local.state);
  const hasNewSource = hasServer && !keepsSource && setSource(context, primary, facts);
  // The second pass finds the timeline, so it does not wait again.
  if (hasNewSource && (await waitForTimeline(context, primary, facts))) return tendStandby(context, occasion);

  const received = moveMark(
    context,
    withReceivedWal(context, { ...reading, local }, facts),
    facts && primary?.mark,
  );
  const view = { ...reading, local: received };
  if (facts !== undefined) recordStall(context, facts);
  const survivedStall = await testDisk(context, reading, primary);
  const report = {
    ...local,
    mark: received.mark,
    backlog: reportBacklog(instance),
    survivedStall,
    settings: reportClusterSettings(context),
  };
  await attempt(() => rememberArchiver(instance, primary, reading.peers));
  await attempt(() => rememberTaken(instance, [local, ...reading.peers]));
  await publishConsumers(context, reading, { asFollower: primary && facts });
  if (course.kind === 'rewind' || course.kind === 'copy') {
    await cluster.publish({ report, score: SCORES.never });
    if (mayRepair && (await cluster.isManaged())) await beginRepair(context, course);
    await cluster.publish({
      state: withFailedRepair(
        context,
        run.read('progress') ?? formatState('repairing', `a ${course.kind} is due`),
      ),
    });
    return undefined;
  }
  const needsWal = facts !== undefined && !facts.isStreaming && facts.recoveryWait !== 'RecoveryApplyDelay';
  if (primary === undefined || !needsWal) run.update({ disconnection: undefined });
  else if (mayRepair) tryConnection(context, primary);
  const { score, state } = withStall(context, facts, judge(context, view, course, facts));
  const shown = facts?.isStreaming ? state : withFailedRepair(context, state);
  await cluster.publish({
    report,
    kept: findNewestKept(instance),
    score,
    state: shown,
    connections: watchConnections(context, facts),
  });
  logDecision(context, 'state', state);
  const history = findPrimary(view)?.position;
  if (mayRepair && history !== undefined && course.kind !== 'wait')
    await attempt(() => tendBacklog(context, history, { isFinal: course.kind === 'follow' }));
  if (facts === undefined) return undefined;
  deleteSideFiles(instance, 'rewound');
  if (facts.isStreaming) await recordStreaming(context, facts, primary);
  dropCopySlots(instance, facts, []);
  await attempt(() => dropFormerSlots(context, facts, primary));
  if (mayRepair && hasOutgrownLimits(context, facts) && (await cluster.isManaged())) {
    // The next monitor starts it with the values of the primary.
    run.update({ expectsServer: false });
    await stopServer(instance, context.timeoutMs / 3);
    return undefined;
  }
  return { restingPids: findStandbyRest(context, reading, { facts, primary, score }) };
}

async function recordStreaming(
  { instance, run }: Context,
  facts: ServerFacts,
  primary: Report | undefined,
): Promise<void> {
  run.update({ attempts: undefined });
  await attempt(() => saveRole(instance, { primary_conninfo: facts.source }));
  // Another node has got the promotion that the person has decided.
  deleteSideFiles(instance, 'free-timeline');
  if (facts.position.timeline.id === primary?.position?.timeline.id) deleteSideFiles(instance, 'outside-run');
}

interface Judgement {
  readonly score: string;
  readonly state: string;
}

/** A stalled standby only warns. It keeps its score, because no other node may be able to take over. */
const withStall = (context: Context, facts: ServerFacts | undefined, judgement: Judgement): Judgement =>
  facts !== undefined && hasStalled(context)
    ? { ...judgement, state: formatState('hindered', WAL_STALLED) }
    : judgement;

/** A standby pauses for ever when its primary raises a setting such as `max_connections`. */
const hasOutgrownLimits = ({ instance }: Context, { recoveryWait }: ServerFacts): boolean =>
  recoveryWait === 'RecoveryPause' &&
  Object.entries(readControl(instance).limits).some(
    ([name, value]) => Number(query(instance, `SHOW ${name}`)) < value,
  );

function judge(context: Context, view: View, course: Course, facts: ServerFacts | undefined): Judgement {
  const { record, local } = view;
  const { never } = SCORES;
  if (course.kind === 'conflict') return { score: never, state: formatState('conflict', course.reason) };
  // A promotion needs a new WAL file.
  if (local.hasRoom === false) return { score: never, state: formatState('hindered', 'its disk is full') };
  // Its replay has paused, and a promotion would end the server.
  if (facts !== undefined && hasOutgrownLimits(context, facts))
    return { score: never, state: formatState('starting') };
  const promotion = planPromotion(view);
  const asPrimary = context.run.state?.hasCrashed ? SCORES.crashedPrimary : SCORES.stoppedPrimary;
  const recorded = record?.primary === local.node ? asPrimary : SCORES.recorded;
  const score = isExpectedFailure(promotion) || local.state === 'stopped' ? never : recorded;
  if (isExpectedFailure(promotion) && findPrimary(view) === undefined)
    return { score, state: formatState('waiting', `${promotion.message}${facts ? '' : NO_SERVER}`) };
  if (facts === undefined) return { score, state: formatState('starting') };
  const condition = record?.standby === local.node ? 'synchronous standby' : 'standby';
  if (course.kind === 'wait') return { score, state: formatState(condition) };
  if (!facts.isStreaming) {
    // The server connects only when it needs more WAL.
    const cause = facts.recoveryWait === 'RecoveryApplyDelay' ? ' until it has applied its delayed WAL' : '';
    return {
      score,
      state: formatState(condition, `${describeDisconnection(context, course.primary)}${cause}`),
    };
  }
  const { lsn, timeline } = course.primary.position;
  // A delayed standby is meant to apply its WAL late.
  const reached = facts.isDelayed ? facts.received : facts.position.lsn;
  const isClose = lsn - facts.flushed < MAX_LAG_BYTES && facts.position.timeline.id === timeline.id;
  return {
    score: score === never && isClose ? SCORES.streaming : score,
    state: formatState(condition, describeLag(lsn - reached)),
  };
}

/** In coarse steps, because each change of the text causes a run of the scheduler. */
const describeLag = (bytes: number): string | undefined =>
  bytes < MAX_LAG_BYTES ? undefined : `over ${2 ** Math.floor(Math.log2(bytes / MEGABYTE))} MB behind`;
