import { idOf, type XmlElement } from '../../xml/element.ts';

export type ChangedChild = readonly [before: XmlElement | undefined, after: XmlElement | undefined];

/**
 * The children that differ between two versions of an element, paired by name and id.
 * An unchanged child is the same object in both, and costs one comparison.
 * A new element has no `before`, and a deleted one no `after`. The same holds for the children in the result.
 */
export function listChangedChildren(
  before: XmlElement | undefined,
  after: XmlElement | undefined,
): readonly ChangedChild[] {
  if (before === after) return [];
  const oldChildren = before?.children ?? [];
  const newChildren = after?.children ?? [];

  // Most changes concern one child, so the common begin and end are skipped first.
  let start = 0;
  let oldEnd = oldChildren.length;
  let newEnd = newChildren.length;
  while (start < oldEnd && oldChildren[start] === newChildren[start]) start += 1;
  while (start < oldEnd && start < newEnd && oldChildren[oldEnd - 1] === newChildren[newEnd - 1]) {
    oldEnd -= 1;
    newEnd -= 1;
  }
  const oldPart = oldChildren.slice(start, oldEnd);
  const newPart = newChildren.slice(start, newEnd);

  // A child that has kept its index needs no key.
  const toKey = (child: XmlElement): string => `${child.name} ${idOf(child)}`;
  const unpaired = new Map(
    oldPart.flatMap((child, i) => (child === newPart[i] ? [] : [[toKey(child), child] as const])),
  );
  const changes: ChangedChild[] = [];
  for (const [i, child] of newPart.entries()) {
    if (child === oldPart[i]) continue;

    const key = toKey(child);
    const old = unpaired.get(key);
    unpaired.delete(key);
    // A child that has only moved is no change.
    if (old !== child) changes.push([old, child]);
  }

  const deletions = [...unpaired.values()].map((child): ChangedChild => [child, undefined]);
  return [...changes, ...deletions];
}
