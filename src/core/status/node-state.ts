import { parseInteger } from '../base/integer.ts';
import { isMarkedAsLeftOut } from '../cib/node-state.ts';
import { readRemoteState } from '../cib/remote-states.ts';
import { isTrue, parseBoolean } from '../model/boolean.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { NodeStatus } from './cluster-status.ts';
import { getConnectionState } from './connection-state.ts';
import { addRecheckTime, type Draft, getEpochSeconds, type NodeDraft } from './draft.ts';
import { fenceNode, isGuestNode } from './fencing.ts';
import { excludeNode, readNodeAttributes } from './nodes.ts';

/** When the node became a member, in seconds since 1970; 0 if it is none, and -1 if it has never been in the cluster. */
function getMemberTime(draft: Draft, state: XmlElement): number {
  const text = attribute(state, 'in_ccm');
  if (text === undefined) return -1;
  const flag = parseBoolean(text);
  if (flag !== undefined) return flag ? getEpochSeconds(draft) : 0;
  const time = parseInteger(text);
  return time === undefined || time < 0 ? -1 : time;
}

/** When the node's `pacemakerd` joined the process group; 0 if it is not in it. `crmd` can also be `online` or `offline`. */
function getPeerTime(state: XmlElement): number {
  const text = attribute(state, 'crmd')?.toLowerCase();
  if (text === undefined || text === 'offline') return 0;
  if (text === 'online') return 1;
  return Math.max(parseInteger(text) ?? 0, 0);
}

export const isShutdownRequested = ({ attributes }: Pick<NodeStatus, 'attributes'>): boolean =>
  (attributes.get('shutdown') ?? '0') !== '0';

/** Reads the `node_state` of a cluster node. For a remote node it reads only the fields of its connection. */
export function readNodeState(draft: Draft, nodeState: XmlElement): void {
  const id = attribute(nodeState, 'id');
  if (id === undefined) return;
  const node = draft.nodeById.get(id) ?? draft.nodeByName.get(attribute(nodeState, 'uname') ?? '');
  if (node === undefined) return;
  if (node.kind !== 'cluster') {
    const { isFenced, isExpectedUp, holder } = readRemoteState(nodeState);
    node.remoteFenced = isFenced;
    node.isConnectionExpected = isExpectedUp;
    node.holder = holder && draft.nodeByName.get(holder);
    return;
  }
  node.nodeState = nodeState;
  readNodeAttributes(draft, findTransientAttributes(nodeState), node, { overwrite: true });
  if (isTrue(node.attributes.get('standby'))) node.standby = true;
  if (isTrue(node.attributes.get('maintenance'))) node.maintenance = true;
  node.featureSet = node.attributes.get('#feature-set');
  node.unclean = false;
  node.seen = true;
  readOnlineState(draft, nodeState, node);
  if (!draft.quorate && node.online && draft.options.noQuorumPolicy === 'fence') {
    fenceNode(draft, node, 'cluster does not have quorum');
  }
}

const findTransientAttributes = (state: XmlElement): XmlElement | undefined =>
  state.children.find(child => child.name === 'transient_attributes');

function readOnlineState(draft: Draft, state: XmlElement, node: NodeDraft): void {
  node.shutdown = isShutdownRequested(node);
  if (!node.shutdown && attribute(state, 'expected')?.toLowerCase() === 'member') node.expectedUp = true;
  const isOnline = draft.options.fencingEnabled
    ? checkWithFencing(draft, state, node)
    : checkWithoutFencing(draft, state, node);
  if (isOnline) node.online = true;
  if (!isOnline || node.shutdown) excludeNode(draft, node);
}

/** Returns whether the node is online. */
function checkWithoutFencing(draft: Draft, state: XmlElement, node: NodeDraft): boolean {
  if (getMemberTime(draft, state) <= 0) return false;
  if (getPeerTime(state) > 0) return attribute(state, 'join')?.toLowerCase() === 'member';
  if (node.expectedUp) fenceNode(draft, node, 'peer is unexpectedly down');
  return false;
}

/** Returns whether the node is online, and marks the node for fencing if its state requires that. */
function checkWithFencing(draft: Draft, state: XmlElement, node: NodeDraft): boolean {
  const memberTime = getMemberTime(draft, state);
  const peerTime = getPeerTime(state);
  // An offline node with this request has left cleanly. A resource that is still active there gets it fenced: see `addStop`.
  if (node.shutdown) return peerTime > 0;
  if (memberTime < 0) {
    // It may run services in another partition.
    fenceNode(draft, node, 'peer has not been seen by the cluster');
    return false;
  }
  const join = attribute(state, 'join');
  if (join === 'banned') {
    // The DC has refused its join, so no action can stop its services.
    fenceNode(draft, node, 'peer failed Pacemaker membership criteria');
  } else if (isFencingRequested(node)) {
    // The request has been carried out, or the node is off already.
    if (memberTime <= 0 && peerTime <= 0 && join === 'down') return false;
    fenceNode(draft, node, 'fencing was requested');
  } else if ((attribute(state, 'expected') ?? 'down') === 'down') {
    // It was fenced, has left cleanly, or is new: the cluster has started nothing there since.
    checkJoiningNode(draft, node, { memberTime, peerTime });
  } else if (memberTime <= 0) {
    // It may be alive behind a broken network, and fence this node. The delay decides which side survives.
    fenceNode(draft, node, 'peer is no longer part of the cluster', { delay: true });
  } else if (peerTime <= 0) {
    // Its host runs, and so may its services, but nothing there can stop them.
    fenceNode(draft, node, 'peer process is no longer available');
  } else if (join === 'pending' || join === 'down') {
    // It is joining, as after an election. Its history may be outdated until then.
    node.standby = true;
    node.pending = true;
  } else if (join !== 'member') {
    fenceNode(draft, node, 'peer was in an unknown state');
  }

  // A node that must be fenced again keeps its state, so that the fencing is planned as always.
  if (isMarkedAsLeftOut(state) && !node.unclean) {
    // Without `online` it gets no probe that a start would wait for. The reports of this input show it as pending.
    node.pending = true;
    return false;
  }
  return memberTime > 0;
}

