/** How long operations have taken, for the forecast of a plan. */
import { nameWarmUp } from '../model/url-check.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import { isAnswered, listUnansweredPeriods } from './unanswered.ts';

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
  const operations = [...byKey].map(([key, runs]) => {
    const last = new Map(runs.map(run => [run.notification && run.node, run.durationMs]));
    return [key, Math.max(...last.values())] as const;
  });

  const warmUps = listUnansweredPeriods(events)
    .filter(period => period.isWarmUp && isAnswered(period))
    .map(({ resource, from, to }) => [nameWarmUp(resource), to - from] as const);
  return Object.fromEntries([...operations, ...warmUps]);
}
