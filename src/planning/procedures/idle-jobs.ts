/** A timer has no clients. While its job is not running, its stop interrupts nothing. */

import { listPrimitives } from '../../core/healing/services.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { isJobRunning, isTimer } from '../../core/status/jobs.ts';

/** Whether the resource consists of timers. */
export function isJob({ resourceById }: ClusterStatus, id: string): boolean {
  const resource = resourceById.get(id);
  return resource !== undefined && listPrimitives(resource).every(isTimer);
}

export function isIdleJob(status: ClusterStatus, id: string): boolean {
  const resource = status.resourceById.get(id);
  return resource !== undefined && isJob(status, id) && !isJobRunning(status, resource);
}
