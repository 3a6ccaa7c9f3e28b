import type { ScheduledEvent } from '../base/event-queue.ts';
import type { AgentRun } from './agents.ts';
import type { SimNode } from './node.ts';

type Host = Pick<SimNode, 'schedule' | 'random' | 'note' | 'boots'>;

const MAX_START_MS = 8000;
const MIGRATION_MS = 10_000;

/**
 * Agents that have outlived their executor. The next executor kills them. But an agent may have passed a start on to
 * another process, such as the init system: only a stop cancels that. And a hypervisor continues a migration, at most until
 * the end of a stop.
 */
export class Orphans {
  readonly #node: Host;
  /** The starts by service. */
  readonly #starts = new Map<string, ScheduledEvent>();
  readonly #migrations = new Map<string, { readonly boots: number; readonly applyEffect: () => void }>();
  #agents: ScheduledEvent[] = [];

  constructor(node: Host) {
    this.#node = node;
  }

  adopt({ service, action }: AgentRun, delay: number, applyEffect: () => void): void {
    const node = this.#node;
    if (action === 'migrate_to') {
      this.#migrations.set(service, { boots: node.boots, applyEffect });
      node.schedule(delay + MIGRATION_MS, () => {
        if (this.#migrations.get(service)?.applyEffect === applyEffect) this.finishMigration(service);
      });
      return;
    }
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

  isMigrating(service: string): boolean {
    return this.#migrations.get(service)?.boots === this.#node.boots;
  }

  finishMigration(service: string): void {
    const migration = this.isMigrating(service) ? this.#migrations.get(service) : undefined;
    this.#migrations.delete(service);
    migration?.applyEffect();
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
