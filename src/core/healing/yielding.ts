/** An attempt yields: neither the work of its family nor a command waits for a start that may hang until its timeout. */

import { memoize } from '../base/memoize.ts';
import { findAttempt, readHealingNotes } from '../cib/healing-notes.ts';
import { isSamePlace, type Place } from '../cib/note-fields.ts';
import { type Attempt, type AttemptPlace, isAttempting, type Trying } from '../cib/retry-note.ts';
import { isStoppedOnPurpose } from '../health/expectations.ts';
import { mayBeStorage } from '../model/known-agents.ts';
import { executeWithFailures } from '../rehearsal/paper-transition.ts';
import { type FoundCopy, listFoundCopies } from '../report/status/found-copies.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { findLastRecord } from '../status/place-records.ts';
import { isProbe, toPlace } from '../transition/actions.ts';
import type { GraphAction } from '../transition/graph.ts';
import { toInput } from './rehearse.ts';
import {
  findActiveAt,
  findFamily,
  listExecutedActions,
  listFailedServices,
  listPrimitives,
} from './services.ts';
import { hasLostTicket, needsTicket } from './tickets.ts';

/** Whether a person or a ticket demands the end of the resource at this place. */
export function isUnwanted(plan: Schedule, place: Place): boolean {
  const resource = findActiveAt(plan.status, place);
  const node = plan.status.nodeByName.get(place.node);
  if (resource === undefined || node === undefined) return false;
  return (
    node.standby ||
    node.shutdown ||
    plan.status.options.stopAll ||
    isStoppedOnPurpose(resource) ||
    hasLostTicket(plan, resource)
  );
}

const HARMLESS = ['monitor', 'notify', 'cancel'];

const listActionsByFamily = memoize((plan: Schedule) =>
  Map.groupBy(
    listExecutedActions(plan).filter(({ resource }) => resource !== undefined),
    action => findFamily(plan.status, toPlace(action).resource),
  ),
);

/** Whether the family of `id` has work beyond the starts at these places, the stops after their failures, and those of the addresses that leave. */
function hasForeignWork(plan: Schedule, id: string, places: readonly Omit<AttemptPlace, 'call'>[]): boolean {
  const { status } = plan;
  if (places.some(place => isUnwanted(plan, place))) return true;

  const actions = listActionsByFamily(plan).get(findFamily(status, id)) ?? [];
  return actions.some(action => {
    if (HARMLESS.includes(action.operation)) return false;

    const place = toPlace(action);
    const attemptPlace = places.find(other => isSamePlace(other, place));
    if (attemptPlace === undefined) return true;
    if (attemptPlace.isLeft || ['start', 'promote'].includes(action.operation)) return false;
    return findActiveAt(status, place)?.flags.failed !== true;
  });
}

const isStarting = ({ status }: Schedule, place: Place): boolean =>
  findActiveAt(status, place)?.flags.startPending === true;

/**
 * Whether a resource with barred nodes is starting at this place.
 * The first failure of a service that only follows the retried one would itself cause a move.
 */
const mayPin = (plan: Schedule, place: Place): boolean =>
  isStarting(plan, place) &&
  listFailedServices(plan).some(({ failures }) =>
    failures.some(({ resource, isBarring }) => isBarring && resource === place.resource),
  );

/** The schedule that would follow if the starts of the attempts failed now. */
const scheduleAfterFailures = memoize((plan: Schedule): Schedule => {
  const isTried = (action: GraphAction): boolean =>
    action.operation === 'start' &&
    findAttempt(plan.status.cib, toPlace(action)) !== undefined &&
    mayPin(plan, toPlace(action));
  return schedule(toInput(plan.status, executeWithFailures(plan, isTried)));
});

/** A starting member that is barred on all other nodes keeps its group on its node. So the schedule lacks a move that a person has requested. */
function pinsFamily(plan: Schedule, { id, places }: Attempt): boolean {
  if (!places.some(place => mayPin(plan, place))) return false;

  const family = findFamily(plan.status, id);
  const isOther = (resource: string): boolean => !places.some(place => place.resource === resource);
  // Without a running relative, this second run of the scheduler is needless.
  const running = plan.status.nodes.flatMap(({ activeResources }) => activeResources.map(getPlaceId));
  if (!running.some(resource => isOther(resource) && findFamily(plan.status, resource) === family))
    return false;

  const actions = listActionsByFamily(scheduleAfterFailures(plan)).get(family) ?? [];
  return actions.some(action => !HARMLESS.includes(action.operation) && isOther(toPlace(action).resource));
}

