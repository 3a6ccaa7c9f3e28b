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
import { getActionAttribute } from '../../../transition/actions.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { idOf } from '../../../xml/element.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { mayHaveRole } from './active-elsewhere.ts';

/** Must run before the history of the node is deleted. The next graph shows which of its resources have notifications. */
export function addFencedNode(turn: Turn, node: string): void {
  const { cib, dcState } = turn.state;
  const added = (findHistoryElement(findNodeState(cib, node))?.children ?? []).flatMap(history => {
    const records = readOperationRecords(history);
    const isPromoted = mayHaveRole('promoted', records);
    return mayBeActive(records) ? { resource: idOf(history) ?? '', node, isPromoted } : [];
  });

  const others = dcState?.fencedInstances.filter(instance => instance.node !== node) ?? [];
  if (added.length > 0) updateDcState(turn, { fencedInstances: [...others, ...added] });
}

/** Keeps the instances that a new graph announces. Its held actions count, too. */
export const keepPlannedInstances = (turn: Turn, actions: readonly GraphAction[]): void =>
  filterInstances(turn, instance => actions.some(action => announces(action, instance)));

export const dropAnnouncedInstances = (turn: Turn, actions: readonly GraphAction[]): void =>
  filterInstances(turn, instance => !actions.some(action => announces(action, instance)));

function filterInstances(turn: Turn, isKept: (instance: FencedInstance) => boolean): void {
  const instances = turn.state.dcState?.fencedInstances ?? [];
  if (instances.length > 0) updateDcState(turn, { fencedInstances: instances.filter(isKept) });
}

function announces(action: GraphAction, { resource, node }: FencedInstance): boolean {
  if (action.operation !== 'notify' || !action.operationKey.endsWith('_post_notify_stop_0')) return false;

  const [resources, nodes] = ['resource', 'uname'].map(name =>
    getActionAttribute(action, `CRM_meta_notify_stop_${name}`)?.split(' '),
  );
  const id = stripInstanceNumber(resource);
  return resources?.some((other, i) => stripInstanceNumber(other) === id && nodes?.[i] === node) === true;
}
