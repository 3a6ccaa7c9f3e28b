/** The jobs of the timer resources, as the status has them. */

import { readJobStates } from '../cib/job-states.ts';
import { cutOffRun, isTimerAgent, type JobState } from '../model/jobs.ts';
import type { ClusterStatus, ResourceStatus } from './cluster-status.ts';

export const isTimer = ({ agent }: ResourceStatus): boolean => isTimerAgent(agent);

/** Absent for any other resource, and before the first start of the timer. */
export function findJobState({ cib }: ClusterStatus, timer: ResourceStatus): JobState | undefined {
  const state = isTimer(timer) ? readJobStates(cib).get(timer.id) : undefined;
  if (state === undefined || timer.activeOn.some(({ name }) => name === state.node)) return state;

  // A fenced node reports no end of its run, and the next start of the timer may be far away.
  return { node: state.node, next: undefined, runningSince: undefined, last: cutOffRun(state) };
}

/** Whether a stop of the resource would cut off a run: that of a timer, or of a timer among its members. */
export const isJobRunning = (status: ClusterStatus, resource: ResourceStatus): boolean =>
  findJobState(status, resource)?.runningSince !== undefined ||
  resource.children.some(child => isJobRunning(status, child));

export interface TimerJob {
  readonly timer: ResourceStatus;
  readonly state: JobState;
}

/** The timers that have reported their job. */
export const listJobs = (status: ClusterStatus): readonly TimerJob[] =>
  [...readJobStates(status.cib).keys()].flatMap(id => {
    const timer = status.resourceById.get(id);
    const state = timer && findJobState(status, timer);
    return timer && state ? { timer, state } : [];
  });

/** Whether the stop of this primitive interrupts nothing. The timer of a clone or of a remote node reports no run, so it never counts. */
export function isIdleTimer(status: ClusterStatus, id: string): boolean {
  const timer = status.resourceById.get(id);
  if (timer === undefined || !isTimer(timer) || isJobRunning(status, timer)) return false;
  const isCloned = [timer.parent, timer.parent?.parent].some(parent => parent?.kind === 'clone');
  return !isCloned && timer.activeOn.every(({ kind }) => kind === 'cluster');
}
