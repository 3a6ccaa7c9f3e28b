/**
 * The requests of `crm resource retry` that have led to no start. Invariants:
 *
 * 1. No request ends in silence: the note keeps the reason until the next start, failure or request.
 * 2. A request outlasts a fencing, a lost quorum, a procedure and the join of a node, but for five minutes at most.
 *    Later, another repair may have begun.
 * 3. Any other hold ends it, so a maintenance withdraws it.
 */

import { formatList } from '../base/text.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import {
  getHoldKind,
  type HoldKind,
  hasDelayedStart,
  isAttempting,
  isOpenRetry,
  type OpenRetry,
  type Retry,
  type UnmetRequest,
} from '../cib/retry-note.ts';
import { formatHold } from '../report/status/retries.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { findAttemptHold } from './holds.ts';
import { listOutstanding } from './probes.ts';
import { endRequest, renewRequest } from './retry-states.ts';
import { findLastFailure, listFailedServices, listObstacles, type Service } from './services.ts';

const MAX_WAIT_MS = 300_000;
const PASSING_HOLDS: readonly HoldKind[] = ['fencing', 'no-quorum', 'procedure'];

type Obstacle = Pick<UnmetRequest, 'reason' | 'isKept'>;

const findDownService = (plan: Schedule, { id }: Retry): Service | undefined =>
  listFailedServices(plan).find(service => service.id === id && listObstacles(service).length > 0);

function findHoldingObstacle(plan: Schedule, service: Service): Obstacle | undefined {
  const hold = findAttemptHold(plan, service, { isRequested: true });
  return hold && { reason: formatHold(hold), isKept: PASSING_HOLDS.includes(hold.kind) };
}

/** The nodes that are joining, as an obstacle: a start waits for their probes. */
function findJoin({ status }: Schedule): Obstacle | undefined {
  const names = status.nodes.flatMap(({ name, pending }) => (pending ? name : []));
  if (names.length === 0) return undefined;
  return { reason: `${formatList(names)} must join the cluster first`, isKept: true };
}

/** The second limit is for a clock that was set back. */
const isInTime = ({ until }: UnmetRequest, now: number): boolean =>
  now < until && until - now <= 2 * MAX_WAIT_MS;

/** Records the reason (invariant 1). The request ends unless the obstacle will pass and time is left (invariants 2 and 3). */
const withObstacle = (unmet: UnmetRequest, { reason, isKept }: Obstacle, now: number): UnmetRequest =>
  isKept && isInTime(unmet, now)
    ? { ...unmet, reason }
    : { ...unmet, reason, isKept: false, until: Math.min(unmet.until, now) };

/** Runs before a step of healing: a kept request counts again when its obstacle is gone. */
export function reviewRequest(plan: Schedule, retry: Retry): Retry {
  if (!isOpenRetry(retry) || retry.unmet === undefined) return retry;
  const { now } = plan.status;
  const { unmet } = retry;

  // A start or a new failure uses the request up.
  const service = findDownService(plan, retry);
  if (service === undefined || findLastFailure(service) > unmet.failedAt)
    return { ...retry, unmet: undefined };

  // The request has ended, or it already counts again.
  if (!unmet.isKept || retry.isRequested) return retry;

  // Without a hold, the last obstacle stays while the same nodes are joining. It also stays when the time is up, and so ends the request.
  const keepsObstacle = !isInTime(unmet, now) || findJoin(plan)?.reason === unmet.reason;
  const obstacle = findHoldingObstacle(plan, service) ?? (keepsObstacle ? unmet : undefined);
  if (obstacle === undefined) return renewRequest(retry, now);
  return { ...retry, unmet: withObstacle(unmet, obstacle, now) };
}

/** Whether a probe waits for a joining node. That can take hours, if its host runs only Corosync. */
const awaitsJoin = ({ status }: Schedule, retry: OpenRetry): boolean =>
  retry.state === 'probing' &&
  listOutstanding(status.cib, retry).some(({ node }) => status.nodeByName.get(node)?.pending);

function findObstacle(plan: Schedule, service: Service, retry: OpenRetry): Obstacle {
  const join = getHoldKind(retry) === 'interruption' ? undefined : findJoin(plan);
  const reason = retry.state === 'held' ? formatHold(retry.hold) : 'no start was safe after its probes';
  return findHoldingObstacle(plan, service) ?? join ?? { reason, isKept: false };
}

/**
 * Runs after a step of healing, which has led from `before` to `after`.
 * If a request no longer counts after that step, and has had no start, the note gets the reason.
 * Behind an obstacle that will pass, the request is kept as `unmet` (invariant 2).
 */
export function noteUnmetRequest(plan: Schedule, before: Retry | undefined, after: Retry): Retry {
  // Without `before`, the outage has just begun, and has had no request. A service that is no longer down needs no reason.
  const wasRequested = before !== undefined && isOpenRetry(before) && before.isRequested;
  if (!wasRequested || !isOpenRetry(after)) return after;
  const service = findDownService(plan, after);
  if (service === undefined) return after;

  // The probes have no time limit. As an unmet request, the wait for a join gets one (invariant 2).
  // `endRequest` ends the attempt, but is not final: `withObstacle` below can keep the request, and `reviewRequest` then renews it.
  const { now } = plan.status;
  const retry = awaitsJoin(plan, after) ? endRequest(after, now) : after;

  // A request that still counts, or that has had its start, is not unmet.
  const failedAt = findLastFailure(service);
  const hasFailedStart = before.state === 'trying' && failedAt > before.failedAt;
  if (retry.isRequested || hasFailedStart) return retry;

  // A further obstacle gives the request no more time.
  const until = before.unmet?.until ?? now + MAX_WAIT_MS;
  const unmet = { reason: '', isKept: true, until, failedAt };
  return { ...retry, unmet: withObstacle(unmet, findObstacle(plan, service, retry), now) };
}

/**
 * The services whose requested attempt is due or running. `--wait` needs them:
 * between a request, its probes and the clearing, the CIB alone gives no action.
 */
export const listOpenRequests = (plan: Schedule): readonly string[] =>
  readHealingNotes(plan.status.cib)
    .retries.map(retry => reviewRequest(plan, retry))
    .filter(isOpenRetry)
    .filter(retry => !hasDelayedStart(retry))
    .filter(retry => retry.isRequested && (isAttempting(retry) || retry.due <= plan.status.now))
    .map(({ id }) => id);
