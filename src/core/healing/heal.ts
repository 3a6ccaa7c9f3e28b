/**
 * `self-heal`, as a pure function of the CIB and the time. docs/internals/healing.md has the protocol. Invariants:
 *
 * 1. The scheduler alone starts and stops. Healing only requests probes, clears failures, delays a shutdown, hides a stand-in, and writes notes that the status reads.
 * 2. Failures are cleared only after a rehearsal on the same CIB that has interrupted nothing, and has started only resources that
 *    `coverage.ts` or a person allows. The exception is a failure that healing itself has caused: see `spare-nodes.ts`.
 * 3. Before a retry, each resource that it would start has had a new probe on each node, unless that probe would elect a primary.
 * 4. A schedule that hides a stand-in starts that resource nowhere, except after a new probe of the stand-in.
 * 5. Without a resource that has `self-heal`, the schedule is that of the CIB.
 */

import { earliest, type Instant, instant } from '../base/time.ts';
import {
  type HealingNotes,
  type HealingStep,
  readHealingNotes,
  withFencedFailures,
  withHealingNotes,
} from '../cib/healing-notes.ts';
import { formatPlace, isSamePlace } from '../cib/note-fields.ts';
import { getHoldKind, getUnmetRequest, isAttempting, type Retry } from '../cib/retry-note.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { GraphAction } from '../transition/graph.ts';
import type { XmlElement } from '../xml/element.ts';
import { advanceAttempts, awaitsAttempt, listCandidates, WAVE_MS } from './attempts.ts';
import { followFencedFailures } from './brake.ts';
import { followCrashLoops } from './crash-loops.ts';
import { repeatOutdatedProbes } from './delayed-starts.ts';
import { followConfinedFailures, listStopTimes } from './failed-stops.ts';
import { findShutdownHold, hideShutdowns } from './held-shutdowns.ts';
import { clearOldFailures } from './old-failures.ts';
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
import { MAX_PAUSE_MS } from './retry-states.ts';
import { findFamily, listExecutedActions } from './services.ts';
import { clearNeededSpares } from './spare-nodes.ts';
import { listStandIns } from './yielding.ts';

export interface Healing extends HealingStep {
  /** The schedule to execute, and the CIB that it was computed from. */
  readonly plan: Schedule;
  readonly cib: XmlElement;
  /** When this function must run again without an event. */
  readonly deadline: Instant | undefined;
}

/** A service that restarts again and again delays the healing of others by this much. */
const MAX_DEFERRAL_MS = 5000;
/** The mark of a killed procedure expires without a transition. */
const PROCEDURE_CHECK_MS = 10_000;

export function heal(input: ScheduleInput): Healing {
  let cib = requestProbes(input.cib);
  let plan = schedule({ ...input, cib });
  const edit = (edited: XmlElement): void => {
    if (edited !== cib)
      plan = schedule({ ...input, cib: edited, previousHistories: plan.status.nodeHistories });
    cib = edited;
  };
  const followed = { confined: followConfinedFailures(plan), loops: followCrashLoops(plan) };
  if (digestEffects(followed) !== digestEffects(readHealingNotes(cib))) edit(withHealingNotes(cib, followed));
  edit(withFencedFailures(cib, followFencedFailures(plan)));
  if (findShutdownHold(plan.status) !== undefined) edit(hideShutdowns(cib, plan.status));
  edit(repeatOutdatedProbes(cib, plan));
  const found = keepFoundCopies(plan);
  edit(clearOnPaper(cib, found));
  const visible = { cib, plan };
  edit(hideStandIns(cib, plan));
  if (startsBesideStandIn(plan, listStandIns(visible.plan))) ({ cib, plan } = visible);
  const notes = { ...readHealingNotes(cib), ...followed };
  // The retries stay until the CIB of the cluster has these clearings.
  if (found.length > 0) return { plan, cib, notes, clearings: found, deadline: undefined };
  const step = takeStep(plan, notes);
  const lateProbes = followLateProbes(input.cib, step.notes.retries);
  return { plan, cib, ...step, notes: { ...step.notes, lateProbes } };
}

