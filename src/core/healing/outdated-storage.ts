/**
 * One write deletes a `Filesystem` on node1, and gives its disk to a new resource on node2. The scheduler, like Pacemaker's, plans
 * the stop and the start side by side, so both hosts would have the disk mounted. The DC adds the missing order to the graph.
 */
import { classifyAgent } from '../model/known-agents.ts';
import { describeInput } from '../scheduler/graph/describe-action.ts';
import type { Action } from '../scheduler/model/action.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import type { Synapse, TransitionGraph } from '../transition/graph.ts';
import { indexByAction, listAwaited } from '../transition/loops.ts';

function isOfStorage({ resource }: Action): boolean {
  const agent = resource?.status.agent;
  return agent !== undefined && classifyAgent(agent) === 'storage';
}

/** The CIB no longer says which disk such a resource has. */
function isOutdated({ resource }: Action): boolean {
  if (resource === undefined) return false;
  return resource.hasNewParameters || (resource.flags.removed && resource.parent === undefined);
}

/**
 * Lets storage start only after the stop of storage that was deleted or has new parameters, because it may have got that disk.
 * The order gives way where it would keep unrelated services down: if the stop cannot run, or itself waits for the start.
 */
export function orderOutdatedStorage({ actions }: Cluster, graph: TransitionGraph): TransitionGraph {
  const stops = actions.filter(action => action.task === 'stop' && isOutdated(action) && isOfStorage(action));
  if (stops.length === 0) return graph;

  const synapses = indexByAction(graph.synapses);
  const starts = actions.filter(action => action.task === 'start' && isOfStorage(action));
  for (const stop of stops.filter(({ id }) => synapses.has(id))) {
    const awaited = listAwaited(synapses, stop.id);
    for (const start of starts) {
      const synapse = synapses.get(start.id);
      if (synapse === undefined || awaited.has(start.id)) continue;

      // The instances of a clone share their disk by design.
      if (stop.resource?.status.xml === start.resource?.status.xml) continue;
      synapses.set(start.id, addInput(synapse, stop));
    }
  }
  return { ...graph, synapses: [...new Set(synapses.values())] };
}

function addInput(synapse: Synapse, action: Action): Synapse {
  if (synapse.inputs.some(({ id }) => id === action.id)) return synapse;
  return { ...synapse, inputs: [...synapse.inputs, describeInput(action)] };
}
