/** Explains why an action is in the plan: because of a rule of the scheduler, or for another action. */
import { lookUp } from '../../base/table.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import type { ActionCause, DemandRule } from '../model/origins.ts';
import type { Relation } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode, getTopResource, isCollective } from '../model/tree.ts';
import { actionReasons } from './action-reasons.ts';
import { setOption } from './edit.ts';
import { explainFencing } from './fencing.ts';
import { followOnce, type Inquiry } from './inquiry.ts';
import { interleavingReasons } from './interleaving.ts';
import { explainImpossible, explainStopped } from './obstacles.ts';
import { describeOrder, getActionRef } from './orders.ts';
import { explainAbsence } from './placement.ts';
import { setMeta } from './policy-reasons.ts';
import { notPromotedReasons } from './promotion-reasons.ts';
import type { Reason } from './reason.ts';

export function explainDemand(inquiry: Inquiry, action: Action): readonly Reason[] {
  const deeper = followOnce(inquiry, action);
  if (deeper === undefined) return [];
  return [...explainFirstDemand(deeper, action), ...explainOtherDemands(deeper, action)];
}

/** Explains the cause that the scheduler recorded when it made the action necessary. */
function explainFirstDemand(inquiry: Inquiry, action: Action): readonly Reason[] {
  const { demand, resource } = action;
  if (demand === undefined) return explainNeighbours(inquiry, action);
  if (typeof demand !== 'string') {
    // A resource that may not start must stop.
    const isOwnStart = demand.action.task === 'start' && demand.action.resource === resource;
    const obstacles =
      isOwnStart && !is(demand.action, ACTION.runnable) ? explainImpossible(inquiry, demand.action) : [];
    if (obstacles.length > 0) return obstacles;
    if (inquiry.path.includes(demand.action)) return [];
    return resource !== undefined && isForMembers(action, resource, demand)
      ? explainMembers(inquiry, action, resource)
      : [requiredBy(inquiry, demand)];
  }
  return resource === undefined
    ? explainNodeDemand(inquiry, action, demand)
    : explainRule(inquiry, action, resource, demand);
}

/** Explains which other actions require the action, too. Only for the action of the question itself. */
function explainOtherDemands(inquiry: Inquiry, action: Action): readonly Reason[] {
  if (inquiry.path.length > 1) return [];
  const recorded = typeof action.demand === 'object' ? action.demand.action : undefined;
  const requires = (flags: number, flag: number, other: Action): boolean =>
    other !== recorded && has(flags, flag) && !is(other, ACTION.optional);
  const causes = [
    ...action.inputs
      .filter(({ flags, first }) => requires(flags, ORDER.firstImpliesThen, first))
      .map(firstAsCause),
    ...action.outputs
      .filter(({ initialFlags, second }) => requires(initialFlags, ORDER.thenImpliesFirst, second))
      .map(secondAsCause),
  ];
  // An action that is explained already adds something only with a constraint that can be deleted.
  return causes
    .filter(({ action, origin }) => !inquiry.explained.has(action) || describeOrder(origin).undo.length > 0)
    .map(cause => requiredBy(inquiry, cause));
}

const firstAsCause = ({ first, origin }: Relation): ActionCause => ({ action: first, origin });
const secondAsCause = ({ second, origin }: Relation): ActionCause => ({ action: second, origin });

function requiredBy(inquiry: Inquiry, { action, origin }: ActionCause): Reason {
  const because = [...interleavingReasons(inquiry, action), ...explainDemand(inquiry, action)];
  return {
    kind: 'ordering',
    action: getActionRef(action),
    ...describeOrder(origin),
    effect: 'requires',
    because,
  };
}

/** An action without a recorded cause is in the plan because of an action that is ordered before or after it. */
function explainNeighbours(inquiry: Inquiry, action: Action): readonly Reason[] {
  const before = action.inputs.find(({ first, inGraph }) => inGraph && !is(first, ACTION.optional));
  if (before !== undefined) return [requiredBy(inquiry, firstAsCause(before))];
  const after = action.outputs.find(({ second }) => !is(second, ACTION.optional));
  return after === undefined ? [] : [requiredBy(inquiry, secondAsCause(after))];
}

