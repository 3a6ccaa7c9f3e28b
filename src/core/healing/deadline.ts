/** When `heal` must run again without an event. */

import { earliest, type Instant, instant } from '../base/time.ts';
import type { HealingNotes } from '../cib/healing-notes.ts';
import { getHoldKind, getUnmetRequest, type Retry } from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { listStopTimes } from './failed-stops.ts';
import { findShutdownHold } from './held-shutdowns.ts';
import { MAX_DEFERRAL_MS } from './other-work.ts';
import { MAX_PAUSE_MS } from './retry-states.ts';
import { awaitsAttempt, WAVE_MS } from './waves.ts';

/** The mark of a killed procedure expires without a transition. */
const PROCEDURE_CHECK_MS = 10_000;

/** `clearingDue`: when the next old failure can be cleared. */
export function findDeadline(
  { status }: Schedule,
  notes: HealingNotes,
  clearingDue = 0,
): Instant | undefined {
  const times = [
    ...notes.retries.flatMap(retry => listTimes(retry, status.now)),
    ...notes.retries.map(retry => getUnmetRequest(retry)?.until ?? 0),
    ...notes.confined.flatMap(listStopTimes),
    clearingDue,
    findShutdownHold(status) ?? 0,
    notes.deferredAt && notes.deferredAt + MAX_DEFERRAL_MS,
  ];
  return earliest(...times.filter(time => time > status.now).map(instant));
}

function listTimes(retry: Retry, now: number): readonly number[] {
  // The result of a probe does not run the scheduler while a start of another service hangs. So the DC looks again, after twice the time.
  if (retry.state === 'probing')
    return [retry.at + Math.max(WAVE_MS, 2 * (now - retry.at)), retry.at + WAVE_MS, retry.at + MAX_PAUSE_MS];

  // `waves.ts` lets a further attempt begin at the first two times.
  if (retry.state === 'trying') return [retry.at + WAVE_MS, retry.at + MAX_PAUSE_MS, retry.due];
  if (getHoldKind(retry) === 'procedure') return [now + PROCEDURE_CHECK_MS];
  return awaitsAttempt(retry) || retry.state === 'recovered' ? [retry.due] : [];
}
