/**
 * A CIB with simulated changes. Node states are kept apart from the document and inserted at the end, so that the
 * cost of a change does not grow with the size of the CIB.
 */

import { sectionOf } from '../cib/sections.ts';
import { findHistoryElement } from '../operation-history/node-history.ts';
import {
  type AttributeValues,
  attribute,
  child,
  element,
  withAttribute,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';

export interface Agent {
  readonly class: string;
  readonly provider?: string | undefined;
  readonly type: string;
}

interface NodeDraft {
  state: XmlElement;
  /** Read at the first access. */
  histories: ResourceHistories | undefined;
}

export class CibDraft {
  #cib: XmlElement;
  readonly #nodes = new Map<string, NodeDraft>();

  constructor(cib: XmlElement) {
    this.#cib = cib;
    for (const state of sectionOf(cib, 'status')?.children ?? []) {
      const name = attribute(state, 'uname');
      if (state.name === 'node_state' && name !== undefined && !this.#nodes.has(name)) {
        this.#nodes.set(name, { state, histories: undefined });
      }
    }
  }

  /** Adds a `node_state` for a node that has none. The default id is that of the configured node. */
  addNode(name: string, id?: string): void {
    if (this.#nodes.has(name)) return;
    const nodeId = id ?? this.#findNodeId(name);
    const state = this.#findUnnamedState(nodeId) ?? element('node_state', { id: nodeId });
    this.#nodes.set(name, { state: withAttribute(state, 'uname', name), histories: undefined });
  }

  /** Adds a node to the configuration if it is missing there. */
  configureNode(name: string): void {
    const nodes = sectionOf(this.#cib, 'nodes');
    if (nodes?.children.some(node => attribute(node, 'uname') === name)) return;
    this.#editConfiguration('nodes', section =>
      withChildren(section, [...section.children, element('node', { id: name, uname: name })]),
    );
  }

  getNodeId(name: string): string {
    return attribute(this.#getNode(name).state, 'id') ?? name;
  }

  setNodeState(name: string, changes: AttributeValues): void {
    const node = this.#getNode(name);
    node.state = withAttributes(node.state, changes);
  }

  /** Deletes the history and the transient attributes of a node, as after its fencing. */
  clearNode(name: string): void {
    const node = this.#getNode(name);
    node.histories = undefined;
    node.state = withChildren(
      node.state,
      node.state.children.filter(child => child.name !== 'lrm' && child.name !== 'transient_attributes'),
    );
  }

  /**
   * Returns the id of the resource's history on a node: the first of the ids that exactly one history has. Without
   * one, adds a history with the last id, or returns `undefined` if the agent is unknown. Duplicates are ambiguous
   * and stay unchanged.
   */
  ensureHistory(
    node: string,
    ids: readonly [string, ...string[]],
    agent: Agent | undefined,
  ): string | undefined {
    const existing = ids.find(id => this.#getHistories(node).isUnique(id));
    if (existing !== undefined || agent === undefined) return existing;
    const id = ids.at(-1) ?? ids[0];
    const { provider, type } = agent;
    this.#getHistories(node).add(element('lrm_resource', { id, class: agent.class, provider, type }));
    return id;
  }

  getHistory(node: string, resource: string): XmlElement | undefined {
    return this.#getHistories(node).get(resource);
  }

  setHistory(node: string, resource: string, history: XmlElement): void {
    this.#getHistories(node).replace(resource, history);
  }

  getTransientAttribute(node: string, name: string): string | undefined {
    const pairs = this.#findTransientAttributes(node)?.children ?? [];
    const pair = pairs.find(pair => attribute(pair, 'name') === name);
    return pair === undefined ? undefined : attribute(pair, 'value');
  }

  setTransientAttribute(node: string, name: string, value: string): void {
    const draft = this.#getNode(node);
    const id = this.getNodeId(node);
    const set = this.#findTransientAttributes(node) ?? element('instance_attributes', { id: `status-${id}` });
    const pairId = `status-${id}-${name.replace(/[^\w.-]/g, '.')}`;
    const pair = element('nvpair', { id: pairId, name, value });
    const position = set.children.findIndex(child => attribute(child, 'name') === name);
    const pairs =
      position < 0
        ? [...set.children, pair]
        : set.children.map((child, index) =>
            index === position ? withAttribute(child, 'value', value) : child,
          );
    const attributes = child(draft.state, 'transient_attributes') ?? element('transient_attributes', { id });
    const otherChildren = attributes.children.filter(child => child.name !== 'instance_attributes');
    draft.state = replaceChild(
      draft.state,
      withChildren(attributes, [withChildren(set, pairs), ...otherChildren]),
    );
  }

  setTicket(id: string, changes: AttributeValues): void {
    this.#editSection('status', status => {
      const tickets = child(status, 'tickets') ?? element('tickets');
      const ticket = child(tickets, 'ticket_state', id) ?? element('ticket_state', { id });
      return replaceChild(status, replaceElement(tickets, ticket, withAttributes(ticket, changes)));
    });
  }

  setQuorum(quorate: boolean): void {
    this.#cib = withAttribute(this.#cib, 'have-quorum', quorate ? '1' : '0');
  }

  setClusterOption(name: string, value: string): void {
    this.#editConfiguration('crm_config', section => {
      const set =
        section.children.find(child => child.name === 'cluster_property_set') ??
        element('cluster_property_set', { id: 'cib-bootstrap-options' });
      const pair = element('nvpair', { id: `${attribute(set, 'id')}-${name}`, name, value });
      const otherPairs = set.children.filter(child => attribute(child, 'name') !== name);
      return replaceElement(section, set, withChildren(set, [...otherPairs, pair]));
    });
  }

  /** The CIB with all changes. */
  toCib(): XmlElement {
    const inserted = new Set<string>();
    this.#editSection('status', status => {
      const nameById = new Map([...this.#nodes].map(([name, { state }]) => [attribute(state, 'id'), name]));
      const children = status.children.map(child => {
        const name = attribute(child, 'uname') ?? nameById.get(attribute(child, 'id'));
        if (child.name !== 'node_state' || name === undefined || inserted.has(name)) return child;
        inserted.add(name);
        return this.#assembleState(name);
      });
      const newNodes = [...this.#nodes.keys()].filter(name => !inserted.has(name));
      return withChildren(status, [...children, ...newNodes.map(name => this.#assembleState(name))]);
    });
    return this.#cib;
  }

  #getNode(name: string): NodeDraft {
    this.addNode(name);
    return this.#nodes.get(name) as NodeDraft;
  }

  /** A `node_state` that was written before the name of the node was known. */
  #findUnnamedState(id: string): XmlElement | undefined {
    return sectionOf(this.#cib, 'status')?.children.find(
      child => child.name === 'node_state' && !attribute(child, 'uname') && attribute(child, 'id') === id,
    );
  }

  #findNodeId(name: string): string {
    const nodes = sectionOf(this.#cib, 'nodes')?.children ?? [];
    const node = nodes.find(node => attribute(node, 'uname') === name);
    return (node === undefined ? undefined : attribute(node, 'id')) ?? name;
  }

  #getHistories(name: string): ResourceHistories {
    const node = this.#getNode(name);
    node.histories ??= new ResourceHistories(readHistories(node.state));
    return node.histories;
  }

  #findTransientAttributes(name: string): XmlElement | undefined {
    const transient = child(this.#getNode(name).state, 'transient_attributes');
    return transient === undefined ? undefined : child(transient, 'instance_attributes');
  }

  #assembleState(name: string): XmlElement {
    const { state, histories } = this.#getNode(name);
    if (histories === undefined) return state;
    const lrm = child(state, 'lrm') ?? element('lrm', { id: attribute(state, 'id') });
    const list = child(lrm, 'lrm_resources') ?? element('lrm_resources');
    return replaceChild(state, replaceChild(lrm, withChildren(list, histories.elements)));
  }

  #editConfiguration(name: string, edit: (section: XmlElement) => XmlElement): void {
    this.#editSection('configuration', configuration =>
      replaceChild(configuration, edit(child(configuration, name) ?? element(name))),
    );
  }

  #editSection(name: string, edit: (section: XmlElement) => XmlElement): void {
    this.#cib = replaceChild(this.#cib, edit(child(this.#cib, name) ?? element(name)));
  }
}

