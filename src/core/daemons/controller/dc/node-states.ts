/**
 * The DC writes the membership fields of each `node_state`: `in_ccm`, `crmd`, `join`, `expected` and `incarnation`. The
 * scheduler fences a node that is offline and expected to be a member. Invariants:
 *
 * 1. The fields follow the membership that the cluster layer reports. Only changes are written.
 * 2. While a `pacemakerd` may be starting, its node keeps its fields, unless the node was shut down. A new node gets some:
 *    without a `node_state`, the scheduler would fence it.
 * 3. A lost node that has never joined has no `node_state`: the scheduler takes its resources for possibly active.
 * 4. A fenced or overdue node counts as offline until it joins, even while the cluster layer reports it as a member.
 * 5. Only a fencing or an order to exit makes a node expected to be down. The attribute `shutdown`, with which the scheduler
 *    would not fence the node, ends with the `pacemakerd` that has requested it.
 * 6. Without a majority, a node that is lost while it returns is expected again: it can have quorum, too.
 */

import { hasNeverJoined, isConfirmedManually, isReturning, MANUAL_ORIGIN } from '../../../cib/node-state.ts';
import { isRemoteNode } from '../../../cib/remote-nodes.ts';
import { REMOTE_FEATURE } from '../../../cib/remote-support.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import { type NodeId, type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import { hostNow } from '../../host-clock.ts';
import { nodeStateOf, xpathOfLrm } from '../node/history.ts';
import { deleteShutdownAttribute } from '../node/shutdown.ts';
import type { ControllerState, DcState } from '../state.ts';
import { log, type Turn, writeClusterState } from '../turn.ts';
import { deleteJoins, isOverdue, markOverdue } from './joins.ts';
import { writeRemoteStates } from './remote-states.ts';
import { failActionsOn } from './results.ts';

/** `undefined`: the field keeps its value. */
interface MembershipFields {
  /** `true`, `false`, or since when a member waits for its first `pacemakerd`, for `node-pending-timeout`. */
  readonly in_ccm: string;
  readonly crmd: 'online' | 'offline';
  readonly join: 'member' | 'down' | 'banned' | undefined;
  readonly expected: 'member' | 'down' | undefined;
  readonly incarnation?: string | undefined;
  /** See `cib/remote-support.ts`. */
  readonly features?: string | undefined;
  readonly 'crm-debug-origin'?: typeof MANUAL_ORIGIN;
}

const OFFLINE = { in_ccm: 'false', crmd: 'offline', join: 'down' } as const;

/** Returns whether anything had to be written. */
export function writeNodeStates(turn: Turn): boolean {
  endJoinsOfFencedMembers(turn);
  const { cib, dcState } = turn.state;
  if (cib === undefined || dcState === undefined) return false;
  const nodes = nodesOf(turn.state, cib);
  const updates: XmlElement[] = [];
  for (const { id, name } of nodes) {
    const nodeState = nodeStateOf(cib, id);
    const fields = computeFields(turn, dcState, name, nodeState);
    if (fields === undefined || hasFields(nodeState, fields)) continue;
    const { in_ccm, crmd, ...others } = fields;
    const origin = { 'crm-debug-origin': 'do_state_transition' };
    updates.push(element('node_state', { id, uname: name, in_ccm, crmd, ...origin, ...others }));
    if (in_ccm === 'false' && isRecordedAsMember(nodeState)) {
      log(turn, 'info', `node ${name} has left the cluster`);
    }
  }
  if (updates.length > 0) {
    const input = element('status', {}, updates);
    writeClusterState(turn, { operation: 'modify', section: 'status', input, allowCreate: true });
  }
  const deletions = [
    deleteUnjoinedNodes(turn, cib, nodes),
    deleteTransientAttributes(turn, cib, nodes),
    deleteFencedHistories(turn, cib, nodes),
    writeRemoteStates(turn, cib),
    ...nodes.map(
      node => !turn.state.view.peers.has(node.name) && deleteShutdownAttribute(turn, node, CLUSTER_STATE),
    ),
  ];
  return updates.length > 0 || deletions.includes(true);
}

const CLUSTER_STATE = { kind: 'cluster-state' } as const;

const isRecordedAsMember = (nodeState: XmlElement | undefined): boolean =>
  ((nodeState && attribute(nodeState, 'in_ccm')) ?? 'false') !== 'false';

