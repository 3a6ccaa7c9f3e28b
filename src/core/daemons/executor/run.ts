/** One run of an agent, from its start to its end, timeout or cancellation. */

import { assert } from '../../base/assert.ts';
import {
  addDuration,
  type Duration,
  durationBetween,
  type Instant,
  instant,
  seconds,
} from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { NO_PARTS_REASON } from '../../model/executor-options.ts';
import {
  RETRY_PAUSE,
  readActionTimeout,
  selectAgentParameters,
  shouldRetry,
} from '../../model/fence-parameters.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import type { EffectId, ExecutorEvent, FlightRecord } from '../contract.ts';
import { distrustProbe, recordActionEnd, recordActionStart } from './active-resources.ts';
import { reportAlert } from './alerts.ts';
import { carryHints, countFailure, endWatch, updateWatch } from './early-monitor.ts';
import { finishMetadataRun } from './metadata.ts';
import { getOptions, selectTracking } from './options.ts';
import {
  CANCELLED,
  createTimeout,
  findPrintedReason,
  INTERRUPTED_START,
  interpretExit,
  isActive,
  type Outcome,
  replaceUndefinedStatus,
  translateOperation,
} from './outcome.ts';
import { type Kill, logKill, repeatIfAllowed } from './repetitions.ts';
import { type FinishedAction, reportResult } from './result.ts';
import { chooseTrialOperation, describeFailedTrial, hasPassedTrial, needsRouteTrial } from './route-trial.ts';
import { addErrorOutput, logActionRun, logFlightRecord } from './run-log.ts';
import {
  type ActionRun,
  deleteRun,
  type Ending,
  findActiveRun,
  formatRecurringKey,
  getQueue,
  type QueuedAction,
  type Recurring,
  type Run,
  setQueue,
  setRecurring,
  setRun,
  type Turn,
} from './state.ts';
import { acceptNeedlessStop, isNeedlessStop, updateStopProof } from './stopped-resources.ts';
import { endCheckForAction, findOutageStart, followRun } from './url-checks.ts';
import { addWaitReason, describeRemains, judgeParts, shareTimeout } from './verify-stop.ts';

/** For an action without a timeout. */
const DEFAULT_TIMEOUT = seconds(20);
/** Time between TERM and KILL, and between KILL and the end of waiting for the process. */
const SIGNAL_TIMEOUT = seconds(2);

/** The start and the monitor of a fence device both run the agent's `monitor`. The fencer repeats its own calls itself. */
const isDeviceMonitor = ({ agent, asker }: ExecutorAction): boolean =>
  agent.standard === 'stonith' && asker !== 'fencer';

const getTimeout = (action: ExecutorAction): Duration =>
  (isDeviceMonitor(action) && readActionTimeout(action.parameters, 'monitor')) ||
  action.timeout ||
  DEFAULT_TIMEOUT;

export function startRun(turn: Turn, queue: string, queued: QueuedAction): void {
  const { action } = queued;
  assert(getQueue(turn.state, queue).running === undefined, 'one action of a resource runs at a time');
  recordActionStart(turn, action);
  if (action.asker === 'controller' && action.operation !== 'monitor' && action.operation !== 'notify') {
    endWatch(turn, action.resource);
    endCheckForAction(turn, action);
  }
  const deadline = addDuration(turn.env.now, getTimeout(action));
  const isRouteTrial = needsRouteTrial(turn.state, action);
  spawnAgent(turn, { kind: 'action', queue, ...queued, startedAt: turn.env.now, deadline, isRouteTrial });
}

