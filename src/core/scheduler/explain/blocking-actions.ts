/** The running operations that hold a resource back without an ordering: see `transition/held-actions.ts`. */
import { memoize } from '../../base/memoize.ts';
import { sectionOf } from '../../cib/sections.ts';
import { isPending, isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import { createPendingAction, findHeldActions } from '../../transition/held-actions.ts';
import { buildGraph } from '../graph/build-graph.ts';
import { is } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import type { Resource } from '../model/resource.ts';
import { isChange } from './waits.ts';

export interface PendingOperation {
  /** The id in the history. */
  readonly resource: string;
  readonly node: string;
  readonly record: OperationRecord;
}

/** On online nodes. The first run of a recurring operation counts, too. */
const listPendingOperations = memoize(({ nodes, status }: Cluster): readonly PendingOperation[] =>
  nodes.flatMap(({ name: node, online }) =>
    ((online && status.nodeHistories.get(node)?.resources) || []).flatMap(({ id, records }) =>
      records.filter(isPending).map(record => ({ resource: id, node, record })),
    ),
  ),
);

/** The nodes on which a probe of the resource is running. */
export function listProbingNodes({ id, cluster, status }: Resource): readonly string[] {
  return listPendingOperations(cluster)
    .filter(({ resource, record }) => isProbe(record) && resource === (status.historyId ?? id))
    .map(({ node }) => node);
}

const findHolders = memoize((cluster: Cluster): ReadonlyMap<Resource, PendingOperation> => {
  // Times in the history are whole seconds, and the controller waits one second for any action.
  const operations = listPendingOperations(cluster).filter(
    ({ record }) => record.lastChange !== Math.floor(cluster.now),
  );
  const configuration = sectionOf(cluster.status.cib, 'configuration');
  if (operations.length === 0 || configuration === undefined) return new Map();
  const actions = cluster.actions.filter(action => is(action, ACTION.inGraph));
  const byAction = new Map(
    operations.map(pending => [
      createPendingAction({ ...pending, operation: pending.record.operation ?? '' }),
      pending,
    ]),
  );
  const held = findHeldActions(buildGraph(cluster, actions, 0).synapses, {
    cib: cluster.status.cib,
    inFlight: [...byAction.keys()],
    configuration,
  });
  const holders = new Map<Resource, PendingOperation>();
  for (const action of actions.filter(isChange)) {
    const cause = held.get(action.id);
    const pending = cause && byAction.get(cause);
    if (action.resource !== undefined && pending !== undefined) holders.set(action.resource, pending);
  }
  return holders;
});

/** The operation after which the controller plans the changes of the resource again. */
export const findHolder = (resource: Resource): PendingOperation | undefined =>
  findHolders(resource.cluster).get(resource);
