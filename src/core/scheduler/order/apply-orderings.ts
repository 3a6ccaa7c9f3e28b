import { ensureTask } from '../actions/resource-actions.ts';
import type { Action } from '../model/action.ts';
import { findActions } from '../model/action-index.ts';
import { blockAction, is } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import { isOrderedAgainstHandover } from '../model/handover.ts';
import type { Node } from '../model/node.ts';
import type { Ordering } from '../model/ordering.ts';
import type { OrderOrigin } from '../model/origins.ts';
import { type Relation, relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { getHighestRole } from '../model/tree.ts';
import { belongsInGraph, hasLoop, isInputInGraph } from './inputs.ts';
import { orderProbes } from './order-probes.ts';
import {
  updateActionForOrderings,
  updateAfterBlockedDependents,
  updateBlockedDependents,
} from './update-actions.ts';

/** Turns all orderings into relations between actions, and updates the actions accordingly. */
export function applyOrderings(cluster: Cluster): void {
  for (const ordering of cluster.orderings) {
    if (ordering.firstResource !== undefined) applyToFirstTask(ordering.firstResource, ordering);
    else if (ordering.secondResource !== undefined)
      relateSecondTask(ordering.firstAction, ordering.secondResource, ordering);
    else relate(ordering.firstAction, ordering.secondAction, ordering.flags, ordering.origin);
  }

  // A start that cannot run also blocks the resources that must run with it, even without an order constraint.
  for (const action of listNewestFirst(cluster)) updateBlockedDependents(action);

  // The probes follow the relations of the other actions, so those must exist by now.
  orderProbes(cluster);
  for (const action of listNewestFirst(cluster)) updateActionForOrderings(action);
  updateAfterBlockedDependents(cluster);

  // The search for loops needs the final flags: only actions that are in the graph can wait for each other.
  disableInvalidInputs(cluster);
  if (cluster.status.options.placementStrategy !== 'default') disableLoopsOfStarts(cluster);
}

/** A copy, because the callers may create more actions. */
const listNewestFirst = (cluster: Cluster): Action[] => [...cluster.actions].reverse();

/** Returns the actions of a task. An ordering for `lrm_delete` also applies to `delete` if only that is scheduled. */
function findOrderedActions(resource: Resource, task: string): readonly Action[] {
  const actions = findActions(resource, task);
  return actions.length === 0 && task === 'lrm_delete' ? findActions(resource, 'delete') : actions;
}

function applyToFirstTask(first: Resource, ordering: Ordering): void {
  const { firstTask, firstAction, secondResource, secondAction } = ordering;
  if (secondResource === undefined && secondAction === undefined) return;
  if (firstAction !== undefined) {
    applyToFirstAction(firstAction, ordering);
    return;
  }

  const actions = findOrderedActions(first, firstTask);
  for (const action of actions) applyToFirstAction(action, ordering);
  if (actions.length > 0 || first === secondResource) return;
  const action = scheduleFirstAction(first, firstTask);
  if (action !== undefined) applyToFirstAction(action, ordering);
}

function applyToFirstAction(action: Action, ordering: Ordering): void {
  if (ordering.secondResource === undefined)
    relate(action, ordering.secondAction, ordering.flags, ordering.origin);
  else relateSecondTask(action, ordering.secondResource, ordering);
}

/** Creates the missing first action as an optional one, so that its absence does not block the second action. */
function scheduleFirstAction(resource: Resource, task: string): Action | undefined {
  const role = getHighestRole(resource, 'current');

  // A resource that has the resulting role already needs no such action.
  if (role === 'Stopped' && task === 'stop') return undefined;
  if (role === 'Unpromoted' && task === 'demote') return undefined;
  const actualTask = task === 'lrm_delete' ? 'delete' : task;
  return ensureTask(resource, actualTask, undefined, 'optional');
}

function relateSecondTask(first: Action | undefined, resource: Resource, ordering: Ordering): void {
  const { secondTask, secondAction, origin } = ordering;
  let { flags } = ordering;

  // The stop on the source of a finished migration must not cause a start: the resource runs on the target already.
  if (first?.resource === resource && is(first, ACTION.migrationAbort)) flags &= ~ORDER.firstImpliesThen;

  if (first === undefined && !has(flags, ORDER.firstImpliesThen)) return;
  if (secondAction !== undefined) {
    relateOrBlock(first, secondAction, flags, origin);
    return;
  }
  for (const second of findOrderedActions(resource, secondTask)) relateOrBlock(first, second, flags, origin);
}

function relateOrBlock(first: Action | undefined, second: Action, flags: number, origin: OrderOrigin): void {
  if (first !== undefined) relate(first, second, flags, origin);
  else blockAction(second, 'first-action-missing');
}

function disableInvalidInputs(cluster: Cluster): void {
  for (const action of listNewestFirst(cluster)) {
    for (let i = action.inputs.length - 1; i >= 0; i -= 1) {
      const input = action.inputs[i] as Relation;
      if (isInvalidInput(action, input)) input.flags = ORDER.none;
    }
  }
}

/**
 * A resource that hosts a guest node does not wait for actions on that node, and migrations do not wait for each other
 * in a loop to free capacity.
 */
function isInvalidInput(action: Action, input: Relation): boolean {
  const { resource } = action;
  if (resource === undefined) return false;
  if (isOrderedAgainstHandover(input)) return true;
  if (!has(input.flags, ORDER.guestAllowed) && input.first.resource !== undefined) {
    if (hostsGuest(resource, input.first.node)) return true;
  }
  return waitsForCapacity(input) && action.task === 'migrate_to' && hasLoop(action, input);
}

const waitsForCapacity = ({ flags }: Relation): boolean => flags === ORDER.ifOnSameNodeOrTarget;

/**
 * A start does not wait for capacity that is freed by a migration which is ordered after the start. If other orderings form
 * a loop, too, the start cannot run in any case and keeps all inputs.
 */
function disableLoopsOfStarts(cluster: Cluster): void {
  const disabled: [start: Action, input: Relation][] = [];
  for (const action of findActionsBeforeMigrations(cluster)) {
    if (action.task !== 'start') continue;
    for (const input of action.inputs) {
      if (!waitsForCapacity(input) || !hasLoop(action, input)) continue;
      input.flags = ORDER.none;
      disabled.push([action, input]);
    }
  }

  const stillInLoop = disabled.filter(([start]) => start.inputs.some(input => hasLoop(start, input)));
  for (const [, input] of stillInLoop) input.flags = ORDER.ifOnSameNodeOrTarget;
}

/** Limits the search for loops, which is slow, to few actions. */
function findActionsBeforeMigrations(cluster: Cluster): ReadonlySet<Action> {
  const found = new Set(
    cluster.actions.filter(action => action.task === 'migrate_to' && belongsInGraph(action)),
  );
  // The loop also visits the actions that it adds to the set.
  for (const action of found)
    for (const input of action.inputs) if (isInputInGraph(action, input)) found.add(input.first);
  return found;
}

const hostsGuest = (resource: Resource, node: Node | undefined): boolean =>
  node !== undefined &&
  resource.launched.length > 0 &&
  resource.launched.some(resource => resource.flags.remoteConnection && node.connection === resource);
