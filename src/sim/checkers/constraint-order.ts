import type { ClientRequest } from '../../core/messages/client.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { type FaultKind, HARMLESS_FAULTS, primitivesOf, type Settings } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

interface Ordering {
  readonly first: string;
  readonly second: string;
}

/** Orderings of single services. Clones and migrations stop one copy while another one continues. */
function findOrderings({ constraints, resources, features }: Settings): readonly Ordering[] {
  const servicesOf = (id: string): readonly string[] =>
    resources
      .filter(
        spec =>
          spec.id === id && (spec.kind === 'primitive' || (spec.kind === 'group' && !features.clonesGroup)),
      )
      .flatMap(primitivesOf)
      .filter(({ migratable }) => !migratable)
      .map(primitive => primitive.id);
  const orderings = constraints.filter(({ kind }) => kind === 'order');
  const optional = orderings.filter(({ score }) => score !== 'INFINITY');
  // As in Pacemaker, an optional ordering can hide a mandatory one between the same resources.
  return orderings
    .filter(({ first, second }) => !optional.some(other => other.first === first && other.second === second))
    .flatMap(constraint =>
      servicesOf(constraint.first).flatMap(first =>
        servicesOf(constraint.second).map(second => ({ first, second })),
      ),
    );
}

/**
 * Mandatory ordering constraints hold across nodes: the second service starts after the first one has started, and has
 * begun to stop before the first one does. This holds until a node is lost: two partitions cannot wait for each other.
 */
export class ConstraintOrderChecker extends Checker {
  readonly #world: World;
  #orderings: readonly Ordering[];
  /** Absent: never started, or stopped. `uncertain`: an operation has failed, or a stop is running. */
  readonly #states = new Map<string, 'started' | 'uncertain'>();

  constructor(world: World) {
    super();
    this.#world = world;
    this.#orderings = findOrderings(world.settings);
  }

  override faultInjected(kind: FaultKind): void {
    const keepsNodesTogether =
      kind === 'end-service' || (HARMLESS_FAULTS.includes(kind) && kind !== 'upgrade-corosync');
    if (!keepsNodesTogether) this.#orderings = [];
  }

  override nodeLeft(): void {
    this.#orderings = [];
  }

  /** Until its next probe, a service without a history counts as stopped. */
  override clientRequested(request: ClientRequest): void {
    if (request.kind === 'controller' && request.operation === 'refresh') this.#orderings = [];
  }

  override actionStarted({ service, action }: AgentRun): void {
    for (const { first, second } of this.#orderings) {
      if (action === 'start' && service === second && !this.#states.has(first))
        this.#world.fail('constraint-order', `${second} is started before ${first}`);
      if (action === 'stop' && service === first && this.#states.get(second) === 'started')
        this.#world.fail('constraint-order', `${first} is stopped before ${second}`);
    }
    if (action === 'stop') this.#states.set(service, 'uncertain');
  }

  override actionEnded({ service, action }: AgentRun, status: number | undefined): void {
    if (action === 'start' && status === OCF.ok) this.#states.set(service, 'started');
    else if (action === 'stop' && status === OCF.ok) this.#states.delete(service);
    else if (status !== OCF.ok && this.#states.has(service)) this.#recordFailure(service);
    else if (action === 'monitor' && status === OCF.ok && !this.#states.has(service)) {
      // A failed start has left the service active.
      this.#states.set(service, 'uncertain');
    }
  }

  /** A blocked member keeps its group from stopping. Other stops do not wait for that, see `active-transition.ts`. */
  #recordFailure(service: string): void {
    this.#states.set(service, 'uncertain');
    const blocked = this.#world.settings.resources
      .map(primitivesOf)
      .find(members => members.some(({ id, onFail }) => id === service && onFail === 'block'));
    for (const { id } of blocked ?? []) if (this.#states.has(id)) this.#states.set(id, 'uncertain');
  }
}
