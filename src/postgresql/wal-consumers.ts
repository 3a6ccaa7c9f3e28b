/** Watches over the archive and the logical slots, which a change of the primary can leave without WAL. */
import { statSync } from 'node:fs';
import { attempt } from '../agents/action.ts';
import { describeError } from '../core/base/failure.ts';
import { belongsInArchive } from '../core/postgresql/archive.ts';
import { formatHeldSlots } from '../core/postgresql/logical-slots.ts';
import type { PlacedReport, Report, View } from '../core/replication/decision.ts';
import { listTimelines, type Position } from '../core/replication/position.ts';
import { beginArchiving, isArchiving } from './background.ts';
import { dropUnarchived, listUnarchived, readBacklog, recordHole, returnToServer } from './backlog.ts';
import type { Context } from './context.ts';
import {
  deleteSideFiles,
  getSidePath,
  getStatusPath,
  isSegment,
  listReady,
  parseSegment,
  readSideFile,
  readSideJson,
  updateSideFile,
} from './data-folder.ts';
import { findRivalTimeline } from './free-timeline.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { type IdleSlot, isCopySlot, type ServerFacts } from './queries.ts';
import { listSupersededSlots } from './slot-copies.ts';
import { listHeldSlots } from './slot-offer.ts';

const STALL_SECONDS = 60;

/** A former primary whose archiver was behind at its last report. */
interface Debt {
  readonly node: string;
  readonly timeline: number;
  /** The archive needs its segments up to this byte. */
  readonly end: number;
}

const listDebts = (instance: Instance) => readSideJson<readonly Debt[]>(instance, 'archive-debts') ?? [];
const saveDebts = (instance: Instance, debts: readonly Debt[]): void =>
  updateSideFile(instance, 'archive-debts', debts.length === 0 ? '' : JSON.stringify(debts));

/** With archive_mode=always, the standbys archive all WAL themselves. */
export function findArchivedLsn(
  instance: Instance,
  { archiveMode, flushed, segmentBytes }: ServerFacts,
): number | undefined {
  if (archiveMode !== 'on') return undefined;
  const oldest = listReady(instance).find(isSegment);
  return oldest === undefined ? flushed - (flushed % segmentBytes) : parseSegment(oldest, segmentBytes).lsn;
}

interface Archived {
  readonly node: string;
  readonly timeline: number;
  readonly lsn: number;
}

/** The report of the primary is deleted with its node. */
export function rememberArchiver(
  instance: Instance,
  primary: PlacedReport | undefined,
  peers: readonly Report[],
): void {
  const save = (archived: Archived): void => updateSideFile(instance, 'archived', JSON.stringify(archived));
  if (primary !== undefined) {
    const { node, position, archivedLsn: lsn } = primary;
    if (lsn === undefined) deleteSideFiles(instance, 'archived');
    else save({ node, timeline: position.timeline.id, lsn });
    return;
  }
  // A demoted primary that owes nothing can leave the cluster before the next promotion.
  const archived = readSideJson<Archived>(instance, 'archived');
  const backlog = peers.find(({ node }) => node === archived?.node)?.backlog;
  if (backlog?.count === 0 && backlog.timeline === archived?.timeline && backlog.end > archived.lsn)
    save({ ...archived, lsn: backlog.end });
}

function findDebt(
  { node, timeline, lsn }: Archived,
  { position, segmentBytes }: ServerFacts,
): Debt | undefined {
  const i = position.ancestors.findIndex(({ id }) => id === timeline);
  // A restore has gone back behind that timeline.
  if (i < 0) return undefined;
  // The next timeline has its own file for the segment with the fork.
  const fork = (position.ancestors[i + 1] ?? position.timeline).begin;
  const end = fork - (fork % segmentBytes);
  return lsn < end ? { node, timeline, end } : undefined;
}

