/** Finds `on-fail=ignore` for a demotion: the cluster would promote another instance although this one is still promoted. */
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';

const matches = (operation: XmlElement, name: string, pattern: RegExp): boolean =>
  pattern.test(attribute(operation, name) ?? '');

/** Returns a warning if the element is the list of operations of such a resource. */
export function findIgnoredDemotion(element: XmlElement): readonly string[] {
  if (element.name !== 'operations') return [];
  const operations = childrenNamed(element, 'op').filter(
    operation => attribute(operation, 'on-fail') !== undefined,
  );
  // Without a value of its own, `demote` has that of the monitor of the promoted role.
  const source =
    operations.find(operation => attribute(operation, 'name') === 'demote') ??
    operations.findLast(
      operation =>
        attribute(operation, 'name') === 'monitor' && matches(operation, 'role', /^(promoted|master)$/i),
    );
  if (source === undefined || !matches(source, 'on-fail', /^(ignore|nothing)$/i)) return [];
  const subject =
    attribute(source, 'name') === 'demote'
      ? 'of demote'
      : 'of the monitor of the promoted role also applies to demote, and';
  return [
    `on-fail=ignore ${subject} can leave two promoted instances after a failed demotion; set on-fail=restart for demote`,
  ];
}
