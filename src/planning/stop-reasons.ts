/** Pacemaker's summary gives "node availability" for nearly every stop, also for a requested one. A plan names the cause in its place. */

import type { Effect } from '../core/rehearsal/effects.ts';
import { formatReason } from '../core/report/explanation/reason-text.ts';
import { startInquiry } from '../core/scheduler/explain/inquiry.ts';
import { explainStopped } from '../core/scheduler/explain/obstacles.ts';
import { findResource } from '../core/scheduler/explain/plan-queries.ts';
import type { Reason } from '../core/scheduler/explain/reason.ts';
import type { Schedule } from '../core/scheduler/schedule.ts';

const GENERAL_REASON = 'node availability';

export function explainStops(
  effects: readonly Effect[],
  transitions: readonly Schedule[],
): readonly Effect[] {
  const clusters = new Map(
    transitions.flatMap(({ changes, cluster }) =>
      changes.flatMap(({ kind, subject }) => (kind === 'Stop' ? [[subject, cluster] as const] : [])),
    ),
  );
  return effects.map(effect => {
    const cluster = clusters.get(effect.subject);
    if (effect.reason !== GENERAL_REASON || cluster === undefined) return effect;
    const resource = findResource(cluster, effect.subject);
    const cause = resource && explainStopped(startInquiry(cluster), resource).find(holdsOnAllNodes);
    return cause === undefined ? effect : { ...effect, reason: formatReason(cause) };
  });
}

/** With other causes, no node is available indeed. */
function holdsOnAllNodes(reason: Reason): boolean {
  if (reason.kind === 'colocation')
    return (
      reason.partner === reason.primary && reason.colocationScore > 0 && reason.partnerNodes.length === 0
    );
  return reason.kind === 'target-role' || reason.kind === 'stop-all';
}
