/**
 * A message to another thread is a copy, and copying a large CIB blocks the sender for tenths of a second. So the scheduler's
 * thread gets only the branches that are not in the previous CIB.
 */
import { idOf, withChildren, type XmlElement } from '../../core/xml/element.ts';

/** A whole element, or one whose children are described by those of its previous version. */
export type TreeChanges = XmlElement | ChangedElement;

interface ChangedElement {
  /** The element without its children. */
  readonly head: XmlElement;
  /** A number is the position of an unchanged child in the previous version. */
  readonly parts: readonly (
    | number
    | XmlElement
    | { readonly position: number; readonly changes: TreeChanges }
  )[];
}

export function findTreeChanges(previous: XmlElement | undefined, present: XmlElement): TreeChanges {
  if (previous === undefined || present.children.length === 0) return present;
  const keyOf = (element: XmlElement) => `${element.name} ${idOf(element)}`;
  let positions: ReadonlyMap<string, number> | undefined;
  const parts = present.children.map((child, i) => {
    if (child === previous.children[i]) return i;
    positions ??= new Map(previous.children.map((old, position) => [keyOf(old), position]));
    const position = positions.get(keyOf(child));
    if (position === undefined) return child;
    const old = previous.children[position];
    return old === child ? position : { position, changes: findTreeChanges(old, child) };
  });
  return { head: withChildren(present, []), parts };
}

/** The result shares the unchanged branches with `previous`. */
export function applyTreeChanges(previous: XmlElement | undefined, changes: TreeChanges): XmlElement {
  if (!('parts' in changes)) return changes;
  const children = changes.parts.map(part => {
    if (typeof part === 'number') return previous?.children[part] as XmlElement;
    return 'changes' in part ? applyTreeChanges(previous?.children[part.position], part.changes) : part;
  });
  return withChildren(changes.head, children);
}
