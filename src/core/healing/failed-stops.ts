/**
 * Notes the failures of attempts, and decides on a stop among them. Without the attempt the resource would be stopped, so a fencing
 * at once would be a harm of `self-heal`. So would a blocked resource that keeps its neighbour down. Invariants:
 *
 * 1. The resource counts as active until a stop has succeeded, or its node was fenced.
 * 2. The stop is repeated after the usual pauses, and at once when other work needs it.
 * 3. The node is fenced only for a stop that has failed while other work needed it.
 * 4. Before that fencing, a node that is being emptied stops its other services cleanly.
 */

import { assert } from '../base/assert.ts';
import {
  assumeRepeatedStops,
  type ConfinedFailure,
  findAttempt,
  findConfinedFailure,
  hasOpenStopAt,
  isStopRepeated,
  type OpenStop,
  readHealingNotes,
  withHealingNotes,
} from '../cib/healing-notes.ts';
import { formatPlace, isSamePlace, type Place } from '../cib/note-fields.ts';
import { type SettledCluster, settle } from '../rehearsal/settle.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isConfined, isStoppedAt, isUnderBrake, type RecordedFailure } from '../status/fenced-failures.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import { blocksOnFailure } from '../status/history/fail-counts.ts';
import { toPlace } from '../transition/actions.ts';
import { listActions } from '../transition/continuation.ts';
import type { GraphAction } from '../transition/graph.ts';
import { toInput } from './rehearse.ts';
import { FIRST_PAUSE_MS, findPause } from './retry-states.ts';
import { findActiveAt, findFamily, listExecutedActions } from './services.ts';
import { hasLostTicket } from './tickets.ts';
import { isUnwanted } from './yielding.ts';

export function followConfinedFailures(plan: Schedule): readonly ConfinedFailure[] {
  const { status } = plan;
  const entries = listEntries(status);
  const notes = entries.map(({ note }) => note);
  return entries.map(({ failure, note }) => {
    const { stop } = note;
    if (stop?.phase !== 'blocked') return note;
    const phase = choosePhase(plan, failure, stop, {
      isNeeded: isStopNeeded(plan, failure, { note, notes }),
    });
    return { ...note, stop: { ...stop, phase } };
  });
}

const listEntries = (status: ClusterStatus) =>
  listConfinedFailures(status).map(failure => ({ failure, note: describeFailure(status, failure) }));

const getPlace = ({ resource, node }: RecordedFailure): Place => ({
  resource: getPlaceId(resource),
  node: node.name,
});

/** The newest one of each place. */
function listConfinedFailures(status: ClusterStatus): readonly RecordedFailure[] {
  const failures = status.failures.flatMap(({ resource: id, node, record }) => {
    const resource = status.resourceById.get(id);
    const failure = resource && { resource, node, record };
    return failure && (isConfined(status, failure) || isUnderBrake(status, failure)) ? failure : [];
  });
  return [...new Map(failures.map(failure => [formatPlace(getPlace(failure)), failure])).values()];
}

function describeFailure(status: ClusterStatus, failure: RecordedFailure): ConfinedFailure {
  const { cib, now } = status;
  const place = getPlace(failure);
  const result = failure.record.transitionMagic;
  if (!needsRepetition(status, failure)) return { ...place, result, stop: undefined };
  const old = findConfinedFailure(cib, place);
  // The clock may have been set back.
  if (old?.stop !== undefined && old.result === result)
    return { ...old, stop: { ...old.stop, at: Math.min(old.stop.at, now) } };
  const places = findAttempt(cib, place)?.places ?? [place];
  const attempted = old?.stop?.attempted ?? [...new Set(places.map(({ resource }) => resource))];
  return {
    ...place,
    result,
    stop: { phase: 'blocked', failures: (old?.stop?.failures ?? 0) + 1, at: now, attempted },
  };
}

function needsRepetition(status: ClusterStatus, failure: RecordedFailure): boolean {
  const { resource, node, record } = failure;
  if (record.operation !== 'stop' || isStoppedAt(status, getPlace(failure))) return false;
  const onFail = findOnFail(status, resource, node, record);
  // `block` is the default without fencing. If a person has chosen it, no further operation runs.
  return (
    onFail === 'fence' ||
    (onFail === 'block' && !status.options.fencingEnabled && !blocksOnFailure(resource, [record]))
  );
}

function choosePhase(
  plan: Schedule,
  failure: RecordedFailure,
  stop: OpenStop,
  { isNeeded }: { readonly isNeeded: boolean },
): OpenStop['phase'] {
  const { resource, node, record } = failure;
  const { status } = plan;
  assert(record.operation === 'stop', 'only a stop is repeated');
  if (
    isNeeded &&
    findOnFail(status, resource, node, record) === 'fence' &&
    !awaitsCleanStops(plan, failure)
  ) {
    // The cause of an older failure may be gone, such as the missing device of a route.
    const isOld = findConfinedFailure(status.cib, getPlace(failure))?.result === record.transitionMagic;
    return isOld ? 'repeating' : 'fencing';
  }
  // Until a fencing is possible, the repetitions are all that the waiting work has.
  const pause = isNeeded ? FIRST_PAUSE_MS : findPause(stop.failures - 1);
  return stop.at + pause <= status.now ? 'repeating' : 'blocked';
}

