/**
 * Follows each outage: its begin, the outcome of each attempt, the pause until the next one, and its end. Nothing is rehearsed here.
 *
 * A retry is `waiting` during a pause, `probing` and then `trying` during an attempt, and `held` during a hold.
 * After a good attempt it is `recovered`, for a probation.
 */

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

/** The next retries: the earlier ones in their current state, and a new one for each service that failures keep down. */
export function followOutages(plan: Schedule, retries: readonly Retry[]): readonly Retry[] {
  const { now, options } = plan.status;

  // With `stop-all-resources`, no service is meant to run.
  const down = options.stopAll
    ? []
    : listFailedServices(plan).filter(service => listObstacles(service).length > 0);
  const downById = new Map(down.map(service => [service.id, service]));

  // The note of a recovered service ends with its probation.
  const current = retries
    .map(retry => correctClock(retry, now))
    .map(retry => (retry.state === 'trying' ? followDelay(plan, retry) : retry))
    .filter(retry => isOpenRetry(retry) || retry.due > now);
  const retryById = new Map(current.map(retry => [retry.id, retry]));

  const ids = new Set([...retryById.keys(), ...downById.keys()]);
  return [...ids].flatMap(id => followOutage(plan, id, downById.get(id), retryById.get(id)) ?? []);
}

/** Moves a retry from the future to the present: the clock was set back, or that of the previous DC was ahead. */
function correctClock(retry: Retry, now: number): Retry {
  if (retry.at <= now) return retry;
  if (retry.state === 'probing') return { ...retry, at: now };
  return { ...retry, at: now, due: now + Math.min(retry.due - retry.at, MAX_PAUSE_MS) };
}

/** The next retry of one service, or `undefined` if it needs none. `service` is absent if no failure keeps it down. */
function followOutage(
  plan: Schedule,
  id: string,
  service: Service | undefined,
  retry: Retry | undefined,
): Retry | undefined {
  const { status } = plan;

  // A hold ends the probes at once, and replaces the time of the next attempt.
  if (retry?.state === 'probing' || retry?.state === 'waiting') {
    const hold = service && findAttemptHold(plan, service, retry);
    if (hold !== undefined) return holdAttempts(retry, hold);
  }

  // The attempt waits for its probes, but not for one that can never run.
  if (retry?.state === 'probing' && listOutstanding(status.cib, retry).length > 0)
    return dropImpossibleProbes(plan, retry);

  // The ordinary recovery, or the attempt, has not ended, so its outcome is open. Other work may need the cancellation of a start.
  if (isBusy(plan, id))
    return retry?.state === 'trying' ? { ...retry, yieldsOn: listYieldingNodes(plan, retry) } : retry;

  if (retry !== undefined && isStillToStart(service, retry)) return retry;
  if (service === undefined) return retry && endOutage(status, retry);

  // The service is down, and its family has no action left.
  const next =
    retry !== undefined && isOpenRetry(retry)
      ? continueOutage(status, service, retry)
      : describeOutage(status, service, retry);
  const hold = findAttemptHold(plan, service, next);
  if (hold !== undefined) return holdAttempts(next, hold);

  // The reason of an earlier hold is gone. But if rehearsals have refused all attempts, that hold stays until the next rehearsal, or a request.
  const isReleased = next.state === 'held' && (!isRefused(next) || next.isRequested);
  return isReleased ? resumeAttempts(next) : next;
}

/** Whether the start of an attempt waits for a fencing, the quorum or a join. The old failures on the other nodes do not end that attempt. */
const isStillToStart = (service: Service | undefined, retry: Retry): boolean =>
  hasDelayedStart(retry) && (service === undefined || findLastFailure(service) <= retry.failedAt);

function endOutage(status: ClusterStatus, retry: Retry): Recovered | undefined {
  if (retry.state === 'recovered') return retry;

  // Without a further copy from an attempt, a person has ended the outage, or stopped the service.
  const hasHealed = retry.state === 'trying' && countCopies(status, retry.id) > retry.copies;
  return hasHealed ? beginProbation(retry, status.now) : undefined;
}

/** The replica on node1 has returned, and now that on node2 fails. The long pauses of the first one are no reason to keep the second one down. */
const isOfOtherInstance = (service: Service, { scope }: Recovered): boolean =>
  service.top.kind === 'clone' &&
  scope.kind === 'node' &&
  listObstacles(service).every(({ node }) => node !== scope.node);

/** Begins an outage, or its next pause. `earlier` has had a successful attempt. */
function describeOutage(
  { now }: ClusterStatus,
  service: Service,
  earlier: Recovered | Trying | undefined,
): Waiting {
  // Without a failure since that attempt, the service has lost its node, or lacks further instances.
  const hasNoNewFailure = earlier !== undefined && findLastFailure(service) <= earlier.failedAt;

  // A service that fails again during its probation continues the earlier outage, with its longer pauses.
  // So does one whose attempt is still `trying`, and has started only a part of it.
  const isNewOutage =
    earlier === undefined ||
    (earlier.state === 'recovered' && (hasNoNewFailure || isOfOtherInstance(service, earlier)));
  const attempts = isNewOutage ? 0 : earlier.attempts;

  // A node whose failures are all older than the pause is a spare: it is tried at once.
  // Without a new failure, each barred node is one: its failures are from before the good attempt.
  const obstacles = listObstacles(service).toSorted((left, right) => left.time - right.time);
  const recent = hasNoNewFailure ? [] : obstacles.filter(({ time }) => time + findPause(attempts) > now);
  const barredNodes = [...new Set(obstacles.map(({ node }) => node))];
  const spares = barredNodes.filter(node => !recent.some(failure => failure.node === node));

  return beginOutage(earlier, {
    id: service.id,
    since: isNewOutage ? now : earlier.since,
    attempts,
    at: now,
    // The turns begin after the node of the last failure.
    scope: { kind: 'node', node: obstacles.at(-1)?.node ?? '' },
    spares,
    // A request is for all instances of a clone.
    isRequested: earlier?.state === 'trying' && earlier.isRequested,
  });
}

/** The next state of an open retry whose service is still down, and has no action left. */
function continueOutage(status: ClusterStatus, service: Service, retry: OpenRetry): OpenRetry {
  // After a change, the refused rehearsals can have another result. So they do not wait for the longest pause.
  if (retry.state === 'held' && isRefused(retry) && retry.situation !== digestSituation(status))
    return { ...retry, due: Math.min(retry.due, retry.at + FIRST_PAUSE_MS) };
  if (retry.state !== 'trying') return retry;

  if (findLastFailure(service) > retry.failedAt) return failAttempt(retry, status.now);

  // The attempt has started a part of the service, such as one instance of a clone.
  if (countCopies(status, retry.id) > retry.copies) return describeOutage(status, service, retry);

  // The old failure is still in the CIB for a moment. If it outlasts a pause, the DC was lost before the clearing.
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
  const activeTickets = tickets.map(({ granted, standby }) => granted && !standby);
  return md5Of(JSON.stringify([attribute(cib, 'epoch'), placement, activeTickets]));
});
