/**
 * The scheduler, like Pacemaker's, orders a stop after the probes of dependent resources, and after the connection to the
 * resource's next node. An unfencing or the fencing of a guest can order these after the stop, and then nothing would run.
 * Both orderings only avoid needless work, so in a loop the stop goes first.
 */
import type { GraphAction, Synapse } from './graph.ts';

const isStop = ({ operation }: GraphAction): boolean => operation === 'stop' || operation === 'demote';

function canFollow(input: GraphAction | undefined, { node }: GraphAction): boolean {
  if (input?.operation !== 'start') return input?.operation === 'monitor';
  return input.resource?.type === 'remote' && input.resource.id !== node?.name;
}

export const indexByAction = (synapses: readonly Synapse[]): Map<number, Synapse> =>
  new Map(synapses.flatMap(synapse => synapse.actions.map(({ id }) => [id, synapse] as const)));

/** The id of the action, and those of all actions that it waits for, also through others. */
export function listAwaited(byId: ReadonlyMap<number, Synapse>, id: number): ReadonlySet<number> {
  const awaited = new Set([id]);
  // The loop also visits the ids that it adds.
  for (const later of awaited) for (const input of byId.get(later)?.inputs ?? []) awaited.add(input.id);
  return awaited;
}

export function breakLoops(synapses: readonly Synapse[]): readonly Synapse[] {
  if (!synapses.some(({ actions, inputs }) => inputs.length > 0 && actions.some(isStop))) return synapses;
  const byId = indexByAction(synapses);
  const awaitedById = new Map<number, ReadonlySet<number>>();
  const findAwaited = (id: number): ReadonlySet<number> => {
    const awaited = awaitedById.get(id) ?? listAwaited(byId, id);
    awaitedById.set(id, awaited);
    return awaited;
  };
  return synapses.map(synapse => {
    const stop = synapse.actions.find(isStop);
    if (stop === undefined) return synapse;
    const inputs = synapse.inputs.filter(({ id }) => {
      const input = byId.get(id)?.actions.find(action => action.id === id);
      return !canFollow(input, stop) || !findAwaited(id).has(stop.id);
    });
    return inputs.length === synapse.inputs.length ? synapse : { ...synapse, inputs };
  });
}
