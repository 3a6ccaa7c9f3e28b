/** Requests of clients that register, test or list single devices. */

import { withEntry } from '../../base/map-edits.ts';
import type { Duration } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { ClientReply } from '../../messages/client.ts';
import { readConfiguredTargets, readHostMap, WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import {
  attribute,
  attributePairs,
  childrenNamed,
  element,
  idOf,
  type XmlElement,
} from '../../xml/element.ts';
import { readWatchdogFencingTimeout, readWatchdogTargets } from '../watchdog-fencing.ts';
import { addAgentCall, type EndedCall } from './agent-calls.ts';
import { type Device, getHostCheck, getTimeout } from './device.ts';
import { requestMetadata } from './placement.ts';
import { recordDeviceResult } from './self-test.ts';
import type { ClientRequester } from './state.ts';
import { parseTargetList } from './target-list.ts';
import { findDevice, getDefaultTimeout, type Turn } from './turn.ts';

interface DeviceRequest {
  readonly operation: 'query-device' | 'list-targets';
  readonly device: string;
  readonly timeout?: Duration;
}

export function handleDeviceRequest(turn: Turn, requester: ClientRequester, request: DeviceRequest): void {
  const device = findDevice(turn.state, request.device);
  const timeout = request.timeout || getDefaultTimeout(turn);
  if (device === undefined) {
    sendReply(turn, requester, answerWithoutDevice(turn, request));
  } else if (request.operation === 'query-device') {
    const purpose = { kind: 'query-device', requester, timeout } as const;
    addAgentCall(turn, {
      purpose,
      device: device.id,
      action: 'monitor',
      timeout: getTimeout(device, 'monitor') ?? timeout,
    });
  } else if (getHostCheck(device) === 'static-list') {
    // The device fences only the nodes in `pcmk_host_list` and `pcmk_host_map`, even if its agent would list others.
    sendReply(turn, requester, createTargetsReply(readConfiguredTargets(device.parameters)));
  } else {
    const purpose = { kind: 'list-targets', requester } as const;
    addAgentCall(turn, {
      purpose,
      device: device.id,
      action: 'list',
      timeout: getTimeout(device, 'list') ?? timeout,
    });
  }
}

/** The watchdogs have no agent that could run. */
function answerWithoutDevice(
  { state: { cib }, env }: Turn,
  { operation, device }: DeviceRequest,
): ClientReply {
  if (cib !== undefined && device === WATCHDOG_DEVICE && readWatchdogFencingTimeout(cib, env) > 0)
    return operation === 'query-device' ? { ok: true } : createTargetsReply(readWatchdogTargets(cib, env));
  return {
    ok: false,
    refusal: 'no-such-object',
    message: `device ${device} is not available on ${env.node.name}`,
  };
}

export function finishDeviceRequest(turn: Turn, { call, outcome, output }: EndedCall): void {
  const { purpose } = call;
  if (purpose.kind !== 'query-device' && purpose.kind !== 'list-targets') return;
  // The device is missing if it was removed during the call.
  const device = findDevice(turn.state, call.device);
  const hasTestFailed = purpose.kind === 'query-device' && !outcome.ok;

  // As in Pacemaker, `list` is the second test, because some agents have no action `monitor`.
  if (hasTestFailed && call.action === 'monitor' && device !== undefined) {
    addAgentCall(turn, {
      purpose: { ...purpose, failure: outcome },
      device: device.id,
      action: 'list',
      timeout: getTimeout(device, 'list') ?? purpose.timeout,
    });
    return;
  }

  // If both tests have failed, the client gets the error of `monitor`.
  const result = hasTestFailed ? (purpose.failure ?? outcome) : outcome;
  recordDeviceResult(turn, call.device, result);

  const hasTargets = outcome.ok && purpose.kind === 'list-targets' && device !== undefined;
  const reply = hasTargets ? createTargetsReply(convertToNodeNames(device, output)) : result;
  sendReply(turn, purpose.requester, reply);
}

function convertToNodeNames({ parameters }: Device, output: string): readonly string[] {
  const byPort = new Map([...readHostMap(parameters)].map(([node, port]) => [port.toLowerCase(), node]));
  return parseTargetList(output).names.map(name => byPort.get(name.toLowerCase()) ?? name);
}

function createTargetsReply(names: readonly string[]): ClientReply {
  const targets = names.map(name => element('target', { name }));
  return { ok: true, output: element('targets', {}, targets) };
}

function sendReply({ effects }: Turn, { client, request }: ClientRequester, reply: ClientReply): void {
  effects.push({ kind: 'reply', client, request, reply });
}

/**
 * Adds a device from `stonith_admin --register`. Only this node has it, until `pacemakerd` ends, and it replaces a configured one with its
 * id.
 */
export function registerDevice(turn: Turn, device: XmlElement): ClientReply {
  const id = idOf(device);
  const agent = attribute(device, 'agent');
  if (id === undefined || agent === undefined) {
    return { ok: false, refusal: 'invalid', message: 'a fence device needs an id and an agent' };
  }

  // `stonith_admin` sends the parameters as a child `attributes`. A child with `nvpair` elements is their form in the CIB.
  const parameters: Record<string, string> = {};
  for (const child of device.children) {
    if (child.name === 'attributes')
      for (const [name, value] of attributePairs(child)) parameters[name] = value;
    for (const pair of childrenNamed(child, 'nvpair')) {
      parameters[attribute(pair, 'name') ?? ''] = attribute(pair, 'value') ?? '';
    }
  }

  updateState(turn, {
    registeredDevices: withEntry(turn.state.registeredDevices, id, { id, agent, parameters }),
  });
  // Without the metadata of its agent, the device would be used with defaults for its actions and for the parameter of the target.
  requestMetadata(turn, 'all');
  return { ok: true };
}
