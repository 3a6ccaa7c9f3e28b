import { OCF } from '../../model/operation-status.ts';
import { compareRoles } from '../../model/role.ts';
import { findConnectedNode, mayRunServices } from '../../status/connection-state.ts';
import type { Action } from '../model/action.ts';
import { findActions } from '../model/action-index.ts';
import { is, requireAction, setExpectedStatus } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import { isGuestNode, type Node } from '../model/node.ts';
import { addOrdering, orderTasks } from '../model/ordering.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource, getXmlId } from '../model/tree.ts';
import { fenceNode } from './fencing.ts';
import { isFailedRemote } from './remote.ts';
import { ensureTask } from './resource-actions.ts';
import { orderAfterUnfencing } from './unfencing.ts';

/** Schedules probes on all nodes on which the state of a resource is unknown. */
export function scheduleProbes(cluster: Cluster): void {
  for (const node of cluster.nodes) {
    if (!node.online) {
      if (isFailedRemote(node)) fenceNode(cluster, node, { reason: 'the connection is unrecoverable' });
    } else if (!node.unclean && node.status.probesAllowed) {
      createProbes(cluster.resources, node);
    }
  }
}

/** Creates probes for several resources on a node. Returns whether any was created. */
export function createProbes(resources: readonly Resource[], node: Node): boolean {
  let isAnyCreated = false;
  for (const resource of resources)
    isAnyCreated = resource.methods.createProbe(resource, node) || isAnyCreated;
  return isAnyCreated;
}

/** Creates the probes of a primitive or of all members of a group on a node. Returns whether any was created. */
export function createProbe(resource: Resource, node: Node): boolean {
  const { cluster, flags } = resource;
  if (!cluster.status.options.probes || !canHost(resource, node)) return false;
  if (resource.children.length > 0) return createProbes(resource.children, node);
  if (resource.launcher !== undefined && !flags.remoteConnection) return false;
  if (flags.removed || resource.status.knownOn.has(node.status)) return false;
  const top = getTopResource(resource);
  const allowed = resource.allowedNodes.peek(node);
  const exclusive = flags.exclusiveDiscovery || top.flags.exclusiveDiscovery;
  if (exclusive && allowed?.discovery !== 'exclusive') return false;
  if ((allowed ?? node.defaultCandidate).discovery === 'never') return false;
  if (isGuestNode(node) && !canProbeOnGuest(resource, node)) return false;
  scheduleProbe(resource, node);
  return true;
}

/** Whether a resource can ever be active on a node. */
function canHost(resource: Resource, node: Node): boolean {
  if (node.status.kind === 'cluster') return true;
  if (resource.flags.fenceDevice || resource.flags.remoteConnection) return false;
  return !isGuestNode(node) || !resource.launched.some(resource => resource.flags.remoteConnection);
}

/**
 * Whether a resource can be probed on a guest node: the host resource of the guest must stay active. Otherwise orders
 * the start of the resource after the probe or the stop of the host resource.
 */
function canProbeOnGuest(resource: Resource, node: Node): boolean {
  const launcher = node.connection?.launcher;
  if (launcher === undefined) return true;
  const top = getTopResource(resource);
  if (launcher.role === 'Stopped') {
    const host = launcher.assignedNode;
    if (host !== undefined && !launcher.status.knownOn.has(host.status))
      orderTasks(launcher, 'monitor', top, 'start', ORDER.ordered, 'guest-first');
    return false;
  }
  const isMoving =
    compareRoles(launcher.role, 'Stopped') > 0 &&
    launcher.assignedNode !== undefined &&
    !launcher.activeOn.includes(launcher.assignedNode);
  const isStopping = launcher.flags.failed || launcher.nextRole === 'Stopped' || isMoving;
  if (!node.remoteReset && !node.unclean && !isStopping) return true;
  orderTasks(launcher, 'stop', top, 'start', ORDER.ordered, 'guest-first');
  return false;
}

function scheduleProbe(resource: Resource, node: Node): void {
  const { cluster } = resource;
  const probe = ensureTask(resource, 'monitor', node, 'state-unknown');
  requireAction(probe, 'state-unknown');
  orderAfterUnfencing(resource, node, probe, ORDER.ordered);
  if (!resource.activeOn.includes(node)) setExpectedStatus(probe, OCF.notRunning);
  else if (resource.role === 'Promoted') setExpectedStatus(probe, OCF.runningPromoted);
  const top = getTopResource(resource);
  const started = top.kind === 'clone' ? top : resource;
  // Only the recorded holder can have the connection of a node that is up, so no other probe has to prove that.
  const isUnproven =
    started.activeOn.length === 0 && findConnectedNode(cluster.status, resource.status) === undefined;
  const isBlocking = isUnproven && !is(probe, ACTION.runnable);
  const flags = ORDER.ordered | (isBlocking ? ORDER.unrunnableFirstBlocks : 0);
  addOrdering(cluster, probe, { resource: started, task: 'start' }, flags, 'probe-before-change');
  for (const reload of findActions(started, 'reload-agent'))
    addOrdering(cluster, probe, reload, ORDER.ordered, 'probe-before-change');
  if (mayRunServices(cluster.status, node.status) && !node.status.online)
    requireProbe(probe, resource, started);
}

/**
 * The resource may be active on a remote node that has lost its connection. If the connection cannot start yet, the graph
 * lacks the probe, and no further copy may start or be promoted. `part` is the resource itself or a part of its clone.
 */
function requireProbe(probe: Action, probed: Resource, part: Resource): void {
  for (const child of part.children) requireProbe(probe, probed, child);
  if (part.kind !== 'primitive' || getXmlId(part) !== getXmlId(probed)) return;
  // With the flag `ordered`, this would count as a repetition of the usual ordering.
  const flags = ORDER.unrunnableFirstBlocks;
  const order = (task: 'start' | 'promote') =>
    addOrdering(part.cluster, probe, { resource: part, task }, flags, 'probe-before-change');
  if (part.activeOn.length === 0) order('start');
  if (getTopResource(part).flags.promotable && part.role !== 'Promoted') order('promote');
}