const readHistories = (state: XmlElement): readonly XmlElement[] =>
  findHistoryElement(state)?.children.filter(child => child.name === 'lrm_resource') ?? [];

/** Replaces the first child with the same element name, or adds the element at the end. */
function replaceChild(parent: XmlElement, replacement: XmlElement): XmlElement {
  const position = parent.children.findIndex(child => child.name === replacement.name);
  return withChildren(
    parent,
    position < 0
      ? [...parent.children, replacement]
      : parent.children.map((child, index) => (index === position ? replacement : child)),
  );
}

/** Replaces a child, or adds the replacement at the end if the child is not there. */
const replaceElement = (parent: XmlElement, original: XmlElement, replacement: XmlElement): XmlElement =>
  withChildren(
    parent,
    parent.children.includes(original)
      ? parent.children.map(child => (child === original ? replacement : child))
      : [...parent.children, replacement],
  );

/** The `lrm_resource` elements of a node in their order. If several have the same id, the last is used. */
class ResourceHistories {
  readonly #elements: XmlElement[] = [];
  /** Position of the last element with an id, and the number of them. */
  readonly #byId = new Map<string | undefined, { last: number; count: number }>();

  constructor(elements: Iterable<XmlElement>) {
    for (const element of elements) this.add(element);
  }

  get elements(): readonly XmlElement[] {
    return this.#elements;
  }

  add(history: XmlElement): void {
    const id = attribute(history, 'id');
    const last = this.#elements.push(history) - 1;
    this.#byId.set(id, { last, count: (this.#byId.get(id)?.count ?? 0) + 1 });
  }

  isUnique(id: string): boolean {
    return this.#byId.get(id)?.count === 1;
  }

  get(id: string): XmlElement | undefined {
    const entry = this.#byId.get(id);
    return entry === undefined ? undefined : this.#elements[entry.last];
  }

  replace(id: string, history: XmlElement): void {
    const entry = this.#byId.get(id);
    if (entry !== undefined) this.#elements[entry.last] = history;
  }
}
