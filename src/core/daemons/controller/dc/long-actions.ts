/**
 * When the scheduler runs although the transition has not ended: see `carried-actions.ts` for the next transition.
 *
 * A database can need ten minutes to start, and the recovery of a web server must not wait for that. A family is a set of
 * resources that groups, clones and constraints connect.
 */

import { memoize } from '../../../base/memoize.ts';
import { addDuration, type Instant, instant, seconds } from '../../../base/time.ts';
import { isRetriedAt } from '../../../cib/healing-notes.ts';
import { type ActiveTransition, getActionPhase } from '../../../transition/active-transition.ts';
import { Families } from '../../../transition/families.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { isOpen } from './carried-actions.ts';
import type { DcState } from './dc-state.ts';

/** Most actions end within this time, and a plan with their results is the better one. */
const LONG_ACTION = seconds(1);
/** The other follow-ups are left for the end of the transition. */
const MAX_EARLY_FOLLOW_UPS = 2;
/** More running actions are a large transition in progress, whose end is worth waiting for. */
const MAX_RUNNING_AT_FOLLOW_UP = 20;

export function recordDispatch(turn: Turn, actions: readonly GraphAction[]): void {
  const { now } = turn.env;
  const recent = turn.state.dcState?.recentDispatches.filter(({ longAt }) => longAt > now) ?? [];

  // A retry of `self-heal` often hangs until its timeout. It counts as long at once, so that no recovery waits for it.
  const awaited = actions.filter(
    ({ resource, node }) =>
      !(resource && node && isRetriedAt(turn.state.cib, { resource: resource.id, node: node.name })),
  );

  const dispatch = { ids: awaited.map(({ id }) => id), longAt: addDuration(now, LONG_ACTION) };
  updateDcState(turn, { recentDispatches: [...recent, dispatch] });
}

/** From when all running actions count as long. Some of them may not have started, until their node has answered a recall. */
export function findLongAt({ activeTransition, recentDispatches, recalls }: DcState): Instant | undefined {
  if (activeTransition === undefined) return undefined;

  // The last actions of a dispatch are the most likely ones to be running.
  const isRunning = (id: number) => getActionPhase(activeTransition, id) === 'running';
  const longAt = recentDispatches.findLast(({ ids }) => ids.findLast(isRunning) !== undefined)?.longAt;
  return instant(Math.max(longAt ?? 0, ...recalls.values()));
}

/** Why the scheduler runs during the transition; `undefined` if it does not. */
export function findEarlyRun(
  dcState: DcState,
  transition: ActiveTransition,
  now: Instant,
): 'change' | 'follow-up' | undefined {
  // Short actions are worth waiting for. Without any running action, the transition ends or stalls by itself.
  const hasShortActions = (findLongAt(dcState) ?? now) > now;
  if (hasShortActions || transition.runningCount === 0) return undefined;

  // A recovery must not wait for the long actions. The completion is `restart` after a change or a failure that needs a new
  // transition. A recheck is a run at a set time, such as the end of a `failure-timeout`.
  const { carried, recheckAt, followUps, plannedConfiguration } = dcState;
  const isRecheckDue = recheckAt !== undefined && recheckAt <= now;
  if (transition.completion === 'restart' || isRecheckDue) return 'change';

  // The actions that were held for this one can be planned now.
  for (const [id, { isAwaited }] of carried) if (isAwaited && !isOpen(transition, id)) return 'change';

  // Without a change, a family that has finished gets the follow-up that the end of the transition would bring.
  // An abort without `restart` waits on purpose, as after an impossible fencing. A DC without a planned configuration has only
  // adopted actions, and no families.
  const isAborted = transition.abortPriority > 0;
  if (followUps >= MAX_EARLY_FOLLOW_UPS || isAborted || plannedConfiguration === undefined) return undefined;

  // A transition without carried actions is undisturbed, and runs as it was planned and shown to the administrator.
  if (carried.size === 0 || transition.runningCount > MAX_RUNNING_AT_FOLLOW_UP) return undefined;
  return hasFinishedFamily(plannedConfiguration)(transition) ? 'follow-up' : undefined;
}

/** Whether all actions of some family have ended. */
const hasFinishedFamily = memoize((configuration: XmlElement) => {
  const families = new Families([configuration]);
  return memoize((transition: ActiveTransition): boolean => {
    const actions = transition.index.actions.filter(({ resource }) => resource !== undefined);
    const byFamily = Map.groupBy(actions, ({ resource }) => families.of(resource?.id ?? ''));
    return [...byFamily.values()].some(actions => !actions.some(({ id }) => isOpen(transition, id)));
  });
});
