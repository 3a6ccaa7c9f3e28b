import { isRemoteAgent } from '../cib/remote-nodes.ts';
import { findLastHistory, readRemoteState } from '../cib/remote-states.ts';
import { sectionOf } from '../cib/sections.ts';
import { translateToNewestSchema } from '../cib/upgrade/upgrade.ts';
import {
  findHistoryElement,
  joinHistories,
  type KnownHistories,
  type NodeHistory,
  readNodeHistory,
} from '../operation-history/node-history.ts';
import { attribute, child, type XmlElement } from '../xml/element.ts';
import { banAvoidedNodes } from './avoided-nodes.ts';
import type { ClusterStatus, ClusterStatusInput } from './cluster-status.ts';
import { createGuestConnection } from './configuration/connection-element.ts';
import { readResources } from './configuration/resources.ts';
import { getConnectionState } from './connection-state.ts';
import { Draft, type NodeDraft } from './draft.ts';
import { applyFencedFailures } from './fenced-failures.ts';
import { addStop, isGuestNode } from './fencing.ts';
import { addActiveNode } from './history/active-nodes.ts';
import { applyNodeHistory } from './history/apply-history.ts';
import { awaitsReconnection, readNodeState, readRemoteNodeState, updateRemoteNode } from './node-state.ts';
import { createNode, readNodes } from './nodes.ts';
import { followsRule } from './own-rules.ts';
import { readTickets } from './tickets.ts';

/** Derives the status of a cluster from its CIB. Does not throw: `problems` lists the errors in the configuration. */
export function readClusterStatus(input: ClusterStatusInput): ClusterStatus {
  const cib = translateToNewestSchema(input.cib);
  const draft = new Draft(cib, input);
  const resources = sectionOf(cib, 'resources');
  readNodes(draft, sectionOf(cib, 'nodes'));
  readResources(draft, resources, createRemoteNodes(draft, resources));
  if (followsRule(draft, 'guests-hand-over')) allowGuestHandovers(draft);
  readTags(draft, sectionOf(cib, 'tags'));
  readStatus(draft, sectionOf(cib, 'status'), input.previousHistories);
  applyFencedFailures(draft);
  banAvoidedNodes(draft, input.homeless);
  return draft;
}

/** Creates the remote and guest nodes that the resources define. Returns connection resources for the guest nodes. */
function createRemoteNodes(draft: Draft, section: XmlElement | undefined): readonly XmlElement[] {
  const connections: XmlElement[] = [];
  const addGuestNode = (xml: XmlElement): void => {
    const connection = createGuestConnection(xml);
    if (connection === undefined) return;
    connections.push(connection);
    createRemoteNode(draft, attribute(connection, 'id'));
  };
  for (const xml of section?.children ?? []) {
    if (isRemoteAgent(xml)) createRemoteNode(draft, attribute(xml, 'id'));
    else if (xml.name === 'primitive') addGuestNode(xml);
    else if (xml.name === 'group') for (const member of xml.children) addGuestNode(member);
  }
  return connections;
}

function createRemoteNode(draft: Draft, id: string | undefined): void {
  if (id !== undefined && !draft.nodeByName.has(id)) createNode(draft, { id, name: id, type: 'remote' });
}

/** The default of `remote-allow-migrate`. Between a stop and a start of its connection, a guest would count as lost. */
function allowGuestHandovers({ nodes }: Draft): void {
  for (const { connection } of nodes) {
    if (connection?.launcher?.flags.migratable === true && connection.meta.get('allow-migrate') === undefined)
      connection.flags.migratable = true;
  }
}

function readTags(draft: Draft, section: XmlElement | undefined): void {
  for (const tag of section?.children ?? []) {
    const id = attribute(tag, 'id');
    if (tag.name !== 'tag' || id === undefined) continue;
    const members = tag.children.flatMap(member => attribute(member, 'id') ?? []);
    if (members.length > 0) draft.tags.set(id, members);
  }
}

