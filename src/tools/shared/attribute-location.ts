/** Where the CIB stores the options and attributes that `crm_attribute` and related tools read and change. */
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { listRemoteNodeNames } from '../../core/cib/node-entries.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { attribute, childrenNamed, element, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

export type Scope = 'crm_config' | 'nodes' | 'status' | 'rsc_defaults' | 'op_defaults' | 'tickets';

export interface NodeReference {
  readonly id: string;
  readonly name: string;
  /** A remote or guest node has no element in the section `nodes` until it gets a permanent attribute. */
  readonly needsElement?: boolean;
}

export interface AttributeLocation {
  readonly scope: Scope;
  /** Required for the scopes `nodes` and `status`. */
  readonly node?: NodeReference;
  readonly utilization?: boolean;
}

/** An `nvpair` element of the CIB. */
export interface Nvpair {
  readonly id: string;
  readonly name: string;
  readonly value: string;
  /** Id of the set that contains it. */
  readonly setId: string;
}

const SECTIONS: Readonly<Record<Scope, string>> = {
  crm_config: 'crm_config',
  nodes: 'nodes',
  status: 'status',
  rsc_defaults: 'rsc_defaults',
  op_defaults: 'op_defaults',
  tickets: 'status',
};

const DEFAULT_SETS: Readonly<Record<Exclude<Scope, 'nodes' | 'status'>, readonly [tag: string, id: string]>> =
  {
    crm_config: ['cluster_property_set', 'cib-bootstrap-options'],
    rsc_defaults: ['meta_attributes', 'rsc_defaults-options'],
    op_defaults: ['meta_attributes', 'op_defaults-options'],
    tickets: ['instance_attributes', 'status-tickets'],
  };

export const getSectionName = ({ scope }: AttributeLocation): string => SECTIONS[scope];

/** Tag and id of the set that is created if the location has no set. */
function getDefaultSet({
  scope,
  node,
  utilization = false,
}: AttributeLocation): readonly [tag: string, id: string] {
  if (scope !== 'nodes' && scope !== 'status') return DEFAULT_SETS[scope];
  const id = `${scope}-${node?.id ?? ''}`;
  return utilization ? ['utilization', `${id}-utilization`] : ['instance_attributes', id];
}

export const getDefaultSetId = (location: AttributeLocation): string => getDefaultSet(location)[1];

/** Whether the location can hold attributes. Transient attributes need the `node_state` of their node. */
export function hasLocation(cib: XmlElement, { scope, node }: AttributeLocation): boolean {
  const status = scope === 'status' ? sectionOf(cib, 'status') : undefined;
  return scope !== 'status' || status?.children.some(state => idOf(state) === node?.id) === true;
}

/** The elements whose children are the sets of a location. */
function findSetParents(cib: XmlElement, { scope, node }: AttributeLocation): readonly XmlElement[] {
  const section = sectionOf(cib, SECTIONS[scope]);
  if (section === undefined) return [];
  const elementsOfNode = (tag: string) =>
    childrenNamed(section, tag).filter(element => idOf(element) === node?.id);
  switch (scope) {
    case 'nodes':
      return elementsOfNode('node');
    case 'status':
      return elementsOfNode('node_state').flatMap(state => childrenNamed(state, 'transient_attributes'));
    case 'tickets':
      return childrenNamed(section, 'tickets');
    default:
      return [section];
  }
}

/** All pairs of a location, in document order. */
export function findNvpairs(cib: XmlElement, location: AttributeLocation): readonly Nvpair[] {
  const [tag] = getDefaultSet(location);
  return findSetParents(cib, location).flatMap(parent => childrenNamed(parent, tag).flatMap(readSet));
}

/** All pairs of a set, including those in nested elements. */
export const readSet = (set: XmlElement): readonly Nvpair[] =>
  [...walk(set)]
    .filter(({ name }) => name === 'nvpair')
    .map(pair => ({
      id: idOf(pair) ?? '',
      name: attribute(pair, 'name') ?? '',
      value: attribute(pair, 'value') ?? '',
      setId: idOf(set) ?? '',
    }));

export interface NvpairChange {
  readonly name: string;
  readonly value: string;
  readonly setId?: string | undefined;
  readonly id?: string | undefined;
}

/** The default id of a pair. Like Pacemaker, it replaces characters that an XML id must not contain. */
export const formatNvpairId = (setId: string, name: string): string =>
  `${setId}-${name}`.replace(/[:#]/g, '.').replace(/[^\w.-]/g, '_');

/** The input of a `modify` request that sets one value: the pair and the elements that contain it. */
export function createNvpairUpdate(location: AttributeLocation, change: NvpairChange): XmlElement {
  const [tag, defaultSetId] = getDefaultSet(location);
  const { name, value, setId = defaultSetId } = change;
  const pair = element('nvpair', { id: change.id ?? formatNvpairId(setId, name), name, value });
  const set = element(tag, { id: setId }, [pair]);
  const id = location.node?.id;
  switch (location.scope) {
    case 'nodes': {
      const description = location.node?.needsElement ? { uname: location.node.name, type: 'remote' } : {};
      return element('nodes', {}, [element('node', { id, ...description }, [set])]);
    }
    case 'status': {
      const attributes = element('transient_attributes', { id }, [set]);
      return element('status', {}, [element('node_state', { id }, [attributes])]);
    }
    case 'tickets':
      return element('status', {}, [element('tickets', {}, [set])]);
    default:
      return element(SECTIONS[location.scope], {}, [set]);
  }
}

/** Finds a cluster, remote or guest node by name. */
export function findNode(cib: XmlElement, givenName: string): NodeReference | undefined {
  const name = resolveNodeNameInCib(cib, givenName);
  const configured = (sectionOf(cib, 'nodes')?.children ?? []).find(
    node => node.name === 'node' && attribute(node, 'uname') === name,
  );
  if (configured !== undefined) return { id: idOf(configured) ?? name, name };
  const state = (sectionOf(cib, 'status')?.children ?? []).find(
    state => state.name === 'node_state' && (attribute(state, 'uname') ?? idOf(state)) === name,
  );
  if (state !== undefined)
    return { id: idOf(state) ?? name, name, needsElement: attribute(state, 'remote_node') === 'true' };
  return listRemoteNodeNames(cib).includes(name) ? { id: name, name, needsElement: true } : undefined;
}