function spawnAgent(turn: Turn, run: Omit<ActionRun, 'effect'>): void {
  const { queue, action } = run;
  const effect = turn.state.nextEffect;
  turn.state = { ...turn.state, nextEffect: effect + 1 };
  setRun(turn, { ...run, effect });
  setQueue(turn, queue, { ...getQueue(turn.state, queue), running: effect });
  const tracking = run.isRouteTrial ? {} : selectTracking(turn.state, action);
  const isVerifiedStop = tracking.stopsService && tracking.listsParts;
  const isStartOrStop = action.operation === 'start' || action.operation === 'stop';
  const resetsConnections = isStartOrStop && getOptions(turn.state, action).resetsConnections;
  const timeLeftMs = run.deadline - turn.env.now;

  turn.effects.push({
    kind: 'spawn',
    effect,
    agent: action.agent,
    action: run.isRouteTrial ? chooseTrialOperation(action) : translateOperation(action),
    parameters: selectParameters(turn, run),
    resource: action.resource,
    ...tracking,
    ...(isVerifiedStop && { timeLeftMs }),
    ...(resetsConnections && { resetsConnections: { timeoutMs: timeLeftMs } }),
    ...(isVerifiedStop && run.remains !== undefined && { repeatsStop: true }),
    ...(isNeedlessStop(turn.state, run) && { needsSecrets: true }),
  });
}

function selectParameters({ env }: Turn, run: Omit<ActionRun, 'effect'>): ExecutorAction['parameters'] {
  const { agent, parameters } = run.action;
  if (agent.standard === 'stonith') return selectAgentParameters(parameters);
  if (run.remains === undefined) return parameters;
  return { ...parameters, CRM_meta_timeout: String(shareTimeout(run.deadline - env.now)) };
}

export function handleExit(
  turn: Turn,
  run: ActionRun,
  exit: Extract<ExecutorEvent, { readonly kind: 'exited' }>,
): void {
  const { parts, stderr: errorOutput } = exit;
  const outcome = judgeParts(turn, run, { outcome: interpretExit(run.action, exit), parts, errorOutput });
  if (outcome === undefined) return;
  // Each part is a sign of a copy that runs.
  const ended = exit.executedNothing && !parts?.length ? { ...run, executedNothing: true } : run;
  endRun(turn, ended, addWaitReason(run, outcome, exit), errorOutput);
}

/** Runs the second stop, if all killed processes have ended. */
export function endKill(turn: Turn, { isKilling: _, ...run }: ActionRun, kill: Kill): void {
  logKill(turn, run, kill);
  if (kill.problem !== undefined) {
    const exitReason = `the service may have survived its kill: ${kill.problem}`;
    endRun(turn, { ...run, misses: 1 }, { status: EXECUTION.done, exitStatus: OCF.unknownError, exitReason });
    return;
  }
  deleteRun(turn, run.effect);
  spawnAgent(turn, { ...run, misses: 1, deadline: addDuration(turn.env.now, getTimeout(run.action)) });
}

/** `errorOutput`: the standard error of the agent. */
export function endRun(turn: Turn, run: ActionRun, agentOutcome: Outcome, errorOutput = ''): void {
  if (run.isRouteTrial)
    return void endRouteTrial(turn, { ...run, isRouteTrial: false }, agentOutcome, errorOutput);
  if (pauseForRetry(turn, run, agentOutcome, errorOutput)) return;
  deleteRun(turn, run.effect);
  releaseQueue(turn, run.queue, run.effect);
  const outcome = getFinalOutcome(run, acceptNeedlessStop(turn, run, agentOutcome), errorOutput);
  if (outcome === undefined || repeatIfAllowed(turn, { run, outcome, errorOutput })) return;
  const trusted = distrustProbe(turn, run.action, outcome);
  recordOutcome(turn, run, addErrorOutput(run, trusted, errorOutput), errorOutput);
}

/** The trial and the start share one timeout and one result. */
function endRouteTrial(turn: Turn, run: ActionRun, outcome: Outcome, errorOutput: string): void {
  if (run.ending === undefined && hasPassedTrial(outcome)) {
    deleteRun(turn, run.effect);
    spawnAgent(turn, run);
  } else
    endRun(turn, { ...run, executedNothing: true }, describeFailedTrial(run.action, outcome), errorOutput);
}

