/**
 * One run of an agent, from its start to its end, timeout or cancellation. The fields of a run that are usually absent:
 *
 * - `ending`: the executor is ending the run, because it has timed out, was cancelled, or was dropped by a stop or a cleanup.
 * - `remains`: the processes, addresses and mounts that the last run of a stop has left, for which `verify-stop` repeats it.
 * - `flightRecord`: the host's record of where the agent hung at its timeout.
 */

import { assert } from '../../base/assert.ts';
import { addDuration, type Duration, durationBetween, instant, seconds } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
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
import { isDiskStop, listSpares } from './disk-spares.ts';
import { endWatch, updateWatch } from './early-monitor.ts';
import { finishMetadataRun } from './metadata.ts';
import { listNeededFolders } from './needed-volumes.ts';
import { getOptions, selectTracking } from './options.ts';
import {
  CANCELLED,
  createTimeout,
  findPrintedReason,
  INTERRUPTED_START,
  interpretExit,
  type Outcome,
  replaceUndefinedStatus,
  translateOperation,
} from './outcome.ts';
import { recordRecurringOutcome } from './recurring-outcomes.ts';
import { type Kill, logKill, repeatIfAllowed } from './repetitions.ts';
import { endRest } from './rest.ts';
import { reportResult } from './result.ts';
import { chooseTrialOperation, describeFailedTrial, hasPassedTrial, needsRouteTrial } from './route-trial.ts';
import { addErrorOutput, logActionRun, logFlightRecord } from './run-log.ts';
import {
  type ActionRun,
  deleteRun,
  type Ending,
  findActiveRun,
  getQueue,
  type QueuedAction,
  type Run,
  setQueue,
  setRun,
  type Turn,
  takeEffectId,
} from './state.ts';
import { acceptNeedlessStop, isNeedlessStop, updateStopProof } from './stopped-resources.ts';
import {
  describeFailedStrayStop,
  findNextStrayActions,
  getCurrentAction,
  listStrayActions,
} from './stray-copies.ts';
import { endCheckForAction, findOutageStart, followRun } from './url-checks.ts';
import { addWaitReason, describeRemains, failForRemains, judgeParts, shareTimeout } from './verify-stop.ts';
import { judgeWrites, selectWriteTest } from './verify-writes.ts';

/** The timeout of an action that has none. */
const DEFAULT_TIMEOUT = seconds(20);
/** Time between TERM and KILL, and between KILL and the end of waiting for the process. */
const SIGNAL_TIMEOUT = seconds(2);

/** The start and the monitor of a fence device both run the agent's `monitor`. The fencer repeats its own calls itself. */
const isDeviceMonitor = ({ agent, asker }: ExecutorAction): boolean =>
  agent.standard === 'stonith' && asker !== 'fencer';

/** The parameter `pcmk_monitor_timeout` of a fence device takes precedence over the timeout of the operation. */
const getTimeout = (action: ExecutorAction): Duration =>
  (isDeviceMonitor(action) && readActionTimeout(action.parameters, 'monitor')) ||
  action.timeout ||
  DEFAULT_TIMEOUT;

export function startRun(turn: Turn, queue: string, queued: QueuedAction): void {
  const { action } = queued;
  assert(getQueue(turn.state, queue).running === undefined, 'one action of a resource runs at a time');
  const strayActions = listStrayActions(turn.state, action);
  recordActionStart(turn, action);

  // The watch and the URL check would report the intended change of the service as a failure.
  const changesService =
    action.asker === 'controller' && action.operation !== 'monitor' && action.operation !== 'notify';
  if (changesService) {
    endWatch(turn, action.resource);
    endCheckForAction(turn, action);
  }

  beginAction(turn, queue, queued, strayActions);
}

/** Runs the first of `strayActions`, or else the action itself. Each has its whole timeout. */
function beginAction(
  turn: Turn,
  queue: string,
  queued: QueuedAction,
  strayActions: readonly ExecutorAction[],
): void {
  const { now } = turn.env;
  spawnAgent(turn, {
    kind: 'action',
    queue,
    ...queued,
    startedAt: now,
    deadline: addDuration(now, getTimeout(strayActions[0] ?? queued.action)),
    isRouteTrial: needsRouteTrial(turn.state, queued.action),
    ...(strayActions.length > 0 && { strayActions }),
  });
}

