/**
 * A gate pauses the clients of a service at its stop, because that service is about to move. After a stop of the gate alone, they would
 * wait for a healthy service. The agent cannot distinguish the two stops, so the DC marks the second kind.
 */
import { isGateAgent } from '../../../model/gate-agent.ts';
import { addActionAttributes, ENDING_OPERATIONS } from '../../../transition/actions.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';

/** `agents/ocf/pacemaker/gate` reads it. */
const ALONE = ['CRM_meta_stops_alone', 'true'] as const;

const isGateStop = ({ kind, operation, resource }: GraphAction): boolean =>
  kind === 'rsc_op' && operation === 'stop' && resource !== undefined && isGateAgent(resource);

/** Pseudo events pass an ordering on, as for a group. But `load_stopped_NODE` orders unrelated resources, to make room on a node. */
const passesOrdering = ({ kind, operation }: GraphAction): boolean =>
  kind === 'pseudo_event' && !operation.startsWith('load_stopped');

/** A resource that starts before the gate also waits for its stop. So the graph shows whether such a resource ends. */
function precedesEnd({ synapses }: TransitionGraph, stop: GraphAction): boolean {
  const reached = new Set([stop.id]);

  // The loop also visits the ids that it adds.
  for (const id of reached) {
    const successors = listActions(synapses.filter(({ inputs }) => inputs.some(input => input.id === id)));
    if (successors.some(({ operation }) => ENDING_OPERATIONS.includes(operation))) return true;
    for (const successor of successors.filter(passesOrdering)) reached.add(successor.id);
  }
  return false;
}

export const markLoneGateStops = (graph: TransitionGraph): TransitionGraph =>
  addActionAttributes(graph, action => (isGateStop(action) && !precedesEnd(graph, action) ? [ALONE] : []));
