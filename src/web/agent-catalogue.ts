/** The descriptions of all installed agents. Each costs a run of the agent, so they are read once, in the background. */
import type { AgentDescription, AgentKind, Catalogue } from '../core/api/inventory.ts';
import { readInstalledAgent } from './agent-metadata.ts';
import type { Agents } from './services.ts';

/** The rest of a long text rarely has a word that somebody searches. */
const MAX_HELP_LENGTH = 400;

export class AgentCatalogue {
  readonly #agents: Agents;
  readonly #descriptions = new Map<string, AgentDescription>();
  readonly #reading = new Set<AgentKind>();

  constructor(agents: Agents) {
    this.#agents = agents;
  }

  /** Returns the descriptions so far. */
  async read(kind: AgentKind): Promise<Catalogue> {
    const installed = (await this.#agents.list()).filter(
      name => name.startsWith('stonith:') === (kind === 'fence'),
    );
    const names = kind === 'fence' ? installed : [...installed, ...(await this.#agents.listUnits())];
    const missing = names.filter(name => !this.#descriptions.has(name));
    if (!this.#reading.has(kind)) void this.#describe(kind, missing);
    return {
      agents: names.map(name => this.#descriptions.get(name) ?? { name, summary: '', help: '' }),
      isComplete: missing.length === 0,
    };
  }

  /** One agent at a time: the host has services to run. */
  async #describe(kind: AgentKind, names: readonly string[]): Promise<void> {
    this.#reading.add(kind);
    for (const name of names) {
      const agent = await readInstalledAgent(this.#agents, name).catch(() => undefined);
      const help = agent?.help.replace(/\s+/g, ' ').slice(0, MAX_HELP_LENGTH) ?? '';
      this.#descriptions.set(name, { name, summary: agent?.summary ?? '', help });
    }
    this.#reading.delete(kind);
  }
}
