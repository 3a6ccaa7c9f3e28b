/** The end of one run of a recurring operation. Only a changed outcome is reported. */

import { addDuration, type Instant, instant } from '../../base/time.ts';
import { NO_PARTS_REASON, UNVERIFIED_WRITES_REASON } from '../../model/executor-options.ts';
import { carryHints, countFailure } from './early-monitor.ts';
import { isActive, type Outcome } from './outcome.ts';
import { findPause } from './rest.ts';
import { type FinishedAction, reportResult } from './result.ts';
import { logActionRun } from './run-log.ts';
import {
  type ActionRun,
  formatRecurringKey,
  getQueue,
  type Recurring,
  setRecurring,
  type Turn,
} from './state.ts';

interface RecurringOutcome {
  readonly outcome: Outcome;
  readonly errorOutput: string;
  /** The time of the last good answer, if the service has not served its URL since then. */
  readonly servedAt: Instant | undefined;
}

/** Reports the outcome of a recurring operation if it has changed, and sets the time of the next run. */
export function recordRecurringOutcome(turn: Turn, run: ActionRun, ended: RecurringOutcome): void {
  const { outcome, errorOutput, servedAt } = ended;
  const key = formatRecurringKey(run.action);
  const recurring = getQueue(turn.state, run.queue).recurring.get(key);
  // An operation that was deleted during its run must not be scheduled again.
  if (recurring === undefined) return;

  const { action, reported, misses, hints } = recurring;
  const isSame = reported !== undefined && isSameOutcome(reported, outcome);
  // `early-monitor` counts the failures of a service. A failure that lasts for several runs is only one.
  if (!isSame) countFailure(turn, run.action, outcome);

  // An agent that prints the same in each run would fill the log. With `misses`, `monitor-retries` has repeated a failed run, and the log
  // needs the outcome that has counted.
  const isWorthLogging = !isSame || misses !== undefined || recurring.errorOutput !== errorOutput;
  if (isWorthLogging) logActionRun(turn, run, outcome, errorOutput);

  // Only a failure is dated back to the last good answer of the URL.
  const onset = dateOnset(run, recurring, isActive(outcome) ? undefined : servedAt);
  const times = { ...onset, startedAt: run.startedAt, changedAt: turn.env.now };
  // Each result is a write to the CIB of all nodes, so an unchanged outcome is not reported again.
  const result = isSame ? reported : reportResult(turn, { action, outcome, ...times });

  const nextAt = addDuration(turn.env.now, findPause(turn.state, action, outcome));
  const next = { action, nextAt, reported: result, errorOutput };
  setRecurring(turn, run.queue, key, carryHints(turn, next, hints));
}

/**
 * The times from which the record of events counts a downtime: the hint, or else one interval before `queuedAt`. `servedAt` is present if
 * the service has not served its URL since then, although its monitors have succeeded.
 */
function dateOnset(
  { action, queuedAt }: ActionRun,
  { misses, hints }: Recurring,
  servedAt: Instant | undefined,
): Pick<FinishedAction, 'queuedAt' | 'hintedAt'> {
  const dueAt = misses?.since ?? queuedAt;
  if (servedAt === undefined) return { queuedAt: dueAt, hintedAt: hints?.openSince ?? hints?.lateSince };
  return { queuedAt: instant(Math.min(dueAt, servedAt + action.interval)) };
}

/** Returns the exit reason if it is one of `verify-stop` or `verify-writes`, from which the health warns. */
const findWarning = ({ exitReason }: Outcome): string | undefined =>
  exitReason === NO_PARTS_REASON || exitReason?.startsWith(UNVERIFIED_WRITES_REASON) ? exitReason : undefined;

/** Other exit reasons often have a time or a process id, so they do not count. */
const isSameOutcome = (left: Outcome, right: Outcome): boolean =>
  left.status === right.status &&
  left.exitStatus === right.exitStatus &&
  findWarning(left) === findWarning(right);
