import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import { followsRule } from '../../status/own-rules.ts';
import { CandidateTable } from '../model/candidates.ts';
import { type Candidate, isAvailable, type Node } from '../model/node.ts';
import type { ScoreRule } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { compareInstanceNumbers, findCurrentNode, getActiveNodes, hasFlagInTree } from '../model/tree.ts';
import { assignResource, unassign } from './assign.ts';
import { addColocatedScores } from './colocated-scores.ts';
import { hasInfluence, listThisWithColocations, listWithThisColocations } from './colocations.ts';
import {
  addNodeScore,
  banCandidate,
  findParentCandidate,
  isEligible,
  restoreCandidates,
  saveCandidates,
  setAllowed,
} from './node-scores.ts';

export interface InstanceLimits {
  readonly total: number;
  readonly perNode: number;
}

/** Assigns the instances of a clone or the containers of a bundle. Instances that can stay on their node come first, then unstoppable ones. */
export function assignInstances(
  collective: Resource,
  instances: readonly Resource[],
  { total, perNode }: InstanceLimits,
): void {
  collective.allowedNodes.resetCounts();
  const available = countAvailableNodes(collective);
  const evenShare = Math.max(available > 0 ? Math.floor(total / available) : 0, 1);

  // Running instances keep their nodes first. Otherwise a stopped instance could take such a node, and the running one would
  // have to move. A node keeps only its even share, so that the instances spread when a node returns.
  let assigned = 0;
  for (const instance of instances) {
    if (assigned >= total) break;
    if (instance.isAssigned) continue;
    const current = findNodeToKeep(instance, evenShare);
    if (
      current !== undefined &&
      assignToCurrentNode(instance, current, { perNode, remaining: total - assigned })
    ) {
      assigned += 1;
    }
  }

  // Even beyond `total`: otherwise another instance would get the node, the place or the promoted role of such an instance.
  for (const instance of followsRule(collective.cluster.status, 'blocked-instance-stays') ? instances : []) {
    if (instance.isAssigned || !cannotStop(instance)) continue;
    if (assignInstance(instance, undefined, perNode) !== undefined) assigned += 1;
  }

  // The other instances get the best nodes that are left. Those beyond `total` get none, and stop.
  for (const instance of instances) {
    if (instance.isAssigned) continue;
    if (assigned >= total) addNodeScore(instance, undefined, MINUS_INFINITY, 'all-instances-placed');
    else if (assignInstance(instance, undefined, perNode) !== undefined) assigned += 1;
  }
}

/** Whether the instance stays active whatever the scheduler decides. A fencing ends it on an unclean node. */
const cannotStop = (instance: Resource): boolean =>
  instance.activeOn.some(node => !node.unclean) &&
  (!instance.flags.managed || hasFlagInTree(instance, 'blocked'));

function countAvailableNodes(collective: Resource): number {
  let available = 0;
  collective.allowedNodes.each(candidate => {
    if (isAvailable(candidate)) available += 1;
  });
  return available;
}

/** The current node of an instance, if the node is eligible and has less than its share of instances. */
function findNodeToKeep(instance: Resource, evenShare: number): Node | undefined {
  if (instance.activeOn.length === 0 || instance.flags.failed) return undefined;
  const node = findCurrentNode(instance);
  if (node === undefined || !isEligible(node.defaultCandidate)) return undefined;
  const candidate = findParentCandidate(instance, node);
  return candidate !== undefined && candidate.count >= evenShare ? undefined : node;
}

/**
 * Tries to assign an instance to its current node. Resources that it is colocated with may be assigned on the way, so
 * that it gets another node. That node is then reserved for another instance, and the assignment is tried again.
 */
