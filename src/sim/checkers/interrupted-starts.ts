import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import type { SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';

interface Witness {
  readonly node: SimNode;
  readonly boots: number;
  readonly supervisor: SimNode['supervisor'];
}

/** Starts whose executor has ended while the host continued. Each can take effect until a stop succeeds or the host ends. */
export class InterruptedStarts {
  readonly #world: World;
  /** With the cluster nodes as they were at the interruption. */
  readonly #starts = new Map<string, readonly Witness[]>();

  constructor(world: World) {
    this.#world = world;
  }

  actionInterrupted(run: AgentRun): void {
    if (run.action !== 'start' || !this.#world.findHost(run.node)?.isPowered) return;
    const witnesses = this.#world.nodes.map(node => ({
      node,
      boots: node.boots,
      supervisor: node.supervisor,
    }));
    this.#starts.set(this.#keyOf(run), witnesses);
  }

  actionEnded(run: AgentRun, status: number | undefined): void {
    if (run.action === 'stop' && status === OCF.ok) this.#starts.delete(this.#keyOf(run));
  }

  /** Whether the service of this run has such a start on its node. */
  has(run: AgentRun): boolean {
    return this.#starts.has(this.#keyOf(run));
  }

  /** The record of a start on a remote node ends when its holder has lost its power, and no `pacemakerd` has continued. */
  isForgotten(run: AgentRun): boolean {
    const witnesses = this.#starts.get(this.#keyOf(run)) ?? [];
    return (
      this.#world.findNode(run.node) === undefined &&
      witnesses.some(({ node, boots }) => node.boots !== boots || !node.isPowered) &&
      witnesses.every(({ node, supervisor }) => supervisor === undefined || node.supervisor !== supervisor)
    );
  }

  #keyOf({ service, node }: AgentRun): string {
    return `${service} ${node} ${this.#world.findHost(node)?.boots}`;
  }
}
