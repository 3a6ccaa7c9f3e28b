/**
 * Notes the failures of attempts, and decides on a stop among them. Without the attempt the resource would be stopped, so a fencing
 * at once would be a harm of `self-heal`. So would a blocked resource that keeps its neighbour down. Invariants:
 *
 * 1. The resource counts as active until a stop has succeeded, or its node was fenced.
 * 2. The stop is repeated after the usual pauses, and at once when other work needs it.
 * 3. The node is fenced only for a stop that has failed while other work needed it.
 * 4. Before that fencing, a node that is being emptied stops its other services cleanly.
 *
 * A *late probe* has outlasted its attempt.
 */

import { assert } from '../base/assert.ts';
import {
  type ConfinedFailure,
  findAttempt,
  findConfinedFailure,
  findLateProbe,
  listResources,
  type OpenStop,
} from '../cib/healing-notes.ts';
import { formatPlace, type Place } from '../cib/note-fields.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isConfined, isStoppedAt, isUnderBrake, type RecordedFailure } from '../status/fenced-failures.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import { blocksOnFailure } from '../status/history/fail-counts.ts';
import { FIRST_PAUSE_MS, findPause } from './retry-states.ts';
import { awaitsCleanStops, isStopNeeded } from './stop-needs.ts';

/** The next notes on the failures that fence no node by themselves: those in an attempt, and those on a node that the brake bars. */
export function followConfinedFailures(plan: Schedule): readonly ConfinedFailure[] {
  const { status } = plan;
  const entries = listEntries(status);
  const notes = entries.map(({ note }) => note);

  return entries.map(({ failure, note }) => {
    // A repetition or a fencing that was decided stays so until its result.
    const { stop } = note;
    if (stop?.phase !== 'blocked') return note;

    const isNeeded = isStopNeeded(plan, failure, { note, notes });
    const phase = choosePhase(plan, failure, stop, { isNeeded });
    return { ...note, stop: { ...stop, phase } };
  });
}

const listEntries = (status: ClusterStatus) =>
  listConfinedFailures(status).map(failure => ({ failure, note: describeFailure(status, failure) }));

const getPlace = ({ resource, node }: RecordedFailure): Place => ({
  resource: getPlaceId(resource),
  node: node.name,
});

/** The newest confined failure of each place. */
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

  // A failure that is already noted keeps its note. Its time is limited, because the clock may have been set back.
  const previous = findConfinedFailure(cib, place);
  if (previous?.stop !== undefined && previous.result === result)
    return { ...previous, stop: { ...previous.stop, at: Math.min(previous.stop.at, now) } };

  // The attempt ends before its stop does, so each note passes the resources of the attempt on to the next.
  const inherited = (previous?.stop ?? findLateProbe(cib, place))?.attempted;
  const attempted = inherited ?? listResources(findAttempt(cib, place)?.places ?? [place]);

  // Each new failure blocks the resource, which so counts as active (invariant 1).
  const failures = (previous?.stop?.failures ?? 0) + 1;
  return { ...place, result, stop: { phase: 'blocked', failures, at: now, attempted } };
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

/** Decides on a blocked stop: it stays blocked, it is repeated now, or its node is fenced. */
function choosePhase(
  plan: Schedule,
  failure: RecordedFailure,
  stop: OpenStop,
  { isNeeded }: { readonly isNeeded: boolean },
): OpenStop['phase'] {
  const { resource, node, record } = failure;
  const { status } = plan;
  assert(record.operation === 'stop', 'only a stop is repeated');

  // A fencing takes other work that needs the stop (invariant 3), and waits for the clean stops of the node (invariant 4).
  // In a cluster without fencing, the reaction is `block`.
  const mayFence =
    isNeeded && findOnFail(status, resource, node, record) === 'fence' && !awaitsCleanStops(plan, failure);
  if (mayFence) {
    // The cause of an older failure may be gone, such as the missing device of a route. So only a new failure gets the node fenced.
    const isOld = findConfinedFailure(status.cib, getPlace(failure))?.result === record.transitionMagic;
    return isOld ? 'repeating' : 'fencing';
  }

  // Until a fencing is possible, only a repetition can help the work that waits. So its pause does not grow (invariant 2).
  const pause = isNeeded ? FIRST_PAUSE_MS : findPause(stop.failures - 1);
  return stop.at + pause <= status.now ? 'repeating' : 'blocked';
}

/** The blocked stops whose next failure would get their node fenced. */
export function listNeededStops(plan: Schedule): readonly Place[] {
  const { status } = plan;
  const entries = listEntries(status);
  const notes = entries.map(({ note }) => note);
  return entries.flatMap(({ failure, note }) => {
    if (note.stop === undefined || !status.options.fencingEnabled) return [];
    const blocked: ConfinedFailure = { ...note, stop: { ...note.stop, phase: 'blocked' } };
    return isStopNeeded(plan, failure, { note: blocked, notes }) ? note : [];
  });
}

/** When `choosePhase` can have another answer without an event. */
export const listStopTimes = ({ stop }: ConfinedFailure): readonly number[] =>
  stop?.phase === 'blocked' ? [stop.at + FIRST_PAUSE_MS, stop.at + findPause(stop.failures - 1)] : [];
