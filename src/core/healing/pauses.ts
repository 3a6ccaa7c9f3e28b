/** Follows each outage: its begin, the outcome of each attempt, the pause until the next one, and its end. Nothing is rehearsed here. */

import { memoize } from '../base/memoize.ts';
import { md5Of } from '../cib/digest.ts';
import type { Hold, Retry } from '../cib/healing-notes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { getPlaceId } from '../status/fenced-failures.ts';
import { attribute } from '../xml/element.ts';
import { findHold } from './holds.ts';
import { dropImpossibleProbes, listOutstanding } from './probes.ts';
import {
  countCopies,
  findLastFailure,
  isBusy,
  isWorking,
  listFailedServices,
  listObstacles,
  type Service,
} from './services.ts';

const FIRST_PAUSE_MS = 10_000;
export const MAX_PAUSE_MS = 300_000;
/** A service that fails again within this time, or within its last pause, continues with longer pauses. */
const MIN_PROBATION_MS = 60_000;

export const findPause = (attempts: number): number => Math.min(FIRST_PAUSE_MS * 2 ** attempts, MAX_PAUSE_MS);

/** Such a hold is checked by the next rehearsal. */
export const isRefusal = (hold: Hold | undefined): boolean =>
  hold === 'interruption' || hold === 'other-obstacle';

export function followOutages(plan: Schedule, retries: readonly Retry[]): readonly Retry[] {
  const down = plan.status.options.stopAll
    ? []
    : listFailedServices(plan).filter(service => listObstacles(service).length > 0);
  const services = new Map(down.map(service => [service.id, service]));
  const known = new Map(retries.map(retry => [retry.id, correctClock(retry, plan.status.now)]));
  return [...new Set([...known.keys(), ...services.keys()])].flatMap(
    id => followOutage(plan, id, services.get(id), known.get(id)) ?? [],
  );
}

/** The clock was set back, or that of the previous DC was ahead. */
const correctClock = (retry: Retry, now: number): Retry =>
  retry.at > now ? { ...retry, at: now, due: now + Math.min(retry.due - retry.at, MAX_PAUSE_MS) } : retry;

function followOutage(
  plan: Schedule,
  id: string,
  service: Service | undefined,
  known: Retry | undefined,
): Retry | undefined {
  const { status } = plan;
  const retry = known?.state === 'recovered' && known.due <= status.now ? undefined : known;
  const verdict = service && findHold(status, service, listObstacles(service));
  if (retry?.state === 'probing' && verdict === undefined && listOutstanding(status.cib, retry).length > 0)
    return dropImpossibleProbes(plan, retry);
  // The ordinary recovery, or the attempt, has not ended. A hold ends the probes at once, and replaces the time of the next attempt.
  const isHeldNow = verdict !== undefined && (retry?.state === 'probing' || retry?.state === 'waiting');
  if (isBusy(plan, id) && !isHeldNow) return retry;
  if (service === undefined) return retry && endOutage(status, retry);
  const next =
    retry === undefined || retry.state === 'recovered'
      ? beginOutage(status, service, retry)
      : continueOutage(status, service, retry);
  if (verdict !== undefined) return { ...next, ...verdict, state: 'held', refused: [], places: [] };
  return next.state === 'held' && !isRefusal(next.hold)
    ? { ...next, state: 'waiting', hold: undefined, subject: '' }
    : next;
}

function endOutage(status: ClusterStatus, retry: Retry): Retry | undefined {
  if (retry.state === 'recovered') return retry;
  if (retry.state !== 'trying' || countCopies(status, retry.id) <= retry.copies) return undefined;
  const due = status.now + Math.max(MIN_PROBATION_MS, findPause(retry.attempts));
  return { ...retry, state: 'recovered', at: status.now, due, places: [], spares: [] };
}

/** `earlier` has had a successful attempt. Without a failure since, the service has lost its node, or lacks further instances. */
function beginOutage(status: ClusterStatus, service: Service, earlier: Retry | undefined): Retry {
  const { now } = status;
  const failedAt = findLastFailure(service);
  const hasSucceeded = earlier !== undefined && failedAt <= earlier.failedAt;
  const { attempts = 0, since = now } = hasSucceeded && earlier.state === 'recovered' ? {} : (earlier ?? {});
  const obstacles = listObstacles(service).toSorted((left, right) => left.time - right.time);
  const recent = hasSucceeded ? [] : obstacles.filter(({ time }) => time + findPause(attempts) > now);
  const spares = [...new Set(obstacles.map(({ node }) => node))].filter(
    node => !recent.some(failure => failure.node === node),
  );
  return {
    ...{ id: service.id, state: 'waiting', since, attempts, at: now, due: now + findPause(attempts) },
    ...{
      node: obstacles.at(-1)?.node ?? '',
      spares,
      refused: [],
      failedAt,
      copies: countCopies(status, service.id),
    },
    ...{ hold: undefined, subject: '', situation: '', places: [] },
  };
}

function continueOutage(status: ClusterStatus, service: Service, retry: Retry): Retry {
  if (isRefusal(retry.hold) && retry.situation !== digestSituation(status))
    return { ...retry, due: Math.min(retry.due, retry.at + FIRST_PAUSE_MS) };
  if (retry.state !== 'trying') return retry;
  if (findLastFailure(service) > retry.failedAt) return beginPause(status, retry);
  if (countCopies(status, retry.id) > retry.copies) return beginOutage(status, service, retry);
  // The old failure is still in the CIB for a moment. If the DC was lost before its deletion, the pause has passed at last.
  return retry.due > status.now ? retry : { ...retry, state: 'waiting', places: [] };
}

export const beginPause = ({ now }: ClusterStatus, retry: Retry): Retry => ({
  ...retry,
  ...{ state: 'waiting', at: now, due: now + findPause(retry.attempts), places: [] },
});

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
