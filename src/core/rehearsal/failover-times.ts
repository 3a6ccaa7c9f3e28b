/** Predicts how long each service is away after the loss of its node, and after a failure of its own. */

import { lookUp } from '../base/table.ts';
import { listLeaves } from '../health/copies.ts';
import { findMonitorInterval } from '../health/recommendations.ts';
import {
  findWatchdogWait,
  getFencingLimit,
  getVoteDelay,
  type HostTimes,
  predictTwoNodeDelay,
  readTimeout,
} from '../health/timing.ts';
import { listUnfenceableNodes } from '../health/unfenceable-nodes.ts';
import { extendTimeout, readExecutorOptions } from '../model/executor-options.ts';
import { parseInterval } from '../model/interval.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { type ClusterOptionName, readClusterOption } from '../model/options/registry.ts';
import { getDisplayId, getTopResource } from '../report/status/resource-properties.ts';
import { type Schedule, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { applyAssumptions } from './node-loss.ts';
import { getQueueTime } from './queue-time.ts';
import {
  type Durations,
  getEnd,
  getOperationLimit,
  isChanging,
  listPlannedActions,
  type TimedAction,
} from './timeline.ts';
import { assumeFailingStarts } from './unready-nodes.ts';

export interface FailoverTime {
  readonly resource: string;
  readonly node: string;
  /** Absent if the first transition does not start the resource, or does not promote another instance. */
  readonly times?: {
    /** With the recorded durations and the wait for a watchdog, but without a fence device, whose duration the CIB does not record. */
    readonly expectedMs: number;
    /** If the fencing and each operation succeed just before their timeouts. */
    readonly slowestMs: number;
  };
}

/** `durations`: from the record of events. A cleanup deletes those in the CIB. */
export type FailoverInput = HostTimes & { readonly durations?: Durations };

export function predictFailovers(status: ClusterStatus, times: FailoverInput): readonly FailoverTime[] {
  const unfenceable = listUnfenceableNodes(status).map(({ node }) => node);
  return status.nodes
    .filter(
      ({ kind, online, activeResources }) => kind === 'cluster' && online && activeResources.some(isService),
    )
    .flatMap(node =>
      unfenceable.includes(node.name)
        ? node.activeResources
            .filter(isService)
            .map(resource => ({ resource: getDisplayId(resource), node: node.name }))
        : predictForNode(status, node, times),
    );
}

/** The other instances of an anonymous clone run already. */
const isService = (resource: ResourceStatus): boolean =>
  !resource.flags.fenceDevice &&
  (resource.role === 'Promoted' || resource.flags.unique || getTopResource(resource).kind !== 'clone');

/** As in a Galera, whose other servers accept the writes already. */
function hasOtherPrimary(service: ResourceStatus, node: string): boolean {
  const isOtherPrimary = (instance: ResourceStatus): boolean =>
    instance.role === 'Promoted' &&
    getDisplayId(instance) === getDisplayId(service) &&
    instance.activeOn.some(({ name, online }) => online && name !== node);
  return service.role === 'Promoted' && listLeaves(getTopResource(service)).some(isOtherPrimary);
}

function predictForNode(
  status: ClusterStatus,
  { name: node, activeResources }: NodeStatus,
  times: FailoverInput,
): readonly FailoverTime[] {
  const { now, timeZone } = status;
  const cib = assumeFailingStarts(status, applyAssumptions(status, { lostNodes: [node] }));
  const recovery = schedule({ cib, now, timeZone });
  const { tokenMs = 0, consensusMs = 0, quorumDeviceMs = 0 } = times.corosync ?? {};
  const readOption = (name: ClusterOptionName): string =>
    readClusterOption(name, status.options.values) ?? '';
  const detectionMs = tokenMs + consensusMs + (parseInterval(readOption('transition-delay')) ?? 0);
  const limits = {
    node: Math.max(Number(readOption('node-action-limit')), 0) || 2 * (times.processors ?? 0),
    batch: Number(readOption('batch-limit')),
  };
  const delayMs = predictTwoNodeDelay(status, node, times);
  // The loss can delete the node's history, which has the durations.
  const expected = listPlannedActions(
    { graph: recovery.graph, status },
    { ...times.durations, ' stonith': findWatchdogWait(status, node, times) ?? delayMs },
  );
  const slowest = listPlannedActions(recovery, {
    ...listTimeouts(recovery),
    ' stonith': delayMs + getFencingLimit(status, node, times),
  });
  return activeResources.filter(isService).flatMap(service => {
    const resource = getDisplayId(service);
    const isEnd = (action: TimedAction): boolean =>
      action.operation === (service.role === 'Promoted' ? 'promote' : 'start') &&
      [action.resource, stripInstanceNumber(action.resource)].includes(resource);
    const [early, late] = [expected.findLast(isEnd), slowest.findLast(isEnd)];
    if (early === undefined || late === undefined)
      return hasOtherPrimary(service, node) ? [] : { resource, node };
    const expectedMs =
      detectionMs + getVoteDelay(times) + getEnd(early) + getQueueTime(expected, early, limits);
    const slowestMs = detectionMs + quorumDeviceMs + getEnd(late) + getQueueTime(slowest, late, limits);
    return { resource, node, times: { expectedMs, slowestMs } };
  });
}

export interface RestartTime {
  /** The longest wait for the monitor that finds the service ended. 0 with `early-monitor`. */
  readonly noticeMs: number;
  /** The same for a service whose monitors hang, with all their repetitions. */
  readonly slowestNoticeMs: number;
  /** Its stop and start, by the recorded durations. */
  readonly restartMs: number;
  /** If both succeed just before their timeouts, the stop in its last run. */
  readonly slowestRestartMs: number;
}

/** The recovery of a failed primitive, without that of other resources. Nothing if it has no monitor. */
export function predictRestart(
  status: ClusterStatus,
  resource: ResourceStatus,
  durations: Durations,
): RestartTime | undefined {
  const interval = findMonitorInterval(resource);
  if (interval === undefined) return undefined;
  const options = readExecutorOptions(resource.meta);
  const getLimit = (operation: string): number =>
    extendTimeout(
      operation,
      readTimeout(status, resource, { operation, interval: operation === 'monitor' ? interval : 0 }),
      options,
    );
  const operations =
    resource.role === 'Promoted' ? ['demote', 'stop', 'start', 'promote'] : ['stop', 'start'];
  const sum = (getTime: (operation: string) => number) =>
    operations.reduce((total, name) => total + getTime(name), 0);
  return {
    noticeMs: options.monitorsEarly ? 0 : interval,
    slowestNoticeMs: interval + getLimit('monitor'),
    restartMs: sum(operation => lookUp(durations, `${getDisplayId(resource)} ${operation}`) ?? 0),
    slowestRestartMs: sum(getLimit),
  };
}

const listTimeouts = ({ graph, status }: Schedule): Durations =>
  Object.fromEntries(
    graph.synapses
      .flatMap(({ actions }) => actions)
      .filter(
        action => action.kind !== 'pseudo_event' && (isChanging(action) || action.operation === 'notify'),
      )
      .map(action => [`${action.resource?.id ?? ''} ${action.operation}`, getOperationLimit(action, status)]),
  );
