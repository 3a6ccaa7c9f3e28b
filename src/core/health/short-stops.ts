/** A stop with less time than its unit or its agent needs: the cluster would fence a host whose program still saves its data. */

import { formatSeconds } from '../base/duration-text.ts';
import { getLeastStopTimeout, getStopTimeout, type UnitLimits } from '../model/unit-limits.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { hasGivenStopTimeout } from '../status/operation-timeouts.ts';
import { readTimeout } from './timing.ts';
import { isBelowTicket } from './untyped-stops.ts';

export interface Stop {
  readonly id: string;
  readonly timeoutMs: number;
  /** The operation, its template or `op_defaults` has the timeout. */
  readonly isTyped?: boolean;
  readonly isBelowTicket?: boolean;
  /** The cluster does not have the resource yet, so no command can change it. */
  readonly isNew?: boolean;
  /** The host with these limits, unless its name precedes the sentence. */
  readonly host?: string;
}

export const readStop = (status: ClusterStatus, id: string, resource: ResourceStatus): Stop => ({
  id,
  timeoutMs: readTimeout(status, resource, { operation: 'stop', interval: 0 }),
  isTyped: hasGivenStopTimeout(status, resource),
  isBelowTicket: isBelowTicket(status, resource),
});

/** A sentence without its full stop, or nothing if the timeout is enough. */
export function describeShortStop(stop: Stop, limits: UnitLimits): string | undefined {
  if (stop.timeoutMs >= getLeastStopTimeout(limits) * 1000) return undefined;

  const systemd = stop.host === undefined ? 'systemd' : `systemd on ${stop.host}`;
  const limit = Number.isFinite(limits.stop) ? formatSeconds(limits.stop * 1000) : 'any time';
  return `${systemd} gives ${stop.id} ${limit} to stop, ${describeShortage(stop, getStopTimeout(limits))}`;
}

/** Only OCF agents have an advice of their own. That of a remote connection is for a guest that still boots. */
export const hasStopAdvice = ({ agent, flags }: ResourceStatus): boolean =>
  agent?.standard === 'ocf' && !flags.remoteConnection;

/** The same for the timeout in the metadata of an agent. That is only an advice, so a typed timeout goes before it. */
export function describeIgnoredAdvice(stop: Stop, advisedMs: number): string | undefined {
  if (stop.isTyped || stop.timeoutMs >= advisedMs) return undefined;

  const advice = `the agent of ${stop.id} advises ${formatSeconds(advisedMs)} for a stop`;
  return `${advice}, ${describeShortage(stop, Math.ceil(advisedMs / 1000))}`;
}

const describeShortage = (stop: Stop, neededSeconds: number): string =>
  `but its stop timeout is ${formatSeconds(stop.timeoutMs)}, so a slow stop gets the node fenced; ${describeRemedy(stop, neededSeconds)}`;

function describeRemedy({ id, isBelowTicket, isNew, isTyped }: Stop, neededSeconds: number): string {
  // With the time that the service needs, it could still run when booth has granted its ticket to the other site.
  if (isBelowTicket)
    return isTyped
      ? 'it depends on a ticket, so give the unit a shorter TimeoutStopSec='
      : `it depends on a ticket, so give its primitive a timeout within booth's acquire-after, such as "op stop timeout=30s"`;

  return isNew
    ? `give its primitive "op stop timeout=${neededSeconds}s"`
    : `"crm configure default-timeouts ${id}" raises it`;
}