function readStatus(
  draft: Draft,
  status: XmlElement | undefined,
  previousHistories: ClusterStatus['nodeHistories'] | undefined,
): void {
  const nodeStates: XmlElement[] = [];
  for (const part of status?.children ?? []) {
    if (part.name === 'tickets') draft.tickets.push(...readTickets(part));
    else if (part.name === 'node_state') nodeStates.push(part);
  }
  let similar: NodeHistory | undefined;
  for (const nodeState of nodeStates) {
    const previous = previousHistories?.get(attribute(nodeState, 'uname') ?? '');
    similar = addNodeHistory(draft, nodeState, { previous, similar }) ?? similar;
    readNodeState(draft, nodeState);
  }
  // With shutdown locks, the history of a remote node is applied at once. It needs that of its holder first.
  if (draft.options.shutdownLock) nodeStates.sort((left, right) => rankByHolder(left) - rankByHolder(right));
  const isKnown = (node: NodeDraft): boolean => isStateKnown(draft, node);
  while (applyHistories(draft, nodeStates, isKnown) || addUnrecordedConnections(draft));
  applyHistories(
    draft,
    nodeStates,
    node => draft.options.fencingEnabled || isKnown(node) || awaitsReconnection(draft, node),
  );
  for (const container of draft.containersToStop) {
    const node = container.activeOn[0];
    if (node !== undefined) addStop(draft, container, node);
  }
  for (const node of draft.nodes) {
    if (node.kind === 'cluster') continue;
    if (node.shutdown && node.connection !== undefined) node.connection.nextRole = 'Stopped';
    if (!node.isHistoryRead) updateRemoteNode(draft, node);
  }
}

/** A cleanup deletes the records of a connection, but its holder keeps it. Returns whether there were any. */
function addUnrecordedConnections(draft: Draft): boolean {
  let hasAdded = false;
  for (const node of draft.nodes) {
    const { connection, holder } = node;
    if (connection === undefined || holder === undefined || getConnectionState(node) !== 'held') continue;
    if (node.isHistoryRead || connection.activeOn.length > 0 || connection.knownOn.has(holder)) continue;
    connection.role = 'Started';
    addActiveNode(draft, connection, holder, { failed: false });
    hasAdded = true;
  }
  return hasAdded;
}

const rankByHolder = (nodeState: XmlElement): number =>
  Number(readRemoteState(nodeState).holder !== undefined);

/**
 * A connection also stops for a move, while the services of its node continue. If the CIB has lost their history, only the
 * saved one keeps them from a second start. A node that is expected to be up is probed or fenced anyway.
 */
function findSavedHistory(nodeState: XmlElement): XmlElement | undefined {
  const remote = readRemoteState(nodeState);
  const history = remote.isExpectedUp ? undefined : findLastHistory(remote);
  return history && child(history, 'lrm_resources');
}

function addNodeHistory(
  { nodeHistories, historyOfState }: Draft,
  nodeState: XmlElement,
  known: KnownHistories,
): NodeHistory | undefined {
  const name = attribute(nodeState, 'uname');
  const element = findHistoryElement(nodeState) ?? findSavedHistory(nodeState);
  if (element === undefined) return undefined;
  const history = readNodeHistory(element, known);
  historyOfState.set(nodeState, history);
  if (name === undefined) return history;
  const existing = nodeHistories.get(name);
  nodeHistories.set(name, existing === undefined ? history : joinHistories(existing, history));
  return history;
}

/**
 * Applies the histories of the selected nodes. The state of a remote or guest node follows from the
 * histories of other nodes, so this is repeated as long as it returns true: it has applied at least one history.
 */
function applyHistories(
  draft: Draft,
  nodeStates: readonly XmlElement[],
  isSelected: (node: NodeDraft) => boolean,
): boolean {
  let hasApplied = false;
  for (const nodeState of nodeStates) {
    const id = attribute(nodeState, 'id');
    const name = attribute(nodeState, 'uname');
    if (id === undefined || name === undefined) continue;
    const node = draft.nodeById.get(id) ?? draft.nodeByName.get(name);
    if (node === undefined || node.isHistoryRead || !isSelected(node)) continue;
    if (node.kind !== 'cluster') {
      updateRemoteNode(draft, node);
      readRemoteNodeState(draft, node, nodeState);
    }
    node.isHistoryRead = true;
    applyNodeHistory(draft, node, nodeState);
    hasApplied = true;
  }
  return hasApplied;
}

function isStateKnown(draft: Draft, node: NodeDraft): boolean {
  const { connection } = node;
  if (isGuestNode(node)) return connection?.role === 'Started' && connection.launcher?.role === 'Started';
  if (node.kind !== 'cluster') {
    return connection !== undefined && (draft.options.shutdownLock || connection.role === 'Started');
  }
  return draft.options.fencingEnabled || draft.options.shutdownLock || node.online;
}
