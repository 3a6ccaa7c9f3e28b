/**
 * Runs the actions of a remote node through its daemon. The daemon enforces the timeouts, and runs one action of a resource
 * at a time, also behind an action of an earlier holder. So a late result alone is no failure: first the daemon is poked.
 */

import {
  addDuration,
  type Duration,
  earliest,
  hasTimedOut,
  type Instant,
  milliseconds,
  seconds,
} from '../../../base/time.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import type { RemoteAction, RemoteAgent, RemoteResult } from '../../../messages/remote.ts';
import { collectOptions, extendTimeout, isAnyOptionOn } from '../../../model/executor-options.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import type { EffectId } from '../../contract.ts';
import { isDiskStop, listUnmanaged } from '../disk-spares.ts';
import { finishMetadataRun } from '../metadata.ts';
import { listNeededVolumes } from '../needed-volumes.ts';
import { getOptions } from '../options.ts';
import { createTimeout, type Outcome } from '../outcome.ts';
import { enqueueDueActions, startNextActions } from '../queue.ts';
import { findFirstDueTime } from '../queue-index.ts';
import { reportResult } from '../result.ts';
import { chooseTrialOperation } from '../route-trial.ts';
import { endRun } from '../run.ts';
import {
  formatAgentKey,
  formatRecurringKey,
  getQueue,
  isProbeAction,
  NO_WORK,
  type Queue,
  type Run,
  type Turn,
} from '../state.ts';
import { getCurrentAction } from '../stray-copies.ts';
import { findRepeatDeadline, repeatDueRequests } from '../url-checks.ts';
import { type Connection, changeWork, isRegistered, log, sendCommand } from './connection.ts';
import type { Call } from './connection-state.ts';
import { loseConnection } from './link.ts';
import { hideForeignSecrets, isSpawnFailure, readOutcome } from './remote-outcome.ts';

const DEFAULT_TIMEOUT = seconds(20);
/** The time for ending an agent, and for the way of its result. */
const RESULT_MARGIN = seconds(10);
/** The time for the answer to a poke, if the connection has no monitor with a timeout. */
const DEFAULT_SILENCE = seconds(30);
/** The pause before a call is repeated, while systemd is still starting or stopping the unit. */
const PENDING_PAUSE = seconds(1);

type NodeRun = Exclude<Run, { readonly kind: 'alert' }>;

const findRun = ({ work }: Connection, effect: EffectId): NodeRun | undefined => {
  const run = work.runs.get(effect);
  return run?.kind === 'alert' ? undefined : run;
};

const getTimeout = (run: NodeRun): Duration =>
  (run.kind === 'action' && getCurrentAction(run).timeout) || DEFAULT_TIMEOUT;

/** The options that the daemon acts on. Each repetition of a monitor is a call of its own. */
function selectOptions({ state }: Turn, run: NodeRun): Pick<RemoteAction, 'options'> {
  if (run.kind !== 'action') return {};
  const all = getOptions(state, getCurrentAction(run));
  const options = collectOptions(({ field }, key) => (field === undefined ? undefined : all[key]));
  return isAnyOptionOn(options) ? { options } : {};
}

/** A cleanup deletes only the records of this executor. The daemon has a proof of its own: see `stopped-resources.ts`. */
function markFirstProbe({ daemon, work }: Connection, run: NodeRun): Pick<RemoteAction, 'isFirstProbe'> {
  if (!daemon?.supportsOptions || run.kind !== 'action' || !isProbeAction(run.action)) return {};
  const { resource, call } = run.action;
  return work.resourceActions.get(resource)?.call === call ? { isFirstProbe: true } : {};
}

/** The daemon has no table of options, and the stop of a file system must spare the unmanaged resources. */
function nameUnmanaged(turn: Turn, { work }: Connection, run: NodeRun): Pick<RemoteAction, 'unmanaged'> {
  if (run.kind !== 'action' || !isDiskStop(run.action)) return {};
  if (!getOptions(turn.state, run.action).verifiesStop) return {};

  const unmanaged = listUnmanaged({ options: turn.state.options, resourceActions: work.resourceActions });
  return unmanaged.length > 0 ? { unmanaged } : {};
}

