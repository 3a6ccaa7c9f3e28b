import { compareRoles } from '../../model/role.ts';
import { INFINITY, MINUS_INFINITY } from '../../model/score.ts';
import { isBraked, listFencedFailures } from '../../status/fenced-failures.ts';
import { ensureCollectiveAction } from '../actions/resource-actions.ts';
import { assignResource, assignTo } from '../assign/assign.ts';
import { assignInstances, createInstanceComparison } from '../assign/assign-instances.ts';
import { addAllThisWith, addAllWithThis, addColocated, banOtherNodes } from '../assign/colocations.ts';
import { CompatibleInstances } from '../assign/compatible-instances.ts';
import { banCandidate, setScore, sortCandidates, sumScores } from '../assign/node-scores.ts';
import { addColocation } from '../constraints/colocation.ts';
import { applyLocation } from '../constraints/location.ts';
import { thresholdReached } from '../constraints/node-criteria.ts';
import type { Action } from '../model/action.ts';
import { findActionsOnNode } from '../model/action-index.ts';
import { ORDER } from '../model/flags.ts';
import { sortByMerging } from '../model/merge-sort.ts';
import type { ColocationUse, PendingAssignment, VariantMethods } from '../model/methods.ts';
import { type Candidate, isBundleNode, type Node } from '../model/node.ts';
import { addOrdering } from '../model/ordering.ts';
import type { Replica, Resource } from '../model/resource.ts';
import { recordScores } from '../model/score-records.ts';
import { findSingleNode, getTopResource, hasFlagInTree } from '../model/tree.ts';
import { createBundleConstraints } from './bundle-constraints.ts';
import {
  COMPLETION_PRIORITY,
  createInstanceActions,
  getCollectiveFlags,
  updateCollectiveActions,
} from './instance-actions.ts';

const getReplicas = (bundle: Resource): readonly Replica[] => bundle.bundle?.replicas ?? [];
const getContainers = (bundle: Resource): readonly Resource[] => bundle.bundle?.containers ?? [];

/** The implicit clone whose instances run in the replicas' containers. */
const getInnerClone = (bundle: Resource): Resource | undefined =>
  bundle.children.find(child => child.kind === 'clone');

function* assign(bundle: Resource, prefer: Node | undefined, stopIfFail: boolean): PendingAssignment {
  bundle.isAssigning = true;
  recordScores(bundle, 'bundle');
  const replicas = getReplicas(bundle);
  const perNode = bundle.status.bundle?.replicasPerHost ?? 1;
  assignInstances(bundle, sortByMerging(getContainers(bundle), createInstanceComparison()), {
    total: replicas.length,
    perNode,
  });
  for (const replica of replicas) assignReplica(replica, prefer, stopIfFail);
  const clone = getInnerClone(bundle);
  if (clone !== undefined) {
    const replicaNodes = new Set(replicas.map(replica => replica.node));
    for (const candidate of clone.allowedNodes.values()) {
      setScore(candidate, replicaNodes.has(candidate.node) ? 0 : MINUS_INFINITY, 'replica');
    }
    yield clone.methods.assign(clone, prefer, stopIfFail);
  }
  bundle.isAssigned = true;
  bundle.isAssigning = false;
  return undefined;
}

/** Assigns the IP address, the remote connection and the inner resource of a replica, after its container. */
function assignReplica(replica: Replica, prefer: Node | undefined, stopIfFail: boolean): void {
  const { ip, container, remote, child, node } = replica;
  if (ip !== undefined) assignResource(ip, prefer, stopIfFail);
  const host = container.assignedNode;
  if (remote !== undefined) {
    if (host !== undefined && host.status.kind !== 'cluster' && host.connection !== undefined) {
      addColocation({
        id: '#replica-remote-with-host-remote',
        score: INFINITY,
        dependent: remote,
        primary: host.connection,
        influence: true,
        explicit: false,
      });
    }
    assignResource(remote, prefer, stopIfFail);
  }
  if (child?.parent === undefined) return;
  for (const candidate of child.allowedNodes.values()) {
    if (candidate.node !== node) banCandidate(candidate, 'replica');
    else if (!hasFailedTooOften(child, candidate.node)) setScore(candidate, INFINITY, 'replica');
  }
  // Keeps the instance from assigning its whole clone first. The clone is already assigning if it is colocated with
  // its own bundle.
  const { isAssigning } = child.parent;
  child.parent.isAssigning = true;
  assignResource(child, node, stopIfFail);
  child.parent.isAssigning = isAssigning;
}

