/**
 * `self-heal`, as a pure function of the CIB and the time. docs/internals/healing.md has the protocol, and the file of each rule.
 *
 * Invariants:
 *
 * 1. The scheduler alone starts and stops. Healing only requests probes, clears failures, delays a shutdown, hides a stand-in, and writes notes that the status reads.
 * 2. Failures are cleared only after a rehearsal on the same CIB that has interrupted nothing but a following address or a fence device,
 *    and has started only resources that `coverage.ts` or a person allows. There are two exceptions. A failure that healing itself has
 *    caused needs no rehearsal (`spare-nodes.ts`). An attempt that only repeats a promotion needs no setting (`liftsBar` in `attempts.ts`).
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

type StopsAndLoops = Pick<HealingNotes, 'confined' | 'loops'>;

/** Computes the schedule to execute, the next healing notes, and the failures that the DC must clear. */
export function heal(input: ScheduleInput): Healing {
  const { draft, stopsAndLoops, adoptions } = prepareSchedule(input);
  const { plan } = draft;
  const { cib } = draft.input;
  const notes = { ...readHealingNotes(cib), ...stopsAndLoops };

  // The schedule already assumes these clearings. The retries stay as they are until the CIB of the cluster has them, too.
  if (adoptions.length > 0) return { plan, cib, notes, clearings: adoptions, deadline: undefined };

  // Attempts and recoveries come first: the rehearsal for an old failure would delay them.
  const attempts = stepAttempts(plan, notes);
  const oldFailures = clearOldFailures(plan, notes, { mayRehearse: !attempts.isDue && isIdle(plan) });
  const spareClearings = notes.loops.flatMap(loop => clearNeededSpares(plan, loop));
  const clearings = [...attempts.clearings, ...oldFailures.clearings, ...spareClearings];

  const nextNotes: HealingNotes = {
    ...notes,
    retries: attempts.retries,
    deferredAt: attempts.deferredAt,
    lateProbes: followLateProbes(input.cib, attempts.retries),
    kept: oldFailures.kept,
    // An attempt ends only the fail count that a note on a fencing stands for, so the brake still counts that fencing.
    // The clearing after an hour of good running deletes the whole note.
    fenced: clearFencedCounts(notes.fenced, attempts.clearings).filter(
      failure => !oldFailures.clearings.some(place => isSamePlace(place, failure)),
    ),
  };
  return { plan, cib, notes: nextNotes, clearings, deadline: findDeadline(plan, nextNotes, oldFailures.due) };
}

interface Preparation {
  readonly draft: Draft;
  /** The current notes of these two kinds. The input of the draft has them only if they change the schedule. */
  readonly stopsAndLoops: StopsAndLoops;
  /** The clearings that let a copy stay where a probe has found it. */
  readonly adoptions: readonly Clearing[];
}

/** Edits the scheduler's input step by step (invariant 1). Each step reads the schedule that the previous one has left. */
function prepareSchedule(input: ScheduleInput): Preparation {
  const withProbes = { ...input, cib: requestProbes(input.cib) };
  let draft: Draft = { input: withProbes, plan: schedule(withProbes) };

  // These notes change the reaction to a failure: which stop is repeated, which service moves, and which node is fenced.
  const stopsAndLoops = { confined: followConfinedFailures(draft.plan), loops: followCrashLoops(draft.plan) };
  draft = applyStopsAndLoops(draft, stopsAndLoops);
  draft = applyBrake(draft);
  draft = holdShutdowns(draft);

  // A person may have started a service by hand. These steps find that copy, and keep the scheduler from stopping it.
  draft = reschedule(draft, repeatOutdatedProbes(draft.input.cib, draft.plan));
  const adoptions = keepFoundCopies(draft.plan);
  draft = reschedule(draft, clearOnPaper(draft.input.cib, adoptions));
  draft = protectStandIns(draft);

  return { draft, stopsAndLoops, adoptions };
}

/** Runs the scheduler on an edited CIB. A step without an edit returns the same object, and costs no run (invariant 5). */
function reschedule(draft: Draft, cib: XmlElement): Draft {
  if (cib === draft.input.cib) return draft;
  const input = { ...draft.input, cib, previousHistories: draft.plan.status.nodeHistories };
  return { input, plan: schedule(input) };
}

/** A note in which only a count has changed must not cost a recovery a second run of the scheduler. */
function applyStopsAndLoops(draft: Draft, notes: StopsAndLoops): Draft {
  const { cib } = draft.input;
  const hasEffect = digestEffects(notes) !== digestEffects(readHealingNotes(cib));
  return hasEffect ? reschedule(draft, withHealingNotes(cib, notes)) : draft;
}

/** The parts of these notes that change the schedule. */
const digestEffects = ({ confined, loops }: StopsAndLoops): string =>
  [
    ...confined.flatMap(({ result, stop }) => (stop === undefined ? [] : `${result} ${stop.phase}`)),
    ...loops.flatMap(({ resource, avoided }) => avoided.map(node => formatPlace({ resource, node }))),
  ].join();

const applyBrake = (draft: Draft): Draft =>
  reschedule(draft, withFencedFailures(draft.input.cib, followFencedFailures(draft.plan)));

function holdShutdowns(draft: Draft): Draft {
  const { status } = draft.plan;
  if (findShutdownHold(status) === undefined) return draft;
  return reschedule(draft, hideShutdowns(draft.input.cib, status));
}

function protectStandIns(draft: Draft): Draft {
  const hidden = reschedule(draft, hideStandIns(draft.input.cib, draft.plan));

  // A hidden copy counts as stopped, so a start elsewhere would run the resource twice (invariant 4).
  return startsBesideStandIn(hidden.plan, listStandIns(draft.plan)) ? draft : hidden;
}

interface AttemptStep extends Pick<HealingNotes, 'retries' | 'deferredAt'> {
  readonly clearings: readonly Clearing[];
  /** An attempt had its turn, or waits for other work. */
  readonly isDue: boolean;
}

/** Advances each retry by one step, and returns the failures that the attempts clear now. */
function stepAttempts(plan: Schedule, notes: HealingNotes): AttemptStep {
  const reviewed = new Map(notes.retries.map(retry => [retry.id, reviewRequest(plan, retry)]));
  const outages = followOutages(plan, [...reviewed.values()]);

  // A rehearsal would delay the actions of this schedule, so the due attempts wait a few seconds for them.
  const candidates = listCandidates(plan, outages);
  const isDue = candidates.length > 0;
  const deferredAt = isDue ? findDeferral(plan, outages, notes.deferredAt) : 0;
  const isDeferred = deferredAt !== 0;
  const { changed, clearings } = advanceAttempts(plan, isDeferred ? [] : candidates);

  const retries = outages
    .map(retry => changed.find(({ id }) => id === retry.id) ?? retry)
    .map(retry => noteUnmetRequest(plan, reviewed.get(retry.id), retry));
  return { retries, deferredAt, clearings, isDue };
}
