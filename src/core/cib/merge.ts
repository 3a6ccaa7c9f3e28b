import { parseScore, type Score, score, ZERO } from '../model/score.ts';
import { isEqualTree } from '../xml/edit.ts';
import { attribute, attributePairs, COMMENT, idOf, withAttribute, type XmlElement } from '../xml/element.ts';

/**
 * Merges an update into an element. Attributes of the update are set. A child is merged into the existing child with
 * the same name and id (without an id: the first with the same name), or added at the end. Nothing is removed.
 */
export function mergeElement(target: XmlElement, update: XmlElement): XmlElement {
  const merged = mergeAttributes(target, update);
  const children = mergeChildren(merged.children, update.children);
  const text = update.text ?? merged.text;
  if (text !== undefined && text !== merged.text) return { ...merged, children, text };
  return children === merged.children ? merged : { ...merged, children };
}

function mergeChildren(
  targets: readonly XmlElement[],
  updates: readonly XmlElement[],
): readonly XmlElement[] {
  const children = [...targets];
  const findTarget = updates.length > MAX_SEARCHED_UPDATES ? createLookup(children) : searchTarget(children);
  let hasChanged = false;
  for (const update of updates) {
    const index = findTarget(update);
    const target = index === undefined ? undefined : children[index];
    const merged = target === undefined ? resolveIncrements(update) : mergeElement(target, update);
    if (merged === target) continue;
    hasChanged = true;
    if (index === undefined) children.push(merged);
    else children[index] = merged;
  }
  return hasChanged ? children : targets;
}

/** For more updates, an index of the children is faster than a search for each. */
const MAX_SEARCHED_UPDATES = 10;

type FindTarget = (update: XmlElement) => number | undefined;

const searchTarget =
  (children: readonly XmlElement[]): FindTarget =>
  update => {
    const id = idOf(update);
    const index = children.findIndex(candidate =>
      update.name === COMMENT
        ? isEqualTree(candidate, update)
        : candidate.name === update.name && (id === undefined || idOf(candidate) === id),
    );
    return index < 0 ? undefined : index;
  };

/** Finds the same as `searchTarget`, also among children that are added later. */
function createLookup(children: readonly XmlElement[]): FindTarget {
  const positions = new Map<string, number>();
  let indexed = 0;
  return update => {
    for (; indexed < children.length; indexed += 1) {
      const child = children[indexed] as XmlElement;
      for (const key of [keyOf(child), child.name]) if (!positions.has(key)) positions.set(key, indexed);
    }
    return positions.get(keyOf(update));
  };
}

function keyOf(element: XmlElement): string {
  if (element.name === COMMENT) return `!${element.text}`;
  const id = idOf(element);
  return id === undefined ? element.name : `${element.name} ${id}`;
}

function mergeAttributes(target: XmlElement, update: XmlElement): XmlElement {
  let merged = target;
  for (const [name, value] of attributePairs(update)) {
    merged = withAttribute(merged, name, resolveIncrement(name, value, attribute(target, name)));
  }
  return merged;
}

/** In a new element, increments start from 0. */
function resolveIncrements(newElement: XmlElement): XmlElement {
  let result = newElement;
  // Each node does this for each new record of the cluster, and hardly any has an increment.
  if (newElement.attributes.some(text => text.includes('+'))) {
    for (const [name, value] of attributePairs(newElement))
      result = withAttribute(result, name, resolveIncrement(name, value, undefined));
  }
  const children = result.children.map(resolveIncrements);
  return children.every((child, index) => child === result.children[index])
    ? result
    : { ...result, children };
}

/** For the attribute `value`, `value++` and `value+=5` increment the current value. The result is limited like a score. */
function resolveIncrement(name: string, value: string, currentValue: string | undefined): string {
  const increment = parseIncrement(name, value);
  if (increment === undefined) return value;
  const start = currentValue === undefined ? ZERO : (parseScore(currentValue) ?? ZERO);
  return String(score(start + increment));
}

function parseIncrement(name: string, value: string): Score | undefined {
  if (!value.startsWith(name)) return undefined;
  const operator = value.slice(name.length);
  if (operator === '++') return score(1);
  return operator.startsWith('+=') ? parseScore(operator.slice(2)) : undefined;
}