/** Returns whether the failed monitor of a fence device gets another attempt. */
function pauseForRetry(turn: Turn, run: ActionRun, outcome: Outcome, errorOutput: string): boolean {
  const { action, ending, tries = 1 } = run;
  if (!isDeviceMonitor(action) || ending !== undefined || outcome.exitStatus === OCF.ok) return false;
  const timeout = getTimeout(action);
  const timeLeft = durationBetween(turn.env.now, run.deadline);
  if (
    !shouldRetry(action.parameters, 'monitor', {
      tries,
      status: outcome.status,
      elapsed: timeout - timeLeft,
      timeout,
    })
  )
    return false;
  logActionRun(turn, run, outcome, errorOutput);
  setRun(turn, {
    ...run,
    tries: tries + 1,
    retryTimeout: timeLeft,
    deadline: addDuration(turn.env.now, RETRY_PAUSE),
  });
  return true;
}

type PausedRun = ActionRun & { readonly retryTimeout: Duration };

function endPause(turn: Turn, { retryTimeout, ...run }: PausedRun): void {
  if (run.ending !== undefined) {
    endRun(turn, run, CANCELLED);
    return;
  }
  deleteRun(turn, run.effect);
  spawnAgent(turn, { ...run, deadline: addDuration(turn.env.now, retryTimeout) });
}

const isPaused = (run: Run): run is PausedRun => run.kind === 'action' && run.retryTimeout !== undefined;

function releaseQueue(turn: Turn, name: string, effect: EffectId): void {
  const { running, ...queue } = getQueue(turn.state, name);
  if (running === effect) setQueue(turn, name, queue);
}

/** If the executor ended the run, the outcome is a timeout or a cancellation, regardless of the exit status. */
function getFinalOutcome(run: ActionRun, outcome: Outcome, errorOutput: string): Outcome | undefined {
  const { action, ending, flightRecord, remains = [] } = run;
  switch (ending?.reason) {
    case undefined:
      return replaceUndefinedStatus(action, outcome);
    case 'timeout': {
      if (run.isInterrupted) return INTERRUPTED_START;
      const left = remains.length === 0 ? undefined : describeRemains(remains);
      const causes = [left, flightRecord?.summary, findPrintedReason(errorOutput)].filter(
        cause => cause !== undefined,
      );
      const output = outcome.output === undefined ? {} : { output: outcome.output };
      return { ...createTimeout(getTimeout(action), causes.join('; ') || undefined), ...output };
    }
    case 'cancelled':
      return CANCELLED;
    case 'dropped':
      return undefined;
  }
}

