/** Judges the times in the stored checks of the nodes. The present CIB gives the wait for a watchdog. */

import { readNodeChecks } from '../cib/node-checks.ts';
import { isFencedByWatchdog, readWatchdogOption } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { type BrokenCondition, listBrokenConditions } from './unsafe-times.ts';

export function listUnsafeTimes(status: ClusterStatus): readonly BrokenCondition[] {
  const conditions = [...readNodeChecks(status.cib)].flatMap(([name, { times }]) => {
    // An offline node cannot renew its result after a correction.
    if (times === undefined || !status.nodes.some(node => node.name === name && node.online)) return [];

    const isAwaited = status.options.fencingEnabled && isFencedByWatchdog(status, name);
    return listBrokenConditions(times, isAwaited ? readWatchdogOption(status) : 0);
  });

  // All nodes usually have the same times.
  return [...new Map(conditions.map(condition => [condition.message, condition])).values()];
}
