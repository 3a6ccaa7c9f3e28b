/** The risk of a change that gives a unit less time to stop than systemd does. */

import { sectionOf } from '../../core/cib/sections.ts';
import { describeShortStop } from '../../core/health/short-stops.ts';
import { indexResources } from '../../core/health/ties.ts';
import { readTimeout } from '../../core/health/timing.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import { getLeastStopTimeout, type UnitLimits } from '../../core/model/unit-limits.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { compareConfigurations } from '../risks/comparison.ts';
import { createFinding, type Finding } from '../risks/finding.ts';

export interface UnitStop {
  readonly id: string;
  /** As the type of its agent. */
  readonly unit: string;
  readonly timeoutMs: number;
}

export interface HostLimits {
  readonly host: string;
  readonly limits: UnitLimits;
}

const listUnitStops = (status: ClusterStatus): readonly UnitStop[] =>
  [...indexResources(status)].flatMap(([id, resource]) => {
    const { agent } = resource;
    if (agent === undefined || !mayBeUnit(agent)) return [];
    return {
      id,
      unit: agent.type,
      timeoutMs: readTimeout(status, resource, { operation: 'stop', interval: 0 }),
    };
  });

/** The units that are new, or that have less time than before. The health names the others. */
export function listShortenedStops(input: ScheduleInput, changed: XmlElement): readonly UnitStop[] {
  const isSame = (name: 'resources' | 'op_defaults'): boolean =>
    sectionOf(input.cib, name) === sectionOf(changed, name);
  if (isSame('resources') && isSame('op_defaults')) return [];

  const { before, after } = compareConfigurations(input, changed);
  const oldById = new Map(listUnitStops(before).map(stop => [stop.id, stop]));
  return listUnitStops(after).filter(({ id, unit, timeoutMs }) => {
    const old = oldById.get(id);
    return old?.unit !== unit || old.timeoutMs > timeoutMs;
  });
}

/** Names the host with the longest limit. */
export function judgeStop(stop: UnitStop, hosts: readonly HostLimits[]): readonly Finding[] {
  const [slowest] = hosts.toSorted(
    (left, right) => getLeastStopTimeout(right.limits) - getLeastStopTimeout(left.limits),
  );
  const message = slowest && describeShortStop({ ...stop, host: slowest.host }, slowest.limits);
  return message === undefined ? [] : [createFinding('short-stop', { object: stop.id, message })];
}
