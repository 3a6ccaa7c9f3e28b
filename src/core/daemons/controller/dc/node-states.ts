/**
 * The DC writes the membership fields of each `node_state`: `in_ccm`, `crmd`, `join` and `expected`. Invariants:
 *
 * 1. The fields follow the membership that the cluster layer reports. Only changes are written.
 * 2. While a `pacemakerd` may be starting, its node keeps its fields, unless the node was shut down. A new node gets some:
 *    without a `node_state`, the scheduler would fence it.
 * 3. A lost node that has never joined has no `node_state`: the scheduler takes its resources for possibly active.
 * 4. A fenced node counts as offline, even while the cluster layer still reports it as a member.
 */
import { sectionOf } from '../../../cib/sections.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import { type NodeId, type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import { nodeStateOf, xpathOfLrm } from '../node/history.ts';
import type { ControllerState, DcState } from '../state.ts';
import { log, type Turn, updateDcState, writeClusterState } from '../turn.ts';

/** `undefined`: the field keeps its value. */
interface MembershipFields {
  readonly in_ccm: 'true' | 'false';
  readonly crmd: 'online' | 'offline';
  readonly join: 'member' | 'down' | 'banned' | undefined;
  readonly expected: 'member' | 'down' | undefined;
}

const OFFLINE = { in_ccm: 'false', crmd: 'offline', join: 'down' } as const;

/** Returns whether anything had to be written. */
export function writeNodeStates(turn: Turn): boolean {
  const { cib, dcState } = turn.state;
  if (cib === undefined || dcState === undefined) return false;
  const nodes = nodesOf(turn.state, cib);
  const updates: XmlElement[] = [];
  for (const { id, name } of nodes) {
    const nodeState = nodeStateOf(cib, id);
    const fields = computeFields(turn, dcState, name, nodeState);
    if (fields === undefined || hasFields(nodeState, fields)) continue;
    const { in_ccm, crmd, join, expected } = fields;
    const origin = { 'crm-debug-origin': 'do_state_transition' };
    updates.push(element('node_state', { id, uname: name, in_ccm, crmd, ...origin, join, expected }));
    if (in_ccm === 'false' && nodeState !== undefined && attribute(nodeState, 'in_ccm') === 'true') {
      log(turn, 'notice', `node ${name} has left the cluster`);
    }
  }
  if (updates.length > 0) {
    const input = element('status', {}, updates);
    writeClusterState(turn, { operation: 'modify', section: 'status', input, allowCreate: true });
  }
  const deletions = [
    deleteUnjoinedNodes(turn, cib, nodes),
    deleteTransientAttributes(turn, cib, nodes),
    deleteFencedHistories(turn, dcState, nodes),
  ];
  return updates.length > 0 || deletions.includes(true);
}

interface Node {
  readonly id: NodeId;
  readonly name: NodeName;
}

/** All cluster nodes, without remote nodes: the members, and those in the configuration or the status. */
function nodesOf({ view }: ControllerState, cib: XmlElement): readonly Node[] {
  const nodes = new Map<NodeName, NodeId>(view.members);
  const addNode = (node: XmlElement) => {
    const [id, name] = [attribute(node, 'id'), attribute(node, 'uname')];
    if (id === undefined || name === undefined || nodes.has(nodeName(name))) return;
    nodes.set(nodeName(name), nodeId(id));
  };
  for (const node of childrenNamed(sectionOf(cib, 'nodes') ?? element('nodes'), 'node')) {
    const type = attribute(node, 'type');
    if (type === undefined || type === 'member' || type === 'normal') addNode(node);
  }
  for (const nodeState of childrenNamed(sectionOf(cib, 'status') ?? element('status'), 'node_state')) {
    if (attribute(nodeState, 'remote_node') === undefined) addNode(nodeState);
  }
  return [...nodes].map(([name, id]) => ({ name, id }));
}

function computeFields(
  turn: Turn,
  dcState: DcState,
  name: NodeName,
  nodeState: XmlElement | undefined,
): MembershipFields | undefined {
  const { view } = turn.state;
  const expected = dcState.shutdownOrders.has(name) ? 'down' : undefined;
  if (dcState.fencedMembers.has(name)) return { ...OFFLINE, expected: 'down' };
  if (!view.members.has(name)) {
    if (dcState.nodesToWipe.has(name)) return { ...OFFLINE, expected: 'down' };
    return nodeState === undefined || hasNeverJoined(nodeState) ? undefined : { ...OFFLINE, expected };
  }
  if (view.peers.has(name)) return computePeerFields(dcState, name, nodeState);
  const wasDown = nodeState !== undefined && attribute(nodeState, 'expected') === 'down';
  // A fenced node can be a member again before the fence agent has ended.
  if (expected === 'down' || wasDown || dcState.nodesToWipe.has(name)) {
    return { ...OFFLINE, in_ccm: 'true', expected: 'down' };
  }
  const isInGracePeriod = (view.graceEnds.get(name) ?? turn.env.now) > turn.env.now;
  // The attribute manager may have created the `node_state`, without these fields.
  const hasMembership = nodeState !== undefined && attribute(nodeState, 'in_ccm') !== undefined;
  if (hasMembership && isInGracePeriod) return undefined;
  return { ...OFFLINE, in_ccm: 'true', expected };
}

