/** Requests of clients and of the controller. */

import { durationBetween, seconds } from '../../base/time.ts';
import { isUnrestricted } from '../../cib/access/permissions.ts';
import { canWriteSection } from '../../cib/access/write-access.ts';
import type { ClientReply, FencerRequest, FencingAction } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import {
  attribute,
  attributePairs,
  childrenNamed,
  element,
  idOf,
  type XmlElement,
} from '../../xml/element.ts';
import { DENIED, userOf } from '../client-access.ts';
import type { ClientEvent, FenceOrder } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import { getHostCheck, getTargets, type Parameters } from './device.ts';
import { startDeviceQuery } from './device-queries.ts';
import { createEventElement, createPendingElement, MANUAL_CONFIRMATION } from './operation.ts';
import { requestMetadata } from './placement.ts';
import { createDevicesElement } from './self-test.ts';
import { CONTROLLER_CLIENT, type PendingRequest } from './state.ts';
import {
  createNumber,
  getDevices,
  multicast,
  queryDevice,
  type Turn,
  updateState,
  withoutKey,
} from './turn.ts';

const DEFAULT_TIMEOUT = seconds(60);

export function handleFenceOrder(turn: Turn, { request, target, action, timeout, delay }: FenceOrder): void {
  requestFencing(
    turn,
    { target, action, client: CONTROLLER_CLIENT },
    {
      requester: { kind: 'controller', request },
      target,
      timeout,
      delay: delay ?? 0,
    },
  );
}

function requestFencing(
  turn: Turn,
  fencing: { readonly target: NodeName; readonly action: FencingAction; readonly client: string },
  request: PendingRequest,
): void {
  const id = `${turn.env.node.name}.${createNumber(turn)}`;
  updateState(turn, { pendingRequests: new Map(turn.state.pendingRequests).set(id, request) });
  multicast(turn, { kind: 'request', id, ...fencing });
}

/** Other users configure fence devices in the CIB, where ACLs apply. */
const CONFIGURATION_OPERATIONS: ReadonlySet<string> = new Set<FencerRequest['operation']>([
  'register-device',
  'remove-device',
  'register-level',
  'remove-level',
]);

/** With ACLs, these need the permission to write the status: a user who can only read must not stop a node. */
const STATUS_OPERATIONS: ReadonlySet<string> = new Set<FencerRequest['operation']>([
  'fence',
  'confirm',
  'clear-history',
]);

function isPermitted({ state, env }: Turn, { body, identity }: ClientEvent<FencerRequest>): boolean {
  if (isUnrestricted(identity.user)) return true;
  if (!STATUS_OPERATIONS.has(body.operation)) return !CONFIGURATION_OPERATIONS.has(body.operation);
  return state.cib !== undefined && canWriteSection(state.cib, 'status', userOf(identity), hostNow(env));
}

export function handleRequest(turn: Turn, event: ClientEvent<FencerRequest>): void {
  const { client, request, body } = event;
  const reply = (answer: ClientReply) => turn.effects.push({ kind: 'reply', client, request, reply: answer });
  if (!isPermitted(turn, event)) {
    reply(DENIED);
    return;
  }
  switch (body.operation) {
    case 'fence':
      if (hasRecentSuccess(turn, body)) reply({ ok: true });
      else requestFencingForClient(turn, event, body);
      return;
    case 'confirm':
      confirmFencing(turn, event, body.target);
      reply({ ok: true });
      return;
    case 'devices':
      if (body.target === undefined) reply({ ok: true, output: createDevicesElement(turn) });
      else startDeviceQuery(turn, body.target, 'off', { kind: 'client', client, request });
      return;
    case 'query-device':
      runDeviceAgent(turn, event, { id: body.device, action: 'monitor' });
      return;
    case 'list-targets':
      listTargets(turn, event, body.device);
      return;
    case 'register-device':
      reply(registerDevice(turn, body.device));
      return;
    case 'remove-device':
      updateState(turn, { registeredDevices: withoutKey(turn.state.registeredDevices, body.device) });
      reply({ ok: true });
      return;
    case 'register-level':
      updateState(turn, { registeredLevels: [...removeLevel(turn, body.level), body.level] });
      reply({ ok: true });
      return;
    case 'remove-level':
      updateState(turn, { registeredLevels: removeLevel(turn, body.level) });
      reply({ ok: true });
      return;
    case 'history':
      reply({ ok: true, output: createHistoryElement(turn, body.target) });
      return;
    case 'clear-history':
      multicast(turn, {
        kind: 'clear-history',
        ...(body.target === undefined ? {} : { target: body.target }),
      });
      reply({ ok: true });
      return;
  }
}

type ClientFenceRequest = Extract<FencerRequest, { readonly operation: 'fence' }>;

function requestFencingForClient(
  turn: Turn,
  { client, request, identity }: ClientEvent<FencerRequest>,
  body: ClientFenceRequest,
): void {
  const { target, action, timeout, delay } = body;
  requestFencing(
    turn,
    { target, action, client: formatClientName(identity) },
    {
      requester: { kind: 'client', client, request },
      target,
      timeout: timeout ?? DEFAULT_TIMEOUT,
      delay: delay ?? 0,
    },
  );
}

