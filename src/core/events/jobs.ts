/**
 * The runs of jobs in the event history. The executor reports its timers, and the recorder of that node compares each report with the
 * history. So the next due time outlasts the loss of the node and a restart of all hosts.
 *
 * Suppose that node1 reports the next due time 02:00, and fails at 01:59. The timer starts on node2 at 02:01, and systemd waits there
 * for the next day. The history has 02:00 without a run, so node2 records a missed run. No node repeats it.
 */

import { unreachable } from '../base/assert.ts';
import { formatElapsed } from '../base/duration-text.ts';
import { instant } from '../base/time.ts';
import { formatDate } from '../model/iso8601.ts';
import { cutOffRun, type JobState, type JobStates } from '../model/jobs.ts';
import type { ClusterEvent, EventOfKind, FactOfKind } from './event.ts';
import type { JobReport } from './job-report.ts';

type JobFact = FactOfKind<'job'>;

export const listJobEvents = (events: readonly ClusterEvent[]): readonly EventOfKind<'job'>[] =>
  events.filter(event => event.kind === 'job');

export function followJobs(facts: readonly JobFact[]): JobStates {
  const states = new Map<string, JobState>();
  for (const fact of facts) {
    const state = followJob(states.get(fact.resource), fact);
    if (state === undefined) states.delete(fact.resource);
    else states.set(fact.resource, state);
  }
  return states;
}

function followJob(old: JobState | undefined, fact: JobFact): JobState | undefined {
  const { state, node, next, from = 0, to = 0, reason } = fact;
  const idle = { node, next, runningSince: undefined, last: old?.last };
  switch (state) {
    case 'removed':
      return undefined;
    case 'scheduled':
      return { ...idle, ...continueRun(old, node) };
    case 'running':
      return { ...idle, runningSince: from };
    case 'ended':
      return idle;
    case 'missed': {
      // A node that was cut off has performed the runs, and its events have arrived since.
      const isRefuted = (old?.next ?? 0) > to;
      const continued = { ...idle, ...continueRun(old, node) };
      return isRefuted ? continued : { ...continued, last: { result: state, time: from, node, reason } };
    }
    case 'succeeded':
    case 'failed':
    case 'cut-off':
      return { ...idle, last: { result: state, time: from, node, reason } };
    default:
      return unreachable(state);
  }
}

/** The begin of a run can arrive late, when another node has the timer and has found no run to cut off. */
function continueRun(old: JobState | undefined, node: string): Partial<JobState> {
  if (old?.runningSince === undefined) return {};
  return old.node === node ? { runningSince: old.runningSince } : { last: cutOffRun(old) };
}

/** The facts by which a report of `node` differs from the history. A repeated report has none. */
export function listNewFacts(
  known: JobState | undefined,
  report: JobReport,
  node: string,
): readonly JobFact[] {
  const { resource, next, run } = report;
  const subject = { kind: 'job', resource, node, next } as const;
  const facts: JobFact[] = [];

  // A run without a reported end: its node was lost, or the executor has missed the end.
  const from = known?.runningSince;
  if (known !== undefined && from !== undefined && from !== run?.startedAt) {
    const isSameTimer = known.node === node && from >= report.activeSince;
    facts.push({
      ...subject,
      node: known.node,
      next: known.next,
      from,
      state: isSameTimer ? 'ended' : 'cut-off',
    });
  }

  const gap = findGap(known?.next, report);
  if (gap !== undefined) facts.push({ ...subject, state: 'missed', ...gap });

  if (run !== undefined && !isRecorded(known, run)) {
    const { state, startedAt, endedAt, reason } = run;
    facts.push({ ...subject, state, from: startedAt, to: endedAt, reason });
  }

  const isCurrent = (state: JobState | undefined): boolean => state?.node === node && state.next === next;
  return isCurrent(facts.reduce(followJob, known)) ? facts : [...facts, { ...subject, state: 'scheduled' }];
}

function isRecorded(
  known: JobState | undefined,
  { state, startedAt }: NonNullable<JobReport['run']>,
): boolean {
  if (known?.runningSince === startedAt) return state === 'running';
  // A due time can be missed after the last run, which the executor still reports.
  const last = known?.last;
  return last?.result === 'missed' ? startedAt < last.time && state !== 'running' : last?.time === startedAt;
}

/** The time in which due times have passed without a run. `dueAt` is the next one of the history. */
function findGap(dueAt: number | undefined, report: JobReport): Pick<JobFact, 'from' | 'to'> | undefined {
  const { activeSince, triggeredAt = 0, skippedSince, next, time } = report;
  if (dueAt === undefined || dueAt === next || dueAt > time) return undefined;

  if (dueAt <= activeSince) return { from: dueAt, to: activeSince };
  if (report.hasNewCalendar) return undefined;
  if (skippedSince !== undefined) return { from: skippedSince, to: triggeredAt };
  // A reload of systemd can drop a due time that waits for `AccuracySec=` or `RandomizedDelaySec=`.
  return triggeredAt < dueAt ? { from: dueAt, to: time } : undefined;
}

export const isBadRun = ({ state }: JobFact): boolean =>
  state === 'failed' || state === 'cut-off' || state === 'missed';

/** Yields each event of a job that is no bad run, and that a good run has followed. A job of every minute would fill the record in four days. */
export function* findOutdatedRuns(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  const jobEvents = listJobEvents(events);
  const goodRuns = jobEvents.filter(({ state }) => state === 'succeeded');
  const lastOrders = new Map(goodRuns.map(({ resource, order }) => [resource, order]));
  for (const event of jobEvents)
    if (!isBadRun(event) && event.order < (lastOrders.get(event.resource) ?? 0)) yield [event];
}

const formatTime = (time = 0): string => formatDate(instant(time));

export function describeJobEvent({
  resource,
  node,
  state,
  from = 0,
  to = from,
  reason,
}: JobFact): readonly string[] {
  const run = `the run of ${resource} on ${node}`;
  const length = formatElapsed(to - from);
  switch (state) {
    case 'running':
      return [`${run} has begun`];
    case 'succeeded':
      return [`${run} has succeeded (${length})`];
    case 'failed':
      return [`${run} has failed (${length})${reason === undefined ? '' : `: ${reason}`}`];
    case 'ended':
      return [`${run} has ended with an unknown result`];
    case 'cut-off':
      return [`${run} since ${formatTime(from)} was cut off, and is not repeated`];
    case 'missed':
      return [`${resource} has missed each run that was due from ${formatTime(from)} to ${formatTime(to)}`];
    case 'scheduled':
    case 'removed':
      return [];
    default:
      return unreachable(state);
  }
}
