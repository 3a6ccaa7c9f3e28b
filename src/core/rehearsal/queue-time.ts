/** How much the limits of parallel actions can delay an action of a transition. */
import { getEnd, type PlannedAction } from './timeline.ts';

/** Parallel actions on a node and in the cluster; 0 or less is no limit. */
interface ActionLimits {
  readonly node: number;
  readonly batch: number;
}

/**
 * An upper bound. Whenever the longest chain to the action waits for a place, other actions take all places. So it waits
 * at most for their total duration divided by the number of places.
 */
export function getQueueTime(
  actions: readonly PlannedAction[],
  last: PlannedAction,
  limits: ActionLimits,
): number {
  const chain = new Set([last]);
  // The loop also visits the actions that it adds.
  for (const { after, startMs } of chain) {
    const previous = after
      .map(position => actions[position])
      .find(action => action && getEnd(action) === startMs);
    if (previous !== undefined) chain.add(previous);
  }
  // Each action stands after its inputs.
  const later = new Set([actions.indexOf(last)]);
  for (const [position, { after }] of actions.entries())
    if (after.some(input => later.has(input))) later.add(position);
  const others = actions.filter(
    (action, position) =>
      action.resource !== '' && action.durationMs > 0 && !chain.has(action) && !later.has(position),
  );
  const nodes = new Set([...chain].map(({ node }) => node));
  const waits = [...nodes].map(name =>
    divideWork(
      others.filter(({ node }) => node === name),
      limits.node,
    ),
  );
  return waits.reduce((sum, ms) => sum + ms, divideWork(others, limits.batch));
}

function divideWork(actions: readonly PlannedAction[], places: number): number {
  if (!(places > 0) || actions.length < places) return 0;
  return Math.ceil(actions.reduce((sum, { durationMs }) => sum + durationMs, 0) / places);
}
