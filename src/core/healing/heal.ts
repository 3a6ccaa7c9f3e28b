/**
 * `self-heal`, as a pure function of the CIB and the time. docs/internals/healing.md has the protocol, and the file of each rule. Invariants:
 *
 * 1. The scheduler alone starts and stops. Healing only requests probes, clears failures, delays a shutdown, hides a stand-in, and writes notes that the status reads.
 * 2. Failures are cleared only after a rehearsal on the same CIB that has interrupted nothing but a following address, and has started only
 *    resources that `coverage.ts` or a person allows. The exception is a failure that healing itself has caused: see `spare-nodes.ts`.
 * 3. Before a retry, each resource that it would start has had a new probe on each node, unless that probe would elect a primary.
 * 4. A schedule that hides a stand-in starts that resource nowhere, except after a new probe of the stand-in.
 * 5. Without a resource that has `self-heal`, the schedule is that of the CIB.
 */

import type { Instant } from '../base/time.ts';
import {
  type Clearing,
  type HealingNotes,
  type HealingStep,
  readHealingNotes,
  withFencedFailures,
  withHealingNotes,
} from '../cib/healing-notes.ts';
import { formatPlace, isSamePlace } from '../cib/note-fields.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { XmlElement } from '../xml/element.ts';
import { advanceAttempts } from './attempts.ts';
import { followFencedFailures } from './brake.ts';
import { followCrashLoops } from './crash-loops.ts';
import { findDeadline } from './deadline.ts';
import { repeatOutdatedProbes } from './delayed-starts.ts';
import { followConfinedFailures } from './failed-stops.ts';
import { findShutdownHold, hideShutdowns } from './held-shutdowns.ts';
import { clearOldFailures } from './old-failures.ts';
import { findDeferral, isIdle } from './other-work.ts';
import { followOutages } from './pauses.ts';
import {
  followLateProbes,
  hideStandIns,
  keepFoundCopies,
  requestProbes,
  startsBesideStandIn,
} from './probes.ts';
import { clearFencedCounts, clearOnPaper } from './rehearse.ts';
import { noteUnmetRequest, reviewRequest } from './requests.ts';
import { clearNeededSpares } from './spare-nodes.ts';
import { listCandidates } from './waves.ts';
import { listStandIns } from './yielding.ts';

export interface Healing extends HealingStep {
  /** The schedule to execute, and the CIB that it was computed from. */
  readonly plan: Schedule;
  readonly cib: XmlElement;
  /** When this function must run again without an event. */
  readonly deadline: Instant | undefined;
}

/** The scheduler's input, and its schedule. */
interface Draft {
  readonly input: ScheduleInput;
  readonly plan: Schedule;
}

/** The first half edits the scheduler's input. The second half decides on the next notes, and on the failures to clear. */
export function heal(input: ScheduleInput): Healing {
  const probing = { ...input, cib: requestProbes(input.cib) };
  let draft: Draft = { input: probing, plan: schedule(probing) };
  const followed = { confined: followConfinedFailures(draft.plan), loops: followCrashLoops(draft.plan) };
  draft = applyStopsAndLoops(draft, followed);
  draft = applyBrake(draft);
  draft = holdShutdowns(draft);
  draft = edit(draft, repeatOutdatedProbes(draft.input.cib, draft.plan));
  const found = keepFoundCopies(draft.plan);
  draft = edit(draft, clearOnPaper(draft.input.cib, found));
  draft = spareStandIns(draft);

  const { plan } = draft;
  const { cib } = draft.input;
  const notes = { ...readHealingNotes(cib), ...followed };
  // The retries stay until the CIB of the cluster has these clearings.
  if (found.length > 0) return { plan, cib, notes, clearings: found, deadline: undefined };
  const attempts = stepAttempts(plan, notes);
  const old = clearOldFailures(plan, notes, { mayRehearse: !attempts.isDue && isIdle(plan) });
  const spares = notes.loops.flatMap(loop => clearNeededSpares(plan, loop));
  const next: HealingNotes = {
    ...notes,
    retries: attempts.retries,
    deferredAt: attempts.deferredAt,
    lateProbes: followLateProbes(input.cib, attempts.retries),
    kept: old.kept,
    // An hour of good running also ends the count of the fencings.
    fenced: clearFencedCounts(notes.fenced, attempts.clearings).filter(
      failure => !old.clearings.some(place => isSamePlace(place, failure)),
    ),
  };
  const clearings = [...attempts.clearings, ...old.clearings, ...spares];
  return { plan, cib, notes: next, clearings, deadline: findDeadline(plan, next, old.due) };
}

function edit(draft: Draft, cib: XmlElement): Draft {
  if (cib === draft.input.cib) return draft;
  const input = { ...draft.input, cib, previousHistories: draft.plan.status.nodeHistories };
  return { input, plan: schedule(input) };
}

type StopsAndLoops = Pick<HealingNotes, 'confined' | 'loops'>;

/** A mere count must not cost a recovery a second run of the scheduler. */
function applyStopsAndLoops(draft: Draft, followed: StopsAndLoops): Draft {
  const { cib } = draft.input;
  const hasEffect = digestEffects(followed) !== digestEffects(readHealingNotes(cib));
  return hasEffect ? edit(draft, withHealingNotes(cib, followed)) : draft;
}

/** The parts of these notes that change the schedule. */
const digestEffects = ({ confined, loops }: StopsAndLoops): string =>
  [
    ...confined.flatMap(({ result, stop }) => (stop === undefined ? [] : `${result} ${stop.phase}`)),
    ...loops.flatMap(({ resource, avoided }) => avoided.map(node => formatPlace({ resource, node }))),
  ].join();

const applyBrake = (draft: Draft): Draft =>
  edit(draft, withFencedFailures(draft.input.cib, followFencedFailures(draft.plan)));

function holdShutdowns(draft: Draft): Draft {
  const { status } = draft.plan;
  return findShutdownHold(status) === undefined ? draft : edit(draft, hideShutdowns(draft.input.cib, status));
}

function spareStandIns(draft: Draft): Draft {
  const hidden = edit(draft, hideStandIns(draft.input.cib, draft.plan));
  return startsBesideStandIn(hidden.plan, listStandIns(draft.plan)) ? draft : hidden;
}

interface AttemptStep extends Pick<HealingNotes, 'retries' | 'deferredAt'> {
  readonly clearings: readonly Clearing[];
  /** An attempt had its turn, or waits for other work. */
  readonly isDue: boolean;
}

function stepAttempts(plan: Schedule, notes: HealingNotes): AttemptStep {
  const reviewed = new Map(notes.retries.map(retry => [retry.id, reviewRequest(plan, retry)]));
  const outages = followOutages(plan, [...reviewed.values()]);
  const candidates = listCandidates(plan, outages);
  const isDue = candidates.length > 0;
  const deferredAt = isDue ? findDeferral(plan, outages, notes.deferredAt) : 0;
  const { changed, clearings } = advanceAttempts(plan, deferredAt === 0 ? candidates : []);
  const retries = outages
    .map(retry => changed.find(({ id }) => id === retry.id) ?? retry)
    .map(retry => noteUnmetRequest(plan, reviewed.get(retry.id), retry));
  return { retries, deferredAt, clearings, isDue };
}
