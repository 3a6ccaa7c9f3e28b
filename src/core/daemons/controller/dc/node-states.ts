/**
 * The DC writes the membership fields of each `node_state`: `in_ccm`, `crmd`, `join`, `expected` and `incarnation`. The
 * scheduler fences a node that is offline and expected to be a member. Invariants:
 *
 * 1. The fields follow the membership that the cluster layer reports. But while a `pacemakerd` may be starting, its node keeps
 *    its fields, unless the node was shut down. A new node gets some: without a `node_state`, the scheduler would fence it.
 * 2. A fenced or overdue node counts as offline until it joins, even while the cluster layer reports it as a member. So does a
 *    lost node that returns during its fencing: as a pending node, its old history would count against the recovered resources.
 * 3. The scheduler takes a lost node for stopped only after a fencing or an order to exit, and only while that node cannot have
 *    run services since. So a node that has never joined loses its `node_state`, and the attribute `shutdown` ends with the
 *    `pacemakerd` that has requested it. Without a majority, a node that is lost while it returns is expected again: it can
 *    have quorum, too.
 *
 * `in_ccm`: the host is a member of the cluster layer. `crmd`: its `pacemakerd` runs, so it is a peer. `join`: it has joined the DC.
 * `expected`: `member` while it may run services. A node that has rebooted unnoticed resets its own `join` (`../node/history-writes.ts`).
 */

import { instant } from '../../../base/time.ts';
import { listClusterNodes, listNodeStates, type NodeEntry } from '../../../cib/cluster-nodes.ts';
import {
  FENCING_ORIGIN,
  hasNeverJoined,
  isConfirmedManually,
  isReturning,
  MANUAL_ORIGIN,
} from '../../../cib/node-state.ts';
import { isRemoteNode } from '../../../cib/remote-nodes.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import { nodeId } from '../../../model/names.ts';
import { attribute, child, element, type XmlElement } from '../../../xml/element.ts';
import { nodeStateOf, xpathOfLrm, xpathOfNodeState } from '../node/history.ts';
import { deleteShutdownAttribute } from '../node/shutdown.ts';
import type { ControllerState } from '../state.ts';
import {
  deleteAttributes,
  deleteClusterState,
  epochSeconds,
  getCib,
  getDcState,
  hasJoined,
  log,
  type Turn,
  updateDcState,
  writeClusterState,
} from '../turn.ts';
import type { DcState } from './dc-state.ts';
import { deleteJoins, isBeingFenced, isOverdue, markOverdue } from './joins.ts';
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
  readonly 'crm-debug-origin'?: typeof MANUAL_ORIGIN | typeof FENCING_ORIGIN;
}

const OFFLINE = { in_ccm: 'false', crmd: 'offline', join: 'down' } as const;

/** Updates the `node_state` elements to the present membership and to the fencings. */
export function writeNodeStates(turn: Turn): void {
  endJoinsOfFencedMembers(turn);

  const { view, unrecordedFencings } = turn.state;
  const nodes = listNodes(turn.state, getCib(turn));
  writeFields(turn, nodes);

  // The services of a lost node that has never joined are unknown. Without a `node_state`, the scheduler fences it before it
  // starts a resource (invariant 3). `unrecordedFencings` has the fenced nodes whose record is being written: that must stay.
  for (const { id, name, nodeState } of nodes) {
    const isLost = !view.members.has(name) && !unrecordedFencings.has(name);
    if (isLost && nodeState && hasNeverJoined(nodeState)) deleteClusterState(turn, xpathOfNodeState(id));
  }

  for (const node of nodes) deleteAttributesIfDeparted(turn, node);

  // Nothing in the history of a fenced node is active any more.
  for (const { id, name, nodeState } of nodes)
    if (unrecordedFencings.has(name) && nodeState && child(nodeState, 'lrm'))
      deleteClusterState(turn, xpathOfLrm(id));

  writeRemoteStates(turn, getCib(turn));

  // The request of a `pacemakerd` that has ended would spare its node a fencing (invariant 3).
  for (const node of nodes)
    if (!view.peers.has(node.name)) deleteShutdownAttribute(turn, node, { kind: 'cluster-state' });
}

/** Only changes are written. */
function writeFields(turn: Turn, nodes: readonly Node[]): void {
  const updates: XmlElement[] = [];
  for (const node of nodes) {
    const { id, name, nodeState } = node;
    const fields = computeFields(turn, node);
    if (fields === undefined || hasFields(nodeState, fields)) continue;

    const { in_ccm, crmd, ...others } = fields;
    const origin = { 'crm-debug-origin': 'do_state_transition' };
    updates.push(element('node_state', { id, uname: name, in_ccm, crmd, ...origin, ...others }));

    const wasMember = ((nodeState && attribute(nodeState, 'in_ccm')) ?? 'false') !== 'false';
    if (wasMember && in_ccm === 'false') log(turn, 'info', `node ${name} has left the cluster`);
  }

  if (updates.length === 0) return;
  const input = element('status', {}, updates);
  writeClusterState(turn, { operation: 'modify', section: 'status', input, allowCreate: true });
}

