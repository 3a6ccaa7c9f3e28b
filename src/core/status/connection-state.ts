/**
 * The state of a remote or guest node, from the fields that its holder writes: docs/internals/remote-connections.md. It is
 * known before any operation history is read, and outranks the records of the connection.
 */

import { readRemoteState } from '../cib/remote-states.ts';
import { attribute } from '../xml/element.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from './cluster-status.ts';

/**
 * - `held`: a working member carries out the actions of the node.
 * - `unheld`: services may run on the node, but no action can. The cluster connects again, or fences the node.
 * - `down`: the node was fenced, its connection was stopped, or it has never had one. Pacemaker does not write the fields,
 *   so in its status all nodes have this state, and only the records of the connection count.
 */
export type ConnectionState = 'held' | 'unheld' | 'down';

export function getConnectionState({ isConnectionExpected, holder }: NodeStatus): ConnectionState {
  if (!isConnectionExpected) return 'down';
  return holder?.online === true && !holder.unclean ? 'held' : 'unheld';
}

/** The node of a connection resource, unless that node is down. */
export function findConnectedNode(
  { nodeByName }: ClusterStatus,
  { id, flags }: ResourceStatus,
): NodeStatus | undefined {
  const node = flags.remoteConnection ? nodeByName.get(id) : undefined;
  return node !== undefined && getConnectionState(node) !== 'down' ? node : undefined;
}

/** Without fencing, the services of a node without a holder count as stopped. */
export function mayRunServices({ options }: ClusterStatus, node: NodeStatus): boolean {
  const state = getConnectionState(node);
  return node.online || state === 'held' || (state === 'unheld' && options.fencingEnabled);
}

/** The daemon has had its services stopped, and has exited. Its return is uncertain, so no service waits for the next connection. */
export const hasShutDown = ({ kind, nodeState, unclean, activeResources }: NodeStatus): boolean =>
  kind === 'remote' &&
  !unclean &&
  activeResources.length === 0 &&
  nodeState !== undefined &&
  readRemoteState(nodeState).hasShutDown;

/** The remote node was fenced, or its connection was stopped after its services, and it has had no connection since. */
export const isKnownToBeEmpty = ({ kind, nodeState, unclean, activeResources }: NodeStatus): boolean =>
  kind === 'remote' &&
  !unclean &&
  activeResources.length === 0 &&
  nodeState !== undefined &&
  attribute(nodeState, 'expected_up') === 'false';
