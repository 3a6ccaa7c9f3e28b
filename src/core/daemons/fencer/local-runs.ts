/** Runs of fence devices on this node, ordered by the coordinators of fencings. */

import { addDuration, milliseconds } from '../../base/time.ts';
import type { FenceRun } from '../../messages/fencer.ts';
import { WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import { isSameNodeName } from '../../model/names.ts';
import { addAgentCall } from './agent-calls.ts';
import { chooseDelay, type Device, runsOnlyOnTarget } from './device.ts';
import { addPowerOnAfterRun } from './power-on.ts';
import { resetHost } from './self-fencing.ts';
import { recordDeviceResult } from './self-test.ts';
import { splitsReboot } from './split-agents.ts';
import type { Outcome } from './state.ts';
import { findDevice, log, multicast, type Turn } from './turn.ts';

export function acceptRun(turn: Turn, order: FenceRun): void {
  const { device: id, action, target, peer } = order;
  if (id === WATCHDOG_DEVICE) {
    resetHost(turn, order);
    return;
  }

  const device = findDevice(turn.state, id);
  if (device === undefined) {
    refuseRun(turn, order, `device ${id} is not available on ${peer}`);
  } else if (runsOnlyOnTarget(device, action) && !isSameNodeName(target, peer)) {
    refuseRun(turn, order, `only ${target} itself can run ${action} with device ${id}`);
  } else {
    scheduleRun(turn, order, device);
  }
}

function scheduleRun(turn: Turn, order: FenceRun, device: Device): void {
  const { action, target, timeout, maxWait } = order;

  // The delays decide a fencing race, which an unfencing cannot have. A negative delay in the request disables them.
  const deviceDelay = order.delay < 0 || action === 'on' ? 0 : chooseDelay(device, target, turn.env.random);
  const delay = milliseconds(deviceDelay + Math.max(order.delay, 0));
  if (delay > 0)
    log(turn, 'notice', `delaying ${action} of ${target} with device ${device.id} for ${delay / 1000} s`);

  const startAt = addDuration(turn.env.now, delay);
  const startBy = addDuration(startAt, timeout);
  // No agent may run after the coordinator has stopped waiting for it.
  const endBy = addDuration(startBy, milliseconds(maxWait));

  // A node that switches itself off could not run the `on`.
  const isSplit = action === 'reboot' && splitsReboot(device) && !isSameNodeName(target, order.peer);
  const purpose = { kind: 'run', order, isSplit } as const;
  addAgentCall(turn, { purpose, device: device.id, action, target, timeout, startBy, endBy }, startAt);
}

export function finishRun(
  turn: Turn,
  { order, isSplit }: { readonly order: FenceRun; readonly isSplit: boolean },
  outcome: Outcome,
): void {
  const { target, action, device } = order;
  if (outcome.ok) recordDeviceResult(turn, device, outcome);
  const outcomeText = outcome.ok ? 'succeeded' : `failed: ${outcome.message}`;
  log(turn, outcome.ok ? 'info' : 'warning', `${action} of ${target} with device ${device} ${outcomeText}`);
  multicastRunResult(turn, order, outcome);
  if (isSplit && outcome.ok) addPowerOnAfterRun(turn, order);
}

export const refuseRun = (turn: Turn, order: FenceRun, message: string): void =>
  multicastRunResult(turn, order, { ok: false, refusal: 'failed', message });

function multicastRunResult(turn: Turn, { id, run }: FenceRun, outcome: Outcome): void {
  const failure = outcome.ok ? {} : { refusal: outcome.refusal, reason: outcome.message };
  multicast(turn, { kind: 'run-result', id, run, ok: outcome.ok, ...failure });
}
