/** Records the executor's reports on the timers of this node, and keeps the states of all jobs; see `events/jobs.ts`. */

import { addDuration, type Instant, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findResourcePart } from '../../cib/resource-index.ts';
import type { JobReport } from '../../events/job-report.ts';
import { followJobs, listJobEvents, listNewFacts } from '../../events/jobs.ts';
import { isCloned } from './services.ts';
import { listKnownEvents, observeFact, reportFact, type State, type Turn, toPrintableLine } from './state.ts';

/** Each rank of a peer waits a second longer before it sends the events that this node lacks (`exchange.ts`). */
const MAX_WAIT_SECONDS = 7;
const MAX_WAITING_REPORTS = 2000;

export function queueJobReport(turn: Turn, report: JobReport): void {
  updateState(turn, { jobReports: [...turn.state.jobReports, report].slice(-MAX_WAITING_REPORTS) });
}

/** A node that returns has an old due time in its record. Without the events of its peers, it would report their runs as missed. */
export function awaitEventsOfPeers(turn: Turn, peerCount: number): void {
  const wait = seconds(Math.min(peerCount + 1, MAX_WAIT_SECONDS));
  updateState(turn, { jobReportsWaitUntil: addDuration(turn.env.now, wait) });
}

export const findJobDeadline = ({ jobReports, jobReportsWaitUntil, cib }: State): Instant | undefined =>
  jobReports.length === 0 || cib === undefined ? undefined : jobReportsWaitUntil;

export function recordJobReports(turn: Turn): void {
  const { jobReports, cib } = turn.state;
  const dueAt = findJobDeadline(turn.state);
  if (cib === undefined || dueAt === undefined || dueAt > turn.env.now) return;

  updateState(turn, { jobReports: [] });
  // The timer of a clone runs its job on each node, so no due time belongs to one of them.
  for (const report of jobReports) if (!isCloned(cib, report.resource)) recordJobReport(turn, report);
}

function recordJobReport(turn: Turn, report: JobReport): void {
  const { resource } = report;
  const events = listJobEvents(listKnownEvents(turn)).filter(event => event.resource === resource);
  for (const { reason, ...fact } of listNewFacts(
    followJobs(events).get(resource),
    report,
    turn.env.node.name,
  )) {
    const printable = reason === undefined ? fact : { ...fact, reason: toPrintableLine(reason) };
    const isEnd = fact.to !== undefined || fact.state === 'cut-off' || fact.state === 'ended';
    // A node that was cut off has the true end of its run, and the next node only a guess. With one id, the earlier event stays.
    if (isEnd && fact.state !== 'missed')
      observeFact(turn, `${resource} ${fact.node} ${fact.from}`, printable);
    else reportFact(turn, printable);
    // Only this node has the fact, and may be fenced in a moment.
    turn.isUrgent = true;
  }
}

/** A later timer with the id of a deleted one has missed none of its due times. */
export function recordRemovedJobs(turn: Turn): void {
  const { cib, jobs } = turn.state;
  for (const [resource, { node }] of jobs?.states ?? [])
    if (findResourcePart(cib, resource) === undefined)
      reportFact(turn, { kind: 'job', resource, node, state: 'removed' });
}

/** Ends each step. `jobs` keeps its identity until the record has other events of jobs. */
export function updateJobStates(turn: Turn, before: State): void {
  const { record, jobs } = turn.state;
  if (record === before.record) return;

  const events = listJobEvents(record.events);
  const old = jobs?.events ?? [];
  if (events.length === old.length && events.every((event, i) => event === old[i])) return;
  updateState(turn, { jobs: { events, states: followJobs(events), changedAt: turn.env.now } });
}
