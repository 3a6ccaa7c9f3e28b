import { compareNames } from '../base/text.ts';
import { MINUS_INFINITY, parseScore, type Score, ZERO } from '../model/score.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { NodePreference } from './cluster-status.ts';
import { readAttributeSets } from './configuration/attribute-sets.ts';
import { type Draft, NodeDraft } from './draft.ts';

interface NodeSpec {
  readonly id: string;
  readonly name: string;
  readonly type?: string | undefined;
  readonly score?: Score;
}

/** Adds a node, so that the nodes stay sorted by name. Returns `undefined` for an unknown type. */
export function createNode(draft: Draft, { id, name, type, score = ZERO }: NodeSpec): NodeDraft | undefined {
  const kind = type === undefined || type.toLowerCase() === 'member' ? 'cluster' : type.toLowerCase();
  if (kind !== 'cluster' && kind !== 'remote') {
    draft.problems.push(`error: Ignoring node ${name} with unrecognized type '${type}'`);
    return undefined;
  }
  const node = new NodeDraft(id, name, { kind, number: draft.nodes.length, score });
  draft.nodes.splice(findPosition(draft.nodes, name), 0, node);
  draft.allNodes = undefined;
  if (!draft.nodeByName.has(name)) draft.nodeByName.set(name, node);
  draft.nodeById.set(id, node);
  return node;
}

/** Returns the position of a new node in the sorted list: before nodes with an equal name. */
function findPosition(nodes: readonly NodeDraft[], name: string): number {
  let low = 0;
  let high = nodes.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareNames(name, (nodes[middle] as NodeDraft).name) <= 0) high = middle;
    else low = middle + 1;
  }
  return low;
}

export function readNodes(draft: Draft, section: XmlElement | undefined): void {
  for (const xml of section?.children ?? []) {
    const id = attribute(xml, 'id');
    if (xml.name !== 'node' || id === undefined || isPing(xml)) continue;
    const node = createNode(draft, {
      id,
      name: attribute(xml, 'uname') ?? id,
      type: attribute(xml, 'type'),
      score: parseScore(attribute(xml, 'score') ?? '0') ?? ZERO,
    });
    if (node === undefined) return;
    if (node.kind === 'cluster') node.unclean = draft.options.startupFencing;
    readNodeAttributes(draft, xml, node, { overwrite: false });
  }
}

/** Whether an old CIB has the node only as a target of pings. */
const isPing = (xml: XmlElement): boolean => attribute(xml, 'type')?.toLowerCase() === 'ping';

/**
 * Reads the attributes and the utilization of a node from its `node` element (permanent ones) or from
 * `transient_attributes`. Transient attributes overwrite permanent ones.
 */
export function readNodeAttributes(
  draft: Draft,
  xml: XmlElement | undefined,
  node: NodeDraft,
  { overwrite }: { readonly overwrite: boolean },
): void {
  const { attributes } = node;
  attributes.set('#uname', node.name);
  attributes.set('#id', node.id);
  if (draft.dc === undefined && attribute(draft.cib, 'dc-uuid')?.toLowerCase() === node.id.toLowerCase()) {
    draft.dc = node;
    attributes.set('#is_dc', 'true');
  } else if (draft.dc !== node) {
    attributes.set('#is_dc', 'false');
  }
  const clusterName = draft.options.values.get('cluster-name');
  if (clusterName !== undefined) attributes.set('#cluster-name', clusterName);
  const newAttributes = overwrite ? new Map<string, string>() : attributes;
  readAttributeSets(draft.rules, xml, 'instance_attributes', newAttributes);
  if (overwrite) for (const [name, value] of newAttributes) attributes.set(name, value);
  readAttributeSets(draft.rules, xml, 'utilization', node.utilization);
  if (!attributes.has('#site-name')) {
    const siteName = attributes.get('site-name') ?? clusterName;
    if (siteName !== undefined) attributes.set('#site-name', siteName);
  }
}

/** Sets the preference for the node of all resources that are read from now on. */
export function setDefaultPreference(draft: Draft, node: NodeDraft, preference: NodePreference): void {
  node.defaultPreference = preference;
  draft.allNodes = undefined;
}

/** Lets no resource run on the node. */
export const excludeNode = (draft: Draft, node: NodeDraft): void =>
  setDefaultPreference(draft, node, { ...node.defaultPreference, score: MINUS_INFINITY });
