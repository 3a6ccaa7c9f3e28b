import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import type { World } from '../world/world.ts';

/** Starts whose executor has ended while the host continued. Each can take effect until a stop succeeds or the host ends. */
export class InterruptedStarts {
  readonly #world: World;
  readonly #keys = new Set<string>();

  constructor(world: World) {
    this.#world = world;
  }

  actionInterrupted(run: AgentRun): void {
    if (run.action === 'start' && this.#world.findHost(run.node)?.isPowered) this.#keys.add(this.#keyOf(run));
  }

  actionEnded(run: AgentRun, status: number | undefined): void {
    if (run.action === 'stop' && status === OCF.ok) this.#keys.delete(this.#keyOf(run));
  }

  /** Whether the service of this run has such a start on its node. */
  has(run: AgentRun): boolean {
    return this.#keys.has(this.#keyOf(run));
  }

  #keyOf({ service, node }: AgentRun): string {
    return `${service} ${node} ${this.#world.findHost(node)?.boots}`;
  }
}
