/**
 * A start, stop, demotion or promotion that an earlier DC has ordered can still be running. The scheduler counts that resource
 * as active or as promoted, and may start a database whose file system is being unmounted. So the changes of
 * resources that depend on the operation wait. So does an unfencing of its node: a start from before the fencing would
 * reach the storage again. The result of the operation aborts the transition.
 */

import { readRemoteStates } from '../../../cib/remote-states.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { isPending, readOperationRecords } from '../../../operation-history/operation-record.ts';
import {
  type ActiveTransition,
  getActionPhase,
  getFencingAction,
  isProbe,
} from '../../../transition/active-transition.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import {
  createPendingAction,
  findHeldActions,
  identifyAction,
  isFencing,
} from '../../../transition/held-actions.ts';
import { idOf } from '../../../xml/element.ts';
import { nodeStateOf } from '../node/history.ts';
import type { ControllerState } from '../state.ts';
import { getConfiguration } from './carried-actions.ts';

const AWAITED_OPERATIONS: ReadonlySet<string | undefined> = new Set(['start', 'stop', 'demote', 'promote']);

/** Probes, monitors and notifications change nothing. */
const CHANGE = /^(?:start|stop|promote|demote|migrate_to)$/;

/** The ids of the actions that wait, each with the running operation. */
export function findDelayedActions(
  state: ControllerState,
  transition: ActiveTransition,
): ReadonlyMap<number, GraphAction> {
  const { synapses } = transition.graph;
  const actions = listActions(synapses);
  const changes = actions.filter(({ kind, operation }) => kind === 'rsc_op' && CHANGE.test(operation));
  const unfencings = actions.filter(
    action => action.operation === 'stonith' && getFencingAction(action) === 'on',
  );
  const monitors = actions.filter(action => action.operation === 'monitor' && !isProbe(action));
  if (changes.length + unfencings.length + monitors.length === 0) return new Map();
  // The scheduler repeats a pending start, but without the orderings of its group or clone.
  const isOrdered = ({ operation, id }: GraphAction) =>
    operation !== 'start' || getActionPhase(transition, id) === 'running';
  const planned = new Set(changes.filter(isOrdered).map(identifyAction));
  // The graph orders the fencing of a node like the end of all its operations.
  const fenced = new Set(actions.filter(isFencing).map(({ node }) => node?.name));
  const operations = listRunningOperations(state);
  const inFlight = operations.filter(
    running => !planned.has(identifyAction(running)) && !fenced.has(running.node?.name),
  );
  const held = findHeldActions(synapses, { inFlight, configuration: getConfiguration(state) });
  const ids = new Set(changes.map(({ id }) => id));
  const delayed = new Map([...held].filter(([id]) => ids.has(id)));
  for (const { id, node } of unfencings) {
    const running = operations.find(operation => operation.node?.name === node?.name);
    if (running !== undefined) delayed.set(id, running);
  }
  // A monitor that is queued behind a stop would fail.
  const stops = new Map(inFlight.map(running => [identifyAction(running), running]));
  for (const monitor of monitors) {
    const stop = stops.get(identifyAction({ ...monitor, operation: 'stop', attributes: [] }));
    if (stop !== undefined) delayed.set(monitor.id, stop);
  }
  return delayed;
}

/** The executor of a node continues while its `pacemakerd` is away. */
function listRunningOperations({ cib, view }: ControllerState): readonly GraphAction[] {
  if (cib === undefined) return [];
  const remoteStates = readRemoteStates(cib);
  const remoteNodes = [...remoteStates.values()].map(({ name }) => [name, name] as const);
  return [...view.members, ...remoteNodes].flatMap(([node, id]) => {
    const host = remoteStates.get(node)?.holder ?? node;
    const isExpected = view.peers.has(host) || view.graceEnds.has(host);
    const histories = isExpected ? findHistoryElement(nodeStateOf(cib, id))?.children : undefined;
    return (histories ?? []).flatMap(history =>
      readOperationRecords(history)
        .filter(record => isPending(record) && AWAITED_OPERATIONS.has(record.operation))
        .map(({ operation = '' }) =>
          createPendingAction({
            operation,
            node,
            resource: idOf(history) ?? '',
          }),
        ),
    );
  });
}
