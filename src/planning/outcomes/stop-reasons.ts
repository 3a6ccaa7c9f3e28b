/** Pacemaker's summary gives "node availability" for nearly every stop, also for a requested one. A plan names the cause in its place. */

import type { Effect } from '../../core/rehearsal/effects.ts';
import { formatReason } from '../../core/report/explanation/reason-text.ts';
import { abridgeCauses } from '../../core/report/explanation/relevance.ts';
import { startInquiry } from '../../core/scheduler/explain/inquiry.ts';
import { explainStopped } from '../../core/scheduler/explain/obstacles.ts';
import { findResource } from '../../core/scheduler/explain/plan-queries.ts';
import type { CommonFields, Reason } from '../../core/scheduler/explain/reason.ts';
import type { Resource } from '../../core/scheduler/model/resource.ts';
import { getTopResource } from '../../core/scheduler/model/tree.ts';
import type { Schedule } from '../../core/scheduler/schedule.ts';
import type { Step, Verb } from '../base/steps.ts';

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
    return { ...effect, reason: (resource && describeStop(cluster, resource)) || effect.reason };
  });
}

const MAX_CAUSES = 3;

/** The fencing has an effect of its own, with the reason. */
const formatCause = (cause: Reason): string =>
  cause.kind === 'node-unclean' ? `${cause.node} must be fenced` : formatReason(cause);

function describeStop(cluster: Schedule['cluster'], resource: Resource): string {
  const reasons = explainStopped(startInquiry(cluster), resource);
  const general = reasons.find(holdsOnAllNodes);
  if (general !== undefined) return formatReason(general);

  // The cause on its present node comes first. Of a clone, the other nodes have their own instances.
  const isHere = (reason: CommonFields): boolean =>
    resource.activeOn.some(({ name }) => name === reason.node);
  const here = reasons.filter(isHere);
  const isInstance = getTopResource(resource).kind === 'clone';
  const causes = isInstance && here.length > 0 ? here : [...here, ...reasons];
  return abridgeCauses(
    causes.map(cause => ({ ...cause, text: formatCause(cause) })),
    MAX_CAUSES,
  ).join('; ');
}

function holdsOnAllNodes(reason: Reason): boolean {
  if (reason.kind === 'colocation')
    return (
      reason.partner === reason.primary && reason.colocationScore > 0 && reason.partnerNodes.length === 0
    );
  return reason.kind === 'target-role' || reason.kind === 'stop-all';
}

const FENCING_REASONS: Readonly<Partial<Record<Verb, string>>> = {
  fence: 'an administrator requests it',
  confirm: 'an administrator confirms that it is off',
};

/** A plan assumes the loss of a node in the place of these steps. That loss is not their reason. */
export const explainFencings = (effects: readonly Effect[], steps: readonly Step[] = []): readonly Effect[] =>
  effects.map(effect => {
    const reasons = steps.flatMap(
      ({ verb, subject }) => (subject === effect.subject && FENCING_REASONS[verb]) || [],
    );
    return effect.kind === 'Fence' && reasons[0] !== undefined ? { ...effect, reason: reasons[0] } : effect;
  });
