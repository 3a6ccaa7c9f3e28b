/**
 * Most actions of a large transition are ready, and wait only for room on their node. A lane has the actions that wait for the
 * same room: the monitors of one node, or its other actions. When one of them finds its lane full, the DC examines no further one.
 */
import type { Synapse } from './graph.ts';

/** For a synapse that involves no agent, or more than one node. */
export const NO_LANE = 0;

/** The lane of each synapse. No number exceeds that of the synapses. */
export function assignLanes(synapses: readonly Synapse[]): Uint32Array {
  const lanes = new Map<string, number>();
  return Uint32Array.from(synapses, ({ actions: [action, second] }) => {
    if (action?.kind !== 'rsc_op' || second !== undefined) return NO_LANE;
    if (action.routerNode !== undefined || action.operation.startsWith('migrate_')) return NO_LANE;
    const key = `${action.operation === 'monitor'} ${action.node?.name}`;
    const lane = lanes.get(key) ?? lanes.size + 1;
    lanes.set(key, lane);
    return lane;
  });
}
