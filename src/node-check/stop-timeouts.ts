/** Compares the stop timeout of a service with the limit of its unit, or the advice of its agent, on this host. */

import type { HostFinding } from '../core/cib/node-checks.ts';
import {
  describeIgnoredAdvice,
  describeShortStop,
  hasStopAdvice,
  readStop,
} from '../core/health/short-stops.ts';
import { mayBeUnit } from '../core/model/known-agents.ts';
import { getLeastStopTimeout, USUAL_LIMIT } from '../core/model/unit-limits.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readUnitLimits } from '../system/systemd/unit-limits.ts';
import { mayRequestMetadata, readAdvisedStop } from './agent-programs.ts';
import type { Inquiry } from './inquiry.ts';
import type { Service } from './services.ts';
import { listUnits, type Units } from './units.ts';

export function findShortStop(status: ClusterStatus, service: Service, units: Units): readonly HostFinding[] {
  const { id, agent, resource, mayRunHere } = service;
  const [unit] = listUnits(service).flatMap(name => units.get(name) ?? []);
  const limits = unit && mayRunHere && mayBeUnit(agent) ? readUnitLimits(unit) : undefined;
  if (limits === undefined) return [];

  const stop = readStop(status, id, resource);
  const text = describeShortStop(stop, limits);
  if (text === undefined) return [];

  // The author of the unit has asked for more time. The usual limit says nothing about the program, and most stop at once.
  const isSlow = limits.stop > USUAL_LIMIT;
  const isChosen = !isSlow && stop.isTyped;
  return [
    {
      level: isSlow ? 'warning' : 'advice',
      text,
      leastStopMs: getLeastStopTimeout(limits) * 1000,
      ...(isChosen && { isNote: true }),
    },
  ];
}

export async function findIgnoredAdvice(
  inquiry: Inquiry,
  status: ClusterStatus,
  service: Service,
): Promise<readonly HostFinding[]> {
  const { id, agent, resource, mayRunHere } = service;
  const stop = readStop(status, id, resource);
  if (stop.isTyped || !mayRunHere || !hasStopAdvice(resource) || !mayRequestMetadata(service)) return [];

  const leastStopMs = await readAdvisedStop(inquiry, agent);
  const text = describeIgnoredAdvice(stop, leastStopMs);
  return text === undefined ? [] : [{ level: 'warning', text, leastStopMs }];
}
