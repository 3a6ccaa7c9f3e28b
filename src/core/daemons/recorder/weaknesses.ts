/**
 * The DC records the begin and the end of each weakness. An *assessment* lists the weaknesses that are present, and the open ones
 * that are absent; any other is unknown, and stays as it is. The health judges them in the scheduler's thread; the recorder only
 * keeps the time. It compares with the record, so a new DC continues without a message.
 * A settled cluster is *quiet* if nothing has changed for `QUIET_TIME`. An *alarm* is a sign that a service may be down.
 */

import { addDuration, earliest, type Instant, instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readSchedulerCrash } from '../../cib/scheduler-crash.ts';
import type { ClusterEvent } from '../../events/event.ts';
import { followLosses } from '../../events/node-losses.ts';
import { isFault, listLastFencings, listUnpoweredNodes } from '../../events/trouble.ts';
import { type Assessment, listOpenBegins } from '../../events/weaknesses.ts';
import { estimateLength } from '../../xml/length.ts';
import { hostNow, toDeadline } from '../host-clock.ts';
import { remindOfStates } from './reminders.ts';
import {
  listKnownEvents,
  reportFact,
  type State,
  type Turn,
  toPrintableLine,
  type WeaknessWatch,
} from './state.ts';

/** One request has several writes: a cleanup deletes the note of a URL check before its probes begin. */
const QUIET_TIME = milliseconds(1000);
/** A recovery needs the scheduler's thread, so a busy cluster is assessed only this often. */
const MAX_DELAY = milliseconds(5000);
/** An assessment takes up to 40 ms for each megabyte of the CIB. A large cluster that is busy without an alarm gives it 1 % of a processor. */
const ROUTINE_DELAY_MS_PER_CHARACTER = 0.004;
/** A problem that has lasted so long shares the alert of another one, even before its own delay is over. */
const SHARED_ALERT_MS = 20_000;
const MAX_ADVICE_LENGTH = 600;
/** If the scheduler's thread is busy for longer, an alert is sent without advice. */
const MAX_ADVICE_DELAY_MS = 10_000;

const NEW_WATCH: WeaknessWatch = {
  change: undefined,
  dueAt: undefined,
  request: undefined,
  awaitedSince: undefined,
  presentSince: new Map(),
  absentSince: new Map(),
};

const listOpenWeaknesses = (turn: Turn) =>
  listOpenBegins(listKnownEvents(turn)).map(begin => ({
    id: begin.weakness,
    text: begin.text,
    subjects: begin.subjects,
  }));

export function findAssessmentDeadline({ weaknesses: watch, isSettled, cib }: State): Instant | undefined {
  if (watch === undefined || watch.request !== undefined) return undefined;
  if (watch.change === undefined) return watch.dueAt;

  const { firstAt, lastAt, hasAlarm } = watch.change;
  const quietAt = isSettled ? addDuration(lastAt, QUIET_TIME) : undefined;
  const routineMs = hasAlarm || cib === undefined ? 0 : estimateLength(cib) * ROUTINE_DELAY_MS_PER_CHARACTER;
  const delay = milliseconds(Math.max(MAX_DELAY, Math.round(routineMs)));
  return earliest(watch.dueAt, quietAt, addDuration(firstAt, delay));
}

