/** The node attributes that the rules of a location constraint read. */
import { type IdIndex, resolveReference } from '../../cib/id-index.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import type { Location } from '../model/constraints.ts';
import { NODE_NAME_ATTRIBUTE, type Node } from '../model/node.ts';
import type { AttributeValue } from './reason.ts';

/** An element and all elements in it, with references resolved. */
export function listDescendants(root: XmlElement, ids: IdIndex | undefined): readonly XmlElement[] {
  const elements = new Set([root]);
  // The loop also visits the elements that it adds.
  for (const { children } of elements)
    for (const child of children) elements.add(resolveReference(child, ids));
  return [...elements];
}

export function listRuleAttributes(root: XmlElement, ids: IdIndex | undefined): readonly string[] {
  const names = listDescendants(root, ids).flatMap(
    element => attribute(element, element.name === 'expression' ? 'attribute' : 'score-attribute') ?? [],
  );
  return [...new Set(names)];
}

/** Leaves out the name of the node, and attributes whose name depends on `rsc-pattern`. */
export function getRuleValues({ id, constraint }: Location, node: Node): readonly AttributeValue[] {
  const { ids } = node.cluster.status.rules;
  const rule = id === constraint ? undefined : ids?.get(id);
  return (rule === undefined ? [] : listRuleAttributes(rule, ids))
    .filter(name => name !== NODE_NAME_ATTRIBUTE && !name.includes('%'))
    .map(name => ({ name, value: node.attributes.get(name) }));
}
