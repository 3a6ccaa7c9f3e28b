import { listActions } from '../../core/transition/continuation.ts';
import type { ComputedPlan } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** The migrations whose source has lost its executor or its connection between their plan and its stop. */
export class LostMigrations {
  readonly #world: World;
  /** By resource and source: the executor or connection at the time of the plan. */
  readonly #reporters = new Map<string, unknown>();

  constructor(world: World) {
    this.#world = world;
  }

  addPlanned({ graph }: ComputedPlan): void {
    for (const { operation, resource, node } of listActions(graph.synapses)) {
      if (operation === 'migrate_to' && resource && node && !this.has(resource.id, node.name))
        this.#reporters.set(`${resource.id} ${node.name}`, this.#findReporter(node.name));
    }
  }

  /** The source has stopped the resource. */
  end(resource: string, node: string): void {
    if (!this.has(resource, node)) this.#reporters.delete(`${resource} ${node}`);
  }

  has(resource: string, node: string): boolean {
    const key = `${resource} ${node}`;
    return this.#reporters.has(key) && this.#reporters.get(key) !== this.#findReporter(node);
  }

  #findReporter(node: string): unknown {
    return this.#world.findNode(node)?.executor ?? this.#world.findRemoteHost(node)?.daemon?.newestClient;
  }
}
