import { countCommonEnds } from '../../xml/edit.ts';
import { COMMENT, idOf, type XmlElement } from '../../xml/element.ts';

/** Difference between the old and new children of an element. Positions include comments. */
export interface Pairing {
  /** Positions of the deleted children among the old children. */
  readonly removedPositions: readonly number[];
  /** All children of the new element, in order. */
  readonly newChildren: readonly {
    readonly position: number;
    readonly element: XmlElement;
    /** The old version of this child. Absent: the child is created. */
    readonly oldChild?: { readonly element: XmlElement; readonly position: number };
    readonly isMoved: boolean;
  }[];
}

/**
 * Pairs old and new children by name and id. Children without an unambiguous path are deleted and created again: those
 * that share their name with siblings and have no id or the same id, and comments in another order.
 */
export function pairChildren(
  oldChildren: readonly XmlElement[],
  newChildren: readonly XmlElement[],
): Pairing {
  const [start, end] = countCommonEnds(oldChildren, newChildren);
  if (oldChildren.length === newChildren.length && start + end + 1 === oldChildren.length) {
    const single = pairSingle(oldChildren, newChildren, start);
    if (single !== undefined) return single;
  }
  const oldMiddle = oldChildren.slice(start, oldChildren.length - end);
  const newMiddle = newChildren.slice(start, newChildren.length - end);
  const ids = new Set([...oldMiddle, ...newMiddle].map(idOf));
  // The path of a child without an id, or with a repeated one, can select a child in the common ends.
  const mayBeAmbiguous =
    ids.has(undefined) || oldChildren.slice(0, start).some(child => ids.has(idOf(child)));
  return mayBeAmbiguous ? pairAll(oldChildren, newChildren, 0) : pairAll(oldMiddle, newMiddle, start);
}

/** Fast path for the usual case: a single child changed and kept its name and id. */
function pairSingle(
  oldChildren: readonly XmlElement[],
  newChildren: readonly XmlElement[],
  position: number,
): Pairing | undefined {
  const oldChild = oldChildren[position] as XmlElement;
  const newChild = newChildren[position] as XmlElement;
  if (oldChild.name === COMMENT || keyOf(oldChild) !== keyOf(newChild) || oldChild.text !== newChild.text)
    return undefined;
  const id = idOf(oldChild);
  const isUnambiguous = oldChildren.every(
    (element, index) =>
      index === position || element.name !== oldChild.name || (id !== undefined && idOf(element) !== id),
  );
  return isUnambiguous
    ? {
        removedPositions: [],
        newChildren: [
          { position, element: newChild, oldChild: { element: oldChild, position }, isMoved: false },
        ],
      }
    : undefined;
}

function pairAll(
  oldChildren: readonly XmlElement[],
  newChildren: readonly XmlElement[],
  offset: number,
): Pairing {
  const ambiguousNames = new Set([...findAmbiguousNames(oldChildren), ...findAmbiguousNames(newChildren)]);
  const oldIndexes = new Map<string, number>();
  for (const [index, element] of oldChildren.entries()) {
    if (!ambiguousNames.has(element.name)) oldIndexes.set(keyOf(element), index);
  }
  const partners = newChildren.map(element =>
    ambiguousNames.has(element.name) ? undefined : oldIndexes.get(keyOf(element)),
  );
  for (const [index, partner] of partners.entries()) {
    if (partner !== undefined && oldChildren[partner]?.text !== newChildren[index]?.text)
      partners[index] = undefined;
  }
  const unmovedIndexes = findUnmoved(partners, newChildren);
  const pairedOldIndexes = new Set(partners);
  return {
    removedPositions: [...oldChildren.keys()]
      .filter(index => !pairedOldIndexes.has(index))
      .map(index => index + offset),
    newChildren: newChildren.map((element, index) => {
      const partner = partners[index];
      const result = { position: index + offset, element };
      if (partner === undefined) return { ...result, isMoved: false };
      const oldChild = { element: oldChildren[partner] as XmlElement, position: partner + offset };
      return { ...result, oldChild, isMoved: !unmovedIndexes.has(index) };
    }),
  };
}

/**
 * The children that keep their place while the others move, chosen as in Pacemaker: a child moves if its position differs
 * between the two lists. Later positions leave out the entry of a moved child in the list where it comes later. The
 * remaining children have the same order in both lists. Comments cannot move: those that would lose their partner.
 */
function findUnmoved(partners: (number | undefined)[], children: readonly XmlElement[]): ReadonlySet<number> {
  const pairedIndexes = [...partners.keys()].filter(index => partners[index] !== undefined);
  const oldPositions = rankPositions(pairedIndexes.map(index => partners[index] as number));
  const unmoved = new Set<number>();
  const skippedOldPositions: number[] = [];
  let newPosition = 0;
  for (const [order, index] of pairedIndexes.entries()) {
    const position = oldPositions[order] as number;
    const skippedCount = findInsertPosition(skippedOldPositions, position);
    const oldPosition = position - skippedCount;
    if (oldPosition === newPosition) unmoved.add(index);
    else if (oldPosition > newPosition) skippedOldPositions.splice(skippedCount, 0, position);
    if (oldPosition >= newPosition) newPosition += 1;
  }
  const movedComments = pairedIndexes.filter(
    index => children[index]?.name === COMMENT && !unmoved.has(index),
  );
  if (movedComments.length === 0) return unmoved;
  for (const index of movedComments) partners[index] = undefined;
  return findUnmoved(partners, children);
}

/** Replaces each index by its position among all of them. */
function rankPositions(indexes: readonly number[]): readonly number[] {
  const sorted = indexes.toSorted((left, right) => left - right);
  return indexes.map(index => findInsertPosition(sorted, index));
}

function findAmbiguousNames(children: readonly XmlElement[]): ReadonlySet<string> {
  const keys = new Set<string>();
  const idCounts = new Map<string, number>();
  const nameCounts = new Map<string, number>();
  const ambiguousNames = new Set<string>();
  for (const child of children) {
    const key = keyOf(child);
    if (keys.has(key)) ambiguousNames.add(child.name);
    keys.add(key);
    if (child.name === COMMENT) continue;
    nameCounts.set(child.name, (nameCounts.get(child.name) ?? 0) + 1);
    if (idOf(child) !== undefined) idCounts.set(child.name, (idCounts.get(child.name) ?? 0) + 1);
  }
  for (const [name, count] of nameCounts) {
    if (count > 1 && idCounts.get(name) !== count) ambiguousNames.add(name);
  }
  return ambiguousNames;
}

const keyOf = (element: XmlElement): string =>
  element.name === COMMENT ? `!${element.text}` : `${element.name} ${idOf(element) ?? ''}`;

/** Counts the entries of a sorted list that are lower than a number. */
function findInsertPosition(sorted: readonly number[], number: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as number) < number) low = middle + 1;
    else high = middle;
  }
  return low;
}
