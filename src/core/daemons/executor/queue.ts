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

/** A restarted `pacemakerd` may request the same action again; it runs once. */
export function submitAction(turn: Turn, action: ExecutorAction): void {
  const name = getQueueName(action);
  if (!turn.state.resourceActions.has(action.resource)) recordResourceAction(turn, action);
  if (action.interval > 0) {
    scheduleRecurring(turn, name, action);
  } else if (!hasAction(turn, name, action)) {
    if (action.operation === 'stop') dropRecurring(turn, name);
    if (action.startDelay === undefined || action.startDelay === 0) enqueueAction(turn, name, action);
    else delayAction(turn, name, action);
  }
}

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
  const existing = getQueue(turn.state, name).recurring.get(key);
  const startDelay = existing === undefined ? (action.startDelay ?? 0) : 0;
  if (startDelay > 0) {
    setRecurring(turn, name, key, {
      action,
      nextAt: addDuration(turn.env.now, action.startDelay ?? action.interval),
    });
    return;
  }
  setRecurring(turn, name, key, { action });
  const run = findActiveRun(turn.state, name);
  if (run !== undefined && run.action.interval > 0 && formatRecurringKey(run.action) === key) {
    if (run.ending === undefined) {
      setRun(turn, { ...run, action: { ...run.action, ...action } });
      return;
    }
  }
  const queue = getQueue(turn.state, name);
  const otherActions = queue.waiting.filter(
    ({ action: waiting }) => waiting.interval === 0 || formatRecurringKey(waiting) !== key,
  );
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

function startRunWithoutAgent(turn: Turn, name: string, queued: QueuedAction): void {
  const withoutEffects: Turn = { ...turn, effects: [] };
  startRun(withoutEffects, name, queued);
  turn.state = withoutEffects.state;
}

/**
 * A fence device is not a process: it counts as active on the node where the cluster started it. Probes and stops
 * only read and change that record; no agent runs.
 */
function answerForFenceDevice(turn: Turn, name: string, action: ExecutorAction): boolean {
  if (action.agent.standard !== 'stonith' || action.asker === 'fencer') return false;
  const queue = getQueue(turn.state, name);
  const reportExit = (exitStatus: number) =>
    reportResult(turn, {
      action,
      outcome: { status: EXECUTION.done, exitStatus },
      queuedAt: turn.env.now,
      startedAt: turn.env.now,
    });
  if (action.operation === 'stop') {
    setQueue(turn, name, { ...queue, deviceStarted: false });
    reportExit(OCF.ok);
    return true;
  }
  if (action.operation === 'monitor' && action.interval === 0) {
    reportExit(queue.deviceStarted === true ? OCF.ok : OCF.notRunning);
    return true;
  }
  return false;
}

export function enqueueDueActions(turn: Turn, { withoutRecurring = false } = {}): void {
  for (const name of listDueQueues(turn.state.queueIndex, turn.env.now)) {
    const { recurring, delayed } = getQueue(turn.state, name);
    for (const [key, operation] of recurring) {
      if (withoutRecurring || operation.nextAt === undefined || operation.nextAt > turn.env.now) continue;
      setRecurring(turn, name, key, clearNextRun(operation));
      enqueueAction(turn, name, operation.action);
    }
    if (delayed.some(({ startAt }) => startAt <= turn.env.now)) {
      const queue = getQueue(turn.state, name);
      const due = delayed
        .filter(({ startAt }) => startAt <= turn.env.now)
        .map(({ action, queuedAt }) => ({ action, queuedAt }));
      const waiting = [...queue.waiting, ...due];
      setQueue(turn, name, {
        ...queue,
        waiting,
        delayed: delayed.filter(({ startAt }) => startAt > turn.env.now),
      });
    }
  }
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

/** Ends the resource's recurring operations without a result, because it is stopped or removed. */
function dropRecurring(turn: Turn, name: string): void {
  for (const key of getQueue(turn.state, name).recurring.keys()) removeRecurring(turn, name, key, 'dropped');
}

function removeRecurring(turn: Turn, name: string, key: string, reason: 'cancelled' | 'dropped'): void {
  const queue = getQueue(turn.state, name);
  const recurring = queue.recurring.get(key);
  if (recurring === undefined) return;
  const waiting = queue.waiting.filter(
    ({ action }) => action.interval === 0 || formatRecurringKey(action) !== key,
  );
  setQueue(turn, name, { ...queue, waiting });
  setRecurring(turn, name, key, undefined);
  endCheckWithoutMonitor(turn, name);
  const run = findActiveRun(turn.state, name);
  if (run !== undefined && run.action.interval > 0 && formatRecurringKey(run.action) === key) {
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

/** Deletes the records of a resource that was removed from the cluster. Its waiting actions are cancelled. */
export function clearResource(turn: Turn, resource: string): void {
  deleteResourceAction(turn, resource);
  setStopProof(turn, resource, undefined);
  endWatch(turn, resource);
  endCheck(turn, resource);
  clearFailures(turn, resource);
  dropRecurring(turn, resource);
  const { running, waiting, delayed } = getQueue(turn.state, resource);
  setQueue(turn, resource, {
    ...(running === undefined ? {} : { running }),
    waiting: [],
    delayed: [],
    recurring: new Map(),
  });
  for (const { action, queuedAt } of [...waiting, ...delayed]) {
    if (action.interval === 0)
      reportResult(turn, { action, outcome: CANCELLED, queuedAt, startedAt: turn.env.now });
  }
  // The resource may still be active: report its last action, so that the controller probes it.
  const lastAction = turn.state.activeResources.get(resource);
  if (lastAction === undefined) return;
  turn.effects.push({ kind: 'reply', reply: { kind: 'forgotten', action: lastAction } });
}