function nameVolumes({ state }: Turn, run: NodeRun): Pick<RemoteAction, 'volumes'> {
  const volumes = run.kind === 'action' ? listNeededVolumes(state.options, run.action) : [];
  return volumes.length > 0 ? { volumes } : {};
}

/** Returns the time at which the result of a call that is sent now is overdue. */
function findCheckTime(turn: Turn, run: NodeRun): Instant {
  const { options } = selectOptions(turn, run);
  const timeout = getTimeout(run);
  const total =
    run.kind === 'action' && options
      ? extendTimeout(getCurrentAction(run).operation, timeout, options)
      : timeout;
  return addDuration(turn.env.now, milliseconds(total + RESULT_MARGIN));
}

function setCall(connection: Connection, effect: EffectId, call: Call | undefined): void {
  const calls = new Map(connection.calls);
  if (call === undefined) calls.delete(effect);
  else calls.set(effect, call);
  connection.calls = calls;
}

/** Starts the actions that are due, and checks the running ones. */
export function continueCalls(turn: Turn, connection: Connection): void {
  checkOverdueCalls(turn, connection);

  // The actions wait while the link is opened again: a request would be dropped without a link, and refused before its registration.
  if (!isRegistered(connection)) return;

  changeWork(turn, connection, inner => {
    // The next holder may be connected already, and the daemon would then refuse a monitor of this one.
    enqueueDueActions(inner, { withoutRecurring: connection.phase === 'leaving' });
    startNextActions(inner);
    if (connection.phase !== 'leaving') repeatDueRequests(inner);
  });

  // A run without a call is new. A call with `sendAt` is sent again after its pause.
  for (const effect of connection.work.runs.keys()) {
    const run = findRun(connection, effect);
    const { sendAt } = connection.calls.get(effect) ?? { sendAt: turn.env.now };
    if (run !== undefined && sendAt !== undefined && sendAt <= turn.env.now) sendCall(turn, connection, run);
  }
}

function sendCall(turn: Turn, connection: Connection, run: NodeRun): void {
  const { agent, action } = createOrder(run);
  const { resource } = action;
  const { link } = connection;

  // The request `execute` names no agent, so the daemon needs the present one first.
  if (link !== undefined && link.resources.get(resource) !== formatAgentKey(agent)) {
    connection.link = { ...link, resources: new Map(link.resources).set(resource, formatAgentKey(agent)) };
    sendCommand(turn, connection, { kind: 'register-resource', resource, agent, dropsRecurring: true });
  }

  setCall(connection, run.effect, { checkAt: findCheckTime(turn, run) });
  const order = {
    ...action,
    ...selectOptions(turn, run),
    ...markFirstProbe(connection, run),
    ...nameUnmanaged(turn, connection, run),
    ...nameVolumes(turn, run),
  };
  const purpose = { kind: 'execute', run: run.effect } as const;
  sendCommand(turn, connection, { kind: 'execute', action: order, reportsChangesOnly: false }, purpose);
}

/** Returns a single run for the daemon, also for a recurring operation: this executor keeps the timers. */
function createOrder(run: NodeRun): { readonly agent: RemoteAgent; readonly action: RemoteAction } {
  const once = { interval: milliseconds(0), startDelay: milliseconds(0), timeout: getTimeout(run) };
  if (run.kind === 'metadata') {
    // No resource can have this id.
    const resource = `${formatAgentKey(run.agent).replaceAll(/[:/]/g, '.')}+meta-data`;
    return { agent: run.agent, action: { ...once, resource, operation: 'meta-data', parameters: {} } };
  }
  const current = getCurrentAction(run);
  const { agent, resource, parameters, userData } = current;
  const operation = run.isRouteTrial ? chooseTrialOperation(current) : current.operation;
  return {
    agent,
    action: { ...once, resource, operation, parameters, ...(userData === undefined ? {} : { userData }) },
  };
}

