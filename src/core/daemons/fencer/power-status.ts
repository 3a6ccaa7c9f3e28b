/**
 * Tests whether a device knows the machine of a node: its agent gets `status` with the arguments of a real fencing. `monitor` only shows
 * that the device answers. Invariants:
 *
 * 1. The test runs no action that switches a node.
 * 2. A fencing has priority, because a device can allow only one login. While one is pending, no test starts, and a running one is
 *    interrupted. Its result does not count: the fencing may have switched the node off.
 */

import { addDuration, seconds } from '../../base/time.ts';
import { readAgentAction } from '../../model/fence-parameters.ts';
import type { NodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import { abandonCall, addAgentCall, type EndedCall, NODE_IS_OFF } from './agent-calls.ts';
import { canFence, type Device, getTimeout, isGluePlugin } from './device.ts';
import type { ClientRequester } from './state.ts';
import { findDevice, type Turn } from './turn.ts';

/** Unless the device has `pcmk_status_timeout`. */
const TIMEOUT = seconds(30);

const PENDING_FENCING = 'a fencing is pending';

/** The actions of the agents' library that switch a node, or do not look at it. */
const OTHER_ACTIONS =
  /^(?:on|off|reboot|enable|disable|diag|monitor|list|list-status|meta-?data|validate-all)$/i;

/** Why the result of `status` would show nothing about the target. */
function findObstacle(device: Device): string | undefined {
  const { parameters, metadata } = device;
  const action = readAgentAction(parameters, 'status');
  const switchesNode = (['on', 'off', 'reboot'] as const).some(
    name => readAgentAction(parameters, name) === action,
  );
  if (switchesNode || OTHER_ACTIONS.test(action.trim())) return `pcmk_status_action is ${action}`;

  if (isGluePlugin(device)) return 'a plugin of cluster-glue has no status of a node';
  if (action !== 'status') return undefined;
  if (metadata === undefined) return 'the agent has no metadata';
  return metadata.actions.includes('status') ? undefined : 'the agent has no action "status"';
}

interface PowerRequest {
  readonly device: string;
  readonly target: NodeName;
}

export function startPowerTest(turn: Turn, requester: ClientRequester, request: PowerRequest): void {
  const { device: id, target } = request;
  const { now, node } = turn.env;
  const device = findDevice(turn.state, id);
  // `canFence` can also return `unknown`, if only the agent has the answer. Such a device is tested.
  if (device === undefined || canFence(device, target, now) === false) {
    sendState(turn, requester, 'untested', `${node.name} cannot fence ${target} with the device ${id}`);
    return;
  }

  const obstacle = turn.state.operations.size > 0 ? PENDING_FENCING : findObstacle(device);
  if (obstacle !== undefined) {
    sendState(turn, requester, 'untested', obstacle);
    return;
  }

  const timeout = getTimeout(device, 'status') ?? TIMEOUT;
  const purpose = { kind: 'power-test', requester } as const;
  addAgentCall(turn, {
    purpose,
    device: id,
    action: 'status',
    target,
    timeout,
    startBy: addDuration(now, timeout),
  });
}

export function interruptPowerTests(turn: Turn): void {
  if (turn.state.operations.size === 0) return;
  for (const call of turn.state.agentCalls) if (call.purpose.kind === 'power-test') abandonCall(turn, call);
}

export function finishPowerTest(turn: Turn, requester: ClientRequester, ended: EndedCall): void {
  const { call, outcome, exitStatus } = ended;
  if (call.isAbandoned) sendState(turn, requester, 'untested', PENDING_FENCING);
  else if (outcome.ok) sendState(turn, requester, exitStatus === NODE_IS_OFF ? 'off' : 'on');
  // Without an attempt, the agent has not run: the device was busy or removed, or the executor was not connected.
  else sendState(turn, requester, call.tries === 0 ? 'untested' : 'failed', outcome.message);
}

function sendState(
  { effects }: Turn,
  { client, request }: ClientRequester,
  state: 'on' | 'off' | 'failed' | 'untested',
  reason?: string,
): void {
  effects.push({
    kind: 'reply',
    client,
    request,
    reply: { ok: true, output: element('power', { state, reason }) },
  });
}
