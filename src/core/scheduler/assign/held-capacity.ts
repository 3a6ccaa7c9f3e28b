/**
 * The scheduler assigns one resource after the other. A resource that has lost its node can come first, and take the capacity of one
 * that is running. That would trade a healthy service for a lost one, and the next transition could trade them back.
 */
import { memoize } from '../../base/memoize.ts';
import { followsRule } from '../../status/own-rules.ts';
import type { Cluster } from '../model/cluster.ts';
import { isAvailable, type Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { listPrimitives } from '../model/tree.ts';
import { isEligible } from './node-scores.ts';

/** The primitives with a utilization, by the node on which they are active. */
const indexConsumers = memoize((cluster: Cluster): ReadonlyMap<Node | undefined, readonly Resource[]> => {
  const consumers = cluster.resources
    .flatMap(listPrimitives)
    .filter(({ utilization }) => utilization.length > 0);
  return Map.groupBy(consumers, ({ activeOn }) => activeOn[0]);
});

function mayStay({ isAssigned, nextRole, allowedNodes }: Resource, node: Node): boolean {
  const candidate = allowedNodes.peek(node);
  return !isAssigned && nextRole !== 'Stopped' && candidate !== undefined && isEligible(candidate);
}

/** The running resources whose capacity on the node the newcomer must leave alone, although they are not assigned yet. */
export function listHolders(newcomer: Resource, node: Node): readonly Resource[] {
  const { cluster, activeOn, priority } = newcomer;
  const hasNode = activeOn.some(({ defaultCandidate }) => isAvailable(defaultCandidate));
  if (hasNode || !followsRule(cluster.status, 'running-keeps-capacity')) return [];

  const consumers = indexConsumers(cluster).get(node) ?? [];
  return consumers.filter(holder => holder.priority >= priority && mayStay(holder, node));
}