const formatClientName = ({ name, pid }: ClientEvent<FencerRequest>['identity']): string =>
  `${name ?? 'client'}${pid === undefined ? '' : `.${pid}`}`;

/** Whether the same fencing succeeded within the time that the client tolerates. */
function hasRecentSuccess({ state, env }: Turn, { target, action, tolerance }: ClientFenceRequest): boolean {
  if (tolerance === undefined || tolerance === 0) return false;
  // After a step of the clock, an old fencing can look recent.
  if (state.clockSteppedAt !== undefined && env.now - state.clockSteppedAt <= tolerance) return false;
  return state.history.some(
    entry =>
      entry.ok &&
      entry.target === target &&
      entry.action === action &&
      Math.abs(durationBetween(entry.completedAt, hostNow(env))) <= tolerance,
  );
}

function confirmFencing(turn: Turn, { identity }: ClientEvent<FencerRequest>, target: NodeName): void {
  const localNode = turn.env.node.name;
  const id = `${localNode}.${createNumber(turn)}`;
  const client = formatClientName(identity);
  const entry = {
    id,
    target,
    action: 'off',
    origin: localNode,
    client,
    ok: true,
    delegate: MANUAL_CONFIRMATION,
    completedAt: hostNow(turn.env),
  } as const;
  multicast(turn, { kind: 'result', entry });
}

function createHistoryElement({ state }: Turn, target: NodeName | undefined): XmlElement {
  const hasTarget = (fencing: { readonly target: NodeName }) =>
    target === undefined || fencing.target === target;
  const pending = [...state.operations.values()].filter(hasTarget).map(createPendingElement);
  return element('fence_history', {}, [
    ...pending,
    ...state.history.filter(hasTarget).toReversed().map(createEventElement),
  ]);
}

export const createTargetsElement = (names: readonly string[]): XmlElement =>
  element(
    'targets',
    {},
    names.map(name => element('target', { name })),
  );

function listTargets(turn: Turn, event: ClientEvent<FencerRequest>, id: string): void {
  const { client, request } = event;
  const device = getDevices(turn.state).find(device => device.id === id);
  if (device === undefined || getHostCheck(device) === 'dynamic-list') {
    runDeviceAgent(turn, event, { id, action: 'list' });
    return;
  }
  const reply: ClientReply = { ok: true, output: createTargetsElement(getTargets(device)) };
  turn.effects.push({ kind: 'reply', client, request, reply });
}

/** Runs the device's agent once. The client gets the executor's result as the reply. */
function runDeviceAgent(
  turn: Turn,
  { client, request }: ClientEvent<FencerRequest>,
  { id, action }: { readonly id: string; readonly action: 'monitor' | 'list' },
): void {
  const device = getDevices(turn.state).find(device => device.id === id);
  if (device === undefined) {
    const reply = {
      ok: false,
      refusal: 'no-such-object',
      message: `device ${id} is not available on ${turn.env.node.name}`,
    } as const;
    turn.effects.push({ kind: 'reply', client, request, reply });
    return;
  }
  const { call, timeout } = queryDevice(turn, device, action);
  const requester = { kind: 'client', client, request } as const;
  const pendingRequest: PendingRequest = { requester, target: turn.env.node.name, timeout, delay: 0 };
  const pendingRequests = new Map(turn.state.pendingRequests).set(`query ${call}`, pendingRequest);
  updateState(turn, { pendingRequests });
}

/** The parameters are attributes of a child element `attributes`, or `nvpair` elements. */
function registerDevice(turn: Turn, device: XmlElement): ClientReply {
  const id = idOf(device);
  const agent = attribute(device, 'agent');
  if (id === undefined || agent === undefined) {
    return { ok: false, refusal: 'invalid', message: 'a fence device needs an id and an agent' };
  }
  const parameters: Record<string, string> = {};
  for (const child of device.children) {
    if (child.name === 'attributes')
      for (const [name, value] of attributePairs(child)) parameters[name] = value;
    for (const pair of childrenNamed(child, 'nvpair')) {
      parameters[attribute(pair, 'name') ?? ''] = attribute(pair, 'value') ?? '';
    }
  }
  const registered: { id: string; agent: string; parameters: Parameters } = { id, agent, parameters };
  updateState(turn, { registeredDevices: new Map(turn.state.registeredDevices).set(id, registered) });
  requestMetadata(turn);
  return { ok: true };
}

function removeLevel({ state }: Turn, level: XmlElement): readonly XmlElement[] {
  const formatKey = (element: XmlElement) =>
    ['target', 'target-pattern', 'target-attribute', 'target-value', 'index']
      .map(name => attribute(element, name))
      .join('\n');
  return state.registeredLevels.filter(registered => formatKey(registered) !== formatKey(level));
}