/** The cluster layer notices the end of a fenced host only after its timeout. An unconfirmed join may be that of the next boot. */
function endJoinsOfFencedMembers(turn: Turn): void {
  for (const name of turn.state.unrecordedFencings.keys()) {
    if (turn.state.view.members.has(name) && !isOverdue(turn.state, name)) {
      markOverdue(turn, name);
      failActionsOn(turn, [name]);
    }
    if (hasJoined(turn.state, name)) deleteJoins(turn, [name]);
  }
}

interface Node extends NodeEntry {
  readonly nodeState: XmlElement | undefined;
}

/** All cluster nodes, without remote nodes: the members, and those in the configuration or the status. */
function listNodes({ view }: ControllerState, cib: XmlElement): readonly Node[] {
  const ids = new Map(view.members);
  for (const { id, name } of [...listClusterNodes(cib), ...listNodeStates(cib)])
    if (!ids.has(name) && !(id === nodeId(name) && isRemoteNode(cib, name))) ids.set(name, id);
  return [...ids].map(([name, id]) => ({ name, id, nodeState: nodeStateOf(cib, id) }));
}

/** The fields that a node must have now; `undefined` if it keeps the recorded ones. */
function computeFields(turn: Turn, node: Node): MembershipFields | undefined {
  const { name, nodeState } = node;
  const dcState = getDcState(turn);
  const { view, unrecordedFencings } = turn.state;
  const fencing = unrecordedFencings.get(name);

  // A fencing comes first: Corosync can still list the dead host as a member. A manual one is the word of an administrator that
  // the node is off. Its origin spares the node in `deleteOutdatedNodeStates`.
  if (fencing?.isManual) return { ...OFFLINE, expected: 'down', 'crm-debug-origin': MANUAL_ORIGIN };
  if (fencing !== undefined) return { ...OFFLINE, expected: 'down', 'crm-debug-origin': FENCING_ORIGIN };

  // A node that the DC shuts down is expected to be down before it gets the order, so that its exit causes no fencing.
  const expected = dcState.shutdownOrders.has(name) ? 'down' : undefined;
  if (!view.members.has(name)) return computeLostFields(turn.state, node, expected);

  // An overdue member counts as lost, so that the scheduler fences it (invariant 2).
  const isDown = (expected ?? (nodeState && attribute(nodeState, 'expected'))) === 'down';
  if (isOverdue(turn.state, name)) {
    // A node that is expected to be down runs nothing, and is not fenced again and again. It gets `in_ccm="false"`, because as a
    // pending node it would block all starts.
    return isDown ? { ...OFFLINE, expected } : { ...OFFLINE, in_ccm: 'true', expected: 'member' };
  }

  // A lost node that returns during its fencing stays lost (invariant 2). Unclean means offline but expected. A confirmed join
  // has replaced the old history, so that node counts as online.
  const isUnclean = hasFields(nodeState, { crmd: 'offline', expected: 'member' });
  if (isUnclean && isBeingFenced(dcState, name) && !hasJoined(turn.state, name)) return undefined;

  if (view.peers.has(name)) return computePeerFields(dcState, node);

  // This member has no `pacemakerd`. A restart of that must not get the node fenced (invariant 1).
  // So it keeps its fields for a grace period, unless it is known to be down, or has none: the attribute manager may have created
  // the `node_state`, without these fields.
  const recordedInCcm = nodeState && attribute(nodeState, 'in_ccm');
  const isInGracePeriod = (view.graceEnds.get(name) ?? turn.env.now) > turn.env.now;
  if (recordedInCcm !== undefined && isInGracePeriod && !isDown) return undefined;

  // The time of a new member starts its `node-pending-timeout`. Any other member keeps its value, so that the timeout is not renewed.
  const isNew = recordedInCcm === undefined || recordedInCcm === 'false';
  return { ...OFFLINE, in_ccm: isNew ? String(epochSeconds(turn)) : recordedInCcm, expected };
}

function computeLostFields(
  { view, configuredNodes }: ControllerState,
  { nodeState }: Node,
  expected: 'down' | undefined,
): MembershipFields | undefined {
  // Offline fields would declare a node as off that was never probed (invariant 3).
  if (nodeState === undefined || hasNeverJoined(nodeState)) return undefined;

  // The node may have quorum too, and start services: so it is fenced (invariant 3).
  const isRival =
    isReturning(nodeState) && view.quorate && !hasMajority(view.members.keys(), configuredNodes);
  return { ...OFFLINE, expected: expected ?? (isRival ? 'member' : undefined) };
}