/** Judges a node that is not expected to be a member. It can be joining. */
function checkJoiningNode(
  draft: Draft,
  node: NodeDraft,
  { memberTime, peerTime }: { readonly memberTime: number; readonly peerTime: number },
): void {
  if (hasJoinTimedOut(draft, memberTime, peerTime)) {
    fenceNode(draft, node, 'peer pending timed out on joining the process group');
  } else if (memberTime > 0 || peerTime > 0) {
    node.standby = true;
    node.pending = true;
  }
}

function hasJoinTimedOut(draft: Draft, memberTime: number, peerTime: number): boolean {
  const timeout = Math.round(draft.options.nodePendingTimeout / 1000);
  if (timeout === 0 || memberTime <= 0 || peerTime > 0) return false;
  if (getEpochSeconds(draft) >= memberTime + timeout) return true;
  addRecheckTime(draft, memberTime + timeout);
  return false;
}

function isFencingRequested(node: NodeDraft): boolean {
  const text = node.attributes.get('terminate');
  return parseBoolean(text) ?? (parseInteger(text) ?? 0) > 0;
}

/** Sets the state of a remote or guest node, which follows from that of its connection. */
export function updateRemoteNode(draft: Draft, node: NodeDraft): void {
  const { connection } = node;
  if (connection === undefined) {
    node.online = false;
    return;
  }
  const { launcher } = connection;
  const host =
    launcher !== undefined && connection.activeOn.length === 1 ? connection.activeOn[0] : undefined;
  if (connection.role === 'Started') node.online = true;
  if (connection.role === 'Started' && connection.nextRole === 'Stopped') node.shutdown = true;
  if (launcher?.flags.failed === true) {
    // The recovery of the machine or container fences the guest, and ends all its services.
    node.online = false;
    node.remoteReset = true;
  } else if (connection.flags.failed) {
    node.online = false;
  } else if (awaitsReconnection(draft, node)) {
    node.online = true;
  } else if (connection.role === 'Stopped' || launcher?.role === 'Stopped') {
    // A clean stop has ended the services first, so no fencing is needed.
    node.online = false;
    node.remoteReset = false;
  } else if (host !== undefined && !host.online && host.unclean) {
    // The fencing of the host ends the guest, too.
    node.online = false;
    node.remoteReset = true;
  }
}

/** A guest whose connection has ended with the holder's executor. Nothing has failed, so its machine continues. */
export function awaitsReconnection({ failures, lostGuests }: Draft, node: NodeDraft): boolean {
  const { connection, name } = node;
  const hosts = connection?.launcher?.activeOn ?? [];
  if (hosts.length === 0 || connection?.role !== 'Stopped' || !connection.flags.managed) return false;
  return (
    getConnectionState(node) === 'unheld' &&
    !lostGuests.includes(name) &&
    hosts.every(
      host =>
        host.online &&
        !host.unclean &&
        !failures.some(failure => failure.resource === name && failure.node === host),
    )
  );
}

/** Reads the `node_state` of a remote or guest node. */
export function readRemoteNodeState(draft: Draft, node: NodeDraft, nodeState: XmlElement): void {
  node.nodeState = nodeState;
  node.remoteMaintenance = (parseInteger(attribute(nodeState, 'node_in_maintenance')) ?? 0) > 0;
  if (!node.remoteReset) {
    node.unclean = false;
    node.seen = true;
  }
  readNodeAttributes(draft, findTransientAttributes(nodeState), node, { overwrite: true });
  if (isShutdownRequested(node)) node.shutdown = true;
  if (isTrue(node.attributes.get('standby'))) node.standby = true;
  if (isTrue(node.attributes.get('maintenance')) || node.connection?.flags.managed === false) {
    node.maintenance = true;
  }
  const discovery = node.attributes.get('resource-discovery-enabled');
  if (discovery !== undefined && !isTrue(discovery) && (isGuestNode(node) || draft.options.fencingEnabled)) {
    node.probesAllowed = false;
  }
  if (hasLostConnection(draft, node)) {
    node.seen = false;
    fenceNode(
      draft,
      node,
      'its connection ended without a stop (fencing will be revoked if remote connection can be re-established)',
    );
  }
}

/** The history of such a node can lack active resources: it is deleted before they are probed. */
function hasLostConnection(draft: Draft, node: NodeDraft): boolean {
  const { kind, online, maintenance, connection } = node;
  if (kind !== 'remote' || online || maintenance || !draft.options.fencingEnabled) return false;
  return (
    getConnectionState(node) === 'unheld' && node.holder === undefined && connection?.flags.failed === false
  );
}

/**
 * For the scheduler a remote node is online as soon as the start of its connection is pending, so that its services are
 * ordered after that start. But the host may be off.
 */
export function isShownOnline({ online, connection, holder }: NodeStatus): boolean {
  const host = connection?.flags.startPending === true ? connection.pendingNode?.nodeState : undefined;
  // Only a host with this field records itself as the holder.
  return (
    online && (host === undefined || holder !== undefined || attribute(host, 'incarnation') === undefined)
  );
}
