/**
 * A node that has announced it gets more orders than may run there at the same time, and queues the others
 * (`node/order-queue.ts`). For the DC, a queued action is running. Invariants:
 *
 * 1. A node gets no more than its share of `MAX_QUEUED_ORDERS`: further ones follow its results.
 * 2. No order is queued where a limit counts actions of several nodes: under a batch limit, on a node that takes part in a
 *    migration, or on one that serves a remote node. Nor where the DC has raised the limit for carried actions.
 * 3. The DC recalls the queued orders after an abort, and whenever it could not send them any more. A returned action is
 *    waiting again.
 */
import { memoize } from '../../../base/memoize.ts';
import { getActionLimit, getBatchLimit, type LoadReport } from '../../../cluster/load.ts';
import type { QueuedOrder } from '../../../messages/controller.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import {
  type ActiveTransition,
  getActionAttribute,
  isProbe,
  type Limits,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { ControllerState, DcState } from '../state.ts';
import { send, type Turn, updateDcState } from '../turn.ts';
import { leaveRoom, listCarriedAgents } from './carried-actions.ts';

/** In the whole cluster. The DC encodes so many in about 0.1 s. */
const MAX_QUEUED_ORDERS = 4096;

/** Nodes report their load before they join. */
const UNKNOWN_LOAD: LoadReport = { level: 'normal', actionLimit: 1 };

/** The limit that the node applies to its queue. */
const findOwnLimit = ({ dcState }: ControllerState, node: NodeName): number =>
  getActionLimit(dcState?.loads.get(node) ?? UNKNOWN_LOAD);

export function findActionLimit(
  state: ControllerState,
  activeTransition: ActiveTransition,
  node: NodeName,
): number {
  const { dcState } = state;
  const carried = listCarriedAgents(dcState, activeTransition).filter(action =>
    findBusyNodes(action).includes(node),
  );
  return leaveRoom(
    findOwnLimit(state, node),
    carried,
    (dcState?.loads.get(node) ?? UNKNOWN_LOAD).actionLimit,
  );
}

export function findBatchLimit(
  { dcState, view }: ControllerState,
  activeTransition: ActiveTransition,
): number {
  const configured = Number(activeTransition.graph.settings['batch-limit'] ?? 0);
  const levels = [...(dcState?.loads ?? [])].flatMap(([node, { level }]) =>
    view.peers.has(node) ? level : [],
  );
  const carried = listCarriedAgents(dcState, activeTransition);
  return leaveRoom(getBatchLimit(configured, levels, view.peers.size), carried, configured);
}

/** The nodes that may get more orders than their limit now. */
function findQueuingNodes(state: ControllerState, activeTransition: ActiveTransition): ReadonlySet<NodeName> {
  const { dcState } = state;
  if (dcState === undefined || activeTransition.abortPriority > 0) return new Set();
  if (findBatchLimit(state, activeTransition) > 0) return new Set();
  const excluded = findExcludedNodes(activeTransition.index);
  const canQueue = (node: NodeName): boolean =>
    dcState.loads.get(node)?.queuesOrders === true &&
    !excluded.has(node) &&
    dcState.queues.get(node) !== 'recalled' &&
    findActionLimit(state, activeTransition, node) === findOwnLimit(state, node);
  return new Set([...dcState.loads.keys()].filter(canQueue));
}

const findExcludedNodes = memoize(
  ({ actions }: ActiveTransition['index']): ReadonlySet<NodeName> =>
    new Set(
      actions.filter(action => isMigration(action) || action.routerNode !== undefined).flatMap(findBusyNodes),
    ),
);