/** Starts the process for a run, which occupies its queue from now on. Each further attempt of an action is such a process, too. */
function spawnAgent(turn: Turn, run: Omit<ActionRun, 'effect'>): void {
  const { queue } = run;
  const action = getCurrentAction(run);
  const effect = takeEffectId(turn);
  setRun(turn, { ...run, effect });
  setQueue(turn, queue, { ...getQueue(turn.state, queue), running: effect });

  // The trial before the start of a route is only a query, so it leaves no part of a service that the host would have to track.
  const tracking = run.isRouteTrial ? {} : selectTracking(turn.state, action);
  const isVerifiedStop = tracking.stopsService && tracking.listsParts;
  // An option lets the host reset the connections of an address that moves, so that its clients connect again at once.
  const isStartOrStop = action.operation === 'start' || action.operation === 'stop';
  const resetsConnections = isStartOrStop && getOptions(turn.state, action).resetsConnections;
  // The host waits for late processes, resets connections, and tests writes within the timeout of the action.
  const timeLeftMs = run.deadline - turn.env.now;
  const writeTest = selectWriteTest(turn.state, action);
  const thawsFolders = listNeededFolders(turn.state, action);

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
    ...(writeTest && { testsWrites: { ...writeTest, timeoutMs: timeLeftMs } }),
    ...(isVerifiedStop && isDiskStop(action) && { spares: listSpares(turn.state, action) }),
    ...(thawsFolders.length > 0 && { thawsFolders }),
    // The host ends the parts of the service that an earlier run of this stop has left. The stop of a stray copy has only one run.
    ...(isVerifiedStop && (run.remains ?? run.strayActions) !== undefined && { repeatsStop: true }),
    // Without its secrets the agent could fail this stop, and the node would be fenced for a service that has never started.
    ...(isNeedlessStop(turn.state, run) && { needsSecrets: true }),
  });
}

/** A fence agent gets none of the cluster's own parameters. A repeated stop gets its share of the time that is left. */
function selectParameters({ env }: Turn, run: Omit<ActionRun, 'effect'>): ExecutorAction['parameters'] {
  const { agent, parameters } = getCurrentAction(run);
  if (agent.standard === 'stonith') return selectAgentParameters(parameters);
  if (run.remains === undefined) return parameters;
  return { ...parameters, CRM_meta_timeout: String(shareTimeout(run.deadline - env.now)) };
}

export function handleExit(
  turn: Turn,
  run: ActionRun,
  exit: Extract<ExecutorEvent, { readonly kind: 'exited' }>,
): void {
  const { parts, holdsDisk, stderr: errorOutput } = exit;
  if (run.strayActions !== undefined) {
    const action = getCurrentAction(run);
    endRun(turn, run, failForRemains(action, interpretExit(action, exit), parts), errorOutput);
    return;
  }

  const inspected = { outcome: interpretExit(run.action, exit), parts, holdsDisk, errorOutput };
  const outcome = judgeParts(turn, run, inspected);
  // `verify-stop` has found a part of the service, and repeats the stop.
  if (outcome === undefined) return;

  // A process, address or mount of the service needs a real stop, even if this agent has not run.
  const ended = exit.executedNothing && !parts?.length ? { ...run, executedNothing: true } : run;
  const tested = judgeWrites(turn.state, run.action, outcome, exit);
  endRun(turn, ended, addWaitReason(run, tested, exit), errorOutput);
}

/** Continues a failed stop after `stop-escalation` has killed the service. With `misses`, no second kill follows. */
export function endKill(turn: Turn, { isKilling: _, ...run }: ActionRun, kill: Kill): void {
  logKill(turn, run, kill);

  // Most agents look only at the main process, so a second stop could succeed beside a survivor.
  if (kill.problem !== undefined) {
    const exitReason = `the service may have survived its kill: ${kill.problem}`;
    endRun(turn, { ...run, misses: 1 }, { status: EXECUTION.done, exitStatus: OCF.unknownError, exitReason });
    return;
  }

  deleteRun(turn, run.effect);
  spawnAgent(turn, { ...run, misses: 1, deadline: addDuration(turn.env.now, getTimeout(run.action)) });
}

