/**
 * How the load of a node reduces the number of actions that the DC starts at the same time. The thresholds are those of
 * Pacemaker.
 */

import { COUNT, oneOf, record, type TypeOf } from '../base/shape.ts';

/** Each level leaves the node fewer actions. */
const LEVELS = ['normal', 'low', 'medium', 'high', 'extreme'] as const;
export type LoadLevel = (typeof LEVELS)[number];

export interface HostLoad {
  /** Mean number of running processes in the last minute. */
  readonly loadAverage: number;
  /** Share of the time since the last measurement in which the main thread of `pacemakerd` was busy: 0 to 1. */
  readonly daemonLoad: number;
}

interface Capacity {
  readonly processors: number;
  /** The option `load-threshold` as a number; 1 means that all processors are used. */
  readonly threshold: number;
}

export function computeLoadLevel(load: HostLoad, capacity: Capacity): LoadLevel {
  const daemonLevel = getDaemonLevel(load, capacity);
  const hostLevel = capacity.threshold > 0 ? getHostLevel(load, capacity) : 'normal';
  return LEVELS.indexOf(daemonLevel) > LEVELS.indexOf(hostLevel) ? daemonLevel : hostLevel;
}

/** `pacemakerd` works in one thread: when that is busy, further results would wait, however idle the host is. */
function getDaemonLevel({ daemonLoad }: HostLoad, { processors, threshold }: Capacity): LoadLevel {
  const maximum = processors === 1 ? 0.4 : 0.95;
  const limit = threshold > 0 ? Math.min(threshold, maximum) : maximum;
  return selectLevel(daemonLoad / limit, [0.8, 0.9, 1, 1.5]);
}

function getHostLevel({ loadAverage }: HostLoad, { processors, threshold }: Capacity): LoadLevel {
  const capacity = processors === 1 ? 0.6 : processors;
  return selectLevel(loadAverage / (capacity * threshold), [1.2, 1.6, 2]);
}

/** Returns the level for the number of limits that are exceeded. */
const selectLevel = (value: number, limits: readonly number[]): LoadLevel =>
  LEVELS[limits.filter(limit => value > limit).length] as LoadLevel;

/** The load of a node, as it has reported it to the DC. */
export const LOAD_REPORT = record({
  level: oneOf(...LEVELS),
  /** Maximum number of parallel actions without load. */
  actionLimit: COUNT,
});
export type LoadReport = TypeOf<typeof LOAD_REPORT>;

/** Actions that may run on the node at the same time: at least one. */
export function getActionLimit({ level, actionLimit }: LoadReport): number {
  const divisors = { normal: 1, low: 2, medium: 4, high: actionLimit, extreme: actionLimit };
  return Math.max(1, Math.floor(actionLimit / divisors[level]));
}

/**
 * A long action often causes the load that lowers a limit to one action. So the limit is raised until one action fits
 * beside those of earlier transitions, but not above the configured limit. A limit of 0 or less is none.
 */
export function leaveRoom(
  limit: number,
  { carried, configured }: Readonly<Record<'carried' | 'configured', number>>,
): number {
  if (limit <= 0) return limit;
  return Math.max(limit, Math.min(carried + 1, configured > 0 ? configured : Number.POSITIVE_INFINITY));
}

/**
 * Actions that may run in the whole cluster at the same time; 0 or less means no limit. One node with a high load limits
 * all, because it delays the cluster's messages.
 */
export function getBatchLimit(configured: number, levels: readonly LoadLevel[], nodeCount: number): number {
  if (configured < 0) return configured;
  const divisor = levels.includes('extreme') ? 4 : levels.includes('high') ? 2 : undefined;
  if (divisor === undefined) return configured;
  const limit = Math.max(1, Math.floor(nodeCount / divisor));
  return configured === 0 ? limit : Math.min(configured, limit);
}

/** Until a node has measured its load, which it does before it joins. */
export const UNKNOWN_LOAD: LoadReport = { level: 'normal', actionLimit: 1 };

/** The limit of a node on which `carried` actions of earlier transitions run. */
export const getNodeLimit = (load: LoadReport, carried: number): number =>
  leaveRoom(getActionLimit(load), { carried, configured: load.actionLimit });