/** Returns a function that checks the limits of the action's nodes. It requires that `running` only grows. */
export function createCapacityCheck(
  state: ControllerState,
  activeTransition: ActiveTransition,
): Limits['hasRoom'] {
  const migrationLimit = Number(activeTransition.graph.settings['migration-limit'] ?? -1);
  const queuingNodes = findQueuingNodes(state, activeTransition);
  const share = Math.ceil(MAX_QUEUED_ORDERS / Math.max(1, state.view.peers.size));
  const counts = new Map<NodeName, { actions: number; migrations: number; readonly limit: number }>();
  const countOn = (node: NodeName) => {
    const count = counts.get(node) ?? {
      actions: 0,
      migrations: 0,
      limit: findActionLimit(state, activeTransition, node),
    };
    counts.set(node, count);
    return count;
  };
  let counted = 0;
  return (action, running) => {
    for (; counted < running.length; counted += 1) {
      const other = running[counted] as GraphAction;
      for (const count of other.kind === 'rsc_op' ? findBusyNodes(other).map(countOn) : []) {
        count.actions += 1;
        count.migrations += Number(isMigration(other));
      }
    }
    return findBusyNodes(action).every(node => {
      const { actions, migrations, limit } = countOn(node);
      // Probes leave room for the starts that become due meanwhile.
      const queued = queuingNodes.has(node) ? share * (action.operation === 'monitor' ? 1 : 2) : 0;
      return (
        actions < limit + queued &&
        (migrationLimit <= 0 || !isMigration(action) || migrations < migrationLimit)
      );
    });
  };
}

/** The nodes that have work with the action: for a migration both. */
function findBusyNodes(action: GraphAction): readonly NodeName[] {
  if (isMigration(action) && action.routerNode === undefined) {
    const partners = ['CRM_meta_migrate_source', 'CRM_meta_migrate_target'].flatMap(
      name => getActionAttribute(action, name) ?? [],
    );
    if (partners.length > 0) return partners.map(nodeName);
  }
  const node = nodeOf(action);
  return node === undefined ? [] : [node];
}

const isMigration = ({ operation }: GraphAction): boolean =>
  operation === 'migrate_to' || operation === 'migrate_from';

/** The node that executes the action: for a resource on a remote node, the node with its connection. */
export const nodeOf = ({ node, routerNode }: GraphAction): NodeName | undefined => {
  const name = routerNode ?? node?.name;
  return name === undefined ? undefined : nodeName(name);
};

type QueuePlace = Omit<QueuedOrder, 'order'>;

/**
 * By action. The ranks are the order in which the DC starts actions that are due, except that the first start of a resource
 * follows the probes of the others: all nodes wait for these. A result counts as awaited if more than a monitor follows it.
 * That of a probe does not: a start waits for the probes on all nodes, which are equally busy.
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
        const isFirstStart = operation === 'start' && inputs.length > 0 && inputs.every(isProbeAt);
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

export function setQueueState(
  turn: Turn,
  node: NodeName,
  queueState: 'filled' | 'recalled' | undefined,
): void {
  const queues = new Map(turn.state.dcState?.queues);
  if (queueState === undefined) queues.delete(node);
  else queues.set(node, queueState);
  updateDcState(turn, { queues });
}

/** `ready`: the CIB has the present state of the cluster. */
export function recallQueuedOrders(turn: Turn, ready: boolean): void {
  const { dcState } = turn.state;
  if (dcState === undefined || dcState.queues.size === 0) return;
  const { activeTransition, queues, joins } = dcState;
  const queuingNodes =
    ready && activeTransition !== undefined ? findQueuingNodes(turn.state, activeTransition) : undefined;
  for (const [node, queueState] of queues) {
    // A node returns its orders at the end of its join.
    const isEmpty =
      joins.get(node)?.phase !== 'confirmed' || (queueState === 'filled' && activeTransition === undefined);
    if (isEmpty) setQueueState(turn, node, undefined);
    else if (queueState === 'filled' && queuingNodes?.has(node) !== true) {
      setQueueState(turn, node, 'recalled');
      send(turn, node, { kind: 'lrm_recall' });
    }
  }
}

/** Whether some of the running actions have not started, and will return. */
export const hasUnansweredRecall = ({ queues }: DcState): boolean =>
  [...queues.values()].includes('recalled');
