/**
 * Whether other work needs a failed stop that `failed-stops.ts` has blocked. Only such a need gets the node fenced.
 * A wrong "yes" reboots a host with running services; a wrong "no" leaves another service waiting for ever.
 *
 * An *arrival* is a start or a promotion.
 */

import {
  assumeRepeatedStops,
  type ConfinedFailure,
  hasOpenStopAt,
  isStopRepeated,
  readHealingNotes,
  withHealingNotes,
} from '../cib/healing-notes.ts';
import { isSamePlace, type Place } from '../cib/note-fields.ts';
import { awaitsAllInstances } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { type SettledCluster, settle } from '../rehearsal/settle.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isUnderBrake, type RecordedFailure } from '../status/fenced-failures.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { findLastRecord } from '../status/place-records.ts';
import { ENDING_OPERATIONS, toPlace } from '../transition/actions.ts';
import { listActions } from '../transition/continuation.ts';
import type { GraphAction } from '../transition/graph.ts';
import type { XmlElement } from '../xml/element.ts';
import { continuesWithout, listLostMembers } from './affordable-fencings.ts';
import { toInput } from './rehearse.ts';
import { findActiveAt, findFamily, isFault, listExecutedActions } from './services.ts';
import { hasLostTicket } from './tickets.ts';
import { isUnwanted } from './yielding.ts';

interface Notes {
  /** The note of the blocked stop in question. */
  readonly note: ConfinedFailure;
  /** The notes of all confined failures, with that one. */
  readonly notes: readonly ConfinedFailure[];
}

/**
 * Compares two futures, in which all other stops succeed: this one succeeds, too, or it stays blocked.
 * An action that only the first has is a need if it is other work (`servesOthers`), or under the brake, an arrival on a good node.
 * Some needs take no comparison, such as a shutdown or a lost ticket.
 */
export function isStopNeeded(plan: Schedule, failure: RecordedFailure, { note, notes }: Notes): boolean {
  const { status } = plan;
  const { resource, node } = failure;
  const unblocked = assumeRepeatedStops(withHealingNotes(status.cib, { confined: notes }));
  const future = settle(toInput(status, unblocked));
  const changes = listChanges(future);

  // The scheduler would not repeat the stop at all: the resource is unmanaged, for example.
  const hasStop = changes.some(action => action.operation === 'stop' && isSamePlace(toPlace(action), note));
  if (!hasStop) return false;

  // The shutdown cannot end, or another site may start the resource beside this copy.
  if (node.shutdown || hasLostTicket(plan, resource)) return true;

  // The next boot can lead to the same failed stop, and to the next fencing. Only a service that would run elsewhere is worth that.
  if (isUnderBrake(status, failure)) {
    const arrivals = changes.filter(action => isArrivalOnGoodNode(status, action, note));
    if (blocksPromotion(status, failure, arrivals)) return true;
    // The first test only saves the simulation of the second future.
    return arrivals.length > 0 && holdsUp(status, { unblocked, note }, arrivals);
  }

  // A standby asks for an empty node. Neither that need nor an agent's wait for the blocked instance shows in the comparison.
  if (node.standby || blocksPromotion(status, failure, changes)) return true;

  // The actions at the blocked place are in the first future only, so they would make each stop a needed one.
  const ofOthers = changes.filter(
    action => !isSamePlace(toPlace(action), note) && servesOthers(plan, action, { note, notes }),
  );
  // Without such work, the simulation of the second future is needless.
  if (ofOthers.length === 0) return false;

  // A stop that is ordered after this one can be in both futures: the scheduler would unmount a file system under a blocked group.
  // An arrival that is possible in both futures is no need, so it is left to the comparison.
  const followers = future.transitions.flatMap(transition => listFollowers(transition, note));
  if (ofOthers.some(action => !ARRIVALS.includes(action.operation) && followers.includes(action)))
    return true;

  return holdsUp(status, { unblocked, note }, ofOthers);
}

/**
 * Whether `actions` promote another instance of the blocked resource, its agent would wait for the blocked one, and the cluster can afford
 * the fencing. The notifications list a blocked instance as active, and no rehearsal includes the agent's reaction to that list.
 */
function blocksPromotion(
  status: ClusterStatus,
  { resource, node }: RecordedFailure,
  actions: readonly GraphAction[],
): boolean {
  const id = getPlaceId(resource);
  const promotesElsewhere = actions.some(
    action =>
      action.operation === 'promote' && toPlace(action).resource === id && toPlace(action).node !== node.name,
  );
  // An agent without notifications gets no such list, so the fencing would gain nothing.
  if (!promotesElsewhere || !getTopResource(resource).flags.notify) return false;

  // The fencing must not cost the quorum: no instance would be promoted then either, and all other services would stop.
  const lostAfterFencing = [...new Set([...listLostMembers(status), node.name])];
  if (!continuesWithout(status, lostAfterFencing)) return false;

  // `pgsqlms` waits for the position of each listed instance, so each promotion would time out.
  if (resource.agent !== undefined && awaitsAllInstances(resource.agent)) return true;

  // With another agent, only a promotion that has timed out is a sign of such a wait. It counts on any node, until it is cleared.
  return status.failures.some(
    failure =>
      failure.record.operation === 'promote' &&
      stripInstanceNumber(failure.resource) === id &&
      failure.record.executionStatus === EXECUTION.timeout,
  );
}

