/**
 * Begins the attempts that are due, and continues those whose probes have ended. Each of these two steps follows a rehearsal.
 * A scheduler run has at most two rehearsals, so that a failover never waits long for the scheduler's thread.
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

const hasGained = ({ status }: Schedule, { end }: Rehearsal, id: string): boolean =>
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

function judgeWave(
  plan: Schedule,
  candidates: readonly Candidate[],
  { isProbed }: { readonly isProbed: boolean },
): Verdict {
  const { status } = plan;
  if (candidates.some(({ retry }) => retry.state === 'probing' && hasMissedCopy(status, retry)))
    return { isHarmless: false };
  const clearings = candidates
    .flatMap(({ service, scope, retry }) => listAttemptClearings(plan, service, scope, retry))
    .filter(place => !(isProbed && endsWithFault(status, place)));
  if (clearings.length === 0) return { isHarmless: false };
  const following = candidates.flatMap(({ service, retry }) => listFollowingAddresses(plan, service, retry));
  const rehearsal = rehearseRetry(plan, clearings, following);
  // An interruption is not the reason if the service could not start anyway, as without its ticket.
  if (!candidates.every(({ service }) => hasGained(plan, rehearsal, service.id)))
    return { isHarmless: false };
  if (isUndoneByRepeatedStop(rehearsal) || movesOutOfReach(plan, following, rehearsal.started))
    return { isHarmless: false };
  if (rehearsal.interrupted.length > 0)
    return {
      isHarmless: false,
      objection: { kind: 'interruption', victimList: formatList(rehearsal.interrupted) },
    };
  // Without `self-heal`, a failed promotion is repeated, too, and the services after it start.
  const liftsBar = ({ service, scope }: Candidate): boolean =>
    scope.kind !== 'node' ||
    service.failures.some(
      failure => failure.isBarring && clearings.some(place => isSamePlace(place, failure)),
    );
  const unasked = candidates.filter(candidate => !candidate.retry.isRequested && liftsBar(candidate));
  const starts = unasked.flatMap(candidate => selectStarts(status, rehearsal, candidate, candidates));
  const objection = findMissingSetting(plan, starts);
  return objection === undefined
    ? { isHarmless: true, rehearsal, clearings }
    : { isHarmless: false, objection };
}

export function advanceAttempts(plan: Schedule, candidates: readonly Candidate[]): Progress {
  const [first] = candidates;
  if (first === undefined) return { changed: [], clearings: [] };
  const { status } = plan;
  const isProbed = first.retry.state === 'probing';
  assert(
    candidates.every(({ retry }) => (retry.state === 'probing') === isProbed),
    'no failure is cleared before the probes',
  );
  const verdict = judgeWave(plan, candidates, { isProbed });
  if (!verdict.isHarmless) {
    // The harm may be that of another candidate.
    if (candidates.length > 1) return advanceAttempts(plan, [first]);
    return { changed: [refuseScope(plan, first, verdict.objection)], clearings: [] };
  }
  const changed = candidates.map(candidate => {
    const { retry, service, scope } = candidate;
    const starts = selectStarts(status, verdict.rehearsal, candidate, candidates);
    if (retry.state !== 'probing') return beginProbes(retry, scope, listPlaces(status, starts), status.now);
    const left = listLeftPlaces(listFollowingAddresses(plan, service, retry), starts).map(toLeftPlace);
    const places = [...retry.places.filter(place => !left.some(other => isSamePlace(other, place))), ...left];
    const before = { failedAt: findLastFailure(service), copies: countCopies(status, service.id) };
    return beginTrial({ ...retry, places }, before, status.now);
  });
  return { changed, clearings: isProbed ? verdict.clearings : [] };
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

function refuseScope(plan: Schedule, { retry, scope }: Candidate, objection: Objection | undefined): Retry {
  const { status } = plan;
  if (retry.state === 'probing') return failAttempt(retry, status.now);
  // The refusal of a spare holds only for its moment: the join of a node, for example, delays all starts.
  if (retry.due > status.now) return dropSpare(retry, scope);
  const situation = (retry.refused.length > 0 && retry.situation) || digestSituation(status);
  // The advice to set `self-heal`, or to request the attempt, is better than that of a cleanup, which interrupts a service.
  const refusal = {
    scope,
    situation,
    objection: objection?.kind === 'no-setting' ? objection : (findObjection(retry) ?? objection),
  };
  return isLastChoice(plan, scope) ? refuseAttempts(retry, refusal, status.now) : passOver(retry, refusal);
}
