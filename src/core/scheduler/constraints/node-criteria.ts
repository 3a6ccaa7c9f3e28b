import { isTrue } from '../../model/boolean.ts';
import { MINUS_INFINITY, parseScore } from '../../model/score.ts';
import { getConnectionState } from '../../status/connection-state.ts';
import { getFailCount, hasFailures } from '../../status/history/fail-counts.ts';
import { addNodeScore, banCandidate, sumScores } from '../assign/node-scores.ts';
import { findActionsOnNode } from '../model/action-index.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';
import { addLocation } from './location.ts';

/** Adds a location constraint for all resources with the node's health score, the sum of its `#health` attributes. */
export function applyHealth(cluster: Cluster): void {
  const { health } = cluster.status.options;
  if (health.strategy === 'none') return;
  const scoreByColor = { red: health.red, yellow: health.yellow, green: health.green };
  for (const node of cluster.nodes) {
    let total: number = health.strategy === 'progressive' ? health.base : 0;
    for (const [name, value] of node.attributes) {
      if (!name.startsWith('#health')) continue;
      const color = value.toLowerCase();
      const score =
        color === 'red' || color === 'yellow' || color === 'green' ? scoreByColor[color] : parseScore(value);
      if (score !== undefined) total = sumScores(score, total);
    }
    if (total === 0) continue;
    for (const resource of cluster.resources) {
      if (total < 0 && isTrue(resource.meta.get('allow-unhealthy-nodes'))) continue;
      addLocation({
        kind: 'health',
        id: health.strategy,
        constraint: health.strategy,
        resource,
        role: 'Unknown',
        discovery: 'always',
        nodes: [{ node, score: total }],
      });
    }
  }
}

/**
 * Applies everything that changes node scores before colocations: shutdown locks, location constraints, stickiness,
 * failures, exclusive discovery and a frozen partition.
 */
export function applyNodeCriteria(cluster: Cluster): void {
  if (cluster.status.options.shutdownLock) {
    for (const resource of cluster.resources) resource.methods.applyShutdownLock(resource);
  }
  for (let i = cluster.locations.length - 1; i >= 0; i -= 1) {
    const location = cluster.locations[i];
    location?.resource.methods.applyLocation(location.resource, location);
  }
  for (const resource of cluster.resources) applyStickiness(resource);
  const exclusive = cluster.resources.filter(({ flags }) => flags.exclusiveDiscovery);
  for (const node of cluster.nodes) {
    if (hasFailures(node)) for (const resource of cluster.resources) banWhereItFails(resource, node);
    for (const resource of exclusive) applyExclusiveDiscovery(resource, node);
  }
  if (!cluster.status.quorate && cluster.status.options.noQuorumPolicy === 'freeze')
    banNewRemoteNodes(cluster);
}

/**
 * Without quorum, only this partition has the record of a start. A start on a remote node outlasts the fencing of this
 * partition, so the others could start a second copy while it runs.
 */
function banNewRemoteNodes({ nodes, resources }: Cluster): void {
  const isActiveOn = (resource: Resource, node: Node): boolean =>
    resource.activeOn.includes(node) || resource.children.some(child => isActiveOn(child, node));
  for (const node of nodes.filter(
    ({ status }) => status.kind === 'remote' && getConnectionState(status) !== 'down',
  ))
    for (const resource of resources)
      if (!isActiveOn(resource, node)) addNodeScore(resource, node, MINUS_INFINITY, 'frozen-partition');
}

/** Adds the stickiness to the score of the node on which a resource is active, if it is exactly one. */
function applyStickiness(resource: Resource): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) applyStickiness(child);
    return;
  }
  if (!resource.flags.managed || resource.stickiness < 1 || resource.activeOn.length !== 1) return;
  const node = resource.activeOn[0] as Node;
  const { symmetric } = resource.cluster.status.options;
  if (!symmetric && !resource.allowedNodes.has(node)) return;
  addNodeScore(resource, node, resource.stickiness, 'stickiness');
}

function banWhereItFails(resource: Resource, node: Node): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) banWhereItFails(child, node);
    return;
  }
  if (!thresholdReached(resource, node)) return;
  if (findActionsOnNode(resource, 'clear_failcount', node).length > 0) return;
  addNodeScore(resource.flags.unique ? resource : getTopResource(resource), node, MINUS_INFINITY, 'failures');
}

/** Whether the fail count of a resource on a node has reached `migration-threshold`. */
export function thresholdReached(resource: Resource, node: Node): boolean {
  const threshold = resource.status.migrationThreshold;
  if (threshold === 0 || resource.flags.failureIgnored) return false;
  const { now } = resource.cluster;
  const { count } = getFailCount(resource.status, node, { now, effective: true, includeLaunched: true });
  return count > 0 && threshold <= count;
}

function applyExclusiveDiscovery(resource: Resource, node: Node): void {
  if (!resource.flags.exclusiveDiscovery && !getTopResource(resource).flags.exclusiveDiscovery) return;
  for (const child of resource.children) applyExclusiveDiscovery(child, node);
  const candidate = resource.allowedNodes.get(node);
  if (candidate !== undefined && candidate.discovery !== 'exclusive') {
    banCandidate(candidate, 'exclusive-discovery');
  }
}
