/** Starts the actions of a transition: sends each to its node or to the fencer, or executes it on the DC. */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import { isConfigured } from '../../../cib/resource-index.ts';
import {
  type ControllerMessage,
  MAX_QUEUE_TIME,
  MAX_RESULT_DELAY,
  type QueuedOrder,
  type ResourceOrder,
} from '../../../messages/controller.ts';
import { extendTimeout, findExecutorOptions } from '../../../model/executor-options.ts';
import { parseInterval } from '../../../model/interval.ts';
import { type NodeName, nodeId, nodeName, resourceId } from '../../../model/names.ts';
import { formatTransitionKey } from '../../../operation-history/transition-key.ts';
import { getActionAttribute } from '../../../transition/actions.ts';
import { returnActions } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { assertCurrentCib, assertDispatch } from '../assertions.ts';
import { isWaitingForFirstRun } from '../long-delay.ts';
import { xpathOfResource } from '../node/history.ts';
import { listPrecedingStops } from '../node/units-on-disks.ts';
import { sendHistoryRequest } from '../remote/routing.ts';
import {
  deleteClusterState,
  getDcState,
  getTransition,
  log,
  send,
  type Turn,
  updateDcState,
} from '../turn.ts';
import { findRunningAction } from './carried-actions.ts';
import { clearFailCounts } from './fail-counts.ts';
import { requestFencing } from './fencing.ts';
import { hasOpenStop } from './limits.ts';
import { endRecall, findQueuePlaces, findRecipient, isQueued, recordQueuedOrders } from './queues.ts';
import { completeAction } from './results.ts';
import { requestTransition } from './transition-requests.ts';

/** The timeout of an action without `CRM_meta_timeout`. */
const DEFAULT_TIMEOUT = 20_000;
const DEFAULT_CLUSTER_DELAY = 60_000;

interface Orders {
  readonly orders: ResourceOrder[];
  readonly queued: QueuedOrder[];
}

/** Sends the actions, which already count as running. All orders for a node share one message. */
export function dispatchActions(turn: Turn, actions: readonly GraphAction[]): void {
  if (actions.length === 0) return;
  const { index } = getTransition(turn);
  const messages = new Map<NodeName, Orders>();
  assertCurrentCib(turn.state);

  for (const action of actions) {
    assertDispatch(turn.state, action);

    // The scheduler repeats a monitor with a long `start-delay` until its first run. A second order would make the executor run it
    // at once.
    if (isWaitingForFirstRun(turn.state.cib, action)) {
      completeAction(turn, action.id, { failed: false });
      continue;
    }

    // Only the action of a resource becomes an order. The DC itself begins a fencing, a shutdown or a change of the history.
    const node = findRecipient(turn.state, action);
    const order = action.kind === 'rsc_op' ? createOrder(turn, action) : undefined;
    if (order === undefined || node === undefined) {
      // Such an action can send a message, which must not overtake the orders before it.
      sendOrders(turn, messages);
      dispatchOtherAction(turn, action);
      continue;
    }

    // The node queues all orders except migrations and those for remote nodes (`queues.ts`). A queued action gets more time,
    // because it may wait for its start and for the results of others.
    const place = isQueued(turn.state, action) ? findQueuePlaces(index).get(action.id) : undefined;
    const message = messages.get(node) ?? { orders: [], queued: [] };
    messages.set(node, message);
    if (place === undefined) message.orders.push(order);
    else message.queued.push({ order, ...place });
    setActionDeadline(turn, action, place === undefined ? 0 : MAX_QUEUE_TIME + MAX_RESULT_DELAY);
  }
  sendOrders(turn, messages);
}

function sendOrders(turn: Turn, messages: Map<NodeName, Orders>): void {
  for (const [node, { orders, queued }] of messages) {
    if (queued.length > 0) recordQueuedOrders(turn, node);
    send(turn, node, { kind: 'lrm_invoke_all', orders, queued });
  }
  messages.clear();
}

function dispatchOtherAction(turn: Turn, action: GraphAction): void {
  if (action.kind === 'rsc_op') {
    log(turn, 'err', `${action.operationKey} cannot run: the transition names no node or no resource for it`);
    completeAction(turn, action.id, { failed: true });
    return;
  }

  const isRunning = action.kind === 'crm_event' && startClusterAction(turn, action);
  if (!isRunning) completeAction(turn, action.id, { failed: false });
}

function createOrder(turn: Turn, action: GraphAction): ResourceOrder | undefined {
  const { node, resource } = action;
  if (node === undefined || resource === undefined) return undefined;
  return {
    transitionKey: transitionKeyOf(turn, action),
    operation: action.operation,
    operationKey: action.operationKey,
    node: { name: nodeName(node.name), id: nodeId(node.uuid) },
    resource,
    attributes: Object.fromEntries(action.attributes),
  };
}

