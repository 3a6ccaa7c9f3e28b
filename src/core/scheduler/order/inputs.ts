import { followsRule } from '../../status/own-rules.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import { isGuestNode } from '../model/node.ts';
import type { Relation } from '../model/relation.ts';
import { isShieldedAction } from '../model/shield.ts';

/** Whether an action belongs in the transition graph. */
export function belongsInGraph(action: Action): boolean {
  if (!is(action, ACTION.runnable)) return false;
  if (is(action, ACTION.optional) && !is(action, ACTION.alwaysInGraph)) return false;
  if (action.task === 'clear_failcount' && isLastSignOfFailure(action)) return false;

  // The cluster does not change an unmanaged resource, but still probes and monitors it.
  const { resource, node } = action;
  if (resource !== undefined && !resource.flags.managed && action.task !== 'monitor') {
    if (action.interval === 0 && !isShieldedAction(action)) return false;
  }

  // A pseudo-action needs no node, and a fencing or a shutdown must also happen for a node that is not healthy.
  if (is(action, ACTION.pseudo) || action.task === 'stonith' || action.task === 'do_shutdown') return true;
  if (node === undefined) return false;

  // A guest node that is offline now can start within this transition, so its actions stay.
  if (is(action, ACTION.runsOnDc) || (isGuestNode(node) && !node.remoteReset)) return true;
  return node.online && !node.unclean;
}

/** A resource that must stop and cannot gets no new monitor, so nothing would show again that its service has ended. */
function isLastSignOfFailure({ resource, node, outputs }: Action): boolean {
  if (resource === undefined || node === undefined || outputs.length > 0) return false;
  const isBlockedStop = (other: Action) =>
    other.task === 'stop' &&
    other.node === node &&
    !is(other, ACTION.optional) &&
    !is(other, ACTION.runnable);
  return (
    node.online &&
    followsRule(resource.cluster.status, 'keeps-last-failure') &&
    resource.actions.some(isBlockedStop)
  );
}

const GRAPH_ONLY_FLAGS = ORDER.thenImpliesFirstGraphed | ORDER.firstImpliesThenGraphed | ORDER.ordered;
const changesActions = ({ flags }: Relation): boolean => (flags & ~GRAPH_ONLY_FLAGS) !== 0;

/** Whether an action waits for an input in the graph. Disables the relation if it turns out not to apply. */
export function isInputInGraph(action: Action, input: Relation): boolean {
  if (input.inGraph) return true;
  const { first, flags } = input;
  if (flags === ORDER.none) return false;

  // An unrunnable action never completes. A mere sequence does not wait for it, nor does an action that needs only some of
  // its inputs, or one whose migration has become a stop and a start.
  const runnable = is(first, ACTION.runnable);
  if (!runnable && (!changesActions(input) || has(flags, ORDER.minRunnable))) return false;
  if (!runnable && has(flags, ORDER.unmigratableThenBlocks)) return false;

  // In a migration, the stop comes after the resource has arrived on the target. Other relations order the steps of the
  // migration instead.
  const isMigration = is(first, ACTION.migratable);
  if (isMigration && has(flags, ORDER.ifFirstUnmigratable)) return false;
  if (isMigration && flags === ORDER.ordered && first.key.endsWith('_stop_0')) return false;

  // These relations, for capacity and for anti-colocations, matter only between actions on one node.
  if (flags === ORDER.ifOnSameNodeOrTarget) return disableUnless(input, freesCapacity(action, first));
  if (flags === ORDER.ifRequiredOnSameNode) {
    const isElsewhere = first.node !== undefined && action.node !== undefined && first.node !== action.node;
    return disableUnless(input, !isElsewhere && !is(first, ACTION.optional));
  }

  if (isUnmanagedStop(action, first)) return false;

  // A required input counts even if it cannot run: the action must then wait for ever. An optional one counts only if the graph has it.
  const isInGraph = (first.flags & (ACTION.alwaysInGraph | ACTION.inGraph)) !== 0;
  return !is(first, ACTION.optional) || isInGraph;
}

function disableUnless(input: Relation, isNeeded: boolean): boolean {
  if (!isNeeded) input.flags = ORDER.none;
  return isNeeded;
}

/** Whether the first action frees capacity on the node of the second one; for a migration, on its target. */
function freesCapacity(action: Action, first: Action): boolean {
  if (action.resource !== undefined && action.task === 'migrate_to') {
    return first.node !== undefined && first.node === action.resource.assignedNode;
  }
  return first.node !== undefined && first.node === action.node && !is(first, ACTION.optional);
}

/** A clone does not wait for the stop of a failed unmanaged resource, because the cluster will not run it. */
function isUnmanagedStop(action: Action, first: Action): boolean {
  const { resource } = first;
  return (
    resource !== undefined &&
    resource !== action.resource &&
    resource.flags.failed &&
    !resource.flags.managed &&
    first.key.endsWith('_stop_0') &&
    action.resource?.kind === 'clone'
  );
}

/** Whether an action waits for itself through an input. */
export function hasLoop(start: Action, input: Relation): boolean {
  const visited = new Set<Action>();
  const stack: [Action, Relation][] = [[start, input]];
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const [action, via] = next;
    const { first } = via;
    if (visited.has(first) || !isInputInGraph(action, via)) continue;
    if (first === start) return true;
    visited.add(first);
    for (const nextInput of first.inputs) stack.push([first, nextInput]);
  }
  return false;
}
