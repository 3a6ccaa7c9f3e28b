/**
 * Queries for the devices of this node that can fence a target. Some need an answer of the device's agent first. Invariants:
 *
 * 1. A query waits for each agent as long as the device's timeout allows. Meanwhile the coordinator gets partial offers, so
 *    that a slow device does not delay the others.
 * 2. If `list` fails, the last successful list counts. Without `pcmk_host_check`, `status` is tried then, too.
 */

import { withEntry } from '../../base/map-edits.ts';
import { addDuration, type Duration, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findNodeState } from '../../cib/node-state.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { OfferedDevice } from '../../messages/fencer.ts';
import { readHostCheck } from '../../model/fence-parameters.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import { isVerified } from '../../operation-history/device-history.ts';
import { element } from '../../xml/element.ts';
import { addAgentCall, type EndedCall } from './agent-calls.ts';
import {
  canFence,
  type Device,
  getDelayRange,
  getHostCheck,
  getTimeout,
  isInTargetList,
  runsOnlyOnTarget,
  staysOff,
  supportsAction,
  unfencesAutomatically,
} from './device.ts';
import { isMetadataPending, requestMetadata } from './placement.ts';
import { isInterruptingPowerOn } from './power-on.ts';
import type { DeviceCheck, DeviceQuery, TargetCheck } from './state.ts';
import { parseTargetList } from './target-list.ts';
import { findDevice, getDefaultTimeout, getDevices, log, type Turn } from './turn.ts';

/** Time between partial offers. Also the time to wait for the executor, the placement and the metadata. */
export const OFFER_INTERVAL = seconds(8);
const TARGET_LIST_LIFETIME = seconds(60);

interface QueryRequest extends Pick<DeviceQuery, 'target' | 'action' | 'requester'> {
  readonly timeout: Duration | undefined;
}

export function startDeviceQuery(turn: Turn, request: QueryRequest): void {
  const query: DeviceQuery = {
    ...request,
    timeout: request.timeout || getDefaultTimeout(turn),
    nextOfferAt: addDuration(turn.env.now, OFFER_INTERVAL),
    checks: undefined,
  };
  updateState(turn, { deviceQueries: [...turn.state.deviceQueries, query] });
  requestMetadata(turn, 'missing');
}

/** A node was lost: the lists of targets are read while the DC decides about its fencing. */
export function prepareTargetLists(turn: Turn, target: NodeName): void {
  for (const device of turn.state.executorConnected ? getDevices(turn.state) : []) {
    // Only the metadata show whether the agent has the action `list`.
    if (isMetadataPending(turn.state, device) || canFence(device, target, turn.env.now) !== 'unknown')
      continue;
    if (listChecks(device)[0] === 'list')
      callAgent(turn, device, 'list', { target, timeout: getDefaultTimeout(turn) });
  }
}

export function advanceDeviceQueries(turn: Turn): void {
  const { deviceQueries, operations } = turn.state;
  if (deviceQueries.length === 0) return;

  // The query for a fencing that has ended, or was merged, is dropped: no coordinator waits for its offer.
  const pending = deviceQueries
    .filter(({ requester }) => requester.kind === 'client' || operations.has(requester.id))
    .flatMap(query => advanceQuery(turn, query) ?? []);
  updateState(turn, { deviceQueries: pending });
}

/** Returns `undefined` when the query is answered. */
function advanceQuery(turn: Turn, query: DeviceQuery): DeviceQuery | undefined {
  // Right after its start, this fencer has no devices or metadata yet, and would offer too little. It waits for them only until the offer
  // is due, because the coordinator stops waiting soon after that.
  const isOfferDue = query.nextOfferAt <= turn.env.now;
  if (query.checks === undefined && !isOfferDue && !isPrepared(turn)) return query;

  // The coordinator waits for this offer. Without that, the `off` of another peer could precede the end of an `on` of this node.
  if (!isOfferDue && isInterruptingPowerOn(turn.state)) return query;

  const checks = query.checks ?? startChecks(turn, query);
  const isPartial = [...checks.values()].some(check => typeof check === 'object');
  // While an agent still runs, a partial offer is sent only once in each `OFFER_INTERVAL` (invariant 1).
  if (isPartial && !isOfferDue) return { ...query, checks };

  // Without its executor, this node could not run the device, and the coordinator would lose time with it.
  const devices = getDevices(turn.state).filter(
    ({ id }) => turn.state.executorConnected && checks.get(id) === true,
  );
  answerQuery(turn, query, { devices, isPartial });
  return isPartial ? { ...query, checks, nextOfferAt: addDuration(turn.env.now, OFFER_INTERVAL) } : undefined;
}

const isPrepared = ({ state }: Turn): boolean =>
  state.placement.isComputed &&
  state.executorConnected &&
  !getDevices(state).some(device => isMetadataPending(state, device));

function startChecks(turn: Turn, query: DeviceQuery): ReadonlyMap<string, DeviceCheck> {
  const devices = getDevices(turn.state).filter(device => mayRunHere(turn, device, query));
  return new Map(
    devices.map(device => {
      const answer = canFence(device, query.target, turn.env.now);
      return [device.id, answer === 'unknown' ? startCheck(turn, device, listChecks(device), query) : answer];
    }),
  );
}

function mayRunHere({ env }: Turn, device: Device, { target, action }: DeviceQuery): boolean {
  // In a level of several devices, a reboot becomes `off`.
  const actions: readonly FencingAction[] = action === 'reboot' ? ['reboot', 'off'] : [action];
  const isTarget = isSameNodeName(target, env.node.name);
  return (
    supportsAction(device, action) && (isTarget || actions.some(name => !runsOnlyOnTarget(device, name)))
  );
}

