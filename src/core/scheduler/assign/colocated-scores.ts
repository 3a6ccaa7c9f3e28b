import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import type { CandidateTable } from '../model/candidates.ts';
import type { Colocation } from '../model/constraints.ts';
import { type Candidate, isAvailable, NODE_NAME_ATTRIBUTE } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import {
  canCompareNodes,
  getColocationValue,
  hasInfluence,
  listThisWithColocations,
  listWithThisColocations,
} from './colocations.ts';
import { addToScore, hasEligibleNode, setAllowed, setScore, sumScores } from './node-scores.ts';
import { addScoreSum, CLAMPED_TO_ONE, findScoreSum, getRepresentative, isLaterMember } from './score-sums.ts';

/** How the node scores of a source resource are added to those of a target that it is colocated with. */
export interface ScoreTransfer {
  readonly target: Resource | undefined;
  readonly colocation: Colocation | undefined;
  /** Multiplier of the scores: the product of all colocation scores on the way, divided by INFINITY. */
  readonly factor: number;
  /** Continue with the primaries of the source, instead of its dependents. */
  readonly thisWith: boolean;
  /** A positive score does not become negative, but 1. */
  readonly nonnegative: boolean;
  /** Add nothing if this would leave no eligible node. */
  readonly active: boolean;
}

/** A source whose node scores were added, with its colocations that are followed next. */
interface VisitedSource {
  readonly resource: Resource;
  /** The group that is represented by the resource. */
  readonly group: Resource | undefined;
  readonly transfer: ScoreTransfer;
  readonly colocations: readonly Colocation[];
  next: number;
}

/**
 * Adds the node scores of a resource, and of all resources colocated with it, to a table of nodes. Without a table it
 * starts with the scores of the resource itself. Returns a new table, or the given one if nothing changed. A separate
 * stack replaces recursion, because a chain of colocations may be too long for the call stack.
 */
export function addColocatedScores(
  source: Resource,
  nodes: CandidateTable | undefined,
  transfer: ScoreTransfer,
): CandidateTable | undefined {
  const start = startVisit(source, { last: nodes === undefined });
  if (start === undefined) return nodes;

  const { resource, group } = start;
  const table = (nodes ?? resource.allowedNodes).copy();
  const nextTransfer: ScoreTransfer = {
    ...transfer,
    target: nodes === undefined ? resource : transfer.target,
    active: true,
  };

  // A dependent that could run on none of the nodes is ignored, with its own dependents. Otherwise it would stop its
  // primary.
  const added = nodes === undefined ? checkOwnScores(table) : addSourceScores(resource, table, transfer);
  if (added === 'nothing' && transfer.active) {
    endVisit(start);
    return nodes;
  }

  // A cached sum (`all`) has the scores of the further dependents already.
  const colocations = added === 'own' ? listNextColocations(resource, transfer) : [];
  const stack: VisitedSource[] = [{ resource, group, transfer: nextTransfer, colocations, next: 0 }];
  for (let current = stack[0]; current !== undefined; current = stack[stack.length - 1]) {
    const colocation = current.colocations[current.next];
    current.next += 1;
    if (colocation !== undefined) {
      const next = followColocation(colocation, current.transfer, table);
      if (next !== undefined) stack.push(next);
      continue;
    }
    if (transfer.nonnegative) replaceClampedScores(table);
    endVisit(current);
    stack.pop();
  }

  // The caller keeps its table if no score has changed: a new one would make the cached sums stale.
  if (nodes === undefined || !table.isUnmodified) return table;
  nodes.copyCount = table.copyCount;
  return nodes;
}

function replaceClampedScores(table: CandidateTable): void {
  const { size } = table;
  for (let index = 0; index < size; index += 1) {
    if (table.peekAt(index).score === CLAMPED_TO_ONE) table.getAt(index).score = 1;
  }
}

/** Added scores: none, those of the resource itself, or those of the resource and all its dependents. */
type AddedScores = 'nothing' | 'own' | 'all';

const checkOwnScores = (table: CandidateTable): AddedScores => (hasEligibleNode(table) ? 'own' : 'nothing');

function addSourceScores(resource: Resource, table: CandidateTable, transfer: ScoreTransfer): AddedScores {
  const { colocation, nonnegative } = transfer;
  if (colocation !== undefined && acceptsSum(transfer)) {
    const sum = findScoreSum(resource, colocation);
    if (sum !== undefined && addScoreSum(table, sum, { colocation, nonnegative })) return 'all';
  }
  return addMatchingScores(table, resource, transfer) ? 'own' : 'nothing';
}

