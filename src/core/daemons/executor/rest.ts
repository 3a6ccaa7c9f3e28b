/**
 * The monitors of the agent for PostgreSQL also do its work: they choose the synchronous standby, and release the commits that wait for
 * a lost one. So their configured interval applies only at rest. Invariants:
 *
 * 1. A copy is at rest from a monitor that prints the line of `rest-line.ts`, until its next action or hint.
 * 2. No copy is at rest without `early-monitor`, or on a remote node: only the watch of this host notices the end of the named processes.
 * 3. At any other time, the next monitor comes after the short pause of its role, or after its interval if that is shorter.
 */
import { addDuration, type Duration, milliseconds, seconds } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { OCF } from '../../model/operation-status.ts';
import { parseRestLine } from '../../model/rest-line.ts';
import { getOptions } from './options.ts';
import { isActive, type Outcome } from './outcome.ts';
import { type ExecutorState, findMonitor, formatRecurringKey, setRecurring, type Turn } from './state.ts';

const PRIMARY_PAUSE = seconds(2);
const STANDBY_PAUSE = seconds(3);

const isWorkingMonitor = ({ agent, operation }: ExecutorAction): boolean =>
  operation === 'monitor' && agent.provider === 'pacemaker' && agent.type === 'PostgreSQL';

function findShortPause(action: ExecutorAction, last: Outcome | undefined): Duration {
  if (!isWorkingMonitor(action)) return action.interval;

  const isPrimary = last?.exitStatus === OCF.runningPromoted;
  return milliseconds(Math.min(action.interval, isPrimary ? PRIMARY_PAUSE : STANDBY_PAUSE));
}

/** The processes that a monitor has named, if its copy is at rest. */
export function findRestingProcesses(
  state: ExecutorState,
  action: ExecutorAction,
  outcome: Outcome,
): readonly number[] | undefined {
  if (!isWorkingMonitor(action) || !isActive(outcome)) return undefined;

  const isWatched = action.node === undefined && getOptions(state, action).monitorsEarly;
  return isWatched ? parseRestLine(outcome.output ?? '') : undefined;
}

/** The time from the end of a recurring operation to its next run. */
export const findPause = (state: ExecutorState, action: ExecutorAction, outcome: Outcome): Duration =>
  findRestingProcesses(state, action, outcome) === undefined
    ? findShortPause(action, outcome)
    : action.interval;

export function endRest(turn: Turn, resource: string): void {
  const monitor = findMonitor(turn.state, resource);
  if (monitor?.nextAt === undefined || !isWorkingMonitor(monitor.action)) return;

  const nextAt = addDuration(turn.env.now, findShortPause(monitor.action, monitor.reported));
  if (nextAt < monitor.nextAt)
    setRecurring(turn, resource, formatRecurringKey(monitor.action), { ...monitor, nextAt });
}
