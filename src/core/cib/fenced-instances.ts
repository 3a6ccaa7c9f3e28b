/**
 * A fencing deletes the history of its node. If the other instances of a clone have not been notified by then, the DC adds
 * the fenced instance to the status that the scheduler gets. The CIB of the cluster never has these elements.
 */
import { attribute, childrenNamed, element, withChildren, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

export interface FencedInstance {
  /** The id in the operation history. */
  readonly resource: string;
  readonly node: string;
  readonly isPromoted: boolean;
}

export function addFencedInstances(cib: XmlElement, instances: readonly FencedInstance[]): XmlElement {
  if (instances.length === 0) return cib;
  const added = instances.map(({ resource, node, isPromoted }) =>
    element('fenced_instance', { resource, node, promoted: isPromoted }),
  );
  const addTo = (section: XmlElement) =>
    section.name === 'status' ? withChildren(section, [...section.children, ...added]) : section;
  return withChildren(cib, cib.children.map(addTo));
}

export const readFencedInstances = (cib: XmlElement): readonly FencedInstance[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, 'fenced_instance').map(xml => ({
    resource: attribute(xml, 'resource') ?? '',
    node: attribute(xml, 'node') ?? '',
    isPromoted: attribute(xml, 'promoted') === 'true',
  }));
