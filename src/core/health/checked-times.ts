/** Judges the times in the stored checks of the nodes. The present CIB gives the wait for a watchdog. */

import { isFencedByWatchdog, readWatchdogOption } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { listCurrentChecks } from './node-checks.ts';
import { type BrokenCondition, listBrokenConditions } from './unsafe-times.ts';

export function listUnsafeTimes(status: ClusterStatus): readonly BrokenCondition[] {
  const conditions = [...listCurrentChecks(status)].flatMap(([{ name }, { times }]) => {
    if (times === undefined) return [];
    const isAwaited = status.options.fencingEnabled && isFencedByWatchdog(status, name);
    return listBrokenConditions(times, isAwaited ? readWatchdogOption(status) : 0);
  });

  // All nodes usually have the same times.
  return [...new Map(conditions.map(condition => [condition.message, condition])).values()];
}
