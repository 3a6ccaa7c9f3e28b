/** The lines of `--why` that come from the record of events. */
import type { ClusterEvent } from '../../events/event.ts';
import { findLastChange, findLastOutput, listFailedFencings } from '../../events/last-events.ts';
import { describeEvent } from '../../events/sentences.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import type { Explanation } from '../../scheduler/explain/explain.ts';
import { type CommonFields, flattenReasons } from '../../scheduler/explain/reason.ts';
import type { ClusterStatus } from '../../status/cluster-status.ts';
import { formatTime } from '../status/operation-text.ts';

/** The resources, constraints and nodes that keep services from running, and these services with their groups and clones. */
export function listInvolvedIds(
  status: ClusterStatus,
  explanations: readonly Explanation[],
): ReadonlySet<string> {
  const down = explanations.filter(({ goal }) => goal === 'runs' || goal === 'unblocked');
  const ids = new Set([
    ...down.map(({ subject }) => subject),
    ...flattenReasons(down.flatMap(({ reasons }) => reasons)).flatMap(reason => {
      const { kind, resource, constraint, node }: CommonFields = reason;
      const partner = reason.kind === 'colocation' ? reason.partner : undefined;
      const nodeIds = kind.startsWith('node-') ? [`node ${node}`, node] : [];
      return [resource, constraint, partner, ...nodeIds].filter(id => id !== undefined);
    }),
  ]);
  // The loop also visits the ids that it adds.
  for (const id of ids) ids.add(stripInstanceNumber(id)).add(status.resourceById.get(id)?.parent?.id ?? id);
  return ids;
}

/** The nodes whose fencing or unfencing the services wait for. */
export const listAwaitedNodes = (explanations: readonly Explanation[]): readonly string[] => [
  ...new Set(
    flattenReasons(explanations.flatMap(({ reasons }) => reasons)).flatMap(reason =>
      reason.kind === 'node-unclean' || reason.kind === 'unfencing-pending' ? reason.node : [],
    ),
  ),
];

export function formatLastEvents(
  events: readonly ClusterEvent[],
  ids: ReadonlySet<string>,
  { timeZone }: ClusterStatus,
  awaitedNodes: readonly string[] = [],
): readonly string[] {
  const format = (title: string, event: ClusterEvent | undefined): readonly string[] =>
    event === undefined
      ? []
      : [`${title}, ${formatTime(event.time, timeZone).slice(4, 19)}: ${describeEvent(event).at(-1)}`];
  return [
    ...listFailedFencings(events, awaitedNodes).flatMap(event => format('Last attempt', event)),
    ...format('Last message of an agent', findLastOutput(events, ids)),
    ...format('Last change', findLastChange(events, ids)),
  ];
}
