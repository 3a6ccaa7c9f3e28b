/** A stop timeout below the unit's own limit: the cluster would fence a host whose program still saves its data. */

import { formatSeconds } from '../base/duration-text.ts';
import { getLeastStopTimeout, type UnitLimits } from '../model/unit-limits.ts';

interface Stop {
  readonly id: string;
  readonly timeoutMs: number;
  /** The host with these limits, unless its name precedes the sentence. */
  readonly host?: string;
}

/** A sentence without its full stop, or nothing if the timeout is enough. */
export function describeShortStop({ id, timeoutMs, host }: Stop, limits: UnitLimits): string | undefined {
  if (timeoutMs >= getLeastStopTimeout(limits) * 1000) return undefined;

  const systemd = host === undefined ? 'systemd' : `systemd on ${host}`;
  const limit = Number.isFinite(limits.stop) ? formatSeconds(limits.stop * 1000) : 'any time';
  return (
    `${systemd} gives ${id} ${limit} to stop, but its stop timeout is ${formatSeconds(timeoutMs)}, so a slow stop gets the node fenced; ` +
    `"crm configure default-timeouts ${id}" raises it`
  );
}
