/** How long operations have taken, for the forecast of a plan. */
import type { ClusterEvent, EventOfKind } from './event.ts';

/**
 * The last duration of each successful operation, by `RESOURCE OPERATION`. For a notification, such as `db post-promote`, it is
 * that of the slowest node: an agent may wait only on a replica, and the next action waits for all nodes.
 */
export function listDurations(events: readonly ClusterEvent[]): Readonly<Record<string, number>> {
  const results = events.filter(
    (event): event is EventOfKind<'result'> => event.kind === 'result' && event.outcome === 'ok',
  );
  const byKey = Map.groupBy(
    results,
    ({ resource, operation, notification = operation }) => `${resource} ${notification}`,
  );
  return Object.fromEntries(
    [...byKey].map(([key, runs]) => {
      const last = new Map(runs.map(run => [run.notification && run.node, run.durationMs]));
      return [key, Math.max(...last.values())];
    }),
  );
}
