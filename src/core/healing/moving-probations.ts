/**
 * Suppose a clone has fewer instances than nodes, and its instance moves to the next node after each crash. No node sees two failures,
 * so the probation of that instance moves with it.
 */

import { formatPlace, isSamePlace, type Place } from '../cib/note-fields.ts';
import type { Probation } from '../cib/service-notes.ts';
import { listCopiesOn } from '../health/probations.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { findPlacedResource } from '../status/healing-settings.ts';
import { toPlace } from '../transition/actions.ts';
import { listExecutedActions } from './services.ts';

const listPlaces = (plan: Schedule, operations: readonly string[]): readonly Place[] =>
  listExecutedActions(plan)
    .filter(({ operation }) => operations.includes(operation))
    .map(toPlace)
    .flatMap(({ resource: id, node }) => {
      const resource = findPlacedResource(plan.status, id);
      return resource === undefined ? [] : { resource: getDisplayId(resource), node };
    });

/** Gives the probation of a moving instance its new node. The move is noted with its plan: the next crash can come before the next transition. */
export function moveProbations(plan: Schedule, probations: readonly Probation[]): readonly Probation[] {
  // Only the probation of an unpromoted instance has a node. Any other one follows its resource anyway.
  if (probations.every(({ node }) => node === '')) return probations;

  const starts = listPlaces(plan, ['start', 'migrate_from']);
  const started = new Set(starts.map(formatPlace));
  const stopped = new Set(listPlaces(plan, ['stop']).map(formatPlace));

  // A restart is no arrival, and a place has at most one probation.
  const arrivals = new Set(
    starts.filter(
      place => !stopped.has(formatPlace(place)) && !probations.some(other => isSamePlace(other, place)),
    ),
  );

  return probations.map(probation => {
    const place = formatPlace(probation);

    // An instance that restarts on its node keeps its probation there.
    if (probation.node === '' || started.has(place)) return probation;

    // An instance leaves by a planned stop, or is already gone. Without a start elsewhere, its probation waits for a later transition.
    const isLeaving = stopped.has(place) || listCopiesOn(plan.status, probation).length === 0;
    const target = [...arrivals].find(({ resource }) => resource === probation.resource);
    if (!isLeaving || target === undefined) return probation;

    arrivals.delete(target);
    return { ...probation, node: target.node };
  });
}
