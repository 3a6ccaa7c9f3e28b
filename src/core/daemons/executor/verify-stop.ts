/**
 * `verify-stop`: a stop counts only when the host has no part of the service left: no process, address, mount or disk. Invariants:
 *
 * 1. A stop that the agent reports as done is repeated while a part is left. All its runs share one timeout. The host
 *    ends the processes and addresses that the agent leaves: see `verified-stop.ts`, `left-addresses.ts` and `disk-release.ts` in `host/watch`.
 * 2. A failure of the first run counts at once. After a repetition the parts count, and not its exit status: it may have met the service
 *    in a change. A timeout or a signal fails any run.
 * 3. The result of an active service without any part has `NO_PARTS_REASON`, from which the health warns, unless it counts as a failure.
 * 4. A probe does not take the place of the stop: it fails if it misses the parts of a service that this node has started or found active.
 */
import { addDuration, durationBetween, milliseconds } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { NO_PARTS_REASON } from '../../model/executor-options.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { type Outcome, REGULAR_STATUSES } from './outcome.ts';
import { formatList, isExpected, logActionRun } from './run-log.ts';
import { type ActionRun, isProbeAction, setRun, type Turn } from './state.ts';

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1000;
/** No repetition begins with less time. */
const MIN_RUN_MS = 500;
const MAX_NAMED_PARTS = 5;
const MIN_SHARE_MS = 10_000;
const KILL_RESERVE = { share: 0.1, usualMs: 5000, maxShare: 0.25, minMs: 1500 };

/** The end of the timeout that is kept for SIGKILL and the check after it. Until then, a process may save its data. */
export function findKillReserve(timeLeftMs: number): number {
  const { share, usualMs, maxShare, minMs } = KILL_RESERVE;
  return Math.max(timeLeftMs * share, Math.min(usualMs, timeLeftMs * maxShare), minMs);
}

/**
 * The timeout that the agent of a repetition sees. Many agents use SIGKILL just before it. A supervisor then starts the
 * service again, and the host needs time to end both.
 */
export const shareTimeout = (timeLeftMs: number): number =>
  Math.floor(Math.min(timeLeftMs, Math.max(timeLeftMs - 2 * findKillReserve(timeLeftMs), MIN_SHARE_MS)));

export const describeRemains = (parts: readonly string[]): string =>
  `the stop has left ${formatList(parts, MAX_NAMED_PARTS)}`;

/** The reason of a stop that has succeeded names the late processes, for the event history. */
export function addWaitReason(
  { remains = [] }: ActionRun,
  outcome: Outcome,
  {
    awaited = [],
    killed = [],
  }: { readonly awaited?: readonly string[]; readonly killed?: readonly string[] },
): Outcome {
  const parts = [...new Set([...awaited, ...killed, ...remains])];
  if (parts.length === 0 || outcome.exitStatus !== OCF.ok) return outcome;

  const kill = killed.length === 0 ? '' : `, and killed ${formatList(killed, MAX_NAMED_PARTS)}`;
  return addReason(outcome, `verify-stop waited for ${formatList(parts, MAX_NAMED_PARTS)}${kill}`);
}

/** The earlier reason can be the failed stop command of a unit. */
const addReason = (outcome: Outcome, reason: string): Outcome => ({
  ...outcome,
  exitReason: outcome.exitReason === undefined ? reason : `${reason}; ${outcome.exitReason}`,
});

interface InspectedRun {
  readonly outcome: Outcome;
  /** The processes, addresses and mounts of the service. The host lists them only with `verify-stop`. */
  readonly parts: readonly string[] | undefined;
  readonly holdsDisk?: true | undefined;
  readonly errorOutput: string;
}

/** Compares the outcome of an agent with the parts of its service. Returns the outcome that counts, or nothing if the stop will run again. */
export function judgeParts(turn: Turn, run: ActionRun, inspected: InspectedRun): Outcome | undefined {
  const { outcome, parts, errorOutput } = inspected;
  // An agent that was ended from outside has failed, whichever parts are left.
  if (parts === undefined || run.ending !== undefined || outcome.status !== EXECUTION.done) return outcome;

  if (run.action.operation === 'stop') return judgeStop(turn, run, { outcome, parts, errorOutput });
  return parts.length === 0 ? addNoPartsReason(run, outcome) : judgeProbe(turn, run, inspected);
}