/** Ends each step: requests an assessment if one is due. `before` is the state at the begin of the step. */
export function watchWeaknesses(turn: Turn, before: State): void {
  const { cib, dc, computation } = turn.state;

  // Before its first transition, a new DC lacks the reports of the nodes.
  const awaitsFirstTransition = turn.state.weaknesses === undefined && computation === before.computation;
  if (dc !== turn.env.node.name || cib === undefined || awaitsFirstTransition) {
    if (turn.state.weaknesses !== undefined) updateState(turn, { weaknesses: undefined });
    return;
  }

  const watch = noteChange(turn, before);
  const { now } = turn.env;
  const dueAt = findAssessmentDeadline(turn.state);
  if (dueAt === undefined || dueAt > now) return;

  // Only the assessment of a quiet cluster ends a weakness. So one that comes too early after a change is followed by another.
  // A busy cluster gets that further one when it settles.
  const { isSettled } = turn.state;
  const isQuiet = isSettled && (watch.change === undefined || now - watch.change.lastAt >= QUIET_TIME);
  const change = isSettled && !isQuiet ? { firstAt: now, lastAt: now, hasAlarm: false } : undefined;
  const events = listKnownEvents(turn);
  updateState(turn, { weaknesses: { ...watch, change, dueAt: undefined, request: { isQuiet } } });

  const lostNodes = [...turn.state.goneNodes];
  const unfencedNodes = listLastFencings(events).flatMap(({ node, failure }) =>
    failure === undefined ? [] : node,
  );
  const request = {
    open: listOpenWeaknesses(turn),
    lostNodes,
    // After a restart of this `pacemakerd`, only the record has the earlier losses.
    awaitedNodes: [...lostNodes, ...events.reduce(followLosses, []).map(({ node }) => node)],
    unfencedNodes,
    unpoweredNodes: listUnpoweredNodes(events),
  };
  turn.effects.push({ kind: 'assess-problems', cib, now: hostNow(turn.env), request });
}

const findLastAlarm = ({ record }: State): ClusterEvent | undefined =>
  record.events.findLast(event => event.kind === 'check' || isFault(event));

/** A new DC has missed the earlier alarms. After a crash of the scheduler, nothing would recover a service. */
const raisesAlarm = (state: State, before: State): boolean =>
  state.weaknesses === undefined ||
  state.membership !== before.membership ||
  (state.record !== before.record && findLastAlarm(state)?.id !== findLastAlarm(before)?.id) ||
  (state.cib !== undefined && readSchedulerCrash(state.cib) !== undefined);

function noteChange(turn: Turn, before: State): WeaknessWatch {
  const { state, env } = turn;
  const hasChanged = (['cib', 'membership', 'record', 'isSettled', 'computation'] as const).some(
    key => state[key] !== before[key],
  );
  if (state.weaknesses !== undefined && !hasChanged) return state.weaknesses;

  const watch = state.weaknesses ?? NEW_WATCH;
  const change = {
    firstAt: watch.change?.firstAt ?? env.now,
    lastAt: env.now,
    hasAlarm: watch.change?.hasAlarm === true || raisesAlarm(state, before),
  };
  // A daemon can restart between two assessments. Its reports are then missing for a moment, which is no repair.
  const times = state.membership !== before.membership && { presentSince: new Map(), absentSince: new Map() };
  const weaknesses = { ...watch, change, ...times };
  updateState(turn, { weaknesses });
  return weaknesses;
}

/** Records the begins and the ends that an assessment makes due, and notes when the next one is needed. */
export function recordAssessment(turn: Turn, assessment: Assessment): void {
  const { weaknesses: watch } = turn.state;
  // This node has ceased to be the DC since its request.
  if (watch?.request === undefined) return;

  const { now } = turn.env;
  const presentSince = new Map(assessment.present.map(({ id }) => [id, watch.presentSince.get(id) ?? now]));
  const nextBegin = recordBegins(turn, assessment, presentSince);

  const absentSince = new Map(
    assessment.absent.map(absence => [
      absence.id,
      watch.absentSince.get(absence.id) ?? dateAbsence(turn, watch, absence),
    ]),
  );
  // No weakness ends while the cluster has work to do: a replica that is about to start has no finding either.
  // That work can have been there at the request, or have begun since.
  const nextEnd =
    watch.request.isQuiet && turn.state.isSettled ? recordEnds(turn, assessment, absentSince) : undefined;

  // A transient standby is missing for a moment while its node restarts, and must keep its begin.
  const states = watch.request.isQuiet ? assessment.requestedStates : undefined;
  const nextReminder = states && remindOfStates(turn, states);

  const dueAt = earliest(nextBegin, nextEnd, nextReminder, findReviewTime(turn, assessment));
  updateState(turn, {
    weaknesses: { ...watch, dueAt, request: undefined, awaitedSince: undefined, presentSince, absentSince },
  });

  // The waiting alerts are sent in this step.
  const { incidents } = turn.state;
  turn.remedies = assessment.remedies;
  if (watch.awaitedSince !== undefined && incidents !== undefined)
    updateState(turn, { incidents: { ...incidents, checkAt: now } });
}

