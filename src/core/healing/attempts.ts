/**
 * Begins the attempts that are due, and continues those whose probes have ended. Each of these two steps follows a rehearsal.
 * A scheduler run rehearses at most two waves, so that a failover never waits long for the scheduler's thread.
 */

import { assert } from '../base/assert.ts';
import { formatList } from '../base/text.ts';
import type { Clearing } from '../cib/healing-notes.ts';
import { isSamePlace, type Place } from '../cib/note-fields.ts';
import type { Objection, Retry, Waiting } from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isLastChoice, listAttemptClearings, listChoices } from './choices.ts';
import { findMissingSetting } from './coverage.ts';
import { listFollowingAddresses, listLeftPlaces, movesOutOfReach } from './following-addresses.ts';
import { digestSituation } from './pauses.ts';
import { hasMissedCopy, listPlaces, toLeftPlace } from './probes.ts';
import { isUndoneByRepeatedStop, type Rehearsal, rehearseRetry } from './rehearse.ts';
import {
  beginProbes,
  beginTrial,
  dropSpare,
  failAttempt,
  findObjection,
  passOver,
  refuseAttempts,
} from './retry-states.ts';
import { countCopies, endsWithFault, findFamily, findLastFailure, listFailedServices } from './services.ts';
import type { Candidate } from './waves.ts';

interface Progress {
  readonly changed: readonly Retry[];
  readonly clearings: readonly Clearing[];
}

const gainsCopies = ({ status }: Schedule, { end }: Rehearsal, id: string): boolean =>
  countCopies(end, id) > countCopies(status, id);

/** The status after the first attempt that the DC would make for a service, if there is one. */
export function rehearseOutage(plan: Schedule, retry: Waiting): ClusterStatus | undefined {
  const service = listFailedServices(plan).find(({ id }) => id === retry.id);
  if (service === undefined) return undefined;

  for (const scope of listChoices(plan, service)) {
    const verdict = judgeWave(plan, [{ retry, service, scope }], { isProbed: true });
    if (verdict.isHarmless) return verdict.rehearsal.end;
  }
  return undefined;
}

type Verdict =
  | { readonly isHarmless: true; readonly rehearsal: Rehearsal; readonly clearings: readonly Clearing[] }
  /** Without an objection, the attempt would start nothing that lasts, a second copy, or an address out of reach. */
  | { readonly isHarmless: false; readonly objection?: Objection };

/** Rehearses the clearings of these attempts. It is the only way to a retry: see invariant 2 of `heal.ts`. */
function judgeWave(
  plan: Schedule,
  candidates: readonly Candidate[],
  { isProbed }: { readonly isProbed: boolean },
): Verdict {
  const { status } = plan;

  // A probe of this attempt has found a copy that the cluster cannot take over, so the start would add a second one.
  if (candidates.some(({ retry }) => retry.state === 'probing' && hasMissedCopy(status, retry)))
    return { isHarmless: false };

  // A node whose new probe has failed keeps its failure. Before the probes, the cause of such a fault may be gone.
  const clearings = candidates
    .flatMap(({ service, scope, retry }) => listAttemptClearings(plan, service, scope, retry))
    .filter(place => !(isProbed && endsWithFault(status, place)));

  // Nothing is left to clear if the scope is empty, or all its probes have failed. Any start in the rehearsal would then be due anyway.
  if (clearings.length === 0) return { isHarmless: false };

  // The running address of a group may move with its application, which then is no interruption.
  const following = candidates.flatMap(({ service, retry }) => listFollowingAddresses(plan, service, retry));
  const rehearsal = rehearseRetry(plan, clearings, following);

  // The attempt is useless if the service cannot start anyway, as without its ticket. The status must not blame an interruption then.
  const isUseful = candidates.every(({ service }) => gainsCopies(plan, rehearsal, service.id));
  if (!isUseful) return { isHarmless: false };

  // The repetition of a relative's failed stop would end the started resource again.
  if (isUndoneByRepeatedStop(rehearsal)) return { isHarmless: false };

  // The address would move to a node that has lost a connection, where no client could reach it.
  if (movesOutOfReach(plan, following, rehearsal.started)) return { isHarmless: false };

  // An attempt takes nothing from a running service.
  if (rehearsal.interrupted.length > 0) {
    const victimList = formatList(rehearsal.interrupted);
    return { isHarmless: false, objection: { kind: 'interruption', victimList } };
  }

  // A person may be repairing the data of a resource that would start. So each must be covered (`coverage.ts`), with two exceptions:
  // a person has requested the attempt, or it lifts no bar and only repeats a promotion.
  const unasked = candidates.filter(
    candidate => !candidate.retry.isRequested && liftsBar(candidate, clearings),
  );
  const starts = unasked.flatMap(candidate => selectStarts(status, rehearsal, candidate, candidates));
  const objection = findMissingSetting(plan, starts);
  if (objection !== undefined) return { isHarmless: false, objection };

  return { isHarmless: true, rehearsal, clearings };
}