/** Handles the daemon's reply to `execute`. `code` is its number of the call, which the result will have, or else an error. */
export function handleCallReply(turn: Turn, connection: Connection, effect: EffectId, code: number): void {
  const call = connection.calls.get(effect);
  const run = findRun(connection, effect);
  // The run has ended meanwhile, for example by its timeout.
  if (call === undefined || run === undefined) return;

  if (code > 0) {
    setCall(connection, effect, { ...call, number: code });
    return;
  }

  // The daemon has refused the action, so no result will follow. The resource may have been unregistered: the next call registers it again.
  if (connection.link !== undefined) connection.link = { ...connection.link, resources: new Map() };
  const exitReason = `pacemaker-remoted has refused the action (error ${code})`;
  if (connection.phase !== 'leaving') {
    finishCall(turn, connection, run, { status: EXECUTION.error, exitStatus: OCF.unknownError, exitReason });
    return;
  }

  // The daemon obeys the next holder already. A monitor repeats its last outcome, because a failure would restart a healthy service. An
  // action without an earlier outcome ends as not connected.
  const { status, exitStatus } = findLastReport(connection, run) ?? createDisconnection(exitReason);
  finishCall(turn, connection, run, { status, exitStatus, exitReason });
}

const findLastReport = ({ work }: Connection, run: NodeRun) =>
  run.kind === 'action'
    ? work.queues.get(run.queue)?.recurring.get(formatRecurringKey(run.action))?.reported
    : undefined;

/** Handles a result from the daemon. Every connection gets all results, also those of other holders. */
export function handleCallResult(turn: Turn, connection: Connection, result: RemoteResult): void {
  const { resultId, action } = result;
  // Our daemon keeps each result until its acknowledgement, whoever has ordered the action.
  if (resultId !== undefined) sendCommand(turn, connection, { kind: 'acknowledge', resultId });

  // The result of another holder must not confirm an action of this one. The number alone is no proof: it is outside input, and wraps
  // around.
  const [effect, call] = [...connection.calls].find(([, { number }]) => number === result.call) ?? [];
  const run = effect === undefined ? undefined : findRun(connection, effect);
  if (call === undefined || run === undefined || createOrder(run).action.resource !== action.resource) {
    // No holder has acknowledged a resent result. It enters no history, so only the log shows that the action may have changed a service.
    if (result.isResent && action.operation !== 'monitor') {
      const text = `${action.operation} of ${action.resource} ended without a connection (exit status ${result.exitStatus})`;
      log(turn, connection, 'notice', text);
    }
    return;
  }

  if (result.status !== EXECUTION.pending) {
    const { outcome, errorOutput } = readOutcome(result);
    finishCall(turn, connection, run, outcome, errorOutput);
    return;
  }

  // Pacemaker's daemon reports `pending` while systemd starts or stops a unit. The call is repeated until its timeout.
  if (turn.env.now - run.startedAt < getTimeout(run)) {
    const sendAt = addDuration(turn.env.now, PENDING_PAUSE);
    setCall(connection, run.effect, { sendAt, checkAt: call.checkAt });
  } else {
    finishCall(turn, connection, run, createTimeout(getTimeout(run)));
  }
}

/** Ends the run of a call with an outcome, as the exit of its agent ends a local run. */
function finishCall(
  turn: Turn,
  connection: Connection,
  run: NodeRun,
  outcome: Outcome,
  errorOutput = '',
): void {
  setCall(connection, run.effect, undefined);

  if (run.kind === 'metadata') {
    // If the agent has printed to standard error, Pacemaker's daemon sends only that.
    const isXml = outcome.exitStatus === OCF.ok && outcome.output?.trimStart().startsWith('<');
    const xml = isXml ? outcome.output : undefined;
    changeWork(turn, connection, inner => finishMetadataRun(inner, run, xml, outcome.exitReason));
    return;
  }

  // Only our daemon masks secrets, and the output goes to the log.
  const isOurDaemon = connection.daemon?.keepsResults;
  const errors = isOurDaemon ? errorOutput : hideForeignSecrets(errorOutput, run.action.parameters);

  // The daemon does not report `executedNothing`, which decides whether a stop is needless; see `../stopped-resources.ts`.
  const ended = { ...run, executedNothing: isSpawnFailure(outcome) };
  changeWork(turn, connection, inner => endRun(inner, ended, outcome, errors));
}

