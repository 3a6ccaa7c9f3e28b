/**
 * The end of the cluster manager closes the connections to remote and guest nodes, and in maintenance mode the new one does
 * not open them. So that mode ends for a moment, while each service is held in maintenance by an attribute of its own.
 */

import { isRemoteAgent } from '../../core/cib/remote-nodes.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { attribute, childrenNamed, element, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { HOLD_PREFIX } from '../hosts/scripts/cib.ts';

export const hasHolds = (cib: XmlElement): boolean =>
  [...walk(sectionOf(cib, 'resources') ?? cib)].some(part => idOf(part)?.startsWith(HOLD_PREFIX));

/** A container can run on a remote node, which must be connected before the state of the container is known. */
export const CONNECTION_KINDS = ['hosts', 'bundles'] as const;
export type ConnectionKind = (typeof CONNECTION_KINDS)[number];

/** The input of `hold-resources`: maintenance for each resource that the connections of this kind do not need. */
export function formatHold(cib: XmlElement, kind: ConnectionKind): string {
  const hold = (resource: XmlElement): readonly XmlElement[] => {
    const { name, children } = resource;
    if (!['primitive', 'group', 'clone', 'master', 'bundle'].includes(name) || isRemoteAgent(resource))
      return [];
    const id = `${HOLD_PREFIX}${idOf(resource)}`;
    const isHeld = name === 'primitive' || (name === 'bundle' && kind === 'hosts');
    const set = element('meta_attributes', { id, score: 'INFINITY' }, [
      element('nvpair', { id: `${id}-maintenance`, name: 'maintenance', value: 'true' }),
    ]);
    return [element(name, { id: idOf(resource) }, [...(isHeld ? [set] : []), ...children.flatMap(hold)])];
  };
  const resources = element('resources', {}, sectionOf(cib, 'resources')?.children.flatMap(hold));
  return formatXml(resources);
}

/** The remote and guest nodes that are online in a report of `crm_mon`. */
export const listConnectedNodes = (report: XmlElement): readonly string[] =>
  childrenNamed(report, 'nodes')
    .flatMap(nodes => childrenNamed(nodes, 'node'))
    .filter(node => attribute(node, 'type') === 'remote' && attribute(node, 'online') === 'true')
    .map(node => attribute(node, 'name') ?? '');
