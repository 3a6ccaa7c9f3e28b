import { idOf, type XmlElement } from '../../xml/element.ts';

export type ChangedChild = readonly [before: XmlElement | undefined, after: XmlElement | undefined];

/** The children that differ between two versions of an element, paired by name and id. Unchanged ones cost a comparison. */
export function listChangedChildren(
  before: XmlElement | undefined,
  after: XmlElement | undefined,
): readonly ChangedChild[] {
  if (before === after) return [];
  const [oldChildren, newChildren] = [before?.children ?? [], after?.children ?? []];
  let [start, oldEnd, newEnd] = [0, oldChildren.length, newChildren.length];
  while (start < oldEnd && oldChildren[start] === newChildren[start]) start += 1;
  while (start < oldEnd && start < newEnd && oldChildren[oldEnd - 1] === newChildren[newEnd - 1]) {
    oldEnd -= 1;
    newEnd -= 1;
  }
  const [oldPart, newPart] = [oldChildren.slice(start, oldEnd), newChildren.slice(start, newEnd)];
  const toKey = (child: XmlElement): string => `${child.name} ${idOf(child)}`;
  const remaining = new Map(
    oldPart.flatMap((child, i) => (child === newPart[i] ? [] : [[toKey(child), child] as const])),
  );
  const changes: ChangedChild[] = [];
  for (const [i, child] of newPart.entries()) {
    if (child === oldPart[i]) continue;
    const key = toKey(child);
    const old = remaining.get(key);
    remaining.delete(key);
    if (old !== child) changes.push([old, child]);
  }
  return [...changes, ...[...remaining.values()].map((child): ChangedChild => [child, undefined])];
}
