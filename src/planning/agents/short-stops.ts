/** The risk of a change that gives a resource less time to stop than its unit or its agent asks for. */

import { sectionOf } from '../../core/cib/sections.ts';
import {
  describeIgnoredAdvice,
  describeShortStop,
  readStop,
  type Stop,
} from '../../core/health/short-stops.ts';
import { indexResources } from '../../core/health/ties.ts';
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

export interface UnitStop extends Stop {
  /** As the type of its agent. */
  readonly unit: string;
}

export interface HostLimits {
  readonly host: string;
  readonly limits: UnitLimits;
}

const listStops = (status: ClusterStatus): readonly AgentStop[] =>
  [...indexResources(status)].flatMap(([id, resource]) => {
    const { agent, flags } = resource;
    if (agent === undefined || flags.fenceDevice || flags.remoteConnection) return [];
    return { ...readStop(status, id, resource), agent };
  });

/** A constraint or a tag can put a resource below a ticket. */
const DECIDING_SECTIONS = ['resources', 'op_defaults', 'constraints', 'tags'] as const;

/** The resources that are new, or that have less time than before. The health names the others. */
function listChangedStops(input: ScheduleInput, changed: XmlElement): readonly AgentStop[] {
  if (DECIDING_SECTIONS.every(name => sectionOf(input.cib, name) === sectionOf(changed, name))) return [];

  const { before, after } = compareConfigurations(input, changed);
  const oldById = new Map(listStops(before).map(stop => [stop.id, stop]));
  return listStops(after).flatMap(stop => {
    const old = oldById.get(stop.id);
    if (old === undefined || formatAgent(old.agent) !== formatAgent(stop.agent))
      return { ...stop, isNew: true };
    return old.timeoutMs > stop.timeoutMs ? stop : [];
  });
}

/** The units for `judgeStop`. */
export const listShortenedStops = (input: ScheduleInput, changed: XmlElement): readonly UnitStop[] =>
  listChangedStops(input, changed).flatMap(({ agent, ...stop }) =>
    mayBeUnit(agent) ? { ...stop, unit: agent.type } : [],
  );

/** The resources for `judgeAdvisedStop`. Only OCF agents have an advice of their own. */
export const listUntypedStops = (input: ScheduleInput, changed: XmlElement): readonly AgentStop[] =>
  listChangedStops(input, changed).filter(({ agent, isTyped }) => agent.standard === 'ocf' && !isTyped);

/** Names the host with the longest limit. */
export function judgeStop(stop: UnitStop, hosts: readonly HostLimits[]): readonly Finding[] {
  const [slowest] = hosts.toSorted(
    (left, right) => getLeastStopTimeout(right.limits) - getLeastStopTimeout(left.limits),
  );
  return toFindings(stop, slowest && describeShortStop({ ...stop, host: slowest.host }, slowest.limits));
}

/** `advisedMs` is the timeout of `stop` in the metadata of the agent. */
export const judgeAdvisedStop = (stop: Stop, advisedMs: number): readonly Finding[] =>
  toFindings(stop, describeIgnoredAdvice(stop, advisedMs));

/** A person who has typed a timeout may know that the program needs less than its limit. */
function toFindings({ id, isTyped }: Stop, message: string | undefined): readonly Finding[] {
  if (message === undefined) return [];
  return [createFinding(isTyped ? 'short-stop' : 'short-untyped-stop', { object: id, message })];
}