function assignToCurrentNode(
  instance: Resource,
  current: Node,
  { perNode, remaining }: { readonly perNode: number; readonly remaining: number },
): boolean {
  const parent = instance.parent;
  if (parent === undefined) return false;
  const candidate = instance.allowedNodes.peek(current);
  if (candidate === undefined || !isEligible(candidate)) return false;

  // Each try counts its node as used in the parent's table, which reserves it. The tries work on a copy of that table,
  // because only the successful one may count in the end.
  const backup = saveCandidates(instance);
  const parentAllowed = parent.allowedNodes;
  setAllowed(parent, parentAllowed.copy());

  let chosen: Node | undefined;
  for (let reserved = 0; reserved < remaining; reserved += 1) {
    chosen = assignInstance(instance, current, perNode);
    if (chosen === current) break;

    // The try has added bans and colocation scores, which the next one would add a second time.
    restoreCandidates(instance, backup);
    if (chosen === undefined) {
      // The instance has found no node. The last pass of `assignInstances` decides whether it stops.
      instance.isAssigned = false;
      break;
    }
    unassign(instance);
    chosen = undefined;
  }

  setAllowed(parent, parentAllowed);
  if (chosen === undefined) return false;
  countOnParent(instance, chosen);
  return true;
}

function assignInstance(instance: Resource, prefer: Node | undefined, perNode: number): Node | undefined {
  // A cycle of colocations has led back to this instance.
  if (instance.isAssigning) return undefined;
  banUnusableNodes(instance, perNode);
  const chosen = assignResource(instance, prefer, prefer === undefined);
  if (chosen !== undefined) countOnParent(instance, chosen);
  return chosen;
}

function countOnParent(instance: Resource, node: Node): void {
  const candidate = (instance.parent ?? instance).allowedNodes.get(node);
  if (candidate !== undefined) candidate.count += 1;
}

/** Bans an instance from nodes that are unavailable, or that have enough instances. */
function banUnusableNodes(instance: Resource, perNode: number): void {
  const { allowedNodes, children, flags } = instance;
  const { size } = allowedNodes;
  const parentTable = (instance.parent ?? instance).allowedNodes;
  for (let index = 0; index < size; index += 1) {
    const candidate = allowedNodes.peekAt(index);
    const reason = flags.removed
      ? 'removed'
      : findBanReason(candidate, parentTable.peek(candidate.node), perNode);
    if (reason === undefined) continue;
    banCandidate(allowedNodes.getAt(index), reason);
    for (const child of children) {
      const childCandidate = child.allowedNodes.get(candidate.node);
      if (childCandidate !== undefined) banCandidate(childCandidate, reason);
    }
  }
}

/** Why no further instance can run on a node; `undefined` if one can. */
function findBanReason(
  candidate: Readonly<Candidate>,
  parentCandidate: Readonly<Candidate> | undefined,
  perNode: number,
): ScoreRule | undefined {
  if (!isAvailable(candidate)) return 'node-unavailable';
  if (parentCandidate === undefined || parentCandidate.score < 0) return 'collective';
  return parentCandidate.count < perNode ? undefined : 'node-full';
}

/** Returns a comparison that puts instances first that should keep their node. It caches scores for a single sort. */
export function createInstanceComparison(): (left: Resource, right: Resource) => number {
  const scores = new Map<Resource, number>();
  return (left, right) => compareInstances(left, right, scores);
}

/** For each instance, the score of its current node from colocated resources. */
type ColocatedScores = Map<Resource, number>;

