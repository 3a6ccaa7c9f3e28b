/** Queries for the devices of this node that can fence a target. Some need an answer of the device's agent first. */
import { addDuration, milliseconds, seconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { ExecutorResult } from '../../messages/executor.ts';
import type { OfferedDevice } from '../../messages/fencer.ts';
import type { NodeName } from '../../model/names.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import { element } from '../../xml/element.ts';
import {
  canFence,
  createAgentParameters,
  type Device,
  getDelayRange,
  getHostCheck,
  getMetadata,
  getTimeout,
  parseTargetList,
  supportsAction,
} from './device.ts';
import type { DeviceQuery } from './state.ts';
import { isVerified } from './topology.ts';
import { createNumber, getDevices, runAgent, type Turn, updateState } from './turn.ts';

/** After this time the query is answered without the devices whose agents have not answered. */
const QUERY_TIMEOUT = seconds(8);
const AGENT_TIMEOUT = seconds(20);

/** Exit status of an agent's `status` for a node that is off. The device can fence such a node, too. */
const NODE_IS_OFF = 2;

export function startDeviceQuery(
  turn: Turn,
  target: NodeName,
  action: FencingAction,
  requester: DeviceQuery['requester'],
): void {
  const until = addDuration(turn.env.now, QUERY_TIMEOUT);
  const query: DeviceQuery = { target, action, requester, until, calls: new Map(), answers: new Map() };
  updateState(turn, { deviceQueries: [...turn.state.deviceQueries, query] });
}

export function advanceDeviceQueries(turn: Turn): void {
  const { deviceQueries } = turn.state;
  if (deviceQueries.length === 0) return;
  const pending: DeviceQuery[] = [];
  for (const query of deviceQueries) {
    const advanced = queryAgents(turn, query);
    if (isPending(turn, advanced)) pending.push(advanced);
    else answerQuery(turn, advanced);
  }
  updateState(turn, { deviceQueries: pending });
}

function isPending({ state, env }: Turn, { until, calls, answers }: DeviceQuery): boolean {
  if (until <= env.now) return false;
  if (!state.placement.isComputed || !state.executorConnected) return true;
  if (getDevices(state).some(({ agent }) => state.agents.get(agent) === 'requested')) return true;
  return [...calls.keys()].some(device => !answers.has(device));
}

function queryAgents(turn: Turn, query: DeviceQuery): DeviceQuery {
  if (!turn.state.placement.isComputed || !turn.state.executorConnected) return query;
  const calls = new Map(query.calls);
  for (const device of getDevices(turn.state)) {
    if (turn.state.agents.get(device.agent) === 'requested' || calls.has(device.id)) continue;
    if (canFence(device, query.target, turn.env.now) !== 'unknown') continue;
    const isList = getHostCheck(device) === 'dynamic-list';
    if (!isList && query.requester.kind === 'preparation') continue;
    const runningCall = isList ? findRunningCall(turn, device) : undefined;
    calls.set(device.id, runningCall ?? queryAgent(turn, device, query.target));
  }
  return calls.size === query.calls.size ? query : { ...query, calls };
}

/** Only the call of a preparation is shared, so that the next fencing does not wait for an agent that hangs. */
const findRunningCall = ({ state }: Turn, { id }: Device): number | undefined =>
  state.deviceQueries
    .find(
      ({ requester, calls, answers }) =>
        requester.kind === 'preparation' && calls.has(id) && !answers.has(id),
    )
    ?.calls.get(id);

function queryAgent(turn: Turn, device: Device, target: NodeName): number {
  const action = getHostCheck(device) === 'status' ? 'status' : 'list';
  const call = createNumber(turn);
  const parameters = action === 'status' ? createAgentParameters(device, target) : device.parameters;
  runAgent(turn, device, {
    call,
    operation: device.parameters[`pcmk_${action}_action`] ?? action,
    timeout: getTimeout(device, action) ?? AGENT_TIMEOUT,
    parameters,
  });
  return call;
}

/** Returns whether the result belongs to a device query. */
export function recordAgentAnswer(turn: Turn, result: ExecutorResult): boolean {
  const { call, resource } = result.action;
  const hasCalled = ({ calls }: DeviceQuery) => calls.get(resource) === call;
  if (!turn.state.deviceQueries.some(hasCalled)) return false;
  const findDevice = () => getDevices(turn.state).find(({ id }) => id === resource);
  const device = findDevice();
  const isCompleted = result.status === EXECUTION.done;
  const isList = device !== undefined && getHostCheck(device) === 'dynamic-list';
  if (isList && isCompleted && result.exitStatus === 0) {
    const targetList = parseTargetList(result.output ?? '', turn.env.now);
    updateState(turn, { targetLists: new Map(turn.state.targetLists).set(resource, targetList) });
  }
  const updatedDevice = findDevice();
  const deviceQueries = turn.state.deviceQueries.map(query => {
    if (!hasCalled(query)) return query;
    const isListed =
      updatedDevice !== undefined && canFence(updatedDevice, query.target, turn.env.now) === true;
    const hasStatus = isCompleted && (result.exitStatus === 0 || result.exitStatus === NODE_IS_OFF);
    return { ...query, answers: new Map(query.answers).set(resource, isList ? isListed : hasStatus) };
  });
  updateState(turn, { deviceQueries });
  return true;
}

function answerQuery(turn: Turn, query: DeviceQuery): void {
  const { requester } = query;
  if (requester.kind === 'preparation') return;
  const devices = turn.state.executorConnected ? findCapableDevices(turn, query) : [];
  if (requester.kind === 'operation') {
    const body = {
      kind: 'offer',
      id: requester.id,
      devices: devices.map(device => createOffer(turn, device, query)),
    } as const;
    turn.effects.push({ kind: 'send', to: requester.coordinator, message: { to: 'fencer', body } });
    return;
  }
  const output = element(
    'devices',
    {},
    devices.map(({ id, agent }) => element('device', { id, agent })),
  );
  turn.effects.push({
    kind: 'reply',
    client: requester.client,
    request: requester.request,
    reply: { ok: true, output },
  });
}

function findCapableDevices(
  { state, env }: Turn,
  { target, action, answers }: DeviceQuery,
): readonly Device[] {
  return getDevices(state).filter(device => {
    if (!supportsAction(device, action)) return false;
    if (action === 'on' && getMetadata(device).unfencesItself && target !== env.node.name) return false;
    const isCapable = canFence(device, target, env.now);
    return isCapable === 'unknown' ? answers.get(device.id) === true : isCapable;
  });
}

function createOffer({ state, env }: Turn, device: Device, { target }: DeviceQuery): OfferedDevice {
  const timeouts: Partial<Record<FencingAction, ReturnType<typeof milliseconds>>> = {};
  for (const action of ['on', 'off', 'reboot'] as const) {
    const timeout = getTimeout(device, action);
    if (timeout !== undefined) timeouts[action] = timeout;
  }
  return {
    device: device.id,
    verified: isVerified(device.id, env.node.name, state.cib),
    priority: Number(device.parameters.priority ?? 0) || 0,
    unfencesAutomatically: getMetadata(device).unfencesAutomatically,
    timeouts,
    delay: milliseconds(getDelayRange(device, target).max),
  };
}