/** Whether one of the actions is impossible while the stop of this note stays blocked. */
function holdsUp(
  status: ClusterStatus,
  { unblocked, note }: { readonly unblocked: XmlElement; readonly note: ConfinedFailure },
  actions: readonly GraphAction[],
): boolean {
  const confined = readHealingNotes(unblocked).confined.map(other =>
    isSamePlace(other, note) ? note : other,
  );
  const blockedFuture = settle(toInput(status, withHealingNotes(unblocked, { confined })));
  const possible = new Set(listChanges(blockedFuture).map(nameEffect));
  return actions.some(action => !possible.has(nameEffect(action)));
}

/**
 * Whether the action starts or promotes a service on a node without the fault.
 * A node that has not probed the blocked resource yet may have the same fault.
 */
function isArrivalOnGoodNode(status: ClusterStatus, action: GraphAction, { resource }: Place): boolean {
  if (!ARRIVALS.includes(action.operation) || action.resource?.class === 'stonith') return false;
  const last = findLastRecord(status, { resource, node: toPlace(action).node });
  return last?.executionStatus === EXECUTION.done && !isFault(last);
}

const ARRIVALS = ['start', 'promote'];
const CHANGES = [...ARRIVALS, ...ENDING_OPERATIONS];

const listChanges = ({ transitions }: SettledCluster): readonly GraphAction[] =>
  transitions.flatMap(listExecutedActions).filter(({ operation }) => CHANGES.includes(operation));

/** The stop at this place, and all actions that the graph orders after it. */
function listFollowers({ graph: { synapses } }: Schedule, place: Place): readonly GraphAction[] {
  const followers = new Set(
    listActions(synapses).filter(
      action => action.operation === 'stop' && isSamePlace(toPlace(action), place),
    ),
  );
  // The loop also visits the actions that it adds.
  for (const { id } of followers)
    for (const next of listActions(synapses.filter(({ inputs }) => inputs.some(input => input.id === id))))
      followers.add(next);
  return [...followers];
}

/** Identifies an action for the comparison of two futures. A start has no node in its name: one on another node is as good. */
function nameEffect(action: GraphAction): string {
  const { resource, node } = toPlace(action);
  return ARRIVALS.includes(action.operation)
    ? `${action.operation} ${resource}`
    : `${action.operation} ${resource} ${node}`;
}

/** Whether the action is work beyond the attempt whose stop is blocked. */
function servesOthers(plan: Schedule, action: GraphAction, { note, notes }: Notes): boolean {
  const place = toPlace(action);

  // A fence device works wherever its resource runs. Another blocked stop has its own decision.
  if (action.resource?.class === 'stonith' || hasOpenStopAt(plan.status.cib, place)) return false;
  if (!note.stop?.attempted.includes(place.resource)) return true;

  // The resources of the attempt would be down without it, so their start elsewhere is worth no fencing.
  const running = findActiveAt(plan.status, place);
  if (running === undefined) return false;

  // The probes of one attempt can fail on several nodes, and for several resources. None of those has been serving.
  if (running.flags.failed && notes.some(other => findActiveAt(plan.status, other) === running)) return false;

  // The stop of a half-started group is worth no fencing either, unless a failure, a person or a ticket demands it.
  return action.operation !== 'stop' || running.flags.failed || isUnwanted(plan, place);
}

/**
 * Whether the fencing must wait until a node that is being emptied has stopped its other services. A database that loses its power during
 * a planned shutdown can lose writes that its demotion would have saved.
 */
export function awaitsCleanStops(plan: Schedule, { resource, node }: RecordedFailure): boolean {
  const { status } = plan;

  // After the loss of a ticket, another site may start the resource, so the fencing waits for nothing.
  const isBeingEmptied = node.standby || node.shutdown;
  if (!isBeingEmptied || hasLostTicket(plan, resource)) return false;

  // A failed relative on this node would stay down during the wait.
  const isRelative = (id: string): boolean => findFamily(status, id) === findFamily(status, resource.id);
  if (node.activeResources.some(part => part !== resource && part.flags.failed && isRelative(part.id)))
    return false;

  const planned = listExecutedActions(plan)
    .filter(({ operation }) => ENDING_OPERATIONS.includes(operation))
    .map(toPlace);
  const running = [...status.resourceById.values()]
    .filter(({ pendingAction = '' }) => ENDING_OPERATIONS.includes(pendingAction))
    .map(part => ({ resource: getPlaceId(part), node: part.pendingNode?.name ?? '' }));
  // The repetition of a failed stop is no clean stop, and may never succeed.
  const leaving = [...planned, ...running].filter(
    place => place.node === node.name && !isStopRepeated(status.cib, place),
  );

  // The fencing waits only while a stop is left, and not for that of a relative, which must not stop before the blocked resource.
  return leaving.length > 0 && !leaving.some(place => isRelative(place.resource));
}
