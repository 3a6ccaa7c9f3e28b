import { compareRoles } from '../../model/role.ts';
import { isUnreachable } from '../../status/fencing.ts';
import type { Action, ActionSpec } from '../model/action.ts';
import { findAction, getTaskKey } from '../model/action-index.ts';
import { blockAction, is, requireAction, setFlag, setReason } from '../model/action-state.ts';
import { ACTION } from '../model/flags.ts';
import { isGuestNode, type Node } from '../model/node.ts';
import type { Demand } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { isAroundShield, isShieldedAction } from '../model/shield.ts';
import { createAction } from './cluster-actions.ts';
import { canFence, fenceNode } from './fencing.ts';

/**
 * Returns the action of a resource with a key, on a node if one is given, and creates it if it does not exist. An
 * existing optional action becomes required if the new request is not optional.
 */
export function ensureAction(resource: Resource, spec: ActionSpec): Action {
  const { cluster } = resource;
  const existing = findAction(resource, spec.task, spec.key, spec.node);
  const action = existing ?? createAction(cluster, resource, spec);
  applyDemand(action, spec);
  const isNewlyPlaced = action.node !== undefined && !is(action, ACTION.placed);
  if (isNewlyPlaced) setFlag(action, ACTION.placed);
  if (cluster.hasOperationRules && (existing === undefined || isNewlyPlaced)) action.evaluateRules();
  updateRunnable(action, resource);
  return action;
}

/** Why an action is required, or `optional`: then it runs only if an ordering or a later pass makes it required. */
export type Need = 'optional' | Demand;

/** `ensureAction` for an action without interval. */
export function ensureTask(resource: Resource, task: string, node: Node | undefined, need: Need): Action {
  const optional = need === 'optional';
  const demand = optional ? undefined : need;
  return ensureAction(resource, { task, key: getTaskKey(resource, task), node, optional, demand });
}

export const ensureStart = (resource: Resource, node: Node | undefined, need: Need): Action =>
  ensureTask(resource, 'start', node, need);
export const ensureStop = (resource: Resource, node: Node | undefined, need: Need): Action =>
  ensureTask(resource, 'stop', node, need);
export const ensureDemote = (resource: Resource, node: Node | undefined, need: Need): Action =>
  ensureTask(resource, 'demote', node, need);
export const ensurePromote = (resource: Resource, node: Node | undefined, need: Need): Action =>
  ensureTask(resource, 'promote', node, need);

/** Returns the pseudo-action that represents a task of all instances of a group, clone or bundle. */
export function ensureCollectiveAction(
  resource: Resource,
  task: string,
  { optional, runnable }: { readonly optional: boolean; readonly runnable: boolean },
): Action {
  const action = ensureTask(resource, task, undefined, optional ? 'optional' : 'instances');
  setFlag(action, ACTION.pseudo);
  if (runnable) setFlag(action, ACTION.runnable);
  return action;
}

function applyDemand(action: Action, { optional, demand = 'role' }: ActionSpec): void {
  const { resource, node } = action;
  // The cluster only monitors unmanaged resources.
  const isForbidden =
    resource !== undefined &&
    node !== undefined &&
    !is(action, ACTION.pseudo) &&
    !resource.flags.managed &&
    action.interval === 0;
  if (isAroundShield(action)) setFlag(action, ACTION.alwaysInGraph);
  if (isShieldedAction(action))
    setFlag(action, ACTION.optional | ACTION.pseudo | ACTION.runnable | ACTION.alwaysInGraph);
  else if (isForbidden) setFlag(action, ACTION.optional);
  else if (!optional) requireAction(action, demand);
}

/** Decides whether the action can run: its node must be available and the quorum policy must allow it. */
function updateRunnable(action: Action, resource: Resource): void {
  if (is(action, ACTION.pseudo)) return;
  const { node, cluster } = action;
  if (node === undefined) {
    blockAction(action, 'no-node');
  } else if (!is(action, ACTION.runsOnDc) && isUnreachable(node)) {
    blockAction(action, 'node-offline');
    if (resource.flags.managed && action.task === 'stop' && !node.unclean) {
      fenceNode(cluster, node, { reason: 'stop is unrunnable' });
    }
  } else if (!is(action, ACTION.runsOnDc) && node.pending) {
    blockAction(action, 'node-pending');
  } else if (action.requires === 'nothing') {
    setReason(action, undefined, true);
    if (isGuestNode(node) && !canFence(cluster, node)) blockAction(action, 'guest-not-fenceable');
    else setFlag(action, ACTION.runnable);
  } else {
    applyQuorumPolicy(action, resource);
  }
}

function applyQuorumPolicy(action: Action, resource: Resource): void {
  switch (getEffectivePolicy(resource)) {
    case 'stop':
      blockAction(action, 'no-quorum');
      setReason(action, 'no quorum', true);
      break;
    case 'freeze': {
      const isRoleHigher = compareRoles(resource.nextRole, resource.role) > 0;
      if (resource.methods.isActive(resource, true) && !isRoleHigher) break;
      blockAction(action, 'quorum-freeze');
      setReason(action, 'quorum freeze', true);
      break;
    }
    default:
      setFlag(action, ACTION.runnable);
  }
}

/** Returns the quorum policy for a resource. The policy `demote` also limits the next role to Unpromoted. */
function getEffectivePolicy(resource: Resource): string {
  const { status } = resource.cluster;
  const policy = status.options.noQuorumPolicy;
  if (status.quorate) return 'ignore';
  if (policy !== 'demote') return policy;
  if (resource.role !== 'Promoted' && resource.role !== 'Unpromoted') return 'stop';
  if (compareRoles(resource.nextRole, 'Unpromoted') > 0) resource.nextRole = 'Unpromoted';
  return 'ignore';
}
