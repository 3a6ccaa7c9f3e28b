/** Requests of clients and of the controller. */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { durationBetween } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { isUnrestricted } from '../../cib/access/permissions.ts';
import { canWriteSection } from '../../cib/access/write-access.ts';
import { hasInvalidPattern, isValidLevel, withoutLevel } from '../../cib/fencing-levels.ts';
import { sectionOf } from '../../cib/sections.ts';
import type { ClientReply, FencerRequest, FencingAction } from '../../messages/client.ts';
import { CONTROLLER_CLIENT } from '../../messages/fencer.ts';
import { isSameNodeName, type NodeName, nodeName, resolveNodeName } from '../../model/names.ts';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { DENIED, userOf } from '../client-access.ts';
import type { ClientEvent, FenceOrder } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import { startDeviceQuery } from './device-queries.ts';
import { handleDeviceRequest, registerDevice } from './device-requests.ts';
import { createEventElement, createPendingElement, MANUAL_CONFIRMATION } from './operation.ts';
import { startPowerTest } from './power-status.ts';
import { createDevicesElement } from './self-test.ts';
import type { PendingRequest } from './state.ts';
import { createNumber, getDefaultTimeout, multicast, type Turn } from './turn.ts';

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
  updateState(turn, { pendingRequests: withEntry(turn.state.pendingRequests, id, request) });
  multicast(turn, { kind: 'request', id, ...fencing, timeout: request.timeout });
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
  const { client, request } = event;
  const target = 'target' in event.body ? event.body.target : undefined;
  const body = { ...event.body, ...(target === undefined ? {} : { target: resolveTarget(turn, target) }) };
  const requester = { kind: 'client', client, request } as const;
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
      // Without a target, the reply lists all devices of this node. With one, it lists those that can switch it off.
      if (body.target === undefined) reply({ ok: true, output: createDevicesElement(turn) });
      else startDeviceQuery(turn, { target: body.target, action: 'off', timeout: body.timeout, requester });
      return;
    case 'query-device':
    case 'list-targets':
      handleDeviceRequest(turn, requester, body);
      return;
    case 'power-status':
      startPowerTest(turn, requester, body);
      return;
    case 'register-device':
      reply(registerDevice(turn, body.device));
      return;
    case 'remove-device':
      updateState(turn, { registeredDevices: withoutEntry(turn.state.registeredDevices, body.device) });
      reply({ ok: true });
      return;
    case 'register-level':
      reply(registerLevel(turn, body.level));
      return;
    case 'remove-level':
      updateState(turn, { registeredLevels: withoutLevel(turn.state.registeredLevels, body.level) });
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

/** Further devices for the same target and index are added to the level. */
function registerLevel(turn: Turn, level: XmlElement): ClientReply {
  if (!isValidLevel(level))
    return {
      ok: false,
      refusal: 'invalid',
      message: 'a fencing level needs a target, devices, and an index from 1 to 9',
    };
  if (hasInvalidPattern(level))
    return { ok: false, refusal: 'invalid', message: 'the pattern of the target is not valid, or too long' };
  updateState(turn, { registeredLevels: [...turn.state.registeredLevels, level] });
  return { ok: true };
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
      timeout: timeout || getDefaultTimeout(turn),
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

  // `completedAt` is from the clock of the peer that has sent the result, which can be ahead of this one.
  return state.history.some(
    entry =>
      entry.ok &&
      isSameNodeName(entry.target, target) &&
      entry.action === action &&
      Math.abs(durationBetween(entry.completedAt, hostNow(env))) <= tolerance,
  );
}

/** An administrator states that the target is off. That is a successful result without any run. */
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
    target === undefined || isSameNodeName(fencing.target, target);
  const pending = [...state.operations.values()].filter(hasTarget).map(createPendingElement);
  return element('fence_history', {}, [
    ...pending,
    ...state.history.filter(hasTarget).toReversed().map(createEventElement),
  ]);
}

/** Returns the spelling that the cluster has for the name. The other daemons compare names exactly. */
function resolveTarget({ state: { members, cib } }: Turn, name: NodeName): NodeName {
  const entries = (['nodes', 'status'] as const).flatMap(
    section => (cib && sectionOf(cib, section)?.children) ?? [],
  );
  const names = entries.flatMap(entry => attribute(entry, 'uname') ?? []).map(nodeName);
  return resolveNodeName([...members, ...names], name);
}
