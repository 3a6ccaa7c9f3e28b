/**
 * Suppose that a program ends a second after each start. Each start succeeds, so the service is "started" most of the time, and serves
 * nobody. So a primitive is on probation after a failure, until it has run for a minute. A crash in that time makes it unstable.
 */

import { memoize } from '../base/memoize.ts';
import { formatPlace, type Place } from '../cib/note-fields.ts';
import {
  findBrokenProbation,
  isRunOn,
  listDeletedCrashes,
  type Probation,
  type RunFailure,
  readServiceNotes,
} from '../cib/service-notes.ts';
import { concernsPrimary, isRecurring } from '../operation-history/operation-record.ts';
import { findRunFailure } from '../operation-history/runs.ts';
import { getDisplayId, getTopResource } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findPlacedResource, getServiceId } from '../status/healing-settings.ts';
import { listRecords } from '../status/history/doubts.ts';
import { getFailCount } from '../status/history/fail-counts.ts';
import {
  type Copy,
  findStartTime,
  isBlockedByStop,
  isWorkingCopy,
  listCopies,
  listLeaves,
} from './copies.ts';

const PROBATION_MS = 60_000;
const MONITOR_MARGIN_MS = 10_000;

/** A minute without a monitor proves nothing. */
export function findProbationMs({ operations }: ResourceStatus): number {
  const intervals = operations.flatMap(({ name, interval, enabled }) =>
    name === 'monitor' && enabled && interval > 0 ? interval : [],
  );
  return intervals.length === 0
    ? PROBATION_MS
    : Math.max(PROBATION_MS, Math.min(...intervals) + MONITOR_MARGIN_MS);
}

/** False for a file of Pacemaker, and until the first transition of a new DC. */
export const hasCurrentNotes = ({ cib, dc }: ClusterStatus): boolean => readServiceNotes(cib).dc === dc?.name;

const isInstance = (resource: ResourceStatus): boolean => getTopResource(resource).kind === 'clone';

const locateFailure = (
  resource: ResourceStatus,
  { node, isOfPrimary }: Pick<RunFailure, 'node' | 'isOfPrimary'>,
): Place & { readonly service: string } => ({
  service: getServiceId(resource),
  resource: getDisplayId(resource),
  node: isInstance(resource) && !isOfPrimary ? node : '',
});

export function isCopyAt({ resource, node, isPrimary }: Copy, place: Place): boolean {
  if (getDisplayId(resource) !== place.resource) return false;
  return place.node === '' ? isPrimary || !isInstance(resource) : place.node === node.name;
}

export function listCopiesOn(status: ClusterStatus, probation: Probation): readonly Copy[] {
  const top = status.resourceById.get(probation.service);
  return (top === undefined ? [] : listLeaves(top))
    .flatMap(leaf => listCopies(status, leaf))
    .filter(copy => isCopyAt(copy, probation));
}

/** Sets the end of a probation whose primitive runs. Returns nothing after that end. */
function advanceProbation(status: ClusterStatus, probation: Probation): Probation | undefined {
  const { now } = status;
  if (probation.until !== 0 && probation.until <= now) return undefined;
  const working = listCopiesOn(status, probation).filter(isWorkingCopy);
  if (working[0] === undefined) return probation;
  // The scheduler can run long after the start. The clock of that node can be behind, but no start precedes its failure.
  const startedAt = Math.max(findStartTime(status, working) ?? now, probation.at);
  // The minimum limits the wait for a clock that is ahead.
  const length = findProbationMs(working[0].resource);
  const until = Math.min(probation.until || startedAt + length, now + length);
  return until > now ? { ...probation, until } : undefined;
}

const listRunFailures = (status: ClusterStatus): readonly RunFailure[] =>
  [...status.resourceById.values()]
    .filter(({ kind, activeOn }) => kind === 'primitive' && activeOn.length > 0)
    .flatMap(resource => listCopies(status, resource))
    .filter(({ condition }) => condition === 'failed')
    .flatMap(({ resource, node }) => {
      const failure = findRunFailure(
        { resource: resource.id, node: node.name },
        listRecords(status, resource, node),
      );
      return failure !== undefined && (failure.isCrash || resource.flags.failed) ? failure : [];
    });

/** The notes for the next transition. */
export function followProbations(status: ClusterStatus): readonly Probation[] {
  const known = readServiceNotes(status.cib).probations;
  const advanced = known.flatMap(probation => advanceProbation(status, probation) ?? []);
  const next = new Map(advanced.map(probation => [formatPlace(probation), probation]));
  const moved = advanced.filter(({ node, run }) => node !== '' && !isRunOn(run, node));
  for (const failure of [...listDeletedCrashes(status.cib), ...listRunFailures(status)]) {
    const resource = findPlacedResource(status, failure.resource);
    if (resource === undefined) continue;
    const place = locateFailure(resource, failure);
    const { run } = failure;
    const own = next.get(formatPlace(place));
    // The note of an instance moves to its next node while the failed copy is still stopping.
    const noted =
      own?.run === run ? own : moved.find(other => other.run === run && other.resource === place.resource);
    if (noted !== undefined) {
      // With `on-fail=ignore`, one run can recover and fail again.
      next.set(formatPlace(noted), { ...noted, until: 0 });
      continue;
    }
    const broken = failure.isCrash ? findBrokenProbation(known, place, status.now) : undefined;
    const isUnstable = broken !== undefined || own?.isUnstable === true;
    const wasBlocked =
      !failure.isCrash &&
      resource.flags.blocked &&
      listCopies(status, resource).some(copy => isBlockedByStop(status, copy));
    next.set(formatPlace(place), {
      ...place,
      ...(wasBlocked && { wasBlocked }),
      run,
      isUnstable,
      since: (own ?? broken)?.since ?? status.now,
      at: status.now,
      until: 0,
    });
  }
  return [...next.values()];
}

/** By service. The DC deletes a note at its end, so the clock of the reader does not matter. */
export const indexUnstable = memoize((status: ClusterStatus): ReadonlyMap<string, readonly Probation[]> => {
  const { probations } = readServiceNotes(status.cib);
  const present = hasCurrentNotes(status)
    ? probations
    : [...probations, ...estimateProbations(status)].flatMap(
        probation => advanceProbation(status, probation) ?? [],
      );
  return Map.groupBy(
    present.filter(({ isUnstable }) => isUnstable),
    ({ service }) => service,
  );
});

/** Without notes, the time of the failure before the last one is unknown. So each further crash counts as an early one. */
function estimateProbations(status: ClusterStatus): readonly Probation[] {
  const query = { now: Math.floor(status.now / 1000), effective: false };
  return status.failures.flatMap(({ resource: id, node, record }) => {
    const resource = findPlacedResource(status, id);
    if (resource === undefined || resource.flags.failureIgnored || !isRecurring(record)) return [];
    const isRecent = status.now - (record.lastChange ?? 0) * 1000 < 2 * findProbationMs(resource);
    const place = locateFailure(resource, { node: node.name, isOfPrimary: concernsPrimary(record) });
    const nodes = place.node === '' ? status.nodes : [node];
    const count = nodes.reduce((sum, other) => sum + getFailCount(resource, other, query).count, 0);
    return isRecent && count > 1 ? { ...place, run: '', isUnstable: true, since: 0, at: 0, until: 0 } : [];
  });
}
