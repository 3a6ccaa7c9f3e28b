import type { AgentRun } from './agents.ts';
import type { ScheduledEvent } from './event-queue.ts';
import type { SimNode } from './node.ts';

type Host = Pick<SimNode, 'schedule' | 'random' | 'note'>;

const MAX_START_MS = 8000;

/**
 * Agents that have outlived their executor. The next executor kills them. But an agent may have passed a start on to
 * another process, such as the init system: only a stop cancels that.
 */
export class Orphans {
  readonly #node: Host;
  /** By service. */
  readonly #starts = new Map<string, ScheduledEvent>();
  #agents: ScheduledEvent[] = [];

  constructor(node: Host) {
    this.#node = node;
  }

  adopt({ service, action }: AgentRun, delay: number, applyEffect: () => void): void {
    const node = this.#node;
    const event = node.schedule(delay + (action === 'start' ? node.random.below(MAX_START_MS) : 0), () => {
      if (event.run === undefined) return;
      node.note(`the ${action} of ${service} takes effect without its executor`);
      applyEffect();
    });
    if (action !== 'start') this.#agents.push(event);
    else {
      this.cancelStart(service);
      this.#starts.set(service, event);
    }
  }

  cancelStart(service: string): void {
    const start = this.#starts.get(service);
    if (start !== undefined) start.run = undefined;
  }

  killAgents(): void {
    for (const agent of this.#agents) agent.run = undefined;
    this.#agents = [];
  }
}
