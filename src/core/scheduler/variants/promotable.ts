import { stripInstanceNumber } from '../../model/names.ts';
import { compareRoles } from '../../model/role.ts';
import { INFINITY, MINUS_INFINITY, parseScore } from '../../model/score.ts';
import { isBarredFromPromotion } from '../../status/failed-promotions.ts';
import { createPromotionPseudoNotifications } from '../actions/notifications.ts';
import { ensureCollectiveAction } from '../actions/resource-actions.ts';
import { createInstanceComparison } from '../assign/assign-instances.ts';
import { addColocatedScores } from '../assign/colocated-scores.ts';
import {
  banOtherNodes,
  getColocationValue,
  hasInfluence,
  listThisWithColocations,
  listWithThisColocations,
} from '../assign/colocations.ts';
import { CompatibleInstances } from '../assign/compatible-instances.ts';
import { addNodeScore, addToScore, canRunResources, setAllowed, sumScores } from '../assign/node-scores.ts';
import type { Colocation, Location } from '../model/constraints.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import { sortByMerging } from '../model/merge-sort.ts';
import type { ColocationUse } from '../model/methods.ts';
import { type Candidate, isAvailable, type Node, PROMOTION_SCORE_PREFIX } from '../model/node.ts';
import { orderTasks } from '../model/ordering.ts';
import type { Resource } from '../model/resource.ts';
import { recordPromotionScore } from '../model/score-records.ts';
import {
  findSingleNode,
  getHighestRole,
  getTopResource,
  getXmlId,
  isAssignedAnywhere,
} from '../model/tree.ts';
import { COMPLETION_PRIORITY } from './instance-actions.ts';

interface PromotionScore {
  readonly score: number;
  /** Whether the node has the attribute. */
  readonly isSet: boolean;
}

const NOT_SET: PromotionScore = { score: 0, isSet: false };

/** Resources in a clone with the same id in the configuration. */
interface SameNameResources {
  readonly resources: Resource[];
  /** The first one that is active on each node. */
  readonly activeOn: Map<Node, Resource>;
}

type ResourcesByName = ReadonlyMap<string, SameNameResources>;

/** All descendants of a resource, by id and by their id in the configuration (without the instance number). */
function indexResourcesByName(
  root: Resource,
  byName = new Map<string, SameNameResources>(),
): ResourcesByName {
  for (const child of root.children) {
    for (const name of new Set([child.id, getXmlId(child)])) {
      const namesakes: SameNameResources = byName.get(name) ?? { resources: [], activeOn: new Map() };
      byName.set(name, namesakes);
      namesakes.resources.push(child);
      for (const node of child.activeOn)
        if (!namesakes.activeOn.has(node)) namesakes.activeOn.set(node, child);
    }
    indexResourcesByName(child, byName);
  }
  return byName;
}

/** Adds positive promotion scores to the node scores of the instances, so that they are assigned to those nodes. */
export function addPromotionScores(clone: Resource): void {
  if (clone.clone === undefined || clone.clone.promotionScoresAdded) return;
  clone.clone.promotionScoresAdded = true;
  const byName = indexResourcesByName(getTopResource(clone));
  for (const instance of clone.children) {
    instance.allowedNodes.each(candidate => {
      if (!isAvailable(candidate)) return;
      const { score } = findPromotionScore(instance, candidate.node, byName);
      const changed = score > 0 ? instance.allowedNodes.get(candidate.node) : undefined;
      if (changed !== undefined) addToScore(changed, score, 'promotion-score');
      if (score > instance.priority) instance.priority = score;
    });
  }
}

/** The promotion score that the agent of an instance set for a node; of a group, the sum over its members. */
function findPromotionScore(resource: Resource, node: Node, byName: ResourcesByName): PromotionScore {
  if (resource.children.length > 0) {
    let score = 0;
    let isSet = false;
    for (const child of resource.children) {
      const childScore = findPromotionScore(child, node, byName);
      score += childScore.score;
      isSet ||= childScore.isSet;
    }
    return { score, isSet };
  }
  const scoreNode = findScoreNode(resource, node);
  if (scoreNode?.hasPromotionScores !== true) return NOT_SET;
  const baseId = stripInstanceNumber(resource.id);
  let text = scoreNode.attributes.get(PROMOTION_SCORE_PREFIX + (resource.status.historyId ?? resource.id));
  if (text === undefined && !resource.flags.unique && baseId !== resource.id) {
    text = scoreNode.attributes.get(PROMOTION_SCORE_PREFIX + baseId);
  }
  if (text === undefined || !isScoreValid(resource, node, byName.get(baseId))) return NOT_SET;
  return { score: parseScore(text) ?? 0, isSet: true };
}

