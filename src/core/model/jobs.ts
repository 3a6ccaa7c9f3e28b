/** A *job* is the unit that a timer of systemd starts, and a *run* is one execution of it. Times are milliseconds since 1970. */

/** `cut-off`: the stop of the timer or the loss of its node has ended the run. `missed`: no node has reported a run for a due time. */
export const RUN_RESULTS = ['succeeded', 'failed', 'cut-off', 'missed'] as const;
export type RunResult = (typeof RUN_RESULTS)[number];

export interface LastRun {
  readonly result: RunResult;
  /** Its begin, or the due time of a missed run. */
  readonly time: number;
  readonly node: string;
  /** The cause of a failure, without any output of the job. */
  readonly reason: string | undefined;
}

export interface JobState {
  /** The node that had the timer at the last report. */
  readonly node: string;
  /** The next due time. A timer without `OnCalendar=` has none. */
  readonly next: number | undefined;
  readonly runningSince: number | undefined;
  /** The last run that is over. */
  readonly last: LastRun | undefined;
}

/** By the ids of the timers. */
export type JobStates = ReadonlyMap<string, JobState>;

/** The last run after the loss of the timer's node. */
export const cutOffRun = ({ node, runningSince, last }: JobState): LastRun | undefined =>
  runningSince === undefined ? last : { result: 'cut-off', time: runningSince, node, reason: undefined };

export const isTimerAgent = (
  agent: { readonly standard: string; readonly type: string } | undefined,
): boolean =>
  agent !== undefined && /^(?:systemd|service)$/.test(agent.standard) && agent.type.endsWith('.timer');
