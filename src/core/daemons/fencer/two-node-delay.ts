/**
 * With `two_node`, both nodes keep their quorum when they lose their connection, and fence each other at the same time. A device
 * completes a request whose sender has died, so both would be off. Unless the administrator has chosen the delays, the node with the
 * higher id waits, and the other one survives.
 */

import { type Duration, milliseconds, seconds } from '../../base/time.ts';
import { listClusterNodes } from '../../cib/cluster-nodes.ts';
import { readClusterOptions } from '../../cib/cluster-options.ts';
import { isConfiguredTarget, readHostCheck } from '../../model/fence-parameters.ts';
import { parseInterval } from '../../model/interval.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import { parseQuorumRules } from '../../model/quorum-rules.ts';
import { ruleTime } from '../host-clock.ts';
import { type DeviceDefinition, getDelayRange, readBaseDelay } from './device.ts';
import type { Turn } from './turn.ts';

export const TWO_NODE_DELAY = seconds(5);

/** Whether the device has a delay for the target. `pcmk_delay_base=0` counts: it declares that none is wanted. */
export function hasChosenDelay(device: DeviceDefinition, target: NodeName): boolean {
  const { parameters } = device;
  const lacksTarget = readHostCheck(parameters) === 'static-list' && !isConfiguredTarget(parameters, target);
  if (lacksTarget) return false;

  // Most agents have a parameter `delay` of their own.
  const hasAgentDelay = (parseInterval(parameters.delay ?? '') ?? 0) > 0;
  return (
    hasAgentDelay || readBaseDelay(device, target) !== undefined || getDelayRange(device, target).max > 0
  );
}

/** The time that this node waits before the first step of a fencing whose request has no delay. */
export function getTwoNodeDelay(turn: Turn, target: NodeName): Duration {
  return mayBeFencedMeanwhile(turn, target) && hasHigherId(turn, target) && !isRaceDecided(turn, target)
    ? TWO_NODE_DELAY
    : milliseconds(0);
}

/** A target that is still a member, as after a failed stop, does not fence this node. */
function mayBeFencedMeanwhile(turn: Turn, target: NodeName): boolean {
  const { configuredNodes, members } = turn.state;
  const isTarget = (name: NodeName) => isSameNodeName(name, target);
  return isTwoNodeCluster(turn) && configuredNodes.some(isTarget) && !members.some(isTarget);
}

/** The local bus reports no rules: it cannot split. */
function isTwoNodeCluster({ state, env }: Turn): boolean {
  const { quorumRules } = env.host;
  if (quorumRules === undefined || state.configuredNodes.length !== 2) return false;
  // The usual rules of two nodes have `two_node`, and no quorum device.
  if (quorumRules.text === undefined) return true;

  const rules = parseQuorumRules(quorumRules.text);
  return rules?.isTwoNode === true && rules.deviceVotes === 0;
}

function hasHigherId({ state, env }: Turn, target: NodeName): boolean {
  const peer = listClusterNodes(state.cib).find(({ name }) => isSameNodeName(name, target));
  return peer !== undefined && Number(env.node.id) > Number(peer.id);
}

/** The peer's delay counts, too, although this node may not use that device. A wait of this node could cancel the lead that it gives. */
function isRaceDecided({ state, env }: Turn, target: NodeName): boolean {
  if (readClusterOptions(state.cib, ruleTime(env)).duration('priority-fencing-delay') > 0) return true;

  const enabled = state.placement.configured.filter(({ isDisabled }) => isDisabled !== true);
  return [...enabled, ...state.registeredDevices.values()].some(
    device => hasChosenDelay(device, target) || hasChosenDelay(device, env.node.name),
  );
}
