/**
 * The DC compares results with the running transition. Invariants:
 *
 * 1. A result completes only the running action that its transition key names, and only once, even if its history entry is
 *    written again. Any other result makes the DC request a new transition, unless it repeats that of an ended action (`isHandled`).
 * 2. A transition is not aborted by its own effects: a history that it deletes, or a node that it fences or shuts down.
 */

import { findLowestValue, withoutEntry } from '../../../base/map-edits.ts';
import { memoize } from '../../../base/memoize.ts';
import { hasTimedOut, type Instant } from '../../../base/time.ts';
import type { OrderOutcome } from '../../../messages/controller.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import { EXECUTION } from '../../../model/operation-status.ts';
import { isFailure, type OperationRecord } from '../../../operation-history/operation-record.ts';
import {
  formatTransitionKey,
  OUTSIDE_TRANSITION,
  parseTransitionMagic,
  type TransitionKey,
} from '../../../operation-history/transition-key.ts';
import { getActionAttribute, getFencingAction, nodeOf } from '../../../transition/actions.ts';
import {
  findAction,
  findSynapse,
  getActionPhase,
  getRunningActions,
  recordResult,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { isDelayedAction } from '../long-delay.ts';
import { getDcState, getTransition, log, type Turn, updateDcState } from '../turn.ts';
import { dropUsedAnnouncements, recordAnnouncement } from './announcements.ts';
import { findOrderedAction, findRunningAction, isOpen } from './carried-actions.ts';
import type { CibChange } from './cib-changes.ts';
import type { DcState } from './dc-state.ts';
import { awaitFailCount, confirmFailCount, countFailure, isFailureIgnored } from './fail-counts.ts';
import { confirmClearings, handleChangedNotes } from './healing.ts';
import { deleteOutdatedScores } from './outdated-scores.ts';
import { dependsOn } from './queues.ts';
import { abortTransition, requestTransition } from './transition-requests.ts';

/** Decides for each change of the CIB whether it continues the transition or needs a new one. */
export function handleCibChanges(turn: Turn, changes: readonly CibChange[]): void {
  for (const change of changes) {
    switch (change.kind) {
      case 'configuration':
        requestTransition(turn, 'the configuration changed');
        break;
      case 'tickets':
        requestTransition(turn, 'a ticket changed');
        break;
      case 'healing':
        handleChangedNotes(turn, change);
        break;
      case 'attributes':
        // The scheduler may be waiting for a new fail count, or for the end of those that `self-heal` has cleared.
        confirmFailCount(turn, change.node);
        confirmClearings(turn);

        // A fencing and a shutdown delete the attributes of their node (invariant 2).
        if (!isFencedByTransition(turn, change.node) && !isShutDownByTransition(turn, change.node))
          requestTransition(turn, `attributes of ${change.node} changed`);
        break;
      case 'history-deleted':
        // The next transition probes the resource, unless this one has caused the deletion (invariant 2).
        if (
          !isFencedByTransition(turn, change.node) &&
          !isDeletedByTransition(turn, change.node, change.resource)
        )
          requestTransition(turn, `history of ${change.resource} on ${change.node} was deleted`);
        break;
      case 'failure-deleted':
        // The node deletes the record of the failed monitor, too. Without a new transition, that monitor would not be ordered again.
        requestTransition(turn, `the failure of ${change.resource} on ${change.node} was cleared`);
        break;
      case 'result':
        handleResult(turn, nodeName(change.node), change.record);
        break;
    }
  }
}

/** Whether the running transition has started such an action for the node. */
function hasStarted({ state }: Turn, node: string, matches: (action: GraphAction) => boolean): boolean {
  const transition = state.dcState?.activeTransition;
  if (transition === undefined) return false;
  return transition.index.actions.some(
    action =>
      action.node?.name === node && matches(action) && getActionPhase(transition, action.id) !== 'waiting',
  );
}

const isDeletedByTransition = (turn: Turn, node: string, id: string): boolean =>
  hasStarted(turn, node, ({ operation, resource }) => resource?.id === id && DELETIONS.includes(operation));

const DELETIONS = ['delete', 'lrm_delete'];

/** Whether the running transition has at least begun to fence this node, and the node is no peer now. */
const isFencedByTransition = (turn: Turn, node: string): boolean =>
  !turn.state.view.peers.has(nodeName(node)) &&
  hasStarted(turn, node, action => action.operation === 'stonith' && getFencingAction(action) !== 'on');

/** Whether the node has left by an order of the running transition, which has no unfinished or failed action on it. */
export function isShutDownByTransition({ state }: Turn, node: string): boolean {
  const transition = state.dcState?.activeTransition;
  if (transition === undefined || state.view.peers.has(nodeName(node))) return false;

  const actions = transition.index.actions.filter(
    action => action.kind !== 'pseudo_event' && nodeOf(action) === node,
  );
  return (
    actions.some(({ operation }) => operation === 'do_shutdown') &&
    actions.every(({ id }) => getActionPhase(transition, id) === 'confirmed')
  );
}

/** Handles a new or changed record of an operation: completes its action, and counts a failure. */
function handleResult(turn: Turn, node: NodeName, record: OperationRecord): void {
  // The magic has the transition key and the outcome. Without it, the record cannot be matched with an action.
  const magic = parseTransitionMagic(record.transitionMagic);
  if (magic === undefined) return;
  const { dcState } = turn.state;
  const key = formatTransitionKey(magic.key);
  const running = findRunningAction(dcState, key);

  // A pending record is no result. It only ends a delayed action: a monitor whose first run may be hours away (`long-delay.ts`).
  if (magic.executionStatus === EXECUTION.pending) {
    if (running !== undefined && isDelayedAction(running))
      completeAction(turn, running.id, { failed: false });
    return;
  }

  deleteOutdatedScores(turn, node, record);

  const description = `${record.operationKey} on ${node}`;
  // `ordered` is the action of this key in any phase. It is absent if the key is from no action of the present transition.
  const ordered = findOrderedAction(dcState, key);
  const ignored = isFailureIgnored(ordered);
  if (running !== undefined) {
    // With `on-fail=ignore`, the transition continues as after a success.
    const failed = isFailure(record) && !ignored;
    completeAction(turn, running.id, { failed });
    if (failed) abortAfterFailure(turn, running, `${description} failed`);
  } else if (ordered === undefined || !isHandled(dcState, ordered, record)) {
    // The transition was computed without this result, such as the failure of a monitor (invariant 1).
    requestTransition(turn, `${description} ${describeOrigin(turn, magic.key, record)}`);
  }

  // The scheduler needs the new fail count to choose the node of the recovery.
  if (!isFailure(record)) return;
  const isCounted = countFailure(turn, node, record, { ignored });
  if (isCounted) awaitFailCount(turn, node);
}

/**
 * Whether the record only repeats the result of an action that has ended.
 * After the first result of a recurring operation, only an unexpected one matters.
 */
function isHandled(dcState: DcState | undefined, { id }: GraphAction, record: OperationRecord): boolean {
  const { executionStatus, exitStatus, expectedExitStatus, interval } = record;
  if (dcState?.activeTransition === undefined || isOpen(dcState.activeTransition, id)) return false;
  return interval === 0 || (executionStatus === EXECUTION.done && exitStatus === expectedExitStatus);
}

function describeOrigin({ state }: Turn, key: TransitionKey, { interval }: OperationRecord): string {
  if (key.transition === OUTSIDE_TRANSITION) return 'was reported by an administrator';
  if (key.run !== state.dcState?.run) return 'was ordered by another DC';
  return interval > 0 ? 'changed' : 'arrived after its transition';
}

/** Handles the outcome of an order that has no history entry, such as a cancellation or a notification. */
export function handleAcknowledgement(turn: Turn, from: NodeName, key: string, outcome: OrderOutcome): void {
  const action = findRunningAction(turn.state.dcState, key);
  if (action === undefined) return;

  completeAction(turn, action.id, { failed: outcome.kind === 'lost' });
  if (outcome.kind !== 'lost') {
    recordAnnouncement(turn, action);
    return;
  }

  const reason = `${action.operationKey} on ${from} was lost: ${outcome.reason}`;
  log(turn, 'warning', reason);
  requestTransition(turn, reason);
}

/** Marks an action of the running transition as confirmed or failed. */
export function completeAction(turn: Turn, id: number, outcome: { readonly failed: boolean }): void {
  const { dcState } = turn.state;
  if (dcState?.activeTransition === undefined) return;
  updateDcState(turn, {
    activeTransition: recordResult(dcState.activeTransition, id, outcome),
    actionDeadlines: withoutEntry(dcState.actionDeadlines, id),
  });
  dropUsedAnnouncements(turn, id);
}

/** Actions with a higher priority than the failed one continue. */
function abortAfterFailure(turn: Turn, { id }: GraphAction, reason: string): void {
  log(turn, 'info', reason);
  const priority = (findSynapse(getTransition(turn), id)?.priority ?? 0) + 1;
  abortTransition(turn, { priority, completion: 'restart', reason });
}

/** Fails the resource actions of nodes that will not carry them out. A waiting notification would outlast the abort. */
export function failActionsOn(turn: Turn, nodes: readonly NodeName[]): void {
  const transition = turn.state.dcState?.activeTransition;
  if (transition === undefined || nodes.length === 0) return;

  for (const action of transition.index.actions) {
    if (action.kind !== 'rsc_op' || !isOpen(transition, action.id)) continue;

    // An action that has not begun can wait for the next holder.
    const isRunning = getActionPhase(transition, action.id) === 'running';
    if (nodes.some(node => (isRunning ? dependsOn(turn.state, action, node) : nodeOf(action) === node)))
      completeAction(turn, action.id, { failed: true });
  }
}

/** Confirms the shutdown actions of these nodes: they have left the cluster. */
export function completeNodeShutdowns(turn: Turn, departedPeers: readonly NodeName[]): void {
  const transition = turn.state.dcState?.activeTransition;
  if (transition === undefined) return;

  for (const { id, operation, node } of getRunningActions(transition)) {
    if (operation === 'do_shutdown' && departedPeers.some(name => name === node?.name))
      completeAction(turn, id, { failed: false });
  }
}

/** The deadlines of thousands of actions are not searched at each step. */
export const findFirstDeadline = memoize(
  (deadlines: DcState['actionDeadlines']): { readonly at: Instant | undefined } => ({
    at: findLowestValue(deadlines),
  }),
);

/** Fails the actions without a result in time. Unlike Pacemaker's, this DC records no timeout: only the node knows whether its agent has ended. */
export function enforceActionTimeouts(turn: Turn): void {
  const { actionDeadlines } = getDcState(turn);
  const first = findFirstDeadline(actionDeadlines).at;
  if (first === undefined || !hasTimedOut(turn.env, first)) return;

  for (const [id, deadline] of actionDeadlines) {
    const action = findAction(getTransition(turn), id);
    if (deadline > turn.env.now || action === undefined) continue;

    const timeout = getActionAttribute(action, 'CRM_meta_timeout');
    const limit = timeout === undefined ? 'in time' : `within ${Number(timeout) / 1000} s`;
    const reason = `${action.operationKey}: no result from ${action.node?.name ?? 'the cluster'} ${limit}`;
    log(turn, 'err', reason);
    completeAction(turn, id, { failed: true });
    requestTransition(turn, reason);
  }
}
