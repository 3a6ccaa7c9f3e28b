import { isAttempting, type Retry } from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { GraphAction } from '../transition/graph.ts';
import { findFamily, listExecutedActions } from './services.ts';

/** A service that restarts again and again delays the healing of others by this much. */
export const MAX_DEFERRAL_MS = 5000;

const isIdleAction = ({ kind, operation }: GraphAction): boolean =>
  kind === 'pseudo_event' || operation === 'monitor';

/** A rehearsal would delay these actions. Those of a family with a running action wait anyway. */
function hasOtherWork(plan: Schedule, retries: readonly Retry[]): boolean {
  const { status } = plan;
  const running = [...status.resourceById.values()].filter(
    ({ pendingAction, pendingNode }) => pendingAction !== undefined && pendingNode?.online,
  );
  const patient = new Set(
    [...retries.filter(isAttempting), ...running].map(({ id }) => findFamily(status, id)),
  );
  return listExecutedActions(plan).some(
    action => !isIdleAction(action) && !patient.has(findFamily(status, action.resource?.id ?? '')),
  );
}

export const isIdle = ({ graph }: Schedule): boolean =>
  graph.synapses.every(({ actions }) => actions.every(isIdleAction));

/** Since when the attempts that are due have waited, or 0 if they wait no longer. */
export function findDeferral(plan: Schedule, retries: readonly Retry[], deferredAt: number): number {
  const { now } = plan.status;
  const since = Math.min(deferredAt || now, now);
  return now < since + MAX_DEFERRAL_MS && hasOtherWork(plan, retries) ? since : 0;
}
