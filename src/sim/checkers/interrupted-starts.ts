import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import type { World } from '../world/world.ts';

/** Starts whose executor has ended while the host continued. Each can take effect until a stop succeeds or the host ends. */
export class InterruptedStarts {
  readonly #world: World;
  /** The interrupted starts, each with the time of its interruption. */
  readonly #starts = new Map<string, number>();

  constructor(world: World) {
    this.#world = world;
  }

  actionInterrupted(run: AgentRun): void {
    if (run.action !== 'start' || !this.#world.findHost(run.node)?.isPowered) return;
    this.#starts.set(this.#keyOf(run), this.#world.now);
  }

  actionEnded(run: AgentRun, status: number | undefined): void {
    if (run.action === 'stop' && status === OCF.ok) this.#starts.delete(this.#keyOf(run));
  }

  /** Whether the service of this run has such a start on its node. */
  has(run: AgentRun): boolean {
    return this.#starts.has(this.#keyOf(run));
  }

  /** Whether the start ran in Pacemaker's remote daemon, which keeps no record, and the cluster has lost its status since. */
  isForgotten(run: AgentRun): boolean {
    if (this.#world.settings.remotes?.release === 'own') return false;
    const { knownSince = 0 } = this.#world.findRemoteHost(run.node) ?? {};
    return knownSince > (this.#starts.get(this.#keyOf(run)) ?? knownSince);
  }

  #keyOf({ service, node }: AgentRun): string {
    return `${service} ${node} ${this.#world.findHost(node)?.boots}`;
  }
}
