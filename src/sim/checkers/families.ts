/** Which services of a simulated configuration can affect each other. */
import { stripInstanceNumber } from '../../core/model/names.ts';
import { primitivesOf, type ResourceSpec, type Settings } from '../settings.ts';
import { listNamedNodes } from '../world/remote/configuration.ts';
import { GUEST, GUEST_BUNDLE } from '../world/remote/settings.ts';

/** Resources that constraints connect. A change of one of them can require a stop of the others. */
export interface Family {
  readonly resources: readonly string[];
  /** Nothing outweighs the stickiness of the resources, so a change of other resources or nodes does not move them. */
  isPinned: boolean;
}

/** A promotion score can move an instance to a node that has none. */
const isSticky = (resource: ResourceSpec, nodes: number): boolean =>
  resource.kind !== 'bundle' &&
  (resource.kind !== 'promotable' || (resource.max ?? nodes) >= nodes) &&
  primitivesOf(resource).every(({ stickiness }) => stickiness > 0);

/** The resource that stands for the parts of a bundle, and for the connection to a guest. */
function findLeader(id: string): string {
  if (id.startsWith(GUEST_BUNDLE.id) || id === GUEST_BUNDLE.resource) return GUEST_BUNDLE.id;
  if (id === GUEST.node) return GUEST.launcher;
  return id.startsWith('bundle') ? 'bundle' : id;
}

export class Families {
  /** The families by id of a resource or primitive. */
  readonly #families = new Map<string, Family>();

  constructor({ resources, constraints, nodes: members, remotes }: Settings) {
    const nodes = members + listNamedNodes(remotes).length;
    for (const resource of resources) {
      const ids = new Set([resource.id]);
      // The loop also visits the ids that it adds.
      for (const id of ids) {
        for (const { kind, first, second } of constraints)
          if (kind !== 'location' && (first === id || second === id)) ids.add(first).add(second);
      }
      const isPinned =
        resources.every(other => !ids.has(other.id) || isSticky(other, nodes)) &&
        !constraints.some(({ kind, first }) => kind !== 'order' && ids.has(first));
      const family = this.#families.get(resource.id) ?? { resources: [...ids], isPinned };
      for (const id of [...ids, ...primitivesOf(resource).map(({ id }) => id)])
        this.#families.set(id, family);
    }
  }

  /** The family of a resource or service. Resources that clients add have no constraints and no stickiness. */
  of(name: string): Family {
    const id = findLeader(stripInstanceNumber(name));
    const family = this.#families.get(id) ?? { resources: [id], isPinned: false };
    this.#families.set(id, family);
    return family;
  }
}
