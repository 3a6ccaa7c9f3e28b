/** Situations in which this node gives up its services at once, or has to leave the cluster. */

import { formatDuration } from '../../../base/duration-text.ts';
import { milliseconds, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { isTrue } from '../../../model/boolean.ts';
import { isSameNodeName, type NodeName } from '../../../model/names.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import { attribute, walk, type XmlElement } from '../../../xml/element.ts';
import { readWatchdogFencingTimeout, readWatchdogTargets } from '../../watchdog-fencing.ts';
import { log, sendToExecutor, type Turn } from '../turn.ts';
import { formatLocalKey } from './local-probes.ts';
import { findStartParameters } from './orders.ts';
import { startShutdown } from './shutdown.ts';

/** The configured timeouts of the stops are not known here. */
const STOP_TIMEOUT = seconds(120);

/**
 * Handles the report that this running node was fenced: other nodes may start its services already. This happens if a
 * fence device only cuts off the storage or the network, or if it reports a false success.
 */
export function handleOwnFencing(turn: Turn, origin: NodeName): void {
  log(turn, 'crit', `this node was fenced by ${origin} but is still running`);
  const reason = 'this node was fenced';
  if (turn.state.options.fencingReaction === 'panic') {
    turn.effects.push({ kind: 'panic', reason });
    return;
  }

  // The executor continues the stops after this `pacemakerd` has ended.
  stopServices(turn);
  updateState(turn, { stopped: true });
  turn.effects.push({ kind: 'exit', outcome: 'fatal', reason });
}

/** Stops all services in parallel: there is no time for orderings, and no DC that knows them. */
function stopServices(turn: Turn): void {
  const { history, nextCall } = turn.state.local;
  // The history is absent until the executor's first list was compared with the CIB. Until then no stop is sent.
  for (const [index, [resource, { agent, records }]] of [...(history ?? [])].entries()) {
    // A fence device is no service that another node could duplicate, and a stopped resource needs no stop.
    if (agent.class === 'stonith' || !mayBeActive([...records.values()])) continue;

    const { class: standard, ...name } = agent;
    const call = nextCall + index;
    sendToExecutor(turn, {
      kind: 'execute',
      action: {
        asker: 'controller',
        call,
        resource,
        agent: { standard, ...name },
        operation: 'stop',
        interval: milliseconds(0),
        timeout: STOP_TIMEOUT,
        parameters: findStartParameters(turn.state.local, resource) ?? {},
        userData: formatLocalKey('stop', call),
      },
    });
  }
}

/** With `no-quorum-policy=fence` and `sbd`, a node does not wait for others to fence it when it loses quorum. */
export function handleQuorumLoss(turn: Turn): void {
  const { fencesWithoutQuorum, fencingEnabled } = turn.state.options;
  if (!fencesWithoutQuorum || !fencingEnabled || turn.env.host.watchdogTimeout === undefined) return;
  turn.effects.push({ kind: 'panic', reason: 'this node has lost quorum (no-quorum-policy=fence)' });
}

/**
 * The other nodes rely on the watchdog of each node if `fencing-watchdog-timeout` is set. A node whose watchdog cannot
 * reset it within that time must not run services, unless a device with the agent `fence_watchdog` leaves it out. Without any
 * list of targets, in a cluster that does not use `sbd`, the problem is only logged.
 */
export function checkWatchdog(turn: Turn, cib: XmlElement): void {
  const { host, node } = turn.env;
  const timeout = readWatchdogFencingTimeout(cib, turn.env);
  // The timeout 0 turns fencing by watchdogs off. A host without `sbd` is never reset, so it counts as too slow.
  if (timeout === 0 || (host.watchdogTimeout ?? Number.POSITIVE_INFINITY) <= timeout) return;

  // Without a list of targets, the watchdog fences every node.
  const targets = readWatchdogTargets(cib, turn.env);
  const isListed = targets.some(name => isSameNodeName(name, node.name));
  if (targets.length > 0 && !isListed) return;

  const reason =
    host.watchdogTimeout === undefined
      ? 'sbd does not run on this node'
      : `it is shorter than the watchdog timeout of this node (${formatDuration(host.watchdogTimeout)})`;
  const problem = `fencing-watchdog-timeout is ${formatDuration(timeout)}, but ${reason}`;

  // The other nodes would start the services of this node while these still run. They rely on its watchdog if a device lists
  // the node, or if the cluster uses `sbd`.
  if (isListed || reliesOnWatchdogs(cib)) {
    log(turn, 'crit', `${problem}: leaving the cluster`);
    startShutdown(turn);
  } else {
    log(turn, 'err', `${problem}: no node can be fenced by its watchdog`);
  }
}

/** Whether the DC has found `sbd` on its host. Without it, a mistake in the options must not stop the whole cluster. */
const reliesOnWatchdogs = (cib: XmlElement): boolean =>
  [...walk(sectionOf(cib, 'crm_config') ?? cib)].some(
    element => attribute(element, 'name') === 'have-watchdog' && isTrue(attribute(element, 'value')),
  );
