/** A rule that refers to itself by `id-ref`, also through other rules. The schema permits it, but its evaluation would never end. */

import { memoize } from '../../base/memoize.ts';
import { attribute, child, childrenNamed, walk, type XmlElement } from '../../xml/element.ts';
import { type IdIndex, idIndexOf, resolveReference } from '../id-index.ts';

export function refersToItself(rule: XmlElement, ids: IdIndex | undefined): boolean {
  // Nearly all rules have only expressions, and the scheduler tests each of them on each node.
  if (child(rule, 'rule') === undefined) return false;

  const listInner = (outer: XmlElement): readonly XmlElement[] =>
    childrenNamed(outer, 'rule').map(inner => resolveReference(inner, ids));

  // The loop also visits the rules that it adds.
  const reached = new Set(listInner(rule));
  for (const outer of reached) for (const inner of listInner(outer)) reached.add(inner);
  return reached.has(rule);
}

const listReferencedRules = memoize((section: XmlElement): readonly string[] =>
  [...walk(section)].flatMap(part => (part.name === 'rule' ? (attribute(part, 'id-ref') ?? []) : [])),
);

/** Each cycle has at least one rule among these. */
export function listCyclicRuleIds(cib: XmlElement): readonly string[] {
  const ids = idIndexOf(cib);
  const referenced = new Set(child(cib, 'configuration')?.children.flatMap(listReferencedRules));
  return [...referenced].filter(id => {
    const rule = ids.get(id);
    return rule?.name === 'rule' && refersToItself(rule, ids);
  });
}

export const describeCyclicRule = (id: string): string =>
  `rule ${id} refers to itself by id-ref, directly or through another rule; remove that reference`;

/** An earlier release has accepted such a rule, which must not block other changes. */
export function findNewCyclicRule(before: XmlElement, after: XmlElement): string | undefined {
  if (child(before, 'configuration') === child(after, 'configuration')) return undefined;

  const storedIds = new Set(listCyclicRuleIds(before));
  const id = listCyclicRuleIds(after).find(other => !storedIds.has(other));
  return id === undefined ? undefined : describeCyclicRule(id);
}
