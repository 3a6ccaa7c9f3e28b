import { compareText } from '../../base/text.ts';
import { addScores, MINUS_INFINITY, score } from '../../model/score.ts';
import type { CandidateTable } from '../model/candidates.ts';
import type { Cluster } from '../model/cluster.ts';
import { sortByMerging } from '../model/merge-sort.ts';
import { type Candidate, isAvailable, isGuestNode, type Node } from '../model/node.ts';
import type { ScoreOrigin } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { findSingleNode } from '../model/tree.ts';
import { compareCapacities } from './capacity.ts';

/** Adds two scores; -INFINITY wins over INFINITY. */
export const sumScores = (left: number, right: number): number =>
  addScores(score(left), score(right)) as number;

/** Adds a value to the score of a candidate and records its origin. */
export function addToScore(candidate: Candidate, value: number, origin: ScoreOrigin): void {
  candidate.score = sumScores(candidate.score, value);
  candidate.addends = { origin, value, previous: candidate.addends };
}

/** Sets the score of a candidate to -INFINITY and records the origin. */
export function banCandidate(candidate: Candidate, origin: ScoreOrigin): void {
  candidate.score = MINUS_INFINITY;
  candidate.addends = { origin, value: MINUS_INFINITY, previous: candidate.addends };
}

/** Replaces the score of a candidate and all its recorded origins. */
export function setScore(candidate: Candidate, value: number, origin: ScoreOrigin): void {
  candidate.score = value;
  candidate.addends = { origin, value, previous: undefined };
}

/** Whether the node can run resources and the score is not negative. */
export const isEligible = (candidate: Readonly<Candidate>): boolean =>
  candidate.score >= 0 && isAvailable(candidate);

/** Whether a node can run resources; for a guest node, its container or virtual machine must be assigned, too. */
export function canRunResources(node: Node): boolean {
  if (!isAvailable(node.defaultCandidate)) return false;
  const launcher = isGuestNode(node) ? node.connection?.launcher : undefined;
  return launcher === undefined || findSingleNode(launcher, 'assigned') !== undefined;
}

/** Replaces the allowed nodes of a resource. Cached sums of the old node scores become stale. */
export function setAllowed(resource: Resource, table: CandidateTable): void {
  resource.allowedNodes.notifyChange();
  (resource as { allowedNodes: CandidateTable }).allowedNodes = table;
}

export type SavedCandidates = ReadonlyMap<Resource, CandidateTable>;

/** Copies the allowed nodes of a resource and its descendants. */
export function saveCandidates(
  resource: Resource,
  saved = new Map<Resource, CandidateTable>(),
): SavedCandidates {
  saved.set(resource, resource.allowedNodes.copy());
  for (const child of resource.children) saveCandidates(child, saved);
  return saved;
}

export function restoreCandidates(resource: Resource, backup: SavedCandidates): void {
  const saved = backup.get(resource);
  if (saved !== undefined) setAllowed(resource, saved.copy());
  for (const child of resource.children) restoreCandidates(child, backup);
}

export const hasEligibleNode = (candidates: CandidateTable): boolean => candidates.some(isEligible);

type Comparison = (left: Readonly<Candidate>, right: Readonly<Candidate>) => number;

const getAvailableScore = (candidate: Readonly<Candidate>): number =>
  isAvailable(candidate) ? candidate.score : MINUS_INFINITY;

/** Compares candidates, best first: by score, free capacity, number of resources, preference for a node, and name. */
export function createCandidateComparison(cluster: Cluster, preferred?: Node): Comparison {
  const strategy = cluster.status.options.placementStrategy;
  return (left, right) =>
    getAvailableScore(right) - getAvailableScore(left) ||
    (strategy === 'balanced' ? compareCapacities(left.node, right.node) : 0) ||
    (strategy === 'minimal' ? 0 : compareLoads(left.node, right.node, preferred)) ||
    compareText(left.node.name, right.node.name);
}

/** The allowed nodes of a resource, best first. */
export const sortCandidates = (resource: Resource, preferred?: Node): Readonly<Candidate>[] =>
  sortByMerging(
    resource.allowedNodes.enumerate().reverse(),
    createCandidateComparison(resource.cluster, preferred),
  );

/** All nodes, best first, regardless of any resource. */
export const sortNodes = (cluster: Cluster): Node[] =>
  sortByMerging(
    cluster.nodes.map(node => node.defaultCandidate),
    createCandidateComparison(cluster),
  ).map(({ node }) => node);

/**
 * The best allowed node of a resource; among equals the preferred one. The comparison of free capacities is not
 * transitive: a node can be better than the next one and equal to the one after that. Then all must be sorted.
 */
export function findBestCandidate(resource: Resource, preferred: Node | undefined): Candidate | undefined {
  const { cluster, allowedNodes } = resource;
  if (cluster.status.options.placementStrategy !== 'balanced')
    return allowedNodes.minimum(createCandidateComparison(cluster, preferred));
  const [best] = sortCandidates(resource, preferred);
  return best === undefined ? undefined : allowedNodes.get(best.node);
}

function compareLoads(left: Node, right: Node, preferred: Node | undefined): number {
  const byLoad = left.resourceCount - right.resourceCount;
  if (byLoad !== 0 || preferred === undefined || left === right) return byLoad;
  return left === preferred ? -1 : right === preferred ? 1 : 0;
}

/** The node among the allowed nodes of the parent; of a top-level resource, among its own. */
export const findParentCandidate = (resource: Resource, node: Node): Readonly<Candidate> | undefined =>
  (resource.parent ?? resource).allowedNodes.peek(node);

/** Adds to the score of a resource and its descendants on one node, or on all nodes if none is given. */
export function addNodeScore(
  resource: Resource,
  node: Node | undefined,
  value: number,
  origin: ScoreOrigin,
): void {
  if (node !== undefined) {
    addScoreOnNode(resource, node, value, origin);
    return;
  }
  for (const node of resource.cluster.nodes) addScoreOnNode(resource, node, value, origin);
  if (value === MINUS_INFINITY) resource.assignedNode = undefined;
}

function addScoreOnNode(resource: Resource, node: Node, value: number, origin: ScoreOrigin): void {
  for (const child of resource.children) addScoreOnNode(child, node, value, origin);
  let candidate = resource.allowedNodes.get(node);
  if (candidate === undefined) {
    candidate = { ...node.defaultCandidate, count: 0 };
    resource.allowedNodes.add(candidate);
  }
  addToScore(candidate, value, origin);
}
