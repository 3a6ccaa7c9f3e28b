/**
 * `early-monitor`: a hint makes the recurring monitor of a resource due. Invariants:
 *
 * 1. A hint only moves the next run forward. The run waits in the queue like any other, and its agent decides.
 * 2. A monitor that has no result yet, for example during its `start-delay`, does not run early.
 * 3. A hint during a run is answered by another run.
 * 4. After `MAX_BURST` early monitors of a resource, one runs in each `HINT_SPACING` at most.
 * 5. A service is watched from a monitor that finds it active until an action changes it.
 * 6. A service that keeps failing has only its regular monitor, so that a short fault does not use up its
 *    `migration-threshold`. It keeps failing if it fails again right after a recovery, or has failed `MAX_BURST` times more
 *    often than its interval would have allowed.
 */
import { addDuration, type Instant, instant, seconds } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { getOptions } from './options.ts';
import { isActive, type Outcome } from './outcome.ts';
import { endRest, findRestingProcesses } from './rest.ts';
import {
  findActiveRun,
  findMonitor,
  formatRecurringKey,
  type Hints,
  type Recurring,
  setRecurring,
  type Turn,
} from './state.ts';

const MAX_BURST = 3;
const HINT_SPACING = seconds(5);
const MIN_UPTIME = seconds(3);
/** A failure counts for one interval of its monitor, but not for longer than this. */
const MAX_FAILURE_WEIGHT = seconds(60);

/** Makes the monitor of a resource due, after a hint that its service has failed. */
export function handleHint(turn: Turn, resource: string, reason: string): void {
  // Also if invariant 4 or 6 holds the hint back.
  endRest(turn, resource);

  const monitor = findMonitor(turn.state, resource);
  // The resource has no monitor with a result (invariant 2), or lacks the option: a command can send a hint for any resource.
  if (monitor === undefined || !getOptions(turn.state, monitor.action).monitorsEarly) return;

  const { now } = turn.env;
  const key = formatRecurringKey(monitor.action);
  const hints = monitor.hints ?? { openSince: undefined, lateSince: undefined, spentUntil: now };
  const running = findActiveRun(turn.state, resource)?.action;
  const isDuringRun = running !== undefined && formatRecurringKey(running) === key;

  // One run answers all hints before it, and the first of them dates the failure.
  const earlierHint = isDuringRun ? hints.lateSince : hints.openSince;
  if (earlierHint !== undefined) return;

  // Invariant 6. Only the first hint is logged, and its time is kept, because the downtime counts from it.
  if (keepsFailing(turn, monitor)) {
    const text = `no early monitor of ${resource}, which keeps failing: ${reason}`;
    if (hints.openSince === undefined) turn.effects.push({ kind: 'log', level: 'notice', text });
    setRecurring(turn, resource, key, { ...monitor, hints: { ...hints, openSince: hints.openSince ?? now } });
    return;
  }

  turn.effects.push({ kind: 'log', level: 'notice', text: `early monitor of ${resource}: ${reason}` });
  // Invariant 3: a running agent may have looked before the failure, so `carryHints` makes another run due after its end.
  const next = isDuringRun
    ? { ...monitor, hints: { ...hints, lateSince: now } }
    : advanceMonitor(now, monitor, { ...hints, openSince: now });
  setRecurring(turn, resource, key, next);
}

const weighFailure = ({ interval }: ExecutorAction): number => Math.min(interval, MAX_FAILURE_WEIGHT);

/** Invariant 6. Each failure adds its weight to `failingUntil`, so the time that is left measures the recent failures. */
function keepsFailing({ state, env }: Turn, { action, reported }: Recurring): boolean {
  const recentWeight = (state.failingUntil.get(action.resource) ?? env.now) - env.now;
  const uptime = env.now + env.clockOffset - (reported?.endedAt ?? 0);
  const toleratedWeight = uptime < MIN_UPTIME ? 0 : (MAX_BURST - 1) * weighFailure(action);
  return recentWeight > toleratedWeight;
}