function recordOutcome(turn: Turn, run: ActionRun, agentOutcome: Outcome, errorOutput: string): void {
  const { action, queuedAt, startedAt } = run;
  recordActionEnd(turn, action, agentOutcome);
  updateStopProof(turn, run, agentOutcome);
  updateWatch(turn, action, agentOutcome);
  const servedAt = findOutageStart(turn, action.resource);
  const outcome = run.ending?.reason === 'cancelled' ? agentOutcome : followRun(turn, run, agentOutcome);
  if (action.interval === 0 || run.ending?.reason === 'cancelled') {
    logActionRun(turn, run, outcome, errorOutput);
    if (action.agent.standard === 'stonith' && action.operation === 'start')
      recordDeviceStart(turn, run, outcome);
    reportResult(turn, { action, outcome, queuedAt, startedAt });
    return;
  }
  const key = formatRecurringKey(action);
  const recurring = getQueue(turn.state, run.queue).recurring.get(key);
  if (recurring === undefined) return;
  const { reported, misses, hints } = recurring;
  const isSame = reported !== undefined && isSameOutcome(reported, outcome);
  if (!isSame) countFailure(turn, action, outcome);
  // An agent that prints the same in each run would fill the log.
  if (!isSame || misses || recurring.errorOutput !== errorOutput)
    logActionRun(turn, run, outcome, errorOutput);
  const onset = dateOnset(run, recurring, isActive(outcome) ? undefined : servedAt);
  const times = { ...onset, startedAt, changedAt: turn.env.now };
  const next = {
    action: recurring.action,
    nextAt: addDuration(turn.env.now, recurring.action.interval),
    reported: isSame ? reported : reportResult(turn, { action: recurring.action, outcome, ...times }),
    errorOutput,
  };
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

const isSameOutcome = (left: Outcome, right: Outcome): boolean =>
  left.status === right.status &&
  left.exitStatus === right.exitStatus &&
  (left.exitReason === NO_PARTS_REASON) === (right.exitReason === NO_PARTS_REASON);

function recordDeviceStart(turn: Turn, { queue }: ActionRun, { status, exitStatus }: Outcome): void {
  const deviceStarted = status === EXECUTION.done && exitStatus === OCF.ok;
  setQueue(turn, queue, { ...getQueue(turn.state, queue), deviceStarted });
}

/** A start that ends within this time is worth the wait. */
export const MIN_START_TIME = seconds(2);

export function interruptStart(turn: Turn, resource: string): void {
  const run = findActiveRun(turn.state, resource);
  if (run === undefined || run.ending !== undefined) return;
  // The fencer interrupts the test of a device that a fencing needs.
  if (run.action.operation !== 'start' && run.action.asker !== 'fencer') return;
  const deadline = instant(Math.min(run.deadline, Math.max(turn.env.now, run.startedAt + MIN_START_TIME)));
  setRun(turn, {
    ...run,
    isInterrupted: true,
    deadline,
    ...(isPaused(run) && { retryTimeout: MIN_START_TIME }),
  });
}

/** Ends a run whose result is no longer needed. */
export function endRunEarly(turn: Turn, run: Run, reason: Ending['reason']): void {
  if (run.ending !== undefined) {
    setRun(turn, { ...run, ending: { ...run.ending, reason } });
    return;
  }
  if (isPaused(run)) setRun(turn, { ...run, ending: { reason, signal: 'TERM' }, deadline: turn.env.now });
  else sendSignal(turn, run, { reason, signal: 'TERM' });
}

function sendSignal(turn: Turn, run: Run, ending: Ending): void {
  setRun(turn, { ...run, ending, deadline: addDuration(turn.env.now, SIGNAL_TIMEOUT) });
  const { reason, signal } = ending;
  const isTimeout = reason === 'timeout' && signal === 'TERM' && run.kind === 'action';
  turn.effects.push({ kind: 'kill-group', effect: run.effect, signal, ...(isTimeout ? { isTimeout } : {}) });
}

export function keepFlightRecord(turn: Turn, effect: EffectId, flightRecord: FlightRecord): void {
  const run = turn.state.runs.get(effect);
  if (run?.kind !== 'action') return;
  logFlightRecord(turn, run, flightRecord);
  setRun(turn, { ...run, flightRecord });
}

/** Sends TERM to each run that exceeds its timeout, then KILL, and finally stops waiting for it. */
export function enforceTimeouts(turn: Turn): void {
  for (const run of turn.state.runs.values()) {
    if (run.deadline > turn.env.now) continue;
    if (isPaused(run)) endPause(turn, run);
    else if (run.kind === 'action' && run.isKilling)
      endKill(turn, run, { processes: [], problem: 'the kill has not ended in time' });
    else if (run.ending === undefined) sendSignal(turn, run, { reason: 'timeout', signal: 'TERM' });
    else if (run.ending.signal === 'TERM') sendSignal(turn, run, { ...run.ending, signal: 'KILL' });
    else abandonRun(turn, run);
  }
}

/**
 * The process did not end after KILL: the kernel blocks it, for example during disk access. The timeout is reported
 * and the next action of the resource starts, so that the cluster can stop the resource or fence the node.
 */
function abandonRun(turn: Turn, run: Run): void {
  assert(run.ending?.signal === 'KILL', 'an agent is abandoned only after KILL');
  turn.effects.push({
    kind: 'log',
    level: 'err',
    text: `${describeRun(run)}: the agent's processes still exist after SIGKILL, continuing without them`,
  });
  if (run.kind === 'metadata') finishMetadataRun(turn, run, undefined, 'timed out');
  else if (run.kind === 'alert') reportAlert(turn, run, { succeeded: false, outcome: 'timed out' });
  else endRun(turn, run, createTimeout(getTimeout(run.action)));
}

function describeRun(run: Run): string {
  switch (run.kind) {
    case 'action':
      return `${run.action.operation} of ${run.action.resource}`;
    case 'metadata':
      return `metadata of ${run.agent.type}`;
    case 'alert':
      return `alert ${run.alert.id}`;
  }
}