/** The promotion score of an instance, for explanations; `undefined` if the agent has set no score. */
export function readPromotionScore(instance: Resource, node: Node): number | undefined {
  const { score, isSet } = findPromotionScore(instance, node, indexResourcesByName(getTopResource(instance)));
  return isSet ? score : undefined;
}

/** The node whose attributes hold the promotion score: with `container-attribute-target=host` the container's host. */
function findScoreNode(resource: Resource, node: Node): Node | undefined {
  const container = node.connection?.launcher;
  if (container === undefined || resource.meta.get('container-attribute-target') !== 'host') return node;
  return resource.isAssigned ? container.assignedNode : container.activeOn[0];
}

/** A promotion score only counts on nodes where the instance is active or was probed; others may be out of date. */
function isScoreValid(resource: Resource, node: Node, namesakes: SameNameResources | undefined): boolean {
  if ((resource.allowedNodes.peek(node)?.score ?? -1) < 0) return false;
  if (!resource.flags.unique && namesakes !== undefined) {
    const active = namesakes.activeOn.get(node);
    if (active === resource) return true;
    if (
      active === undefined &&
      namesakes.resources.some(resource => resource.status.knownOn.has(node.status))
    )
      return true;
  }
  if (resource.activeOn.length === 0 && resource.status.knownOn.isEmpty) return true;
  return resource.status.knownOn.has(node.status) || resource.activeOn.includes(node);
}

/** Chooses which instances are promoted. */
export function setInstanceRoles(clone: Resource): void {
  clone.allowedNodes.resetCounts();
  const byName = indexResourcesByName(getTopResource(clone));
  for (const instance of clone.children) setPromotionPriority(clone, instance, byName);
  sortByPromotionPriority(clone);
  let promoted = 0;
  for (const instance of clone.children) if (setNextRole(clone, instance, promoted)) promoted += 1;
}

function setPromotionPriority(clone: Resource, instance: Resource, byName: ResourcesByName): void {
  if (getHighestRole(instance, 'current') === 'Started') replaceStartedRole(instance);
  const node = findSingleNode(instance, 'assigned');
  if (node === undefined) return;
  const next = getHighestRole(instance, 'next');
  if (next === 'Started' || next === 'Unknown') {
    const { score, isSet } = findPromotionScore(instance, node, byName);
    instance.priority = isSet ? score : -1;
  } else if (next !== 'Promoted') {
    instance.priority = MINUS_INFINITY;
  }
  if (findBarredPart(instance, node) !== undefined) instance.priority = MINUS_INFINITY;
  applyPromotedLocations(instance, instance.locations, node);
  applyPromotedLocations(instance, clone.locations, node);
  for (const colocation of listThisWithColocations(instance)) {
    const { primary } = colocation;
    instance.methods.applyColocation({ dependent: instance, primary, colocation, forDependent: true });
  }
  instance.promotionPriority = next === 'Promoted' ? INFINITY : instance.priority;
}

/** The primitive of an instance whose promotions have failed too often on the node. */
export const findBarredPart = (instance: Resource, node: Node): Resource | undefined =>
  [instance, ...instance.children].find(({ cluster, status }) =>
    isBarredFromPromotion(cluster.status, status, node.status),
  );

function replaceStartedRole(resource: Resource): void {
  if (resource.role === 'Started') resource.role = 'Unpromoted';
  for (const child of resource.children) replaceStartedRole(child);
}

function applyPromotedLocations(instance: Resource, locations: readonly Location[], node: Node): void {
  for (let i = locations.length - 1; i >= 0; i -= 1) {
    const location = locations[i];
    if (location?.role !== 'Promoted') continue;
    const entry = location.nodes.find(entry => entry.node === node);
    if (entry !== undefined) instance.priority = sumScores(instance.priority, entry.score);
  }
}

function sortByPromotionPriority(clone: Resource): void {
  if (clone.clone === undefined || clone.clone.promotionsSorted) return;
  clone.clone.promotionsSorted = true;
  clone.isUpdatingNodes = true;
  for (const instance of clone.children) addPriorityToNodeScore(clone, instance);
  for (const colocation of listWithThisColocations(clone)) addPromotedDependentScores(clone, colocation);
  banWithoutTicket(clone);
  for (const instance of clone.children) readPriorityFromNodeScore(clone, instance);
  clone.children = sortByMerging(clone.children, createPromotionComparison());
  clone.isUpdatingNodes = false;
}