/** Counts a new result of a recurring operation for `keepsFailing`, if it is a failure. */
export function countFailure(turn: Turn, action: ExecutorAction, outcome: Outcome): void {
  if (isActive(outcome) || !getOptions(turn.state, action).monitorsEarly) return;

  const { now } = turn.env;
  const failingUntil = new Map([...turn.state.failingUntil].filter(([, time]) => time > now));
  const until = (failingUntil.get(action.resource) ?? now) + weighFailure(action);
  failingUntil.set(action.resource, instant(Math.min(until, now + MAX_BURST * weighFailure(action))));
  turn.state = { ...turn.state, failingUntil };
}

export function clearFailures(turn: Turn, resource: string): void {
  const failingUntil = new Map(turn.state.failingUntil);
  if (failingUntil.delete(resource)) turn.state = { ...turn.state, failingUntil };
}

/** Moves the next run forward, as far as invariant 4 allows. */
function advanceMonitor(now: Instant, monitor: Recurring, hints: Hints): Recurring {
  const allowedAt = instant(Math.max(now, hints.spentUntil - (MAX_BURST - 1) * HINT_SPACING));
  const isSoonEnough = monitor.nextAt === undefined || monitor.nextAt <= allowedAt;
  // The repetition of a failed monitor keeps its pause, in which a short fault can pass.
  if (isSoonEnough || monitor.misses !== undefined) return { ...monitor, hints };

  const spentUntil = addDuration(instant(Math.max(hints.spentUntil, now)), HINT_SPACING);
  return { ...monitor, nextAt: allowedAt, hints: { ...hints, spentUntil } };
}

/** Returns the monitor after a run whose outcome has counted. That run has answered the `hints` from before it, but not those during it. */
export function carryHints({ env }: Turn, monitor: Recurring, hints: Hints | undefined): Recurring {
  if (hints === undefined) return monitor;
  const next = { ...hints, openSince: hints.lateSince, lateSince: undefined };
  return next.openSince === undefined ? { ...monitor, hints: next } : advanceMonitor(env.now, monitor, next);
}

/** Begins or ends the watch of a service after a monitor. That can lack an interval: `pacemaker-remoted` gets an order for each run. */
export function updateWatch(turn: Turn, action: ExecutorAction, outcome: Outcome): void {
  // The daemon of a remote node watches its services itself.
  if (action.operation !== 'monitor' || action.node !== undefined) return;

  const { resource, agent, parameters } = action;
  if (!getOptions(turn.state, action).monitorsEarly) endWatch(turn, resource);
  else if (isActive(outcome)) {
    const { watched } = turn.state;
    if (!watched.has(resource)) turn.state = { ...turn.state, watched: new Set(watched).add(resource) };
    // The effect follows each monitor, because the processes of the service can have changed.
    const pids = findRestingProcesses(turn.state, action, outcome);
    turn.effects.push({ kind: 'watch', resource, agent, parameters, ...(pids && { pids }) });
  }
}

/** Applies changed options to the watches at once, because the next monitor may be an hour away. */
export function updateAllWatches(turn: Turn): void {
  for (const resource of turn.state.queues.keys()) {
    const { action, reported } = findMonitor(turn.state, resource) ?? {};
    if (action === undefined || reported === undefined) continue;

    // The output is that of the first run with this outcome, so the processes that it names can be former ones.
    updateWatch(turn, action, { status: reported.status, exitStatus: reported.exitStatus });
    endRest(turn, resource);
  }
}

export function endWatch(turn: Turn, resource: string): void {
  if (!turn.state.watched.has(resource)) return;
  const watched = new Set(turn.state.watched);
  watched.delete(resource);
  turn.state = { ...turn.state, watched };
  turn.effects.push({ kind: 'unwatch', resource });
}