/** The parts of these notes that change the schedule. A mere count must not cost a recovery a second run of the scheduler. */
const digestEffects = ({ confined, loops }: Pick<HealingNotes, 'confined' | 'loops'>): string =>
  [
    ...confined.flatMap(({ result, stop }) => (stop === undefined ? [] : `${result} ${stop.phase}`)),
    ...loops.flatMap(({ resource, avoided }) => avoided.map(node => formatPlace({ resource, node }))),
  ].join();

function takeStep(plan: Schedule, notes: HealingNotes): Omit<Healing, 'plan' | 'cib'> {
  const { now } = plan.status;
  const reviewed = new Map(notes.retries.map(retry => [retry.id, reviewRequest(plan, retry)]));
  const followed = followOutages(plan, [...reviewed.values()]);
  const candidates = listCandidates(plan, followed);
  const waitingSince = Math.min(notes.deferredAt || now, now);
  const isDeferred =
    candidates.length > 0 && now < waitingSince + MAX_DEFERRAL_MS && hasOtherWork(plan, followed);
  const { changed, clearings } = advanceAttempts(plan, isDeferred ? [] : candidates);
  const retries = followed
    .map(retry => changed.find(({ id }) => id === retry.id) ?? retry)
    .map(retry => noteUnmetRequest(plan, reviewed.get(retry.id), retry));
  const mayRehearse =
    candidates.length === 0 && plan.graph.synapses.every(({ actions }) => actions.every(isIdleAction));
  const old = clearOldFailures(plan, notes, { mayRehearse });
  const fenced = clearFencedCounts(notes.fenced, clearings).filter(
    failure => !old.clearings.some(place => isSamePlace(place, failure)),
  );
  const times = [
    ...retries.flatMap(retry => listTimes(retry, now)),
    ...retries.map(retry => getUnmetRequest(retry)?.until ?? 0),
    ...notes.confined.flatMap(listStopTimes),
    old.due ?? 0,
    findShutdownHold(plan.status) ?? 0,
    isDeferred ? waitingSince + MAX_DEFERRAL_MS : 0,
  ];
  return {
    notes: { ...notes, retries, kept: old.kept, deferredAt: isDeferred ? waitingSince : 0, fenced },
    clearings: [
      ...clearings,
      ...old.clearings,
      ...notes.loops.flatMap(loop => clearNeededSpares(plan, loop)),
    ],
    deadline: earliest(...times.filter(time => time > now).map(instant)),
  };
}

const isIdleAction = ({ kind, operation }: GraphAction): boolean =>
  kind === 'pseudo_event' || operation === 'monitor';

/** A rehearsal would delay these actions. Those of a family with a running action wait anyway. */
function hasOtherWork(plan: Schedule, retries: readonly Retry[]): boolean {
  const { status } = plan;
  const running = [...status.resourceById.values()].filter(
    ({ pendingAction, pendingNode }) => pendingAction !== undefined && pendingNode?.online,
  );
  const patient = new Set(
    [...retries.filter(isAttempting), ...running].map(({ id }) => findFamily(status, id)),
  );
  return listExecutedActions(plan).some(
    action => !isIdleAction(action) && !patient.has(findFamily(status, action.resource?.id ?? '')),
  );
}

function listTimes(retry: Retry, now: number): readonly number[] {
  // The result of a probe does not run the scheduler while a start of another service hangs. So the DC looks again, after twice the time.
  if (retry.state === 'probing')
    return [retry.at + Math.max(WAVE_MS, 2 * (now - retry.at)), retry.at + WAVE_MS, retry.at + MAX_PAUSE_MS];
  if (retry.state === 'trying') return [retry.at + WAVE_MS, retry.at + MAX_PAUSE_MS, retry.due];
  if (getHoldKind(retry) === 'procedure') return [now + PROCEDURE_CHECK_MS];
  return awaitsAttempt(retry) || retry.state === 'recovered' ? [retry.due] : [];
}
