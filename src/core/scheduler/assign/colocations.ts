import { compareRoles, type Role } from '../../model/role.ts';
import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import type { Colocation } from '../model/constraints.ts';
import type { ColocationUse } from '../model/methods.ts';
import { type Candidate, isBundleNode, NODE_NAME_ATTRIBUTE, type Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { findContainedResource, getTopResource, getVariantRank } from '../model/tree.ts';
import { addToScore, banCandidate, hasEligibleNode, setAllowed, sumScores } from './node-scores.ts';

/** The colocations that a resource is the dependent of. A copy: colocations may be added during the caller's loop. */
export function listThisWithColocations(resource: Resource): readonly Colocation[] {
  if (hasOnlyOwnColocations(resource)) return copyList(resource.thisWithColocations);
  const list: Colocation[] = [];
  resource.methods.addThisWithColocations(resource, resource, list);
  return list;
}

/** The colocations that a resource is the primary of (a copy, too). */
export function listWithThisColocations(resource: Resource): readonly Colocation[] {
  if (hasOnlyOwnColocations(resource)) return copyList(resource.withThisColocations);
  const list: Colocation[] = [];
  resource.methods.addWithThisColocations(resource, resource, list);
  return list;
}

const NONE: readonly Colocation[] = [];

const copyList = (list: readonly Colocation[]): readonly Colocation[] =>
  list.length === 0 ? NONE : list.slice();

/** Whether no colocations of a parent or of members apply to the resource. */
const hasOnlyOwnColocations = ({ parent, kind }: Resource): boolean =>
  parent === undefined && (kind === 'primitive' || kind === 'clone');

export const isMandatory = ({ score }: Colocation): boolean => score <= MINUS_INFINITY || score >= INFINITY;

/** By priority, then bundles, clones, groups, primitives; promotable clones before others; then by id. */
function compareResources(left: Resource, right: Resource): number {
  const order = right.priority - left.priority || getVariantRank(right) - getVariantRank(left);
  if (order !== 0) return order;
  if (left.kind === 'clone' && left.flags.promotable !== right.flags.promotable) {
    return left.flags.promotable ? -1 : 1;
  }
  return left.id < right.id ? -1 : left.id > right.id ? 1 : 0;
}

function insertSorted(list: Colocation[], colocation: Colocation, compare: typeof compareDependents): void {
  let index = 0;
  while (index < list.length && compare(colocation, list[index] as Colocation) > 0) index += 1;
  if (index === list.length) list.push(colocation);
  else list.splice(index, 0, colocation);
}

const comparePrimaries = (left: Colocation, right: Colocation): number =>
  compareResources(left.primary, right.primary);

const compareDependents = (left: Colocation, right: Colocation): number =>
  compareResources(left.dependent, right.dependent);

export const addThisWith = (list: Colocation[], colocation: Colocation): void =>
  insertSorted(list, colocation, comparePrimaries);

export const addWithThis = (list: Colocation[], colocation: Colocation): void =>
  insertSorted(list, colocation, compareDependents);

export const addAllThisWith = (list: Colocation[], colocations: readonly Colocation[]): void =>
  insertAll(list, colocations, comparePrimaries);

export const addAllWithThis = (list: Colocation[], colocations: readonly Colocation[]): void =>
  insertAll(list, colocations, compareDependents);

/** Inserts colocations that are sorted already. */
function insertAll(
  list: Colocation[],
  colocations: readonly Colocation[],
  compare: typeof compareDependents,
): void {
  if (colocations.length === 0) return;
  const isEmpty = list.length === 0;
  for (const colocation of colocations) {
    if (isEmpty) list.push(colocation);
    else insertSorted(list, colocation, compare);
  }
}

/** Whether the node scores of the dependent influence the assignment of the primary (`influence`). */
export function hasInfluence(colocation: Colocation, primary: Resource = colocation.primary): boolean {
  const { dependent } = colocation;

  // The connection of a bundle can run on another node than its container, so it must not move a healthy container.
  if (dependent.flags.nestingAllowed && !primary.flags.failed && primary.activeOn.length === 1) return false;

  // `influence=false` only protects a running primary from a move. A stopped one still starts where its dependents can run.
  return colocation.influence || primary.activeOn.length === 0;
}

/**
 * Whether colocations by node name can compare the resource's nodes by identity: node names are distinct, and the node
 * itself counts, not the host of a container.
 */
export const canCompareNodes = ({ flags, meta, cluster }: Resource): boolean =>
  !flags.bundled && meta.get('container-attribute-target') !== 'host' && cluster.hasDistinctNodeNames;

/** The value of a node attribute for a colocation: of the node itself, or of the host of its container. */
export function getColocationValue(node: Node, attribute: string, resource: Resource): string | undefined {
  const isInside = resource.flags.bundled && getTopResource(resource).kind === 'clone' && isBundleNode(node);
  const onHost = isInside || resource.meta.get('container-attribute-target') === 'host';
  const container = onHost ? node.connection?.launcher : undefined;
  if (container === undefined) return node.attributes.get(attribute);
  return container.assignedNode?.attributes.get(attribute);
}

const isSameValue = (left: string | undefined, right: string | undefined): boolean =>
  left === right || (left !== undefined && right !== undefined && left.toLowerCase() === right.toLowerCase());

/** The resource whose role counts: for the container of a replica, the resource inside. */
const getRoleResource = (resource: Resource): Resource => findContainedResource(resource) ?? resource;

export type ColocationEffect = 'nothing' | 'role' | 'location';

/** Whether a colocation affects the node of the dependent, its role, or nothing at this point. */
export function getColocationEffect({ dependent, primary, colocation }: ColocationUse): ColocationEffect {
  if (!primary.isAssigned) return 'nothing';
  if (affectsRole(dependent, colocation)) return 'role';
  return !dependent.isAssigned && matchesRoles(dependent, primary, colocation) ? 'location' : 'nothing';
}

/** Whether a colocation affects the node of the dependent, once the primary is assigned. */
const wouldAffectLocation = (dependent: Resource, primary: Resource, colocation: Colocation): boolean =>
  !affectsRole(dependent, colocation) && matchesRoles(dependent, primary, colocation);

function affectsRole(dependent: Resource, { dependentRole }: Colocation): boolean {
  if (compareRoles(dependentRole, 'Unpromoted') < 0) return false;
  const resource = getRoleResource(dependent);
  return resource.parent?.flags.promotable === true && resource.isAssigned;
}

const matchesRoles = (dependent: Resource, primary: Resource, colocation: Colocation): boolean =>
  matchesRole(dependent, colocation.dependentRole) && matchesRole(primary, colocation.primaryRole);

const matchesRole = (resource: Resource, role: Role): boolean =>
  role === 'Unknown' || role === getRoleResource(resource).nextRole;

/** Adjusts the node scores of the dependent to the node that the primary was assigned to. */
export function applyToNodeScores({ dependent, primary, colocation }: ColocationUse): void {
  const { attribute, score } = colocation;
  const primaryNode = primary.assignedNode;

  // A primary that runs nowhere leaves no node to avoid.
  if (primaryNode === undefined && score < 0) return;

  const comparesIdentity =
    attribute === NODE_NAME_ATTRIBUTE && canCompareNodes(dependent) && canCompareNodes(primary);
  const value =
    primaryNode === undefined || comparesIdentity
      ? undefined
      : getColocationValue(primaryNode, attribute, primary);
  const isWithPrimary = (node: Node): boolean =>
    comparesIdentity
      ? node === primaryNode
      : isSameValue(getColocationValue(node, attribute, dependent), value);

  const table = dependent.allowedNodes.copy();
  const { size } = table;
  for (let i = 0; i < size; i += 1) {
    const { node } = table.peekAt(i);
    if (primaryNode === undefined) {
      // No node has the primary. With INFINITY, this stops the dependent.
      addToScore(table.getAt(i), -score, colocation);
    } else if (isWithPrimary(node)) {
      // A mandatory colocation bans the other nodes instead, and leaves the dependent's own scores as they are.
      if (score < INFINITY) addToScore(table.getAt(i), score, colocation);
    } else if (score >= INFINITY) {
      banCandidate(table.getAt(i), colocation);
    }
  }

  // An optional colocation is only a preference. It is dropped if it would leave the dependent without a node.
  if (isMandatory(colocation) || hasEligibleNode(table)) setAllowed(dependent, table);
}

/** Adjusts the promotion priority of a dependent instance. Returns the change. */
export function applyToPriority({ dependent, primary, colocation }: ColocationUse): number {
  if (dependent.assignedNode === undefined) return 0;
  if (primary.assignedNode !== undefined && colocation.primaryRole !== 'Unknown') {
    if (colocation.primaryRole !== getRoleResource(primary).nextRole) return 0;
  }

  const { attribute } = colocation;
  const dependentValue = getColocationValue(dependent.assignedNode, attribute, dependent);
  const primaryNode = primary.assignedNode;
  const primaryValue =
    primaryNode === undefined ? undefined : getColocationValue(primaryNode, attribute, primary);

  let sign = 1;
  if (!isSameValue(dependentValue, primaryValue)) {
    // Away from the primary, only a mandatory colocation of the promoted role has an effect: it forbids the promotion.
    if (colocation.score !== INFINITY || colocation.dependentRole !== 'Promoted') return 0;
    sign = -1;
  } else if (colocation.dependentRole === 'Unpromoted') {
    // A preference for the unpromoted role on this node is one against the promotion.
    sign = -1;
  }

  const delta = sign * colocation.score;
  dependent.priority = sumScores(delta, dependent.priority);
  return delta;
}

/** Bans the dependent from all nodes except those of the primary. With `merge`, adds the primary's scores to these. */
export function banOtherNodes(
  dependent: Resource,
  primaries: readonly Candidate[],
  { merge, origin }: { readonly merge: boolean; readonly origin: Colocation },
): void {
  const { allowedNodes } = dependent;
  const { size } = allowedNodes;
  for (let i = 0; i < size; i += 1) {
    const { node } = allowedNodes.peekAt(i);
    const primary = primaries.find(primary => primary.node === node);
    if (primary === undefined) banCandidate(allowedNodes.getAt(i), origin);
    else if (merge) addToScore(allowedNodes.getAt(i), primary.score, origin);
  }
}

/** Adds the primaries and dependents of a resource's own mandatory colocations. */
export function addColocated(resource: Resource, colocated: Set<Resource>): void {
  for (const colocation of listThisWithColocations(resource)) {
    const { primary, score } = colocation;
    if (score !== INFINITY || colocated.has(primary)) continue;
    if (wouldAffectLocation(resource, primary, colocation)) colocated.add(primary);
  }
  for (const colocation of listWithThisColocations(resource)) {
    const { dependent, score } = colocation;
    if (score !== INFINITY || colocated.has(dependent)) continue;
    if (resource.kind === 'clone' && dependent.kind !== 'clone') continue;
    if (wouldAffectLocation(dependent, resource, colocation)) colocated.add(dependent);
  }
}
