/**
 * The decisions of the agents for PostgreSQL and MariaDB. docs/internals/postgresql.md has the reasons, and test/models checks them.
 *
 * 1. Only a node in the record is promoted.
 * 2. The record changes before the server does. Only a confirmed write of the same action counts, and never a reading.
 * 3. A standby enters the record last, and leaves it first.
 * 4. Each start is one of a standby: only the step `promote` lets a server accept writes.
 * 5. No node is promoted that lacks the mark of a present node, and no node is repaired behind its own mark.
 * 6. A repair first keeps the WAL that the primary lacks.
 * 7. A person's work is neither repaired nor promoted. Unless it was found beside a running primary, no other node is promoted.
 */

import { assert } from '../base/assert.ts';
import { type Failure, failWith } from '../base/failure.ts';
import {
  findFork,
  hasAmbiguousTimeline,
  holds,
  holdsByNumber,
  lacksHistory,
  type Mark,
  type Position,
  toMark,
  withoutEnd,
} from './position.ts';
import { type DatabaseRecord, listRecordedNodes } from './record.ts';
import type { SettingsReport } from './settings-report.ts';
import { BY_HAND, LACKS_COMMITS } from './states.ts';

/** The facts that each node publishes about its copy. */
export interface Report {
  readonly node: string;
  /** `empty`: no usable data. `starting`: the server accepts no connections yet. */
  readonly state: 'stopped' | 'empty' | 'repairing' | 'starting' | 'standby' | 'primary';
  /** The copy has at least this WAL, and has applied it. */
  readonly position?: Position | undefined;
  /** A backup, in place of a position. */
  readonly backup?: BareBackup;
  /** The server has applied all its WAL, and gets no more. */
  readonly isAtEnd?: boolean;
  /** The disk of this standby is not full. */
  readonly hasRoom?: boolean;
  /** This standby applies its WAL late on purpose. */
  readonly isDelayed?: boolean;
  /** Up to here, the node has held confirmed commits. */
  readonly mark?: Mark | undefined;
  /** A person has restored or promoted the copy. */
  readonly manualWork?: {
    readonly reason: string;
    /** A primary has run beside it since then. */
    readonly isBypassed: boolean;
    readonly history?: HistoryFile | undefined;
  };
  /** The first byte of WAL that a primary still has. */
  readonly oldestLsn?: number;
  /** A primary lacks no file of the WAL from this byte on. */
  readonly gaplessLsn?: number;
  /** A primary that archives has no complete segment before this byte that waits for its archiver. */
  readonly archivedLsn?: number | undefined;
  readonly backlog?: BacklogReport | undefined;
  /** The logical slots of a primary. */
  readonly logicalSlots?: readonly string[];
  /** Absent if the database has had no settings in the CIB since the start of this copy. */
  readonly settings?: SettingsReport | undefined;
  /** Identifies the stall of a primary whose WAL has stood still for 15 s. */
  readonly stall?: string | undefined;
  /** During this stall of its primary, the standby has just synced a file on its own disk of the WAL. */
  readonly survivedStall?: string | undefined;
  /** A primary with slots that follow a failover. */
  readonly slotOffer?: SlotOffer | undefined;
  /** The copies that a standby has of such slots. Only a ready one is of use after its promotion. */
  readonly slotCopies?: readonly { readonly name: string; readonly isReady: boolean }[] | undefined;
  /** An unlogged table of a primary has pages. */
  readonly mayHaveUnloggedRows?: boolean | undefined;
  /** The place of the error, if a primary cannot reload its settings. */
  readonly settingsError?: string | undefined;
  /** The address at which the standbys connect to a primary. */
  readonly address?: Address;
}

export interface SlotOffer {
  /** The nodes whose physical slot exists. */
  readonly streamers: readonly string[];
  /** Those of them that copy the logical slots. */
  readonly copiers: readonly string[];
  /** The logical slots that the primary has got as copies, before its promotion. */
  readonly inherited: readonly string[];
}

/** A base backup without its WAL, as a backup tool restores it. */
export interface BareBackup {
  /** Its recovery needs the WAL from this byte on. */
  readonly start: number;
  /** Its files have changes at least up to here. */
  readonly reached: Mark;
}

/** The report of a former primary on the WAL that it has not archived. */
interface BacklogReport {
  /** Its last one as the primary. */
  readonly timeline: number;
  /** The end of its complete segments there. After a return from a snapshot, its successor has more. */
  readonly end: number;
  /** The number of files that it still owes to the archive. */
  readonly count: number;
}

