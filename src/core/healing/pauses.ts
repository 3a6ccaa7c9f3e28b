/** Follows each outage: its begin, the outcome of each attempt, the pause until the next one, and its end. Nothing is rehearsed here. */

import { memoize } from '../base/memoize.ts';
import { md5Of } from '../cib/digest.ts';
import {
  hasDelayedStart,
  isOpenRetry,
  type OpenRetry,
  type Recovered,
  type Retry,
  type Trying,
  type Waiting,
} from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { getPlaceId } from '../status/healing-settings.ts';
import { attribute } from '../xml/element.ts';
import { followDelay } from './delayed-starts.ts';
import { findAttemptHold } from './holds.ts';
import { dropImpossibleProbes, listOutstanding } from './probes.ts';
import {
  beginOutage,
  beginProbation,
  FIRST_PAUSE_MS,
  failAttempt,
  findPause,
  holdAttempts,
  isRefused,
  MAX_PAUSE_MS,
  resumeAttempts,
} from './retry-states.ts';
import {
  countCopies,
  findLastFailure,
  isBusy,
  isWorking,
  listFailedServices,
  listObstacles,
  type Service,
} from './services.ts';
import { listYieldingNodes } from './yielding.ts';

export function followOutages(plan: Schedule, retries: readonly Retry[]): readonly Retry[] {
  const { now, options } = plan.status;
  const down = options.stopAll
    ? []
    : listFailedServices(plan).filter(service => listObstacles(service).length > 0);
  const services = new Map(down.map(service => [service.id, service]));
  const current = retries
    .map(retry => correctClock(retry, now))
    .map(retry => (retry.state === 'trying' ? followDelay(plan, retry) : retry))
    .filter(retry => isOpenRetry(retry) || retry.due > now);
  const known = new Map(current.map(retry => [retry.id, retry]));
  return [...new Set([...known.keys(), ...services.keys()])].flatMap(
    id => followOutage(plan, id, services.get(id), known.get(id)) ?? [],
  );
}

/** The clock was set back, or that of the previous DC was ahead. */
function correctClock(retry: Retry, now: number): Retry {
  if (retry.at <= now) return retry;
  if (retry.state === 'probing') return { ...retry, at: now };
  return { ...retry, at: now, due: now + Math.min(retry.due - retry.at, MAX_PAUSE_MS) };
}

/** `service` is absent if no failure keeps it down. */
function followOutage(
  plan: Schedule,
  id: string,
  service: Service | undefined,
  retry: Retry | undefined,
): Retry | undefined {
  const { status } = plan;
  if (retry?.state === 'probing' || retry?.state === 'waiting') {
    // A hold ends the probes at once, and replaces the time of the next attempt.
    const hold = service && findAttemptHold(plan, service, retry);
    if (hold !== undefined) return holdAttempts(retry, hold);
  }
  if (retry?.state === 'probing' && listOutstanding(status.cib, retry).length > 0)
    return dropImpossibleProbes(plan, retry);
  // The ordinary recovery, or the attempt, has not ended.
  if (isBusy(plan, id))
    return retry?.state === 'trying' ? { ...retry, yieldsOn: listYieldingNodes(plan, retry) } : retry;
  if (retry !== undefined && isStillToStart(service, retry)) return retry;
  if (service === undefined) return retry && endOutage(status, retry);
  const next =
    retry !== undefined && isOpenRetry(retry)
      ? continueOutage(status, service, retry)
      : describeOutage(status, service, retry);
  const hold = findAttemptHold(plan, service, next);
  if (hold !== undefined) return holdAttempts(next, hold);
  return next.state === 'held' && (!isRefused(next) || next.isRequested) ? resumeAttempts(next) : next;
}

/** The old failures on the other nodes do not end the attempt. */
const isStillToStart = (service: Service | undefined, retry: Retry): boolean =>
  hasDelayedStart(retry) && (service === undefined || findLastFailure(service) <= retry.failedAt);

function endOutage(status: ClusterStatus, retry: Retry): Recovered | undefined {
  if (retry.state === 'recovered') return retry;
  // Otherwise a person has ended the outage, or stopped the service.
  const hasHealed = retry.state === 'trying' && countCopies(status, retry.id) > retry.copies;
  return hasHealed ? beginProbation(retry, status.now) : undefined;
}

/** The replica on node1 has returned, and now that on node2 fails. The long pauses of the first one are no reason to keep the second one down. */
const isOfOtherInstance = (service: Service, { scope }: Recovered): boolean =>
  service.top.kind === 'clone' &&
  scope.kind === 'node' &&
  listObstacles(service).every(({ node }) => node !== scope.node);

/** `earlier` has had a successful attempt. Without a failure since, the service has lost its node, or lacks further instances. */
function describeOutage(
  { now }: ClusterStatus,
  service: Service,
  earlier: Recovered | Trying | undefined,
): Waiting {
  const hasSucceeded = earlier !== undefined && findLastFailure(service) <= earlier.failedAt;
  const isNew =
    earlier === undefined ||
    (earlier.state === 'recovered' && (hasSucceeded || isOfOtherInstance(service, earlier)));
  const attempts = isNew ? 0 : earlier.attempts;
  const obstacles = listObstacles(service).toSorted((left, right) => left.time - right.time);
  const recent = hasSucceeded ? [] : obstacles.filter(({ time }) => time + findPause(attempts) > now);
  const nodes = [...new Set(obstacles.map(({ node }) => node))];
  return beginOutage(earlier, {
    id: service.id,
    since: isNew ? now : earlier.since,
    attempts,
    at: now,
    scope: { kind: 'node', node: obstacles.at(-1)?.node ?? '' },
    spares: nodes.filter(node => !recent.some(failure => failure.node === node)),
    // A request is for all instances of a clone.
    isRequested: earlier?.state === 'trying' && earlier.isRequested,
  });
}

function continueOutage(status: ClusterStatus, service: Service, retry: OpenRetry): OpenRetry {
  if (retry.state === 'held' && isRefused(retry) && retry.situation !== digestSituation(status))
    return { ...retry, due: Math.min(retry.due, retry.at + FIRST_PAUSE_MS) };
  if (retry.state !== 'trying') return retry;
  if (findLastFailure(service) > retry.failedAt) return failAttempt(retry, status.now);
  if (countCopies(status, retry.id) > retry.copies) return describeOutage(status, service, retry);
  // The old failure is still in the CIB for a moment.
  return retry.due > status.now ? retry : resumeAttempts(retry);
}

/** The main inputs of a rehearsal. Attributes and dates in rules are left to the rehearsal after the longest pause. */
export const digestSituation = memoize(({ cib, nodes, tickets }: ClusterStatus): string => {
  const placement = nodes.map(({ online, standby, pending, activeResources }) => [
    ...[online, standby, pending],
    ...activeResources
      .filter(isWorking)
      .map(part => `${getPlaceId(part)} ${part.role}`)
      .sort(),
  ]);
  return md5Of(
    JSON.stringify([
      attribute(cib, 'epoch'),
      placement,
      tickets.map(({ granted, standby }) => granted && !standby),
    ]),
  );
});
