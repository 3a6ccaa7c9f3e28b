/**
 * `monitor-retries` and `stop-escalation`: a failed run that is repeated before it counts. Invariants:
 *
 * 1. The action has one result: the outcome of its last run. A kill proves nothing, but one that a process may have
 *    survived fails the stop: most agents look only at the main process.
 * 2. No other action of the resource runs between the runs of a probe or of a stop. A recurring monitor leaves the queue
 *    during its pause, so a stop does not wait for its repetitions.
 * 3. All runs together take no longer than `extendTimeout`, on which the DC relies.
 */
import { addDuration, durationBetween } from '../../base/time.ts';
import { KILL_TIMEOUT, MONITOR_RETRY_PAUSE } from '../../model/executor-options.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import type { ExecutorEvent } from '../contract.ts';
import { getOptions } from './options.ts';
import type { Outcome } from './outcome.ts';
import { addErrorOutput, formatList, logActionRun } from './run-log.ts';
import {
  type ActionRun,
  formatRecurringKey,
  getQueue,
  setQueue,
  setRecurring,
  setRun,
  type Turn,
  takeEffectId,
} from './state.ts';

const MAX_LOGGED_PROCESSES = 20;

export interface FailedRun {
  readonly run: ActionRun;
  readonly outcome: Outcome;
  /** The standard error of the agent. */
  readonly errorOutput: string;
}

/** Returns whether the action of a run is repeated. The run must have ended and left its queue. */
export function repeatIfAllowed(turn: Turn, failed: FailedRun): boolean {
  const { action } = failed.run;
  const { monitorRetries = 0, killsService } = getOptions(turn.state, action);

  // On a remote node, the daemon kills the service and repeats the stop.
  if (action.operation === 'stop') return killsService === true && !action.node && killService(turn, failed);

  // A monitor that has found the service stopped counts at once: a repetition would only delay the recovery.
  if (action.operation !== 'monitor' || monitorRetries === 0 || !isInconclusive(failed.outcome)) return false;
  return action.interval > 0
    ? repeatRecurring(turn, failed, monitorRetries)
    : repeatProbe(turn, failed, monitorRetries);
}

/** The agent has not found out the state of the service. */
const isInconclusive = ({ status, exitStatus }: Outcome): boolean =>
  exitStatus === OCF.unknownError &&
  (status === EXECUTION.done || status === EXECUTION.timeout || status === EXECUTION.error);

function repeatRecurring(turn: Turn, failed: FailedRun, retries: number): boolean {
  const { queue, action, queuedAt } = failed.run;
  const key = formatRecurringKey(action);
  const recurring = getQueue(turn.state, queue).recurring.get(key);
  if (recurring === undefined) return false;

  // A failure that has counted and stays, as with `on-fail=ignore`, is no near miss.
  if (recurring.reported && isInconclusive(recurring.reported)) return false;
  const { count, since } = recurring.misses ?? { count: 0, since: queuedAt };
  if (count >= retries) return false;

  reportNearMiss(turn, failed, `is repeated (${count + 1} of ${retries})`);
  const nextAt = addDuration(turn.env.now, MONITOR_RETRY_PAUSE);
  setRecurring(turn, queue, key, { ...recurring, nextAt, misses: { count: count + 1, since } });
  return true;
}

function repeatProbe(turn: Turn, failed: FailedRun, retries: number): boolean {
  const { queue: name, action, queuedAt, misses = 0 } = failed.run;
  // A cleanup during the run has cancelled the waiting actions of the resource, and a repetition would be a new one.
  const wasCleared = !turn.state.resourceActions.has(action.resource);
  if (misses >= retries || wasCleared) return false;

  reportNearMiss(turn, failed, `is repeated (${misses + 1} of ${retries})`);
  const queue = getQueue(turn.state, name);
  // Invariant 2: the repetition is the first in its queue.
  setQueue(turn, name, { ...queue, waiting: [{ action, queuedAt, misses: misses + 1 }, ...queue.waiting] });
  return true;
}

/** Kills the processes of a service after its failed stop. Returns whether it does; `endKill` then runs the second stop. */
function killService(turn: Turn, failed: FailedRun): boolean {
  const { queue, action, queuedAt, startedAt, misses } = failed.run;
  const { status, exitStatus } = failed.outcome;
  const hasSucceeded = status === EXECUTION.done && exitStatus === OCF.ok;
  const isSecondStop = misses !== undefined;
  // Without an agent, the second stop cannot succeed either.
  if (hasSucceeded || isSecondStop || status === EXECUTION.notInstalled) return false;
  reportNearMiss(turn, failed, 'is repeated after the processes of the service are killed');

  // Invariant 2: the kill occupies the queue like an agent.
  const effect = takeEffectId(turn);
  const deadline = addDuration(turn.env.now, KILL_TIMEOUT);
  setRun(turn, { kind: 'action', effect, queue, action, queuedAt, startedAt, deadline, isKilling: true });
  setQueue(turn, queue, { ...getQueue(turn.state, queue), running: effect });

  const { resource, agent, parameters } = action;
  turn.effects.push({ kind: 'kill-service', effect, resource, agent, parameters });
  return true;
}

export type Kill = Pick<
  Extract<ExecutorEvent, { readonly kind: 'service-killed' }>,
  'processes' | 'spared' | 'problem'
>;

export function logKill(
  { effects }: Turn,
  { action }: ActionRun,
  { processes, spared, problem }: Kill,
): void {
  const killed = `killed ${formatList(processes, MAX_LOGGED_PROCESSES) || 'no process'}`;
  const shared = spared && `spared ${formatList(spared, MAX_LOGGED_PROCESSES)}, which others may use`;
  const text = `stop of ${action.resource}: ${[killed, shared, problem].filter(Boolean).join('; ')}`;
  effects.push({ kind: 'log', level: 'warning', text });
}

function reportNearMiss(turn: Turn, { run, outcome, errorOutput }: FailedRun, consequence: string): void {
  const { action, startedAt } = run;
  logActionRun(turn, run, outcome, errorOutput);
  const text = `${action.operation} of ${action.resource} ${consequence}`;
  turn.effects.push({ kind: 'log', level: 'warning', text });

  const { output: _, ...details } = addErrorOutput(run, outcome, errorOutput);
  const duration = durationBetween(startedAt, turn.env.now);
  turn.effects.push({ kind: 'reply', reply: { kind: 'near-miss', action, ...details, duration } });
}