function computePeerFields({ shutdownOrders, joins }: DcState, { name, nodeState }: Node): MembershipFields {
  const online = { in_ccm: 'true', crmd: 'online' } as const;
  const expected = shutdownOrders.has(name) ? 'down' : undefined;
  const { phase, incarnation } = joins.get(name) ?? {};
  if (phase === 'refused') return { ...online, join: 'banned', expected };
  if (phase === 'confirmed')
    return { ...online, join: 'member', expected: expected ?? 'member', incarnation };

  // A member stays one while it joins again, for example after an election.
  const isMember = nodeState !== undefined && attribute(nodeState, 'join') === 'member';
  return { ...online, join: isMember ? undefined : 'down', expected: undefined };
}

const hasFields = (nodeState: XmlElement | undefined, fields: Partial<MembershipFields>): boolean =>
  nodeState !== undefined &&
  Object.entries(fields).every(
    ([name, value]) => value === undefined || attribute(nodeState, name) === value,
  );

/** A quorum device can pass the quorum between two partitions without a common node. */
const mayHaveMissedQuorum = ({ view, configuredNodes }: ControllerState, cib: XmlElement): boolean =>
  view.quorate && attribute(cib, 'have-quorum') === '0' && !hasMajority(view.members.keys(), configuredNodes);

/**
 * A node can join a majority while this `pacemakerd` restarts. Only a node of that majority could report it, and one that is
 * known only from the saved status is about to count as lost.
 */
function mayHaveMissedJoin(turn: Turn, cib: XmlElement): boolean {
  const { view, configuredNodes, hasMetMajority } = turn.state;

  // Any two majorities share a node, so the agreement with one has brought every such join.
  if (hasMetMajority || hasMajority(view.peers, configuredNodes)) return false;

  const isSavedPeerLost = (node: Node): boolean => {
    const { name, nodeState } = node;
    if (nodeState === undefined || view.peers.has(name)) return false;

    // The saved status has neither the join nor the history of another node.
    const isFromSavedStatus =
      child(nodeState, 'lrm') === undefined &&
      hasFields(nodeState, { in_ccm: 'true', crmd: 'online', join: 'down', expected: 'member' });
    return isFromSavedStatus && computeFields(turn, node)?.crmd === 'offline';
  };
  return listNodes(turn.state, cib).some(isSavedPeerLost);
}

/**
 * Members whose `pacemakerd` is starting can complete a majority, which spares the stopped nodes a fencing. Further restarts do
 * not prolong the wait: it holds up the fencing of a lost node. Returns whether the wait lasts.
 */
function awaitMajority(turn: Turn): boolean {
  const { view, configuredNodes } = turn.state;
  if (!view.quorate || !hasMajority([...view.peers, ...view.graceEnds.keys()], configuredNodes)) return false;

  const until = getDcState(turn).majorityAwaitedUntil ?? instant(Math.max(...view.graceEnds.values()));
  updateDcState(turn, { majorityAwaitedUntil: until });
  return turn.env.now < until;
}

/**
 * After a missed quorum or a missed join, a node that this CIB has as stopped may run services. So it counts as never
 * seen, unless an administrator has confirmed that it is off, or this DC has fenced it since the missed join. Must run
 * before the CIB has the new quorum and the new node states. Returns whether those must wait.
 */
export function deleteOutdatedNodeStates(turn: Turn, cib: XmlElement): boolean {
  const { view } = turn.state;
  const hasMissedQuorum = mayHaveMissedQuorum(turn.state, cib);
  if (!hasMissedQuorum && !mayHaveMissedJoin(turn, cib)) return false;

  const stoppedNodes = listNodes(turn.state, cib).filter(({ name, nodeState }) => {
    if (view.members.has(name) || nodeState === undefined || isConfirmedManually(nodeState)) return false;

    // A missed join precedes each fencing by this DC. A missed quorum can follow one, and the node may have returned meanwhile.
    if (!hasMissedQuorum && getDcState(turn).fencedNodes.has(name)) return false;
    return attribute(nodeState, 'expected') === 'down';
  });
  if (stoppedNodes.length === 0) return false;

  if (awaitMajority(turn)) return true;
  for (const { id } of stoppedNodes) deleteClusterState(turn, xpathOfNodeState(id));
  return true;
}

/** The transient attributes of a node that has left are deleted in the CIB and in the attribute managers. */
function deleteAttributesIfDeparted(turn: Turn, { id, name, nodeState }: Node): void {
  const { view, unrecordedFencings } = turn.state;
  if (nodeState === undefined || child(nodeState, 'transient_attributes') === undefined) return;

  // A member keeps its attributes while its `pacemakerd` restarts.
  const hasShutDown = !view.peers.has(name) && attribute(nodeState, 'expected') === 'down';
  const hasDeparted = !view.members.has(name) || hasShutDown || unrecordedFencings.has(name);
  if (!hasDeparted) return;

  deleteAttributes(turn, name);
  deleteClusterState(turn, `${xpathOfNodeState(id)}/transient_attributes`);
}
