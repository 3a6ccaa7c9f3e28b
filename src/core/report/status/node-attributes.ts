import { idIndexOf } from '../../cib/id-index.ts';
import { unpackNvpairs } from '../../cib/nvpairs.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import { formatNodeName } from './node-text.ts';
import { getParts, isActive } from './resource-properties.ts';
import { getShownNodes, type View } from './view.ts';

interface ShownAttribute {
  readonly name: string;
  readonly value: string;
  /** Expected value of the attribute of a ping resource. */
  readonly expected?: number;
}

/** Node attributes that the cluster uses itself. */
export const INTERNAL_ATTRIBUTES = /^(?:#|fail-count|last-failure|shutdown$|terminate$|standby$)/;
const PING_TYPES: ReadonlySet<string> = new Set(['ping', 'pingd']);

/** The attributes of a node that are shown, sorted by name. */
function getShownAttributes(status: ClusterStatus, node: NodeStatus): readonly ShownAttribute[] {
  const names = [...node.attributes.keys()].filter(name => !INTERNAL_ATTRIBUTES.test(name)).sort();
  return names.map(name => {
    const expected = getExpectedValue(status, node.activeResources, name);
    const value = node.attributes.get(name) ?? '';
    return expected === undefined ? { name, value } : { name, value, expected };
  });
}

/** The value that a ping resource sets if it reaches all its hosts; `undefined` for other attributes. */
function getExpectedValue(
  status: ClusterStatus,
  resources: readonly ResourceStatus[],
  name: string,
): number | undefined {
  for (const resource of resources) {
    const expected = getExpectedValue(status, getParts(resource), name);
    if (expected !== undefined) return expected;
    const { agent } = resource;
    if (agent === undefined || !PING_TYPES.has(agent.type) || !isActive(resource, 'any')) continue;
    const parameters = getParameters(status, resource);
    if ((parameters.get('name') ?? 'pingd') !== name) continue;
    const hosts = (parameters.get('host_list') ?? '').split(/\s+/).filter(host => host !== '');
    return hosts.length * (Number(parameters.get('multiplier') ?? 1) || 0);
  }
  return undefined;
}

const getParameters = ({ cib, now }: ClusterStatus, { xml }: ResourceStatus): ReadonlyMap<string, string> =>
  unpackNvpairs(xml, { setName: 'instance_attributes', context: { now }, ids: idIndexOf(cib) }).values;

export function attributeOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const nodes = getShownNodes(status, view).filter(({ online }) => online);
  const items = nodes.flatMap(node => {
    const attributes = getShownAttributes(status, node);
    if (attributes.length === 0) return [];
    const name = formatNodeName(node, view);
    return view.isPage
      ? [section(`${name}:`, attributes.map(formatPageAttribute))]
      : [section(`Node: ${name}`, attributes.map(formatTextAttribute))];
  });
  return items.length === 0 ? [] : [section('Node Attributes', items)];
}

function formatTextAttribute(attribute: ShownAttribute): string {
  const line = `${attribute.name.padEnd(32)}\t: ${attribute.value.padEnd(10)}`;
  const connectivity = getConnectivity(attribute);
  if (connectivity === 'full') return line;
  if (connectivity === 'lost') return `${line}\t: Connectivity is lost`;
  return `${line}\t: Connectivity is degraded (Expected=${attribute.expected})`;
}

function formatPageAttribute(attribute: ShownAttribute): string {
  const line = `${attribute.name}: ${attribute.value}`;
  const connectivity = getConnectivity(attribute);
  if (connectivity === 'full') return line;
  if (connectivity === 'lost') return `${line} (connectivity is lost)`;
  return `${line} (connectivity is degraded -- expected ${attribute.expected})`;
}

/** How many of its hosts a ping resource reaches. Other attributes count as `full`. */
function getConnectivity({ value, expected }: ShownAttribute): 'full' | 'degraded' | 'lost' {
  const number = Number.parseInt(value, 10) || 0;
  if (expected === undefined || number >= expected) return 'full';
  return number <= 0 ? 'lost' : 'degraded';
}

export function attributesElement(status: ClusterStatus, view: View): readonly XmlElement[] {
  const nodes = getShownNodes(status, view).filter(({ online }) => online);
  const items = nodes.flatMap(node => {
    const attributes = getShownAttributes(status, node).map(attribute =>
      element('attribute', { ...attribute }),
    );
    return attributes.length === 0 ? [] : [element('node', { name: node.name }, attributes)];
  });
  return items.length === 0 ? [] : [element('node_attributes', {}, items)];
}
