/** Which actions of the graph never begin, and which wait for an action of unknown duration. */
import { memoize } from '../../base/memoize.ts';
import { ACTIVATING_OPERATIONS } from '../../transition/active-transition.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import type { Node } from '../model/node.ts';
import type { Relation } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';

const isInGraph = (action: Action): boolean => is(action, ACTION.inGraph);

const isUnfencing = ({ task, meta }: Action): boolean =>
  task === 'stonith' && meta.get('stonith_action') === 'on';

export const isFencing = (action: Action): boolean =>
  action.task === 'stonith' && !is(action, ACTION.pseudo) && !isUnfencing(action);

/** The fencing of a guest is a pseudo-action that follows the stop of its machine. */
export const isFencedGuest = (node: Node): boolean =>
  node.cluster.actions.some(
    action => action.task === 'stonith' && action.node === node && is(action, ACTION.pseudo),
  );

/**
 * The inputs that the controller waits for. It breaks loops through an unfencing, and only an activating action waits
 * for an input that the graph lacks: invariants 4 and 6 of `active-transition.ts`.
 */
function getInputs(action: Action): readonly Relation[] {
  if (action.task === 'stonith' && isUnfencing(action)) return [];
  const isActivating = ACTIVATING_OPERATIONS.has(action.task);
  return action.inputs.filter(({ first, inGraph }) => inGraph && (isActivating || isInGraph(first)));
}

const getSuccessors = memoize((cluster: Cluster): ReadonlyMap<Action, readonly Action[]> => {
  const successors = new Map<Action, Action[]>();
  for (const action of cluster.actions.filter(isInGraph)) {
    for (const { first } of getInputs(action)) {
      if (!successors.has(first)) successors.set(first, []);
      successors.get(first)?.push(action);
    }
  }
  return successors;
});

const findStalled = memoize((cluster: Cluster): ReadonlySet<Action> => {
  const open = new Map(cluster.actions.filter(isInGraph).map(action => [action, getInputs(action).length]));
  const ready = [...open].flatMap(([action, count]) => (count === 0 ? action : []));
  // The loop also visits the actions that it adds.
  for (const action of ready) {
    open.delete(action);
    for (const next of getSuccessors(cluster).get(action) ?? []) {
      const count = (open.get(next) ?? 0) - 1;
      open.set(next, count);
      if (count === 0) ready.push(next);
    }
  }
  return new Set(open.keys());
});

/** The action is in the graph, but never begins: it waits for a loop, or for an action that the graph lacks. */
export const isStalled = (action: Action): boolean => findStalled(action.cluster).has(action);

export interface Stall {
  /** The orders from the stalled action back to the loop or to the missing action. */
  readonly chain: readonly Relation[];
  /** The orders of the loop; empty if the chain ends at a missing action. */
  readonly loop: readonly Relation[];
}

export function traceStall(stalled: Action): Stall {
  const chain: Relation[] = [];
  const positions = new Map<Action, number>();
  for (let action = stalled; ;) {
    const position = positions.get(action);
    if (position !== undefined) return { chain: chain.slice(0, position), loop: chain.slice(position) };
    positions.set(action, chain.length);
    const inputs = getInputs(action);
    const input =
      inputs.find(({ first }) => !isInGraph(first)) ?? inputs.find(({ first }) => isStalled(first));
    if (input !== undefined) chain.push(input);
    if (input === undefined || !isInGraph(input.first)) return { chain, loop: [] };
    action = input.first;
  }
}

/** An agent is changing the state of the resource now. */
export const isBusy = ({ status: { pendingAction } }: Resource): boolean =>
  pendingAction !== undefined && pendingAction !== 'monitor';

/** For each resource, the selected actions that come before one of its changes. */
function findSources(
  cluster: Cluster,
  isSource: (action: Action) => boolean,
): ReadonlyMap<Resource, ReadonlySet<Action>> {
  const awaited = new Map<Resource, Set<Action>>();
  for (const source of cluster.actions.filter(action => isInGraph(action) && isSource(action))) {
    const later = new Set([source]);
    for (const action of later) {
      for (const next of getSuccessors(cluster).get(action) ?? []) later.add(next);
      const { resource } = action;
      if (resource !== undefined && resource !== source.resource && isChange(action))
        awaited.getOrInsert(resource, new Set()).add(source);
    }
  }
  return awaited;
}

const findAwaited = memoize((cluster: Cluster) =>
  findSources(
    cluster,
    action =>
      isFencing(action) || (action.resource !== undefined && isBusy(action.resource) && isChange(action)),
  ),
);

const findUnfencings = memoize((cluster: Cluster) => findSources(cluster, isUnfencing));

/** The nodes whose unfencing comes before a change of the resource. A start waits for the probes on all nodes, and so for their unfencing. */
export const listNodesToUnfence = (resource: Resource): readonly string[] =>
  [...(findUnfencings(resource.cluster).get(resource) ?? [])].flatMap(({ node }) => node?.name ?? []);

/** The action changes the role or the node of its resource. */
export const isChange = ({ task }: Action): boolean =>
  /^(?:start|stop|promote|demote|migrate_to|migrate_from)$/.test(task);

/** The fencings, and the actions of busy resources, that come before a change of the resource. */
export const listAwaited = (resource: Resource): readonly Action[] => [
  ...(findAwaited(resource.cluster).get(resource) ?? []),
];
