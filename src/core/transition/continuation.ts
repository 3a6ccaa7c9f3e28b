/** Joins the rest of a running transition and the independent part of a new graph to one transition. */

import { assert } from '../base/assert.ts';
import {
  type ActiveTransition,
  beginTransition,
  getActionPhase,
  putMonitorsLast,
} from './active-transition.ts';
import type { GraphAction, Synapse } from './graph.ts';
import { getPhase, isSatisfied, setAbortPriority, setPhase } from './progress.ts';

/**
 * The synapses that are running, and those that can still fire: after an abort, for example, the notifications about
 * the running actions. Inputs that have ended are left out.
 */
export function listOpenSynapses(transition: ActiveTransition): readonly Synapse[] {
  const { index, abortPriority } = transition;
  const hasPhase = ({ actions }: Synapse, phase: string): boolean =>
    actions.some(({ id }) => getActionPhase(transition, id) === phase);
  const unmet = new Set(
    index.actions.filter((_, position) => !isSatisfied(transition, position)).map(({ id }) => id),
  );
  const synapses = index.synapses
    .map(({ synapse }) => synapse)
    .filter(
      synapse =>
        hasPhase(synapse, 'running') || (hasPhase(synapse, 'waiting') && synapse.priority >= abortPriority),
    )
    // A notification can be running although its input has failed.
    .map(synapse => ({
      ...synapse,
      inputs: hasPhase(synapse, 'running') ? [] : synapse.inputs.filter(({ id }) => unmet.has(id)),
    }));
  const successors = Map.groupBy(
    synapses.flatMap(synapse => synapse.inputs.map(({ id }) => ({ id, synapse }))),
    ({ id }) => id,
  );
  const missingInputs = new Map(synapses.map(synapse => [synapse, synapse.inputs.length]));
  const open = synapses.filter(({ inputs }) => inputs.length === 0);
  // The loop also visits the synapses that it adds.
  for (const { actions } of open) {
    for (const { synapse } of actions.flatMap(({ id }) => successors.get(id) ?? [])) {
      const count = (missingInputs.get(synapse) ?? 0) - 1;
      missingInputs.set(synapse, count);
      if (count === 0) open.push(synapse);
    }
  }
  return open;
}

export const listActions = (synapses: readonly Synapse[]): readonly GraphAction[] =>
  synapses.flatMap(({ actions }) => actions);

/** The ids of the actions, and those of inputs that the graph lacks. */
const listIds = (synapses: readonly Synapse[]): readonly number[] =>
  synapses.flatMap(({ actions, inputs }) => [...actions, ...inputs].map(({ id }) => id));

/** This id and all higher ones are unused. */
export const findFreeId = (synapses: readonly Synapse[]): number =>
  listIds(synapses).reduce((highest, id) => Math.max(highest, id), 0) + 1;

/** Adds actions that are running already. No other action waits for them. */
export function addRunningActions(
  transition: ActiveTransition,
  actions: readonly GraphAction[],
): ActiveTransition {
  const { synapses } = transition.graph;
  assert(
    !actions.some(({ id }) => transition.index.positions.has(id)),
    'an added action has an id of its own',
  );
  const added = actions.map((action, i) => ({
    id: synapses.length + i,
    priority: 0,
    actions: [action],
    inputs: [],
  }));
  const graph = { ...transition.graph, synapses: [...synapses, ...added] };
  const ids = actions.map(({ id }) => id);
  const draft = {
    ...transition,
    ...beginTransition(graph, putMonitorsLast, ids),
    completion: transition.completion,
  };
  for (const position of transition.index.actions.keys())
    setPhase(draft, position, getPhase(transition, position));
  setAbortPriority(draft, transition.abortPriority);
  return draft;
}

/** The open actions keep their ids, because these are in their transition keys. New actions with the same ids get others. */
export function appendSynapses(open: readonly Synapse[], added: readonly Synapse[]): readonly Synapse[] {
  if (open.length === 0) return added;
  const taken = new Set(listIds(open));
  const used = new Set([...taken, ...listIds(added)]);
  const replacements = new Map<number, number>();
  let free = 1;
  for (const id of taken) {
    while (used.has(free)) free += 1;
    used.add(free);
    replacements.set(id, free);
  }
  const renumber = <Item extends { readonly id: number }>(item: Item): Item =>
    taken.has(item.id) ? { ...item, id: replacements.get(item.id) } : item;
  const renumbered = added.map(synapse => ({
    ...synapse,
    actions: synapse.actions.map(renumber),
    inputs: synapse.inputs.map(renumber),
  }));
  return [...open, ...renumbered].map((synapse, id) => ({ ...synapse, id }));
}
