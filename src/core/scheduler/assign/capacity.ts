import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';

/** Pacemaker's capacities are signed integers of 32 bits. */
const LIMIT = 0x7fff_ffff;

/** Negative if the first node has more free capacity, counted by utilization attributes. */
export function compareCapacities(left: Node, right: Node): number {
  // Each attribute has one vote, whatever its amount: cores and megabytes cannot be added.
  let result = 0;
  for (const [name, available] of left.capacity)
    result += Math.sign((right.capacity.get(name) ?? 0) - available);
  for (const [name, available] of right.capacity) {
    if (!left.capacity.has(name)) result += Math.sign(available);
  }
  return result;
}

/** Adds the utilization of a resource to a sum, or subtracts it. */
export function addNeeds(sum: Map<string, number>, resource: Resource, sign: 1 | -1): void {
  for (const { name, amount } of resource.utilization) {
    const value = (sum.get(name) ?? 0) + sign * amount;
    sum.set(name, Math.max(Math.min(value, LIMIT), -LIMIT - 1));
  }
}

export const hasCapacity = (node: Node, needs: ReadonlyMap<string, number>): boolean => {
  for (const [name, required] of needs) if (required > (node.capacity.get(name) ?? 0)) return false;
  return true;
};