/** Whether a cached score sum can be added: unscaled, of the dependents, and without comparing node attributes. */
const acceptsSum = ({ factor, thisWith, active, target }: ScoreTransfer): boolean =>
  factor === 1 && !thisWith && active && target !== undefined && canCompareNodes(target);

const listNextColocations = (resource: Resource, { thisWith }: ScoreTransfer): readonly Colocation[] =>
  thisWith ? listThisWithColocations(resource) : listWithThisColocations(resource);

/** Adds the scores of the resource at the other end of a colocation. Returns it if its colocations must be followed. */
function followColocation(
  colocation: Colocation,
  previous: ScoreTransfer,
  table: CandidateTable,
): VisitedSource | undefined {
  if (!previous.thisWith && !hasInfluence(colocation)) return undefined;
  const source = startVisit(previous.thisWith ? colocation.primary : colocation.dependent, { last: false });
  if (source === undefined) return undefined;
  const { resource } = source;
  const transfer: ScoreTransfer = {
    ...previous,
    colocation,
    factor: (previous.factor * colocation.score) / INFINITY,
  };
  const added = addSourceScores(resource, table, transfer);
  // Pacemaker adds these scores to a copy of the table, whose order of nodes can differ.
  if (added !== 'nothing') table.copyCount += 1;
  if (added === 'own') {
    return { ...source, transfer, colocations: listNextColocations(resource, transfer), next: 0 };
  }
  endVisit(source);
  return undefined;
}

type Visit = Pick<VisitedSource, 'resource' | 'group'>;

/**
 * Marks a resource as being visited, or the member that represents a group. Returns `undefined` if it is already
 * marked: colocations can form a cycle.
 */
function startVisit(source: Resource, { last }: { readonly last: boolean }): Visit | undefined {
  if (source.isUpdatingNodes) return undefined;
  const group = source.kind === 'group' ? source : undefined;
  const resource =
    last && group !== undefined ? group.children[group.children.length - 1] : getRepresentative(source);
  if (resource === undefined || resource.isUpdatingNodes) return undefined;
  if (group !== undefined) group.isUpdatingNodes = true;
  resource.isUpdatingNodes = true;
  return { resource, group };
}

function endVisit({ resource, group }: Visit): void {
  resource.isUpdatingNodes = false;
  if (group !== undefined) group.isUpdatingNodes = false;
}

/** A change of the score at an index of the table. */
type ScoreChange = { readonly index: number; readonly delta: number | 'clamped' };

/**
 * Adds to each node the best score that the source has on a node with the same value of the colocation's attribute,
 * multiplied by the factor. Returns whether the target has an eligible node then; if not, `active` prevents the change.
 */
function addMatchingScores(nodes: CandidateTable, source: Resource, transfer: ScoreTransfer): boolean {
  const { colocation, target } = transfer;
  if (colocation === undefined || target === undefined) return hasEligibleNode(nodes);
  const bestScore = indexBestScores(colocation, source, target);

  const changes: ScoreChange[] = [];
  let isAnyEligible = false;
  const { size } = nodes;
  for (let index = 0; index < size; index += 1) {
    const candidate = nodes.peekAt(index);
    const delta = calculateDelta(candidate, bestScore(candidate), colocation, transfer);
    if (delta !== 0) changes.push({ index, delta });
    isAnyEligible ||= predictScore(candidate, delta) >= 0 && isAvailable(candidate);
  }

  // The changes are applied only now, all or none: a dependent must not take the last node from its primary.
  if (!isAnyEligible && transfer.active) return false;
  for (const { index, delta } of changes) {
    if (delta === 'clamped') clampToOne(nodes.getAt(index), colocation);
    else addToScore(nodes.getAt(index), delta, colocation);
  }
  return isAnyEligible;
}

function predictScore({ score }: Readonly<Candidate>, delta: ScoreChange['delta']): number {
  if (delta === 'clamped') return CLAMPED_TO_ONE;
  return delta === 0 ? score : sumScores(delta, score);
}

