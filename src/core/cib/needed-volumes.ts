/**
 * The file systems after which a resource starts. The executor thaws them before its stop: a process that writes to a frozen volume
 * cannot end, so the stop would fail, and the host would be fenced. Each change of the configuration runs this, so it reads no status.
 */

import { isTrue } from '../model/boolean.ts';
import { isFilesystemAgent } from '../model/mount-parameters.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../xml/element.ts';
import { idIndexOf, resolveReference } from './id-index.ts';
import { readAgent } from './resource-meta.ts';
import { sectionOf } from './sections.ts';

/** The primitives of each stage start after those of the stage before it. */
type Stages = readonly (readonly string[])[];

const listDescendants = (cib: XmlElement, section: 'resources' | 'tags'): readonly XmlElement[] =>
  (sectionOf(cib, section)?.children ?? []).flatMap(top => [...walk(top)]);

function listOrders(cib: XmlElement, elements: readonly XmlElement[]): readonly Stages[] {
  const byId = new Map(
    [...elements, ...listDescendants(cib, 'tags').filter(({ name }) => name === 'tag')].map(xml => [
      idOf(xml),
      xml,
    ]),
  );
  const listPrimitives = (xml: XmlElement | undefined): readonly string[] =>
    xml === undefined ? [] : [...walk(xml)].flatMap(part => (part.name === 'primitive' && idOf(part)) || []);
  const expand = (id: string | undefined): readonly string[] => {
    const xml = byId.get(id ?? '');
    const members = xml?.name === 'tag' ? xml.children.map(member => byId.get(idOf(member) ?? '')) : [xml];
    return members.flatMap(listPrimitives);
  };

  const readSet = (reference: XmlElement): Stages => {
    const set = resolveReference(reference, idIndexOf(cib));
    const members = childrenNamed(set, 'resource_ref').map(member => expand(idOf(member)));
    return isTrue(attribute(set, 'sequential') ?? 'true') ? members : [members.flat()];
  };
  const groups = elements.filter(({ name }) => name === 'group');
  const orders = childrenNamed(sectionOf(cib, 'constraints') ?? cib, 'rsc_order');
  return [
    ...groups.map(group => childrenNamed(group, 'primitive').map(listPrimitives)),
    ...orders.map(order => [
      expand(attribute(order, 'first')),
      expand(attribute(order, 'then')),
      ...childrenNamed(order, 'resource_set').flatMap(readSet),
    ]),
  ];
}

/** The ids of the file systems, by the id of each primitive that needs some, also through other resources. */
export function findNeededVolumes(cib: XmlElement): ReadonlyMap<string, readonly string[]> {
  const elements = listDescendants(cib, 'resources');
  const isVolume = (xml: XmlElement): boolean => {
    const template = attribute(xml, 'template');
    const agent = readAgent((template && elements.find(other => idOf(other) === template)) || xml);
    return agent !== undefined && isFilesystemAgent(agent);
  };
  const volumes = elements.flatMap(xml => (xml.name === 'primitive' && isVolume(xml) && idOf(xml)) || []);
  if (volumes.length === 0) return new Map();

  const steps = listOrders(cib, elements).flatMap(stages =>
    stages.flatMap((stage, i) => stage.map(first => ({ first, later: stages[i + 1] ?? [] }))),
  );
  const byFirst = Map.groupBy(steps, ({ first }) => first);
  const needed = new Map<string, string[]>();
  for (const volume of volumes) {
    const reached = new Set([volume]);
    for (const id of reached)
      for (const next of (byFirst.get(id) ?? []).flatMap(({ later }) => later)) reached.add(next);

    reached.delete(volume);
    for (const id of reached) needed.getOrInsert(id, []).push(volume);
  }
  return needed;
}
