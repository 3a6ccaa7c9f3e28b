import { memoize } from '../../base/memoize.ts';
import { isRetriedAt } from '../../cib/healing-notes.ts';
import { compareRoles } from '../../model/role.ts';
import { INFINITY } from '../../model/score.ts';
import type { ResourceStatus } from '../../status/cluster-status.ts';
import { getPlaceId } from '../../status/healing-settings.ts';
import { ensurePseudoAction } from '../actions/cluster-actions.ts';
import { orderRestartAroundUnfencing } from '../actions/unfencing.ts';
import { addNeeds, hasCapacity } from '../assign/capacity.ts';
import { banCandidate } from '../assign/node-scores.ts';
import { addColocation } from '../constraints/colocation.ts';
import type { Action } from '../model/action.ts';
import { requireAction } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ORDER } from '../model/flags.ts';
import type { Candidate, Node } from '../model/node.ts';
import { addOrdering, orderTasks } from '../model/ordering.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';

/** Adds the internal constraints of a primitive. */
export function createPrimitiveConstraints(resource: Resource): void {
  if (!resource.flags.managed) return;
  const { cluster } = resource;
  const { options } = cluster.status;
  const usesUnfencing = !resource.flags.fenceDevice && options.unfencing && resource.flags.needsUnfencing;
  const usesUtilization = resource.status.utilization.size > 0 && options.placementStrategy !== 'default';
  orderTasks(
    resource,
    'stop',
    resource,
    'start',
    ORDER.ordered | ORDER.firstImpliesThen | ORDER.intermediateStop,
    'stop-before-start',
  );
  if (getTopResource(resource).flags.promotable || compareRoles(resource.role, 'Unpromoted') > 0) {
    orderTasks(resource, 'demote', resource, 'stop', ORDER.promotedThenImpliesFirst, 'roles-in-order');
    orderTasks(resource, 'start', resource, 'promote', ORDER.unrunnableFirstBlocks, 'roles-in-order');
  }
  orderTasks(
    resource,
    'lrm_delete',
    resource,
    'monitor',
    ORDER.ifOnSameNode | ORDER.thenCancelsFirst,
    'history-cleared-first',
  );
  const allowed =
    usesUnfencing || usesUtilization || resource.launcher !== undefined ? sortCandidatesByName(resource) : [];
  if (usesUnfencing) for (const candidate of allowed) orderRestartAroundUnfencing(resource, candidate.node);
  if (usesUtilization) orderByUtilization(resource, allowed);
  if (resource.launcher !== undefined) createContainerConstraints(resource, resource.launcher, allowed);
  if (resource.flags.remoteConnection || resource.flags.fenceDevice) banFromRemoteNodes(resource);
}

const sortCandidatesByName = (resource: Resource): Candidate[] =>
  [...resource.allowedNodes.values()].sort((left, right) => left.node.position - right.node.position);

function banFromRemoteNodes(resource: Resource): void {
  const { allowedNodes } = resource;
  allowedNodes.each(({ node }) => {
    const candidate = node.connection === undefined ? undefined : allowedNodes.get(node);
    if (candidate !== undefined) banCandidate(candidate, 'remote-node');
  });
}

/** The pseudo-action that marks the end of all stops that free capacity on a node. */
function ensureLoadStopped(node: Node, resource: Resource): Action {
  const action = ensurePseudoAction(resource.cluster, `load_stopped_${node.name}`);
  if (action.node === undefined) {
    action.node = node;
    requireAction(action, 'capacity');
  }
  return action;
}

/** The resources of the node whose stop would be that of an attempt of `self-heal`. */
const listRetried = memoize(({ cluster, status, name }: Node): readonly ResourceStatus[] =>
  status.activeResources.filter(part =>
    isRetriedAt(cluster.status.cib, { resource: getPlaceId(part), node: name }),
  ),
);

/** Orders starts on a node after the stops there, which free capacity. The stop of an attempt may hang, so only a real need waits for it. */
function orderByUtilization(resource: Resource, allowed: readonly Candidate[]): void {
  const { cluster } = resource;
  const flags = ORDER.ifOnSameNodeOrTarget;
  const isSized = resource.status.utilization.size > 0;
  for (const node of resource.activeOn) {
    if (listRetried(node).includes(resource.status)) continue;
    const action = ensureLoadStopped(node, resource);
    addOrdering(cluster, { resource, task: 'stop' }, action, flags, 'capacity-first');
  }
  for (const { node } of allowed) {
    const needsRoom = isSized && !resource.activeOn.includes(node);
    const action = ensureLoadStopped(node, resource);
    if (needsRoom || listRetried(node).length === 0)
      addOrdering(cluster, action, { resource, task: 'start' }, flags, 'capacity-first');
    addOrdering(cluster, action, { resource, task: 'migrate_to' }, flags, 'capacity-first');
  }
}

/** After the assignment: the stops of attempts come first on a node that has no room for them beside its assigned resources. */
export function orderRetriedStops(cluster: Cluster): void {
  if (cluster.status.options.placementStrategy === 'default') return;
  for (const node of cluster.nodes) {
    const leaving = listRetried(node)
      .flatMap(part => cluster.resourceByStatus.get(part) ?? [])
      .filter(({ assignedNode }) => assignedNode !== node);
    const needs = new Map<string, number>();
    for (const resource of leaving) addNeeds(needs, resource, 1);
    for (const resource of hasCapacity(node, needs) ? [] : leaving)
      addOrdering(
        cluster,
        { resource, task: 'stop' },
        ensureLoadStopped(node, resource),
        ORDER.ifOnSameNodeOrTarget,
        'capacity-first',
      );
  }
}

function createContainerConstraints(
  resource: Resource,
  launcher: Resource,
  allowed: readonly Candidate[],
): void {
  let connection: Resource | undefined;
  if (resource.flags.remoteConnection) {
    if (!resource.flags.nestingAllowed) banFromRemoteNodes(launcher);
    orderTasks(launcher, 'monitor', resource, 'stop', ORDER.ordered, 'container-first');
  } else if (launcher.flags.remoteConnection) {
    connection = launcher;
  } else {
    connection = launcher.launched.find(resource => resource.flags.remoteConnection);
  }
  if (connection !== undefined) {
    for (const candidate of allowed)
      if (candidate.node.connection !== connection) banCandidate(candidate, 'in-container');
    return;
  }
  const flags = ORDER.firstImpliesThen | ORDER.unrunnableFirstBlocks;
  orderTasks(launcher, 'start', resource, 'start', flags, 'container-first');
  orderTasks(resource, 'stop', launcher, 'stop', ORDER.thenImpliesFirst, 'container-first');
  addColocation({
    id: '#resource-with-container',
    score: resource.flags.nestingAllowed ? 10_000 : INFINITY,
    dependent: resource,
    primary: launcher,
    influence: true,
    explicit: false,
  });
}
