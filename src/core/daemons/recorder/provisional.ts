/**
 * Some decisions of the scheduler are provisional. A resource counts as stopped until its probe, and also during its demotion or
 * stop. The DC does not act on such a decision, so the record must not announce it.
 */
import type { Decision } from '../../events/event.ts';
import {
  type ActiveTransition,
  getActionPhase,
  getRunningActions,
  isProbe,
} from '../../transition/active-transition.ts';
import { listActions } from '../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../transition/graph.ts';

const isChange = ({ kind, operation }: GraphAction): boolean =>
  kind !== 'pseudo_event' && /^(?:start|stop|promote|demote|migrate_to|reload.*|stonith)$/.test(operation);

export const hasProbes = ({ synapses }: TransitionGraph): boolean => listActions(synapses).some(isProbe);

/** Whether the probes have confirmed the plan, or the transition changes something without them. */
export function isConfirmed(transition: ActiveTransition): boolean {
  const running = getRunningActions(transition);
  if (running.some(isChange)) return true;
  if (transition.abortPriority > 0 || running.some(isProbe)) return false;
  // A probe can wait for a free place on its node.
  return (
    running.length > 0 &&
    !transition.index.actions.some(
      action => getActionPhase(transition, action.id) === 'waiting' && isProbe(action),
    )
  );
}

const listChanges = (actions: readonly GraphAction[]) =>
  Map.groupBy(actions.filter(isChange), ({ resource }) => resource?.id);

/**
 * Returns a test for decisions that have none of their actions in the transition, because these wait for a long action. The
 * scheduler runs again after that one.
 */
export function createHeldTest(
  graph: TransitionGraph,
  transition: ActiveTransition | undefined,
): (decision: Decision, subject: string) => boolean {
  const planned = listChanges(listActions(graph.synapses));
  const started = listChanges(transition?.index.actions ?? []);
  return ({ from, to, isBlocked }, subject) => {
    const actions =
      planned.get(subject)?.filter(({ node }) => node?.name === from || node?.name === to) ?? [];
    const isStarted = ({ operation, node }: GraphAction): boolean =>
      started
        .get(subject)
        ?.some(other => other.operation === operation && other.node?.name === node?.name) === true;
    return isBlocked !== true && actions.length > 0 && !actions.some(isStarted);
  };
}
