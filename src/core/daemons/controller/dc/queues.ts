/**
 * A node queues its orders and applies its own limit of parallel actions (`node/order-queue.ts`). For the DC, a queued action
 * is running. The DC applies the limits that span nodes, and recalls the queued orders whenever it could not send them any more.
 * Invariant:
 *
 * 1. A joined node starts an action at once only if it involves two nodes: a migration, or an action on a remote node. The DC keeps such
 *    an action within the limits of its nodes. Any other one may exceed them by the places in the queue, which a batch limit sets to 0.
 */

import { withoutEntry } from '../../../base/map-edits.ts';
import { memoize } from '../../../base/memoize.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { readRemoteStates } from '../../../cib/remote-states.ts';
import { getBatchLimit, getNodeLimit, leaveRoom, UNKNOWN_LOAD } from '../../../cluster/load.ts';
import type { QueuedOrder } from '../../../messages/controller.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import { isMigration } from '../../../operation-history/operation-record.ts';
import { findBusyNodes, isProbe, nodeOf } from '../../../transition/actions.ts';
import {
  type ActiveTransition,
  getRunningActions,
  type Limits,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { getNodeWork } from '../../../transition/progress.ts';
import { findServingPeer } from '../node/connection-conditions.ts';
import type { ControllerState } from '../state.ts';
import { getDcState, hasJoined, send, type Turn, updateDcState } from '../turn.ts';
import { listCarriedAgents } from './carried-actions.ts';

/**
 * The places of monitors in the queues of the whole cluster; other actions have twice as many. The DC encodes so many orders in about
 * 0.1 s. Further ones follow the results.
 */
const MAX_QUEUED_ORDERS = 4096;

/** Whether the action waits in the queue of its node (invariant 1). */
export function isQueued({ dcState }: ControllerState, action: GraphAction): boolean {
  if (isMigration(action) || action.routerNode !== undefined) return false;
  return dcState?.joins.get(nodeName(action.node?.name ?? ''))?.phase === 'confirmed';
}

export function findBatchLimit({ dcState, view }: ControllerState, transition: ActiveTransition): number {
  const configured = Number(transition.graph.settings['batch-limit'] ?? 0);
  const levels = [...(dcState?.loads ?? [])].flatMap(([node, { level }]) =>
    view.peers.has(node) ? level : [],
  );
  const carried = listCarriedAgents(dcState, transition).length;
  return leaveRoom(getBatchLimit(configured, levels, view.peers.size), { carried, configured });
}

/** Returns a function that checks the limits of the action's nodes. */
export function createCapacityCheck(state: ControllerState, transition: ActiveTransition): Limits['hasRoom'] {
  const migrationLimit = Number(transition.graph.settings['migration-limit'] ?? -1);

  // A batch limit above 0 counts the running actions of the whole cluster, also the queued ones. Under such a limit, the queue
  // of a busy node would take the places of the other nodes.
  const hasBatchLimit = findBatchLimit(state, transition) > 0;
  const queueLength = hasBatchLimit ? 0 : Math.ceil(MAX_QUEUED_ORDERS / Math.max(1, state.view.peers.size));

  // The limit of a node leaves room beside its carried actions, so that a long action does not block all others.
  const carriedByNode = Map.groupBy(
    listCarriedAgents(state.dcState, transition).flatMap(findBusyNodes),
    node => node,
  );
  const findLimit = (node: NodeName) =>
    // A node reports its load and its limit during its join. Before that, the load is unknown.
    getNodeLimit(state.dcState?.loads.get(node) ?? UNKNOWN_LOAD, carriedByNode.get(node)?.length ?? 0);

  return (action, progress) => {
    // Probes and recurring monitors get half of the places, which leaves room for the starts that become due meanwhile.
    const queueFactor = action.operation === 'monitor' ? 1 : 2;
    const queuePlaces = isQueued(state, action) ? queueLength * queueFactor : 0;

    // A migration needs room on its source and on its target. A `migration-limit` below 1 is no limit.
    return findBusyNodes(action).every(node => {
      const { actions, migrations } = getNodeWork(progress, node);
      if (actions >= findLimit(node) + queuePlaces) return false;
      return migrationLimit <= 0 || !isMigration(action) || migrations < migrationLimit;
    });
  };
}

/** The peer that gets the order. While a connection moves, that is its present holder, and not the planned one. */
export const findRecipient = (state: ControllerState, action: GraphAction): NodeName | undefined =>
  findServingPeer(state, nodeName(action.node?.name ?? '')) ?? nodeOf(action);

/** Whether the result of a running action depends on this node, which may be lost by now. */
export const dependsOn = ({ cib }: ControllerState, action: GraphAction, node: NodeName): boolean =>
  nodeOf(action) === node ||
  (action.routerNode !== undefined && readRemoteStates(cib).get(action.node?.name ?? '')?.holder === node);

type QueuePlace = Omit<QueuedOrder, 'order'>;

/**
 * The place of each action in its node's queue, by its id. The ranks are the order in which the DC starts actions that are due, except
 * that the first start of a resource follows the probes of the others: all nodes wait for these. A result counts as awaited if more than a
 * monitor follows it. The result of a probe does not: a start waits for the probes on all nodes, which are equally busy.
 */
export const findQueuePlaces = memoize(
  ({ synapses, actions }: ActiveTransition['index']): ReadonlyMap<number, QueuePlace> => {
    const isProbeAt = (position: number) => isProbe(actions[position] as GraphAction);
    const awaited = new Set(
      synapses.flatMap(({ synapse, inputs }) =>
        synapse.actions.every(({ operation }) => operation === 'monitor') ? [] : inputs,
      ),
    );

    const places = new Map<number, QueuePlace>();
    for (const [place, { actions: positions, inputs }] of synapses.entries()) {
      for (const position of positions) {
        const { id, operation } = actions[position] as GraphAction;
        // A first start waits only for probes. A start without any input belongs to a resource that was probed earlier.
        const isFirstStart = operation === 'start' && inputs.length > 0 && inputs.every(isProbeAt);
        // Recurring monitors come last, too.
        const isLate = isFirstStart || (operation === 'monitor' && !isProbeAt(position));
        places.set(id, {
          rank: isLate ? synapses.length + place : place,
          isAwaited: awaited.has(position) && !isProbeAt(position),
        });
      }
    }
    return places;
  },
);

/** The scheduler waits only so long for the answer to a recall: that waits for writes, which can wait for a fencing, which needs the scheduler. */
const MAX_RECALL_TIME = seconds(1);

/** The orders that follow an abort, such as notifications, are not recalled. */
export function recordQueuedOrders(turn: Turn, node: NodeName): void {
  const { activeTransition, filledQueues } = turn.state.dcState ?? {};
  if (activeTransition?.abortPriority === 0)
    updateDcState(turn, { filledQueues: new Set(filledQueues).add(node) });
}

/** Recalls the queued orders after an abort, or when the CIB lacks the present state of the cluster (`ready` is false). */
export function recallQueuedOrders(turn: Turn, ready: boolean): void {
  const dcState = getDcState(turn);
  if (dcState.activeTransition === undefined || dcState.filledQueues.size === 0) return;
  if (ready && dcState.activeTransition.abortPriority === 0) return;

  const busyNodes = new Set(getRunningActions(dcState.activeTransition).map(nodeOf));
  const recalls = new Map(dcState.recalls);
  for (const node of dcState.filledQueues) {
    // An idle node has nothing to return. A node that has to join again returns its orders without a recall.
    if (!busyNodes.has(node) || !hasJoined(turn.state, node)) continue;

    recalls.set(node, addDuration(turn.env.now, MAX_RECALL_TIME));
    send(turn, node, { kind: 'lrm_recall' });
  }
  updateDcState(turn, { filledQueues: new Set(), recalls });
}

export const endRecall = (turn: Turn, node: NodeName): void =>
  updateDcState(turn, { recalls: withoutEntry(turn.state.dcState?.recalls ?? new Map(), node) });
