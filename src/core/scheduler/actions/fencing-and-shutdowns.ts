import { isTrue } from '../../model/boolean.ts';
import { followsRule } from '../../status/own-rules.ts';
import type { Action } from '../model/action.ts';
import { findActions, findNewestAction } from '../model/action-index.ts';
import { is, isRecurring, requireAction, setFlag } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import { hasHolder } from '../model/handover.ts';
import { isGuestNode, type Node } from '../model/node.ts';
import { addOrdering } from '../model/ordering.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource, isAnonymousClone } from '../model/tree.ts';
import { ensureClusterAction } from './cluster-actions.ts';
import { canFence, ensureFencing } from './fencing.ts';
import { notifyAfterFencing } from './notifications.ts';

/** Orders starts after the fencing of a node, and replaces the stops on that node by the fencing. */
function orderActionsAroundFencing(cluster: Cluster, fencing: Action): void {
  for (const resource of cluster.resources) orderResourceAroundFencing(resource, fencing);
}

function orderResourceAroundFencing(resource: Resource, fencing: Action): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) orderResourceAroundFencing(child, fencing);
  } else if (resource.flags.managed) {
    orderStarts(resource, fencing);
    orderStops(resource, fencing);
  }
}

const isProbedOn = (resource: Resource, node: Node): boolean =>
  resource.status.knownOn.has(node.status) ||
  (resource.kind === 'primitive' &&
    isAnonymousClone(resource.parent) &&
    resource.parent?.status.knownOn.has(node.status) === true);

function orderStarts(resource: Resource, fencing: Action): void {
  const target = fencing.node;
  if (target === undefined) return;
  // The fencing of a guest waits for the stop of its container, which needs this connection.
  if (target.connection?.launcher?.activeOn.some(host => host.connection === resource)) return;
  for (let i = resource.actions.length - 1; i >= 0; i -= 1) {
    const action = resource.actions[i] as Action;
    if (action.requires === 'fencing') {
      relate(fencing, action, ORDER.ordered, 'fencing-first');
    } else if (action.requires === 'quorum' && action.task === 'start') {
      if (!resource.allowedNodes.has(target) || isProbedOn(resource, target)) continue;
      const blocking = continuesBesideGuest(resource, action, target)
        ? ORDER.none
        : ORDER.unrunnableFirstBlocks;
      relate(fencing, action, ORDER.ordered | blocking, 'fencing-first');
    }
  }
}

/**
 * The fencing of a guest cannot run while its machine has to be probed on a node that is joining. A blocked start would then
 * stop a running resource, and a connection with all services of its node. Neither a connection nor a fence device runs on a guest.
 */
function continuesBesideGuest({ flags, cluster }: Resource, start: Action, target: Node): boolean {
  const isHarmless = is(start, ACTION.optional) || flags.remoteConnection || flags.fenceDevice;
  return isHarmless && isGuestNode(target) && followsRule(cluster.status, 'continues-beside-guest');
}

function orderStops(resource: Resource, fencing: Action): void {
  const target = fencing.node;
  if (target === undefined) return;
  // A holder that is still online would record the next connection as a failure of its own, and the remote node would be fenced.
  const isImplied =
    resource.flags.needsFencing || isGuestNode(target) || (target.online && hasHolder(resource));
  const stops = findActions(resource, 'stop', target);
  const parentStop =
    isImplied && stops.length > 0 ? findNewestAction(getTopResource(resource), 'stop') : undefined;
  for (const stop of stops) {
    setFlag(stop, ACTION.pseudo | ACTION.runnable);
    if (isImplied) {
      if (!resource.flags.bundled) relate(fencing, stop, ORDER.guestAllowed, 'fencing-is-stop');
      relate(fencing, parentStop, ORDER.guestAllowed, 'fencing-is-stop');
    }
    if (resource.flags.notify) notifyAfterFencing(resource, stop, fencing);
  }
  for (const demote of findActions(resource, 'demote', target)) {
    const isFailed = demote.node?.online !== true || demote.node.unclean || resource.flags.failed;
    if (!isFailed) continue;
    setFlag(demote, ACTION.pseudo | ACTION.runnable);
    if (!resource.flags.bundled && isImplied) {
      relate(fencing, demote, ORDER.guestAllowed | ORDER.ordered, 'fencing-is-stop');
    }
  }
}

interface Departures {
  readonly fencings: Action[];
  readonly shutdowns: Action[];
  /** The fencing or shutdown of the DC. */
  ofDc: Action | undefined;
}

/** Schedules the fencing of unclean nodes and the requested shutdowns. The DC is fenced or shut down last. */
export function scheduleFencingAndShutdowns(cluster: Cluster): void {
  const managed = cluster.resources.some(hasManagedResource);
  const departures: Departures = { fencings: [], shutdowns: [], ofDc: undefined };
  for (const node of cluster.nodes) {
    if (!isGuestNode(node)) scheduleDeparture(cluster, node, { managed, departures });
    else if (node.remoteReset && managed && canFence(cluster, node)) scheduleGuestFencing(cluster, node);
  }
  const { fencings, shutdowns, ofDc } = departures;
  if (ofDc === undefined) return;
  if (ofDc.task === 'do_shutdown')
    for (const shutdown of shutdowns) relate(shutdown, ofDc, ORDER.ordered, 'dc-last');
  if (!cluster.status.options.concurrentFencing) {
    relate(fencings[0], ofDc, ORDER.ordered, 'one-fencing-at-a-time');
  } else for (const fencing of fencings) relate(fencing, ofDc, ORDER.ordered, 'dc-last');
}