/** The brake of `self-heal` outlasts the fail count, which expires with `failure-timeout`. */
const hasFailedTooOften = (child: Resource, node: Node): boolean =>
  thresholdReached(child, node) ||
  isBraked(listFencedFailures(child.cluster.status, child.status), node.name);

function createActions(bundle: Resource): void {
  for (const { ip, container, remote } of getReplicas(bundle)) {
    for (const resource of [ip, container, remote]) resource?.methods.createActions(resource);
  }
  createInstanceActions(bundle, getContainers(bundle));
  const clone = getInnerClone(bundle);
  if (clone === undefined) return;
  clone.methods.createActions(clone);
  if (!clone.flags.promotable) return;
  for (const [task, completion] of [
    ['promote', 'promoted'],
    ['demote', 'demoted'],
  ] as const) {
    ensureCollectiveAction(bundle, task, { optional: true, runnable: true });
    ensureCollectiveAction(bundle, completion, { optional: true, runnable: true }).priority =
      COMPLETION_PRIORITY;
  }
}

function createProbe(bundle: Resource, node: Node): boolean {
  let isProbed = false;
  for (const replica of getReplicas(bundle)) isProbed = probeReplica(bundle, replica, node) || isProbed;
  return isProbed;
}

function probeReplica(
  bundle: Resource,
  { ip, child, container, remote, node: replicaNode }: Replica,
  node: Node,
): boolean {
  let isProbed = ip?.methods.createProbe(ip, node) === true;
  if (child !== undefined && node === replicaNode && child.methods.createProbe(child, node)) isProbed = true;
  if (container.methods.createProbe(container, node)) {
    isProbed = true;
    if ((bundle.status.bundle?.replicasPerHost ?? 1) === 1) orderOthersAfterProbe(bundle, container);
  }
  if (remote === undefined || !remote.methods.createProbe(remote, node)) return isProbed;
  const probe = findActionsOnNode(remote, 'monitor', node).at(-1);
  if (probe === undefined) return isProbed;
  addOrdering(
    bundle.cluster,
    { resource: container, task: 'start' },
    probe,
    ORDER.nestedRemoteProbe,
    'container-first',
  );
  return true;
}

/** With one replica per host, a container starts on a host only after the other containers were probed there. */
function orderOthersAfterProbe(bundle: Resource, probed: Resource): void {
  for (const { container } of getReplicas(bundle)) {
    if (container === probed) continue;
    addOrdering(
      bundle.cluster,
      { resource: probed, task: 'monitor' },
      { resource: container, task: 'start' },
      ORDER.ordered | ORDER.ifOnSameNode,
      'probe-before-change',
    );
  }
}

/** The node itself; of a bundle node, the node that its container is assigned to. */
const getHost = (node: Node): Node | undefined => {
  const launcher = isBundleNode(node) ? node.connection?.launcher : undefined;
  return launcher === undefined ? node : findSingleNode(launcher, 'assigned');
};

/** The container on the dependent's host or, if the dependent has no node yet, on the best of its allowed nodes. */
function findCompatibleContainer(dependent: Resource, bundle: Resource): Resource | undefined {
  const instances = new CompatibleInstances(bundle, { role: 'Unknown', when: 'next' });
  const node = findSingleNode(dependent, 'assigned');
  const host = node === undefined ? undefined : getHost(node);
  if (host !== undefined) return instances.findOn(host);
  for (const candidate of sortCandidates(dependent)) {
    const candidateHost = getHost(candidate.node);
    const container = candidateHost === undefined ? undefined : instances.findOn(candidateHost);
    if (container !== undefined) return container;
  }
  return undefined;
}

function applyColocation(use: ColocationUse): number {
  const { dependent, primary, colocation } = use;
  if (!primary.isAssigned) return 0;
  if (colocation.dependent.kind === 'clone' || colocation.dependent.kind === 'bundle') {
    const container = findCompatibleContainer(dependent, primary);
    if (container !== undefined) {
      return dependent.methods.applyColocation({
        dependent,
        primary: container,
        colocation,
        forDependent: true,
      });
    }
    if (colocation.score < INFINITY) return 0;
    const reason = { partner: primary, origin: colocation };
    assignTo(dependent, undefined, { force: true, stopIfFail: true, reason });
    return 0;
  }
  if (colocation.score >= INFINITY) {
    banOtherNodes(dependent, listHostsWithRole(use), { merge: false, origin: colocation });
    return 0;
  }
  let delta = 0;
  for (const container of getContainers(primary)) {
    delta = sumScores(
      delta,
      container.methods.applyColocation({ dependent, primary: container, colocation, forDependent: false }),
    );
  }
  return delta;
}

