/**
 * Records of resources that may be active, with the action that started them. They survive a crash of the executor: the
 * next one can still report a running service whose resource was deleted meanwhile. Invariants:
 *
 * 1. The record is saved before the action starts, and is marked as unfinished until the action has ended.
 * 2. After an interrupted action, every probe of the resource fails until a stop has succeeded, or `recordActionStart` has replaced the
 *    record. The agent may have handed its work to another process, so that the service appears after a probe has found nothing.
 */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { describeInterruption } from '../../operation-history/interruption.ts';
import { isProbe } from '../../operation-history/operation-record.ts';
import { isActive, type Outcome } from './outcome.ts';
import { isClusterService, isConnectionAction, type Turn } from './state.ts';

/** Actions whose work can continue without their agent, and end with an active or promoted service. */
const NEEDS_STOP_IF_INTERRUPTED = new Set(['start', 'promote', 'migrate_from', 'migrate_to']);

export function recordActionStart(turn: Turn, action: ExecutorAction): void {
  if (!isClusterService(action)) return;

  if (NEEDS_STOP_IF_INTERRUPTED.has(action.operation)) {
    // A migration does not change the parameters of the resource.
    const record =
      action.operation === 'migrate_to' ? turn.state.activeResources.get(action.resource) : undefined;
    saveActiveResource(turn, { ...(record ?? action), unfinished: action.operation });
  } else if (action.operation === 'reload' || action.operation === 'reload-agent') {
    // A later stop needs the new parameters.
    saveActiveResource(turn, action);
  }
}

/** Returns the outcome that counts for a probe. One action of a resource runs at a time, so the mark is of an earlier executor. */
export function distrustProbe({ state }: Turn, action: ExecutorAction, outcome: Outcome): Outcome {
  const unfinished = state.activeResources.get(action.resource)?.unfinished;
  if (unfinished === undefined || !isClusterService(action) || !isProbe(action)) return outcome;
  return {
    status: EXECUTION.done,
    exitStatus: unfinished === 'promote' ? OCF.failedPromoted : OCF.unknownError,
    exitReason: describeInterruption(unfinished),
  };
}

/** Updates the record of a resource after an action: the mark `unfinished` ends, or the record is deleted or created. */
export function recordActionEnd(turn: Turn, action: ExecutorAction, outcome: Outcome): void {
  // A fence device has no process that could stay active, so its actions need no record.
  if (!isClusterService(action)) return;
  const { operation, resource } = action;
  const record = turn.state.activeResources.get(resource);

  // Invariant 2: only the marked operation itself, or a successful stop, removes the mark. A probe may look before the service appears.
  if (record?.unfinished !== undefined && operation !== 'stop') {
    const { unfinished, ...finished } = record;
    if (unfinished === operation) saveActiveResource(turn, finished);
    return;
  }

  // An agent that has not run to its end proves nothing about the service.
  if (outcome.status !== EXECUTION.done) return;

  const isStopped =
    (operation === 'stop' && outcome.exitStatus === OCF.ok) ||
    (operation === 'monitor' && outcome.exitStatus === OCF.notRunning);
  if (isStopped) deleteActiveResource(turn, resource);

  // A service that somebody has started by hand needs a record, too. An existing record has the parameters of the start, and stays.
  const isFoundActive = operation === 'monitor' && isActive(outcome);
  if (isFoundActive && record === undefined) saveActiveResource(turn, action);
}

function deleteActiveResource(turn: Turn, resource: string): void {
  if (!turn.state.activeResources.has(resource)) return;
  turn.state = { ...turn.state, activeResources: withoutEntry(turn.state.activeResources, resource) };
  turn.effects.push({ kind: 'save-active-resource', resource });
}

function saveActiveResource(turn: Turn, action: ExecutorAction): void {
  const { resource } = action;
  turn.state = { ...turn.state, activeResources: withEntry(turn.state.activeResources, resource, action) };
  // A connection ends with this executor.
  if (!isConnectionAction(action)) turn.effects.push({ kind: 'save-active-resource', resource, action });
}

/** Marks the record of a resource that serves; see `check-verdicts.ts`. */
export function saveServingAttribute(turn: Turn, resource: string, attribute: string | undefined): void {
  const record = turn.state.activeResources.get(resource);
  if (record === undefined || record.servingAttribute === attribute) return;

  const { servingAttribute: _, ...unmarked } = record;
  saveActiveResource(turn, attribute === undefined ? unmarked : { ...unmarked, servingAttribute: attribute });
}
