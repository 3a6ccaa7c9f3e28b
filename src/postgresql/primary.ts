import { statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../agents/action.ts';
import { measureDisk, readText } from '../agents/files.ts';
import { assert } from '../core/base/assert.ts';
import { isExpectedFailure } from '../core/base/failure.ts';
import {
  findPrimary,
  planPromotion,
  planReplication,
  type Report,
  type Step,
} from '../core/replication/decision.ts';
import { formatRecord } from '../core/replication/record.ts';
import { COMMITS_WAIT, formatState, SCORES, WAL_STALLED } from '../core/replication/states.ts';
import { readProcess } from '../system/process-table.ts';
import { waitUntil } from '../system/wait-until.ts';
import { reportBacklog } from './backlog.ts';
import type { Reading } from './cluster.ts';
import { reportClusterSettings } from './cluster-file.ts';
import { watchConnections } from './connections.ts';
import type { Context, Occasion, Settlement } from './context.ts';
import { getSidePath, hasSideFile, listSegments, readMark, readPassword } from './data-folder.ts';
import { rememberTaken } from './free-timeline.ts';
import { saveRole } from './hand-start.ts';
import type { Instance } from './instance.ts';
import { findNewestKept } from './kept-folders.ts';
import { log, logDecision } from './log.ts';
import { claimTimeline } from './outside-run.ts';
import { findOwnAddress } from './own-address.ts';
import { endRecovery } from './promotion.ts';
import { dropCopySlots, query, readRows, readServerFacts, type ServerFacts } from './queries.ts';
import { moveMark } from './reports.ts';
import { findPrimaryRest } from './rest.ts';
import { findPostmaster, reloadServer } from './server.ts';
import {
  canResumeRecycling,
  deleteOverrides,
  formatStandbyNames,
  parseStandbyNames,
  REPLICATION_ROLE,
  writeSettings,
} from './settings.ts';
import { findPatienceMs } from './silence.ts';
import { offerSlots } from './slot-offer.ts';
import { hasStalled, judgeStall, nameStall, recordStall } from './stalled-wal.ts';
import { observeStandby, withReceivedWal } from './standby.ts';
import { chooseStandby, findFlushed } from './standby-choice.ts';
import { lookForUnloggedRows } from './unlogged-tables.ts';
import { findArchivedLsn, publishConsumers, tendBacklog } from './wal-consumers.ts';
import { adjustRetention } from './wal-retention.ts';

export async function promoteServer(context: Context): Promise<void> {
  const { instance, cluster, run } = context;
  if (cluster.isFile && hasSideFile(instance, 'pgpass'))
    throw new Error(`${instance.data} belongs to a cluster, and is not promoted outside of it`);
  const reading = await cluster.read();
  // With promoted-max=1, the cluster demotes or fences the former primary first, and that node's report can be outdated.
  const rival = context.readMeta('promoted_max') === '1' ? undefined : findPrimary(reading);
  if (rival !== undefined) throw new Error(`${rival.node} is the primary, and a database has only one`);
  const { local, facts } = observeStandby(context, reading);
  const steps = planPromotion({ ...reading, local: withReceivedWal(context, { ...reading, local }, facts) });
  if (isExpectedFailure(steps)) throw new Error(steps.message);
  const reason = reading.record
    ? `it is in the record (${formatRecord(reading.record)})`
    : 'it has the WAL of all nodes';
  log(instance, `promotion: ${reason}, and lacks the mark of no present node`);
  await performSteps(context, reading, steps, context.timeoutMs);
  for (const step of steps) if (step.kind === 'write') run.update({ generation: step.record.generation });
}

/** Returns whether all steps were confirmed. */
async function performSteps(
  context: Context,
  reading: Reading,
  steps: readonly Step[],
  patienceMs: number,
): Promise<boolean> {
  assert(
    steps.filter(({ kind }) => kind === 'write').length <= 1,
    'one reading allows one change of the record',
  );
  for (const step of steps) {
    if (step.kind === 'write') await context.cluster.write(reading, step.record);
    else if (step.kind === 'wait-for') await setAwaited(context, step.standby);
    else if (step.kind === 'promote') await endRecovery(context);
    else if (!(await waitForStandby(context, step.standby, patienceMs))) return false;
  }
  return true;
}

async function setAwaited(context: Context, awaited: string | undefined): Promise<void> {
  const { instance } = context;
  writeSettings(context, { awaited });
  reloadServer(instance);
  const isApplied = () =>
    readRows(instance, 'SHOW synchronous_standby_names').trim() === formatStandbyNames(context, awaited);
  if (findPostmaster(instance)?.isReady && !(await waitUntil(isApplied, 2000)))
    throw new Error('PostgreSQL does not reload its settings, so commits can wait: correct postgresql.conf');
}

/**
 * A reload reaches each process at its own time. The sender of the former standby releases commits until then. And commits begin to
 * wait only when the checkpointer has read the setting, which it does before each of these two sleeps.
 */
function isAwaitedAlone({ standbyNames, senders, checkpointer }: ServerFacts, standby: string): boolean {
  const synchronous = senders.filter(({ isSynchronous }) => isSynchronous);
  return (
    parseStandbyNames(standbyNames) === standby &&
    synchronous.length > 0 &&
    synchronous.every(({ name }) => name === standby) &&
    checkpointer !== null &&
    /^(?:CheckpointerMain|CheckpointWriteDelay)$/.test(checkpointer.wait ?? '') &&
    readProcess(checkpointer.pid)?.stateLetter === 'S'
  );
}

/**
 * A sender releases the waiting commits only when its standby replies. If all clients wait, no WAL follows, and the next reply would
 * come after up to 10 s. So this transaction writes a record. It does not wait for a disk.
 */
function provokeReply(instance: Instance): void {
  readRows(instance, 'SET synchronous_commit = off;\nSELECT pg_current_xact_id()');
}

async function waitForStandby({ instance }: Context, standby: string, patienceMs: number): Promise<boolean> {
  if (!(await waitUntil(() => isAwaitedAlone(readServerFacts(instance), standby), patienceMs))) return false;
  await attempt(() => provokeReply(instance));

  let goal: number | undefined;
  return waitUntil(() => {
    const facts = readServerFacts(instance);
    goal ??= facts.flushed;
    return findFlushed(facts, standby) >= goal;
  }, patienceMs);
}

function findWalStarts(instance: Instance, { position, segmentBytes }: ServerFacts) {
  const starts = listSegments(instance, segmentBytes)
    .map(({ lsn }) => lsn)
    .sort((left, right) => right - left);
  let gaplessLsn = position.lsn;
  for (const lsn of starts) if (lsn < gaplessLsn && lsn + segmentBytes >= gaplessLsn) gaplessLsn = lsn;
  return { oldestLsn: Math.min(gaplessLsn, starts.at(-1) ?? gaplessLsn), gaplessLsn };
}

/** The report of a primary. This function also moves the mark. */
export function reportPrimary(context: Context, facts: ServerFacts): Report {
  const { instance, node } = context;
  const { position, standbyNames, pageBytes, port } = facts;
  const report: Report = {
    node,
    state: 'primary',
    position,
    mark: readMark(instance),
    ...findWalStarts(instance, facts),
    archivedLsn: findArchivedLsn(instance, facts),
    backlog: reportBacklog(instance),
    logicalSlots: facts.logicalSlots,
    mayHaveUnloggedRows: context.run.state?.unlogged?.mayHaveRows,
    stall: nameStall(context),
    settings: reportClusterSettings(context),
    settingsError: facts.settingsError ?? undefined,
    address: { host: findOwnAddress(context), port },
  };
  // A commit is confirmed when the awaited standby has it, and without one when the local disk has it.
  const lsn =
    standbyNames === '' ? position.lsn : findFlushed(facts, parseStandbyNames(standbyNames) ?? standbyNames);
  // A flush up to the end of a page can end inside a WAL record, which a successor drops.
  const isEndOfRecord = lsn > position.timeline.begin && lsn % pageBytes !== 0;
  return moveMark(context, report, isEndOfRecord ? { ...position, lsn } : undefined);
}

async function correctSettings(context: Context, { standbyNames }: ServerFacts): Promise<void> {
  const awaited = parseStandbyNames(standbyNames);
  const hasStrictChanged = standbyNames !== formatStandbyNames(context, awaited);
  const wasOverridden = deleteOverrides(context);
  if (hasStrictChanged || wasOverridden || canResumeRecycling(context)) await setAwaited(context, awaited);
}

async function keepWalForStandbys(context: Context, reading: Reading, facts: ServerFacts): Promise<void> {
  const change = await adjustRetention(context, reading, facts);
  if (change !== undefined) await setAwaited(context, parseStandbyNames(facts.standbyNames));
  // Only a checkpoint deletes WAL.
  if (change === 'disk-low') requestCheckpoint(context.instance);
}

/** One standby leaves, the next one enters, and the result is published. */
const ROUNDS = 3;

/** Returns nothing while a step is left. */
export async function tendPrimary(
  context: Context,
  { successor, mayRepair }: Occasion = {},
): Promise<Settlement | undefined> {
  const { instance, cluster, run } = context;
  for (let round = 1; ; round += 1) {
    const reading = await cluster.read();
    const facts = readServerFacts(instance, findPatienceMs(context));
    recordStall(context, facts);
    // Only a monitor can report the failure.
    if (mayRepair) judgeStall(context, reading);
    const local = {
      ...reportPrimary(context, facts),
      slotOffer: await offerSlots(context, reading, facts, { mayRepair: mayRepair === true }),
    };
    await cluster.publish({ report: local, score: SCORES.primary, kept: findNewestKept(instance) });
    await attempt(() => claimTimeline(instance, facts.position.timeline));
    await attempt(() => saveRole(instance, { synchronous_standby_names: facts.standbyNames }));
    const awaited = parseStandbyNames(facts.standbyNames);
    const { wanted, reason } = await chooseStandby(context, reading, facts, successor);
    logDecision(context, 'synchronous standby', `${wanted ?? 'none'}, because ${reason}`);
    const generation = run.state?.generation ?? 0;
    const steps = planReplication(
      { ...reading, local },
      { system: facts.position.system, generation, awaited, wanted },
    );
    if (isExpectedFailure(steps)) throw new Error(steps.message);
    if (
      steps.length > 0 &&
      round < ROUNDS &&
      (await performSteps(context, reading, steps, successor ? 20_000 : 2000))
    )
      continue;
    await tendSurroundings(context, reading, facts, { mayRepair, isSettled: steps.length === 0 });
    return steps.length === 0 ? { restingPids: findPrimaryRest(context, reading, facts) } : undefined;
  }
}

function describeCommits(context: Context, { record }: Reading): string | undefined {
  if (hasStalled(context)) return WAL_STALLED;
  if (record?.standby !== undefined) return undefined;
  return context.isStrict ? COMMITS_WAIT : 'no synchronous standby';
}

/** All work beside the choice of the synchronous standby. `isSettled`: that choice has left no step. */
async function tendSurroundings(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
  { mayRepair, isSettled }: { readonly mayRepair: boolean | undefined; readonly isSettled: boolean },
): Promise<void> {
  const { instance, cluster } = context;
  if (isSettled) await correctSettings(context, facts);
  // A query that waits for a stalled disk would count as silence, which fails the primary without a test of its standby.
  const canWrite = !hasStalled(context, 1);
  if (canWrite) createReplicationRole(context);
  // Both would delay the entry of the standby.
  if (canWrite && reading.record?.standby !== undefined) {
    leaveCrowdedSegment(context, facts);
    hastenCheckpoint(context);
  }
  const copying = reading.peers.filter(
    ({ node, state }) => state !== 'stopped' && findFlushed(facts, node) < 0,
  );
  dropCopySlots(
    instance,
    facts,
    copying.map(({ node }) => node),
  );

  await cluster.publish({
    state: formatState('primary', describeCommits(context, reading)),
    connections: watchConnections(context, facts),
  });

  if (mayRepair) await attempt(() => tendBacklog(context, facts.position, { isFinal: true }));
  if (mayRepair) await attempt(() => lookForUnloggedRows(context));
  await attempt(() => rememberTaken(instance, reading.peers));
  await publishConsumers(context, reading, { asPrimary: facts });
  // No transition waits for it. After a step, the facts can name a former standby.
  if (mayRepair && isSettled) await attempt(() => keepWalForStandbys(context, reading, facts));
}

const MAX_FILES_OF_SEGMENT = 2;

/** Each promotion copies the present WAL file. A quiet database stays in that segment, so no checkpoint would delete the copies. */
function leaveCrowdedSegment({ instance }: Context, { flushed, segmentBytes }: ServerFacts): void {
  const files = listSegments(instance, segmentBytes).filter(
    ({ lsn }) => lsn < flushed && flushed < lsn + segmentBytes,
  );
  if (
    files.length > MAX_FILES_OF_SEGMENT &&
    measureDisk(join(instance.data, 'pg_wal')).free > 3 * segmentBytes
  )
    query(instance, 'SELECT pg_switch_wal()');
}

/** The timeout ends only the wait for the checkpoint. */
function requestCheckpoint(instance: Instance): void {
  query(instance, '\\unset ON_ERROR_STOP\nSET statement_timeout = 1000;\nCHECKPOINT;');
}

/** pg_rewind of PostgreSQL 15 fails on data that have no checkpoint on their timeline, and the first one takes minutes. */
function hastenCheckpoint({ instance, run }: Context): void {
  if (run.state?.hasCheckpoint || readText(join(instance.data, 'PG_VERSION'))?.trim() !== '15') return;
  requestCheckpoint(instance);
  run.update({ hasCheckpoint: true });
}

/** Once after each promotion, and after each set-up. Beside the replication, the role has the permissions for `pg_rewind`. */
function createReplicationRole({ instance, run }: Context): void {
  const passwordFileMs = statSync(getSidePath(instance, 'pgpass'), { throwIfNoEntry: false })?.mtimeMs;
  const password = readPassword(instance);
  if (password === undefined || run.state?.passwordFileMs === passwordFileMs) return;
  query(
    instance,
    `SET password_encryption = 'scram-sha-256';
SET pg_stat_statements.track_utility = off;
BEGIN;
DO $$ BEGIN CREATE ROLE ${REPLICATION_ROLE}; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
ALTER ROLE ${REPLICATION_ROLE} LOGIN REPLICATION PASSWORD '${password}';
ALTER ROLE ${REPLICATION_ROLE} SET statement_timeout = 0;
GRANT pg_checkpoint TO ${REPLICATION_ROLE};
GRANT CONNECT ON DATABASE postgres TO ${REPLICATION_ROLE};
GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
  pg_read_binary_file(text, bigint, bigint, boolean) TO ${REPLICATION_ROLE};
COMMIT;`,
  );
  run.update({ passwordFileMs });
}