/** The cluster layer notices the end of a fenced host only after its timeout. An unconfirmed join may be that of the next boot. */
function endJoinsOfFencedMembers(turn: Turn): void {
  for (const name of turn.state.unrecordedFencings.keys()) {
    if (turn.state.view.members.has(name) && !isOverdue(turn.state, name)) {
      markOverdue(turn, name);
      failActionsOn(turn, [name]);
    }
    if (turn.state.dcState?.joins.get(name)?.phase === 'confirmed') deleteJoins(turn, [name]);
  }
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
    if (id !== name || !isRemoteNode(cib, nodeName(name))) nodes.set(nodeName(name), nodeId(id));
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
  const { view, unrecordedFencings, configuredNodes } = turn.state;
  const fencing = unrecordedFencings.get(name);
  // A fencing comes first: Corosync can still list the dead host as a member.
  if (fencing !== undefined)
    return {
      ...OFFLINE,
      expected: 'down',
      ...(fencing.isManual ? { 'crm-debug-origin': MANUAL_ORIGIN } : {}),
    };
  const expected = dcState.shutdownOrders.has(name) ? 'down' : undefined;
  if (!view.members.has(name)) {
    // Offline fields would declare a node as off that was never probed (invariant 3).
    if (nodeState === undefined || hasNeverJoined(nodeState)) return undefined;
    // It may have quorum too, and start services: so it is fenced (invariant 6).
    const isRival =
      isReturning(nodeState) && view.quorate && !hasMajority(view.members.keys(), configuredNodes);
    return { ...OFFLINE, expected: expected ?? (isRival ? 'member' : undefined) };
  }
  const isDown = (expected ?? (nodeState && attribute(nodeState, 'expected'))) === 'down';
  if (isOverdue(turn.state, name)) {
    // A node that runs nothing is not fenced again and again. As a pending node, it would block all starts.
    return isDown ? { ...OFFLINE, expected } : { ...OFFLINE, in_ccm: 'true', expected: 'member' };
  }
  if (view.peers.has(name)) return computePeerFields(dcState, name, nodeState);
  const isInGracePeriod = (view.graceEnds.get(name) ?? turn.env.now) > turn.env.now;
  // The attribute manager may have created the `node_state`, without these fields.
  const recorded = nodeState && attribute(nodeState, 'in_ccm');
  // A restart of `pacemakerd` must not get the node fenced (invariant 2).
  if (recorded !== undefined && isInGracePeriod && !isDown) return undefined;
  const isNew = recorded === undefined || recorded === 'false';
  return { ...OFFLINE, in_ccm: isNew ? String(Math.floor(hostNow(turn.env) / 1000)) : recorded, expected };
}

function computePeerFields(
  { shutdownOrders, joins }: DcState,
  name: NodeName,
  nodeState: XmlElement | undefined,
): MembershipFields {
  const online = { in_ccm: 'true', crmd: 'online' } as const;
  const isShuttingDown = shutdownOrders.has(name);
  const { phase, incarnation } = joins.get(name) ?? {};
  switch (phase) {
    case 'confirmed':
      return {
        ...online,
        join: 'member',
        expected: isShuttingDown ? 'down' : 'member',
        incarnation,
        features: REMOTE_FEATURE,
      };
    case 'refused':
      return { ...online, join: 'banned', expected: isShuttingDown ? 'down' : undefined };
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

/** Deletes the `node_state` of nodes that left before they joined: the scheduler would read it as "known to be down". */
function deleteUnjoinedNodes(turn: Turn, cib: XmlElement, nodes: readonly Node[]): boolean {
  const { view, unrecordedFencings } = turn.state;
  const unjoinedNodes = nodes.filter(({ name, id }) => {
    if (view.members.has(name) || unrecordedFencings.has(name)) return false;
    const nodeState = nodeStateOf(cib, id);
    return nodeState !== undefined && hasNeverJoined(nodeState);
  });
  return deleteNodeStates(turn, unjoinedNodes);
}

/**
 * A quorum device can pass the quorum between two partitions without a common node. A node that this CIB has as stopped may
 * then run services in the other one, so it counts as never seen, unless an administrator has confirmed that it is
 * off. Must run before the CIB has the new quorum.
 */
export function deleteOutdatedNodeStates(turn: Turn, cib: XmlElement): boolean {
  const { view, configuredNodes } = turn.state;
  if (!view.quorate || attribute(cib, 'have-quorum') !== '0') return false;
  if (hasMajority(view.members.keys(), configuredNodes)) return false;
  const stoppedNodes = nodesOf(turn.state, cib).filter(({ name, id }) => {
    const nodeState = nodeStateOf(cib, id);
    if (view.members.has(name) || nodeState === undefined || isConfirmedManually(nodeState)) return false;
    return attribute(nodeState, 'expected') === 'down';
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
  const { view, unrecordedFencings } = turn.state;
  const departedNodes = nodes.filter(({ name, id }) => {
    const nodeState = nodeStateOf(cib, id);
    if (nodeState === undefined || child(nodeState, 'transient_attributes') === undefined) return false;
    const hasShutDown = !view.peers.has(name) && attribute(nodeState, 'expected') === 'down';
    return !view.members.has(name) || hasShutDown || unrecordedFencings.has(name);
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
function deleteFencedHistories(turn: Turn, cib: XmlElement, nodes: readonly Node[]): boolean {
  const fencedNodes = nodes.filter(
    ({ name, id }) => turn.state.unrecordedFencings.has(name) && child(nodeStateOf(cib, id) ?? cib, 'lrm'),
  );
  for (const { id } of fencedNodes) {
    writeClusterState(turn, { operation: 'delete', xpath: xpathOfLrm(id) });
  }
  return fencedNodes.length > 0;
}
