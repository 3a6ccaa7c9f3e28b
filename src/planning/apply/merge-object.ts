/** Merges an object of a file into the present one. A part that the file lacks is deleted only if the record has it. */

import { expectDefined } from '../../core/base/assert.ts';
import { canonicalizeElement } from '../../core/crm-language/format/canonicalize.ts';
import {
  attribute,
  attributePairs,
  COMMENT,
  idOf,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import {
  describeContent,
  dropParts,
  enterChild,
  hasParts,
  isList,
  isNoteSpot,
  joinPath,
  listOptionalAttributes,
  type Spot,
} from './parts.ts';

export interface MergeRules {
  /** Whether a present part may be deleted. */
  readonly isOwned: (spot: Spot) => boolean;
  readonly recordedPaths: ReadonlySet<string>;
  /** Other elements refer to these ids. */
  readonly referencedIds: ReadonlySet<string>;
  /** Prepares the ids of an element that is added. */
  readonly renew: (element: XmlElement) => XmlElement;
}

/** Keeps the present ids and, where it has no meaning, the present order. So equal contents give an equal element. */
export function mergeObject(desired: Spot, present: XmlElement, rules: MergeRules): XmlElement {
  const kept = [
    ...listOptionalAttributes(present).filter(
      name =>
        attribute(desired.element, name) === undefined &&
        !rules.recordedPaths.has(joinPath(desired, `.${name}`)),
    ),
    ...(rules.referencedIds.has(idOf(desired.element) ?? '') ? [] : ['id']),
    ...(present.name === 'node' ? ['type'] : []),
  ];
  const head = withAttributes(
    withChildren(desired.element, []),
    Object.fromEntries(kept.map(name => [name, attribute(present, name)])),
  );
  const isSame = canonicalizeElement(head) === canonicalizeElement(withChildren(present, []));
  return withChildren(isSame ? present : head, mergeChildren(desired, present, rules));
}

/** A child of the result, with its position in the file's element. */
interface Slot {
  readonly element: XmlElement;
  readonly position?: number;
}

function mergeChildren(desired: Spot, present: XmlElement, rules: MergeRules): readonly XmlElement[] {
  const wanted = desired.element.children;
  const positions = pairChildren(desired, present, rules);
  const slots = present.children.flatMap((element): Slot | readonly Slot[] => {
    const position = positions.get(element);
    if (position === undefined) return pruneChild(desired, element, rules).map(rest => ({ element: rest }));
    const spot = enterChild(desired, expectDefined(wanted[position], 'a paired child'));
    return { element: spot === undefined ? element : mergeObject(spot, element, rules), position };
  });
  const paired = new Set(positions.values());
  for (const [position, element] of wanted.entries()) {
    if (paired.has(position)) continue;
    const next = slots.findIndex(
      slot => (slot.position ?? -1) > position || (element.name === 'rule' && slot.element.name === 'nvpair'),
    );
    slots.splice(next < 0 ? slots.length : next, 0, { element: rules.renew(element), position });
  }
  return sortLikeFile(slots);
}

const UNORDERED: ReadonlySet<string> = new Set(['nvpair', 'op', 'recipient', 'fencing-level']);

/** The file's children with one element name exchange their places, as the members of a group do. */
function sortLikeFile(slots: readonly Slot[]): readonly XmlElement[] {
  const isOrdered = ({ element, position }: Slot): boolean =>
    position !== undefined && !UNORDERED.has(element.name);
  const sorted = slots.filter(isOrdered).sort((left, right) => (left.position ?? 0) - (right.position ?? 0));
  const queues = Map.groupBy(sorted, ({ element }) => element.name);
  return slots.map(slot => ((isOrdered(slot) && queues.get(slot.element.name)?.shift()) || slot).element);
}

/** For each present child that the file has, its position there. Of several with one path, the most similar one counts. */
function pairChildren(
  desired: Spot,
  present: XmlElement,
  { referencedIds }: MergeRules,
): ReadonlyMap<XmlElement, number> {
  const getKey = (element: XmlElement): string => {
    const spot = enterChild(desired, element);
    if (spot === undefined) return describeContent(element, referencedIds);
    return isNoteSpot(spot) ? '' : `${element.name} ${spot.path}`;
  };
  const candidates = Map.groupBy(present.children, getKey);
  const positions = new Map<XmlElement, number>();
  const unpaired = new Map(desired.element.children.entries());
  for (const minSimilarity of [1, 0])
    for (const [position, element] of unpaired) {
      const [best] = (candidates.get(getKey(element)) ?? [])
        .filter(other => !positions.has(other))
        .map(other => ({ other, similarity: countCommonTraits(element, other) }))
        .sort((left, right) => right.similarity - left.similarity);
      if (best === undefined || best.similarity < minSimilarity) continue;
      positions.set(best.other, position);
      unpaired.delete(position);
    }
  return positions;
}

function countCommonTraits(left: XmlElement, right: XmlElement): number {
  const listTraits = (element: XmlElement): readonly string[] =>
    [element, ...element.children].flatMap(part =>
      [...attributePairs(part)].flatMap(pair =>
        pair[0] === 'id' ? [] : `${attribute(part, 'name')} ${pair}`,
      ),
    );
  const traits = new Set(listTraits(right));
  return listTraits(left).filter(trait => traits.has(trait)).length;
}

/** The remainder of a present child that the file lacks. */
function pruneChild(parent: Spot, element: XmlElement, rules: MergeRules): readonly XmlElement[] {
  const spot = enterChild(parent, element);
  if (spot === undefined) return element.name === COMMENT ? [element] : [];
  if (isNoteSpot(spot)) return [element];
  if (!isList(element)) return rules.isOwned(spot) ? [] : [element];
  const rest = dropParts(spot, rules.isOwned, new Set());
  return hasParts(element) && !hasParts(rest) ? [] : [rest];
}