/** Ends a run, and either continues its action with another one or records the outcome. `errorOutput` is the agent's stderr. */
export function endRun(turn: Turn, run: ActionRun, agentOutcome: Outcome, errorOutput = ''): void {
  if (run.strayActions !== undefined) {
    endStrayAction(turn, run, agentOutcome, errorOutput);
    return;
  }
  if (run.isRouteTrial) {
    endRouteTrial(turn, { ...run, isRouteTrial: false }, agentOutcome, errorOutput);
    return;
  }
  if (pauseForRetry(turn, run, agentOutcome, errorOutput)) return;

  deleteRun(turn, run.effect);
  releaseQueue(turn, run.queue, run.effect);

  // A recurring operation that a stop or a cleanup has dropped gets no result.
  const outcome = getFinalOutcome(run, acceptNeedlessStop(turn, run, agentOutcome), errorOutput);
  if (outcome === undefined) return;
  if (repeatIfAllowed(turn, { run, outcome, errorOutput })) return;

  const trusted = distrustProbe(turn, run.action, outcome);
  recordOutcome(turn, run, addErrorOutput(run, trusted, errorOutput), errorOutput);
}

/** Continues a start after the monitor or the stop of a stray copy, or fails it. */
function endStrayAction(turn: Turn, run: ActionRun, agentOutcome: Outcome, errorOutput: string): void {
  const { effect, queue, action, queuedAt, startedAt, deadline, strayActions = [] } = run;
  const strayRun = { ...run, action: getCurrentAction(run) };
  const outcome = getFinalOutcome(strayRun, agentOutcome, errorOutput) ?? CANCELLED;
  logActionRun(turn, strayRun, outcome, errorOutput);

  const next = findNextStrayActions(strayActions, outcome);
  if (next !== undefined && !run.isInterrupted) {
    deleteRun(turn, effect);
    beginAction(turn, queue, { action, queuedAt }, next);
    return;
  }

  const failure = run.isInterrupted ? INTERRUPTED_START : describeFailedStrayStop(strayRun.action, outcome);
  endRun(
    turn,
    { kind: 'action', effect, queue, action, queuedAt, startedAt, deadline },
    failure,
    errorOutput,
  );
}

/** The trial and the start share one result, and on this host one timeout. On a remote node, each has the whole timeout. */
function endRouteTrial(turn: Turn, run: ActionRun, outcome: Outcome, errorOutput: string): void {
  // An agent can exit with 0 after a signal. No start follows a trial that the executor has ended, as at its timeout.
  if (run.ending === undefined && hasPassedTrial(outcome)) {
    deleteRun(turn, run.effect);
    spawnAgent(turn, run);
    return;
  }

  // The start itself has not run, so it needs no stop.
  endRun(turn, { ...run, executedNothing: true }, describeFailedTrial(run.action, outcome), errorOutput);
}

