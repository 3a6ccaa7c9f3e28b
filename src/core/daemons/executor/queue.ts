/** The queue of each resource: requested actions, recurring operations that are due, and cancellations. */

import { addDuration } from '../../base/time.ts';
import type { ExecutorAction, ExecutorRequest } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { clearFailures, endWatch } from './early-monitor.ts';
import { CANCELLED } from './outcome.ts';
import { listDueQueues, listReadyQueues } from './queue-index.ts';
import { reportResult } from './result.ts';
import { endRunEarly, startRun } from './run.ts';
import {
  deleteResourceAction,
  findActiveRun,
  formatRecurringKey,
  getQueue,
  getQueueName,
  isConnectionAction,
  type QueuedAction,
  type Recurring,
  recordResourceAction,
  setQueue,
  setRecurring,
  setRun,
  type Turn,
} from './state.ts';
import { setStopProof } from './stopped-resources.ts';
import { endCheck, endCheckWithoutMonitor } from './url-checks.ts';

/** Accepts the request for an action. */
export function submitAction(turn: Turn, action: ExecutorAction): void {
  const name = getQueueName(action);
  // The first action marks the resource as used. Only a result replaces that record, because a stop needs the parameters of the start.
  if (!turn.state.resourceActions.has(action.resource)) recordResourceAction(turn, action);
  if (action.interval > 0) {
    scheduleRecurring(turn, name, action);
    return;
  }

  // A restarted `pacemakerd` may request the same action again, which must not run twice.
  if (hasAction(turn, name, action)) return;

  // A monitor after the stop would report the stopped service as failed.
  if (action.operation === 'stop') dropRecurring(turn, name);
  if (action.startDelay === undefined || action.startDelay === 0) enqueueAction(turn, name, action);
  else delayAction(turn, name, action);
}

/** Whether the action is a run of the recurring operation with this key. */
const isRunOf = (action: ExecutorAction, key: string): boolean =>
  action.interval > 0 && formatRecurringKey(action) === key;

function hasAction({ state }: Turn, name: string, { asker, call }: ExecutorAction): boolean {
  const isSameAction = (action: ExecutorAction) => action.asker === asker && action.call === call;
  const { waiting, delayed } = getQueue(state, name);
  const run = findActiveRun(state, name);
  return (
    waiting.some(({ action }) => isSameAction(action)) ||
    delayed.some(({ action }) => isSameAction(action)) ||
    (run !== undefined && isSameAction(run.action))
  );
}

/** Runs the operation at once and then after each interval; an existing one gets the new parameters. */
function scheduleRecurring(turn: Turn, name: string, action: ExecutorAction): void {
  const key = formatRecurringKey(action);
  const isNew = !getQueue(turn.state, name).recurring.has(key);

  // The start delay gives a new service time to come up. A repeated request does not wait for it again.
  if (isNew && action.startDelay !== undefined && action.startDelay > 0) {
    setRecurring(turn, name, key, { action, nextAt: addDuration(turn.env.now, action.startDelay) });
    return;
  }

  // The new entry has no reported result, so the next outcome is reported even if it is unchanged: the DC waits for it.
  setRecurring(turn, name, key, { action });

  // A run that has begun answers this request. With `ending` it was cancelled, dropped or timed out, so a new run must follow.
  const run = findActiveRun(turn.state, name);
  if (run !== undefined && isRunOf(run.action, key) && run.ending === undefined) {
    setRun(turn, { ...run, action: { ...run.action, ...action } });
    return;
  }

  // A run that is still waiting has the old parameters, so the new one replaces it.
  const queue = getQueue(turn.state, name);
  const otherActions = queue.waiting.filter(queued => !isRunOf(queued.action, key));
  setQueue(turn, name, { ...queue, waiting: [...otherActions, { action, queuedAt: turn.env.now }] });
}

function enqueueAction(turn: Turn, name: string, action: ExecutorAction): void {
  const queue = getQueue(turn.state, name);
  setQueue(turn, name, { ...queue, waiting: [...queue.waiting, { action, queuedAt: turn.env.now }] });
}

function delayAction(turn: Turn, name: string, action: ExecutorAction): void {
  const queue = getQueue(turn.state, name);
  const startAt = addDuration(turn.env.now, action.startDelay ?? action.interval);
  setQueue(turn, name, {
    ...queue,
    delayed: [...queue.delayed, { action, queuedAt: turn.env.now, startAt }],
  });
}

/** Starts the next action of each queue in which none is running. */
export function startNextActions(turn: Turn): void {
  for (const name of listReadyQueues(turn.state.queueIndex)) startNextAction(turn, name);
}

/** Starts the first waiting action of a queue, unless one is running. After an action that ends at once, the next one follows. */
export function startNextAction(turn: Turn, name: string): void {
  for (;;) {
    const queue = getQueue(turn.state, name);
    const [next, ...waiting] = queue.waiting;
    if (queue.running !== undefined || next === undefined) return;

    setQueue(turn, name, { ...queue, waiting });
    if (isConnectionAction(next.action)) startRunWithoutAgent(turn, name, next);
    else if (!answerForFenceDevice(turn, name, next.action)) startRun(turn, name, next);
  }
}

/** Records the run, and drops the effect `spawn`: `remote/connection-actions.ts` performs the action. */
function startRunWithoutAgent(turn: Turn, name: string, queued: QueuedAction): void {
  const withoutEffects: Turn = { ...turn, effects: [] };
  startRun(withoutEffects, name, queued);
  turn.state = withoutEffects.state;
}

