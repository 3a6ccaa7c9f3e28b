/** The orders of the holder about resources, and their results. The executor runs the agents. */

import { durationBetween, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { ExecutorResult } from '../../messages/executor.ts';
import type { RemoteAction, RemoteAgent, RemoteOperation, RemoteResult } from '../../messages/remote.ts';
import { NO_OPTIONS } from '../../model/executor-options.ts';
import { CODES, createNumber, log, sendToAll, type Turn, without } from './state.ts';

export const MAX_KEPT_RESULTS = 5000;
const MAX_UNFINISHED_ACTIONS = 10_000;

export function registerResource(
  turn: Turn,
  resource: string,
  entry: { readonly agent: RemoteAgent; readonly dropsRecurring: boolean },
): number {
  const present = turn.state.resources.get(resource)?.agent;
  const isSame = (['standard', 'provider', 'type'] as const).every(
    key => present?.[key] === entry.agent[key],
  );
  // The recurring operations would continue with the old agent.
  if (!isSame) cancelMatching(turn, action => action.resource === resource);
  updateState(turn, { resources: new Map(turn.state.resources).set(resource, entry) });
  return CODES.ok;
}

export function unregisterResource(turn: Turn, resource: string): number {
  const { resources, recurring, unfinished } = turn.state;
  updateState(turn, {
    resources: without(resources, resource),
    recurring: recurring.filter(action => action.resource !== resource),
  });
  turn.effects.push({ kind: 'send-to-executor', request: { kind: 'forget', resource } });
  return [...unfinished.values()].includes(resource) ? CODES.inProgress : CODES.ok;
}

const isSameOperation = (left: RemoteOperation, right: RemoteOperation): boolean =>
  left.resource === right.resource && left.operation === right.operation && left.interval === right.interval;

/** Passes an action to the executor. Returns the number of the call, or an error. */
export function execute(turn: Turn, action: RemoteAction, call: number): number {
  const { resources, recurring, unfinished } = turn.state;
  const { resource, operation, interval } = action;
  const agent = resources.get(resource)?.agent;
  if (agent === undefined) return CODES.notRegistered;
  if (unfinished.size + recurring.length >= MAX_UNFINISHED_ACTIONS) return CODES.busy;

  // Only a holder with Pacemaker orders recurring operations. A repeated order replaces the earlier one.
  if (interval > 0)
    updateState(turn, { recurring: [...recurring.filter(other => !isSameOperation(other, action)), action] });
  else updateState(turn, { unfinished: new Map(unfinished).set(call, resource) });

  // The executor would drop the monitors before a stop without a result, but Pacemaker expects their cancellation.
  if (operation === 'stop' && interval === 0) cancelMatching(turn, other => other.resource === resource);

  // The holder alone chooses the options of a stop. Without any, this executor would count the resource as removed, and choose its own.
  const options = operation === 'stop' && { options: action.options ?? NO_OPTIONS };
  const request = {
    kind: 'execute',
    action: { ...action, ...options, asker: 'controller', call, agent },
  } as const;
  turn.effects.push({ kind: 'send-to-executor', request });
  return call;
}

export function cancel(turn: Turn, operation: RemoteOperation): number {
  if (!turn.state.resources.has(operation.resource)) return CODES.notRegistered;

  // Our holder interrupts a start by this request. A holder with Pacemaker expects a running start to continue.
  if (operation.operation === 'start' && turn.state.holder?.keepsResults) {
    turn.effects.push({
      kind: 'send-to-executor',
      request: { kind: 'interrupt-start', resource: operation.resource },
    });
    return CODES.ok;
  }

  return cancelMatching(turn, action => isSameOperation(action, operation)) ? CODES.ok : CODES.unsupported;
}

/** Cancels the recurring operations that the holder has registered to end with its connection. */
export function dropRecurring(turn: Turn): void {
  const { resources } = turn.state;
  cancelMatching(turn, ({ resource }) => resources.get(resource)?.dropsRecurring === true);
}

/** Returns whether a recurring operation has matched. */
function cancelMatching(turn: Turn, isMatch: (action: RemoteAction) => boolean): boolean {
  const matches = turn.state.recurring.filter(isMatch);
  updateState(turn, { recurring: turn.state.recurring.filter(action => !isMatch(action)) });
  for (const { resource, operation, interval } of matches)
    turn.effects.push({
      kind: 'send-to-executor',
      request: { kind: 'cancel', resource, operation, interval },
    });
  return matches.length > 0;
}

/** Sends a result of the executor to all connections. */
export function reportResult(turn: Turn, result: ExecutorResult): void {
  turn.effects.push({ kind: 'send-to-executor', request: { kind: 'acknowledge', result: result.result } });
  updateState(turn, { unfinished: without(turn.state.unfinished, result.action.call) });
  const message = convertResult(turn, result);

  // A holder with Pacemaker acknowledges no result, so a kept one would stay for ever.
  if (turn.state.holder?.keepsResults !== true) {
    sendToAll(turn, message);
    return;
  }

  // The link can break before the result arrives. The holder then gets it again after its next registration.
  const kept = { ...message, resultId: createNumber(turn) };
  const keptResults = [...turn.state.keptResults, kept];
  if (keptResults.length > MAX_KEPT_RESULTS)
    log(turn, 'warning', `dropped the oldest result: more than ${MAX_KEPT_RESULTS} are not acknowledged`);
  updateState(turn, { keptResults: keptResults.slice(-MAX_KEPT_RESULTS) });
  sendToAll(turn, kept);
}

/** Converts a result of the executor to the fields of Pacemaker's protocol, which has times in whole seconds. */
function convertResult({ state }: Turn, result: ExecutorResult): RemoteResult {
  const { action, status, exitStatus, exitReason, errorOutput, queuedAt, startedAt, endedAt, changedAt } =
    result;

  // The protocol has one text for both outputs.
  const output =
    errorOutput === undefined
      ? result.output
      : `${result.output?.trimEnd() ?? ''}\n${errorOutput}`.trimStart();

  const {
    resource,
    operation,
    interval,
    timeout,
    startDelay = milliseconds(0),
    userData,
    parameters,
  } = action;
  return {
    kind: 'result',
    call: action.call,
    action: {
      resource,
      operation,
      interval,
      timeout,
      startDelay,
      parameters,
      ...(userData === undefined ? {} : { userData }),
    },
    status,
    exitStatus,
    ...(exitReason === undefined ? {} : { exitReason }),
    ...(output === undefined ? {} : { output }),
    ...(result.unitTrait && { unitTrait: result.unitTrait }),
    // The holder can have unregistered the resource while its action ran.
    isResourceDeleted: !state.resources.has(resource),
    startedAtSeconds: Math.floor(startedAt / 1000),
    // Only a recurring operation has a time at which its outcome has changed.
    changedAtSeconds: Math.floor((changedAt ?? startedAt) / 1000),
    runTime: milliseconds(Math.round(durationBetween(startedAt, endedAt))),
    queueTime: milliseconds(Math.round(durationBetween(queuedAt, startedAt))),
  };
}
