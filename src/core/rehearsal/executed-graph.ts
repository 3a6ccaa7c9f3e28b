import { memoize } from '../base/memoize.ts';
import { beginTransition } from '../transition/active-transition.ts';
import type { TransitionGraph } from '../transition/graph.ts';
import { getPhase } from '../transition/progress.ts';

/** The graph as the controller executes it: without the actions that it skips, and without inputs that the graph lacks. */
export const getExecutedGraph = memoize((graph: TransitionGraph): TransitionGraph => {
  const transition = beginTransition(graph);
  const { index } = transition;
  const synapses = index.synapses
    .filter(({ actions }) => actions.every(position => getPhase(transition, position) === 'waiting'))
    .map(({ synapse }) => ({
      ...synapse,
      inputs: synapse.inputs.filter(({ id }) => index.positions.has(id)),
    }));
  return { ...graph, synapses };
});
