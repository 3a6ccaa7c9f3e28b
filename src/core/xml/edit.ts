import { assert, expectDefined } from '../base/assert.ts';
import { COMMENT, type XmlElement } from './element.ts';
import type { TreePath } from './select.ts';

export function elementAt(root: XmlElement, path: TreePath): XmlElement {
  let element = root;
  for (const index of path)
    element = expectDefined(element.children[index], `child ${index} of ${element.name}`);
  return element;
}

/** Replaces the element at the path by the result of `update`. An unchanged result leaves the tree as it is. */
export function updateElementAt(
  root: XmlElement,
  path: TreePath,
  update: (element: XmlElement) => XmlElement,
  depth = 0,
): XmlElement {
  const index = path[depth];
  if (index === undefined) return update(root);
  const child = expectDefined(root.children[index], `child ${index} of ${root.name}`);
  const updatedChild = updateElementAt(child, path, update, depth + 1);
  return updatedChild === child ? root : { ...root, children: root.children.with(index, updatedChild) };
}

export function removeElementAt(root: XmlElement, path: TreePath): XmlElement {
  const index = path.at(-1);
  assert(index !== undefined, 'the root cannot be removed');
  return updateElementAt(root, path.slice(0, -1), parent => ({
    ...parent,
    children: parent.children.toSpliced(index, 1),
  }));
}

/** Removes several elements. The paths are those before any removal. */
export function removeElementsAt(root: XmlElement, paths: readonly TreePath[], depth = 0): XmlElement {
  const pathsByIndex = Map.groupBy(paths, path => path[depth]);
  const children = root.children.flatMap((child, index) => {
    const childPaths = pathsByIndex.get(index);
    if (childPaths === undefined) return child;
    return childPaths.some(path => path.length === depth + 1)
      ? []
      : removeElementsAt(child, childPaths, depth + 1);
  });
  return { ...root, children };
}

export const appendChildren = (parent: XmlElement, ...children: readonly XmlElement[]): XmlElement =>
  children.length === 0 ? parent : { ...parent, children: [...parent.children, ...children] };

/** Path of the first match in document order. The root is included. */
export function findPath(root: XmlElement, isMatch: (element: XmlElement) => boolean): TreePath | undefined {
  return isMatch(root) ? [] : findReversedPath(root, isMatch)?.reverse();
}

/** The path is built from its end while the recursion returns. */
function findReversedPath(
  parent: XmlElement,
  isMatch: (element: XmlElement) => boolean,
): number[] | undefined {
  const { children } = parent;
  for (let i = 0; i < children.length; i += 1) {
    const element = children[i] as XmlElement;
    if (isMatch(element)) return [i];
    if (element.children.length === 0) continue;
    const path = findReversedPath(element, isMatch);
    if (path !== undefined) {
      path.push(i);
      return path;
    }
  }
  return undefined;
}

/** Ignores line numbers and the order of attributes. */
export function isEqualTree(left: XmlElement, right: XmlElement): boolean {
  if (left === right) return true;
  return (
    isEqualExceptChildren(left, right) &&
    left.children.length === right.children.length &&
    left.children.every((child, index) => isEqualTree(child, right.children[index] as XmlElement))
  );
}

/** Compares name, text and attributes. */
export function isEqualExceptChildren(left: XmlElement, right: XmlElement): boolean {
  return (
    left.name === right.name &&
    left.text === right.text &&
    (left.attributes === right.attributes || hasEqualAttributes(left.attributes, right.attributes))
  );
}

function hasEqualAttributes(left: readonly string[], right: readonly string[]): boolean {
  if (left.length !== right.length) return false;
  if (left.every((text, index) => text === right[index])) return true;
  const values = new Map<string, string>();
  for (let i = 0; i < left.length; i += 2) values.set(left[i] as string, left[i + 1] as string);
  for (let i = 0; i < right.length; i += 2) {
    if (values.get(right[i] as string) !== right[i + 1]) return false;
  }
  return true;
}

/**
 * Returns the updated tree, but with the old elements wherever they are equal. Unchanged branches can then be
 * recognized by reference. Children are paired by name and id.
 */
export function reuseEqualBranches(old: XmlElement, updated: XmlElement): XmlElement {
  if (old === updated) return old;
  const children = reuseEqualChildren(old.children, updated.children);
  if (children !== old.children) return children === updated.children ? updated : { ...updated, children };
  return isEqualExceptChildren(old, updated) ? old : { ...updated, children };
}

/** Skips the children that both lists share at their ends: after a small change these are nearly all. */
function reuseEqualChildren(
  old: readonly XmlElement[],
  updated: readonly XmlElement[],
): readonly XmlElement[] {
  const [start, end] = countCommonEnds(old, updated);
  if (start === old.length && start === updated.length) return old;
  const partners = new Map<string, XmlElement>();
  for (const element of old.slice(start, old.length - end)) {
    const key = pairingKey(element);
    if (!partners.has(key)) partners.set(key, element);
  }
  const middle = updated.slice(start, updated.length - end).map(element => {
    const partner = partners.get(pairingKey(element));
    return partner === undefined ? element : reuseEqualBranches(partner, element);
  });
  const children = [...updated.slice(0, start), ...middle, ...updated.slice(updated.length - end)];
  if (isSameList(children, old)) return old;
  return isSameList(children, updated) ? updated : children;
}

export const isSameList = (left: readonly XmlElement[], right: readonly XmlElement[]): boolean =>
  left.length === right.length && left.every((element, index) => element === right[index]);

/** Counts the elements that two lists share, by reference, at their start and at their end. */
export function countCommonEnds(
  before: readonly XmlElement[],
  after: readonly XmlElement[],
): readonly [start: number, end: number] {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start += 1;
  let end = 0;
  while (end < shorter - start && before[before.length - 1 - end] === after[after.length - 1 - end]) end += 1;
  return [start, end];
}

function pairingKey({ name, attributes, text }: XmlElement): string {
  if (name === COMMENT) return `!${text}`;
  const index = attributes.indexOf('id');
  return index >= 0 && index % 2 === 0 ? `${name} ${attributes[index + 1]}` : name;
}
