import { INFINITY } from '../../model/score.ts';
import { listWithThisColocations } from '../assign/colocations.ts';
import type { Action } from '../model/action.ts';
import { findNewestAction } from '../model/action-index.ts';
import { blockAction, is, setReason } from '../model/action-state.ts';
import type { BlockedTop } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import type { ActionCause } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';

/** Whether an unrunnable action may block resources that are colocated with its own. */
export const canBlockDependents = (action: Action): boolean =>
  !is(action, ACTION.runnable) &&
  action.resource !== undefined &&
  (action.task === 'start' || action.task === 'promote');

/**
 * Blocks the start or promotion of resources that have a mandatory colocation with the resource of a blocked action.
 * Yields each blocked action, so that the caller can update the actions that depend on it before the next one.
 */
export function* blockDependents(action: Action): Generator<Action> {
  if (!canBlockDependents(action) || action.resource === undefined) return;
  const isStart = action.task === 'start';

  // Colocations name the whole group, clone or bundle. Its dependents are blocked only if none of its members can start: a
  // clone with one blocked instance still runs elsewhere.
  let top = getTopResource(action.resource);
  if (top.parent !== undefined) top = top.parent;
  const { dependents, runnableMembers } = getBlockedTop(top);
  if (dependents.length === 0 || hasRunnableMember(top, action.task, runnableMembers)) return;

  for (const colocation of dependents) {
    const { primaryRole, dependent, dependentRole } = colocation;
    // A primary that cannot be promoted still runs, which is enough for a colocation with any other role.
    if (!isStart && primaryRole !== 'Promoted') continue;
    const cause = { action, origin: colocation };
    yield* blockTask(dependent, dependentRole === 'Promoted' ? 'promote' : 'start', cause);
  }
}

function getBlockedTop(top: Resource): BlockedTop {
  const { blockedTops } = top.cluster;
  let blockedTop = blockedTops.get(top);
  if (blockedTop === undefined) {
    const dependents = listWithThisColocations(top).filter(({ score }) => score >= INFINITY);
    blockedTop = { dependents, runnableMembers: new Map() };
    blockedTops.set(top, blockedTop);
  }
  return blockedTop;
}

/**
 * Whether a member has a runnable action of the task, or none at all. The members of a long group are blocked one after
 * the other, so the search begins where it last ended.
 */
function hasRunnableMember({ children }: Resource, task: string, last: Map<string, number>): boolean {
  const start = last.get(task) ?? 0;
  for (let i = 0; i < children.length; i += 1) {
    const index = (start + i) % children.length;
    const action = findNewestAction(children[index] as Resource, task);
    if (action !== undefined && !is(action, ACTION.runnable)) continue;
    last.set(task, index);
    return true;
  }
  return false;
}

function* blockTask(resource: Resource, task: string, cause: ActionCause): Generator<Action> {
  for (let i = resource.actions.length - 1; i >= 0; i -= 1) {
    const action = resource.actions[i] as Action;
    if (!is(action, ACTION.runnable) || action.task !== task) continue;
    blockAction(action, cause);
    setReason(action, `colocation with ${cause.action.resource?.id}`);
    yield action;
  }
  for (const child of resource.children) yield* blockTask(child, task, cause);
}
