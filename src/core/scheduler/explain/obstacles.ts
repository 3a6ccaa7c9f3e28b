/**
 * Explains why a resource or an action cannot run. The functions call each other: a resource is stopped because of an
 * obstacle on each node, an obstacle can be a colocation with another stopped resource, and a start can wait for an
 * impossible start. Reasons that need no further explanation come from the files `…-reasons.ts`.
 */
import { compareRoles } from '../../model/role.ts';
import { MINUS_INFINITY } from '../../model/score.ts';
import { isShutdownRequested } from '../../status/node-state.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import type { Colocation } from '../model/constraints.ts';
import { ACTION } from '../model/flags.ts';
import { isAvailable, type Node } from '../model/node.ts';
import { type ActionCause, mergeOrigins, type ObstacleRule } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource, getXmlId } from '../model/tree.ts';
import { listConnectionTests } from './connectivity.ts';
import { removedReason } from './failure-reasons.ts';
import { followOnce, type Inquiry, markExplained } from './inquiry.ts';
import {
  awaitedFencingReasons,
  maintenanceReasons,
  nodeStateReasons,
  shutdownReason,
  standbyReasons,
} from './node-reasons.ts';
import { describeOrder, getActionRef } from './orders.ts';
import {
  findStart,
  getAssignedNodes,
  getMetaOwnerId,
  getPlannedNode,
  getPossibleNodes,
  getStoppedPrimitives,
} from './plan-queries.ts';
import { noQuorumReason, policyReasons, unmanagedReason } from './policy-reasons.ts';
import { notPromotableReasons, notPromotedOnReasons } from './promotion-reasons.ts';
import { type AttributeValue, distinctReasons, type Reason } from './reason.ts';
import { getRuleValues } from './rule-values.ts';
import { findPartner, getAddends, type Place, type ScoreAddend, scoreReasons } from './score-reasons.ts';
import { isChange, isFencing, isStalled, listAwaited, traceStall } from './waits.ts';

/** Why the plan leaves a resource, or some of the primitives in it, stopped. */
export function explainStopped(inquiry: Inquiry, resource: Resource): readonly Reason[] {
  const primitives = resource.kind === 'primitive' ? [resource] : getStoppedPrimitives(resource);
  // Reasons of the whole resource appear again as obstacles on each node.
  return distinctReasons(primitives.flatMap(primitive => explainStoppedPrimitive(inquiry, primitive)));
}

function explainStoppedPrimitive(inquiry: Inquiry, resource: Resource): readonly Reason[] {
  const { assignedNode, displacement, flags } = resource;
  if (flags.removed && flags.managed) return [removedReason(resource)];
  const general = policyReasons(resource);
  const start = assignedNode === undefined ? undefined : findStart(resource, assignedNode);
  if (start !== undefined && (!is(start, ACTION.runnable) || isStalled(start))) {
    return [...general, ...explainImpossible(inquiry, start)];
  }
  if (assignedNode !== undefined && compareRoles(resource.nextRole, 'Stopped') > 0) return general;
  if (displacement !== undefined) {
    const { partner, origin } = displacement;
    const because = explainOnce(inquiry, partner);
    return [
      ...general,
      {
        kind: 'no-compatible-instance',
        resource: resource.id,
        partner: partner.id,
        ...describeOrder(origin),
        because,
      },
    ];
  }
  const obstacles = listRelevantNodes(resource).flatMap(node =>
    explainObstacles(inquiry, { resource, node }),
  );
  // The members of a restarted group stop for the same request, and not for each other.
  const isRestarted = general.some(reason => reason.kind === 'target-role' && reason.request === 'restart');
  if (isRestarted) return [...general, ...obstacles.filter(({ kind }) => kind !== 'colocation')];
  // An unmanaged resource could run beside its partner. That it cannot run on the other nodes is no reason.
  const isBesideThePoint = (reason: Reason): boolean =>
    !flags.managed &&
    reason.kind === 'colocation' &&
    reason.colocationScore > 0 &&
    reason.partnerNodes.length > 0;
  return [...general, ...obstacles.filter(reason => !isBesideThePoint(reason))];
}

/**
 * The nodes whose obstacles explain a stopped resource. Suppose web is stopped by its target role, and is banned from node2.
 * It could run on node1, so the ban has no part. A node that is unclean or joining always has one: actions wait for it.
 */
