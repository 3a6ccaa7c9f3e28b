/**
 * The transition of the DC has every action that runs on a node, also those of an earlier DC. Invariant:
 *
 * 1. From its join on, the running actions of a node are those that it has reported. The DC adopts the ones that it did not
 *    have, and fails the others. For a node that has not joined, it adopts the pending records. Recurring operations, and
 *    those that no DC has ordered, are never adopted.
 *
 * An adoption aborts the transition, so the next one carries the action on and holds the dependent actions (`carried-actions.ts`).
 */

import type { ResourceOrder } from '../../../messages/controller.ts';
import type { NodeName } from '../../../model/names.ts';
import {
  isPending,
  type OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { NO_DC } from '../../../operation-history/transition-key.ts';
import { beginTransition, getRunningActions } from '../../../transition/active-transition.ts';
import { addRunningActions, findFreeId } from '../../../transition/continuation.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { idOf } from '../../../xml/element.ts';
import { listHistories, nodeStateOf, readAgent } from '../node/history.ts';
import { findMigrationsTo } from '../node/migration-protocol.ts';
import type { ControllerState } from '../state.ts';
import { getDcState, log, type Turn, updateDcState } from '../turn.ts';
import { findRunningAction } from './carried-actions.ts';
import { setActionDeadline } from './dispatch.ts';
import { listServedNodes } from './fail-counts.ts';
import { dependsOn } from './queues.ts';
import { completeAction } from './results.ts';
import { requestTransition } from './transition-requests.ts';

/**
 * The timeout of an action that is adopted from its record, in milliseconds.
 * A record has none. The executor enforces the real one.
 */
const RECORDED_TIMEOUT = '3600000';

/** `orders`: all that the node and its remote nodes carry out at its join. */
export function replaceRunningActions(turn: Turn, node: NodeName, orders: readonly ResourceOrder[]): void {
  const { dcState } = turn.state;
  const reported = new Set(orders.map(({ transitionKey }) => findRunningAction(dcState, transitionKey)));
  const running = dcState?.activeTransition ? getRunningActions(dcState.activeTransition) : [];

  // The result of an action that the node does not have would never arrive.
  for (const action of running) {
    if (action.kind !== 'rsc_op' || !dependsOn(turn.state, action, node) || reported.has(action)) continue;
    completeAction(turn, action.id, { failed: true });
    requestTransition(turn, `${node} has joined without ${action.operationKey}`);
  }

  adoptActions(turn, node, orders);
}

/** Adds the orders that the DC does not have to its transition, as running actions. The next transition then waits for them. */
export function adoptActions(turn: Turn, node: NodeName, orders: readonly ResourceOrder[]): void {
  const dcState = getDcState(turn);

  // Only an operation that does not recur has a key with `_0`. The first run of a monitor changes nothing, and may be hours away.
  // A probe that no DC has ordered (`NO_DC`) changes nothing either. The holder's own stop of a connection has such a key, too.
  const unknown = orders.filter(
    ({ transitionKey, operationKey }) =>
      operationKey.endsWith('_0') &&
      !transitionKey.endsWith(NO_DC) &&
      !findRunningAction(dcState, transitionKey),
  );
  if (unknown.length === 0) return;

  // Without a transition, the actions get an empty one with a number of its own.
  const lastTransition = dcState.lastTransition + (dcState.activeTransition === undefined ? 1 : 0);
  const transition =
    dcState.activeTransition ?? beginTransition({ id: lastTransition, settings: {}, synapses: [] });

  // The results will have the old keys, so `adopted` leads from these to the new ids.
  const firstId = findFreeId(transition.graph.synapses);
  const actions = unknown.map((order, index) => createAction(firstId + index, order, node));
  const adopted = new Map(dcState.adopted);
  for (const [index, { transitionKey }] of unknown.entries()) adopted.set(transitionKey, firstId + index);
  updateDcState(turn, { activeTransition: addRunningActions(transition, actions), lastTransition, adopted });
  for (const action of actions) setActionDeadline(turn, action);

  const names = unknown.map(({ operationKey }) => operationKey);
  log(turn, 'info', `still running on ${node}: ${names.join(', ')}`);
  requestTransition(turn, `${node} runs actions of an earlier transition`);
}

const createAction = (id: number, order: ResourceOrder, peer: NodeName): GraphAction => ({
  kind: 'rsc_op',
  id,
  operation: order.operation,
  operationKey: order.operationKey,
  node: { name: order.node.name, uuid: order.node.id },
  ...(order.node.name === peer ? {} : { routerNode: peer }),
  resource: order.resource,
  attributes: Object.entries(order.attributes),
});

/** The orders of the node and its remote nodes, according to their pending records. */
export function listRecordedOrders(state: ControllerState, peer: NodeName): readonly ResourceOrder[] {
  const { cib } = state;
  return listServedNodes(state, peer).flatMap(node => {
    const arrivals = [...findMigrationsTo(node.name, cib).values()];

    // Before its `migrate_from` is ordered, the target has a pending record with the key of `migrate_to`.
    // That record is no order. The order has a key of its own, and follows the end of `migrate_to`.
    const isOrdered = ({ operation, transitionKey }: OperationRecord, id: string) =>
      operation !== 'migrate_from' ||
      arrivals.some(to => to.resource === id && to.hasEnded && to.transitionKey !== transitionKey);

    return listHistories(nodeStateOf(cib, node.id)).flatMap(history => {
      const resource = { ...readAgent(history), id: idOf(history) ?? '' };
      return readOperationRecords(history)
        .filter(record => isPending(record) && isOrdered(record, resource.id))
        .map(record => createRecordedOrder(record, { node, resource }));
    });
  });
}

function createRecordedOrder(
  { transitionKey, operation = '', operationKey, migrationSource, migrationTarget }: OperationRecord,
  { node, resource }: Pick<ResourceOrder, 'node' | 'resource'>,
): ResourceOrder {
  const migrationNodes =
    migrationSource && migrationTarget
      ? { CRM_meta_migrate_source: migrationSource, CRM_meta_migrate_target: migrationTarget }
      : {};
  const attributes = { CRM_meta_timeout: RECORDED_TIMEOUT, ...migrationNodes };
  return { transitionKey, operation, operationKey, node, resource, attributes };
}