/** After the cancellation, the schedule has only the usual stop. So the answer stays until the end of the attempt. */
const mustYield = (plan: Schedule, attempt: Attempt): boolean =>
  (attempt.state === 'trying' && attempt.yieldsOn.length > 0) ||
  hasForeignWork(plan, attempt.id, attempt.places) ||
  pinsFamily(plan, attempt);

/**
 * The nodes that must cancel the starts of the attempt. No node is added later:
 * the start on the node to which the group moves is an ordinary one.
 */
export function listYieldingNodes(plan: Schedule, attempt: Trying): readonly string[] {
  const { yieldsOn, places, scope } = attempt;
  if (yieldsOn.length > 0 || !mustYield(plan, attempt)) return yieldsOn;

  const isInScope = (node: string): boolean =>
    scope.kind === 'node' ? scope.node === node : scope.kind !== 'service';
  const isTried = (place: Place): boolean => isStarting(plan, place) || isInScope(place.node);
  return [...new Set(places.filter(isTried).map(({ node }) => node))];
}

/** Whether the probe of a copy has timed out, and another node has a later one, as after its join. The start by hand may have ended since. */
function hasOutdatedProbe(plan: Schedule, copy: FoundCopy): boolean {
  const { status } = plan;
  const probe = findLastRecord(status, copy);
  if (!copy.isUncertain || probe === undefined) return false;

  const endedAt = (probe.lastChange ?? 0) + (probe.executionTime ?? 0) / 1000;
  const plannedProbes = listExecutedActions(plan).filter(isProbe).map(toPlace);
  return status.nodes.some(({ name: node, online }) => {
    if (!online || node === copy.node) return false;

    const place = { resource: copy.resource, node };
    const isProbePlanned = plannedProbes.some(other => isSamePlace(other, place));
    return isProbePlanned || (findLastRecord(status, place)?.lastChange ?? 0) > endedAt;
  });
}

const listFamiliesWithStorage = memoize((status: ClusterStatus): ReadonlySet<string> => {
  const storage = status.resources
    .flatMap(listPrimitives)
    .filter(({ agent }) => agent && mayBeStorage(agent));
  return new Set(storage.map(({ id }) => findFamily(status, id)));
});

const mayUseStorage = (status: ClusterStatus, id: string): boolean =>
  listFamiliesWithStorage(status).has(findFamily(status, id));

export interface StandIn extends Place {
  /** The resource can start elsewhere, so a new probe decides about this copy. */
  readonly needsProbe: boolean;
}

/** The found copies that the scheduler would stop, and start nowhere or for an outdated probe. Without the attempt they would continue. */
export const listStandIns = memoize((plan: Schedule): readonly StandIn[] =>
  listFoundCopies(plan.status).flatMap(copy => {
    const { resource, node, part } = copy;
    const operations = listExecutedActions(plan)
      .filter(action => action.resource?.id === resource)
      .map(({ operation }) => operation);
    if (!operations.includes('stop')) return [];

    // A hidden copy counts as stopped. So the cluster could move its storage, or give up its ticket, while it still runs.
    if (isUnwanted(plan, copy) || needsTicket(plan, part) || mayUseStorage(plan.status, resource)) return [];

    // If the resource can start elsewhere, the copy is stopped first, as in any move.
    const needsProbe = operations.includes('start') || operations.includes('migrate_from');
    return needsProbe && !hasOutdatedProbe(plan, copy) ? [] : { resource, node, needsProbe };
  }),
);

/** The families whose only work is an attempt that nobody has requested, or the repetition of its stop. */
export const listBackgroundFamilies = memoize((plan: Schedule): ReadonlySet<string> => {
  const { retries, confined } = readHealingNotes(plan.status.cib);
  const attempts = retries.filter(
    retry => isAttempting(retry) && !retry.isRequested && !mustYield(plan, retry),
  );
  const stops = confined.filter(({ stop }) => stop?.phase === 'repeating');
  const unneeded = stops.filter(({ resource }) => !hasForeignWork(plan, resource, stops));
  const ids = [...attempts.map(({ id }) => id), ...unneeded.map(({ resource }) => resource)];
  return new Set(ids.map(id => findFamily(plan.status, id)));
});

/** Whether `--wait` and the procedures wait for an action of this resource, or of a node. */
export function isAwaited(plan: Schedule, resource: string | undefined): boolean {
  if (listStandIns(plan).some(copy => copy.resource === resource && !copy.needsProbe)) return false;
  const families = listBackgroundFamilies(plan);
  return !resource || families.size === 0 || !families.has(findFamily(plan.status, resource));
}
