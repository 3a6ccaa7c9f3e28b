import { EXECUTION, OCF } from '../model/operation-status.ts';
import type { OperationRecord } from './operation-record.ts';
import { parseTransitionMagic } from './transition-key.ts';

/**
 * Which of two records is newer: positive if `left` is. On one node the call numbers decide. Between two nodes, or if
 * one operation is pending, times and transitions decide.
 */
export function compareCalls(left: OperationRecord, right: OperationRecord): number {
  return compareRecords(left, right, left.node?.toLowerCase() === right.node?.toLowerCase());
}

/** Compares records of two histories. Those of a remote node name its holder, but their calls are numbered apart. */
export const compareAcrossNodes = (left: OperationRecord, right: OperationRecord): number =>
  compareRecords(left, right, false);

function compareRecords(left: OperationRecord, right: OperationRecord, isSameNode: boolean): number {
  if (isSameNode && left.id === right.id) return 0;
  const [leftCall, rightCall] = [left.call, right.call];
  if (leftCall === -1 && rightCall === -1) return 0;
  if (isSameNode && leftCall >= 0 && leftCall < rightCall) return -1;
  if (isSameNode && rightCall >= 0 && leftCall > rightCall) return 1;
  if (leftCall >= 0 && rightCall >= 0 && (!isSameNode || leftCall === rightCall)) {
    return compareTimes(left.lastChange ?? -1, right.lastChange ?? -1);
  }
  return compareTransitions(left, right);
}

function compareTimes(left: number, right: number): number {
  if (left >= 0 && left < right) return -1;
  return right >= 0 && left > right ? 1 : 0;
}

/** One of the two is pending. It is newer than the finished operations of the same transition. */
function compareTransitions(left: OperationRecord, right: OperationRecord): number {
  const leftKey = parseTransitionMagic(left.transitionMagic)?.key;
  const rightKey = parseTransitionMagic(right.transitionMagic)?.key;
  if (leftKey === undefined || rightKey === undefined) return 0;
  const [leftTransition, rightTransition] = [leftKey.transition, rightKey.transition];
  const isSameDc = leftKey.run.toLowerCase() === rightKey.run.toLowerCase();
  if (!isSameDc || leftTransition === rightTransition)
    return right.call === -1 ? -1 : left.call === -1 ? 1 : 0;
  if ((leftTransition >= 0 && leftTransition < rightTransition) || rightTransition === -1) return -1;
  return 1;
}

/** Sorts records, oldest first. Records of equal age end up in the reverse of their order in the document. */
export function sortByCall(records: readonly OperationRecord[]): readonly OperationRecord[] {
  if (records.length < 2) return records;
  return records.toReversed().sort(compareCalls);
}

/** Positions of the last start and the last stop in a sorted history; -1 if there is none. */
export interface ActiveSpan {
  readonly start: number;
  readonly stop: number;
}

/** Without a start, a promotion, demotion or successful monitor counts as one: the resource was active then. */
export function findActiveSpan(records: readonly OperationRecord[]): ActiveSpan {
  let start = -1;
  let stop = -1;
  let impliedByMonitor = -1;
  let impliedByRole = -1;
  for (let i = 0; i < records.length; i += 1) {
    const { operation, executionStatus, exitStatus } = records[i] as OperationRecord;
    if (operation === 'stop' && executionStatus === EXECUTION.done) stop = i;
    else if (operation === 'start' || operation === 'migrate_from') start = i;
    else if (impliedByMonitor <= stop && operation === 'monitor') {
      if (exitStatus === OCF.ok || exitStatus === OCF.runningPromoted) impliedByMonitor = i;
    } else if (operation === 'promote' || operation === 'demote') impliedByRole = i;
  }
  if (start === -1) start = impliedByRole !== -1 ? impliedByRole : impliedByMonitor;
  return { start, stop };
}
