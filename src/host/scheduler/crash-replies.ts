/** The answers to requests that have crashed the scheduler's thread. Each asks for another run, because the cause can pass, as a lack of memory does. */

import { addDuration, type Instant, seconds } from '../../core/base/time.ts';
import { CRASH_KIND, readSchedulerCrash } from '../../core/cib/scheduler-crash.ts';
import type { ComputedTransition } from '../../core/daemons/contract.ts';
import type { Assessment } from '../../core/events/weaknesses.ts';
import type { XmlElement } from '../../core/xml/element.ts';

const RETRY_INTERVAL = seconds(30);

export function createCrashedTransition(
  { transition, now }: { readonly transition: number; readonly now: Instant },
  error: string,
): ComputedTransition {
  const graph = { id: transition, settings: {}, synapses: [], recheckAt: addDuration(now, RETRY_INTERVAL) };
  return { graph, problems: [error], crash: error || 'unknown' };
}

/** The scheduler works, so the alert waits for the second attempt. */
const CRASHED_ASSESSMENT = {
  id: `${CRASH_KIND} assessment`,
  text: 'The assessment of the health has crashed, so lasting problems send no alert',
  advice: 'The log of the DC has the error, after "the scheduler crashed".',
  delayMs: RETRY_INTERVAL,
};

/** One bug often crashes the scheduler and the assessment, and must alert all the same. Each other weakness stays unknown. */
export function createCrashedAssessment({
  cib,
  now,
}: {
  readonly cib: XmlElement;
  readonly now: Instant;
}): Assessment {
  const crash = readSchedulerCrash(cib);
  const weakness =
    crash === undefined
      ? CRASHED_ASSESSMENT
      : { id: CRASH_KIND, text: crash.text, advice: crash.details, delayMs: 0 };
  return {
    present: [{ ...weakness, subjects: [] }],
    absent: [],
    remedies: [],
    validUntil: addDuration(now, RETRY_INTERVAL),
  };
}
