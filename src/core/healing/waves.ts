/**
 * Chooses the wave: the attempts that take their next step in this scheduler run.
 * An attempt has two steps: the begin of its probes, and the clearing of its failures after them.
 */

import {
  formatScope,
  type Held,
  isAttempting,
  type Probing,
  type Retry,
  type Scope,
  type Waiting,
} from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { listChoices } from './choices.ts';
import { listOutstanding } from './probes.ts';
import { findPause, isRefused, MAX_PAUSE_MS } from './retry-states.ts';
import {
  findFamily,
  isBusy,
  isWorking,
  listFailedServices,
  listPrimitives,
  type Service,
} from './services.ts';

const MAX_ATTEMPTS_AT_ONCE = 10;
/** The attempts that become due within this time share their rehearsals. */
export const WAVE_MS = 2000;

export interface Candidate {
  readonly retry: Waiting | Held | Probing;
  readonly service: Service;
  readonly scope: Scope;
}

/** Where one start can displace an unrelated service, the outcomes of parallel attempts would need a rehearsal in each combination. */
const isPlacementCoupled = ({ options, resources }: ClusterStatus): boolean =>
  options.placementStrategy !== 'default' ||
  resources
    .flatMap(listPrimitives)
    .some(
      part =>
        isWorking(part) && part.stickiness <= 0 && !part.flags.fenceDevice && part.launcher === undefined,
    );

export const awaitsAttempt = (retry: Retry): boolean => retry.state === 'waiting' || isRefused(retry);

/** The failures that the next attempt would clear, or `undefined` while its pause lasts. */
function chooseScope(plan: Schedule, service: Service, retry: Waiting | Held): Scope | undefined {
  const refused = retry.refused.map(formatScope);
  const choices = listChoices(plan, service, retry).filter(scope => !refused.includes(formatScope(scope)));

  // A spare is a node with only old failures. It needs no pause.
  const [spare] = retry.spares.flatMap(node => choices.filter(scope => formatScope(scope) === node));
  if (spare !== undefined && !retry.isRequested) return spare;

  return retry.due <= plan.status.now ? choices[0] : undefined;
}

/** The next wave: either the attempts whose probes have ended, or attempts that can begin. */
export function listCandidates(plan: Schedule, retries: readonly Retry[]): readonly Candidate[] {
  const { status } = plan;

  // A planned or running action of the family can still change the effect of the attempt. A service without failures has nothing to clear.
  const services = new Map(listFailedServices(plan).map(service => [service.id, service]));
  const idle = retries.flatMap(retry => {
    const service = services.get(retry.id);
    return service === undefined || isBusy(plan, retry.id) ? [] : { retry, service };
  });

  // A wave has one kind of step, and the attempts that have begun come first.
  const probed = idle.flatMap(({ retry, service }) =>
    retry.state === 'probing' && listOutstanding(status.cib, retry).length === 0
      ? { retry, service, scope: retry.scope }
      : [],
  );
  if (probed.length > 0) return probed;

  const due = idle.flatMap(({ retry, service }) => {
    if (retry.state !== 'waiting' && retry.state !== 'held') return [];

    // A hold such as a maintenance forbids the attempt. Only one that rehearsals have caused is rehearsed again.
    const scope = awaitsAttempt(retry) ? chooseScope(plan, service, retry) : undefined;
    return scope === undefined ? [] : { retry, service, scope };
  });
  // Most runs have no due attempt, and `selectWave` reads all resources.
  if (due.length === 0) return [];

  // The services with the shortest pauses, which have failed least, come first. Among equals, the one that has waited longest does.
  due.sort(
    (left, right) =>
      findPause(left.retry.attempts) - findPause(right.retry.attempts) || left.retry.due - right.retry.due,
  );
  return selectWave(status, retries, due);
}

/** Takes as many of the due attempts as may run beside the running ones, in their order. */
function selectWave(
  status: ClusterStatus,
  retries: readonly Retry[],
  due: readonly Candidate[],
): readonly Candidate[] {
  const running = retries.filter(isAttempting);

  // A new wave waits `WAVE_MS` after the last one, so that the attempts of that time share one rehearsal.
  const isWaveRunning = running.some(({ at }) => at + WAVE_MS > status.now);

  // Only recent attempts count against the limit: a start of hours must not end all healing.
  const recent = running.filter(({ at }) => at + MAX_PAUSE_MS > status.now);
  const limit = isPlacementCoupled(status) ? 1 : MAX_ATTEMPTS_AT_ONCE;
  const room = limit - recent.length;

  const familiesInAttempt = new Set(running.map(({ id }) => findFamily(status, id)));
  const wave: Candidate[] = [];
  for (const candidate of due) {
    const { id, attempts, spares } = candidate.retry;

    // A service that has just lost its last good node has had no attempt yet, and tries a spare.
    // It does not wait for services that fail again and again, even if those have used up the limit or have just begun a wave.
    const isFailover =
      attempts === 0 &&
      spares.includes(formatScope(candidate.scope)) &&
      recent.every(other => other.attempts > 1);
    const hasRoom = isFailover ? wave.length < Math.max(room, 1) : !isWaveRunning && wave.length < room;
    if (!hasRoom) continue;

    // The outcome of an attempt changes the effect of a relative's attempt, so a family has one attempt at a time.
    const family = findFamily(status, id);
    if (familiesInAttempt.has(family)) continue;

    familiesInAttempt.add(family);
    wave.push(candidate);
  }
  return wave;
}