/** The actions that can show whether the device has a target. The next one runs if one fails. */
function listChecks(device: Device): readonly TargetCheck[] {
  if (getHostCheck(device) === 'status') return ['status'];
  if (readHostCheck(device.parameters) !== undefined) return ['list'];

  // If `list` has never worked, `status` is first. That only saves the time of another failure.
  const hasOnlyFailed = device.targetList !== undefined && device.targetList.targets === undefined;
  return hasOnlyFailed ? ['status', 'list'] : ['list', 'status'];
}

type Question = Pick<DeviceQuery, 'target' | 'timeout'>;

function startCheck(
  turn: Turn,
  device: Device,
  [first, ...next]: readonly TargetCheck[],
  question: Question,
): DeviceCheck {
  return first === undefined ? false : { call: callAgent(turn, device, first, question), next };
}

/** Returns the id of a call that answers the question. A device can be slow, so queries share a pending call where possible. */
function callAgent(turn: Turn, device: Device, action: TargetCheck, question: Question): number {
  // `list` answers for all targets, and `status` only for one.
  const target = action === 'status' ? question.target : undefined;
  const timeout = getTimeout(device, action) ?? question.timeout;
  // The result of a call for a client or a test never reaches `finishCheck`. A call with a shorter timeout could fail although the device
  // would answer in time for this query (invariant 1).
  const pending = turn.state.agentCalls.find(
    call =>
      call.purpose.kind === 'query' &&
      call.device === device.id &&
      call.action === action &&
      call.target === target &&
      call.timeout >= timeout,
  );
  if (pending !== undefined) return pending.id;

  const purpose = { kind: 'query', definition: device } as const;
  return addAgentCall(turn, {
    purpose,
    device: device.id,
    action,
    timeout,
    ...(target === undefined ? {} : { target }),
  });
}

/** Gives the result of `list` or `status` to each query that waits for this call. */
export function finishCheck(turn: Turn, ended: EndedCall): void {
  const { call, outcome } = ended;
  if (!outcome.ok)
    log(turn, 'warning', `${call.action} of the fence device ${call.device} failed: ${outcome.message}`);
  if (call.action === 'list') recordTargetList(turn, ended);

  // After a failed `list`, the last successful one counts. If that lacks the target, the next kind of check follows.
  const device = findDevice(turn.state, call.device);
  const conclude = (query: DeviceQuery, next: readonly TargetCheck[]): DeviceCheck => {
    // The device was removed during the call.
    if (device === undefined) return false;
    // `status` succeeds for each node that the device controls, whether that is on or off.
    if (call.action === 'list' ? isInTargetList(device, query.target) : outcome.ok) return true;
    return outcome.ok ? false : startCheck(turn, device, next, query);
  };

  const deviceQueries = turn.state.deviceQueries.map(query => {
    const check = query.checks?.get(call.device);
    // The query has its answer for this device already, does not use the device, or waits for another call.
    if (typeof check !== 'object' || check.call !== call.id) return query;
    return {
      ...query,
      checks: withEntry(query.checks ?? new Map(), call.device, conclude(query, check.next)),
    };
  });
  updateState(turn, { deviceQueries });
}

function recordTargetList(turn: Turn, { call: { purpose, device }, outcome, output }: EndedCall): void {
  if (purpose.kind !== 'query') return;
  const { definition } = purpose;
  const { now } = turn.env;

  // A failed or empty list is not cached: for a minute, the device would seem unable to fence anything.
  const targets = outcome.ok ? parseTargetList(output) : definition.targetList?.targets;
  const isValid = outcome.ok && targets?.names.length !== 0;

  const { id, agent, parameters } = definition;
  const targetList = {
    definition: { id, agent, parameters },
    targets,
    validUntil: isValid ? addDuration(now, TARGET_LIST_LIFETIME) : now,
  };
  updateState(turn, { targetLists: withEntry(turn.state.targetLists, device, targetList) });
}

/** The coordinator of a fencing gets partial offers, too. A client can get only one reply, so that waits for all devices. */
function answerQuery(
  turn: Turn,
  query: DeviceQuery,
  { devices, isPartial }: { readonly devices: readonly Device[]; readonly isPartial: boolean },
): void {
  const { requester } = query;
  if (requester.kind === 'operation') {
    const offers = devices.map(device => createOffer(turn, device, query));
    const body = {
      kind: 'offer',
      id: requester.id,
      devices: offers,
      ...(isPartial ? { isPartial } : {}),
    } as const;
    turn.effects.push({ kind: 'send', to: requester.coordinator, message: { to: 'fencer', body } });
  } else if (!isPartial) {
    const children = devices.map(({ id, agent }) => element('device', { id, agent }));
    const reply = { ok: true, output: element('devices', {}, children) } as const;
    turn.effects.push({ kind: 'reply', client: requester.client, request: requester.request, reply });
  }
}

function createOffer({ state, env }: Turn, device: Device, { target }: DeviceQuery): OfferedDevice {
  const timeouts: Partial<Record<FencingAction, Duration>> = {};
  for (const action of ['on', 'off', 'reboot'] as const) {
    const timeout = getTimeout(device, action);
    if (timeout !== undefined) timeouts[action] = timeout;
  }

  return {
    device: device.id,
    verified: isVerified(findNodeState(state.cib, env.node.name), device.id),
    priority: Number(device.parameters.priority ?? 0) || 0,
    unfencesAutomatically: unfencesAutomatically(device),
    ...(staysOff(device) ? { staysOff: true } : { switchesOnLater: true }),
    timeouts,
    delay: milliseconds(getDelayRange(device, target).max),
  };
}