function listRelevantNodes(resource: Resource): readonly Node[] {
  const nodes = getPossibleNodes(resource);
  const openNodes = nodes.filter(node => isOpenApartFromStop({ resource, node }));
  if (openNodes.length === 0) return nodes;
  return nodes.filter(node => openNodes.includes(node) || node.unclean || node.status.pending);
}

/** Whether the resource is kept off the node only by causes that stop it on every node. */
function isOpenApartFromStop({ resource, node }: Place): boolean {
  if (!isAvailable(node.defaultCandidate) || !resource.allowedNodes.has(node)) return false;
  // The scheduler compares no capacities for a resource that is stopped anyway.
  const mayLackCapacity = resource.utilization.length > 0 && !resource.activeOn.includes(node);
  if (mayLackCapacity) return false;

  const obstacles = getAddends(resource, node).filter(({ value }) => value < 0);
  const hasCause = obstacles.length > 0 || resource.cluster.status.options.stopAll;
  return hasCause && obstacles.every(addend => stopsEverywhere(resource, addend));
}

/** The target role, and a colocation with a primary resource that runs nowhere. */
function stopsEverywhere(resource: Resource, { origin }: ScoreAddend): boolean {
  if (typeof origin === 'string') return origin === 'target-role';
  if (origin.kind !== 'colocation' || origin.score <= 0) return false;
  const { partner, isDependent } = findPartner(origin, resource);
  return isDependent && getAssignedNodes(partner).length === 0;
}

/** Like `explainStopped`, but empty if the answer explains the resource already. */
function explainOnce(inquiry: Inquiry, resource: Resource): readonly Reason[] {
  const deeper = followOnce(inquiry, resource);
  return deeper === undefined ? [] : explainStopped(deeper, resource);
}

/** Why a resource cannot run on a node; no reason if it can, but another node is better. */
export function explainObstacles(inquiry: Inquiry, { resource, node }: Place): readonly Reason[] {
  const unavailable = isAvailable(node.defaultCandidate) ? [] : explainUnavailable(inquiry, node);
  const barred = explainBarred(inquiry, { resource: findUnassignedInstance(resource), node });
  // On an unavailable node the partner of a colocation cannot run either: that reason adds nothing.
  const relevant = unavailable.length === 0 ? barred : barred.filter(({ kind }) => kind !== 'colocation');
  return [...unavailable, ...relevant];
}

/** A primitive in an instance of a clone that has no node: its obstacles are those of the clone. */
function findUnassignedInstance(resource: Resource): Resource {
  if (resource.kind !== 'clone') return resource;
  const instance = resource.children.find(child => child.assignedNode === undefined) ?? resource.children[0];
  return instance?.children[0] ?? instance ?? resource;
}

/** Why a node cannot run anything. A remote node is available while its connection or container runs. */
function explainUnavailable(inquiry: Inquiry, node: Node): readonly Reason[] {
  if (node.status.kind === 'cluster') return nodeStateReasons(node);
  const reasons = [...standbyReasons(node), ...maintenanceReasons(node)];
  if (node.online && !node.unclean && !node.shutdown) return reasons;
  if (node.status.online && isShutdownRequested(node)) return [...reasons, shutdownReason(node)];
  const carrier = node.connection?.launcher ?? node.connection;
  const connection = { kind: 'remote-connection', node: node.name } as const;
  if (carrier === undefined) return [...reasons, connection];
  return [...reasons, { ...connection, resource: carrier.id, because: explainOnce(inquiry, carrier) }];
}

/** Why the score of a node keeps a resource off it. */
function explainBarred(inquiry: Inquiry, place: Place): readonly Reason[] {
  const { resource, node } = place;
  const candidate = resource.allowedNodes.peek(node);
  if (candidate === undefined) return [notAllowedReason(place)];
  const addends = getAddends(resource, node);
  const reasons = candidate.score < 0 ? explainNegative(inquiry, place, addends) : [];
  const { parent } = resource;
  const isByParent = addends.some(({ origin }) => origin === 'collective');
  if (!isByParent || parent === undefined || parent.kind === 'bundle') return reasons;
  return [...reasons, ...explainBarred(inquiry, { resource: parent, node })];
}