function computePeerFields(
  { shutdownOrders, joins }: DcState,
  name: NodeName,
  nodeState: XmlElement | undefined,
): MembershipFields {
  const online = { in_ccm: 'true', crmd: 'online' } as const;
  const isShuttingDown = shutdownOrders.has(name);
  switch (joins.get(name)?.phase) {
    case 'confirmed':
      return { ...online, join: 'member', expected: isShuttingDown ? 'down' : 'member' };
    case 'refused':
      return { ...online, join: 'banned', expected: isShuttingDown ? 'down' : undefined };
    case 'timed-out':
      return { ...online, join: 'down', expected: isShuttingDown ? 'down' : undefined };
    default: {
      const isMember = nodeState !== undefined && attribute(nodeState, 'join') === 'member';
      return { ...online, join: isMember ? undefined : 'down', expected: undefined };
    }
  }
}

const hasFields = (nodeState: XmlElement | undefined, fields: MembershipFields): boolean =>
  nodeState !== undefined &&
  Object.entries(fields).every(
    ([name, value]) => value === undefined || attribute(nodeState, name) === value,
  );

const hasNeverJoined = (nodeState: XmlElement): boolean => attribute(nodeState, 'expected') === undefined;

/** Deletes the `node_state` of nodes that left before they joined: the scheduler would read it as "known to be down". */
function deleteUnjoinedNodes(turn: Turn, cib: XmlElement, nodes: readonly Node[]): boolean {
  const { view, dcState } = turn.state;
  const unjoinedNodes = nodes.filter(({ name, id }) => {
    if (view.members.has(name) || dcState?.nodesToWipe.has(name)) return false;
    const nodeState = nodeStateOf(cib, id);
    return nodeState !== undefined && hasNeverJoined(nodeState);
  });
  return deleteNodeStates(turn, unjoinedNodes);
}

/**
 * A quorum device can pass the quorum between two partitions without a common node. A node that this CIB has as stopped may
 * then run services in the other one, so it counts as never seen. Must run before the CIB has the new quorum.
 */
export function deleteOutdatedNodeStates(turn: Turn, cib: XmlElement): boolean {
  const { view, configuredNodes } = turn.state;
  if (!view.quorate || attribute(cib, 'have-quorum') !== '0') return false;
  if (hasMajority(view.members.keys(), configuredNodes)) return false;
  const stoppedNodes = nodesOf(turn.state, cib).filter(({ name, id }) => {
    const nodeState = nodeStateOf(cib, id);
    return !view.members.has(name) && nodeState !== undefined && attribute(nodeState, 'expected') === 'down';
  });
  return deleteNodeStates(turn, stoppedNodes);
}

function deleteNodeStates(turn: Turn, nodes: readonly Node[]): boolean {
  for (const { id } of nodes) {
    writeClusterState(turn, { operation: 'delete', xpath: `/cib/status/node_state[@id=${quoteXPath(id)}]` });
  }
  return nodes.length > 0;
}

/** Deletes the transient attributes of nodes that have left, in the CIB and in the attribute managers. */
function deleteTransientAttributes(turn: Turn, cib: XmlElement, nodes: readonly Node[]): boolean {
  const { view, dcState } = turn.state;
  const departedNodes = nodes.filter(({ name, id }) => {
    const nodeState = nodeStateOf(cib, id);
    if (nodeState === undefined || child(nodeState, 'transient_attributes') === undefined) return false;
    const hasShutDown = !view.peers.has(name) && attribute(nodeState, 'expected') === 'down';
    return !view.members.has(name) || hasShutDown || dcState?.fencedMembers.has(name) === true;
  });
  for (const { id, name } of departedNodes) {
    const body = { kind: 'clear-node', node: name, reason: 'departed' } as const;
    turn.effects.push({ kind: 'send-to-attributes', body });
    const xpath = `/cib/status/node_state[@id=${quoteXPath(id)}]/transient_attributes`;
    writeClusterState(turn, { operation: 'delete', xpath });
  }
  return departedNodes.length > 0;
}

/** Deletes the histories of fenced nodes: nothing in them is active any more. */
function deleteFencedHistories(turn: Turn, { nodesToWipe }: DcState, nodes: readonly Node[]): boolean {
  if (nodesToWipe.size === 0) return false;
  updateDcState(turn, { nodesToWipe: new Set() });
  const fencedNodes = nodes.filter(({ name }) => nodesToWipe.has(name));
  for (const { id } of fencedNodes) {
    writeClusterState(turn, { operation: 'delete', xpath: xpathOfLrm(id) });
  }
  return fencedNodes.length > 0;
}