/** Hosts of the containers; for a colocation with the promoted role only of those with a promoted instance. */
function listHostsWithRole({ primary, colocation }: ColocationUse): Candidate[] {
  const hosts: Candidate[] = [];
  const promoted = compareRoles(colocation.primaryRole, 'Promoted') >= 0;
  for (const { container, child } of getReplicas(primary)) {
    const node = findSingleNode(container, 'assigned');
    if (node === undefined || hasFlagInTree(container, 'blocked')) continue;
    if (promoted && child?.nextRole !== 'Promoted') continue;
    hosts.push(node.defaultCandidate);
  }
  return hosts;
}

/**
 * Whether a resource of a bundle has the colocations of the bundle: its containers have, and the inner promotable
 * clone while its instances are being promoted.
 */
function hasBundleColocations(bundle: Resource, origin: Resource): boolean {
  if (origin === bundle || origin.flags.replicaContainer) return true;
  const clone = getInnerClone(bundle);
  if (clone?.flags.promotable !== true || getTopResource(origin) !== clone) return false;
  return origin === clone ? clone.clone?.promotionsSorted === true : origin.isAssigned;
}

/** Tasks of a bundle that stand for its containers' actions; all others stand for those of the inner clone. */
const CONTAINER_TASKS: ReadonlySet<string> = new Set([
  'start',
  'running',
  'stop',
  'stopped',
  'monitor',
  'do_shutdown',
  'stonith',
]);

function getActionFlags(action: Action, node: Node | undefined): number {
  const bundle = action.resource;
  if (bundle === undefined) return action.flags;
  const clone = getInnerClone(bundle);
  const usesClone = clone !== undefined && !CONTAINER_TASKS.has(action.task);
  return getCollectiveFlags(action, usesClone ? clone.children : getContainers(bundle), node);
}

export const bundleMethods: VariantMethods = {
  assign,
  createActions,
  createProbe,
  createInternalConstraints: createBundleConstraints,
  applyColocation,
  addColocated,
  addWithThisColocations: (bundle, origin, list) => {
    if (hasBundleColocations(bundle, origin)) addAllWithThis(list, bundle.withThisColocations);
  },
  addThisWithColocations: (bundle, origin, list) => {
    if (hasBundleColocations(bundle, origin)) addAllThisWith(list, bundle.thisWithColocations);
  },
  applyLocation: (bundle, location) => {
    applyLocation(bundle, location);
    for (const { container, ip } of getReplicas(bundle)) {
      container.methods.applyLocation(container, location);
      ip?.methods.applyLocation(ip, location);
    }
    const clone = getInnerClone(bundle);
    if (clone === undefined || (location.role !== 'Promoted' && location.role !== 'Unpromoted')) return;
    clone.methods.applyLocation(clone, location);
    clone.locations.push(location);
  },
  getActionFlags: getActionFlags,
  updateOrderedActions: updateCollectiveActions,
  addToGraph: (bundle, graph) => {
    const clone = getInnerClone(bundle);
    clone?.methods.addToGraph(clone, graph);
    for (const { ip, container, remote } of getReplicas(bundle)) {
      for (const resource of [ip, container, remote]) resource?.methods.addToGraph(resource, graph);
    }
  },
  addGraphMeta: () => {},
  addUtilization: (bundle, colocated, needs) => {
    const [first] = getContainers(bundle);
    if (!bundle.isAssigned && first !== undefined) first.methods.addUtilization(first, colocated, needs);
  },
  applyShutdownLock: () => {},
  isActive: (bundle, allInstances) => {
    for (const { ip, child, container, remote } of getReplicas(bundle)) {
      for (const resource of [ip, child, container, remote]) {
        if (resource !== undefined && resource.methods.isActive(resource, allInstances) !== allInstances)
          return !allInstances;
      }
    }
    return allInstances;
  },
};
