/** The nodes that a CIB names. */
import { type NodeId, type NodeName, nodeId, nodeName, resolveNodeName } from '../model/names.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

export interface NodeEntry {
  readonly id: NodeId;
  readonly name: NodeName;
}

const listElements = (cib: XmlElement | undefined, section: 'nodes' | 'status'): readonly XmlElement[] => {
  const parent = cib && sectionOf(cib, section);
  return parent === undefined ? [] : childrenNamed(parent, section === 'nodes' ? 'node' : 'node_state');
};

function readEntry(node: XmlElement): readonly NodeEntry[] {
  const [id, name] = [attribute(node, 'id'), attribute(node, 'uname')];
  return id === undefined || name === undefined ? [] : [{ id: nodeId(id), name: nodeName(name) }];
}

/** The nodes of the configuration, without remote nodes. */
export const listClusterNodes = (cib: XmlElement | undefined): readonly NodeEntry[] =>
  listElements(cib, 'nodes')
    .filter(node => ['member', 'normal'].includes(attribute(node, 'type') ?? 'member'))
    .flatMap(readEntry);

/** The nodes of the status, without remote nodes. */
export const listNodeStates = (cib: XmlElement): readonly NodeEntry[] =>
  listElements(cib, 'status')
    .filter(state => attribute(state, 'remote_node') === undefined)
    .flatMap(readEntry);

/** The spelling that the CIB has for the name of a node, or the name itself if the CIB has no such node. */
export function resolveNodeNameInCib(cib: XmlElement | undefined, name: string): NodeName {
  const entries = [...listElements(cib, 'nodes'), ...listElements(cib, 'status')].flatMap(readEntry);
  return resolveNodeName(
    entries.map(entry => entry.name),
    name,
  );
}