/**
 * Whether the attempt may clear a failure that bars a node. Otherwise it only repeats a promotion, and needs no setting: without
 * `self-heal`, a failed promotion is repeated, too, and the services after it start.
 */
const liftsBar = ({ service, scope }: Candidate, clearings: readonly Clearing[]): boolean =>
  scope.kind !== 'node' ||
  service.failures.some(failure => failure.isBarring && clearings.some(place => isSamePlace(place, failure)));

/** Takes a wave one step further: from the pause to the probes, or from the ended probes to the clearing. Returns the changed retries. */
export function advanceAttempts(plan: Schedule, candidates: readonly Candidate[]): Progress {
  const [first] = candidates;
  if (first === undefined) return { changed: [], clearings: [] };

  const isProbed = first.retry.state === 'probing';
  assert(
    candidates.every(({ retry }) => (retry.state === 'probing') === isProbed),
    'no failure is cleared before the probes',
  );

  const verdict = judgeWave(plan, candidates, { isProbed });
  if (!verdict.isHarmless) {
    // The harm may be that of another candidate, so the first one gets a rehearsal alone. The others wait for the next scheduler run.
    if (candidates.length > 1) return advanceAttempts(plan, [first]);
    return { changed: [refuseScope(plan, first, verdict.objection)], clearings: [] };
  }

  const changed = candidates.map(candidate => {
    const starts = selectStarts(plan.status, verdict.rehearsal, candidate, candidates);
    return advanceAttempt(plan, candidate, starts);
  });

  // The failures stay during the probes. Otherwise a start could overtake the probe that finds a copy (invariant 3 of `heal.ts`).
  return { changed, clearings: isProbed ? verdict.clearings : [] };
}

/** The next state of an attempt whose rehearsal was harmless, and has had these starts. */
function advanceAttempt(
  plan: Schedule,
  { retry, service, scope }: Candidate,
  starts: readonly Place[],
): Retry {
  const { status } = plan;
  if (retry.state !== 'probing') return beginProbes(retry, scope, listPlaces(status, starts), status.now);

  // The stop of an address that moves with the service belongs to the attempt, too.
  const leftPlaces = listLeftPlaces(listFollowingAddresses(plan, service, retry), starts).map(toLeftPlace);
  const otherPlaces = retry.places.filter(place => !leftPlaces.some(left => isSamePlace(left, place)));

  // A later failure, or a further copy, shows the outcome of the attempt.
  const before = { failedAt: findLastFailure(service), copies: countCopies(status, service.id) };
  return beginTrial({ ...retry, places: [...otherPlaces, ...leftPlaces] }, before, status.now);
}

/**
 * The starts of a wave's rehearsal that belong to one candidate: all but those in the families of the other candidates.
 * A start in a family without an attempt, such as one on a remote node that returns, can follow from each candidate.
 */
function selectStarts(
  status: ClusterStatus,
  { started }: Rehearsal,
  candidate: Candidate,
  wave: readonly Candidate[],
): readonly Place[] {
  const otherFamilies = wave
    .filter(other => other !== candidate)
    .map(({ service }) => findFamily(status, service.id));
  return started.filter(({ resource }) => !otherFamilies.includes(findFamily(status, resource)));
}

/** The next state of a retry whose scope a rehearsal has ruled out. */
function refuseScope(plan: Schedule, { retry, scope }: Candidate, objection: Objection | undefined): Retry {
  const { status } = plan;

  // The rehearsal before the probes was harmless. So a probe has found a fault or a copy, or the cluster has changed since.
  if (retry.state === 'probing') return failAttempt(retry, status.now);

  // Only a spare is tried before the end of the pause. Its refusal holds only for its moment: the join of a node, for example, delays all starts.
  if (retry.due > status.now) return dropSpare(retry, scope);

  // A changed situation shortens the hold after the refusals. Its digest is that of the first one, so that a change between two counts, too.
  const firstSituation = retry.refused.length > 0 ? retry.situation : undefined;
  const situation = firstSituation || digestSituation(status);

  // The advice to set `self-heal`, or to request the attempt, is better than that of a cleanup, which interrupts a service.
  const bestObjection = objection?.kind === 'no-setting' ? objection : (findObjection(retry) ?? objection);

  const refusal = { scope, situation, objection: bestObjection };
  // With a scope left, the next scheduler run rehearses that one. Otherwise a hold keeps the same rehearsals from running each time.
  return isLastChoice(plan, scope) ? refuseAttempts(retry, refusal, status.now) : passOver(retry, refusal);
}
