/** New resources for a systemd unit that another resource has. The stop of either would be a failure of the other. */

import { type Flaw, listServices } from '../../core/health/settings.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { Comparison } from './comparison.ts';
import { listNewClaims } from './shared-claims.ts';

/** By the id of the resource. */
const readUnits = (status: ClusterStatus): ReadonlyMap<string, string> =>
  new Map(
    listServices(status).flatMap(([id, { agent }]) =>
      agent && mayBeUnit(agent) ? [[id, agent.type.replace(/\.service$/, '')]] : [],
    ),
  );

export const listTakenUnits = (comparison: Comparison): readonly Flaw[] =>
  listNewClaims(comparison, readUnits).flatMap(({ object, claim, rival }) => {
    if (rival === undefined) return [];

    const remedy = `for a further address, run the recipe virtual-ip, and colocate it with ${rival}`;
    return { object, message: `the resource ${rival} has the unit ${claim} already; ${remedy}` };
  });
