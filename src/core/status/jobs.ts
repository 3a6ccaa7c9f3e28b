/** The jobs of the timer resources, as the status has them. */

import { readJobStates } from '../cib/job-states.ts';
import { isTimerAgent, type JobState } from '../model/jobs.ts';
import type { ClusterStatus, ResourceStatus } from './cluster-status.ts';

export const isTimer = ({ agent }: ResourceStatus): boolean => isTimerAgent(agent);

/** Absent for any other resource, and before the first start of the timer. */
export function findJobState({ cib }: ClusterStatus, timer: ResourceStatus): JobState | undefined {
  const state = isTimer(timer) ? readJobStates(cib).get(timer.id) : undefined;
  if (state === undefined || timer.activeOn.some(({ name }) => name === state.node)) return state;

  // A fenced node reports no end of its run, and the next start of the timer may be far away.
  const { node, runningSince: time } = state;
  const last =
    time === undefined ? state.last : { result: 'cut-off' as const, time, node, reason: undefined };
  return { node, next: undefined, runningSince: undefined, last };
}

/** Whether a stop of the resource would cut off a run: that of a timer, or of a timer among its members. */
export const isJobRunning = (status: ClusterStatus, resource: ResourceStatus): boolean =>
  findJobState(status, resource)?.runningSince !== undefined ||
  resource.children.some(child => isJobRunning(status, child));