function addPriorityToNodeScore(clone: Resource, instance: Resource): void {
  if (instance.promotionPriority < 0) return;
  const node = findSingleNode(instance, 'assigned');
  const candidate = node === undefined ? undefined : clone.allowedNodes.get(node);
  if (candidate !== undefined) addToScore(candidate, instance.promotionPriority, 'promotion-score');
}

function addPromotedDependentScores(clone: Resource, colocation: Colocation): void {
  if (colocation.primaryRole !== 'Promoted' || !hasInfluence(colocation)) return;
  const { dependent } = colocation;
  const table = addColocatedScores(dependent, clone.allowedNodes, {
    target: clone,
    colocation,
    factor: colocation.score / INFINITY,
    thisWith: false,
    nonnegative: true,
    active: true,
  });
  if (table !== undefined) setAllowed(clone, table);
}

function banWithoutTicket(clone: Resource): void {
  for (const ticket of clone.tickets) {
    if (ticket.role === 'Promoted' && (!ticket.granted || ticket.standby))
      addNodeScore(clone, undefined, MINUS_INFINITY, ticket);
  }
}

function readPriorityFromNodeScore(clone: Resource, instance: Resource): void {
  const node = findSingleNode(instance, 'assigned');
  if (!instance.flags.managed && instance.nextRole === 'Promoted') {
    instance.promotionPriority = INFINITY;
  } else if (node === undefined) {
    instance.promotionPriority = MINUS_INFINITY;
  } else if (instance.promotionPriority >= 0) {
    instance.promotionPriority = clone.allowedNodes.peek(node)?.score ?? 0;
  }
}

function createPromotionComparison(): (left: Resource, right: Resource) => number {
  const compareInstances = createInstanceComparison();
  return (left, right) => {
    const byPriority = right.promotionPriority - left.promotionPriority;
    if (byPriority !== 0) return byPriority;
    return (
      compareRoles(getHighestRole(right, 'current'), getHighestRole(left, 'current')) ||
      compareInstances(left, right)
    );
  };
}

function setNextRole(clone: Resource, instance: Resource, promoted: number): boolean {
  recordPromotionScore(instance);
  const { status } = clone.cluster;
  const isBelowLimit = promoted < (clone.clone?.promotedMax ?? 0) || !clone.flags.managed;
  const candidate =
    instance.promotionPriority >= 0 && isBelowLimit ? findPromotionCandidate(clone, instance) : undefined;
  const isFrozen =
    compareRoles(instance.role, 'Promoted') < 0 &&
    !status.quorate &&
    status.options.noQuorumPolicy === 'freeze';
  if (candidate === undefined || isFrozen) {
    setNextUnpromoted(instance);
    return false;
  }
  candidate.count += 1;
  setNextPromoted(instance);
  return true;
}

/** The node on which an instance, with all its members, can be promoted. */
function findPromotionCandidate(clone: Resource, resource: Resource): Candidate | undefined {
  for (const child of resource.children)
    if (findPromotionCandidate(clone, child) === undefined) return undefined;
  const node = findSingleNode(resource, 'assigned');
  if (node === undefined) return undefined;
  if (!resource.flags.managed) {
    if (getHighestRole(resource, 'current') !== 'Promoted') return undefined;
  } else if (resource.priority < 0 || !canRunResources(node)) {
    return undefined;
  }
  const candidate = clone.allowedNodes.get(node);
  if (candidate === undefined) return undefined;
  const isFull = candidate.count >= (clone.clone?.promotedNodeMax ?? 0);
  return isFull && resource.flags.managed ? undefined : candidate;
}

function setNextUnpromoted(resource: Resource): void {
  resource.nextRole = isAssignedAnywhere(resource) ? 'Unpromoted' : 'Stopped';
  for (const child of resource.children) setNextUnpromoted(child);
}

function setNextPromoted(resource: Resource): void {
  if (resource.nextRole === 'Unknown') resource.nextRole = 'Promoted';
  for (const child of resource.children) setNextPromoted(child);
}

