/** Compares the stop timeout of a service with the limit of its unit on this host. */

import type { HostFinding } from '../core/cib/node-checks.ts';
import { describeShortStop } from '../core/health/short-stops.ts';
import { readTimeout } from '../core/health/timing.ts';
import { mayBeUnit } from '../core/model/known-agents.ts';
import { getLeastStopTimeout, USUAL_LIMIT } from '../core/model/unit-limits.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { hasGivenStopTimeout } from '../core/status/operation-timeouts.ts';
import { readUnitLimits } from '../system/systemd/unit-limits.ts';
import type { Service } from './services.ts';
import { listUnits, type Units } from './units.ts';

export function findShortStop(status: ClusterStatus, service: Service, units: Units): readonly HostFinding[] {
  const { id, agent, resource, mayRunHere } = service;
  const [unit] = listUnits(service).flatMap(name => units.get(name) ?? []);
  const limits = unit && mayRunHere && mayBeUnit(agent) ? readUnitLimits(unit) : undefined;
  if (limits === undefined) return [];

  const timeoutMs = readTimeout(status, resource, { operation: 'stop', interval: 0 });
  const text = describeShortStop({ id, timeoutMs }, limits);
  if (text === undefined) return [];

  // The author of the unit has asked for more time. The usual limit says nothing about the program, and most stop at once.
  const isSlow = limits.stop > USUAL_LIMIT;
  const isChosen = !isSlow && hasGivenStopTimeout(status, resource);
  return [
    {
      level: isSlow ? 'warning' : 'advice',
      text,
      leastStopMs: getLeastStopTimeout(limits) * 1000,
      ...(isChosen && { isNote: true }),
    },
  ];
}
