/** This node reports its load to the DC: when it joins, and when the load or a limit has changed. */

import { memoize } from '../../../base/memoize.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { findNotesElement, isRetriedAt, RETRIES } from '../../../cib/healing-notes.ts';
import { computeLoadLevel, getNodeLimit, type LoadLevel, UNKNOWN_LOAD } from '../../../cluster/load.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { parseTransitionKey } from '../../../operation-history/transition-key.ts';
import { hasLongDelay } from '../long-delay.ts';
import type { ControllerState } from '../state.ts';
import { isJoinAccepted, log, send, type Turn, updateLocal } from '../turn.ts';

const CHECK_INTERVAL = seconds(30);
/** The default limit for each processor, if neither the cluster nor the host has a limit. */
const ACTIONS_PER_PROCESSOR = 2;

/**
 * The DC has the first report before the node has joined, so that it never starts too many actions. The load is measured
 * later: it is always high while a host is starting, when the cluster should start its services without delay.
 */
export function reportLoad(turn: Turn): void {
  const { dc, local, options } = turn.state;
  const last = local.lastLoadCheck;

  // The report belongs to a join. The next DC needs one, even if the load is the same.
  if (dc === undefined || !isJoinAccepted(turn.state)) {
    if (last?.isReported) updateLocal(turn, { lastLoadCheck: { ...last, isReported: false } });
    return;
  }

  const { host, now } = turn.env;
  const isDue = last !== undefined && last.nextAt <= now;
  const level = isDue ? measureLevel(turn, last.level) : (last?.level ?? 'normal');
  // `PCMK_node_action_limit` of the host wins over the cluster option. A limit of 0 selects the default.
  const configuredLimit = host.actionLimit ?? options.nodeActionLimit;
  const actionLimit = configuredLimit || host.processors * ACTIONS_PER_PROCESSOR;
  const nextAt = last === undefined || isDue ? addDuration(now, CHECK_INTERVAL) : last.nextAt;

  const isNew = !last?.isReported || last.level !== level || last.actionLimit !== actionLimit;
  if (isNew || isDue) updateLocal(turn, { lastLoadCheck: { isReported: true, nextAt, level, actionLimit } });
  if (isNew) send(turn, dc, { kind: 'throttle', level, actionLimit });
}

/** How many further operations this node may start now, beginning with this order. The operations on its remote nodes count. */
export function countFreeSlots(state: ControllerState, order: ResourceOrder): number {
  const { local, servedNodes } = state;
  let running = listTransitions(isRetry(state, order) ? local.running : omitRetries(state, order.node.name));
  for (const node of servedNodes.values()) running = running.concat(listTransitions(node.local.running));

  // The limit leaves room beside the long actions of earlier transitions.
  const transition = nameTransitionOf(order);
  const carried = running.filter(name => name !== transition);
  return getNodeLimit(local.lastLoadCheck ?? UNKNOWN_LOAD, carried.length) - running.length;
}

export const isRetry = ({ cib }: ControllerState, { resource, node }: ResourceOrder): boolean =>
  isRetriedAt(cib, { resource: resource.id, node: node.name });

/** A retry often hangs until its timeout. It takes no slot from other work. */
function omitRetries(
  { cib, local: { running } }: ControllerState,
  node: string,
): ControllerState['local']['running'] {
  if (findNotesElement(cib, RETRIES) === undefined) return running;
  return new Map([...running].filter(([, { resource }]) => !isRetriedAt(cib, { resource, node })));
}

/** One entry for each action that takes a slot. Each step counts them for each of up to 250 waiting orders. */
const listTransitions = memoize((running: ControllerState['local']['running']): readonly string[] =>
  [...running.values()]
    .filter(action => !hasLongDelay(action))
    .map(({ userData = '' }) => nameTransition(userData)),
);

const nameTransitionOf = memoize(({ transitionKey }: ResourceOrder) => nameTransition(transitionKey));

function nameTransition(transitionKey: string): string {
  const key = parseTransitionKey(transitionKey);
  return `${key?.transition} ${key?.run}`;
}

function measureLevel(turn: Turn, lastLevel: LoadLevel): LoadLevel {
  const { processors, measureLoad } = turn.env.host;
  const load = measureLoad();
  const level = computeLoadLevel(load, { processors, threshold: turn.state.options.loadThreshold });
  if (level !== lastLevel) {
    const text = `the load of this node is ${level}: load average ${load.loadAverage.toFixed(1)}, ${processors} processors, pacemakerd busy ${Math.round(load.daemonLoad * 100)} %`;
    log(turn, level === 'high' || level === 'extreme' ? 'notice' : 'info', text);
  }
  return level;
}