function calculateDelta(
  candidate: Readonly<Candidate>,
  best: number,
  colocation: Colocation,
  { factor, nonnegative }: ScoreTransfer,
): ScoreChange['delta'] {
  if (factor < 0 && best < 0 && getsNoBonus(colocation, best)) return 0;
  if (candidate.score === CLAMPED_TO_ONE) return 0;

  const delta = scaleScore(factor, best);
  if (!nonnegative || sumScores(delta, candidate.score) >= 0) return delta;

  // A negative score would ban the node. With `nonnegative`, a dependent may only make it less preferred.
  if (candidate.score > 0) return 'clamped';
  return candidate.score < 0 ? delta : 0;
}

/** Records parts that add up to 1, the final score. INFINITY is replaced, because nothing can be subtracted from it. */
function clampToOne(candidate: Candidate, colocation: Colocation): void {
  if (candidate.score >= INFINITY) setScore(candidate, 1, colocation);
  else addToScore(candidate, 1 - candidate.score, colocation);
  candidate.score = CLAMPED_TO_ONE;
}

/**
 * For an anti-colocation: a node where the dependent cannot run anyway gets no bonus, unless the dependent has only one
 * node left and the bonus exceeds the stickiness of the primary.
 */
const getsNoBonus = (colocation: Colocation, best: number): boolean =>
  colocation.primary.stickiness >= -best ||
  !hasInfluence(colocation) ||
  !isAllowedOnOneNode(colocation.dependent);

function isAllowedOnOneNode(resource: Resource): boolean {
  let count = 0;
  resource.allowedNodes.each(({ score }) => {
    if (score >= 0) count += 1;
  });
  return count === 1;
}

function scaleScore(factor: number, value: number): number {
  // Pacemaker multiplies with single precision. Doubles would give some scores that differ by 1.
  const exact = Math.fround(Math.fround(factor) * value);
  const rounded = Math.trunc(exact < 0 ? exact - 0.5 : exact + 0.5);
  if (rounded !== 0 || value === 0) return rounded;

  // A weak colocation must not be rounded away: it still decides between equal nodes.
  return factor > 0 ? 1 : factor < 0 ? -1 : 0;
}

/** Attribute values are compared ignoring case; two missing attributes are equal. */
const valueKey = (value: string | undefined): string => value?.toLowerCase() ?? '\0';

/** Finds the best score that the source has on a node that the colocation treats as equal. */
type ScoreLookup = (candidate: Readonly<Candidate>) => number;

function indexBestScores(colocation: Colocation, source: Resource, target: Resource): ScoreLookup {
  const { attribute } = colocation;
  const candidates = isLaterMember(colocation, source) ? withGroupLocations(source) : source.allowedNodes;
  if (attribute === NODE_NAME_ATTRIBUTE && canCompareNodes(source) && canCompareNodes(target)) {
    return ({ node }) => {
      const candidate = candidates.peek(node);
      return candidate !== undefined && isAvailable(candidate) ? candidate.score : MINUS_INFINITY;
    };
  }

  // With an attribute such as a rack, the source can follow the target to any node of that rack, and would take the best
  // one.
  const best = new Map<string, number>();
  candidates.each(candidate => {
    if (candidate.score <= MINUS_INFINITY || !isAvailable(candidate)) return;
    const key = valueKey(getColocationValue(candidate.node, attribute, source));
    const previous = best.get(key);
    if (previous === undefined || candidate.score > previous) best.set(key, candidate.score);
  });
  return ({ node }) => best.get(valueKey(getColocationValue(node, attribute, target))) ?? MINUS_INFINITY;
}

/** The node scores of a group member, including the location constraints of the group. */
function withGroupLocations(member: Resource): CandidateTable {
  const saved = member.allowedNodes;
  setAllowed(member, saved.copy());
  const { locations } = member.cluster;
  for (let i = locations.length - 1; i >= 0; i -= 1) {
    const location = locations[i];
    if (location !== undefined && location.resource === member.parent)
      member.methods.applyLocation(member, location);
  }
  const extended = member.allowedNodes;
  setAllowed(member, saved);
  return extended;
}

/** Adds the node scores of a dependent, scaled by the colocation, to those of its primary. */
export function addDependentScores(colocation: Colocation, primary: Resource): void {
  if (!hasInfluence(colocation)) return;
  const table = addColocatedScores(colocation.dependent, primary.allowedNodes, {
    target: primary,
    colocation,
    factor: colocation.score / INFINITY,
    thisWith: false,
    nonnegative: primary.kind === 'clone',
    active: true,
  });
  if (table !== undefined && table !== primary.allowedNodes) setAllowed(primary, table);
}