function compareInstances(left: Resource, right: Resource, scores: ColocatedScores): number {
  // An instance that is active on several nodes needs a recovery, so one with a single node comes before it.
  const leftCount = getActiveNodes(left).length;
  const rightCount = getActiveNodes(right).length;
  if (leftCount > 0 && rightCount > 0 && leftCount !== rightCount) return leftCount - rightCount;

  // An instance that is banned from its node cannot keep it, and comes even after the stopped ones.
  const leftNode = findAllowedNode(left);
  const rightNode = findAllowedNode(right);
  const isLeftAllowed = leftNode !== undefined || leftCount === 0;
  const isRightAllowed = rightNode !== undefined || rightCount === 0;
  if (isLeftAllowed !== isRightAllowed) return isLeftAllowed ? -1 : 1;

  if (left.priority !== right.priority) return right.priority - left.priority;

  // Running instances come before stopped ones. With a lower `clone-max`, the last ones are those that get no node.
  if (leftNode === undefined && rightNode === undefined) return 0;
  if (leftNode === undefined) return 1;
  if (rightNode === undefined) return -1;
  const byNode = compareNodes(left, right, { leftNode, rightNode });
  if (byNode !== 0) return byNode === BOTH_NOT_ALLOWED ? 0 : byNode;

  // A failed instance has to stop in any case, so the healthy one keeps its place.
  const leftFailed = hasFlagInTree(left, 'failed');
  if (leftFailed !== hasFlagInTree(right, 'failed')) return leftFailed ? 1 : -1;

  // The instance whose node the colocated resources prefer is kept first, so that these need not move.
  const byColocation =
    getColocatedScore(right, rightNode, scores) - getColocatedScore(left, leftNode, scores);
  return byColocation || compareInstanceNumbers(left, right);
}

/** The current node of an instance, if the instance is allowed there. */
function findAllowedNode(instance: Resource): Node | undefined {
  const node = findCurrentNode(instance);
  const candidate = node === undefined ? undefined : instance.allowedNodes.peek(node);
  return candidate === undefined || candidate.score < 0 ? undefined : node;
}

const BOTH_NOT_ALLOWED = Number.MAX_SAFE_INTEGER;

interface NodePair {
  readonly leftNode: Node;
  readonly rightNode: Node;
}

function compareNodes(left: Resource, right: Resource, { leftNode, rightNode }: NodePair): number {
  const isLeftAvailable = isAvailable(leftNode.defaultCandidate);
  if (isLeftAvailable !== isAvailable(rightNode.defaultCandidate)) return isLeftAvailable ? -1 : 1;
  const leftCandidate = findParentCandidate(left, leftNode);
  const rightCandidate = findParentCandidate(right, rightNode);
  if (leftCandidate === undefined && rightCandidate === undefined) return BOTH_NOT_ALLOWED;
  if (leftCandidate === undefined) return 1;
  if (rightCandidate === undefined) return -1;
  return leftCandidate.count - rightCandidate.count;
}

function getColocatedScore(instance: Resource, node: Node, scores: ColocatedScores): number {
  const cached = scores.get(instance);
  if (cached !== undefined) return cached;
  const score = sumColocatedScores(instance, node);
  scores.set(instance, score);
  return score;
}

function sumColocatedScores(instance: Resource, node: Node): number {
  const thisWith = listThisWithColocations(instance);
  const withThis = listWithThisColocations(instance);
  if (thisWith.length === 0 && withThis.length === 0) return node.defaultCandidate.score;

  // The table has only the current node: the scores of other nodes do not matter for the order of the instances.
  let table = CandidateTable.fromShared([node.defaultCandidate]);
  for (const colocation of thisWith) {
    table = addSourceScores(instance, colocation.primary, table, { colocation, nonnegative: false });
  }
  for (const colocation of withThis) {
    if (!hasInfluence(colocation, instance)) continue;
    table = addSourceScores(instance, colocation.dependent, table, { colocation, nonnegative: true });
  }
  return table.peek(node)?.score ?? 0;
}

function addSourceScores(
  instance: Resource,
  source: Resource,
  table: CandidateTable,
  {
    colocation,
    nonnegative,
  }: { readonly colocation: Resource['thisWithColocations'][number]; readonly nonnegative: boolean },
): CandidateTable {
  const factor = colocation.score / INFINITY;
  const total = addColocatedScores(source, table, {
    target: instance,
    colocation,
    factor,
    thisWith: false,
    nonnegative,
    active: false,
  });
  return total ?? table;
}