function explainRule(
  inquiry: Inquiry,
  action: Action,
  resource: Resource,
  rule: DemandRule,
): readonly Reason[] {
  switch (rule) {
    case 'role':
      return explainRoleChange(inquiry, action, resource);
    case 'move':
      return [explainMove(inquiry, action, resource)];
    case 'nowhere-to-run':
      return explainStopped(inquiry, resource);
    case 'instances':
      return explainMembers(inquiry, action, resource);
    default:
      return actionReasons(action, resource, rule);
  }
}

function explainRoleChange(inquiry: Inquiry, action: Action, resource: Resource): readonly Reason[] {
  const { task } = action;
  const { id, role, nextRole } = resource;
  if (task === 'stop' && nextRole === 'Stopped') return explainStopped(inquiry, resource);
  const node = (action.node ?? resource.assignedNode)?.name;
  const activates = task === 'start' || task === 'promote';
  const lowerRole = task === 'start' ? 'Stopped' : 'Unpromoted';
  return [
    {
      kind: 'role-change',
      resource: id,
      ...(node === undefined ? {} : { node }),
      role,
      nextRole,
      undo: activates ? [setMeta(resource, 'target-role', lowerRole)] : [],
      because: task === 'demote' || task === 'stop' ? explainDemotion(inquiry, resource) : [],
    },
  ];
}

/** An instance is demoted if it may not be promoted on its node, or if another instance is promoted instead. */
function explainDemotion(inquiry: Inquiry, resource: Resource): readonly Reason[] {
  if (resource.nextRole === 'Stopped') return explainStopped(inquiry, resource);
  const node = findCurrentNode(resource);
  const reasons = node === resource.assignedNode ? notPromotedReasons(resource) : [];
  if (reasons.length > 0) return reasons;
  return node === undefined ? [] : explainAbsence(inquiry, getTopResource(resource), node);
}

function explainMove(inquiry: Inquiry, { node }: Action, resource: Resource): Reason {
  const from = findCurrentNode(resource);
  return {
    kind: 'move',
    resource: resource.id,
    ...(node === undefined ? {} : { node: node.name }),
    from: from?.name,
    to: resource.assignedNode?.name,
    because: from === undefined ? [] : explainAbsence(inquiry, resource, from),
  };
}

/** Whether an action of a group, clone or bundle is there for the actions of its members. */
const isForMembers = ({ task }: Action, resource: Resource, { origin }: ActionCause): boolean =>
  (origin === 'group-bounds' || origin === 'clone-bounds') &&
  isCollective(resource) &&
  task !== 'notified' &&
  task !== 'notify';

const TASK_OF: Readonly<Record<string, string>> = {
  running: 'start',
  stopped: 'stop',
  promoted: 'promote',
  demoted: 'demote',
};

function explainMembers(inquiry: Inquiry, action: Action, resource: Resource): readonly Reason[] {
  const task = lookUp(TASK_OF, action.task) ?? action.task;
  return getMembers(resource)
    .filter(member => member.kind === 'primitive')
    .flatMap(member => member.actions)
    .filter(action => action.task === task && !is(action, ACTION.optional))
    .map(action => ({
      kind: 'member-action',
      resource: resource.id,
      action: getActionRef(action),
      because: explainDemand(inquiry, action),
    }));
}

const getMembers = ({ children, bundle }: Resource): readonly Resource[] => {
  const parts = bundle?.replicas.flatMap(({ container, ip, remote }) => [container, ip, remote]) ?? [];
  return [...children, ...parts].flatMap(member =>
    member === undefined ? [] : [member, ...getMembers(member)],
  );
};

/** Actions without a resource: fencing, shutdown, and the point where resources have left a node. */
function explainNodeDemand(inquiry: Inquiry, action: Action, rule: DemandRule): readonly Reason[] {
  const { node, reason } = action;
  if (node === undefined) return explainNeighbours(inquiry, action);
  const { name } = node;
  switch (rule) {
    case 'fencing':
      return [explainFencing(inquiry, node, reason)];
    case 'unfencing': {
      const undo = [setOption('fencing-enabled', 'false')];
      return [{ kind: 'unfencing', node: name, fencingReason: reason, undo }];
    }
    case 'shutdown':
      return [{ kind: 'shutdown', node: name, undo: [{ kind: 'cancel-shutdown', node: name }] }];
    case 'capacity':
      return [{ kind: 'capacity-order', node: name, undo: [setOption('placement-strategy', 'default')] }];
    default:
      return explainNeighbours(inquiry, action);
  }
}
