/**
 * Some decisions of the scheduler are provisional. A resource counts as stopped until its probe, and also during its demotion or
 * stop. The DC does not act on such a decision, so the record must not announce it.
 */
import { memoize } from '../../base/memoize.ts';
import type { Decision } from '../../events/event.ts';
import { isProbe } from '../../transition/actions.ts';
import { type ActiveTransition, getActionPhase } from '../../transition/active-transition.ts';
import { listActions } from '../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../transition/graph.ts';

const CHANGES = new Set('start stop promote demote migrate_to reload reload-agent stonith'.split(' '));

const isChange = ({ kind, operation }: GraphAction): boolean =>
  kind !== 'pseudo_event' && CHANGES.has(operation);

export const hasProbes = ({ synapses }: TransitionGraph): boolean => listActions(synapses).some(isProbe);

/** The ids of the running actions that change a resource or fence a node. */
export const listRunningChanges = (transition: ActiveTransition): readonly number[] =>
  listChanges(transition.runningExceptMonitors);

const listChanges = memoize((actions: ActiveTransition['running']): readonly number[] =>
  actions
    .listValues()
    .filter(isChange)
    .map(({ id }) => id),
);

/** Whether all probes have ended with the result that the scheduler has expected. */
export const isConfirmed = (transition: ActiveTransition): boolean =>
  transition.abortPriority === 0 && transition.openProbes === 0;

const groupChanges = memoize(({ synapses }: TransitionGraph) =>
  Map.groupBy(listActions(synapses).filter(isChange), ({ resource }) => resource?.id),
);

/**
 * Returns a test for the provisional decisions of a graph. A decision is provisional if the transition has none of its
 * actions, because these wait for a long action: the scheduler runs again after that one. While probes are open, it is also
 * provisional until one of its actions has begun.
 */
export function createProvisionalTest(
  graph: TransitionGraph,
  transition: ActiveTransition | undefined,
  { awaitsProbes }: { readonly awaitsProbes: boolean },
): (decision: Decision, subject: string) => boolean {
  // `graph` is the scheduler's result, and `transition` has the actions of it that the DC has taken on. It is absent after its end.
  const isCertain = ({ resource, operation, node }: GraphAction): boolean =>
    transition !== undefined &&
    (groupChanges(transition.graph).get(resource?.id) ?? []).some(
      other =>
        other.operation === operation &&
        other.node?.name === node?.name &&
        (!awaitsProbes || getActionPhase(transition, other.id) !== 'waiting'),
    );

  return ({ action, from, to, isBlocked }, subject) => {
    // A blocked decision has no action that could prove it, and a probe can still make it needless.
    if (isBlocked) return awaitsProbes;

    // The instances of an anonymous clone share one subject, so an action on another node proves nothing for this decision.
    const actions = (groupChanges(graph).get(subject) ?? []).filter(
      ({ node }) => node?.name === from || node?.name === to,
    );

    // A pending promotion replaces the record of the start, so an old failure seems to need a recovery.
    const proofs = actions.filter(({ operation }) => action !== 'recover' || operation !== 'promote');

    // A decision without such an action in the graph, as that to fence a node, has no proof to wait for.
    return proofs.length > 0 && !proofs.some(isCertain);
  };
}