/** Returns the outcome that counts, or nothing if the stop will run again. */
function judgeStop(
  turn: Turn,
  run: ActionRun,
  { outcome, parts, errorOutput }: InspectedRun & { readonly parts: readonly string[] },
): Outcome | undefined {
  const hasSucceeded = outcome.exitStatus === OCF.ok;
  const isFirstRun = run.remains === undefined;
  if (hasSucceeded && parts.length === 0) return outcome;

  // Invariant 2: the agent can have found a problem that no part shows.
  if (!hasSucceeded && isFirstRun) return outcome;

  // The first run has succeeded, and the service is gone. The failure of this repetition must not have the node fenced.
  if (parts.length === 0) {
    logActionRun(turn, run, outcome, errorOutput);
    return { status: EXECUTION.done, exitStatus: OCF.ok };
  }

  // Invariant 1. Only the last run has a result, so the failure of this one is logged here.
  if (pauseStop(turn, run, parts)) {
    if (!hasSucceeded) logActionRun(turn, run, outcome, errorOutput);
    return undefined;
  }

  // The time is up.
  return failForRemains(run.action, outcome, parts);
}

/** After a successful stop, the service would start again beside its remains. */
export function failForRemains(
  { operation }: ExecutorAction,
  outcome: Outcome,
  parts: readonly string[] = [],
): Outcome {
  const hasLeftParts = operation === 'stop' && outcome.exitStatus === OCF.ok && parts.length > 0;
  return hasLeftParts
    ? addReason({ ...outcome, exitStatus: OCF.unknownError }, describeRemains(parts))
    : outcome;
}

/** Invariant 4. After "not running" the cluster would order no stop, and the parts would stay. */
function judgeProbe(
  { state }: Turn,
  { action }: ActionRun,
  { outcome, parts = [], holdsDisk }: InspectedRun,
): Outcome {
  const reportsStopped = isProbeAction(action) && outcome.exitStatus === OCF.notRunning;
  // A monitor that has missed the mount has ended the record of the active resource, but not that of its disk.
  const wasActiveHere = state.activeResources.has(action.resource) || holdsDisk;
  if (!reportsStopped || !wasActiveHere) return outcome;

  const exitReason = `the agent has overlooked ${formatList(parts, MAX_NAMED_PARTS)}`;
  return { ...outcome, exitStatus: OCF.unknownError, exitReason };
}

/** A change of this reason is a new result. So a failure does not get it: it would count twice. */
function addNoPartsReason({ action }: ActionRun, outcome: Outcome): Outcome {
  const isActive = action.operation !== 'stop' && REGULAR_STATUSES.includes(outcome.exitStatus);
  return isActive && (isProbeAction(action) || isExpected(action, outcome))
    ? { ...outcome, exitReason: NO_PARTS_REASON }
    : outcome;
}

/** Schedules another run of the stop, after a pause that doubles each time. Returns false if the timeout has no room for one. */
function pauseStop(turn: Turn, run: ActionRun, parts: readonly string[]): boolean {
  const { action, deadline, remains, tries = 1 } = run;
  const timeLeft = durationBetween(turn.env.now, deadline);
  if (timeLeft < MIN_RUN_MS + FIRST_PAUSE_MS) return false;

  const isFirstRepetition = remains === undefined;
  if (isFirstRepetition) {
    const text = `stop of ${action.resource} is repeated: ${describeRemains(parts)}`;
    turn.effects.push({ kind: 'log', level: 'notice', text });
  }

  // The run keeps its queue during the pause. At the new deadline, `enforceTimeouts` starts the agent again.
  const pause = Math.min(FIRST_PAUSE_MS * 2 ** (tries - 1), MAX_PAUSE_MS, timeLeft - MIN_RUN_MS);
  setRun(turn, {
    ...run,
    remains: parts,
    tries: tries + 1,
    retryTimeout: milliseconds(timeLeft - pause),
    deadline: addDuration(turn.env.now, milliseconds(pause)),
  });
  return true;
}
