/** The changes of a transition, as sentences. */
import { memoize } from '../base/memoize.ts';
import { isChange, isStalled, listAwaited } from '../scheduler/explain/waits.ts';
import type { Change, ChangeKind } from '../scheduler/plan.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { getExecutedGraph } from './executed-graph.ts';
import { findFencingObstacle, isImpossibleFencing } from './impossible-fencing.ts';

/** An action of the cluster on a resource or a node. */
export interface Effect {
  readonly kind: ChangeKind;
  /** Id of the resource or name of the node. */
  readonly subject: string;
  /** `web moves from n1 to n2`. */
  readonly text: string;
  /** Why the scheduler plans it; empty if it gives no reason. */
  readonly reason: string;
  /** The service is not available for some time. */
  readonly isInterruption: boolean;
  /** In the plan of a change: the cluster does this without the change, too. */
  readonly isDueAnyway?: true;
}

type Describe = (change: { readonly from: string; readonly to: string }) => string;

const TEXTS: Readonly<Record<Exclude<ChangeKind, 'Leave'>, Describe>> = {
  Start: ({ to }) => `starts on ${to}`,
  Stop: ({ from }) => `stops on ${from}`,
  Restart: ({ to }) => `restarts on ${to}`,
  Recover: ({ to }) => `is recovered on ${to}`,
  Move: ({ from, to }) => `moves from ${from} to ${to}`,
  Migrate: ({ from, to }) => `migrates from ${from} to ${to} without interruption`,
  Reload: ({ to }) => `reloads its parameters on ${to}`,
  Promote: ({ to }) => `is promoted on ${to}`,
  Demote: ({ to }) => `is demoted on ${to}`,
  'Re-promote': ({ to }) => `is demoted and promoted on ${to}`,
  Fence: () => 'is fenced',
  Shutdown: () => 'is shut down',
};

const WITHOUT_INTERRUPTION: ReadonlySet<ChangeKind> = new Set(['Start', 'Migrate', 'Reload', 'Promote']);

/** Pacemaker's summary of a transition can differ from its graph. The nodes execute the graph. */
export const listEffects = memoize(({ changes, cluster, graph }: Schedule): readonly Effect[] => {
  const actions = getExecutedGraph(graph)
    .synapses.flatMap(synapse => synapse.actions)
    .filter(({ kind }) => kind === 'rsc_op');
  const findSubjects = (name: string) =>
    new Map(
      actions.flatMap(({ operation, resource, node }) =>
        operation === name ? [[resource?.longId ?? resource?.id ?? '', node?.name ?? ''] as const] : [],
      ),
    );
  const migrated = findSubjects('migrate_from');
  const listed = new Set(changes.flatMap(({ kind, subject }) => (kind === 'Leave' ? [] : subject)));
  // An order repeats the promotion of a primary after the restart of the first resource.
  const promotions = [...findSubjects('promote')].flatMap(([subject, to]) =>
    listed.has(subject) ? [] : ({ kind: 'Promote', subject, to } as const),
  );
  const isBlocked = (change: Change): boolean =>
    !(change.kind === 'Migrate' && migrated.has(change.subject)) &&
    (change.blocked || !isPossible(cluster, change));
  return [...changes.map(change => ({ ...change, blocked: isBlocked(change) })), ...promotions].flatMap(
    createEffect,
  );
});

/** The scheduler also plans actions that wait in a loop, and a fencing for which no device exists. */
function isPossible(cluster: Schedule['cluster'], { kind, subject, resource, fencing }: Change): boolean {
  const node = kind === 'Fence' && fencing !== 'on' ? cluster.nodeByName.get(subject) : undefined;
  if (node !== undefined) return findFencingObstacle(node) === '';
  const changed = resource && cluster.resourceByStatus.get(resource);
  if (changed === undefined) return true;
  const isStuck = changed.actions.some(action => isChange(action) && isStalled(action));
  return !isStuck && !listAwaited(changed).some(isImpossibleFencing);
}

function createEffect(change: Change): readonly Effect[] {
  const { kind, subject, from = '', to = from, reason = '', blocked } = change;
  if (kind === 'Leave') return [];
  if (change.fencing === 'on')
    return [{ kind, subject, text: `${subject} is unfenced`, reason, isInterruption: false }];
  const text = `${subject} ${TEXTS[kind]({ from, to })}${blocked ? ', but cannot now' : ''}`;
  return [{ kind, subject, text, reason, isInterruption: !WITHOUT_INTERRUPTION.has(kind) }];
}
