/**
 * Switches a host on again after its reboot has been reported. Only the `off` protects the services, so they do not wait for a board that
 * is slow, or for a server that is dead. Invariants:
 *
 * 1. A power-on follows a successful `off` of a reboot, and starts only after that fencing has ended.
 * 2. It gives way to a pending fencing of the same host, and to one that may need its device: it is interrupted, and runs again
 *    afterwards. This node offers its devices only when the agent has ended, so no `off` of a peer overtakes it.
 * 3. A newer fencing with the action `off`, a confirmation, or the success of another reboot cancels it.
 * 4. Its failure is reported to all peers, and changes nothing about the fencing.
 */

import { withEntry } from '../../base/map-edits.ts';
import { addDuration, type Instant, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import type { FenceRun, FencingEntry, FencingRefusal } from '../../messages/fencer.ts';
import { POWER_ON_CLIENT } from '../../model/fence-parameters.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import { hostNow } from '../host-clock.ts';
import { abandonCall, addAgentCall, type EndedCall, findRunningCall, interruptAgent } from './agent-calls.ts';
import { canFence, getActionLimit, getTimeout } from './device.ts';
import type { AgentCall, FencerState, FencingOperation, PowerOn } from './state.ts';
import { createNumber, findDevice, getDefaultTimeout, log, multicast, type Turn } from './turn.ts';

/** Fencings that keep failing can occupy a device for ever. */
const MAX_WAIT = seconds(900);

/** Call it after the successful `off` of a split reboot. */
export function addPowerOnAfterRun(turn: Turn, order: FenceRun): void {
  // The fencing can have ended during the `off`, as by a confirmation. If it has failed, the DC requests another one.
  const operation = turn.state.operations.get(order.id);
  if (operation !== undefined)
    addPowerOn(turn, { ...operation, run: order }, { device: order.device, isOfLevel: false });
}

/** Handles the result of any fencing. `operation` is its last record on this node. */
export function updatePowerOns(
  turn: Turn,
  { id, target, action, ok }: FencingEntry,
  operation: FencingOperation | undefined,
): void {
  if (!ok || action === 'on') return;

  // A confirmation has the action `off`, too.
  if (action === 'off') {
    cancelPowerOns(turn, target);
    return;
  }

  // The run that has completed this reboot decides whether the host comes back: its device can have `pcmk_reboot_action=off`.
  // A reboot that is still pending keeps its power-on. Otherwise two that overlap would cancel each other's.
  const isReplaced = ({ fencing, run }: PowerOn): boolean =>
    fencing === id ? run < (operation?.run?.run ?? 0) : !turn.state.operations.has(fencing);
  dropPowerOns(turn, powerOn => isSameNodeName(powerOn.target, target) && isReplaced(powerOn));

  if (operation?.runResult?.ok !== true) return;
  for (const device of listLevelDevices(operation, turn.env.node.name))
    addPowerOn(turn, operation, { device, isOfLevel: true });
}

/** The devices of a level that the last run leaves to this node. */
const listLevelDevices = ({ run }: FencingOperation, node: NodeName): readonly string[] =>
  (run?.powerOns ?? []).filter(({ peer }) => peer === node).map(({ device }) => device);

function addPowerOn(
  turn: Turn,
  { id, target, run, staysOff }: FencingOperation,
  { device, isOfLevel }: Pick<PowerOn, 'device' | 'isOfLevel'>,
): void {
  if (staysOff || run === undefined) return;

  // The timeout of a reboot was chosen for its `on`, too.
  const timeout = milliseconds(Math.max(run.timeout, getDefaultTimeout(turn)));
  const startBy = addDuration(turn.env.now, MAX_WAIT);
  const powerOn = { fencing: id, run: run.run, target, device, startBy, timeout, isOfLevel };
  updateState(turn, { powerOns: [...turn.state.powerOns, powerOn] });
}

/** An administrator wants the host off, and may be working on it. That also holds for the reboots that have not yet ended. */
export function cancelPowerOns(turn: Turn, target: NodeName): void {
  dropPowerOns(turn, powerOn => isSameNodeName(powerOn.target, target));

  for (const operation of turn.state.operations.values()) {
    if (operation.action !== 'reboot' || !isSameNodeName(operation.target, target)) continue;
    const marked = { ...operation, staysOff: true } as const;
    updateState(turn, { operations: withEntry(turn.state.operations, operation.id, marked) });
  }
}

function dropPowerOns(turn: Turn, isCancelled: (powerOn: PowerOn) => boolean): void {
  for (const powerOn of turn.state.powerOns.filter(isCancelled)) {
    log(turn, 'notice', `a newer fencing cancels on of ${powerOn.target} with device ${powerOn.device}`);
    removePowerOn(turn, powerOn);
  }
}

function removePowerOn(turn: Turn, powerOn: PowerOn): void {
  updateState(turn, { powerOns: turn.state.powerOns.filter(other => other !== powerOn) });
}

const readPowerOn = ({ purpose }: AgentCall): PowerOn | undefined =>
  purpose.kind === 'power-on' ? purpose.powerOn : undefined;

const hasCall = ({ agentCalls }: FencerState, powerOn: PowerOn): boolean =>
  agentCalls.some(call => readPowerOn(call) === powerOn);

/** The oldest power-on that waits has the first deadline. */
export const getPowerOnDeadline = (state: FencerState): Instant | undefined =>
  state.powerOns.find(powerOn => !hasCall(state, powerOn))?.startBy;

/** Runs after each event: interrupts the agents that must not run now, and adds a call for each power-on that may run. */
export function advancePowerOns(turn: Turn): void {
  for (const powerOn of turn.state.powerOns) {
    if (powerOn.startBy > turn.env.now || !mustWait(turn, powerOn)) continue;
    failPowerOn(turn, powerOn, { refusal: 'timeout', message: 'other fencings have kept it waiting' });
  }

  const ready = turn.state.powerOns.filter(powerOn => !mustWait(turn, powerOn));

  for (const call of turn.state.agentCalls) {
    const powerOn = readPowerOn(call);
    if (powerOn !== undefined && !ready.includes(powerOn)) abandonCall(turn, call);
  }

  for (const powerOn of ready) {
    if (hasCall(turn.state, powerOn)) continue;
    const { device: id, target } = powerOn;
    const device = findDevice(turn.state, id);
    const timeout = (device && getTimeout(device, 'on')) ?? powerOn.timeout;
    addAgentCall(turn, { purpose: { kind: 'power-on', powerOn }, device: id, action: 'on', target, timeout });
  }
}

function mustWait({ state, env }: Turn, powerOn: PowerOn): boolean {
  const pending = [...state.operations.values()];
  // This `on` could undo the `off` of that fencing, as for the first of two power supplies.
  if (pending.some(({ target }) => isSameNodeName(target, powerOn.target))) return true;

  // The devices of a level switch on in their order.
  const earlier = state.powerOns.slice(0, state.powerOns.indexOf(powerOn));
  if (earlier.some(({ fencing }) => fencing === powerOn.fencing)) return true;

  // Many devices admit one login, so a fencing needs a free place, whichever peer runs it. Without the device, the call fails at once.
  const device = findDevice(state, powerOn.device);
  if (device === undefined) return false;
  const takesLastPlace =
    earlier.filter(other => other.device === device.id).length + 1 >= getActionLimit(device);
  return takesLastPlace && pending.some(({ target }) => canFence(device, target, env.now) !== false);
}

/** An agent that was interrupted may still switch its host on, or occupy its device. */
export const isInterruptingPowerOn = ({ agentCalls }: FencerState): boolean =>
  agentCalls.some(call => call.purpose.kind === 'power-on' && call.isAbandoned);

export function finishPowerOn(turn: Turn, powerOn: PowerOn, { call, outcome }: EndedCall): void {
  const isCancelled = !turn.state.powerOns.includes(powerOn);
  const runsAgain = call.isAbandoned && !outcome.ok;
  if (isCancelled || runsAgain) return;

  if (!outcome.ok) {
    failPowerOn(turn, powerOn, outcome);
    return;
  }
  removePowerOn(turn, powerOn);
  log(turn, 'info', `on of ${powerOn.target} with device ${powerOn.device} succeeded`);
}

function failPowerOn(
  turn: Turn,
  powerOn: PowerOn,
  { refusal, message }: { readonly refusal: FencingRefusal; readonly message: string },
): void {
  const { target, device } = powerOn;
  removePowerOn(turn, powerOn);
  log(turn, 'warning', `on of ${target} with device ${device} failed: ${message}`);

  const { name } = turn.env.node;
  const entry: FencingEntry = {
    id: `${name}.${createNumber(turn)}`,
    target,
    action: 'on',
    origin: name,
    client: POWER_ON_CLIENT,
    delegate: name,
    ok: false,
    refusal,
    reason: `device ${device} has not switched it on: ${message}`,
    completedAt: hostNow(turn.env),
  };
  multicast(turn, { kind: 'result', entry });
}

/** The `on` of an earlier `pacemakerd` has no record here, and a newer `off` or a confirmation can have passed meanwhile. */
export function interruptStrayPowerOns(turn: Turn, running: readonly ExecutorAction[]): void {
  for (const { asker, operation, call } of running) {
    const isStray = asker === 'fencer' && operation === 'on' && findRunningCall(turn, call) === undefined;
    if (isStray) interruptAgent(turn, call);
  }
}

/** Whether a host would stay off if this `pacemakerd` ended now. */
export function owesPowerOn({ powerOns, agentCalls, operations }: FencerState, node: NodeName): boolean {
  if (powerOns.length > 0) return true;
  if (agentCalls.some(({ purpose }) => purpose.kind === 'run' && purpose.isSplit)) return true;
  return [...operations.values()].some(operation => listLevelDevices(operation, node).length > 0);
}
