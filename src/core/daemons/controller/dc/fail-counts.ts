/**
 * Failures are counted in node attributes: `fail-count-RESOURCE#OPERATION_INTERVAL` and `last-failure-…`. Invariants:
 *
 * 1. The DC sends every failure that it finds in the CIB to the attribute managers, and they count each failure once. So a
 *    failure recorded without a DC is counted by the next DC, and none is counted twice when a node rewrites its history.
 * 2. The scheduler waits for the count of a new failure. A transition without it would be aborted, possibly between the
 *    stop and the start of the resource, which then has no stickiness and may move.
 */

import { escapePattern } from '../../../base/text.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import { readRemoteStates } from '../../../cib/remote-states.ts';
import { type NodeName, nodeId } from '../../../model/names.ts';
import { parseOperationKey } from '../../../model/operation-key.ts';
import {
  isFailure,
  isLastFailure,
  type OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { OUTSIDE_TRANSITION, parseTransitionKey } from '../../../operation-history/transition-key.ts';
import { getActionAttribute } from '../../../transition/actions.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { Member } from '../../contract.ts';
import { listHistories, nodeStateOf } from '../node/history.ts';
import type { ControllerState } from '../state.ts';
import { deleteMatchingAttributes, epochSeconds, log, type Turn, updateDcState } from '../turn.ts';
import { resultIdentity } from './cib-changes.ts';

/** The wait for a count needs a limit: no attribute changes if the failure was counted before. */
const FAIL_COUNT_TIMEOUT = milliseconds(250);

/** Further failures do not extend the wait. */
export function awaitFailCount(turn: Turn, node: NodeName): void {
  const { nodes = [], until = addDuration(turn.env.now, FAIL_COUNT_TIMEOUT) } =
    turn.state.dcState?.awaitedFailCount ?? {};
  if (!nodes.includes(node)) updateDcState(turn, { awaitedFailCount: { nodes: [...nodes, node], until } });
}

/** Called when attributes of the node have changed in the CIB. */
export function confirmFailCount(turn: Turn, node: string): void {
  const awaited = turn.state.dcState?.awaitedFailCount;
  if (awaited === undefined) return;
  const nodes = awaited.nodes.filter(name => name !== node);
  updateDcState(turn, { awaitedFailCount: nodes.length === 0 ? undefined : { ...awaited, nodes } });
}

/** Counts the failures in the history of a node that has just joined, and in those of the remote nodes that it serves. */
export function countRecordedFailures(turn: Turn, node: NodeName): void {
  for (const { name, id } of listServedNodes(turn.state, node)) {
    for (const record of listHistories(nodeStateOf(turn.state.cib, id)).flatMap(readOperationRecords))
      if (isLastFailure(record) && isFailure(record)) countFailure(turn, name, record, { ignored: false });
  }
}

/** A peer, and the remote nodes whose holder it is. */
export const listServedNodes = ({ cib, view }: ControllerState, peer: NodeName): readonly Member[] => [
  { name: peer, id: view.members.get(peer) ?? nodeId('') },
  ...[...readRemoteStates(cib).values()].flatMap(({ name, holder }) =>
    holder === peer ? { name, id: nodeId(name) } : [],
  ),
];

/**
 * Sends a failure to the attribute managers.
 * `ignored`: sets `last-failure` only (`on-fail=ignore`). Returns whether the failure counts.
 */
export function countFailure(
  turn: Turn,
  node: NodeName,
  record: OperationRecord,
  { ignored }: { readonly ignored: boolean },
): boolean {
  const { operationKey } = record;
  const parsed = parseOperationKey(operationKey);
  if (parsed === undefined) return false;
  const { resource, operation, interval } = parsed;

  // Each failure of a recurring operation counts. That of a probe, a notification, a reload or a migration does not.
  // Failures by `crm_resource --fail` count for all operations.
  const isReportedByTool = parseTransitionKey(record.transitionKey)?.transition === OUTSIDE_TRANSITION;
  if (interval === 0 && !COUNTED_OPERATIONS.includes(operation) && !isReportedByTool) return false;

  // An infinite count keeps the resource away from this node. `start-failure-is-fatal=false` allows further starts there.
  const isFatal = operation === 'stop' || (operation === 'start' && turn.state.options.startFailureIsFatal);
  const count = isFatal ? 'INFINITY' : 'value++';

  log(turn, 'info', `${operationKey} failed on ${node}`);
  const failure = {
    kind: 'failure',
    node,
    operation: `${resource}#${operation}_${interval}`,
    // The attribute managers count each id once (invariant 1).
    failureId: resultIdentity(record),
    // Not before the time in the history, even if that node's clock is ahead.
    epochSeconds: Math.max(epochSeconds(turn), record.lastChange ?? 0),
  } as const;
  turn.effects.push({ kind: 'send-to-attributes', body: ignored ? failure : { ...failure, count } });
  return true;
}

const COUNTED_OPERATIONS = ['start', 'stop', 'promote', 'demote'];

export const isFailureIgnored = (action: GraphAction | undefined): boolean =>
  action !== undefined && getActionAttribute(action, 'CRM_meta_on_fail') === 'ignore';

export interface FailCountSelection {
  readonly resource: string;
  readonly failedOperation?: string | undefined;
  readonly interval?: number | undefined;
}

/** A regular expression for the names of the attributes. */
export function createFailCountPattern({ resource, failedOperation, interval }: FailCountSelection): string {
  const operation = `#${failedOperation === undefined ? '.*' : escapePattern(failedOperation)}_${interval ?? '[0-9]+'}`;
  const isForAll = failedOperation === undefined && interval === undefined;
  return `^(fail-count|last-failure)-${escapePattern(resource)}${isForAll ? '(#.*)?' : operation}$`;
}

/** Deletes the fail counts of a resource on a node: those of one operation, or all. */
export function clearFailCounts(
  turn: Turn,
  selection: FailCountSelection & { readonly node: NodeName },
): void {
  deleteMatchingAttributes(turn, selection.node, { pattern: createFailCountPattern(selection) });
}