type Returned = Extract<ControllerMessage, { readonly kind: 'lrm_returned' }>;

/** A node has returned queued orders that it has not started. Their actions are waiting again. */
export function handleReturnedOrders(turn: Turn, from: NodeName, returned: Returned): void {
  if (returned.isRecalled) endRecall(turn, from);
  const { dcState } = turn.state;
  const activeTransition = dcState?.activeTransition;
  if (dcState === undefined || activeTransition === undefined) return;

  const ids = returned.transitionKeys.flatMap(key => findRunningAction(dcState, key)?.id ?? []);
  updateDcState(turn, {
    activeTransition: returnActions(activeTransition, ids),
    actionDeadlines: ids.reduce(withoutEntry, dcState.actionDeadlines),
  });

  // The transition that has planned a carried action may have been aborted. Without a new plan, this one would send the action again.
  if (ids.some(id => dcState.carried.has(id)))
    requestTransition(turn, `${from} has returned carried actions`);
}

const transitionKeyOf = (turn: Turn, action: GraphAction): string =>
  formatTransitionKey({
    action: action.id,
    transition: getTransition(turn).graph.id,
    expectedExitStatus: Number(getActionAttribute(action, 'CRM_meta_op_target_rc') ?? 0),
    run: getDcState(turn).run,
  });

/** The result has to arrive within the timeouts of the action and its repetitions, `cluster-delay`, and the time in its node's queue. */
export function setActionDeadline(turn: Turn, action: GraphAction, queueTime = 0): void {
  const setting = getTransition(turn).graph.settings['cluster-delay'];
  const clusterDelay = parseInterval(setting ?? '') ?? DEFAULT_CLUSTER_DELAY;

  const timeout = extendTimeout(
    action.operation,
    Number(getActionAttribute(action, 'CRM_meta_timeout')) || DEFAULT_TIMEOUT,
    findExecutorOptions(turn.state.executorOptions.table, action.resource?.id ?? ''),
  );
  const startDelay = Number(getActionAttribute(action, 'CRM_meta_start_delay')) || 0;
  const precedingStops = listPrecedingStops(turn, action.operation, action.resource?.id ?? '');
  const stopTime = precedingStops.reduce((sum, { stopTimeout }) => sum + stopTimeout, 0);

  const start = addDuration(turn.env.now, milliseconds(queueTime));
  const deadline = addDuration(start, milliseconds(stopTime + timeout + startDelay + clusterDelay));
  updateDcState(turn, { actionDeadlines: withEntry(getDcState(turn).actionDeadlines, action.id, deadline) });
}

/** Starts an action that runs no agent of a resource. Returns whether it is still running. */
function startClusterAction(turn: Turn, action: GraphAction): boolean {
  const node = nodeName(action.node?.name ?? '');
  const resource = action.node && action.resource && resourceId(action.resource.id);

  switch (action.operation) {
    case 'stonith':
      requestFencing(turn, action);
      return true;

    case 'do_shutdown':
      // A node that has left needs no order.
      if (!turn.state.view.peers.has(node)) return false;

      // The order is sent when the CIB expects the node to be down. The action ends when the node has left the cluster.
      setActionDeadline(turn, action);
      updateDcState(turn, { shutdownOrders: withEntry(getDcState(turn).shutdownOrders, node, 'unsent') });
      return true;

    case 'clear_failcount':
      if (resource === undefined) return false;
      clearFailCounts(turn, { resource, node });

      // A deleted resource keeps the record of its failure, or it would count as running. Its whole history is deleted after the stop.
      if (hasOpenStop(getTransition(turn), action) && !isConfigured(turn.state.cib, resource)) return false;
      sendHistoryRequest(turn, node, { kind: 'clear_failcount', resource });
      return false;

    case 'lrm_delete': {
      if (resource === undefined) return false;

      // A peer would write its history again after a deletion in the CIB, so it deletes the resource itself and acknowledges that.
      // For other nodes the DC deletes it from the CIB, and the action ends at once.
      const transitionKey = transitionKeyOf(turn, action);
      const isSent = sendHistoryRequest(turn, node, { kind: 'lrm_delete', resource, transitionKey });
      if (isSent) setActionDeadline(turn, action);
      else deleteClusterState(turn, xpathOfResource(action.node?.uuid ?? '', resource));
      return isSent;
    }

    default:
      // Pacemaker has no others. An action of a later release must not block the rest of the transition.
      log(turn, 'warning', `skipping unknown cluster action ${action.operation}`);
      return false;
  }
}