export interface HistoryFile {
  readonly timeline: number;
  readonly text: string;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface View {
  /** A reading: it can be outdated, or show a write that will be dropped. */
  readonly record: DatabaseRecord | undefined;
  readonly local: Report;
  /** The other nodes that are present. */
  readonly peers: readonly Report[];
  /** The cluster nodes without a report. */
  readonly absent: readonly string[];
}

/** The agent performs steps in their order, and drops the rest when one is not confirmed. */
export type Step =
  /** A compare-and-set against the record of the view. */
  | { readonly kind: 'write'; readonly record: DatabaseRecord }
  /** Commits wait for this standby from now on. */
  | { readonly kind: 'wait-for'; readonly standby: string | undefined }
  /** Confirmed when commits wait for this standby alone, and it has flushed all WAL up to that moment. */
  | { readonly kind: 'catch-up'; readonly standby: string }
  | { readonly kind: 'promote' };

export function planPromotion(view: View): readonly Step[] | Failure {
  const { record, local, peers } = view;

  // A person has restored or promoted a copy, and may mean it to be the database. New commits on another copy would make the choice
  // a loss either way. A peer's work blocks no failover once a primary has run beside it.
  const manual = local.manualWork ? local : peers.find(({ manualWork }) => manualWork?.isBypassed === false);
  if (manual !== undefined) return failWith(`${manual.node} was restored or promoted ${BY_HAND}`);

  // node1 continues alone while node2 is down. Then both lose their power, and node2 boots first. Its disk does not show that it lacks
  // commits, so only the record can. If node2 were promoted, the repair of node1 would delete them.
  const isOutsideRecord = record !== undefined && !listRecordedNodes(record).includes(local.node);
  if (isOutsideRecord)
    return failWith(`only ${listRecordedNodes(record).join(' or ')} is known to have all commits`);

  const unrecovered = `${local.node} has not recovered its data yet`;
  if (local.position === undefined) return failWith(unrecovered);

  const obstacle = findMissingData(view, local.position);
  if (obstacle !== undefined) {
    // The position of a starting server is that of its control file. Its WAL can have all that it seems to lack.
    // If a crashed primary reported missing commits, the health would offer to replace a healthy standby.
    return failWith(isRecovering(local) ? unrecovered : obstacle);
  }
  assert(holds(local.position, local.mark), 'a promoted copy has all commits that it has held');

  // The write comes first. Otherwise the server could confirm commits while the record still names the former primary, and that
  // node could be promoted again without them.
  const generation = (record?.generation ?? 0) + 1;
  return [
    { kind: 'write', record: { system: local.position.system, generation, primary: local.node } },
    { kind: 'wait-for', standby: undefined },
    { kind: 'promote' },
  ];
}

/** With `isAtEnd`, the recovery of a starting server is stuck, and no wait would help. */
const isRecovering = ({ state, isAtEnd }: Report): boolean => state === 'starting' && !isAtEnd;

/** Any other copy can have WAL beyond the position in its report. */
const isFullyKnown = ({ state, isAtEnd }: Report): boolean =>
  state === 'empty' || (state === 'standby' && isAtEnd === true);

/** Why the local copy, at this position, may lack confirmed commits. */
function findMissingData({ record, local, peers, absent }: View, position: Position): string | undefined {
  // After a restore of a disk or of the CIB, the record can name a node that lacks commits.
  const marked = [...peers, local].find(({ mark }) => !holds(position, mark));
  if (marked !== undefined) return `${local.node} ${LACKS_COMMITS} ${marked.node}`;

  // Only a comparison of all disks can replace the record: the node that is left out can be the one with the last commits.
  if (record === undefined) {
    const unknown = [...absent, ...peers.flatMap(peer => (isFullyKnown(peer) ? [] : peer.node))];
    if (unknown.length > 0)
      return `the cluster has no record of the primary, and the data of ${unknown.join(', ')} are unknown`;
  }

  // The record names the node, but a folder from another `initdb` has none of the commits.
  const isOtherDatabase = record !== undefined && record.system !== position.system;
  if (isOtherDatabase) return `${local.node} has another database than the cluster`;

  // A standby has more than its primary only after a restore. Its mark can lack the last seconds, so its position counts.
  // The recorded primary is no rival of its standby: the WAL that only the primary has is unconfirmed.
  const rivals = peers.filter(({ node }) => record === undefined || node === record.standby);

  // On new servers, the empty databases of the installation stand beside a restored one. Neither has changes of the other.
  const stranger = rivals.find(
    peer => peer.position !== undefined && peer.position.system !== position.system,
  );
  if (stranger !== undefined) return `${stranger.node} has another database than ${local.node}`;

  // A standby from a backup without its history file would count as newer than its primary, and no node would be promoted.
  // The record and the marks vouch for the local copy. If the backup is from a twin timeline, its repair keeps its whole folder.
  const isOlderBackup = ({ position: other }: Report): boolean =>
    record !== undefined &&
    other !== undefined &&
    lacksHistory(other.timeline) &&
    holdsByNumber(position, other);

  const newer = rivals.find(peer => !holds(position, peer.position) && !isOlderBackup(peer));
  return newer && `${newer.node} has changes that ${local.node} lacks`;
}

interface PrimaryFacts {
  readonly system: string;
  /** The generation of the write that has promoted this primary. */
  readonly generation: number;
  /** The standby for which commits wait. */
  readonly awaited: string | undefined;
  /** The standby for which they should wait. */
  readonly wanted: string | undefined;
}

/** Brings the record and a running primary to the wanted standby. */
export function planReplication({ record, local }: View, facts: PrimaryFacts): readonly Step[] | Failure {
  const { system, awaited, wanted } = facts;
  assert(wanted !== local.node, 'a primary is not its own standby');

  // A write would delete the only list of the nodes that have all commits of that database.
  const isOtherDatabase = record !== undefined && record.system !== system;
  if (isOtherDatabase) return failWith('the record is that of another database');

  // A record with another primary comes from a restore if it is older than the local promotion, and is replaced.
  // Otherwise it comes from a successor. A write would then name this node, which lacks the commits of that successor.
  const isRecorded = record?.primary === local.node;
  const hasSuccessor = record !== undefined && !isRecorded && record.generation >= facts.generation;
  if (hasSuccessor) return failWith(`the record names ${record.primary} as the primary`);

  const isSettled = isRecorded && record.standby === wanted && awaited === wanted;
  if (isSettled) return [];

  const generation = Math.max(record?.generation ?? 0, facts.generation) + 1;
  const write = (standby?: string): Step => ({
    kind: 'write',
    record: { system, generation, primary: local.node, standby },
  });
  const release: readonly Step[] = [write(), { kind: 'wait-for', standby: wanted }];

  // The other nodes leave the record before a commit can pass them by. Otherwise a failover could promote one without that commit.
  // That includes the wanted standby, if commits have not waited for it.
  const namesAnother = !isRecorded || record.standby !== undefined;
  if (namesAnother) return release;

  // The record shows no standby, but an unanswered entry of the awaited one can still arrive. The write raises the generation, so
  // that this entry fails.
  const awaitsAnother = awaited !== undefined && awaited !== wanted;
  if (awaitsAnother) return release;

  // The standby enters last. Before it has caught up, a failover would promote it without the commits that have not waited for it.
  assert(wanted !== undefined, 'only the entry of a standby is left');
  return [{ kind: 'wait-for', standby: wanted }, { kind: 'catch-up', standby: wanted }, write(wanted)];
}

export type PlacedReport = Report & { readonly position: Position };

/** The source for the other copies. The record changes before the server does, so the node that it names can still be a standby. */
export const findPrimary = ({ record, peers }: Pick<View, 'record' | 'peers'>): PlacedReport | undefined =>
  peers.find(
    (peer): peer is PlacedReport =>
      peer.state === 'primary' && peer.node === record?.primary && peer.position?.system === record.system,
  );

export interface Repair {
  readonly kind: 'rewind' | 'copy';
  readonly reason: string;
  readonly primary: PlacedReport;
  /** The primary lacks the local WAL from this byte on, so that is kept first. */
  readonly fork?: number;
}

export type Course =
  | { readonly kind: 'wait'; readonly reason: string }
  | { readonly kind: 'follow'; readonly reason: string; readonly primary: PlacedReport }
  /** A person decides. */
  | { readonly kind: 'conflict'; readonly reason: string }
  | Repair;

/** How a node that is not the primary gets the primary's data. */
export function chooseCourse(view: View): Course {
  const { state, position, backup, mark, manualWork } = view.local;

  // A person has restored this copy to the minute before a `DROP TABLE`. Its WAL has diverged like that of a crashed primary, and a
  // repair would undo the restore.
  if (manualWork !== undefined) return { kind: 'conflict', reason: manualWork.reason };

  const primary = findPrimary(view);
  if (primary === undefined) return { kind: 'wait', reason: 'there is no primary' };
  const source = withoutEnd(primary.position);

  // A repair would replace a database of which the primary has nothing.
  const { system } = position ?? backup?.reached ?? source;
  if (system !== source.system)
    return { kind: 'conflict', reason: `it has another database than ${primary.node}` };

  // Suppose a node with a restored disk was promoted while this one was absent. A repair would remove the commits that it lacks.
  if (!holds(source, mark))
    return { kind: 'conflict', reason: `it has confirmed commits that ${primary.node} lacks` };

  if (state === 'empty') return { kind: 'copy', reason: 'it has no usable data', primary };
  if (backup !== undefined) return chooseForBackup(view.local, backup, primary);

  // Without a position there is no fork, so a repair could not keep the WAL that the primary lacks.
  if (position === undefined) return { kind: 'wait', reason: 'its position is unknown' };

  const local = { ...view.local, position };
  return holds(source, position) ? chooseForLagging(local, primary) : chooseForDiverged(local, primary);
}

function chooseForBackup({ isAtEnd }: Report, { start, reached }: BareBackup, primary: PlacedReport): Course {
  const copy = (reason: string): Repair => ({ kind: 'copy', reason, primary });

  // The number is enough here: the server opens only after it has found the backup's checkpoint and its end in the primary's WAL.
  const isInHistory = holdsByNumber(withoutEnd(primary.position), reached);
  if (!isInHistory) return copy(`it is a backup from outside of the history of ${primary.node}`);

  // No standby reads the archive: a `restore_command` that hangs would hold up a promotion.
  const needsDeletedWal = start < (primary.oldestLsn ?? 0);
  if (needsDeletedWal) return copy(`it is a backup, and ${primary.node} has deleted the WAL that it needs`);

  if (isAtEnd) return copy('its recovery makes no progress');
  return { kind: 'follow', reason: `it is a backup, and ${primary.node} has the WAL that it needs`, primary };
}

function chooseForLagging({ state, position, isAtEnd }: PlacedReport, primary: PlacedReport): Course {
  // The primary can have an old segment before a gap. A standby could not stream across that gap, and would never get its new copy.
  const firstUsableLsn = primary.gaplessLsn ?? primary.oldestLsn ?? 0;

  // Before the end of its own WAL, it is unknown which WAL the copy needs.
  const needsDeletedWal = isAtEnd && position.lsn < firstUsableLsn;
  if (needsDeletedWal)
    return { kind: 'copy', reason: `${primary.node} has deleted the WAL that it needs`, primary };

  // A standby that accepts connections and is at its end only waits for WAL, and keeps its data.
  const isStuck = isAtEnd && state === 'starting';
  if (isStuck) return { kind: 'copy', reason: 'its recovery makes no progress', primary };

  return { kind: 'follow', reason: `${primary.node} has all its WAL`, primary };
}

function chooseForDiverged(local: PlacedReport, primary: PlacedReport): Course {
  const { state, position } = local;

  // Each repair gets the fork. A mark moves only with monitors and stops, so the WAL after the fork can have confirmed commits.
  const fork = findFork(position, withoutEnd(primary.position));
  const diverged = lacksHistory(position.timeline)
    ? `it lacks the history file for a comparison with ${primary.node}`
    : `it has WAL that ${primary.node} lacks`;
  const copy = (obstacle: string): Repair => ({
    kind: 'copy',
    reason: `${diverged}, and ${obstacle}`,
    primary,
    fork,
  });

  // Before the end of a recovery, the files can have changes that pg_rewind would not find in the WAL.
  if (isRecovering(local)) return { kind: 'wait', reason: `${diverged}, and is still recovering` };
  if (state !== 'standby') return copy('cannot end the recovery that a rewind needs');

  const needsDeletedWal = fork < (primary.oldestLsn ?? 0);
  if (needsDeletedWal) return copy(`${primary.node} has deleted the WAL that a rewind needs`);

  if (hasAmbiguousTimeline(position, primary.position))
    return copy('a rewind would confuse two timelines with the same number');

  return { kind: 'rewind', reason: diverged, primary, fork };
}

/** The mark moves only forward, and only within the WAL of the copy. Each later primary must hold `confirmed`. */
export function advanceMark({ position, mark }: Report, confirmed: Mark | undefined): Mark | undefined {
  if (position === undefined || confirmed === undefined) return mark;

  const isForward = confirmed.lsn > (mark?.lsn ?? -1);
  if (!isForward) return mark;

  // The copy has lost commits that it has held, as by a restore of its data. A new mark would erase the evidence of that.
  if (!holds(position, mark)) return mark;

  // The copy lags. With a mark beyond its own WAL, it would count as one that has lost commits.
  if (!holds(position, confirmed)) return mark;

  return toMark(confirmed);
}
