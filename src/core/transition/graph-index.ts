/**
 * A graph with its references resolved. An action has a position in `actions`, and a synapse a place in `synapses`.
 *
 * Most actions of a large transition are ready, and wait only for room on their nodes. A lane has the synapses that wait for the
 * same room, such as the monitors of one node. When one of them finds its lane full, the DC examines no further one.
 */
import { isMigration } from '../operation-history/operation-record.ts';
import { findBusyNodes } from './actions.ts';
import type { GraphAction, Synapse } from './graph.ts';

export interface IndexedSynapse {
  readonly synapse: Synapse;
  readonly place: number;
  readonly lane: number;
  /** Positions. */
  readonly actions: readonly number[];
  readonly inputs: readonly number[];
}

export interface GraphIndex {
  /** The positions by the id of the action. */
  readonly positions: ReadonlyMap<number, number>;
  readonly actions: readonly GraphAction[];
  readonly synapses: readonly IndexedSynapse[];
  /** By position: the synapse of the action, and those that have it as an input. */
  readonly owners: readonly IndexedSynapse[];
  readonly successors: readonly (readonly IndexedSynapse[])[];
  readonly laneCount: number;
}

/** The lane for the synapses that do not run exactly one agent. It is never full. */
export const MIXED_LANE = 0;

/** `sorted` are the synapses of the actions, the most urgent one first. */
export function indexGraph(actions: readonly GraphAction[], sorted: readonly Synapse[]): GraphIndex {
  const positions = new Map(actions.map((action, position) => [action.id, position]));
  const lanes = new Map([['', MIXED_LANE]]);
  const owners = new Array<IndexedSynapse>(actions.length);
  const successors = actions.map((): IndexedSynapse[] => []);
  const synapses = sorted.map((synapse, place) => {
    const key = formatLaneKey(synapse);
    const entry = {
      synapse,
      place,
      lane: lanes.get(key) ?? lanes.size,
      actions: synapse.actions.map(({ id }) => positions.get(id) ?? 0),
      inputs: synapse.inputs.flatMap(({ id }) => positions.get(id) ?? []),
    };
    lanes.set(key, entry.lane);
    for (const position of entry.actions) owners[position] = entry;
    for (const position of entry.inputs) successors[position]?.push(entry);
    return entry;
  });
  return { positions, actions, synapses, owners, successors, laneCount: lanes.size };
}

/** It has each property of the action that `Limits.isLaneFull` may depend on. */
function formatLaneKey({ actions: [action, second] }: Synapse): string {
  if (action?.kind !== 'rsc_op' || second !== undefined) return '';
  const isRemote = action.routerNode !== undefined;
  return `${action.operation === 'monitor'} ${isMigration(action)} ${isRemote} ${findBusyNodes(action).join(' ')}`;
}
