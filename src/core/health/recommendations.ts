/** Timeouts that would have been long enough for the slowest measured runs, and for the pauses of Corosync. */
import { formatSeconds, formatSpan } from '../base/duration-text.ts';
import type { CorosyncTimes } from '../corosync/times.ts';
import type { ClusterEvent } from '../events/event.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { parseRole } from '../model/role.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute } from '../xml/element.ts';
import { indexPrimitives, listRecordedRuns, readTimeout } from './timing.ts';

/** An operation that needs more than this share of its timeout is likely to exceed it under load. */
const MAX_TIMEOUT_SHARE = 0.5;
const TIMEOUT_FACTOR = 3;
const TIMEOUT_STEP_MS = 10_000;
const TOKEN_FACTOR = 1.5;
/** Each failover would wait more than twice as long. */
const MAX_TOKEN_MS = 60_000;

const roundUp = (value: number, step: number): number => Math.ceil(value / step) * step;

interface Run {
  readonly resource: ResourceStatus;
  readonly operation: string;
  readonly interval: number;
  readonly node: string;
  readonly ms: number;
  readonly hasTimedOut: boolean;
}

/** The CIB has only the last run of an operation, and the first one of a monitor. The events have the others. */
function listRuns(status: ClusterStatus, events: readonly ClusterEvent[]): readonly Run[] {
  const findPrimitive = indexPrimitives(status);
  const recorded = listRecordedRuns(status).flatMap(({ record, ...run }) => {
    const { operation = '', interval, executionStatus } = record;
    return executionStatus === EXECUTION.done ? { ...run, operation, interval, hasTimedOut: false } : [];
  });
  const reported = events.flatMap(event => {
    // A failed run can have hung for any time. After a near miss, the service has usually been well.
    const isMiss = event.kind === 'near-miss' && event.operation === 'monitor';
    if (!isMiss && !(event.kind === 'result' && event.outcome === 'ok')) return [];
    const { operation, node, durationMs: ms, executionStatus } = event;
    const resource = findPrimitive(event.resource);
    if (resource === undefined) return [];
    const interval = isMiss ? (findMonitorInterval(resource) ?? 0) : 0;
    return { resource, operation, interval, node, ms, hasTimedOut: executionStatus === EXECUTION.timeout };
  });
  return [...recorded, ...reported];
}

/** The interval of the most frequent monitor for the present role. */
export function findMonitorInterval({ operations, role }: ResourceStatus): number | undefined {
  const intervals = operations.flatMap(({ name, interval, enabled, xml }) => {
    const monitoredRole = parseRole(attribute(xml, 'role') ?? 'Started');
    const isForRole = monitoredRole !== 'Stopped' && (monitoredRole === 'Promoted') === (role === 'Promoted');
    return name === 'monitor' && enabled && interval > 0 && isForRole ? interval : [];
  });
  return intervals.length === 0 ? undefined : Math.min(...intervals);
}

/** One line for each resource, by its id, so that the advice does not bury the findings. */
export function recommendTimeouts(
  status: ClusterStatus,
  events: readonly ClusterEvent[],
): ReadonlyMap<string, string> {
  const runs = listRuns(status, events).toSorted((left, right) => left.ms - right.ms);
  const longest = new Map(
    runs.map(run => [`${getDisplayId(run.resource)} ${run.operation} ${run.interval}`, run]),
  );
  const advice = [...longest.values()].flatMap(run => {
    const { resource, operation, interval, node, ms, hasTimedOut } = run;
    const timeoutMs = readTimeout(status, resource, run);
    if (ms <= timeoutMs * MAX_TIMEOUT_SHARE) return [];
    // The end of an agent follows its timeout by a moment.
    const recommendedMs = roundUp(TIMEOUT_FACTOR * (hasTimedOut ? ms - (ms % 1000) : ms), TIMEOUT_STEP_MS);
    const name = operation === 'monitor' && interval === 0 ? 'probe' : operation;
    const measure = `it took ${hasTimedOut ? 'more than ' : ''}${formatSpan(ms)} on ${node}`;
    const effect =
      operation === 'stop' && status.options.fencingEnabled
        ? '; a stop that times out can get the node fenced'
        : '';
    return {
      resource,
      text: `timeout=${recommendedMs / 1000}s for the ${name} of ${getDisplayId(resource)}: ${measure}, and has ${formatSeconds(timeoutMs)}${effect}`,
    };
  });
  const byId = Map.groupBy(advice, ({ resource }) => stripInstanceNumber(resource.id));
  return new Map([...byId].map(([id, same]) => [id, same.map(({ text }) => text).join('; ')]));
}

/** A time during which the Corosync of a host did not run. It records those above 80 % of the token timeout. */
export interface Pause {
  readonly node: string;
  readonly ms: number;
}

export function recommendToken({ tokenMs }: CorosyncTimes, pauses: readonly Pause[]): readonly string[] {
  const [longest] = pauses.toSorted((left, right) => right.ms - left.ms);
  const recommendedMs = roundUp(TOKEN_FACTOR * (longest?.ms ?? 0), 1000);
  if (longest === undefined || recommendedMs <= tokenMs) return [];
  if (recommendedMs > MAX_TOKEN_MS)
    return [
      `"crm cluster stop" on ${longest.node} before its host is paused: Corosync there has paused for ${formatSpan(longest.ms)}, which no sensible totem.token covers`,
    ];
  return [
    `totem.token ${recommendedMs} in corosync.conf: Corosync on ${longest.node} has paused for ${formatSpan(longest.ms)}, and a pause of ${formatSeconds(tokenMs)} can get a node fenced`,
  ];
}