/** Runs after a promotion. */
export function takeOverArchive(context: Context, facts: ServerFacts): void {
  const { instance } = context;
  const archived = readSideJson<Archived>(instance, 'archived');
  const debt = archived && findDebt(archived, facts);
  if (debt !== undefined) saveDebts(instance, [...listDebts(instance), debt]);
  deleteSideFiles(instance, 'archived');
  if (!isArchiving(context)) returnToServer(instance, facts.position);
}

/** Only a recurring monitor calls it. `isFinal`: the copy is no conflict, so no person can still choose its other WAL. */
export async function tendBacklog(
  context: Context,
  primary: Position,
  { isFinal }: { readonly isFinal: boolean },
): Promise<void> {
  const { instance, cluster } = context;
  // The list has one writer at a time.
  if (isArchiving(context)) return;
  const files = listUnarchived(instance);
  if (files.length === 0 || !(await cluster.isManaged())) return;
  const diverged = files.filter(file => !belongsInArchive(file, primary));
  if (isFinal && diverged.length > 0) {
    log(
      instance,
      `${diverged.length} files from ${diverged[0]?.name} on are not archived: the primary has another history`,
    );
    dropUnarchived(instance, diverged);
  }
  if (diverged.length < files.length) await beginArchiving(context, primary);
}

function settleDebts(instance: Instance, peers: readonly Report[]): readonly Debt[] {
  const open = listDebts(instance).filter(({ node, timeline, end }) => {
    const { state, backlog } = peers.find(peer => peer.node === node) ?? {};
    const isRolledBack = backlog?.timeline === timeline && backlog.end < end;
    if (backlog !== undefined && backlog.timeline >= timeline && !isRolledBack) return backlog.count > 0;
    // A copy sets its files aside before it starts.
    if (state !== 'standby') return true;
    recordHole(
      instance,
      `${node} has returned without the last WAL of timeline ${timeline}, which it may not have archived`,
    );
    return false;
  });
  saveDebts(instance, open);
  return open;
}

/** No restore of the database needs WAL outside of `history`. While that is unknown, all WAL counts. */
function describeHole(
  { instance, run, cluster }: Context,
  peers: readonly Report[],
  history: Position | undefined,
): string | undefined {
  const isNeeded = ({ timeline }: Debt): boolean =>
    history === undefined || listTimelines(history).some(({ id }) => id === timeline);
  // A running copy reports its own backlog.
  const debt = settleDebts(instance, peers)
    .filter(isNeeded)
    .find(({ node }) => !peers.some(peer => peer.node === node && peer.state !== 'stopped'));
  const hole = readSideFile(instance, 'archive-hole');
  if (hole !== undefined)
    return `lost: ${hole}; make a new backup, and then delete ${getSidePath(instance, 'archive-hole')}`;
  const last = readBacklog(instance)?.files.findLast(
    file => history === undefined || belongsInArchive(file, history),
  );
  if (last !== undefined)
    return `pending: its WAL up to ${last.name} is not archived yet; ${run.read('archive-problem') ?? 'the agent sends it in the background'}`;
  if (debt === undefined) return undefined;
  // A start by hand would count as a failure of that copy.
  const cleanup = `crm resource cleanup ${cluster.resource} ${debt.node}`;
  const remedy = `repair that node, bring it online and run "${cleanup}", or make a new backup and delete ${getSidePath(instance, 'archive-debts')}`;
  return `pending: the copy on ${debt.node} may not have archived the last WAL of timeline ${debt.timeline}; ${remedy}`;
}

function describeRival(instance: Instance, { archiveMode, position }: ServerFacts): string | undefined {
  const rival = archiveMode === 'off' ? undefined : findRivalTimeline(instance, position.timeline.id);
  if (rival === undefined) return undefined;
  return `forked: another copy has written timeline ${rival}, and the primary is on ${position.timeline.id}`;
}

