/** The top-level resources and the node attributes that a constraint names, however sets, tags and templates express them. */

import { memoize } from '../base/memoize.ts';
import { isTrue } from '../model/boolean.ts';
import { INFINITY, parseScore } from '../model/score.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../xml/element.ts';
import { idIndexOf, resolveReference } from './id-index.ts';
import { findResourcePart } from './resource-index.ts';
import { sectionOf } from './sections.ts';

const RESOURCE_ATTRIBUTES = ['rsc', 'with-rsc', 'first', 'then'];

/** The element with all below it, where each `id-ref` stands for its target. */
export const listResolved = (cib: XmlElement, root: XmlElement): readonly XmlElement[] =>
  [...walk(root)].flatMap(xml =>
    attribute(xml, 'id-ref') === undefined ? xml : [...walk(resolveReference(xml, idIndexOf(cib)))],
  );

/** For each template, the top-level resources with a primitive that uses it. */
const indexTemplateUsers = memoize((resources: XmlElement): ReadonlyMap<string, readonly XmlElement[]> => {
  const users = new Map<string, XmlElement[]>();
  for (const top of resources.children)
    for (const xml of walk(top)) {
      const template = attribute(xml, 'template');
      if (template !== undefined) users.getOrInsert(template, []).push(top);
    }
  return users;
});

/** The top-level resources behind the id of a resource, a member, a template or a tag. */
function findTops(cib: XmlElement, id: string | undefined): readonly XmlElement[] {
  const findResources = (name: string | undefined): readonly XmlElement[] => {
    const top = findResourcePart(cib, name)?.top;
    if (top?.name !== 'template') return top === undefined ? [] : [top];
    return indexTemplateUsers(sectionOf(cib, 'resources') ?? cib).get(name ?? '') ?? [];
  };

  const tag = sectionOf(cib, 'tags')?.children.find(xml => id !== undefined && idOf(xml) === id);
  return tag === undefined ? findResources(id) : tag.children.map(idOf).flatMap(findResources);
}

export function listConstrainedTops(cib: XmlElement, constraint: XmlElement): readonly XmlElement[] {
  const members = listResolved(cib, constraint).filter(({ name }) => name === 'resource_ref');
  const ids = [...RESOURCE_ATTRIBUTES.map(name => attribute(constraint, name)), ...members.map(idOf)];
  return [...new Set(ids.flatMap(id => findTops(cib, id)))];
}

/** The pairs that a mandatory colocation ties to each other directly. Empty for any other constraint. */
export function listColocatedTops(
  cib: XmlElement,
  constraint: XmlElement,
): readonly (readonly [XmlElement, XmlElement])[] {
  const isMandatory = parseScore(attribute(constraint, 'score') ?? '') === INFINITY;
  if (constraint.name !== 'rsc_colocation' || !isMandatory) return [];

  const setStages = childrenNamed(constraint, 'resource_set').map(reference => {
    const set = resolveReference(reference, idIndexOf(cib));
    const members = childrenNamed(set, 'resource_ref').map(member => findTops(cib, idOf(member)));
    return isTrue(attribute(set, 'sequential') ?? 'true') ? members : [members.flat()];
  });
  // Unlike the members of a set, each set depends on the next one.
  const stages = [
    ...['with-rsc', 'rsc'].map(name => findTops(cib, attribute(constraint, name))),
    ...setStages.toReversed().flat(),
  ];
  return stages.flatMap((stage, i) =>
    stage.flatMap(dependent => (stages[i - 1] ?? []).map(required => [dependent, required] as const)),
  );
}

/** The node attributes that the rules below an element read, or by which a colocation compares nodes. */
export const listReadAttributes = (cib: XmlElement, root: XmlElement): readonly string[] =>
  listResolved(cib, root).flatMap(xml =>
    [xml.name === 'expression' ? 'attribute' : 'score-attribute', 'node-attribute'].flatMap(
      name => attribute(xml, name) ?? [],
    ),
  );
