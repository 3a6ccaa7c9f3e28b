/** The nodes on which each resource could run, now or after a failover. */
import { isMeantToBeStopped, isOptionalMember } from '../../core/health/expectations.ts';
import { findAwaitedTicket } from '../../core/health/tickets.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { INFINITY, MINUS_INFINITY } from '../../core/model/score.ts';
import { addNeeds, hasCapacity } from '../../core/scheduler/assign/capacity.ts';
import { listThisWithColocations } from '../../core/scheduler/assign/colocations.ts';
import { findPartner } from '../../core/scheduler/explain/score-reasons.ts';
import type { Cluster } from '../../core/scheduler/model/cluster.ts';
import type { Colocation } from '../../core/scheduler/model/constraints.ts';
import { isAvailable, type Node } from '../../core/scheduler/model/node.ts';
import type { Addend, ScoreRule } from '../../core/scheduler/model/origins.ts';
import type { Resource } from '../../core/scheduler/model/resource.ts';

/** Names of nodes, by the id of the resource. */
export type Places = Readonly<Record<string, readonly string[]>>;

/** The nodes of each primitive. */
type NodeSets = ReadonlyMap<Resource, Set<Node>>;

/**
 * The final scores cannot answer this: a resource that follows another one has -INFINITY on all other nodes, although both
 * would move together. So a node counts if the resource's own scores allow it, and its primaries could run there, too.
 */
export function findPlaces(cluster: Cluster): Places {
  const resources = cluster.resources.flatMap(listWithParts);
  const primitives = resources.filter(({ kind }) => kind === 'primitive');
  const sets: NodeSets = new Map(
    primitives.map(resource => [resource, new Set(cluster.nodes.filter(node => isAllowed(resource, node)))]),
  );
  const dependencies = primitives.flatMap(resource =>
    listThisWithColocations(resource)
      .filter(({ score, dependentRole }) => score >= INFINITY && dependentRole !== 'Promoted')
      .map(colocation => ({ nodes: sets.get(resource) ?? new Set<Node>(), colocation })),
  );
  for (let isChanged = true; isChanged;)
    isChanged = dependencies.filter(({ nodes, colocation }) => restrict(nodes, colocation, sets)).length > 0;
  const places = new Map<string, Set<string>>();
  for (const resource of resources) {
    const names = listNodes(resource, sets, listMovingMembers).map(node => getHost(node).name);
    for (const id of [resource.id, stripInstanceNumber(resource.id)])
      places.set(id, new Set([...(places.get(id) ?? []), ...names]));
  }
  return Object.fromEntries([...places].map(([id, names]) => [id, [...names]]));
}

const listWithParts = (resource: Resource): readonly Resource[] => [
  resource,
  ...resource.children.flatMap(listWithParts),
];

/** These parts of a score only record where the other instances were placed in this plan. */
const PLACEMENT_RULES: readonly ScoreRule[] = [
  'all-instances-placed',
  'node-full',
  'node-unavailable',
  'collective',
  'promotion-score',
];

function isOwnPart(resource: Resource, { origin }: Addend): boolean {
  if (typeof origin === 'string') return !PLACEMENT_RULES.includes(origin);
  return (
    origin.kind !== 'colocation' ||
    (origin.score <= MINUS_INFINITY && findPartner(origin, resource).isDependent)
  );
}

function listOwnScores(resource: Resource, node: Node): readonly number[] {
  const scores: number[] = [];
  for (let part = resource.allowedNodes.peek(node)?.addends; part !== undefined; part = part.previous)
    if (!('sum' in part) && isOwnPart(resource, part)) scores.push(part.value);
  return scores;
}

/** The score has only the room at the time of the assignment. The resources that were assigned later can have filled the node. */
function hasRoom(resource: Resource, node: Node): boolean {
  if (resource.cluster.status.options.placementStrategy === 'default') return true;

  const needs = new Map<string, number>();
  const members = resource.parent?.kind === 'group' ? resource.parent.children : [resource];
  for (const member of members) if (member.assignedNode !== node) addNeeds(needs, member, 1);
  return hasCapacity(node, needs);
}

function isAllowed(resource: Resource, node: Node): boolean {
  const candidate = resource.allowedNodes.peek(node);
  if (candidate === undefined || !isAvailable(candidate)) return false;
  if (resource.assignedNode === node) return true;
  if (!hasRoom(resource, node)) return false;
  for (let part: Resource | undefined = resource; part !== undefined; part = part.parent) {
    if (listOwnScores(part, node).some(score => score <= MINUS_INFINITY)) return false;
    if (part.parent?.kind === 'bundle' && part.kind === 'clone') break;
  }
  return listOwnScores(resource, node).reduce((sum, score) => sum + score, 0) >= 0;
}

/** The member will not run, and its group is meant to do without it. */
const isLeftOut = ({ assignedNode, cluster, status }: Resource): boolean =>
  assignedNode === undefined &&
  (isOptionalMember(status) ||
    isMeantToBeStopped(cluster.status, status) ||
    findAwaitedTicket(cluster.status, status) !== undefined);

/** A member that is left out takes the later ones along. A group that is stopped as a whole would start with all of them. */
function listMovingMembers({ children }: Resource): readonly Resource[] {
  const end = children.findIndex(isLeftOut);
  return end > 0 ? children.filter((member, i) => i < end || member.assignedNode !== undefined) : children;
}

/** A group needs each member that `listMembers` returns; a clone or bundle needs one instance. */
function listNodes(
  resource: Resource,
  sets: NodeSets,
  listMembers: (group: Resource) => readonly Resource[],
): readonly Node[] {
  if (resource.kind === 'primitive') return [...(sets.get(resource) ?? [])];
  const isGroup = resource.kind === 'group';
  const containers = resource.bundle?.replicas.map(({ container }) => container);
  const parts = isGroup ? listMembers(resource) : (containers ?? resource.children);
  const lists = parts.map(part => listNodes(part, sets, listMembers));
  const nodes = [...new Set(lists.flat())];
  return isGroup ? nodes.filter(node => lists.every(list => list.includes(node))) : nodes;
}

/** Deletes the nodes at which the primary of the colocation cannot be. Returns whether there was one. */
function restrict(
  nodes: Set<Node>,
  { primary, primaryRole, attribute }: Colocation,
  sets: NodeSets,
): boolean {
  const readValue = ({ attributes }: Node) => attributes.get(attribute)?.toLowerCase();
  // A resource that must run with a group needs all its members.
  const values = new Set(
    listNodes(primary, sets, ({ children }) => children)
      .filter(node => primaryRole !== 'Promoted' || !isPromotionBanned(primary, node))
      .flatMap(node => [readValue(node), readValue(getHost(node))]),
  );
  const { size } = nodes;
  for (const node of nodes)
    if (!values.has(readValue(node)) && !values.has(readValue(getHost(node)))) nodes.delete(node);
  return nodes.size < size;
}

const isPromotionBanned = (resource: Resource, node: Node): boolean =>
  [resource, ...resource.children].some(({ locations }) =>
    locations.some(
      ({ role, nodes }) =>
        role === 'Promoted' && nodes.some(entry => entry.node === node && entry.score <= MINUS_INFINITY),
    ),
  );

/** The node itself, or for the node of a bundle's replica the one that runs its container. */
const getHost = (node: Node): Node =>
  (node.connection?.flags.bundled && node.connection.launcher?.assignedNode) || node;
