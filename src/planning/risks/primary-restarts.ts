/** The restart of one copy of a database, on the node of its primary. */

import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { Step } from '../steps.ts';
import { createFinding, type Finding } from './finding.ts';

/** The cluster would promote a standby meanwhile. Unlike a switchover, that move leaves a logical slot behind and empties the unlogged tables unasked. */
export function listPrimaryRestarts(input: ScheduleInput, steps: readonly Step[]): readonly Finding[] {
  return steps.flatMap(({ verb, subject, node }): readonly Finding[] => {
    if (verb !== 'restart' || node === undefined) return [];

    const [database] = listRunningDatabases(readClusterStatus(input), [stripInstanceNumber(subject)]);
    if (database === undefined || database.primary !== resolveNodeNameInCib(input.cib, node)) return [];

    const { id, primary } = database;
    const message = `a restart on ${primary} would move the primary of ${id} without the checks of a switchover; first run "crm resource switchover ${id}", or restart all copies`;
    return [createFinding('primary-restart', { object: id, message })];
  });
}
