import { MINUS_INFINITY } from '../../model/score.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { addNeeds, compareCapacities, hasCapacity } from './capacity.ts';
import { listHolders } from './held-capacity.ts';
import { addNodeScore, hasEligibleNode, isEligible } from './node-scores.ts';

/** The sum of the utilization of some resources. */
interface Demand {
  readonly needs: ReadonlyMap<string, number>;
  readonly members: ReadonlySet<Resource>;
}

/**
 * Bans a resource from nodes without capacity for it and its mandatorily colocated resources. If no node has enough for
 * all of them, only the resource itself counts, and the node with the most capacity is returned.
 */
export function banInsufficientCapacity(resource: Resource): Node | undefined {
  if (resource.cluster.status.options.placementStrategy === 'default') return undefined;
  if (!hasEligibleNode(resource.allowedNodes)) return undefined;

  // Suppose a small address takes a small node. The large database that must run with it could then run nowhere.
  const demand = sumColocatedNeeds(resource);
  if (
    resource.allowedNodes.some(
      candidate => isEligible(candidate) && hasRoom(resource, candidate.node, demand),
    )
  ) {
    banNodesWithout(resource, demand);
    return undefined;
  }

  // No node has room for all. The resource runs nevertheless, and on the largest node the others have the best chance.
  const largest = findLargestNode(resource);
  const ownNeeds = new Map<string, number>();
  addNeeds(ownNeeds, resource, 1);
  banNodesWithout(resource, { needs: ownNeeds, members: new Set([resource]) });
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
function sumColocatedNeeds(resource: Resource): Demand {
  const colocated = new Set([resource]);
  // The loop also visits the resources that it adds.
  for (const resource of colocated) resource.methods.addColocated(resource, colocated);
  const needs = new Map<string, number>();
  for (const resource of colocated) resource.methods.addUtilization(resource, colocated, needs);
  return { needs, members: colocated };
}

/** Whether the node can meet the demand, and still keep the running resources that are not assigned yet. */
function hasRoom(resource: Resource, node: Node, { needs, members }: Demand): boolean {
  const hasNeeds = needs.size > 0;
  if (!hasNeeds) return hasCapacity(node, needs);

  // The demand has the needs of its own members already.
  const isOutsider = (holder: Resource): boolean => !isAmong(holder, members);
  const holders = listHolders(resource, node).filter(isOutsider);
  if (holders.length === 0) return hasCapacity(node, needs);

  const total = new Map(needs);
  for (const holder of holders) addNeeds(total, holder, 1);

  // A holder's need of another kind is no obstacle for this resource.
  const contested = new Map([...total].filter(([name]) => needs.has(name)));
  return hasCapacity(node, contested);
}

const isAmong = (resource: Resource | undefined, members: ReadonlySet<Resource>): boolean =>
  resource !== undefined && (members.has(resource) || isAmong(resource.parent, members));

function banNodesWithout(resource: Resource, demand: Demand): void {
  resource.allowedNodes.each(candidate => {
    if (isEligible(candidate) && !hasRoom(resource, candidate.node, demand)) {
      addNodeScore(resource, candidate.node, MINUS_INFINITY, 'no-capacity');
    }
  });
}
