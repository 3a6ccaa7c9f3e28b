/** A remote or guest node exists without an element in the section `nodes`. It gets one for its first permanent attribute. */
import { findNodeByName } from '../model/names.ts';
import { updateElementAt } from '../xml/edit.ts';
import { attribute, element, idOf, walk, withChildren, type XmlElement } from '../xml/element.ts';
import { isRemoteAgent } from './remote-nodes.ts';
import { ensureSection, pathOfSection, sectionOf } from './sections.ts';

/** The remote and guest nodes that resources define, without those of bundles. */
export const listRemoteNodeNames = (cib: XmlElement): readonly string[] =>
  [...walk(sectionOf(cib, 'resources') ?? element('resources'))].flatMap(part => {
    if (part.name === 'primitive') return (isRemoteAgent(part) && idOf(part)) || [];
    const isGuest = part.name === 'nvpair' && attribute(part, 'name') === 'remote-node';
    return (isGuest && attribute(part, 'value')) || [];
  });

/** Adds the missing elements of those names that are remote or guest nodes. */
export function addNodeEntries(cib: XmlElement, names: readonly string[]): XmlElement {
  const toNamed = (name: string | undefined) => ({ name: name ?? '' });
  const entries = sectionOf(cib, 'nodes')?.children.map(node => toNamed(attribute(node, 'uname'))) ?? [];
  const absent = names.filter(name => findNodeByName(entries, name) === undefined);
  const remotes = absent.length === 0 ? [] : listRemoteNodeNames(cib).map(toNamed);
  const added = [...new Set(absent.flatMap(name => findNodeByName(remotes, name)?.name ?? []))];
  if (added.length === 0) return cib;
  const complete = ensureSection(cib, 'nodes');
  return updateElementAt(complete, pathOfSection(complete, 'nodes') ?? [], nodes =>
    withChildren(nodes, [
      ...nodes.children,
      ...added.map(name => element('node', { id: name, uname: name, type: 'remote' })),
    ]),
  );
}
