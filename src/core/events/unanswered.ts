/**
 * The times in which a running program gave its `check-url` no good answer: from its start, or from its last good answer, to its next
 * good one. Its clients miss the service in these times, although its agent reports no fault.
 */
import { type Instant, instant } from '../base/time.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';

export interface UnansweredPeriod {
  readonly resource: string;
  readonly node: string;
  readonly from: Instant;
  /** Without `end`: the last time at which the program is known not to have answered. */
  readonly to: Instant;
  /** The event with the good answer, or with the end of the check. */
  readonly end?: EventOfKind<'check'>;
  /** The program had not answered since its start. */
  readonly isWarmUp: boolean;
  /** The check has reported the program as not serving. */
  readonly hasFailed: boolean;
  /** The record has neither an end nor a later start. */
  readonly isOpen: boolean;
}

/** An executor and the recorder date the same moment a little apart, by the time that a write to the CIB takes. */
const SLACK_MS = 2000;

/** Returns the period after an event of its check. */
function continuePeriod(period: UnansweredPeriod, event: EventOfKind<'check'>): UnansweredPeriod {
  const { state, time, awayMs } = event;
  if (state === 'not-serving') return { ...period, to: time, hasFailed: true };

  // The note of an answer can wait for a `pacemakerd` that restarts, so the executor's own measure counts.
  const to = state === 'serves' && awayMs !== undefined ? Math.min(time, period.from + awayMs) : time;
  return { ...period, to: instant(Math.max(period.from, to)), end: event, isOpen: false };
}

/** In the order of their first events. */
export function listUnansweredPeriods(events: readonly ClusterEvent[]): readonly UnansweredPeriod[] {
  const periods: UnansweredPeriod[] = [];
  const lastPositions = new Map<string, number>();

  for (const event of events) {
    const isStart = event.kind === 'result' && event.awaitsAnswer === true;
    if (event.kind !== 'check' && !(event.kind === 'result' && isStart)) continue;

    const { resource, node, time } = event;
    const place = `${resource} ${node}`;
    const position = lastPositions.get(place) ?? -1;
    const open = periods[position]?.isOpen ? periods[position] : undefined;
    const from = event.kind === 'check' ? instant(time - (event.awayMs ?? 0)) : time;

    // A failure that dates from a later answer shows that the record has missed the end of the open period.
    const isFailure = event.kind === 'check' && event.state === 'not-serving';
    const isNewFailure = isFailure && (open === undefined || from > open.to + SLACK_MS);
    if (isStart || isNewFailure) {
      if (open !== undefined) periods[position] = { ...open, isOpen: false };
      lastPositions.set(place, periods.length);
      periods.push({ resource, node, from, to: time, isWarmUp: isStart, hasFailed: !isStart, isOpen: true });
    } else if (open !== undefined && event.kind === 'check') periods[position] = continuePeriod(open, event);
  }
  return periods;
}

export const isAnswered = ({ end }: UnansweredPeriod): boolean => end?.state === 'serves';

/** Whether the program did not answer at this time. */
export const covers = ({ from, to, isOpen }: UnansweredPeriod, time: Instant): boolean =>
  from <= time && (isOpen || time <= to);

/** Whether the check was failing at the begin of a stop. The stop ends that check a moment before or after the time in its result. */
export function precedesStop(period: UnansweredPeriod, stopBegin: Instant): boolean {
  const slackMs = isAnswered(period) ? 0 : SLACK_MS;
  return period.hasFailed && covers({ ...period, to: instant(period.to + slackMs) }, stopBegin);
}
