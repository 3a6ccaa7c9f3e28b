import { isEqualExceptChildren } from '../../xml/edit.ts';
import {
  attribute,
  attributePairs,
  COMMENT,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';
import { digestOnWire } from '../digest.ts';
import { VERSION_ATTRIBUTES } from '../version.ts';
import { pairChildren } from './pairing.ts';
import { patchPathStep } from './path.ts';

export interface PatchsetOptions {
  /** Omit the source and target version, so that the patchset applies to any version. */
  readonly withoutVersions?: boolean;
  /** Add the digest of the result. This takes time proportional to the size of the CIB. */
  readonly withDigest?: boolean;
  /** Record attributes whose position has changed, too. */
  readonly withAttributeOrder?: boolean;
}

/**
 * Creates a patchset in Pacemaker's format 2; `undefined` if the documents are equal. Branches that are the same
 * object in both documents are skipped, so the time depends on the size of the change.
 */
export function createPatchset(
  source: XmlElement,
  target: XmlElement,
  { withoutVersions = false, withDigest = false, withAttributeOrder = false }: PatchsetOptions = {},
): XmlElement | undefined {
  const versionedTarget = withoutVersions ? copyVersion(source, target) : target;
  const changes: Changes = { deletions: [], others: [], withAttributeOrder };
  compareElements(source, versionedTarget, patchPathStep(source), changes);
  const changeElements = [...changes.deletions, ...changes.others];
  if (changeElements.length === 0) return undefined;
  return element(
    'diff',
    { format: 2, digest: withDigest ? digestOnWire(versionedTarget) : undefined },
    withoutVersions ? changeElements : [versionElement(source, versionedTarget), ...changeElements],
  );
}

/** Pacemaker's value for a missing counter. A CIB has all of them. */
const MISSING_COUNTER = '1';

const copyVersion = (source: XmlElement, target: XmlElement): XmlElement =>
  VERSION_ATTRIBUTES.reduce((to, name) => withAttribute(to, name, attribute(source, name)), target);

function versionElement(source: XmlElement, target: XmlElement): XmlElement {
  const countersOf = (name: string, of: XmlElement) =>
    element(
      name,
      Object.fromEntries(
        VERSION_ATTRIBUTES.map(attributeName => [
          attributeName,
          attribute(of, attributeName) ?? MISSING_COUNTER,
        ]),
      ),
    );
  return element('version', {}, [countersOf('source', source), countersOf('target', target)]);
}

/** Deletions are listed first, as in Pacemaker: a created element can have the id of a deleted one. */
interface Changes {
  readonly deletions: XmlElement[];
  readonly others: XmlElement[];
  readonly withAttributeOrder: boolean;
}

function compareElements(source: XmlElement, target: XmlElement, path: string, changes: Changes): void {
  if (isIdentical(source, target)) return;
  if (changes.withAttributeOrder || !isEqualExceptChildren(source, target)) {
    const attributeChanges = compareAttributes(source, target, changes);
    if (attributeChanges.length > 0) changes.others.push(modificationOf(target, path, attributeChanges));
  }
  if (source.children !== target.children) compareChildren(source, target, path, changes);
}

/** Much faster than pairing the children, for documents that share no objects. */
const isIdentical = (source: XmlElement, target: XmlElement): boolean =>
  source === target ||
  (source.children.length === target.children.length &&
    source.name === target.name &&
    source.text === target.text &&
    source.attributes.length === target.attributes.length &&
    source.attributes.every((text, i) => text === target.attributes[i]) &&
    source.children.every((child, i) => isIdentical(child, target.children[i] as XmlElement)));

function compareAttributes(
  source: XmlElement,
  target: XmlElement,
  { withAttributeOrder }: Changes,
): readonly XmlElement[] {
  const movedNames = withAttributeOrder ? findMovedAttributes(source, target) : new Set<string>();
  const attributeChanges: XmlElement[] = [];
  for (const [name, value] of attributePairs(target)) {
    if (attribute(source, name) !== value || movedNames.has(name)) {
      attributeChanges.push(element('change-attr', { name, operation: 'set', value }));
    }
  }
  for (const [name] of attributePairs(source)) {
    if (attribute(target, name) === undefined) {
      attributeChanges.push(element('change-attr', { name, operation: 'unset' }));
    }
  }
  return attributeChanges;
}

/** Unchanged attributes at another position. Positions leave out the entry of a moved attribute in the list where it comes later. */
function findMovedAttributes(source: XmlElement, target: XmlElement): ReadonlySet<string> {
  const sourceNames = [...attributePairs(source)].map(([name]) => name);
  const targetNames = [...attributePairs(target)].map(([name]) => name);
  const moved = new Set<string>();
  for (const name of [...sourceNames]) {
    if (attribute(source, name) !== attribute(target, name)) continue;
    const [before, after] = [sourceNames.indexOf(name), targetNames.indexOf(name)];
    if (before === after) continue;
    moved.add(name);
    if (before > after) sourceNames.splice(before, 1);
    else targetNames.splice(after, 1);
  }
  return moved;
}

const modificationOf = (
  target: XmlElement,
  path: string,
  attributeChanges: readonly XmlElement[],
): XmlElement =>
  element('change', { operation: 'modify', path }, [
    element('change-list', {}, attributeChanges),
    element('change-result', {}, [withChildren(target, [])]),
  ]);

function compareChildren(source: XmlElement, target: XmlElement, path: string, changes: Changes): void {
  const { removedPositions, newChildren } = pairChildren(source.children, target.children);
  const deletions = deleteChildren(source.children, removedPositions, path);
  for (const { position, element: child, oldChild, isMoved } of newChildren) {
    if (oldChild === undefined) {
      changes.others.push(element('change', { operation: 'create', path, position }, [child]));
      continue;
    }
    const childPath = `${path}${patchPathStep(child)}`;
    const childChanges = { ...changes, deletions: [] };
    compareElements(oldChild.element, child, childPath, childChanges);
    if (childChanges.deletions.length > 0)
      deletions.push({ order: oldChild.position, elements: childChanges.deletions });
    if (isMoved) changes.others.push(element('change', { operation: 'move', path: childPath, position }));
  }
  deletions.sort((left, right) => left.order - right.order);
  for (const { elements } of deletions) changes.deletions.push(...elements);
}

interface Deletions {
  /** Deletions are listed in the order of the old children. */
  readonly order: number;
  readonly elements: readonly XmlElement[];
}

/** The position of a comment is the one after the preceding deletions. */
function deleteChildren(
  children: readonly XmlElement[],
  positions: readonly number[],
  path: string,
): Deletions[] {
  const namesWithId = new Set(
    positions
      .map(position => children[position] as XmlElement)
      .filter(hasId)
      .map(getName),
  );
  let deletedCount = 0;
  return positions.map(position => {
    const child = children[position] as XmlElement;
    const commentPosition = child.name === COMMENT ? position - deletedCount : undefined;
    // The path of an element without an id also matches elements with the same name and an id: they must be deleted before.
    const isLast = !hasId(child) && namesWithId.has(child.name);
    if (!isLast) deletedCount += 1;
    const childPath = `${path}${patchPathStep(child)}`;
    return {
      order: isLast ? children.length : position,
      elements: [element('change', { operation: 'delete', path: childPath, position: commentPosition })],
    };
  });
}

const hasId = (element: XmlElement): boolean => idOf(element) !== undefined;
const getName = ({ name }: XmlElement): string => name;