export function createPromotableActions(clone: Resource): void {
  let isPromoting = false;
  let isDemoting = false;
  const findRequired = (resource: Resource): void => {
    for (const child of resource.children) findRequired(child);
    if (resource.children.length > 0) return;
    for (const { task, flags } of resource.actions) {
      if (has(flags, ACTION.optional)) continue;
      if (task === 'demote') isDemoting = true;
      else if (task === 'promote') isPromoting = true;
    }
  };
  for (const instance of clone.children) {
    findRequired(instance);
  }
  const createPair = (task: string, completion: string, isRequired: boolean) => {
    const action = ensureCollectiveAction(clone, task, { optional: !isRequired, runnable: true });
    const complete = ensureCollectiveAction(clone, completion, { optional: !isRequired, runnable: true });
    complete.priority = COMPLETION_PRIORITY;
    return { action, completion: complete };
  };
  createPromotionPseudoNotifications(clone, {
    promote: () => createPair('promote', 'promoted', isPromoting),
    demote: () => createPair('demote', 'demoted', isDemoting),
  });
  for (const instance of clone.children) instance.priority = clone.priority;
}

/** Orders the tasks of a clone or bundle: demote, stop, start, promote. */
export function orderPromotionRestart(collective: Resource): void {
  const order = (first: string, then: string): void =>
    orderTasks(collective, first, collective, then, ORDER.ordered, 'promotion-order');
  order('stopped', 'start');
  order('stopped', 'promote');
  order('demoted', 'stop');
  order('demoted', 'start');
  order('demoted', 'promote');
  order('running', 'promote');
  order('demote', 'demoted');
}

export function orderPromotable(clone: Resource): void {
  orderPromotionRestart(clone);
  const ordered = clone.clone?.ordered === true;
  let previous: Resource | undefined;
  for (const instance of clone.children) {
    orderTasks(instance, 'demote', instance, 'promote', ORDER.ordered, 'promotion-order');
    orderTasks(clone, 'promote', instance, 'promote', ORDER.ordered, 'clone-bounds');
    orderTasks(instance, 'promote', clone, 'promoted', ORDER.ordered, 'clone-bounds');
    if (previous !== undefined && ordered)
      orderTasks(previous, 'promote', instance, 'promote', ORDER.ordered, 'clone-order');
    orderTasks(clone, 'demote', instance, 'demote', ORDER.thenImpliesFirstGraphed, 'clone-bounds');
    orderTasks(instance, 'demote', clone, 'demoted', ORDER.firstImpliesThenGraphed, 'clone-bounds');
    if (previous !== undefined && ordered)
      orderTasks(instance, 'demote', previous, 'demote', ORDER.ordered, 'clone-order');
    previous = instance;
  }
}

/** Adjusts the node scores of a dependent that is colocated with the instances in one role. */
export function addDependentNodeScores({ dependent, primary, colocation }: ColocationUse): void {
  const candidates: Candidate[] = [];
  for (const instance of primary.children) {
    const node = findSingleNode(instance, 'assigned');
    if (node === undefined || getHighestRole(instance, 'next') !== colocation.primaryRole) continue;
    if (colocation.score < INFINITY) addScoreOnMatchingNodes({ dependent, primary, colocation }, node);
    candidates.unshift({ ...node.defaultCandidate, score: getAssignedScore(instance) });
  }
  const bothPromoted = colocation.dependentRole === 'Promoted' && colocation.primaryRole === 'Promoted';
  if (colocation.score >= INFINITY && !bothPromoted)
    banOtherNodes(dependent, candidates, { merge: true, origin: colocation });
}

/** The score with which an instance was assigned to its node; of a group, that of its first assigned member. */
function getAssignedScore(resource: Resource): number {
  if (resource.children.length === 0) return resource.assignedScore;
  const assignedMember = resource.children.find(isAssignedAnywhere);
  return assignedMember === undefined ? 0 : getAssignedScore(assignedMember);
}

function addScoreOnMatchingNodes(
  { dependent, primary, colocation }: Pick<ColocationUse, 'dependent' | 'primary' | 'colocation'>,
  node: Node,
): void {
  const { attribute, score } = colocation;
  const value = getColocationValue(node, attribute, primary)?.toLowerCase();
  for (const candidate of dependent.allowedNodes.values()) {
    if (getColocationValue(candidate.node, attribute, dependent)?.toLowerCase() !== value) continue;
    addToScore(candidate, score, colocation);
  }
}

/** Adjusts the promotion priority of a dependent instance by whether its node has a primary in the required role. */
export function addDependentPriority({ dependent, primary, colocation }: ColocationUse): number {
  const instances = new CompatibleInstances(primary, {
    role: colocation.primaryRole,
    when: 'next',
    attribute: colocation.attribute,
  });
  const instance = instances.findFor(dependent);
  if (instance !== undefined) {
    dependent.priority = sumScores(dependent.priority, colocation.score);
    return colocation.score;
  }
  if (colocation.score < INFINITY) return 0;
  dependent.priority = MINUS_INFINITY;
  return MINUS_INFINITY;
}
