/**
 * The record of a database names a standby with all commits. But in maintenance no monitor keeps that true, and a person can have
 * ended the wait for it. Only the primary's disk would show that.
 */

import { sectionOf } from '../../core/cib/sections.ts';
import { listDatabases } from '../../core/health/databases.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { readRecord } from '../../core/replication/record.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

const isInMaintenance = (status: ClusterStatus, id: string, node: string): boolean =>
  isTrue(status.nodeByName.get(node)?.attributes.get('maintenance') ?? '') ||
  status.resourceById.get(id)?.children.some(({ flags }) => flags.maintenance) === true;

export function listUnwatchedPrimaries(
  input: ScheduleInput,
  { before, after }: Comparison,
): readonly Finding[] {
  return listDatabases(after).flatMap(({ id, server }): readonly Finding[] => {
    const { primary, standby } = readRecord(sectionOf(input.cib, 'crm_config') ?? input.cib, server) ?? {};
    if (primary === undefined || standby === undefined) return [];
    if (!isInMaintenance(before, id, primary) || isInMaintenance(after, id, primary)) return [];
    if (readClusterStatus(input).nodeByName.get(primary)?.online) return [];
    const message = `${primary} was lost during the maintenance of ${id}, and ${standby} can now take over: if you have let ${primary} commit without its standby, those commits are lost unless you first bring ${primary} back, and start both servers by hand`;
    return [createFinding('unwatched-primary', { object: id, message })];
  });
}
