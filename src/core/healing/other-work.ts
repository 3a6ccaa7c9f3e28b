/** A recovery comes first: a rehearsal occupies the scheduler's thread, so a due attempt waits briefly while the schedule has other work. */

import { isAttempting, type Retry } from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { GraphAction } from '../transition/graph.ts';
import { findFamily, listExecutedActions } from './services.ts';

/** A service that restarts again and again delays the healing of others by this much. */
export const MAX_DEFERRAL_MS = 5000;

const isIdleAction = ({ kind, operation }: GraphAction): boolean =>
  kind === 'pseudo_event' || operation === 'monitor';

/** Whether the schedule has an action that a rehearsal would delay. The actions of a family with an attempt or a running action wait anyway. */
function hasOtherWork(plan: Schedule, retries: readonly Retry[]): boolean {
  const { status } = plan;
  const running = [...status.resourceById.values()].filter(
    ({ pendingAction, pendingNode }) => pendingAction !== undefined && pendingNode?.online,
  );
  const waitingFamilies = new Set(
    [...retries.filter(isAttempting), ...running].map(({ id }) => findFamily(status, id)),
  );
  return listExecutedActions(plan).some(
    action => !isIdleAction(action) && !waitingFamilies.has(findFamily(status, action.resource?.id ?? '')),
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
