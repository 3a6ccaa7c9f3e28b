import { isTrue } from '../../model/boolean.ts';
import { CompatibleInstances } from '../assign/compatible-instances.ts';
import type { Action } from '../model/action.ts';
import { findActions } from '../model/action-index.ts';
import { is } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import type { Ordering } from '../model/ordering.ts';
import { type Relation, relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource, getVariantRank } from '../model/tree.ts';

/**
 * Orders probes before the actions that depend on their result: actions that are ordered after a stop of the probed
 * resource, and actions that belong to a restart caused by it.
 */
export function orderProbes(cluster: Cluster): void {
  let paths: ReadonlySet<Action> | undefined;
  // Computed only if there is a probe.
  const findPaths = (): ReadonlySet<Action> => {
    paths ??= findRestartPaths(cluster);
    return paths;
  };
  for (const resource of cluster.resources) orderProbesOf(resource, findPaths);
  for (let i = cluster.orderings.length - 1; i >= 0; i -= 1) {
    orderProbesLikeStops(cluster.orderings[i] as Ordering);
  }
}

const GROUP_RANK = 2;

function orderProbesOf(resource: Resource, findPaths: () => ReadonlySet<Action>): void {
  if (resource.kind !== 'primitive') {
    for (const child of resource.children) orderProbesOf(child, findPaths);
    return;
  }
  for (const probe of findActions(resource, 'monitor')) {
    for (let i = probe.outputs.length - 1; i >= 0; i -= 1) {
      const relation = probe.outputs[i] as Relation;
      orderStarts(probe, relation);
      if (findPaths().has(relation.second)) orderRestarts(probe, relation.second, findPaths());
    }
  }
}

/** An unrunnable probe blocks the starts of the clone's inactive instances: one of them may be active. */
function orderStarts(probe: Action, { second, initialFlags }: Relation): void {
  const clone = second.resource;
  if (clone === undefined || getVariantRank(clone) <= GROUP_RANK || is(probe, ACTION.runnable)) return;
  if (has(initialFlags, ORDER.unrunnableFirstBlocks) || second.task !== 'start') return;
  if (probe.resource === undefined || getTopResource(probe.resource) !== clone) return;
  for (let i = second.outputs.length - 1; i >= 0; i -= 1) {
    const { second: action } = second.outputs[i] as Relation;
    if (action.resource === undefined || action.resource.activeOn.length > 0) continue;
    if (getTopResource(action.resource) !== clone || action.task !== 'start') continue;
    relate(probe, action, ORDER.ordered | ORDER.unrunnableFirstBlocks, 'probe-before-change');
  }
}

/** An action on the current path of the depth-first search. */
interface PathStep {
  readonly action: Action;
  readonly chain: Chain;
  /** The next output of the action. */
  index: number;
}

/**
 * Returns the actions from which `orderRestarts` can reach the start or promotion of a restart. It searches backwards
 * from these, so that the search from each probe skips all other actions.
 */
function findRestartPaths({ actions }: Cluster): ReadonlySet<Action> {
  const paths = new Set<Action>();
  for (const action of actions) {
    if (action.resource?.kind === 'primitive' && findReverseActions(action, action.resource).length > 0)
      paths.add(action);
  }
  if (paths.size === 0) return paths;
  const predecessors = new Map<Action, Action[]>();
  for (const action of actions) {
    for (const relation of action.outputs) {
      if (!canLeadToRestart(relation)) continue;
      const actionsBefore = predecessors.get(relation.second);
      if (actionsBefore === undefined) predecessors.set(relation.second, [action]);
      else actionsBefore.push(action);
    }
  }
  // The loop also visits the actions that it adds to the set.
  for (const action of paths) {
    for (const predecessor of predecessors.get(action) ?? []) paths.add(predecessor);
  }
  return paths;
}

/** Whether the search from some probe can follow a relation. */
const canLeadToRestart = ({ first, second, initialFlags }: Relation): boolean =>
  has(initialFlags, ORDER.firstImpliesThen) ||
  (first.resource !== undefined && second.resource?.parent === first.resource);

/**
 * Orders a probe before the stops and demotions of all restarts that its result may cause. The depth-first search has
 * its own stack, because a chain of orderings may be too long for the call stack. A chain of n active resources gets
 * about n² orderings, because each stop must wait for each earlier probe.
 */
