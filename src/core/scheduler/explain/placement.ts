/** Explains why a resource runs on its planned node and not on another one. */
import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import type { Colocation } from '../model/constraints.ts';
import { isAvailable, type Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { follow, followOnce, type Inquiry } from './inquiry.ts';
import { explainObstacles } from './obstacles.ts';
import { getPossibleNodes, getPrimitives } from './plan-queries.ts';
import { distinctReasons, type Reason } from './reason.ts';
import { explainLead } from './score-lead.ts';
import { findPartner, getAddends, type Place, scoreReasons } from './score-reasons.ts';

/** Why a resource is not assigned to a node: it cannot run there, or another node is better. */
export function explainAbsence(inquiry: Inquiry, resource: Resource, node: Node): readonly Reason[] {
  // The first primitive decides on the node of a group.
  const primitive = getPrimitives(resource)[0] ?? resource;
  const deeper = follow(inquiry, primitive);
  if (deeper === undefined) return [];
  const { assignedNode } = primitive;
  const isElsewhere = assignedNode !== undefined && assignedNode !== node;
  const colocation = isElsewhere ? findBinding(primitive, node) : undefined;
  const leader = colocation && findLeader(primitive, colocation);
  if (colocation !== undefined && leader !== undefined)
    return explainFollowing(
      { resource: primitive, node },
      { colocation, leader },
      explainAbsence(deeper, leader, node),
    );
  const obstacles = explainObstacles(deeper, { resource: primitive, node });
  if (obstacles.length > 0 || !isElsewhere) return obstacles;
  return [betterNodeReason(deeper, primitive, { node, better: assignedNode })];
}

const getScore = ({ allowedNodes }: Resource, node: Node): number =>
  allowedNodes.peek(node)?.score ?? MINUS_INFINITY;

function betterNodeReason(
  inquiry: Inquiry,
  resource: Resource,
  { node, better }: { readonly node: Node; readonly better: Node },
): Reason {
  const [nodeScore, betterScore] = [getScore(resource, node), getScore(resource, better)];
  if (nodeScore === betterScore) return tieReason(resource, { node: better, other: node });
  return {
    kind: 'lower-score',
    resource: resource.id,
    node: node.name,
    nodeScore,
    betterNode: better.name,
    betterScore,
    because: explainLead(inquiry, resource, { node: better, other: node }),
  };
}

/** Of nodes with equal scores, the scheduler prefers free capacity, then fewer resources, then the name. */
function tieReason(
  resource: Resource,
  { node, other }: { readonly node: Node; readonly other: Node },
): Reason {
  const { placementStrategy } = resource.cluster.status.options;
  return {
    kind: 'tie',
    resource: resource.id,
    node: node.name,
    otherNode: other.name,
    decidedBy: resource.activeOn.includes(node)
      ? 'current-node'
      : placementStrategy === 'default'
        ? 'load'
        : 'capacity',
    placementStrategy,
  };
}

/** Why a resource is assigned to a node. The comparison with the next best one comes first. */
export function explainPlacement(inquiry: Inquiry, resource: Resource, node: Node): readonly Reason[] {
  const deeper = followOnce(inquiry, resource, node);
  const candidate = resource.allowedNodes.peek(node);
  if (deeper === undefined || candidate === undefined) return [];
  const [best, ...others] = [...resource.allowedNodes.values()]
    .filter(other => other.node !== node && other.score >= 0 && isAvailable(other))
    .sort((left, right) => right.score - left.score);
  if (best === undefined) return explainWithoutChoice(deeper, resource, node);
  return distinctReasons([
    ...explainLead(deeper, resource, { node, other: best.node }),
    ...(best.score === candidate.score ? [tieReason(resource, { node, other: best.node })] : []),
    ...others.flatMap(other => explainLead(deeper, resource, { node, other: other.node })),
  ]);
}

/** If only a partner keeps the resource off a node, that node is a spare for both, and the partner's choice is the reason. */
function explainWithoutChoice(inquiry: Inquiry, resource: Resource, node: Node): readonly Reason[] {
  const [colocation] = getPossibleNodes(resource).flatMap(other => findBinding(resource, other) ?? []);
  if (colocation === undefined)
    return [
      onlyNodeReason(inquiry, resource, node),
      ...explainLead(inquiry, resource, { node, other: undefined }),
    ];
  const leader = findLeader(resource, colocation);
  if (leader === undefined) return onlyNodeReason(inquiry, resource, node).because ?? [];
  return explainFollowing(
    { resource, node },
    { colocation, leader },
    explainPlacement(inquiry, leader, node),
  );
}

/** The mandatory colocation that keeps a resource off an available node, if nothing else does. */
function findBinding(resource: Resource, node: Node): Colocation | undefined {
  const bans = getAddends(resource, node).filter(({ value }) => value <= MINUS_INFINITY);
  const bindings = bans.flatMap(({ origin }) =>
    typeof origin !== 'string' &&
    origin.kind === 'colocation' &&
    origin.score >= INFINITY &&
    findPartner(origin, resource).isDependent
      ? origin
      : [],
  );
  return isAvailable(node.defaultCandidate) && bindings.length === bans.length ? bindings[0] : undefined;
}

/** The primitive that has chosen the node: in a group, the first. None for a clone or bundle, which chooses several. */
function findLeader({ parent }: Resource, { primary }: Colocation): Resource | undefined {
  if (primary.kind === 'clone' || primary.kind === 'bundle') return undefined;
  return getPrimitives(primary.parent === parent && parent?.kind === 'group' ? parent : primary)[0];
}

function explainFollowing(
  place: Place,
  { colocation, leader }: { readonly colocation: Colocation; readonly leader: Resource },
  because: readonly Reason[],
): readonly Reason[] {
  const origin = colocation.constraint === undefined ? { ...colocation, primary: leader } : colocation;
  const value = place.node === place.resource.assignedNode ? INFINITY : MINUS_INFINITY;
  return scoreReasons(place, { origin, value }).map(reason => ({ ...reason, because }));
}

function onlyNodeReason(inquiry: Inquiry, resource: Resource, node: Node): Reason {
  const others = getPossibleNodes(resource).filter(other => other !== node);
  const because = others.flatMap(other => explainObstacles(inquiry, { resource, node: other }));
  return { kind: 'only-node', resource: resource.id, node: node.name, because };
}