function notAllowedReason({ resource, node }: Place): Reason {
  const place = { resource: resource.id, node: node.name } as const;
  if (resource.cluster.status.options.symmetric) {
    return { kind: 'unsupported-node', ...place, limit: 'not-a-candidate' };
  }
  const undo = {
    kind: 'prefer-node',
    resource: getMetaOwnerId(getTopResource(resource)),
    node: node.name,
  } as const;
  const because = [...new Set([resource, getTopResource(resource)].flatMap(({ locations }) => locations))]
    .filter(({ id, constraint, nodes }) => id !== constraint && !nodes.some(entry => entry.node === node))
    .map((location): Reason => {
      const { constraint, id: rule } = location;
      return { kind: 'unsatisfied-rule', ...place, constraint, rule, values: getRuleValues(location, node) };
    });
  return { kind: 'not-opted-in', ...place, undo: [undo], ...(because.length > 0 && { because }) };
}

/** The parts of -INFINITY; if there are none, all negative parts. A full node needs no other reason. */
function explainNegative(inquiry: Inquiry, place: Place, addends: readonly ScoreAddend[]): readonly Reason[] {
  const negative = addends.filter(({ value }) => value < 0);
  const full = negative.filter(({ origin }) => origin === 'node-full');
  const decisive = full.length > 0 ? full : negative.filter(({ value }) => value <= MINUS_INFINITY);
  return (decisive.length > 0 ? decisive : negative).flatMap(addend => explainAddend(inquiry, place, addend));
}

/** Why a node has this part of its score; a colocation with the reasons of the partner. */
export function explainAddend(inquiry: Inquiry, place: Place, addend: ScoreAddend): readonly Reason[] {
  const { origin, value } = addend;
  const reasons = scoreReasons(place, addend);
  if (typeof origin === 'string') return reasons;
  if (origin.kind === 'location' && value < 0)
    return reasons.map(reason => addConnectionTests(inquiry, place.node, reason));
  if (origin.kind !== 'colocation') return reasons;
  // The partner's obstacles lead back to the same colocation.
  if (!markExplained(inquiry, `${origin.id} ${origin.constraint ?? origin.dependent.id} ${place.node.id}`))
    return [];
  // An answer explains the partner only once, and omits the colocations of an offline node.
  const isShown = value < 0 && place.node.status.online;
  const because = isShown ? explainPartner(inquiry, place, origin) : [];
  return reasons.map(reason => ({ ...reason, because }));
}

/** A rule on the connectivity has a cause of its own, so that its deletion is no remedy. */
function addConnectionTests(inquiry: Inquiry, node: Node, reason: Reason): Reason {
  if (reason.kind !== 'location') return reason;
  const because = reason.values.flatMap(value => explainConnectionTest(inquiry, node, value));
  return because.length === 0 ? reason : { ...reason, undo: [], because };
}

/** Empty if no resource sets the attribute, or it has its full value. */
export function explainConnectionTest(
  inquiry: Inquiry,
  node: Node,
  { name, value }: AttributeValue,
): readonly Reason[] {
  const tests = listConnectionTests(inquiry.cluster, node).filter(({ attribute }) => attribute === name);
  const running = tests.find(({ resource }) => resource.activeOn.includes(node));
  const planned = tests.find(({ resource }) => getPlannedNode(resource) === node);
  const test =
    running ?? planned ?? tests.find(({ resource }) => getPlannedNode(resource) === undefined) ?? tests[0];
  if (test === undefined || value === test.fullValue || !isAvailable(node.defaultCandidate)) return [];
  const { resource, attribute, fullValue } = test;
  const reason = {
    kind: 'connection-test',
    resource: getXmlId(resource),
    node: node.name,
    attribute,
  } as const;
  if (running !== undefined) {
    const undo = { kind: 'restore-connection', node: node.name, attribute, value: fullValue } as const;
    return [{ ...reason, isRunning: true, undo: [undo] }];
  }
  const deeper = followOnce(inquiry, resource, node);
  const because =
    planned === undefined
      ? [
          ...policyReasons(resource),
          ...(deeper === undefined ? [] : explainObstacles(deeper, { resource, node })),
        ]
      : listAwaited(resource)
          .filter(isFencing)
          .flatMap(fencing => (fencing.node === undefined ? [] : awaitedFencingReasons(fencing.node)));
  return [{ ...reason, isRunning: false, because: distinctReasons(because) }];
}