function orderRestarts(probe: Action, start: Action, restartPaths: ReadonlySet<Action>): void {
  const owner = probe.resource;
  if (owner?.kind !== 'primitive' || probe.task !== 'monitor') return;
  const visited = new Set<Action>();
  const path: PathStep[] = [];
  const enter = (action: Action): void => {
    if (!restartPaths.has(action) || visited.has(action)) return;
    visited.add(action);
    const { resource } = action;
    if (resource?.kind === 'primitive' && resource !== owner) orderBeforeRestart(probe, action, resource);
    path.push({ action, chain: describeChain(owner, resource), index: action.outputs.length - 1 });
  };
  enter(start);
  for (let pathStep = path.at(-1); pathStep !== undefined; pathStep = path.at(-1)) {
    const relation = pathStep.action.outputs[pathStep.index];
    pathStep.index -= 1;
    if (relation === undefined) path.pop();
    else if (has(relation.initialFlags, ORDER.firstImpliesThen) || isPartOfChain(relation, pathStep.chain))
      enter(relation.second);
  }
}

function describeChain(owner: Resource, resource: Resource | undefined): Chain {
  const interleave =
    resource !== undefined &&
    getVariantRank(resource) > GROUP_RANK &&
    isTrue(resource.meta.get('interleave'));
  const partner =
    interleave && resource !== undefined
      ? new CompatibleInstances(resource, { role: 'Unknown', when: 'next' }).findFor(owner)
      : undefined;
  return { owner, interleave, partner };
}

function orderBeforeRestart(probe: Action, action: Action, resource: Resource): void {
  for (const reverse of findReverseActions(action, resource)) {
    if (!is(reverse, ACTION.pseudo)) relate(probe, reverse, ORDER.ordered, 'probe-before-change');
  }
}

/** Returns the actions that a restart runs before this one: the stop before a start, the demote before a promote. */
function findReverseActions({ task }: Action, resource: Resource): readonly Action[] {
  const reverseTask = task === 'start' ? 'stop' : task === 'promote' ? 'demote' : undefined;
  return reverseTask === undefined ? [] : findActions(resource, reverseTask);
}

/** Decides which instances of a group or clone the search enters. */
interface Chain {
  /** The probed resource. */
  readonly owner: Resource;
  readonly interleave: boolean;
  /** For an interleaved clone: the instance that depends on the probed resource. */
  readonly partner: Resource | undefined;
}

/** Whether a relation leads from a collective action to one of its instances; if interleaved, only to the partner. */
function isPartOfChain({ first, second }: Relation, { owner, interleave, partner }: Chain): boolean {
  const { resource } = first;
  const chained = second.resource;
  if (resource === undefined || getVariantRank(resource) < GROUP_RANK || chained === undefined) return false;
  if (owner.parent === resource || getVariantRank(chained) > GROUP_RANK || chained.parent !== resource)
    return false;
  return getVariantRank(resource) <= GROUP_RANK || !interleave || partner === chained;
}

/** An action ordered after a stop is ordered after the probes, too: a probe may find the resource active. */
function orderProbesLikeStops(ordering: Ordering): void {
  const { firstResource, secondResource, flags } = ordering;
  if (flags === ORDER.none || firstResource === undefined || firstResource === secondResource) return;
  if (ordering.firstTask !== 'stop') return;

  // A probe inside a container waits for the container's start, which follows its stop. The stop must not wait for that
  // probe.
  const isLauncherStop = firstResource.launcher === secondResource && ordering.secondTask === 'stop';
  if (secondResource !== undefined && isLauncherStop) return;

  const probes = findActions(firstResource, 'monitor');
  if (probes.length === 0) return;
  const secondActions = listSecondActions(ordering);
  for (const probe of probes) {
    for (const action of secondActions) {
      if (canFollowProbe(probe, action)) relate(probe, action, getProbeFlags(flags), ordering.origin);
    }
  }
}

function listSecondActions({ secondAction, secondResource, secondTask }: Ordering): readonly Action[] {
  if (secondAction !== undefined) return [secondAction];
  return secondResource === undefined ? [] : findActions(secondResource, secondTask);
}

/** Keeps the conditions of the stop's ordering, but not its effects: a probe must not make another action required. */
function getProbeFlags(flags: number): number {
  if (flags === ORDER.ifRequiredOnSameNode || flags === ORDER.ifOnSameNodeOrTarget) return flags;
  return ORDER.ordered | (flags & (ORDER.ifFirstUnmigratable | ORDER.ifOnSameNode));
}

function canFollowProbe(probe: Action, second: Action): boolean {
  // A probe can wait for the unfencing of its node, so the opposite relation would close a loop.
  if (second.task === 'stonith' && probe.node === second.node) {
    return second.meta.get('stonith_action')?.toLowerCase() !== 'on';
  }

  // The shutdown of a node does not depend on the resources of another node.
  const isOtherShutdown =
    second.task === 'do_shutdown' &&
    probe.node !== undefined &&
    second.node !== undefined &&
    probe.node !== second.node;
  return !isOtherShutdown;
}
