/** The jobs of a service: their lines in `crm service list`, and the timer for `crm service run`. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { instant } from '../../core/base/time.ts';
import { listLeaves } from '../../core/health/copies.ts';
import type { TimeZone } from '../../core/model/calendar.ts';
import type { RunResult } from '../../core/model/jobs.ts';
import { formatDateTime, formatIsoTime } from '../../core/report/status/operation-text.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { findJobState, isTimer, type TimerJob } from '../../core/status/jobs.ts';

/** Times are in ISO 8601. */
export interface JobSummary {
  /** The id of its timer. */
  readonly resource: string;
  readonly runningSince: string | null;
  /** The last run that is over. `time` is its begin, or the due time of a missed run. */
  readonly lastRun: {
    readonly result: RunResult;
    readonly time: string;
    readonly node: string;
    readonly reason: string | null;
  } | null;
  readonly nextRun: string | null;
}

const toIsoTime = (time: number | undefined): string | null =>
  time === undefined ? null : formatIsoTime(instant(time));

export const summarizeJobs = (
  status: ClusterStatus,
  leaves: readonly ResourceStatus[],
): readonly JobSummary[] =>
  leaves.flatMap(timer => {
    const state = findJobState(status, timer);
    if (state === undefined) return [];

    const { runningSince, last, next } = state;
    return {
      resource: timer.id,
      runningSince: toIsoTime(runningSince),
      lastRun: last ? { ...last, time: toIsoTime(last.time) ?? '', reason: last.reason ?? null } : null,
      nextRun: toIsoTime(next),
    };
  });

export const RESULT_WORDS: Readonly<Record<RunResult, string>> = {
  succeeded: 'succeeded',
  failed: 'failed',
  'cut-off': 'was cut off',
  missed: 'was missed',
};

/** `last run 2027-01-10 02:00:00Z succeeded; next 2027-01-11 02:00:00Z` */
export function describeJob({ runningSince, lastRun, nextRun }: JobSummary, timeZone: TimeZone): string {
  const formatTime = (time: string): string => formatDateTime(instant(Date.parse(time)), timeZone);
  const phrases = [
    runningSince && `running since ${formatTime(runningSince)}`,
    lastRun && `last run ${formatTime(lastRun.time)} ${RESULT_WORDS[lastRun.result]}`,
    !runningSince && !lastRun && 'no run yet',
    nextRun && `next ${formatTime(nextRun)}`,
  ];
  return phrases.filter(Boolean).join('; ');
}

/** The timer that `id` names or contains, if its job can begin a run now. The executor checks that again. */
export function findJobToRun(status: ClusterStatus, id: string): TimerJob | Failure {
  const resource = status.resourceById.get(id);
  if (resource === undefined) return failWith(`service ${id} does not exist`);

  const [timer, ...others] = listLeaves(resource).filter(isTimer);
  if (timer === undefined) return failWith(`${id} is no job, because it has no timer of systemd`);
  if (others.length > 0)
    return failWith(`${id} has several timers: ${[timer, ...others].map(part => part.id).join(', ')}`);

  const [node] = timer.activeOn;
  if (node === undefined) return failWith(`${id} is stopped, so no node may run its job`);
  const state = findJobState(status, timer);
  if (state?.node !== node.name) {
    const causes =
      'it has just started there, is in a clone, or that node is remote or has yet to be upgraded';
    return failWith(`${node.name} has not reported the job of ${id}: ${causes}`);
  }
  return state.runningSince === undefined
    ? { timer, state }
    : failWith(`${id} is running on ${node.name} already`);
}
