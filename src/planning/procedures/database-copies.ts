/** The copies of PostgreSQL during a restore: which commits they have, and which ones the restore would lose. */
import { formatList } from '../../core/base/text.ts';
import { findRestoredNode, formatScript, nameRestoreBan } from '../../core/postgresql/restore-ban.ts';
import { holds, type Mark, type Position, withoutEnd } from '../../core/replication/position.ts';
import { type DatabaseRecord, listRecordedNodes } from '../../core/replication/record.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';

export interface RestoreGoal {
  /** The id of the clone. */
  readonly id: string;
  readonly node: string;
  readonly step: 'begin' | 'finish';
  readonly knownFailures: readonly string[];
  /** The nodes that were online for the plan. */
  readonly plannedNodes: readonly string[];
}

export interface Copy {
  readonly name: string;
  readonly pgdata: string;
  readonly role: 'stopped' | 'standby' | 'primary';
  readonly hasData: boolean;
  readonly position?: Position | undefined;
  readonly mark?: Mark | undefined;
  readonly problems: readonly string[];
  readonly isManual?: boolean;
  readonly hasLostTablespace?: boolean;
  readonly needsRecovery?: boolean;
  readonly recoveryError?: string;
  readonly recoveryEnd?:
    | {
        readonly isAtTarget: boolean;
        readonly archiveError?: string | undefined;
        readonly strayTimeline?: number | undefined;
      }
    | undefined;
  readonly unarchivedFiles?: number;
  readonly unarchivedFolders?: readonly string[];
}

/** A server that refuses the login has no known position, but a person must not take its data for lost. */
export const describeUnusableCopy = ({ name, hasData, problems }: Copy): readonly [string, ...string[]] => [
  hasData ? `${name} has data, but they cannot be used now` : `${name} has no usable data`,
  ...problems,
];

export interface RestoreFacts {
  readonly status: ClusterStatus;
  readonly record: DatabaseRecord | undefined;
  /** The copies of the online nodes. */
  readonly copies: readonly Copy[];
}

/** A mark on an earlier timeline precedes these, or is that of a conflict which an earlier restore has left. */
function selectLatest(copies: readonly Copy[]): readonly Copy[] {
  const latest = Math.max(...copies.map(({ mark }) => mark?.timeline.id ?? 0));
  return copies.filter(({ mark }) => mark?.timeline.id === latest);
}

/** The other online nodes with all confirmed commits. */
function listKeepers(node: string, { record, copies }: RestoreFacts): readonly string[] {
  const recorded = record === undefined ? [] : listRecordedNodes(record);
  // The WAL of a stopped copy can go further than its position, so only its timeline is compared.
  const fitsMarks = ({ position }: Copy): boolean =>
    position !== undefined && selectLatest(copies).every(({ mark }) => holds(withoutEnd(position), mark));
  return copies
    .filter(copy => copy.hasData && !copy.isManual && !copy.hasLostTablespace && fitsMarks(copy))
    .map(({ name }) => name)
    .filter(name => name !== node && recorded.includes(name));
}

/** A primary that was taken for lost can have returned. Then the restore is needless, and loses its last commits. */
export function describeWayBack({ id, node }: RestoreGoal, facts: RestoreFacts): readonly string[] {
  const keepers = listKeepers(node, facts);
  if (keepers.length === 0) return [];
  const isBanned = findRestoredNode(facts.status.cib, id) !== undefined;
  const isManual = facts.copies.some(copy => copy.name === node && copy.isManual);
  const exception = isManual ? `, but none that clients have made on ${node} since your work there` : '';
  return [
    `All commits that the cluster has confirmed are on ${formatList(keepers)}${exception}. To continue with those data instead, and give up what only ${node} has, run:`,
    ...(isBanned ? [`  crm -w configure delete ${nameRestoreBan(id, node)}`] : []),
    ...(isManual ? [`  ${formatScript('postgresql', id, `replace=${node}`)}`] : []),
  ];
}

/** The person's tool overwrites the data of the restored node, so another node must have them. */
export function describeOldData({ node }: RestoreGoal, facts: RestoreFacts): string {
  const keepers = listKeepers(node, facts);
  return keepers.length > 0
    ? `The present data stay on ${formatList(keepers)}.`
    : `No other online node is known to have all present commits: copy the data of ${node} before you overwrite them.`;
}

/** A recovery looks into pg_wal for each file that the archive lacks. */
export const describeUnarchived = (
  { node }: RestoreGoal,
  { copies }: Pick<RestoreFacts, 'copies'>,
): readonly string[] =>
  copies
    .filter(({ unarchivedFiles = 0 }) => unarchivedFiles > 0)
    .map(
      ({ name, unarchivedFiles, unarchivedFolders = [] }) =>
        `${name} has not archived ${unarchivedFiles} of the files in ${formatList(unarchivedFolders)}. Unless they are of an abandoned timeline, a recovery ends at the first missing one: save them, and add them to the restored pg_wal on ${node}.`,
    );

/** Without the log of a recovery, its target and an error of the archive look the same. */
export function describeUncheckedRecovery(
  { node }: RestoreGoal,
  { copies }: RestoreFacts,
): readonly string[] {
  const { isManual, needsRecovery, recoveryEnd } = copies.find(({ name }) => name === node) ?? {};
  if (!isManual || needsRecovery || recoveryEnd !== undefined) return [];
  return [
    `This script has not recovered ${node}, so it cannot check where its data end. An error of restore_command ends a recovery early: look for one in the log of PostgreSQL, and for your latest rows.`,
  ];
}

/** A recovery without a target is meant to lose nothing. But the archive lacks the last WAL file, and can have a hole. */
export function describeShortfall(goal: RestoreGoal, { copies }: RestoreFacts): readonly string[] {
  const { node } = goal;
  const { position, recoveryEnd } = copies.find(({ name }) => name === node) ?? {};
  if (position === undefined || recoveryEnd === undefined || recoveryEnd.isAtTarget) return [];
  const ahead = selectLatest(copies).filter(
    ({ mark }) => mark?.system === position.system && !holds(position, mark),
  );
  // By default, the next recovery would follow the timeline that this one has archived.
  const timeline = Math.max(
    ...position.ancestors.map(({ id }) => id),
    ...ahead.map(({ mark }) => mark?.timeline.id ?? 0),
  );
  if (recoveryEnd.archiveError !== undefined)
    return [
      `The archive can have further commits, because restore_command has failed: ${recoveryEnd.archiveError}`,
      `To keep those, repair the archive, and restore ${node} again in the same way, with the target timeline ${timeline}.`,
    ];
  if (ahead.length === 0) return [];
  return [
    `The recovered data are older than the former data of ${formatList(ahead.map(({ name }) => name))}, so they can lack confirmed commits.`,
    `To keep those, restore ${node} again with the target timeline ${timeline}, and add the contents of their former pg_wal to the restored one.`,
    ...describeUnarchived(goal, { copies: copies.filter(({ name }) => name !== node) }),
  ];
}
