/**
 * After a fencing of the DC has failed, each node tests its devices for that target until they answer. If a device was silent
 * before, the DC gets a message, and need not wait for the end of its pause (`controller/dc/fencing-retries.ts`). The monitor of the
 * device's resource cannot do this: the resource has usually failed, too, and is stopped. The tests also end when the target has been
 * fenced or has joined again, and after `MAX_WATCH_TIME`.
 */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { addDuration, type Instant, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { readIncarnation } from '../../cib/incarnations.ts';
import { CONTROLLER_CLIENT, type FencingEntry } from '../../messages/fencer.ts';
import type { NodeName } from '../../model/names.ts';
import { addAgentCall } from './agent-calls.ts';
import { canFence, getTimeout } from './device.ts';
import { recordDeviceResult } from './self-test.ts';
import type { DeviceWatch, Outcome } from './state.ts';
import { findDevice, getDefaultTimeout, getDevices, log, type Turn } from './turn.ts';

/** All peers together test a device about this often, each at random times: some devices allow only one login at a time. */
const TEST_INTERVAL = seconds(5);
/** The next fencing may have to wait for a test that hangs. */
const MAX_TEST_TIMEOUT = seconds(20);
/** The tests end this long after the last failed fencing. */
const MAX_WATCH_TIME = seconds(3600);

/** Handles the result of any fencing. */
export function updateDeviceWatches(turn: Turn, { ok, target, client, origin }: FencingEntry): void {
  if (ok) {
    for (const [id, watch] of turn.state.deviceWatches)
      setWatch(turn, id, { ...watch, targets: withoutEntry(watch.targets, target) });
    return;
  }

  // Only the DC repeats a failed fencing, so no other client needs the tests.
  if (client !== CONTROLLER_CLIENT) return;
  for (const device of getDevices(turn.state)) {
    // For a silent device, `canFence` can return `unknown`, because only its agent has the answer. Such a device is tested, too.
    if (canFence(device, target, turn.env.now) === false) continue;
    const earlier = turn.state.deviceWatches.get(device.id);
    setWatch(turn, device.id, {
      targets: withEntry(earlier?.targets ?? new Map(), target, readIncarnation(turn.state.cib, target)),
      dc: origin,
      // Only a failed test makes a device silent: the fencing can have failed for another cause.
      isSilent: earlier?.isSilent ?? false,
      testAt: chooseTestTime(turn),
      until: addDuration(turn.env.now, MAX_WATCH_TIME),
    });
  }
}

function chooseTestTime({ state, env }: Turn): Instant {
  const spread = 2 * TEST_INTERVAL * Math.max(state.peers.length - 1, 0);
  return addDuration(env.now, milliseconds(env.random.within(TEST_INTERVAL, TEST_INTERVAL + spread)));
}

export function testWatchedDevices(turn: Turn): void {
  for (const [id, watch] of turn.state.deviceWatches) {
    if (watch.testAt > turn.env.now) continue;

    const device = findDevice(turn.state, id);
    if (device === undefined || watch.until <= turn.env.now || listWaitingTargets(turn, watch).length === 0) {
      endWatch(turn, id);
      continue;
    }
    setWatch(turn, id, { ...watch, testAt: chooseTestTime(turn) });

    // A test must not keep a device busy that a fencing needs, or queue up behind another call, such as its last test. Without the
    // executor it would fail, and an intact device would count as silent.
    const { operations, agentCalls, executorConnected } = turn.state;
    if (operations.size > 0 || agentCalls.some(call => call.device === id) || !executorConnected) continue;
    const configured = getTimeout(device, 'monitor') ?? getDefaultTimeout(turn);
    const timeout = milliseconds(Math.min(configured, MAX_TEST_TIMEOUT));
    addAgentCall(turn, { purpose: { kind: 'watch' }, device: id, action: 'monitor', timeout });
  }
}

/** The nodes that have not joined again. */
const listWaitingTargets = ({ state }: Turn, { targets }: DeviceWatch): readonly NodeName[] =>
  [...targets.keys()].filter(target => targets.get(target) === readIncarnation(state.cib, target));

export function finishWatchTest(turn: Turn, device: string, outcome: Outcome): void {
  const watch = turn.state.deviceWatches.get(device);
  // The watch has ended during the test, as after a successful fencing.
  if (watch === undefined) return;

  if (!outcome.ok) {
    if (!watch.isSilent)
      log(turn, 'warning', `the fence device ${device} does not answer: ${outcome.message}`);
    setWatch(turn, device, { ...watch, isSilent: true, testAt: chooseTestTime(turn) });
    return;
  }

  endWatch(turn, device);
  recordDeviceResult(turn, device, outcome);

  // A device that has answered all the time was not the cause of the failure. Its answer is no reason to end the DC's pause.
  if (!watch.isSilent) return;
  log(turn, 'notice', `the fence device ${device} answers again`);
  for (const target of listWaitingTargets(turn, watch)) {
    const body = { kind: 'device-answers', target } as const;
    turn.effects.push({ kind: 'send', to: watch.dc, message: { to: 'fencer', body } });
  }
}

function setWatch(turn: Turn, device: string, watch: DeviceWatch): void {
  if (watch.targets.size === 0) endWatch(turn, device);
  else updateState(turn, { deviceWatches: withEntry(turn.state.deviceWatches, device, watch) });
}

function endWatch(turn: Turn, device: string): void {
  updateState(turn, { deviceWatches: withoutEntry(turn.state.deviceWatches, device) });
}
