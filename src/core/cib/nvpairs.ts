import { memoize } from '../base/memoize.ts';
import { earliest, type Instant } from '../base/time.ts';
import { parseScore } from '../model/score.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import { type IdIndex, resolveReference } from './id-index.ts';
import type { RuleContext } from './rules/context.ts';
import { evaluateRules } from './rules/rule.ts';

export type NvpairSetName =
  'instance_attributes' | 'meta_attributes' | 'utilization' | 'cluster_property_set';

export interface UnpackOptions {
  readonly setName: NvpairSetName;
  readonly context: RuleContext;
  readonly ids?: IdIndex;
  /** The set with this id takes precedence over all others, regardless of scores. */
  readonly firstSetId?: string;
  /** Values that take precedence over all sets. */
  readonly presetValues?: ReadonlyMap<string, string>;
}

export interface UnpackedNvpairs {
  readonly values: Map<string, string>;
  readonly nextChange?: Instant;
}

/** This value removes a setting, so that the default applies. */
const UNSET = '#default';

/**
 * Reads the name-value pairs of an element from its sets whose rules are satisfied. If a name occurs in several sets,
 * the set with the highest score takes precedence; with equal scores, the last one (so the sets of a resource override
 * those of its template). Within a set, the first value counts. Sets and pairs can be references (`id-ref`).
 */
export function unpackNvpairs(parent: XmlElement | undefined, options: UnpackOptions): UnpackedNvpairs {
  const values = new Map(options.presetValues);
  const nextChange = parent === undefined ? undefined : addNvpairs(values, parent, options);
  return nextChange === undefined ? { values } : { values, nextChange };
}

/**
 * Like `unpackNvpairs`, but adds the pairs to a map whose existing values take precedence. Returns the earliest time at
 * which a rule can change the result.
 */
export function addNvpairs(
  values: Map<string, string>,
  parent: XmlElement,
  options: Omit<UnpackOptions, 'presetValues'>,
): Instant | undefined {
  let nextChange: Instant | undefined;
  for (const set of sortSets(parent, options)) {
    const ruleResult = evaluateRules(set, options.context, options.ids);
    nextChange = earliest(nextChange, ruleResult.nextChange);
    if (ruleResult.status === 'satisfied') addPairs(values, set, options.ids);
  }
  return nextChange;
}

/**
 * Fast path of `addNvpairs` for the usual case: at most one set with this name, without rules and references. Returns
 * false if the element does not fit; then `addNvpairs` is required.
 */
export function addPlainNvpairs(
  values: Map<string, string>,
  parent: XmlElement,
  setName: NvpairSetName,
): boolean {
  const pairs = readPlainNvpairs(parent, setName);
  if (pairs === undefined) return false;
  for (let i = 0; i < pairs.length; i += 2) addPair(values, pairs[i] as string, pairs[i + 1] as string);
  return true;
}

/** Whether `addPlainNvpairs` can read the sets with this name. */
export const hasPlainNvpairs = (parent: XmlElement, setName: NvpairSetName): boolean =>
  readPlainNvpairs(parent, setName) !== undefined;

const NO_PAIRS: readonly string[] = [];

/** Returns alternating names and values; `undefined` if there are several sets, or if the set has rules or references. */
function readPlainNvpairs(parent: XmlElement, setName: NvpairSetName): readonly string[] | undefined {
  let plainSet: XmlElement | undefined;
  const { children } = parent;
  for (let i = 0; i < children.length; i += 1) {
    const element = children[i] as XmlElement;
    if (element.name !== setName) continue;
    if (plainSet !== undefined) return undefined;
    plainSet = element;
  }
  return plainSet === undefined ? NO_PAIRS : (readPlainSet(plainSet) ?? undefined);
}

/** `null`: the set has rules or references. */
const readPlainSet = memoize((set: XmlElement): readonly string[] | null => {
  const pairs: string[] = [];
  const isPlain = attribute(set, 'id-ref') === undefined && collectPlainPairs(set, pairs);
  return isPlain ? pairs : null;
});

/** Rules inside an `attributes` element (an obsolete syntax) are ignored. */
function collectPlainPairs(set: XmlElement, pairs: string[], isTopLevel = true): boolean {
  const { children } = set;
  for (let i = 0; i < children.length; i += 1) {
    const element = children[i] as XmlElement;
    if (element.name === 'nvpair') {
      if (attribute(element, 'id-ref') !== undefined) return false;
      const name = attribute(element, 'name');
      const value = attribute(element, 'value');
      if (name !== undefined && value !== undefined) pairs.push(name, value);
    } else if (element.name === 'attributes') {
      if (!collectPlainPairs(element, pairs, false)) return false;
    } else if (element.name === 'rule' && isTopLevel) {
      return false;
    }
  }
  return true;
}

/** The set that takes precedence comes first. */
export function sortSets(
  parent: XmlElement,
  { setName, firstSetId, ids }: Pick<UnpackOptions, 'setName' | 'firstSetId' | 'ids'>,
): readonly XmlElement[] {
  const sets = childrenNamed(parent, setName);
  if (sets.length < 2) return sets.map(element => resolveReference(element, ids));
  const rankedSets = sets.map(element => {
    const resolvedSet = resolveReference(element, ids);
    const id = attribute(resolvedSet, 'id');
    const score = parseScore(attribute(resolvedSet, 'score') ?? '0') ?? 0;
    return {
      resolved: resolvedSet,
      rank: firstSetId !== undefined && id === firstSetId ? Number.POSITIVE_INFINITY : score,
    };
  });
  return rankedSets
    .reverse()
    .sort((left, right) => compareRanks(left.rank, right.rank))
    .map(({ resolved: resolvedSet }) => resolvedSet);
}

const compareRanks = (left: number, right: number): number => (left === right ? 0 : left > right ? -1 : 1);

function addPairs(values: Map<string, string>, set: XmlElement, ids: IdIndex | undefined): void {
  for (const pair of pairsOf(set)) {
    const resolved = resolveReference(pair, ids);
    const name = attribute(pair, 'name') ?? attribute(resolved, 'name');
    const value = attribute(resolved, 'value');
    if (name !== undefined && value !== undefined) addPair(values, name, value);
  }
}

function addPair(values: Map<string, string>, name: string, value: string): void {
  if (value === UNSET) values.delete(name);
  else if (!values.has(name)) values.set(name, value);
}

/** Yields the pairs of a set, including those in an `attributes` element (an obsolete syntax). */
function* pairsOf(set: XmlElement): Generator<XmlElement> {
  for (const child of set.children) {
    if (child.name === 'nvpair') yield child;
    else if (child.name === 'attributes') yield* pairsOf(child);
  }
}
