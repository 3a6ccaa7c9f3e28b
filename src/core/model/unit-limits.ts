/** The time that systemd gives a unit to start and to stop, and the timeouts that the cluster needs for that. All are in seconds. */

export interface UnitLimits {
  /** `Infinity` for no limit, as in the next one. */
  readonly start: number;
  readonly stop: number;
  /** systemd grants the limit of the stop to each stop command, and once more to the processes after their signal. */
  readonly stopSteps: number;
  /** With `SendSIGKILL=no`, the processes outlast the limit, and the cluster's stop waits for them. */
  readonly killsProcesses: boolean;
}

/** The limit of a unit without settings of its own. */
export const USUAL_LIMIT = 90;
/** For systemd to kill the processes after its limit, and to report that. */
const MARGIN = 10;
/** For a unit whose limit is unknown or infinite. */
export const USUAL_TIMEOUT = USUAL_LIMIT + MARGIN;

export const getStartTimeout = ({ start }: UnitLimits): number =>
  Number.isFinite(start) ? start + MARGIN : USUAL_TIMEOUT;

export function getStopTimeout({ stop, stopSteps, killsProcesses }: UnitLimits): number {
  if (!Number.isFinite(stop)) return USUAL_TIMEOUT;

  const timeout = stop * stopSteps + MARGIN;
  return killsProcesses ? timeout : Math.max(timeout, USUAL_TIMEOUT);
}

/** With a shorter timeout, the cluster can fence the host while systemd still lets the program save. */
export const getLeastStopTimeout = ({ stop }: UnitLimits): number =>
  Number.isFinite(stop) ? stop : USUAL_TIMEOUT;