/** Returns whether the failed monitor of a fence device gets another attempt. Such a device is often busy with another session. */
function pauseForRetry(turn: Turn, run: ActionRun, outcome: Outcome, errorOutput: string): boolean {
  const { action, ending, tries = 1 } = run;
  if (!isDeviceMonitor(action) || outcome.exitStatus === OCF.ok) return false;
  // The run has used up its timeout, or its result is no longer needed.
  if (ending !== undefined) return false;

  // The parameter `pcmk_monitor_retries` and the timeout limit the attempts.
  const timeout = getTimeout(action);
  const timeLeft = durationBetween(turn.env.now, run.deadline);
  const attempt = { tries, status: outcome.status, elapsed: timeout - timeLeft, timeout };
  if (!shouldRetry(action.parameters, 'monitor', attempt)) return false;

  // The run keeps its queue during the pause. At the new deadline, `enforceTimeouts` starts the next attempt.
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

/** Starts the next attempt, unless the run was ended during its pause. */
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

/**
 * If the executor has ended the run, the outcome is a timeout or a cancellation, regardless of the exit status: an agent can exit with 0
 * after a signal. Returns undefined for a dropped run.
 */
function getFinalOutcome(run: ActionRun, outcome: Outcome, errorOutput: string): Outcome | undefined {
  const { action, ending, flightRecord, remains = [] } = run;
  switch (ending?.reason) {
    case undefined:
      return replaceUndefinedStatus(action, outcome);
    case 'timeout': {
      // `interruptStart` has shortened the deadline, so the agent has not exceeded its timeout.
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

/** Updates the records of the resource with the outcome that counts, and reports it. */
function recordOutcome(turn: Turn, run: ActionRun, agentOutcome: Outcome, errorOutput: string): void {
  const { action, queuedAt, startedAt } = run;
  const isCancelled = run.ending?.reason === 'cancelled';
  recordActionEnd(turn, action, agentOutcome);
  updateStopProof(turn, run, agentOutcome);
  updateWatch(turn, action, agentOutcome);

  // `followRun` can end the URL check, so its time is read first. With `check-restart`, it can turn a good monitor into a failure.
  const servedAt = findOutageStart(turn, action.resource);
  // A cancelled monitor has found nothing, so it must not end the check.
  const outcome = isCancelled ? agentOutcome : followRun(turn, run, agentOutcome);

  // A cancelled operation does not run again, and the controller waits for its last result.
  if (action.interval > 0 && !isCancelled) {
    recordRecurringOutcome(turn, run, { outcome, errorOutput, servedAt });
    return;
  }

  endRest(turn, run.queue);
  logActionRun(turn, run, outcome, errorOutput);
  // The probe of a fence device runs no agent, and reads only this record.
  if (action.agent.standard === 'stonith' && action.operation === 'start')
    recordDeviceStart(turn, run, outcome);
  reportResult(turn, { action, outcome, queuedAt, startedAt });
}

function recordDeviceStart(turn: Turn, { queue }: ActionRun, { status, exitStatus }: Outcome): void {
  const deviceStarted = status === EXECUTION.done && exitStatus === OCF.ok;
  setQueue(turn, queue, { ...getQueue(turn.state, queue), deviceStarted });
}

/** A start that ends within this time is worth the wait. */
export const MIN_START_TIME = seconds(2);

/** Shortens the timeout of a running start, because other work is waiting for it. */
export function interruptStart(turn: Turn, resource: string): void {
  const run = findActiveRun(turn.state, resource);
  // With `ending`, the deadline is that of a signal, and `isInterrupted` would hide a real timeout.
  if (run === undefined || run.ending !== undefined) return;

  // The start may have ended since the request, and an interrupted stop would have the node fenced. The fencer interrupts only
  // a test or an `on`, for a fencing.
  if (run.action.operation !== 'start' && run.action.asker !== 'fencer') return;

  // An `on` gets no time to finish: its host has been confirmed as off, for example.
  const minTime = run.action.operation === 'on' ? 0 : MIN_START_TIME;
  const earliestEnd = Math.max(turn.env.now, run.startedAt + minTime);
  setRun(turn, {
    ...run,
    isInterrupted: true,
    deadline: instant(Math.min(run.deadline, earliestEnd)),
    // The deadline of a paused run only starts its next attempt, which must be short, too.
    ...(isPaused(run) && { retryTimeout: MIN_START_TIME }),
  });
}

/** Ends a run whose result is no longer needed. */
export function endRunEarly(turn: Turn, run: Run, reason: Ending['reason']): void {
  // The agent has got a signal already, so only the reason changes, which decides the result.
  if (run.ending !== undefined) {
    setRun(turn, { ...run, ending: { ...run.ending, reason } });
    return;
  }

  // A paused run has no process for a signal. It ends at its deadline.
  if (isPaused(run)) setRun(turn, { ...run, ending: { reason, signal: 'TERM' }, deadline: turn.env.now });
  else sendSignal(turn, run, { reason, signal: 'TERM' });
}

function sendSignal(turn: Turn, run: Run, ending: Ending): void {
  setRun(turn, { ...run, ending, deadline: addDuration(turn.env.now, SIGNAL_TIMEOUT) });

  // Before the first signal of a timeout, the host records where the agent hangs.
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

/**
 * Takes the next step for each run at its deadline. An agent gets TERM, then KILL, and is finally abandoned. A run without an agent has a
 * deadline, too: the end of its pause, or the limit for the kill of its service.
 */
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
  else endRun(turn, run, createTimeout(getTimeout(getCurrentAction(run))));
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
