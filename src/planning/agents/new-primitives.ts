/** Completes the primitives that a statement or a recipe has just added to a draft. A value that a person has given always stays. */

import type { Advice } from '../../core/api/inventory.ts';
import { memoize } from '../../core/base/memoize.ts';
import type { Instant } from '../../core/base/time.ts';
import { getContentKey } from '../../core/crm-language/assign-ids.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { indexResources } from '../../core/health/ties.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import type { AgentName } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { formatAgent } from './metadata-checks.ts';
import { addOperations, type NewPrimitive, raiseTimeouts } from './new-operations.ts';
import { addSafeSettings } from './new-settings.ts';

/** A recipe has all its settings and operations. Only the timeouts of its unit depend on the hosts. */
export type Origin = 'statement' | 'recipe';

export interface Completion {
  readonly origin: Origin;
  /** By the full name of the agent. It lacks an agent without metadata. */
  readonly advice: Readonly<Record<string, Advice>>;
}

/** The primitives of the draft's last `load` that get something. */
export function listNewPrimitives(draft: Draft, origin: Origin, now: Instant): readonly NewPrimitive[] {
  const { ids, cib } = draft.getLoadedPrimitives();
  if (ids.size === 0) return [];

  const status = readClusterStatus({ cib, now });
  return listObjects(cib).flatMap(({ id, element }) => {
    const resource = ids.has(id) ? indexResources(status).get(id) : undefined;
    if (resource?.agent === undefined || !isCompleted(resource.agent, origin)) return [];

    // A script can erase the configuration, and declare the same resources again. That must change nothing.
    const stored = indexPrimitives(draft.original).get(id);
    if (stored !== undefined && origin === 'statement' && getContentKey(stored) === getContentKey(element))
      return [];
    return { id, element, stored, agent: resource.agent, resource, status, usedIds: draft.usedIds };
  });
}

const indexPrimitives = memoize(
  (cib: XmlElement): ReadonlyMap<string, XmlElement> =>
    new Map(
      listObjects(cib).flatMap(({ kind, id, element }) => (kind === 'primitive' ? [[id, element]] : [])),
    ),
);

function isCompleted(agent: AgentName, origin: Origin): boolean {
  if (origin === 'recipe') return mayBeUnit(agent);
  // The fencer has its own timeouts, and those of a connection decide when its node is fenced.
  return agent.standard !== 'stonith' && formatAgent(agent) !== 'ocf:pacemaker:remote';
}

/** Returns the notes for the user, each with the id of its primitive in front. */
export function completePrimitives(
  draft: Draft,
  primitives: readonly NewPrimitive[],
  { origin, advice }: Completion,
): readonly string[] {
  const notes: string[] = [];
  const complete = (primitive: NewPrimitive): XmlElement => {
    const { operations = [], notes: remarks = [] } = advice[formatAgent(primitive.agent)] ?? {};
    const { element, timed } = (origin === 'recipe' ? raiseTimeouts : addOperations)(primitive, operations);

    for (const { operation, text } of remarks)
      if (timed.includes(operation))
        notes.push(
          `${primitive.id}: ${text}; "crm configure set ${primitive.id}.${operation}.timeout TIME" changes that`,
        );
    return origin === 'recipe' ? element : addSafeSettings({ ...primitive, element });
  };

  draft.amend(primitives.map(complete));
  return notes;
}
