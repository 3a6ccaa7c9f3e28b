/** Compares the clocks of hosts. A login over ssh can take many seconds, so the offset of a clock is known only as a range. */

import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import type { HostCommand, HostResult } from '../system/ssh/host-command.ts';
import type { HostAccess } from './host-access.ts';
import { runOnHost } from './host-access.ts';

/** Seconds by which the clock of a host is ahead of that of this one. */
export interface ClockOffset {
  readonly min: number;
  readonly max: number;
}

/** The line that prints the host's time, at the begin and the end of a script. */
export const PRINT_TIME = 'echo "time $(date +%s.%N)"';

/** Larger differences confuse administrators who compare logs, and rules with dates. */
const MAX_DIFFERENCE_SECONDS = 5;

/** Runs a script that has `PRINT_TIME`. */
export async function runWithClock(
  session: HostAccess,
  host: ClusterHost,
  command: Omit<HostCommand, 'host'>,
): Promise<HostResult & { readonly clockOffset: ClockOffset }> {
  const begin = Date.now() / 1000;
  const result = await runOnHost(session, host, command);
  const end = Date.now() / 1000;
  const times = [...result.output.matchAll(/^time ([\d.]+)$/gm)].map(([, time]) => Number(time));
  return { ...result, clockOffset: { min: Math.max(...times) - end, max: Math.min(...times) - begin } };
}

/** The whole seconds by which two clocks certainly differ, if that deserves a warning. */
export function findClockDifference(left: ClockOffset, right: ClockOffset): number | undefined {
  const difference = Math.max(left.min - right.max, right.min - left.max);
  return difference > MAX_DIFFERENCE_SECONDS ? Math.round(difference) : undefined;
}
