/** Conditions on remote nodes for the orders of the DC. */

import { memoize } from '../../../base/memoize.ts';
import { readRemoteStates } from '../../../cib/remote-states.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import {
  type ActiveTransition,
  getActionPhase,
  getRunningActions,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { Progress } from '../../../transition/progress.ts';
import type { ControllerState } from '../state.ts';
import { getServedNode } from './served-node.ts';

/** The peer that writes the history of a node: the node itself, or its holder. */
export function findServingPeer({ view, cib }: ControllerState, node: NodeName): NodeName | undefined {
  const peer = readRemoteStates(cib).get(node)?.holder ?? node;
  return view.peers.has(peer) ? peer : undefined;
}

/** A start replaces an open connection. */
export const endsConnection = (operation: string): boolean =>
  operation === 'stop' || operation === 'start' || operation === 'migrate_from';

/** Whether an operation that does not recur is running on the remote node. */
export function hasRunningOperation(state: ControllerState, name: NodeName): boolean {
  for (const { interval } of getServedNode(state, name).local.running.values())
    if (interval === 0) return true;
  return false;
}

/** Whether the order ends a connection, and so would make an operation on its node fail. */
export const isConnectionBusy = (state: ControllerState, { resource, operation }: ResourceOrder): boolean =>
  isConnectionAgent({ ...resource, standard: resource.class }) &&
  endsConnection(operation) &&
  hasRunningOperation(state, nodeName(resource.id));

/** The order was planned before the connection ended with the executor. Its failure would have the node fenced. */
export const isOutdatedHandover = (state: ControllerState, { resource, operation }: ResourceOrder): boolean =>
  operation === 'migrate_to' &&
  isConnectionAgent({ ...resource, standard: resource.class }) &&
  getServedNode(state, nodeName(resource.id)).connection === undefined;

/**
 * An action on a remote node waits until the node has a holder. It does not run during the `migrate_from` of the connection:
 * a daemon may refuse the orders of its holder once the next one has connected. If it was planned for the last holder, it then waits
 * for the next transition, which the change of the holder causes.
 */
export function waitsForConnection(state: ControllerState, action: GraphAction, progress: Progress): boolean {
  // The move of a connection waits for the running actions on its node.
  if (action.routerNode === undefined) {
    if (action.operation !== 'migrate_from') return false;
    return getRunningActions(progress).some(other => isMoveOf(action, other));
  }

  const hasHolder = findServingPeer(state, nodeName(action.node?.name ?? '')) !== undefined;
  if (!hasHolder) return true;

  const isMoving = listMoves(progress.index).some(
    move => isMoveOf(move, action) && getActionPhase(progress, move.id) === 'running',
  );
  if (isMoving) return true;

  // The connection has moved to another node than the action was planned for.
  return listEndedMoves(state).some(move => isMoveOf(move, action) && move.node?.name !== action.routerNode);
}

/** Whether `move` brings the connection to the remote node of the other action. */
const isMoveOf = (move: GraphAction, { routerNode, node }: GraphAction): boolean =>
  move.operation === 'migrate_from' && routerNode !== undefined && move.resource?.id === node?.name;

function listEndedMoves({ dcState }: ControllerState): readonly GraphAction[] {
  const transition = dcState?.activeTransition;
  if (transition === undefined) return [];
  return listMoves(transition.index).filter(({ id }) => getActionPhase(transition, id) === 'confirmed');
}

const listMoves = memoize(({ actions }: ActiveTransition['index']): readonly GraphAction[] =>
  actions.filter(({ operation }) => operation === 'migrate_from'),
);
