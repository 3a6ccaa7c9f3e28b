/**
 * Each node tests its fence devices a few times a day. A configured monitor runs on one node only, but any node may have to
 * fence, and each has its own network, agents and secrets.
 */

import { withEntry } from '../../base/map-edits.ts';
import { addDuration, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { addAgentCall } from './agent-calls.ts';
import { getTimeout } from './device.ts';
import { requestMetadata } from './placement.ts';
import type { Outcome } from './state.ts';
import { getDefaultTimeout, getDevices, log, type Turn } from './turn.ts';

const INTERVAL = seconds(6 * 3600);
/** The first test, and a postponed one, is at a random time in this range, because some devices allow only one login at a time. */
const FIRST_TEST = { earliest: seconds(600), latest: seconds(3600) };

export function runSelfTestIfDue(turn: Turn): void {
  const { selfTestAt, placement, operations, executorConnected } = turn.state;
  const { now, random } = turn.env;

  // `selfTestAt` is undefined until this node has a device from the CIB. The first pass then only chooses the time of the first test.
  if (selfTestAt === undefined ? placement.devices.length === 0 : selfTestAt > now) return;

  // A test must not keep a device busy that a fencing needs. Without the executor it would fail for an intact device. In both cases the
  // test is postponed by a random time.
  const canTest = selfTestAt !== undefined && executorConnected && operations.size === 0;
  const delay = canTest ? INTERVAL : milliseconds(random.within(FIRST_TEST.earliest, FIRST_TEST.latest));
  updateState(turn, { selfTestAt: addDuration(now, delay) });
  if (!canTest) return;
  requestMetadata(turn, 'all');
  for (const device of getDevices(turn.state)) {
    const timeout = getTimeout(device, 'monitor') ?? getDefaultTimeout(turn);
    addAgentCall(turn, { purpose: { kind: 'self-test' }, device: device.id, action: 'monitor', timeout });
  }
}

export function recordDeviceResult(turn: Turn, device: string, outcome: Outcome): void {
  const { deviceResults } = turn.state;
  const results = outcome.ok
    ? { workedAt: turn.env.now }
    : { workedAt: deviceResults.get(device)?.workedAt, problem: outcome.message };
  if (!outcome.ok) log(turn, 'warning', `the test of the fence device ${device} failed: ${outcome.message}`);
  updateState(turn, { deviceResults: withEntry(deviceResults, device, results) });
}

export const createDevicesElement = ({ state }: Turn): XmlElement =>
  element(
    'devices',
    {},
    getDevices(state).map(({ id, agent }) => {
      const { workedAt, problem } = state.deviceResults.get(id) ?? {};
      return element('device', { id, agent, worked: workedAt, problem });
    }),
  );
