import { MINUS_INFINITY } from '../../model/score.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { addNeeds, compareCapacities, hasCapacity } from './capacity.ts';
import { addNodeScore, hasEligibleNode, isEligible } from './node-scores.ts';

/**
 * Bans a resource from nodes without capacity for it and its mandatorily colocated resources. If no node has enough for
 * all of them, only the resource itself counts, and the node with the most capacity is returned.
 */
export function banInsufficientCapacity(resource: Resource): Node | undefined {
  if (resource.cluster.status.options.placementStrategy === 'default') return undefined;
  if (!hasEligibleNode(resource.allowedNodes)) return undefined;

  // Suppose a small address takes a small node. The large database that must run with it could then run nowhere.
  const needs = sumColocatedNeeds(resource);
  if (resource.allowedNodes.some(candidate => isEligible(candidate) && hasCapacity(candidate.node, needs))) {
    banNodesWithout(resource, needs);
    return undefined;
  }

  // No node has room for all. The resource runs nevertheless, and on the largest node the others have the best chance.
  const largest = findLargestNode(resource);
  const ownNeeds = new Map<string, number>();
  addNeeds(ownNeeds, resource, 1);
  banNodesWithout(resource, ownNeeds);
  return largest;
}

/** Among nodes with equal capacity, the first one in Pacemaker's order counts. */
function findLargestNode(resource: Resource): Node | undefined {
  let largest: Node | undefined;
  for (const candidate of resource.allowedNodes.enumerate()) {
    if (!isEligible(candidate)) continue;
    if (largest === undefined || compareCapacities(candidate.node, largest) < 0) largest = candidate.node;
  }
  return largest;
}

/** Utilization of a resource and all its mandatorily colocated resources that are not assigned yet. */
function sumColocatedNeeds(resource: Resource): ReadonlyMap<string, number> {
  const colocated = new Set([resource]);
  // The loop also visits the resources that it adds.
  for (const resource of colocated) resource.methods.addColocated(resource, colocated);
  const needs = new Map<string, number>();
  for (const resource of colocated) resource.methods.addUtilization(resource, colocated, needs);
  return needs;
}

function banNodesWithout(resource: Resource, needs: ReadonlyMap<string, number>): void {
  resource.allowedNodes.each(candidate => {
    if (isEligible(candidate) && !hasCapacity(candidate.node, needs)) {
      addNodeScore(resource, candidate.node, MINUS_INFINITY, 'no-capacity');
    }
  });
}
