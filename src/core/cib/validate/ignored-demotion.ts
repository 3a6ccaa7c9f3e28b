/** Finds `on-fail=ignore` for a demotion: the cluster would promote another instance although this one is still promoted. */
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';

const WARNING =
  'on-fail=ignore of demote can leave two promoted instances after a failed demotion; set on-fail=restart for demote';

/** Returns a warning if the element is the list of operations of such a resource. */
export function findIgnoredDemotion(element: XmlElement): readonly string[] {
  if (element.name !== 'operations') return [];
  const isIgnored = childrenNamed(element, 'op').some(
    operation =>
      attribute(operation, 'name') === 'demote' &&
      /^(ignore|nothing)$/i.test(attribute(operation, 'on-fail') ?? ''),
  );
  return isIgnored ? [WARNING] : [];
}
