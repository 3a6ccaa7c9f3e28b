/** The change that lets the cluster rely on the watchdogs although `sbd` has disks. */

import type { Flaw } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import { readWatchdogOption } from '../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { type Comparison, listNew } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

/** A node that still reaches its disks does not reset itself without quorum. If no message reaches it, the wait ends while it runs. */
function listFlaws(status: ClusterStatus): readonly Flaw[] {
  const hasDisks = [...indexResources(status).values()].some(({ agent }) => agent?.type === 'fence_sbd');
  if (!hasDisks || readWatchdogOption(status) === 0) return [];

  const message =
    'with fencing-watchdog-timeout and the disks of sbd, a node can count as fenced while it runs; "crm cluster init sbd" changes between disks (-s DISK) and watchdogs (-S)';
  return [{ object: 'fencing-watchdog-timeout', message }];
}

export const listWatchdogsWithDisks = (comparison: Comparison): readonly Finding[] =>
  listNew(comparison, listFlaws).map(flaw => createFinding('watchdog-with-disks', flaw));