/**
 * A fence device is not a process: it counts as active on the node where the cluster started it. Probes and stops
 * only read and change that record; no agent runs. Returns whether the action has got its result.
 */
function answerForFenceDevice(turn: Turn, name: string, action: ExecutorAction): boolean {
  // A call of the fencer always needs the agent, which switches or queries the device.
  if (action.agent.standard !== 'stonith' || action.asker === 'fencer') return false;

  const queue = getQueue(turn.state, name);
  const reportExit = (exitStatus: number) =>
    reportResult(turn, {
      action,
      outcome: { status: EXECUTION.done, exitStatus },
      queuedAt: turn.env.now,
      startedAt: turn.env.now,
    });

  // A fence agent has no action `stop`, and a failed stop would have the node fenced.
  if (action.operation === 'stop') {
    setQueue(turn, name, { ...queue, deviceStarted: false });
    reportExit(OCF.ok);
    return true;
  }

  // The device answers every node, so a probe by its agent would find the resource active on all of them.
  if (action.operation === 'monitor' && action.interval === 0) {
    reportExit(queue.deviceStarted === true ? OCF.ok : OCF.notRunning);
    return true;
  }
  // The start and the recurring monitor run the agent, which tests the device.
  return false;
}

/** Appends the recurring operations and the delayed actions whose time has come to their queues. */
export function enqueueDueActions(turn: Turn, { withoutRecurring = false } = {}): void {
  for (const name of listDueQueues(turn.state.queueIndex, turn.env.now)) {
    if (!withoutRecurring) enqueueDueRecurring(turn, name);
    enqueueDueDelayed(turn, name);
  }
}

function enqueueDueRecurring(turn: Turn, name: string): void {
  for (const [key, operation] of getQueue(turn.state, name).recurring) {
    if (operation.nextAt === undefined || operation.nextAt > turn.env.now) continue;
    setRecurring(turn, name, key, clearNextRun(operation));
    enqueueAction(turn, name, operation.action);
  }
}

function enqueueDueDelayed(turn: Turn, name: string): void {
  const queue = getQueue(turn.state, name);
  const due = queue.delayed.filter(({ startAt }) => startAt <= turn.env.now);
  if (due.length === 0) return;

  setQueue(turn, name, {
    ...queue,
    waiting: [...queue.waiting, ...due.map(({ action, queuedAt }) => ({ action, queuedAt }))],
    delayed: queue.delayed.filter(({ startAt }) => startAt > turn.env.now),
  });
}

function clearNextRun({ nextAt: _, ...operation }: Recurring): Recurring {
  return operation;
}

type CancelRequest = Extract<ExecutorRequest, { readonly kind: 'cancel' }>;

export function cancelRecurring(turn: Turn, { resource, operation, interval }: CancelRequest): void {
  const key = formatRecurringKey({ operation, interval });
  const recurring = getQueue(turn.state, resource).recurring.get(key);
  if (recurring === undefined) {
    turn.effects.push({ kind: 'reply', reply: { kind: 'nothing-to-cancel', resource, operation, interval } });
    return;
  }
  removeRecurring(turn, resource, key, 'cancelled');
}

/** Ends the recurring operations of a resource without a result, before its stop or its removal. */
function dropRecurring(turn: Turn, name: string): void {
  for (const key of getQueue(turn.state, name).recurring.keys()) removeRecurring(turn, name, key, 'dropped');
}

/** Deletes a recurring operation. With the reason `cancelled`, the controller waits for one last result; with `dropped`, it gets none. */
function removeRecurring(turn: Turn, name: string, key: string, reason: 'cancelled' | 'dropped'): void {
  const queue = getQueue(turn.state, name);
  const recurring = queue.recurring.get(key);
  if (recurring === undefined) return;

  const waiting = queue.waiting.filter(({ action }) => !isRunOf(action, key));
  setQueue(turn, name, { ...queue, waiting });
  setRecurring(turn, name, key, undefined);
  endCheckWithoutMonitor(turn, name);

  // A running agent is ended first, and the result follows its exit.
  const run = findActiveRun(turn.state, name);
  if (run !== undefined && isRunOf(run.action, key)) {
    endRunEarly(turn, run, reason);
  } else if (reason === 'cancelled') {
    reportResult(turn, {
      action: recurring.action,
      outcome: CANCELLED,
      queuedAt: turn.env.now,
      startedAt: turn.env.now,
    });
  }
}

/** Deletes the records of a resource after its cleanup or its removal from the cluster. Its waiting actions are cancelled. */
export function clearResource(turn: Turn, resource: string): void {
  deleteResourceAction(turn, resource);
  setStopProof(turn, resource, undefined);
  endWatch(turn, resource);
  endCheck(turn, resource);
  clearFailures(turn, resource);
  dropRecurring(turn, resource);

  // A running action keeps the queue, so that the next action does not run beside it.
  const { running, waiting, delayed } = getQueue(turn.state, resource);
  setQueue(turn, resource, {
    ...(running === undefined ? {} : { running }),
    waiting: [],
    delayed: [],
    recurring: new Map(),
  });

  // The controller waits for a result of each action that does not recur.
  for (const { action, queuedAt } of [...waiting, ...delayed]) {
    if (action.interval === 0)
      reportResult(turn, { action, outcome: CANCELLED, queuedAt, startedAt: turn.env.now });
  }

  // The service may still be active. With its last action the controller can probe it, even if it is no longer configured.
  const lastAction = turn.state.activeResources.get(resource);
  if (lastAction === undefined) return;
  turn.effects.push({ kind: 'reply', reply: { kind: 'forgotten', action: lastAction } });
}
