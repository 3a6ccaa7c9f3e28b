/** Runs of fence devices on this node, ordered by the coordinators of fencings. */
import { addDuration, durationBetween, milliseconds } from '../../base/time.ts';
import type { ExecutorResult } from '../../messages/executor.ts';
import type { FenceRun } from '../../messages/fencer.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import {
  chooseDelay,
  createAgentParameters,
  type Device,
  getActionLimit,
  getAgentAction,
  getMaxTries,
  WATCHDOG_DEVICE,
} from './device.ts';
import { resetHost } from './self-fencing.ts';
import { recordDeviceResult } from './self-test.ts';
import type { LocalRun } from './state.ts';
import { createNumber, getDevices, log, multicast, runAgent, type Turn, updateState } from './turn.ts';

export function acceptRun(turn: Turn, order: FenceRun): void {
  if (order.device === WATCHDOG_DEVICE) {
    resetHost(turn, order);
    return;
  }
  const device = getDevices(turn.state).find(({ id }) => id === order.device);
  if (device === undefined) {
    multicastRunResult(turn, order, {
      ok: false,
      reason: `device ${order.device} is not available on ${order.peer}`,
    });
    return;
  }
  const deviceDelay = order.delay < 0 ? 0 : chooseDelay(device, order.target, turn.env.random);
  const startAt = addDuration(turn.env.now, milliseconds(deviceDelay + Math.max(order.delay, 0)));
  const run: LocalRun = {
    order,
    startAt,
    isDelayOver: false,
    until: addDuration(startAt, order.timeout),
    triesLeft: getMaxTries(device, order.action),
  };
  updateState(turn, { localRuns: [...turn.state.localRuns, run] });
}

/** Starts the runs whose delay is over, as far as the devices' limits of parallel actions allow. */
export function startReadyRuns(turn: Turn): void {
  for (const run of turn.state.localRuns) {
    if (run.call !== undefined || run.startAt > turn.env.now) continue;
    if (!run.isDelayOver) replaceRun(turn, run, { ...run, isDelayOver: true });
  }
  for (const run of turn.state.localRuns) {
    if (run.call !== undefined || !run.isDelayOver) continue;
    const device = getDevices(turn.state).find(({ id }) => id === run.order.device);
    if (device === undefined || !turn.state.executorConnected) {
      const reason = device === undefined ? 'the device was removed' : 'no connection to the executor';
      finishRun(turn, run, { ok: false, reason });
    } else if (run.until <= turn.env.now) {
      finishRun(turn, run, { ok: false, reason: 'the device was busy with other actions until the timeout' });
    } else if (hasCapacity(turn, device)) {
      startAgent(turn, run, device);
    }
  }
}

function hasCapacity({ state }: Turn, device: Device): boolean {
  const limit = getActionLimit(device);
  const busy = state.localRuns.filter(
    ({ order, call }) => call !== undefined && order.device === device.id,
  ).length;
  return limit === 0 || busy < limit;
}

function startAgent(turn: Turn, run: LocalRun, device: Device): void {
  const { target, action } = run.order;
  const call = createNumber(turn);
  replaceRun(turn, run, { ...run, call, triesLeft: run.triesLeft - 1 });
  log(turn, 'notice', `starting ${action} of ${target} with device ${device.id}`);
  runAgent(turn, device, {
    call,
    operation: getAgentAction(device, action),
    timeout: durationBetween(turn.env.now, run.until),
    parameters: createAgentParameters(device, target),
  });
}

/** Returns whether the result belongs to a local run. A failed agent is started again within the timeout of the run. */
export function finishAgentRun(
  turn: Turn,
  { action, status, exitStatus, exitReason }: ExecutorResult,
): boolean {
  const run = turn.state.localRuns.find(({ call }) => call === action.call);
  if (run === undefined) return false;
  if (status === EXECUTION.done && exitStatus === 0) {
    recordDeviceResult(turn, run.order.device, { ok: true });
    finishRun(turn, run, { ok: true });
  } else if (run.triesLeft > 0 && status !== EXECUTION.timeout && run.until > turn.env.now) {
    const { call: _, ...nextTry } = run;
    replaceRun(turn, run, nextTry);
  } else {
    finishRun(turn, run, {
      ok: false,
      reason: exitReason ?? `the agent failed with exit status ${exitStatus}`,
    });
  }
  return true;
}

/** After the loss of the executor the results of its agents are unknown: the runs count as failed. */
export function failStartedRuns(turn: Turn): void {
  for (const run of turn.state.localRuns) {
    if (run.call !== undefined)
      finishRun(turn, run, { ok: false, reason: 'the connection to the executor was lost' });
  }
}

interface Outcome {
  readonly ok: boolean;
  readonly reason?: string;
}

function finishRun(turn: Turn, run: LocalRun, outcome: Outcome): void {
  updateState(turn, { localRuns: turn.state.localRuns.filter(localRun => localRun !== run) });
  const { target, action, device } = run.order;
  const outcomeText = outcome.ok ? 'succeeded' : `failed: ${outcome.reason ?? ''}`;
  log(turn, outcome.ok ? 'notice' : 'warning', `${action} of ${target} with device ${device} ${outcomeText}`);
  multicastRunResult(turn, run.order, outcome);
}

export function multicastRunResult(turn: Turn, { id, run }: FenceRun, outcome: Outcome): void {
  multicast(turn, { kind: 'run-result', id, run, ...outcome });
}

function replaceRun(turn: Turn, run: LocalRun, replacement: LocalRun): void {
  updateState(turn, {
    localRuns: turn.state.localRuns.map(localRun => (localRun === run ? replacement : localRun)),
  });
}
