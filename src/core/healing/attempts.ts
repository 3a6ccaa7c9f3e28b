/**
 * Begins the attempts that are due, and continues those whose probes have ended. Each of these two steps follows a rehearsal.
 * A scheduler run has at most two rehearsals, so that a failover never waits long for the scheduler's thread.
 */

import { formatList } from '../base/text.ts';
import type { Place } from '../cib/healing-notes.ts';
import { type Clearing, isAttempting, type Retry } from '../cib/healing-notes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isLastChoice, listAttemptClearings, listChoices } from './choices.ts';
import { beginPause, digestSituation, findPause, isRefusal, MAX_PAUSE_MS } from './pauses.ts';
import { listOutstanding, listPlaces } from './probes.ts';
import { type Rehearsal, rehearseRetry } from './rehearse.ts';
import {
  countCopies,
  endsWithFault,
  findFamily,
  findLastFailure,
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
  readonly retry: Retry;
  readonly service: Service;
  readonly node: string;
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

export const awaitsAttempt = ({ state, hold }: Retry): boolean => state === 'waiting' || isRefusal(hold);

function chooseNode(status: ClusterStatus, service: Service, retry: Retry): string | undefined {
  const choices = listChoices(status, service, retry.node).filter(node => !retry.refused.includes(node));
  return (
    retry.spares.find(node => choices.includes(node)) ?? (retry.due <= status.now ? choices[0] : undefined)
  );
}

export function listCandidates(plan: Schedule, retries: readonly Retry[]): readonly Candidate[] {
  const { status } = plan;
  const services = new Map(listFailedServices(plan).map(service => [service.id, service]));
  const idle = retries.flatMap(retry => {
    const service = services.get(retry.id);
    return service === undefined || isBusy(plan, retry.id) ? [] : { retry, service };
  });
  const probed = idle.filter(
    ({ retry }) => retry.state === 'probing' && listOutstanding(status.cib, retry).length === 0,
  );
  if (probed.length > 0) return probed.map(entry => ({ ...entry, node: entry.retry.node }));
  const due = idle
    .flatMap(({ retry, service }) => {
      const node = awaitsAttempt(retry) ? chooseNode(status, service, retry) : undefined;
      return node === undefined ? [] : { retry, service, node };
    })
    .sort(
      (left, right) =>
        findPause(left.retry.attempts) - findPause(right.retry.attempts) || left.retry.due - right.retry.due,
    );
  return due.length === 0 ? [] : selectWave(status, retries, due);
}

function selectWave(
  status: ClusterStatus,
  retries: readonly Retry[],
  due: readonly Candidate[],
): readonly Candidate[] {
  const running = retries.filter(isAttempting);
  // A start of hours must not end all healing.
  const recent = running.filter(({ at }) => at + MAX_PAUSE_MS > status.now);
  const room = (isPlacementCoupled(status) ? 1 : MAX_ATTEMPTS_AT_ONCE) - recent.length;
  const isWaveRunning = running.some(({ at }) => at + WAVE_MS > status.now);
  const families = new Set(running.map(({ id }) => findFamily(status, id)));
  const wave: Candidate[] = [];
  for (const candidate of due) {
    const { id, attempts, spares } = candidate.retry;
    // A service that has just lost its last good node does not wait for services that fail again and again.
    const isFailover =
      attempts === 0 && spares.includes(candidate.node) && recent.every(other => other.attempts > 1);
    const hasRoom = isFailover ? wave.length < Math.max(room, 1) : !isWaveRunning && wave.length < room;
    if (!hasRoom || families.has(findFamily(status, id))) continue;
    families.add(findFamily(status, id));
    wave.push(candidate);
  }
  return wave;
}

interface Progress {
  readonly changed: readonly Retry[];
  readonly clearings: readonly Clearing[];
}

const hasGained = ({ status }: Schedule, { end }: Rehearsal, id: string): boolean =>
  countCopies(end, id) > countCopies(status, id);

/** The status after the first attempt that the DC would make for a service, if there is one. */
export function rehearseOutage(plan: Schedule, id: string): ClusterStatus | undefined {
  const service = listFailedServices(plan).find(other => other.id === id);
  if (service === undefined) return undefined;
  for (const node of listChoices(plan.status, service, '')) {
    const clearings = listAttemptClearings(plan, service, node).filter(
      place => !endsWithFault(plan.status, place),
    );
    const rehearsal = clearings.length === 0 ? undefined : rehearseRetry(plan, clearings);
    if (rehearsal?.interrupted.length === 0 && hasGained(plan, rehearsal, id)) return rehearsal.end;
  }
  return undefined;
}

export function advanceAttempts(plan: Schedule, candidates: readonly Candidate[]): Progress {
  const [first] = candidates;
  if (first === undefined) return { changed: [], clearings: [] };
  const { status } = plan;
  const isProbed = first.retry.state === 'probing';
  const clearings = candidates
    .flatMap(({ service, node }) => listAttemptClearings(plan, service, node))
    .filter(place => !(isProbed && endsWithFault(status, place)));
  const rehearsal = clearings.length === 0 ? undefined : rehearseRetry(plan, clearings);
  if (
    rehearsal?.interrupted.length === 0 &&
    candidates.every(({ service }) => hasGained(plan, rehearsal, service.id))
  ) {
    if (isProbed) return { changed: candidates.map(candidate => beginTrial(status, candidate)), clearings };
    return {
      changed: candidates.map(candidate =>
        beginProbes(status, candidate, selectStarts(status, rehearsal, candidate, candidates)),
      ),
      clearings: [],
    };
  }
  if (candidates.length > 1) return advanceAttempts(plan, [first]);
  return {
    changed: [
      isProbed ? beginPause(status, first.retry) : refuseNode(plan, first, rehearsal?.interrupted ?? []),
    ],
    clearings: [],
  };
}

/** A start in a family without an attempt, such as one on a remote node that returns, can follow from each of them. */
function selectStarts(
  status: ClusterStatus,
  { started }: Rehearsal,
  own: Candidate,
  all: readonly Candidate[],
): readonly Place[] {
  const others = all.filter(other => other !== own).map(({ service }) => findFamily(status, service.id));
  return started.filter(({ resource }) => !others.includes(findFamily(status, resource)));
}

const beginProbes = (
  status: ClusterStatus,
  { retry, node }: Candidate,
  started: readonly Place[],
): Retry => ({
  ...retry,
  ...{
    state: 'probing',
    attempts: retry.attempts + 1,
    at: status.now,
    node,
    places: listPlaces(status, started),
  },
  ...{ spares: retry.spares.filter(spare => spare !== node), refused: [], hold: undefined },
  // The health names the command for a node that was passed over.
  subject: retry.refused.length > 0 ? retry.subject : '',
});

const beginTrial = (status: ClusterStatus, { retry, service }: Candidate): Retry => ({
  ...retry,
  ...{ state: 'trying', due: status.now + findPause(retry.attempts) },
  ...{ failedAt: findLastFailure(service), copies: countCopies(status, service.id) },
});

function refuseNode(plan: Schedule, { retry, node }: Candidate, interrupted: readonly string[]): Retry {
  const { status } = plan;
  const subject = (retry.refused.length > 0 && retry.subject) || formatList(interrupted);
  const spares = retry.spares.filter(spare => spare !== node);
  // A refusal holds only for its moment: the join of a node, for example, delays all starts.
  if (retry.due > status.now) return { ...retry, spares };
  const situation = retry.refused.length > 0 ? retry.situation : digestSituation(status);
  if (!isLastChoice(plan, node))
    return { ...retry, subject, spares, situation, refused: [...retry.refused, node] };
  return {
    ...{
      ...retry,
      state: 'held',
      hold: subject === '' ? 'other-obstacle' : 'interruption',
      subject,
      spares: [],
      refused: [],
    },
    ...{ at: status.now, due: status.now + MAX_PAUSE_MS, situation },
  };
}