/** A database that loses its power during a planned shutdown can lose writes that its demotion would have saved. */
function awaitsCleanStops(plan: Schedule, { resource, node }: RecordedFailure): boolean {
  const { status } = plan;
  if (!(node.standby || node.shutdown) || hasLostTicket(plan, resource)) return false;
  const isRelative = (id: string): boolean => findFamily(status, id) === findFamily(status, resource.id);
  // Such a relative is down meanwhile.
  if (node.activeResources.some(part => part !== resource && part.flags.failed && isRelative(part.id)))
    return false;
  const planned = listExecutedActions(plan)
    .filter(({ operation }) => DEPARTURES.includes(operation))
    .map(toPlace);
  const running = [...status.resourceById.values()]
    .filter(({ pendingAction = '' }) => DEPARTURES.includes(pendingAction))
    .map(part => ({ resource: getPlaceId(part), node: part.pendingNode?.name ?? '' }));
  const leaving = [...planned, ...running].filter(
    place => place.node === node.name && !isStopRepeated(status.cib, place),
  );
  // A relative must not stop before the blocked resource.
  return leaving.length > 0 && !leaving.some(place => isRelative(place.resource));
}

/** The blocked stops whose next failure would get their node fenced. */
export function listNeededStops(plan: Schedule): readonly Place[] {
  const { status } = plan;
  const entries = listEntries(status);
  const notes = entries.map(({ note }) => note);
  return entries.flatMap(({ failure, note }) => {
    if (note.stop === undefined || !status.options.fencingEnabled) return [];
    return isStopNeeded(plan, failure, { note: { ...note, stop: { ...note.stop, phase: 'blocked' } }, notes })
      ? note
      : [];
  });
}

/** When `choosePhase` can have another answer without an event. */
export const listStopTimes = ({ stop }: ConfinedFailure): readonly number[] =>
  stop?.phase === 'blocked' ? [stop.at + FIRST_PAUSE_MS, stop.at + findPause(stop.failures - 1)] : [];

interface Notes {
  readonly note: ConfinedFailure;
  readonly notes: readonly ConfinedFailure[];
}

/** Compares two futures, in which all other stops succeed: this one succeeds, too, or it stays blocked. */
function isStopNeeded(plan: Schedule, failure: RecordedFailure, { note, notes }: Notes): boolean {
  const { status } = plan;
  const { resource, node } = failure;
  const unblocked = assumeRepeatedStops(withHealingNotes(status.cib, { confined: notes }));
  const future = settle(toInput(status, unblocked));
  const wanted = listChanges(future);
  // The resource is unmanaged, for example.
  if (!wanted.some(action => action.operation === 'stop' && isSamePlace(toPlace(action), note))) return false;
  if (node.shutdown || hasLostTicket(plan, resource)) return true;
  // The next boot would lead to the same failed stop, and to the next fencing.
  if (isUnderBrake(status, failure)) return false;
  if (node.standby) return true;
  const ofOthers = wanted.filter(
    action => !isSamePlace(toPlace(action), note) && servesOthers(plan, action, note),
  );
  if (ofOthers.length === 0) return false;
  // The scheduler would unmount a file system under a blocked group.
  const followers = future.transitions.flatMap(transition => listFollowers(transition, note));
  if (ofOthers.some(action => !ARRIVALS.includes(action.operation) && followers.includes(action)))
    return true;
  const confined = readHealingNotes(unblocked).confined.map(other =>
    isSamePlace(other, note) ? note : other,
  );
  const possible = new Set(
    listChanges(settle(toInput(status, withHealingNotes(unblocked, { confined })))).map(nameEffect),
  );
  return ofOthers.some(action => !possible.has(nameEffect(action)));
}

const ARRIVALS = ['start', 'promote'];
const DEPARTURES = ['stop', 'demote', 'migrate_to'];
const CHANGES = [...ARRIVALS, ...DEPARTURES];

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

/** A start on another node is as good. */
function nameEffect(action: GraphAction): string {
  const { resource, node } = toPlace(action);
  return ARRIVALS.includes(action.operation)
    ? `${action.operation} ${resource}`
    : `${action.operation} ${resource} ${node}`;
}

/** The resources of the attempt would be down without it. Their start elsewhere, or the stop of a half-started group, is worth no fencing. */
function servesOthers(plan: Schedule, action: GraphAction, { stop }: ConfinedFailure): boolean {
  const place = toPlace(action);
  // A fence device works wherever its resource runs. Another blocked stop has its own decision.
  if (action.resource?.class === 'stonith' || hasOpenStopAt(plan.status.cib, place)) return false;
  if (!stop?.attempted.includes(place.resource)) return true;
  const running = findActiveAt(plan.status, place);
  if (running === undefined) return false;
  return action.operation !== 'stop' || running.flags.failed || isUnwanted(plan, place);
}