function describeArchiver(instance: Instance, { archiveMode, failedFile }: ServerFacts): string | undefined {
  const ready = archiveMode === 'off' ? [] : listReady(instance);
  if (ready[0] === undefined) return undefined;
  if (failedFile !== null && ready.includes(failedFile))
    return `failing: ${failedFile} cannot be archived; ${instance.log} has the reason`;
  const since = statSync(getStatusPath(instance, ready[0], 'ready'), { throwIfNoEntry: false })?.mtimeMs;
  const isStalled = since !== undefined && Date.now() - since > STALL_SECONDS * 1000;
  return isStalled ? `stalled: WAL has waited for the archiver for over ${STALL_SECONDS} s` : undefined;
}

function describeIdleSlot({ name, holdsWal, holdsRows }: IdleSlot): string {
  const held = [holdsWal && 'WAL on this disk', holdsRows && 'VACUUM on the primary'].filter(Boolean);
  return `its inactive slot ${name} holds back ${held.join(' and ') || 'nothing'}; "SELECT pg_drop_replication_slot('${name}')" there drops it, and discards the changes that its consumer has not read`;
}

interface Servers {
  /** The facts of the local server, if it is the primary. */
  readonly asPrimary?: ServerFacts | undefined;
  /** The same, if it follows one. Without a primary, its slots can be needed again after its promotion. */
  readonly asFollower?: ServerFacts | undefined;
}

/** The agent or the synchronization takes care of all others. */
function listStraySlots(facts: ServerFacts, primary: Report | undefined): readonly IdleSlot[] {
  const copies = facts.failoverSlots.filter(({ isCopy }) => isCopy);
  const tended = [
    ...[...copies, ...facts.standbySlots].map(({ name }) => name),
    ...listSupersededSlots(facts, primary),
  ];
  return facts.idleSlots.filter(slot => !isCopySlot(slot) && !tended.includes(slot.name));
}

/** The names are stored, because a repair deletes the slots. */
function describeSlots(
  instance: Instance,
  peers: readonly Report[],
  { asPrimary, asFollower }: Servers,
): string | undefined {
  const successor = peers.find(({ state }) => state === 'primary');
  const stored = readSideFile(instance, 'logical-slots')?.match(/\w+/g) ?? [];
  const names = (
    asPrimary?.logicalSlots ?? stored.filter(name => !successor?.logicalSlots?.includes(name))
  ).join(', ');
  updateSideFile(instance, 'logical-slots', names);
  if (asPrimary !== undefined) return formatHeldSlots(listHeldSlots(asPrimary, peers));
  const texts = asFollower === undefined ? [] : listStraySlots(asFollower, successor).map(describeIdleSlot);
  const remedy = `their consumers have missed changes: create the slots there and copy the consumers' data anew, or delete ${getSidePath(instance, 'logical-slots')}`;
  if (successor !== undefined && names !== '')
    texts.unshift(`the primary ${successor.node} lacks its logical slots ${names}; ${remedy}`);
  return texts.length === 0 ? undefined : `left: ${texts.join('; ')}`;
}

export function publishConsumers(
  context: Context,
  { peers, record }: Pick<View, 'peers' | 'record'>,
  servers: Servers = {},
): Promise<void> {
  const { instance, cluster } = context;
  const { asPrimary } = servers;
  const history = (asPrimary ?? peers.find(({ node }) => node === record?.primary))?.position;
  let archive: string | undefined;
  try {
    // A new backup helps against a hole only after the fork has ended.
    archive = (asPrimary && describeRival(instance, asPrimary)) ?? describeHole(context, peers, history);
  } catch (error) {
    archive = `pending: ${describeError(error)}`;
  }
  return attempt(async () => {
    await cluster.publish({ archive, archiver: asPrimary && describeArchiver(instance, asPrimary) });

    // A demoted or restarted primary keeps its list until it has a successor: a change that promotes another node is judged by it.
    const hasPrimary = asPrimary !== undefined || peers.some(({ state }) => state === 'primary');
    const awaitsPromotion = !hasPrimary && record?.primary === context.node;
    if (!awaitsPromotion) await cluster.publish({ slots: describeSlots(instance, peers, servers) });
  });
}
