import { blockAction, requireAction } from '../model/action-state.ts';
import type { PendingAssignment } from '../model/methods.ts';
import { type Candidate, isAvailable, isGuestNode, type Node } from '../model/node.ts';
import type { Displacement } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { recordUtilization } from '../model/score-records.ts';
import { addNeeds } from './capacity.ts';

/**
 * Chooses a node for a resource and assigns it, after the resources that it depends on, which its `assign` method
 * yields. A separate stack replaces recursion, because a chain of colocations may be too long for the call stack.
 */
export function assignResource(
  resource: Resource,
  prefer: Node | undefined,
  stopIfFail: boolean,
): Node | undefined {
  const stack: PendingAssignment[] = [resource.methods.assign(resource, prefer, stopIfFail)];
  let chosen: Node | undefined;
  for (let assignment = stack[0]; assignment !== undefined; assignment = stack[stack.length - 1]) {
    const { done, value } = assignment.next(chosen);
    if (done === true) {
      chosen = value;
      stack.pop();
    } else {
      stack.push(value);
    }
  }
  return chosen;
}

export interface AssignOptions {
  /** Assign the node even if the resource cannot run there. */
  readonly force: boolean;
  /** Without a node, set the next role to Stopped and adjust the actions. */
  readonly stopIfFail: boolean;
  /** Why the resource gets no node. */
  readonly reason?: Displacement | undefined;
}

/** Assigns a resource and its descendants to a given node, or to none. Returns whether this changed an assignment. */
export function assignTo(
  resource: Resource,
  candidate: Candidate | undefined,
  { force, stopIfFail, reason }: AssignOptions,
): boolean {
  if (resource.children.length > 0) {
    let changed = false;
    for (const child of resource.children) {
      changed = assignTo(child, candidate, { force, stopIfFail, reason }) || changed;
    }
    return changed;
  }

  let chosen: Node | undefined = candidate?.node;
  if (!force && candidate !== undefined && !canRunOn(resource, candidate)) {
    if (stopIfFail) resource.nextRole = 'Stopped';
    chosen = undefined;
  }

  // A resource can be assigned a second time. Its earlier node must get the capacity and the count back first.
  const changed = resource.assignedNode !== chosen;
  unassign(resource);
  resource.isAssigned = true;
  resource.displacement = reason;
  if (chosen === undefined) {
    if (stopIfFail) stopScheduledActions(resource);
    return changed;
  }

  // The resources that are assigned later see this node as more loaded.
  resource.assignedNode = chosen;
  resource.assignedScore = candidate?.score ?? 0;
  chosen.resourceCount += 1;
  if (candidate !== undefined) candidate.count += 1;
  addNeeds(chosen.capacity, resource, -1);
  recordUtilization(resource, chosen);
  return changed;
}

/** The container or virtual machine of a guest node cannot run on that guest node. */
const canRunOn = (resource: Resource, candidate: Candidate): boolean =>
  candidate.node.connection?.launcher !== resource &&
  candidate.score >= 0 &&
  (isAvailable(candidate) || isGuestNode(candidate.node));

/** The exit status that a monitor of the role Stopped expects. That monitor must continue for a resource without a node. */
const NOT_RUNNING = '7';

/** Adjusts existing actions of a resource that has no node: it must stop, and cannot start or be monitored. */
function stopScheduledActions(resource: Resource): void {
  resource.nextRole = 'Stopped';
  for (const action of resource.actions) {
    if (action.task === 'stop') requireAction(action, 'nowhere-to-run');
    else if (action.task === 'start') blockAction(action, 'nowhere-to-run');
    else if (action.interval !== 0 && action.meta.get('op_target_rc') !== NOT_RUNNING) {
      blockAction(action, 'nowhere-to-run');
    }
  }
}

export function unassign(resource: Resource): void {
  resource.isAssigned = false;
  if (resource.children.length > 0) {
    for (const child of resource.children) unassign(child);
    return;
  }
  const old = resource.assignedNode;
  if (old === undefined) return;
  resource.assignedNode = undefined;
  old.resourceCount -= 1;
  addNeeds(old.capacity, resource, 1);
}
