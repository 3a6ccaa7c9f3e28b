import { isSameNodeName } from '../../model/names.ts';
import { listOptionNames } from '../../model/options/renamed-options.ts';
import { attribute, child, element, withChildren, type XmlElement } from '../../xml/element.ts';

/**
 * Replaces each element below the root, from the top down, by the result of `visit`: another element, `undefined` to
 * delete it, or `skip` to keep it with everything in it. If `visit` returns the same element, its children are visited.
 */
export function rewrite(
  root: XmlElement,
  visit: (element: XmlElement) => XmlElement | 'skip' | undefined,
): XmlElement {
  let isChanged = false;
  const children: XmlElement[] = [];
  for (const child of root.children) {
    const result = visit(child);
    const replacement = result === 'skip' ? child : result === child ? rewrite(child, visit) : result;
    if (replacement !== child) isChanged = true;
    if (replacement !== undefined) children.push(replacement);
  }
  return isChanged ? withChildren(root, children) : root;
}

interface Pair {
  readonly name: string;
  readonly value: string;
}

/** Sets a value in the first set without a rule, and deletes it from the other sets. */
export function setPair(owner: XmlElement, setName: string, { name, value }: Pair): XmlElement {
  const children = owner.children.map(child => (child.name === setName ? deletePair(child, name) : child));
  const existing = children.find(
    element => element.name === setName && child(element, 'rule') === undefined && !isReference(element),
  );
  const id = `${attribute(owner, 'id') ?? owner.name}-${setName}`;
  const set = existing ?? element(setName, { id });
  const pair = element('nvpair', { id: `${attribute(set, 'id') ?? id}-${name}`, name, value });
  const edited = withChildren(set, [...set.children, pair]);
  if (existing === undefined) return withChildren(owner, [edited, ...children]);
  return withChildren(
    owner,
    children.map(element => (element === existing ? edited : element)),
  );
}

export function setTransientAttribute(nodeState: XmlElement, pair: Pair): XmlElement {
  const existing = child(nodeState, 'transient_attributes');
  const attributes = existing ?? element('transient_attributes', { id: attribute(nodeState, 'id') });
  const others = nodeState.children.filter(other => other !== existing);
  return withChildren(nodeState, [...others, setPair(attributes, 'instance_attributes', pair)]);
}

const isReference = (element: XmlElement): boolean => attribute(element, 'id-ref') !== undefined;

const deletePair = (set: XmlElement, name: string): XmlElement =>
  rewrite(set, element =>
    element.name === 'nvpair' && listOptionNames(set.name, name).includes(attribute(element, 'name') ?? '')
      ? undefined
      : element,
  );

export function setClusterOption(cib: XmlElement, name: string, value: string): XmlElement {
  return rewrite(cib, element => {
    if (element.name === 'configuration') return element;
    if (element.name !== 'crm_config') return 'skip';
    return setPair(element, 'cluster_property_set', { name, value });
  });
}

/** Changes of a node, in the configuration and in the status. */
export interface NodeChange {
  readonly state?: (state: XmlElement) => XmlElement;
  readonly keepsAttribute?: (name: string) => boolean;
  readonly history?: (entry: XmlElement) => XmlElement | undefined;
}

/** Edits the `node` and `node_state` elements of a node. Adds a missing `node_state` if `change` has a new state. */
export function editNodeElements(cib: XmlElement, name: string, change: NodeChange): XmlElement {
  const node = findNode(cib, name);
  const id = node === undefined ? undefined : attribute(node, 'id');
  const isStateOfNode = (element: XmlElement): boolean =>
    element.name === 'node_state' &&
    (isSameNodeName(attribute(element, 'uname'), name) ||
      (id !== undefined && attribute(element, 'id') === id));
  return rewrite(cib, section => {
    if (section.name === 'configuration') {
      return node === undefined ? 'skip' : replaceNode(section, node, deleteAttributes(node, change));
    }
    if (section.name !== 'status') return 'skip';
    if (change.state !== undefined && !section.children.some(isStateOfNode)) {
      const state = element('node_state', { id: id ?? name, uname: name });
      return withChildren(section, [...section.children, change.state(state)]);
    }
    return rewrite(section, element => (isStateOfNode(element) ? editState(element, change) : 'skip'));
  });
}

function findNode(cib: XmlElement, name: string): XmlElement | undefined {
  const configuration = child(cib, 'configuration');
  const nodes = configuration === undefined ? undefined : child(configuration, 'nodes');
  return nodes?.children.find(
    child => child.name === 'node' && isSameNodeName(attribute(child, 'uname'), name),
  );
}

const replaceNode = (root: XmlElement, node: XmlElement, replacement: XmlElement): XmlElement =>
  rewrite(root, element => (element === node ? replacement : element.name === 'nodes' ? element : 'skip'));

function editState(state: XmlElement, change: NodeChange): XmlElement {
  const { history } = change;
  const edited = deleteAttributes(change.state?.(state) ?? state, change);
  if (history === undefined) return edited;
  return rewrite(edited, element =>
    element.name === 'lrm_resource' ? history(element) : element.name.startsWith('lrm') ? element : 'skip',
  );
}

function deleteAttributes(owner: XmlElement, { keepsAttribute }: NodeChange): XmlElement {
  if (keepsAttribute === undefined) return owner;
  return rewrite(owner, element => {
    if (element.name === 'lrm') return 'skip';
    if (element.name !== 'nvpair') return element;
    const name = attribute(element, 'name');
    return name === undefined || keepsAttribute(name) ? element : undefined;
  });
}
