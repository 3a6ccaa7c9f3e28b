import { memoize } from '../base/memoize.ts';
import { beginTransition } from '../transition/active-transition.ts';
import type { TransitionGraph } from '../transition/graph.ts';

/** The graph as the controller executes it: without the actions that it skips, and without inputs that the graph lacks. */
export const getExecutedGraph = memoize((graph: TransitionGraph): TransitionGraph => {
  const { index, phases } = beginTransition(graph);
  const synapses = index.synapses
    .filter(({ actions }) => actions.every(position => phases[position] === 0))
    .map(({ synapse }) => ({
      ...synapse,
      inputs: synapse.inputs.filter(({ id }) => index.positions.has(id)),
    }));
  return { ...graph, synapses };
});
