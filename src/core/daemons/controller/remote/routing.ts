/** Orders and requests for a remote node go to its holder. */
import type { ResourceOrder } from '../../../messages/controller.ts';
import type { NodeName } from '../../../model/names.ts';
import { findServingPeer } from '../node/connection-conditions.ts';
import { addHistoryRequest } from '../node/history-requests.ts';
import { onServedNode } from '../node/served-node.ts';
import { acceptOrder, createWaitingOrder } from '../node/waiting-orders.ts';
import type { HistoryRequest } from '../state.ts';
import { acknowledgeOrder, send, type Turn, updateLocal } from '../turn.ts';

/** Returns false if no peer serves the node. */
export function sendHistoryRequest(turn: Turn, node: NodeName, request: HistoryRequest): boolean {
  const peer = findServingPeer(turn.state, node);
  if (peer !== undefined) send(turn, peer, peer === node ? request : { ...request, node });
  return peer !== undefined;
}

export function routeHistoryRequest(turn: Turn, request: HistoryRequest): void {
  const { node } = request;
  if (node === undefined) {
    addHistoryRequest(turn, request);
    return;
  }

  if (findServingPeer(turn.state, node) === turn.env.node.name) {
    onServedNode(turn, node, inner => addHistoryRequest(inner, request));
    return;
  }

  // The holder has changed since the request was sent. Without a new one, the DC would wait for the timeout of its order.
  const isForwarded = sendHistoryRequest(turn, node, request);
  if (!isForwarded && request.kind === 'lrm_delete' && request.transitionKey !== undefined) {
    const reason = `no node has a connection to ${node}`;
    acknowledgeOrder(turn, request.transitionKey, { kind: 'lost', reason });
  }
}

/** An order for a remote node waits until this node is its holder. `holder.ts` rejects it if there is no connection. */
export function routeOrder(turn: Turn, order: ResourceOrder): void {
  const { name } = order.node;
  if (name === turn.env.node.name) acceptOrder(turn, order);
  else if (turn.state.local.executor === 'ready')
    onServedNode(turn, name, inner => acceptOrder(inner, order));
  else onServedNode(turn, name, inner => postponeOrder(inner, order));
}

/** Without an executor the action cannot begin, but the next holder would take its pending record for an interruption. */
function postponeOrder(turn: Turn, order: ResourceOrder): void {
  updateLocal(turn, {
    waitingOrders: [...turn.state.local.waitingOrders, createWaitingOrder(order, turn.env.now)],
  });
}
