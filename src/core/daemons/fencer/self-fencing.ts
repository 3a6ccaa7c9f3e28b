/**
 * Fencing by watchdog: the last resort after all devices, or a step of a level that names it. If the target still runs `pacemakerd`, that
 * resets its host at once. Else its watchdog does. Invariants:
 *
 * 1. The target counts as fenced only if its `pacemakerd`, or the connection of a remote node, is away at the end of `fencing-watchdog-timeout`.
 * 2. If it returns before that time, the fencing fails: perhaps `sbd` found the node healthy again and has not reset it.
 * 3. The coordinator has quorum all that time. Only then has an absent target lost its quorum, which makes `sbd` reset it.
 */

import { addDuration, milliseconds } from '../../base/time.ts';
import { readRemoteStates } from '../../cib/remote-states.ts';
import type { FenceRun } from '../../messages/fencer.ts';
import { WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import { readWatchdogFencingTimeout, readWatchdogTargets } from '../watchdog-fencing.ts';
import type { CoordinatedFencing, FencingOperation, SelfFencing } from './state.ts';
import { log, multicast, type Turn } from './turn.ts';

/** Returns `undefined` if no watchdog can fence the target. */
export function startSelfFencing(
  turn: Turn,
  { runCount }: CoordinatedFencing,
  { id, target, action, client }: FencingOperation,
): SelfFencing | undefined {
  const { cib } = turn.state;
  if (action === 'on' || cib === undefined) return undefined;

  const { now } = turn.env;
  // The timeout is 0 if the cluster does not rely on watchdogs.
  const timeout = readWatchdogFencingTimeout(cib, turn.env);
  if (timeout === 0 || !hasWatchdog(turn, cib, target)) return undefined;

  // The target may be in the partition with quorum. There `sbd` feeds the watchdog, and the services continue.
  if (!turn.state.quorate) {
    log(turn, 'warning', `the watchdog of ${target} cannot fence it for a partition without quorum`);
    return undefined;
  }

  // If the target still receives this run, it resets its host at once. It is never a last step: no peer could report its result.
  log(turn, 'notice', `waiting ${timeout / 1000} s for ${target} to be reset by its watchdog`);
  const run = runCount + 1;
  const device = WATCHDOG_DEVICE;
  multicast(turn, {
    kind: 'run',
    id,
    run,
    peer: target,
    device,
    target,
    action,
    timeout,
    maxWait: milliseconds(0),
    delay: 0,
    requestedAction: action,
    client,
    last: false,
  });
  return { until: addDuration(now, timeout), isTargetPeer: isPresent(turn, target) };
}

/** Whether the node runs `pacemakerd`, or is a remote node with a connection. */
export const isPresent = ({ state: { peers, cib } }: Turn, node: NodeName): boolean =>
  peers.includes(node) || readRemoteStates(cib).get(node)?.isConnected === true;

/** Without a list of the nodes that have a watchdog, all run `sbd` if this one does. */
function hasWatchdog({ env }: Turn, cib: XmlElement, target: NodeName): boolean {
  const targets = readWatchdogTargets(cib, env);
  return targets.length === 0
    ? env.host.watchdogTimeout !== undefined
    : targets.some(name => isSameNodeName(name, target));
}

/** Resets the target's own host without waiting for the watchdog. */
export function resetHost(turn: Turn, { id }: FenceRun): void {
  const origin = turn.state.operations.get(id)?.origin ?? 'the cluster';
  turn.effects.push({ kind: 'panic', reason: `${origin} requested the fencing of this node` });
}
