/** The timeouts that the unit of a recipe needs. */
import type { Advice, Agent } from '../../../core/api/inventory.ts';
import { backend } from '../../data/live.ts';

/** By the name of the agent. A unit that this host lacks keeps the timeouts of the recipe, and the plan warns of it. */
export async function requestUnitAdvice(statements: string): Promise<Readonly<Record<string, Advice>>> {
  const advice: Record<string, Advice> = {};
  for (const [, name = ''] of statements.matchAll(/^primitive \S+ (systemd:\S+)/gm)) {
    const agent = await backend
      .request<Agent>(`GET agents/${encodeURIComponent(name)}`)
      .catch(() => undefined);
    if (agent !== undefined) advice[name] = agent.advice;
  }
  return advice;
}