/** Whether an alert can be sent in this step. Otherwise an assessment is requested, so that the alert has the advice of its own moment. */
export function awaitAdvice(turn: Turn): boolean {
  const { weaknesses: watch } = turn.state;
  const { now } = turn.env;
  // Only the DC has the watch, so another node has no assessment to wait for.
  if (watch === undefined || turn.remedies !== undefined) return true;
  if (watch.awaitedSince !== undefined) return now - watch.awaitedSince >= MAX_ADVICE_DELAY_MS;

  updateState(turn, { weaknesses: { ...watch, dueAt: now, awaitedSince: now } });
  return false;
}

/**
 * A problem that was present in the last assessment ends at once, unless it is of a kind whose report comes and goes (`isIntermittent`).
 * The report of any other may only be late, as after a reboot or a change of the DC. So these must be absent for their whole delay.
 */
function dateAbsence(
  { env }: Turn,
  watch: WeaknessWatch,
  { id, delayMs, isIntermittent }: Assessment['absent'][number],
): Instant {
  const isRepaired = watch.presentSince.has(id) && !isIntermittent;
  return isRepaired ? instant(env.now - delayMs) : env.now;
}

/**
 * Records the begin of each weakness that has lasted for its delay. If there is one, the others that have lasted for `SHARED_ALERT_MS`
 * are recorded with it, before their own delay is over. Returns when the next begin is due.
 */
function recordBegins(
  turn: Turn,
  { present }: Assessment,
  since: ReadonlyMap<string, Instant>,
): Instant | undefined {
  // This only saves reading the record.
  if (present.length === 0) return undefined;

  const { now } = turn.env;
  const open = new Set(listOpenWeaknesses(turn).map(({ id }) => id));
  const waiting = present
    .filter(({ id }) => !open.has(id))
    .map(weakness => ({ ...weakness, ageMs: now - (since.get(weakness.id) ?? now) }));

  // Weaknesses that are recorded together are one incident, with one alert.
  const isAlertDue = waiting.some(({ ageMs, delayMs }) => ageMs >= delayMs);
  const { due = [], later = [] } = Object.groupBy(waiting, ({ ageMs, delayMs }) =>
    isAlertDue && ageMs >= Math.min(delayMs, SHARED_ALERT_MS) ? 'due' : 'later',
  );
  for (const { id, text, subjects, nodes, advice } of due)
    reportFact(turn, {
      kind: 'weakness',
      weakness: id,
      text: toPrintableLine(text),
      subjects,
      ...(nodes && { nodes }),
      // The alert has a line for each advice, and would get one without any text for a weakness that has no remedy.
      ...(advice !== '' && { advice: toPrintableLine(advice, MAX_ADVICE_LENGTH) }),
    });

  return earliest(...later.map(({ ageMs, delayMs }) => instant(now - ageMs + delayMs)));
}

/** Records the end of each weakness that has been absent for its delay. Returns when the next end is due. */
function recordEnds(
  turn: Turn,
  { absent }: Assessment,
  since: ReadonlyMap<string, Instant>,
): Instant | undefined {
  if (absent.length === 0) return undefined;

  const { now } = turn.env;
  const ends = new Map(absent.map(({ id, delayMs }) => [id, instant((since.get(id) ?? now) + delayMs)]));
  for (const { id, text, subjects } of listOpenWeaknesses(turn)) {
    const end = ends.get(id);
    if (end !== undefined && end <= now)
      reportFact(turn, { kind: 'weakness', weakness: id, text, subjects, isOver: true });
  }

  return earliest(...[...ends.values()].filter(end => end > now));
}

/** The time for the next assessment without a change: just after the time at which the answer expires. */
function findReviewTime({ env }: Turn, { validUntil }: Assessment): Instant | undefined {
  const deadline = toDeadline(env, validUntil);
  return deadline === undefined ? undefined : addDuration(deadline, QUIET_TIME);
}
