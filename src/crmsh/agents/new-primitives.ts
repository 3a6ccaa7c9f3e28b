/** Gives the primitives that the shell has just loaded their operations and their safe settings. */

import type { Advice } from '../../core/api/inventory.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import type { AgentReference } from '../../core/daemons/contract.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import { adviseForUnit, readAdvice } from '../../planning/agents/advice.ts';
import { formatAgent } from '../../planning/agents/metadata-checks.ts';
import { completePrimitives, listNewPrimitives, type Origin } from '../../planning/agents/new-primitives.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';
import { readDraftMetadata } from './installed.ts';

export async function completeLoadedPrimitives(session: Session, origin: Origin): Promise<void> {
  const { draft } = session;
  if (draft === undefined) return;
  const primitives = listNewPrimitives(draft, origin, hostTime().now);

  const advice: Record<string, Advice> = {};
  for (const { agent } of primitives) {
    const found = await requestAdvice(session, draft, agent);
    if (found !== undefined) advice[formatAgent(agent)] = found;
  }

  for (const note of completePrimitives(draft, primitives, { origin, advice })) session.info(note);
}

/** Nothing for an agent without metadata on this host. The check of its statement reports that. */
export async function requestAdvice(
  session: Session,
  draft: Draft,
  agent: AgentReference,
): Promise<Advice | undefined> {
  if (mayBeUnit(agent)) {
    const { requestUnitLimits } = await import('./unit-limits.ts');
    const hosts = await requestUnitLimits(session, draft, agent.type);
    return adviseForUnit(hosts.map(({ limits }) => limits));
  }

  const metadata = await readDraftMetadata(session, agent);
  return metadata.ok ? readAdvice(metadata.root) : undefined;
}
