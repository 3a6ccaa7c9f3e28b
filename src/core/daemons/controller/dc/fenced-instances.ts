/**
 * The transition with a fencing also notifies the clones that lose an instance by it. Those notifications can be held or
 * aborted, and the fencing deletes the history from which the scheduler would plan them again. So the DC keeps the fenced
 * instances as an input of the scheduler, until it has sent a notification that names them.
 */
import type { FencedInstance } from '../../../cib/fenced-instances.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import { stripInstanceNumber } from '../../../model/names.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { mayBeActive, readOperationRecords } from '../../../operation-history/operation-record.ts';
import { listNotifiedPlaces } from '../../../transition/actions.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { idOf, type XmlElement } from '../../../xml/element.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { mayHaveRole } from './active-elsewhere.ts';

export const listActiveInstances = (cib: XmlElement | undefined, node: string): readonly FencedInstance[] =>
  (findHistoryElement(findNodeState(cib, node))?.children ?? []).flatMap(history => {
    const records = readOperationRecords(history);
    const isPromoted = mayHaveRole('promoted', records);
    return mayBeActive(records) ? { resource: idOf(history) ?? '', node, isPromoted } : [];
  });

/** Must run before the history of the node is deleted. The next graph shows which of its resources have notifications. */
export function addFencedNode(turn: Turn, node: string): void {
  const { cib, dcState } = turn.state;
  const added = listActiveInstances(cib, node);
  const others = dcState?.fencedInstances.filter(instance => instance.node !== node) ?? [];
  if (added.length > 0) updateDcState(turn, { fencedInstances: [...others, ...added] });
}

/** Keeps the instances whose stop a new graph reports. Its held actions count, too. */
export const keepPlannedInstances = (turn: Turn, actions: readonly GraphAction[]): void =>
  updateInstances(turn, instance => (isReported(actions, 'stop', instance) ? instance : undefined));

/** After each notification that is sent, the next graph continues with the following one. */
export const dropAnnouncedInstances = (turn: Turn, actions: readonly GraphAction[]): void =>
  updateInstances(turn, instance => {
    if (isReported(actions, 'stop', instance)) return undefined;
    return isReported(actions, 'demote', instance) ? { ...instance, isPromoted: false } : instance;
  });

function updateInstances(turn: Turn, update: (instance: FencedInstance) => FencedInstance | undefined): void {
  const instances = turn.state.dcState?.fencedInstances ?? [];
  if (instances.length > 0)
    updateDcState(turn, { fencedInstances: instances.flatMap(instance => update(instance) ?? []) });
}

/** Whether one of the actions is the notification after that operation of the instance. */
function isReported(
  actions: readonly GraphAction[],
  operation: 'stop' | 'demote',
  { resource, node }: FencedInstance,
): boolean {
  const id = stripInstanceNumber(resource);
  return actions
    .filter(
      action => action.operation === 'notify' && action.operationKey.endsWith(`_post_notify_${operation}_0`),
    )
    .flatMap(action => listNotifiedPlaces(action, operation))
    .some(place => stripInstanceNumber(place.resource) === id && place.node === node);
}