/** Why the partner of a colocation is stopped, or cannot run on the node. */
function explainPartner(
  inquiry: Inquiry,
  { resource, node }: Place,
  colocation: Colocation,
): readonly Reason[] {
  const { partner, isDependent } = findPartner(colocation, resource);
  const nodes = getAssignedNodes(partner);
  if (isDependent && nodes.length === 0) return explainOnce(inquiry, partner);
  if (isDependent && colocation.primaryRole === 'Promoted' && nodes.includes(node))
    return [...notPromotableReasons(partner), ...notPromotedOnReasons(partner, node)];
  const deeper = followOnce(inquiry, partner, node);
  if (deeper === undefined || (isDependent && nodes.includes(node))) return [];
  return explainObstacles(deeper, { resource: partner, node });
}

/** Why an action cannot be carried out. */
export function explainImpossible(inquiry: Inquiry, action: Action): readonly Reason[] {
  const deeper = followOnce(inquiry, action);
  const { obstacle } = action;
  if (deeper !== undefined && isStalled(action)) return explainStall(deeper, action);
  if (deeper === undefined || obstacle === undefined) return [];
  return typeof obstacle === 'string'
    ? explainObstacleRule(deeper, action, obstacle)
    : [blockedByAction(deeper, obstacle)];
}

/** Names the loop or the missing action, below the changes of other resources that wait for it, too. */
function explainStall(inquiry: Inquiry, action: Action): readonly Reason[] {
  const { chain, loop } = traceStall(action);
  const last = chain.at(-1);
  let because: readonly Reason[] = [];
  if (loop.length > 0) {
    const actions = loop.map(({ second }) => second).filter(isChange);
    const order = describeOrder(loop.map(({ origin }) => origin).reduce(mergeOrigins));
    because = [{ kind: 'order-loop', actions: actions.map(getActionRef), ...order }];
  } else if (last !== undefined) {
    because = [blockedByAction(inquiry, { action: last.first, origin: last.origin })];
  }
  for (const { first, origin } of chain.slice(0, MAX_CHAIN).toReversed()) {
    const order = describeOrder(origin);
    if (isStalled(first) && order.undo.length > 0)
      because = [{ kind: 'ordering', action: getActionRef(first), ...order, effect: 'blocks', because }];
  }
  return because;
}

const MAX_CHAIN = 20;

function explainObstacleRule(inquiry: Inquiry, action: Action, rule: ObstacleRule): readonly Reason[] {
  const { resource, node } = action;
  switch (rule) {
    case 'node-offline':
    case 'node-pending':
    case 'guest-not-fenceable':
      return node === undefined ? [] : explainUnavailable(inquiry, node);
    case 'no-quorum':
    case 'quorum-freeze':
      return [noQuorumReason(inquiry.cluster)];
    case 'unmanaged':
      return resource === undefined ? [] : [unmanagedReason(resource)];
    case 'nowhere-to-run':
    case 'no-node':
    case 'instances':
      return resource === undefined
        ? []
        : getStoppedPrimitives(resource).flatMap(primitive => explainOnce(inquiry, primitive));
    case 'start-impossible': {
      const start = resource?.actions.find(action => action.task === 'start' && action.node === node);
      return start === undefined ? [] : explainImpossible(inquiry, start);
    }
    case 'first-action-missing':
      return [];
    case 'not-enough-instances':
      return action.inputs
        .filter(({ first }) => !is(first, ACTION.runnable))
        .map(({ first, origin }) => blockedByAction(inquiry, { action: first, origin }));
  }
}

/** The action is ordered after, or colocated with, an action that cannot be carried out. */
function blockedByAction(inquiry: Inquiry, { action, origin }: ActionCause): Reason {
  const because = explainNotDone(inquiry, action);
  return {
    kind: 'ordering',
    action: getActionRef(action),
    ...describeOrder(origin),
    effect: 'blocks',
    because,
  };
}

const ACTIVATING: ReadonlySet<string> = new Set(['start', 'running', 'promote']);

function explainNotDone(inquiry: Inquiry, action: Action): readonly Reason[] {
  const { resource, task } = action;
  const mistakes = resource !== undefined && /^promoted?$/.test(task) ? notPromotableReasons(resource) : [];
  if (mistakes.length > 0) return mistakes;
  const reasons = is(action, ACTION.runnable) ? [] : explainImpossible(inquiry, action);
  if (reasons.length > 0 || resource === undefined) return reasons;
  const nodes = /^promoted?$/.test(task) ? getAssignedNodes(resource) : [];
  const refusals = nodes.flatMap(node => notPromotedOnReasons(resource, node));
  if (refusals.length > 0) return refusals;
  if (!ACTIVATING.has(task)) return resource.flags.managed ? [] : [unmanagedReason(resource)];
  return explainOnce(inquiry, resource);
}