/** Distinguishes a slow action from a dead node. An overdue call gets a poke of the daemon and a second timeout, and then fails. */
function checkOverdueCalls(turn: Turn, connection: Connection): void {
  const { silenceDeadline, calls } = connection;

  // While a poke has no answer, the node may be dead. Then the connection has failed, and not its services.
  if (silenceDeadline !== undefined) {
    if (hasTimedOut(turn.env, silenceDeadline))
      loseConnection(turn, connection, 'a result is overdue, and the daemon does not answer');
    return;
  }

  // No result can arrive while the link is opened again.
  if (!isRegistered(connection)) return;

  for (const [effect, call] of calls) {
    const run = findRun(connection, effect);
    if (run === undefined || !hasTimedOut(turn.env, call.checkAt)) continue;

    // The daemon has answered the poke, but the result is still missing after the second timeout.
    if (call.isOverdue) {
      finishCall(turn, connection, run, createTimeout(getTimeout(run)));
      continue;
    }

    // The action may have waited behind that of an earlier holder. One poke serves all overdue calls.
    setCall(connection, effect, { ...call, checkAt: findCheckTime(turn, run), isOverdue: true });
    if (connection.silenceDeadline === undefined) sendCommand(turn, connection, { kind: 'poke' });
    connection.silenceDeadline = addDuration(turn.env.now, findSilenceLimit(turn, connection));
  }
}

function findSilenceLimit({ state }: Turn, { node }: Connection): Duration {
  const timeouts = [...getQueue(state, node).recurring.values()].map(({ action }) => action.timeout);
  return milliseconds(Math.max(0, ...timeouts)) || DEFAULT_SILENCE;
}

/** Returns the next time at which `continueCalls` has work. A time that it would skip must be left out, or the ticks would never end. */
export function findCallDeadline(connection: Connection): Instant | undefined {
  const { silenceDeadline, calls, work, phase } = connection;
  let first = silenceDeadline;
  if (!isRegistered(connection)) return first;

  for (const { sendAt, checkAt } of calls.values())
    first = earliest(first, sendAt, silenceDeadline === undefined ? checkAt : undefined);
  if (phase !== 'leaving')
    return earliest(first, findFirstDueTime(work.queueIndex), findRepeatDeadline(work.checks));

  // A leaving connection runs no recurring operation, so only its delayed actions count.
  for (const { delayed } of work.queues.values()) {
    for (const { startAt } of delayed) first = earliest(first, startAt);
  }
  return first;
}

const createDisconnection = (exitReason: string): Outcome => ({
  status: EXECUTION.notConnected,
  exitStatus: OCF.unknownError,
  exitReason,
});

/** Gives a result to each request that still needs one, and deletes the records of the node. */
export function abandonCalls(turn: Turn, connection: Connection): void {
  // This only saves work: each change of a connection that is not up calls this function.
  if (connection.work === NO_WORK) return;
  const reason = `No connection to the remote node ${connection.node}`;

  changeWork(turn, connection, inner => {
    const { runs, queues } = inner.state;
    const times = { queuedAt: turn.env.now, startedAt: turn.env.now };
    const outcome = createDisconnection(reason);

    // The run of a recurring monitor ends without a result, because its service has not failed. With `ending` it was cancelled or dropped,
    // and the controller waits for the result of a cancellation.
    for (const run of runs.values()) {
      if (run.kind === 'metadata') finishMetadataRun(inner, run, undefined, reason);
      else if (run.kind === 'action' && (run.action.interval === 0 || run.ending !== undefined))
        endRun(inner, run, outcome);
    }

    // A recurring operation that has had no result yet does get one, because the DC waits for it.
    for (const action of [...queues.values()].flatMap(listUnanswered))
      reportResult(inner, { action, outcome, ...times });
  });

  connection.work = NO_WORK;
  connection.calls = new Map();
}

/** The queued actions, and the recurring operations without a first result. */
const listUnanswered = ({ waiting, delayed, recurring }: Queue): readonly ExecutorAction[] => [
  ...[...waiting, ...delayed].map(({ action }) => action).filter(({ interval }) => interval === 0),
  ...[...recurring.values()].filter(({ reported }) => reported === undefined).map(({ action }) => action),
];
