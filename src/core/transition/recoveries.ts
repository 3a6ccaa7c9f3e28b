/** The actions of a graph that bring a crashed service back. */

import { findNodeState } from '../cib/node-state.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { readRecords } from '../operation-history/node-history.ts';
import { isFailure, isPending, isRecurring } from '../operation-history/operation-record.ts';
import type { XmlElement } from '../xml/element.ts';
import { toPlace } from './actions.ts';
import { listActions } from './continuation.ts';
import type { GraphAction, Synapse } from './graph.ts';

const getServiceId = (action: GraphAction): string => stripInstanceNumber(toPlace(action).resource);

/** Whether a monitor has failed at the place of this action, and no other operation has ended there since. */
function followsCrash(cib: XmlElement, action: GraphAction): boolean {
  const { resource, node } = toPlace(action);
  const records = readRecords(findNodeState(cib, node), resource);
  const crash = records.find(record => isRecurring(record) && isFailure(record));
  return (
    crash !== undefined &&
    records.every(record => isRecurring(record) || isPending(record) || record.call < crash.call)
  );
}

/** With all that the graph orders before their start or promotion. A recovery is left out if it needs a slow action. */
export function findRecoveries(
  synapses: readonly Synapse[],
  cib: XmlElement,
  isSlow: (action: GraphAction) => boolean,
): ReadonlySet<GraphAction> {
  const byAction = new Map(
    synapses.flatMap(synapse => synapse.actions.map(({ id }) => [id, synapse] as const)),
  );
  const withPredecessors = ({ id }: GraphAction): readonly GraphAction[] => {
    const ids = new Set([id]);
    // The loop also visits the ids that it adds.
    for (const later of ids) for (const input of byAction.get(later)?.inputs ?? []) ids.add(input.id);
    return [...ids].flatMap(earlier => byAction.get(earlier)?.actions ?? []);
  };
  const select = (...operations: readonly string[]): readonly GraphAction[] =>
    listActions(synapses).filter(
      ({ kind, operation }) => kind === 'rsc_op' && operations.includes(operation),
    );
  const crashed = new Set(
    select('stop', 'demote')
      .filter(action => followsCrash(cib, action))
      .map(getServiceId),
  );
  return new Set(
    select('start', 'promote')
      .filter(action => crashed.has(getServiceId(action)))
      .map(withPredecessors)
      .filter(actions => !actions.some(isSlow))
      .flat(),
  );
}
