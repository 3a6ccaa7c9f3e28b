/** Node attributes in which a daemon reports on its event loop. The name of the daemon follows each prefix. */

/** The disk or service that the daemon's threads wait for, such as `the disk of /var/log/pacemaker`. Absent if nothing is stalled. */
export const STALL_PREFIX = '#stall-';
export const STALL_SEPARATOR = '; ';
/** Private: the longest recent delay, in seconds. Absent if it is 0. */
export const DELAY_PREFIX = '#loop-delay-';

/** The disks and services that do not answer on a node with these attributes. */
export function readStalls(attributes: ReadonlyMap<string, string>): readonly string[] {
  const reports = [...attributes].filter(([name, value]) => name.startsWith(STALL_PREFIX) && value !== '');
  return [...new Set(reports.flatMap(([, value]) => value.split(STALL_SEPARATOR)))].sort();
}
