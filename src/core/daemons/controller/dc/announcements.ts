/**
 * An *announcement* is the notification before a start, stop, promotion or demotion of a clone. It leaves no record, so each graph
 * has it again. If it takes 3 s and an attribute changes every second, each transition would be aborted before the announced action.
 * So the DC keeps the announcements that have ended, and removes them from the next graphs. Invariants:
 *
 * 1. An announcement is removed only while the rest of its plan is the same, and no other action precedes it.
 * 2. It counts for one action: when that has ended, or a graph lacks the announcement, the DC drops it.
 */
import { stripInstanceNumber } from '../../../model/names.ts';
import { getActionAttribute, listNotifiedPlaces } from '../../../transition/actions.ts';
import { findAction } from '../../../transition/active-transition.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { indexByAction, listAwaited } from '../../../transition/loops.ts';
import { getDcState, getTransition, type Turn, updateDcState } from '../turn.ts';

/** In the order in which a transition performs them for a clone. */
const OPERATIONS = ['demote', 'stop', 'start', 'promote'];

const isAnnouncement = (action: GraphAction): boolean =>
  action.kind === 'rsc_op' && getActionAttribute(action, 'CRM_meta_notify_type') === 'pre';

const getAnnouncedOperation = (action: GraphAction): string =>
  getActionAttribute(action, 'CRM_meta_notify_operation') ?? '';

/** The recipient and the rest of the plan. The earlier operations have ended, and the next graph lacks them. */
function identifyAnnouncement(action: GraphAction): string {
  // Each graph numbers the instances of an anonymous clone differently.
  const isUnique = getActionAttribute(action, 'CRM_meta_globally_unique') === 'true';
  const nameInstance = (id: string): string => (isUnique ? id : stripInstanceNumber(id));

  const remaining = OPERATIONS.slice(OPERATIONS.indexOf(getAnnouncedOperation(action)));
  const plan = remaining.map(operation =>
    listNotifiedPlaces(action, operation)
      .map(({ resource, node }) => `${nameInstance(resource)} ${node}`)
      .sort(),
  );
  return JSON.stringify([nameInstance(action.resource?.id ?? ''), action.node?.name, plan]);
}

/** The agent has ended. Its exit status does not matter: a transition continues after a failed notification, too. */
export function recordAnnouncement(turn: Turn, action: GraphAction): void {
  if (isAnnouncement(action))
    updateDcState(turn, { announcements: [...getDcState(turn).announcements, action] });
}

/** Drops the announcements of an action that has ended (invariant 2). Its dispatch is too early: the node can return it unstarted. */
export function dropUsedAnnouncements(turn: Turn, id: number): void {
  const { announcements } = getDcState(turn);
  const action = announcements.length === 0 ? undefined : findAction(getTransition(turn), id);
  if (action?.resource === undefined) return;

  const name = stripInstanceNumber(action.resource.id);
  const isUsed = (announcement: GraphAction): boolean =>
    getAnnouncedOperation(announcement) === action.operation &&
    listNotifiedPlaces(announcement, action.operation).some(
      ({ resource }) => stripInstanceNumber(resource) === name,
    );
  updateDcState(turn, { announcements: announcements.filter(announcement => !isUsed(announcement)) });
}

/** Returns the graph without the announcements that have ended, and keeps only these (invariant 2). */
export function skipAnnouncements(turn: Turn, graph: TransitionGraph): TransitionGraph {
  const ended = new Set(getDcState(turn).announcements.map(identifyAnnouncement));
  if (ended.size === 0) return graph;

  // After a further action, such as the stop of an instance that has crashed since, the agents need the announcement again.
  const synapses = indexByAction(graph.synapses);
  const isPseudo = (id: number): boolean =>
    synapses.get(id)?.actions.every(({ kind }) => kind === 'pseudo_event') === true;
  const isFirst = ({ id }: GraphAction): boolean =>
    [...listAwaited(synapses, id)].every(other => other === id || isPseudo(other));

  const skipped = listActions(graph.synapses).filter(
    action => isAnnouncement(action) && ended.has(identifyAnnouncement(action)) && isFirst(action),
  );
  updateDcState(turn, { announcements: skipped });
  return removeActions(graph, new Set(skipped.map(({ id }) => id)));
}

/** The pseudo events before and after a notification are also ordered directly, so no order is lost. */
function removeActions(graph: TransitionGraph, ids: ReadonlySet<number>): TransitionGraph {
  const synapses = graph.synapses
    .filter(({ actions }) => !actions.some(({ id }) => ids.has(id)))
    .map(synapse => ({ ...synapse, inputs: synapse.inputs.filter(({ id }) => !ids.has(id)) }));
  return { ...graph, synapses };
}
