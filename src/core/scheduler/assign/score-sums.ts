import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import type { CandidateTable } from '../model/candidates.ts';
import type { Colocation } from '../model/constraints.ts';
import { isAvailable, NODE_NAME_ATTRIBUTE } from '../model/node.ts';
import type { Addend } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import type { ScoreSum, SummedAddends, SummedDependent } from '../model/score-sum.ts';
import { canCompareNodes, hasInfluence, listWithThisColocations } from './colocations.ts';

/** Marks a positive score that would have become negative. It is replaced by 1 at the end. */
export const CLAMPED_TO_ONE = INFINITY * -100;

/**
 * Whether the dependent is a member of a group, but not the first, with a colocation of its own. The location
 * constraints of the group are then added to its scores.
 */
export const isLaterMember = ({ dependent, explicit }: Colocation, resource: Resource): boolean =>
  dependent === resource &&
  explicit &&
  resource.parent?.kind === 'group' &&
  resource !== resource.parent.children[0];

const isSummable = (colocation: Colocation, dependent: Resource): boolean =>
  colocation.attribute === NODE_NAME_ATTRIBUTE &&
  colocation.score >= INFINITY &&
  canCompareNodes(dependent) &&
  !isLaterMember(colocation, dependent);

/** The resource whose node scores count: for a group its first member. */
export const getRepresentative = (resource: Resource): Resource | undefined =>
  resource.kind === 'group' ? resource.children[0] : resource;

/** The score sum of a dependent; `undefined` if it has no dependents itself, or if the scores cannot be summed. */
export function findScoreSum(dependent: Resource, colocation: Colocation): ScoreSum | undefined {
  if (!isSummable(colocation, dependent)) return undefined;
  const cached = getCachedSum(dependent);
  if (cached !== undefined) return cached === 'not-summable' ? undefined : cached;
  return listWithThisColocations(dependent).length === 0 ? undefined : sumChain(dependent);
}

function getCachedSum({ scoreSum }: Resource): Resource['scoreSum'] {
  return scoreSum === 'not-summable' || scoreSum?.isStale === false ? scoreSum : undefined;
}

/** A resource whose dependents are being summed. */
interface PendingSum {
  readonly resource: Resource;
  readonly colocations: readonly Colocation[];
  readonly dependents: SummedDependent[];
  next: number;
}

const startSum = (resource: Resource): PendingSum => ({
  resource,
  colocations: listWithThisColocations(resource).filter(colocation => hasInfluence(colocation)),
  dependents: [],
  next: 0,
});

/**
 * Sums the scores from the end of the chain to its start. If a colocation is not summable, or the chain is a cycle, all
 * resources before it are not summable either.
 */
function sumChain(start: Resource): ScoreSum | undefined {
  const stack: PendingSum[] = [startSum(start)];
  const onStack = new Set([start]);
  let last: ScoreSum | undefined;
  for (let current = stack[0]; current !== undefined; current = stack[stack.length - 1]) {
    const colocation = current.colocations[current.next];
    if (colocation === undefined) {
      stack.pop();
      onStack.delete(current.resource);
      last = finishSum(current);
      continue;
    }
    const dependent = getRepresentative(colocation.dependent);
    const cached = dependent === undefined ? undefined : getCachedSum(dependent);
    if (dependent === undefined) {
      current.next += 1;
    } else if (cached === 'not-summable' || onStack.has(dependent) || !isSummable(colocation, dependent)) {
      for (const { resource } of stack) resource.scoreSum = 'not-summable';
      return undefined;
    } else if (cached === undefined) {
      stack.push(startSum(dependent));
      onStack.add(dependent);
    } else {
      current.dependents.push({ colocation, sum: cached });
      current.next += 1;
    }
  }
  return last;
}

function finishSum({ resource, dependents }: PendingSum): ScoreSum {
  const ownScores = new Float64Array(resource.cluster.nodes.length).fill(Number.NEGATIVE_INFINITY);
  resource.allowedNodes.each(({ node, score }) => {
    if (score > MINUS_INFINITY)
      ownScores[node.position] = score < INFINITY ? score : Number.POSITIVE_INFINITY;
  });
  const sum: ScoreSum = {
    ownScores,
    total: ownScores.slice(),
    lowest: ownScores.slice(),
    highest: ownScores.slice(),
    dependents,
    size: 1 + dependents.reduce((count, { sum }) => count + sum.size, 0),
    includedIn: [],
    isStale: false,
  };
  for (const dependent of dependents) appendDependent(sum, dependent.sum);
  resource.allowedNodes.onChange(() => invalidate(sum));
  resource.scoreSum = sum;
  return sum;
}

