/** Starts the actions of a transition: sends each to its node or to the fencer, or executes it on the DC. */

import { withEntry } from '../../../base/map-edits.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import { formatTransitionKey } from '../../../history/transition-key.ts';
import { nodeId, nodeName, resourceId } from '../../../model/names.ts';
import { getActionAttribute } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { xpathOfResource } from '../node/history.ts';
import { findServingPeer } from '../remote/conditions.ts';
import { sendHistoryRequest } from '../remote/routing.ts';
import { log, send, type Turn, updateDcState, writeClusterState } from '../turn.ts';
import { clearFailCounts } from './fail-counts.ts';
import { requestFencing } from './fencing.ts';
import { applyPseudoAction } from './remote-states.ts';
import { completeAction } from './results.ts';

/** For actions without `CRM_meta_timeout`. */
const DEFAULT_TIMEOUT = 20_000;
const DEFAULT_CLUSTER_DELAY = 60_000;

export function dispatchAction(turn: Turn, action: GraphAction): void {
  switch (action.kind) {
    case 'rsc_op':
      sendResourceOrder(turn, action);
      return;
    case 'crm_event':
      dispatchClusterAction(turn, action);
      return;
    case 'pseudo_event':
      applyPseudoAction(turn, action);
      completeAction(turn, action.id, { failed: false });
  }
}

function sendResourceOrder(turn: Turn, action: GraphAction): void {
  const transitionKey = transitionKeyOf(turn, action);
  const { node, resource } = action;
  if (transitionKey === undefined || node === undefined || resource === undefined) {
    log(turn, 'err', `${action.operationKey} cannot run: the transition names no node or no resource for it`);
    completeAction(turn, action.id, { failed: true });
    return;
  }
  setActionDeadline(turn, action);
  // While a connection moves, the order goes to the node that is the holder now.
  send(turn, findServingPeer(turn.state, nodeName(node.name)) ?? nodeName(action.routerNode ?? node.name), {
    kind: 'lrm_invoke',
    order: {
      transitionKey,
      operation: action.operation,
      operationKey: action.operationKey,
      node: { name: nodeName(node.name), id: nodeId(node.uuid) },
      resource,
      attributes: Object.fromEntries(action.attributes),
    },
  });
}

function transitionKeyOf(turn: Turn, action: GraphAction): string | undefined {
  const { dcState } = turn.state;
  if (dcState?.activeTransition === undefined) return undefined;
  return formatTransitionKey({
    action: action.id,
    transition: dcState.activeTransition.graph.id,
    expectedExitStatus: Number(getActionAttribute(action, 'CRM_meta_op_target_rc') ?? 0),
    run: dcState.run,
  });
}

/** The result has to arrive within the action's timeout plus `cluster-delay`. */
function setActionDeadline(turn: Turn, action: GraphAction): void {
  const { dcState } = turn.state;
  const setting = /^(\d+)(ms)?/.exec(dcState?.activeTransition?.graph.settings['cluster-delay'] ?? '');
  const clusterDelay =
    setting === null ? DEFAULT_CLUSTER_DELAY : Number(setting[1]) * (setting[2] === 'ms' ? 1 : 1000);
  const timeout = Number(getActionAttribute(action, 'CRM_meta_timeout') ?? DEFAULT_TIMEOUT);
  const startDelay = Number(getActionAttribute(action, 'CRM_meta_start_delay') ?? 0);
  const deadline = addDuration(turn.env.now, milliseconds(timeout + startDelay + clusterDelay));
  updateDcState(turn, {
    actionDeadlines: withEntry(dcState?.actionDeadlines ?? new Map(), action.id, deadline),
  });
}

function dispatchClusterAction(turn: Turn, action: GraphAction): void {
  switch (action.operation) {
    case 'stonith':
      requestFencing(turn, action);
      return;
    case 'do_shutdown':
      orderShutdown(turn, action);
      return;
    case 'clear_failcount':
      clearFailCount(turn, action);
      return;
    case 'lrm_delete':
      deleteHistory(turn, action);
      return;
    default:
      // Pacemaker has no others. An action of a later release must not block the rest of the transition.
      log(turn, 'warning', `skipping unknown cluster action ${action.operation}`);
      completeAction(turn, action.id, { failed: false });
  }
}

/** The action ends when the node has left the cluster. */
function orderShutdown(turn: Turn, action: GraphAction): void {
  const node = nodeName(action.node?.name ?? '');
  if (!turn.state.view.peers.has(node)) {
    completeAction(turn, action.id, { failed: false });
    return;
  }
  setActionDeadline(turn, action);
  updateDcState(turn, { shutdownOrders: new Map(turn.state.dcState?.shutdownOrders).set(node, 'unsent') });
}

function clearFailCount(turn: Turn, action: GraphAction): void {
  const resource = action.resource?.id;
  const node = action.node === undefined ? undefined : nodeName(action.node.name);
  if (resource !== undefined && node !== undefined) {
    clearFailCounts(turn, { resource, node });
    sendHistoryRequest(turn, node, { kind: 'clear_failcount', resource: resourceId(resource) });
  }
  completeAction(turn, action.id, { failed: false });
}

/** A peer deletes the resource from its own history; for other nodes the DC deletes it from the CIB. */
function deleteHistory(turn: Turn, action: GraphAction): void {
  const resource = action.resource?.id;
  const transitionKey = transitionKeyOf(turn, action);
  if (resource === undefined || action.node === undefined || transitionKey === undefined) {
    completeAction(turn, action.id, { failed: false });
    return;
  }
  const node = nodeName(action.node.name);
  if (sendHistoryRequest(turn, node, { kind: 'lrm_delete', resource: resourceId(resource), transitionKey })) {
    setActionDeadline(turn, action);
    return;
  }
  writeClusterState(turn, { operation: 'delete', xpath: xpathOfResource(action.node.uuid, resource) });
  completeAction(turn, action.id, { failed: false });
}
