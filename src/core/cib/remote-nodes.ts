/** The resources that define remote and guest nodes. */
import { memoize } from '../base/memoize.ts';
import { equalsIgnoringCase } from '../base/text.ts';
import { type NodeName, nodeName } from '../model/names.ts';
import { attribute, idOf, walk, type XmlElement } from '../xml/element.ts';
import { readRemoteStates } from './remote-states.ts';
import { sectionOf } from './sections.ts';

/** Whether the element is a resource that connects to a remote node. */
export const isRemoteAgent = (xml: XmlElement): boolean =>
  equalsIgnoringCase(attribute(xml, 'type'), 'remote') &&
  equalsIgnoringCase(attribute(xml, 'class'), 'ocf') &&
  equalsIgnoringCase(attribute(xml, 'provider'), 'pacemaker');

/** The option that makes a resource, usually a virtual machine, a guest node. */
const isGuestOption = (xml: XmlElement): boolean =>
  xml.name === 'nvpair' && attribute(xml, 'name') === 'remote-node';

/** Names of the configured remote and guest nodes, without those of bundles. */
export function listConfiguredRemoteNodes(cib: XmlElement | undefined): readonly NodeName[] {
  const resources = cib && sectionOf(cib, 'resources');
  return resources === undefined ? [] : findRemoteNodes(resources);
}

const findRemoteNodes = memoize((resources: XmlElement): readonly NodeName[] =>
  [...walk(resources)].flatMap(xml => {
    if (xml.name === 'primitive' && isRemoteAgent(xml)) return nodeName(idOf(xml) ?? '');
    return isGuestOption(xml) ? nodeName(attribute(xml, 'value') ?? '') : [];
  }),
);

/** Whether the configuration or the status has a remote or guest node with this name. */
export const isRemoteNode = (cib: XmlElement | undefined, name: NodeName): boolean =>
  readRemoteStates(cib).has(name) || listConfiguredRemoteNodes(cib).includes(name);
