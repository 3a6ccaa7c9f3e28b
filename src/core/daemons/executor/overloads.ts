/**
 * An overload follows the address, and each further move would only cut the running requests. Invariants:
 *
 * 1. An address *arrives* by a start that the DC has marked: it has left a node whose `check-attribute` is 0.
 * 2. A timeout within `ARRIVAL_TIME` of an arrival begins an *overload* of `OVERLOAD_TIME`.
 * 3. During an overload, timeouts do not count for the verdict, and a request waits for `MAX_SILENCE`. Any other bad outcome counts, and so
 *    does that long a time without any answer.
 * 4. An overload ends with the stop of the address, so a spare has none.
 */
import { addDuration, type Instant, seconds } from '../../base/time.ts';
import type { UrlAnswer } from '../../model/url-check.ts';
import type { Arrival, Check } from './state.ts';

const ARRIVAL_TIME = seconds(30);
const OVERLOAD_TIME = seconds(300);
export const MAX_SILENCE = seconds(60);

export const createArrival = (resource: string, now: Instant): Arrival => ({
  resource,
  calmAt: addDuration(now, ARRIVAL_TIME),
  overloadEnd: undefined,
});

export const isOverloaded = ({ arrival }: Check, now: Instant): boolean =>
  arrival?.overloadEnd !== undefined && now < arrival.overloadEnd;

/** Between the timeouts of an overload, a good answer is no recovery yet. */
export const isUnsteady = ({ arrival }: Check, now: Instant): boolean =>
  arrival !== undefined && now < arrival.calmAt;

/** Returns the arrival after an outcome. */
export function followOverload(check: Check, { kind }: UrlAnswer, now: Instant): Check['arrival'] {
  const { arrival } = check;
  if (arrival === undefined || kind !== 'overdue') return arrival;

  const calmAt = addDuration(now, ARRIVAL_TIME);
  if (isOverloaded(check, now)) return { ...arrival, calmAt };

  const beginsOverload = arrival.overloadEnd === undefined && isUnsteady(check, now);
  return beginsOverload ? { ...arrival, calmAt, overloadEnd: addDuration(now, OVERLOAD_TIME) } : arrival;
}

/** Returns the count of misses after an outcome during an overload (invariant 3). A late answer counts, because its timeouts have not. */
export function countMissUnderLoad(
  { missCount }: Check,
  { kind }: UrlAnswer,
  { hasExpired }: { readonly hasExpired: boolean },
): number {
  if (kind === 'serves') return 0;
  return kind === 'overdue' || hasExpired ? missCount : missCount + 1;
}

export const isSilentForTooLong = ({ silence }: Check): boolean =>
  silence !== undefined && silence.durationMs >= MAX_SILENCE;