function appendDependent(sum: ScoreSum, dependent: ScoreSum): void {
  const { total, lowest, highest } = sum;
  for (let i = 0; i < total.length; i += 1) {
    const previous = total[i] as number;
    lowest[i] = Math.min(lowest[i] as number, addValues(previous, dependent.lowest[i] as number));
    highest[i] = Math.max(highest[i] as number, addValues(previous, dependent.highest[i] as number));
    total[i] = addValues(previous, dependent.total[i] as number);
  }
  dependent.includedIn.push(sum);
}

/** Adds two numbers; -Infinity wins over Infinity. */
const addValues = (left: number, right: number): number =>
  left === Number.NEGATIVE_INFINITY ? left : right === Number.NEGATIVE_INFINITY ? right : left + right;

/** Marks a sum, and all sums that contain it, as stale. */
function invalidate(changed: ScoreSum): void {
  const queue = [changed];
  for (let sum = queue.pop(); sum !== undefined; sum = queue.pop()) {
    if (sum.isStale) continue;
    sum.isStale = true;
    queue.push(...sum.includedIn.splice(0));
  }
}

/** Adds a sum to the node scores. Returns false, and adds nothing, if adding one by one might give another result. */
export function addScoreSum(
  table: CandidateTable,
  sum: ScoreSum,
  { colocation, nonnegative }: { readonly colocation: Colocation; readonly nonnegative: boolean },
): boolean {
  if (!staysWithinLimits(table, sum, nonnegative)) return false;

  // Added one by one, each term of the sum would count as a copy. The caller counts the first.
  table.copyCount += sum.size - 1;
  const { size } = table;
  for (let index = 0; index < size; index += 1) {
    const candidate = table.peekAt(index);
    const { node, score } = candidate;
    const lowest = sum.lowest[node.position] as number;
    const highest = sum.highest[node.position] as number;
    const total = sum.total[node.position] as number;
    const available = isAvailable(candidate);
    if (available && lowest === 0 && highest === 0) continue;
    const changed = table.getAt(index);
    changed.addends = { sum, colocation, node, isAvailable: available, previous: changed.addends };
    if (!available || score <= MINUS_INFINITY || total === Number.NEGATIVE_INFINITY)
      changed.score = MINUS_INFINITY;
    else if (score >= INFINITY || score + highest >= INFINITY) changed.score = INFINITY;
    else changed.score = score + total;
  }
  return true;
}

/** Whether no intermediate result reaches a limit, and at least one node stays eligible throughout. */
function staysWithinLimits(
  table: CandidateTable,
  { lowest, total }: ScoreSum,
  nonnegative: boolean,
): boolean {
  const limit = nonnegative ? 0 : MINUS_INFINITY + 1;
  let isAnyEligible = false;
  const isLimitCrossed = table.some(candidate => {
    const { position } = candidate.node;
    if (candidate.score <= MINUS_INFINITY) return candidate.score === CLAMPED_TO_ONE;
    if (total[position] === Number.NEGATIVE_INFINITY || !isAvailable(candidate)) return nonnegative;
    const lowestScore =
      candidate.score >= INFINITY ? INFINITY : candidate.score + (lowest[position] as number);
    if (lowestScore >= 0) isAnyEligible = true;
    return lowestScore < limit;
  });
  return isAnyEligible && !isLimitCrossed;
}

/** The parts of a score that were added as one sum, oldest first. */
export function listAddends(summed: SummedAddends): Omit<Addend, 'previous'>[] {
  const { position } = summed.node;
  const addends: Omit<Addend, 'previous'>[] = [];
  const stack: SummedDependent[] = [summed];
  for (let dependent = stack.pop(); dependent !== undefined; dependent = stack.pop()) {
    const { colocation, sum } = dependent;
    const score = summed.isAvailable ? (sum.ownScores[position] as number) : MINUS_INFINITY;
    const value = Math.max(Math.min(score, INFINITY), MINUS_INFINITY);
    if (value !== 0) addends.push({ origin: colocation, value });
    stack.push(...sum.dependents.toReversed());
  }
  return addends;
}
