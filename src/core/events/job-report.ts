/** The executor's report on an active timer and its job. Times are milliseconds since 1970, by the clock of its host. */

import { ANY_TEXT, BOOLEAN, maybe, number, oneOf, openRecord, type TypeOf } from '../base/shape.ts';

const TIME = number({ maximum: Number.MAX_VALUE });

const RUN = openRecord({
  /** `ended`: the next run has begun, and systemd has kept no result of this one. */
  state: oneOf('running', 'succeeded', 'failed', 'cut-off', 'ended'),
  /** It identifies the run. */
  startedAt: TIME,
  endedAt: maybe(TIME),
  reason: maybe(ANY_TEXT),
});
export type ReportedRun = TypeOf<typeof RUN>;

export const JOB_REPORT = openRecord({
  resource: ANY_TEXT,
  time: TIME,
  /** The start of the timer on this node. */
  activeSince: TIME,
  /** When the timer has last started its job since then. A run by hand does not count. */
  triggeredAt: maybe(TIME),
  /** The first due time that has had no run. */
  next: maybe(TIME),
  /** The last run since `activeSince`. */
  run: maybe(RUN),
  /** The due times from this one until `triggeredAt` have had no run, because the run before them was too long. */
  skippedSince: maybe(TIME),
  /** `OnCalendar=` has changed since the last report, perhaps before the due time of that one. */
  hasNewCalendar: maybe(BOOLEAN),
});
export type JobReport = TypeOf<typeof JOB_REPORT>;
