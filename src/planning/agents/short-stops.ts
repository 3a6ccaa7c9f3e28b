/** The risk of a change that gives a resource less time to stop than its unit or its agent needs. */

import { sectionOf } from '../../core/cib/sections.ts';
import {
  describeIgnoredAdvice,
  describeShortStop,
  hasStopAdvice,
  readStop,
  type Stop,
} from '../../core/health/short-stops.ts';
import { indexResources } from '../../core/health/ties.ts';
import type { Tests } from '../../core/messages/inspection.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import { getLeastStopTimeout, type UnitLimits } from '../../core/model/unit-limits.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { AgentName, ClusterStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { compareConfigurations } from '../risks/comparison.ts';
import { createFinding, type Finding } from '../risks/finding.ts';
import { formatAgent } from './metadata-checks.ts';

export interface AgentStop extends Stop {
  readonly agent: AgentName;
}

export interface HostLimits {
  readonly host: string;
  readonly limits: UnitLimits;
}

const listStops = (status: ClusterStatus): readonly AgentStop[] =>
  [...indexResources(status)].flatMap(([id, resource]) => {
    const { agent } = resource;
    if (agent === undefined || !(mayBeUnit(agent) || hasStopAdvice(resource))) return [];
    return { ...readStop(status, id, resource), agent };
  });

/** A constraint or a tag can put a resource below a ticket. */
const DECIDING_SECTIONS = ['resources', 'op_defaults', 'constraints', 'tags'] as const;

/** The resources that are new, or that have less time than before. The health names the others. */
export function listShortenedStops(input: ScheduleInput, changed: XmlElement): readonly AgentStop[] {
  if (DECIDING_SECTIONS.every(name => sectionOf(input.cib, name) === sectionOf(changed, name))) return [];

  const { before, after } = compareConfigurations(input, changed);
  const oldById = new Map(listStops(before).map(stop => [stop.id, stop]));
  return listStops(after).flatMap(stop => {
    // The advice of an agent is no limit, so its metadata are not needed for a typed timeout.
    if (stop.isTyped && !mayBeUnit(stop.agent)) return [];

    const old = oldById.get(stop.id);
    if (old === undefined || formatAgent(old.agent) !== formatAgent(stop.agent))
      return { ...stop, isNew: true };
    return old.timeoutMs > stop.timeoutMs ? stop : [];
  });
}

/** The facts that the hosts must bring for these stops. */
export function listStopTests(stops: readonly AgentStop[]): Pick<Tests, 'units' | 'advisers'> {
  const agents = new Map(stops.map(({ agent }) => [formatAgent(agent), agent]));
  const { units = [], advisers = [] } = Object.groupBy(agents.values(), agent =>
    mayBeUnit(agent) ? 'units' : 'advisers',
  );
  return { units: [...new Set(units.map(({ type }) => type))], advisers };
}

/** Names the host with the longest limit. */
export function judgeStop(stop: Stop, hosts: readonly HostLimits[]): readonly Finding[] {
  const [slowest] = hosts.toSorted(
    (left, right) => getLeastStopTimeout(right.limits) - getLeastStopTimeout(left.limits),
  );
  return toFindings(stop, slowest && describeShortStop({ ...stop, host: slowest.host }, slowest.limits));
}

/** `advisedMs` is the timeout of `stop` in the metadata of the agent. */
export const judgeAdvisedStop = (stop: Stop, advisedMs: number): readonly Finding[] =>
  toFindings(stop, describeIgnoredAdvice(stop, advisedMs));

/** A typed timeout is a finding of its own kind: the administrator may know that the program needs less than its limit. */
function toFindings({ id, isTyped }: Stop, message: string | undefined): readonly Finding[] {
  if (message === undefined) return [];
  return [createFinding(isTyped ? 'short-stop' : 'short-untyped-stop', { object: id, message })];
}