function scheduleDeparture(
  cluster: Cluster,
  node: Node,
  { managed, departures }: { readonly managed: boolean; readonly departures: Departures },
): void {
  if (managed && node.unclean && canFence(cluster, node)) {
    const fencing = ensureFencing(cluster, node, { optional: false, reason: 'node is unclean' });
    orderActionsAroundFencing(cluster, fencing);
    if (node === cluster.dc) departures.ofDc = fencing;
    else addFencing(cluster, departures.fencings, fencing);
    return;
  }
  if (node.status.kind === 'cluster' && node.online && node.shutdown) {
    const shutdown = scheduleShutdown(cluster, node);
    if (node === cluster.dc) departures.ofDc = shutdown;
    else departures.shutdowns.unshift(shutdown);
  }
  if (node.unclean) cluster.problems.push(`warning: Node ${node.name} is unclean but cannot be fenced`);
}

function addFencing(cluster: Cluster, fencings: Action[], fencing: Action): void {
  if (!cluster.status.options.concurrentFencing) {
    relate(fencings[0], fencing, ORDER.ordered, 'one-fencing-at-a-time');
  }
  fencings.unshift(fencing);
}

const hasManagedResource = (resource: Resource): boolean =>
  resource.flags.managed || resource.children.some(hasManagedResource);

function scheduleShutdown(cluster: Cluster, node: Node): Action {
  const key = `do_shutdown-${node.name}`;
  const spec = { task: 'do_shutdown', key, node, optional: false, demand: 'shutdown' } as const;
  const action = ensureClusterAction(cluster, spec);
  for (let i = cluster.actions.length - 1; i >= 0; i -= 1) {
    const stop = cluster.actions[i] as Action;
    const { resource } = stop;
    if (resource === undefined || stop.node !== node || stop.task !== 'stop') continue;
    if (resource.flags.maintenance || node.maintenance) continue;
    if (!resource.flags.managed && !resource.flags.blocked) continue;
    requireAction(stop, { action, origin: 'stop-before-shutdown' });
    addOrdering(cluster, stop, action, ORDER.ordered | ORDER.unrunnableFirstBlocks, 'stop-before-shutdown');
  }
  action.meta.set('op_no_wait', 'true');
  return action;
}

/**
 * Schedules the fencing of a guest node as a pseudo-action between the stop and the start of its host resource. The
 * restart of the host resource is the real fencing.
 */
function scheduleGuestFencing(cluster: Cluster, node: Node): void {
  const launcher = node.connection?.launcher;
  const { stops, probes } = launcher === undefined ? { stops: [], probes: [] } : listProofsOfEnd(launcher);
  const isRestart = launcher !== undefined && findNewestAction(launcher, 'start') !== undefined;
  const fencing = ensureFencing(cluster, node, {
    action: isRestart ? 'reboot' : 'off',
    optional: false,
    reason: 'guest is unclean',
  });
  setFlag(fencing, ACTION.pseudo | ACTION.runnable);
  const flags = ORDER.unrunnableFirstBlocks | ORDER.firstImpliesThen;
  for (const stop of stops) {
    const lostHost = is(stop, ACTION.pseudo) ? stop.node : undefined;
    const end = lostHost === undefined ? stop : ensureFencing(cluster, lostHost, { optional: false });
    relate(end, fencing, flags, 'container-first');
  }
  if (stops.length === 0 && node.connection !== undefined)
    relate(findNewestAction(node.connection, 'stop'), fencing, ORDER.ordered, 'connection-last');
  for (const probe of probes)
    relate(probe, fencing, ORDER.ordered | ORDER.unrunnableFirstBlocks, 'probe-before-change');
  orderActionsAroundFencing(cluster, fencing);
}

/** The actions after which the host resource of a guest has ended. Pacemaker waits for one stop only. */
function listProofsOfEnd(launcher: Resource): Readonly<Record<'stops' | 'probes', readonly Action[]>> {
  const newest = findNewestAction(launcher, 'stop');
  if (!followsRule(launcher.cluster.status, 'guest-ends-everywhere'))
    return { stops: newest === undefined ? [] : [newest], probes: [] };
  // After an incomplete migration, it can be active on either node.
  const isStop = (action: Action): boolean =>
    action === newest || (action.task === 'stop' && action.node !== undefined);
  const stops = newest === undefined ? [] : launcher.actions.filter(isStop);
  // Only the probes prove that it has ended without a stop, and that it has not migrated before its stop.
  const needsProbes = stops.length === 0 || isTrue(launcher.meta.get('allow-migrate'));
  const isProbe = (action: Action): boolean =>
    action.task === 'monitor' && !isRecurring(action) && action.node?.status.kind === 'cluster';
  return { stops, probes: needsProbes ? launcher.actions.filter(isProbe) : [] };
}
