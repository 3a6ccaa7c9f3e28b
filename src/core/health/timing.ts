/** Compares the timeouts of Corosync, `sbd` and fencing with each other, and reads those of operations. */
import { formatSeconds } from '../base/duration-text.ts';
import { type CorosyncTimes, getVoteTime } from '../corosync/times.ts';
import { type Device, getDelayRange } from '../daemons/fencer/device.ts';
import { hasChosenDelay, TWO_NODE_DELAY } from '../daemons/fencer/two-node-delay.ts';
import { readActionTimeout } from '../model/fence-parameters.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../model/names.ts';
import type { OperationRecord } from '../operation-history/operation-record.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { PlacedDevice } from '../scheduler/device-placement.ts';
import { findFenceCoverage, listFenceDevices, readWatchdogOption } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { findOperation, readOperationMeta } from '../status/operations.ts';
import { describeShortConsensus, getWatchdogWait, listBrokenConditions } from './unsafe-times.ts';
import { findUntypedStopTimeout } from './untyped-stops.ts';

/** The times that are not in the CIB, in milliseconds. */
export interface HostTimes {
  /** The number of processors of each host. They determine the default of `node-action-limit`. */
  readonly processors?: number | undefined;
  readonly corosync?: CorosyncTimes | undefined;
  readonly sbd?: { readonly watchdogMs: number; readonly messageWaitMs?: number | undefined } | undefined;
}

/** Returns a sentence for each time that does not fit. */
export const checkTiming = (status: ClusterStatus, times: HostTimes): readonly string[] => [
  ...new Set([
    ...checkConsensus(times),
    ...checkConditions(status, times),
    ...(status.options.fencingEnabled ? [...checkSbd(status, times), ...checkDelays(status)] : []),
  ]),
];

function checkConditions(status: ClusterStatus, { corosync, sbd }: HostTimes): readonly string[] {
  if (corosync === undefined) return [];
  const reliesOnWatchdog = sbd !== undefined && sbd.messageWaitMs === undefined;
  const times = { ...corosync, ...(reliesOnWatchdog && { watchdogMs: sbd.watchdogMs }) };
  const watchdogOption = status.options.fencingEnabled ? readWatchdogOption(status) : 0;
  return listBrokenConditions(times, watchdogOption).map(({ message }) => message);
}

/** corosync.conf(5) permits a shorter consensus for two nodes. */
function checkConsensus({ corosync }: HostTimes): readonly string[] {
  if (corosync === undefined || corosync.nodeCount < 3) return [];
  return corosync.consensusMs >= Math.floor(1.2 * corosync.tokenMs) ? [] : [describeShortConsensus(corosync)];
}

function checkSbd(status: ClusterStatus, { sbd }: HostTimes): readonly string[] {
  if (sbd === undefined) return [];
  const { watchdogMs, messageWaitMs } = sbd;
  const waitMs = readWatchdogOption(status);
  const watchdog = `the watchdog timeout of sbd (${formatSeconds(watchdogMs)})`;
  const warnings: string[] = [];
  if (waitMs > 0 && waitMs < 2 * watchdogMs)
    warnings.push(
      `stonith-watchdog-timeout (${formatSeconds(waitMs)}) is less than twice ${watchdog}: a node can count as fenced while it runs`,
    );
  if (messageWaitMs === undefined) return warnings;
  const messageWait = `msgwait of the disk (${formatSeconds(messageWaitMs)})`;
  if (messageWaitMs <= watchdogMs)
    warnings.push(`${messageWait} is not longer than ${watchdog}: a node can count as fenced while it runs`);
  for (const device of new Map(listTargetDevices(status).map(({ device }) => [device.id, device])).values()) {
    const timeoutMs = getDeviceTimeout(status, device);
    if (device.agent === 'fence_sbd' && timeoutMs <= messageWaitMs)
      warnings.push(
        `the fencing timeout of ${device.id} (${formatSeconds(timeoutMs)}) is not longer than ${messageWait}: each fencing times out`,
      );
  }
  return warnings;
}

const getDeviceTimeout = ({ options }: ClusterStatus, { parameters }: PlacedDevice): number =>
  readActionTimeout(parameters, options.fencingAction === 'off' ? 'off' : 'reboot') ?? options.fencingTimeout;

const getDelay = (device: PlacedDevice, target: string): number =>
  getDelayRange(device as Device, target as NodeName).max;

const listTargetDevices = (status: ClusterStatus) =>
  status.nodes
    .filter(({ kind }) => kind === 'cluster')
    .flatMap(({ name }) =>
      listFenceDevices(status, name).map(device => ({
        device,
        target: name,
        delayMs: getDelay(device, name),
      })),
    );

function checkDelays(status: ClusterStatus): readonly string[] {
  const longestMs = Math.max(0, ...listTargetDevices(status).map(({ delayMs }) => delayMs));
  const { priorityFencingDelay } = status.options;
  if (priorityFencingDelay === 0 || priorityFencingDelay > longestMs) return [];
  return [
    `priority-fencing-delay (${formatSeconds(priorityFencingDelay)}) is not longer than the delay of a fence device (${formatSeconds(longestMs)}): the node with the higher priority can be fenced first`,
  ];
}

/** The time that the survivor of two nodes waits before it fences the target; see `fencer/two-node-delay.ts`. */
export function predictTwoNodeDelay(status: ClusterStatus, target: string, { corosync }: HostTimes): number {
  const { fencingEnabled, priorityFencingDelay } = status.options;
  if (!corosync?.isTwoNode || corosync.quorumDeviceMs > 0 || !fencingEnabled) return 0;

  const nodes = status.nodes.filter(({ kind }) => kind === 'cluster');
  const [lowest] = nodes.toSorted((left, right) => Number(left.id) - Number(right.id));
  const isRaceDecided =
    priorityFencingDelay > 0 ||
    listTargetDevices(status).some(entry => hasChosenDelay(entry.device, nodeName(entry.target)));
  return lowest?.name === target && !isRaceDecided ? TWO_NODE_DELAY : 0;
}

/** The longest time of a means that succeeds: a device with its delay, all devices of a level, or the watchdog. */
export function getFencingLimit(status: ClusterStatus, target: string, { sbd }: HostTimes): number {
  const coverage = findFenceCoverage(status, target);
  const option = readWatchdogOption(status);
  const devices = new Map(listFenceDevices(status, target).map(device => [device.id, device]));
  const getLimit = (ids: readonly string[], id: string): number => {
    const device = devices.get(id);
    if (device === undefined) return getWatchdogWait(option, sbd?.watchdogMs ?? 0);
    // The devices of a level reboot a node by switching it off one after the other, and then on.
    const runs = ids.length > 1 && status.options.fencingAction === 'reboot' ? 2 : 1;
    return getDelay(device, target) + runs * getDeviceTimeout(status, device);
  };
  const means = coverage.obstacle === undefined ? coverage.means : [];
  const limits = means.map(ids => ids.reduce((sum, id) => sum + getLimit(ids, id), 0));
  return status.options.priorityFencingDelay + Math.max(0, ...limits);
}

/** The server of the quorum device can need longer than Corosync to notice the loss of a node. The survivors wait for its vote. */
export function getVoteDelay({ corosync }: HostTimes): number {
  if (corosync === undefined) return 0;
  const { tokenMs, consensusMs, deviceTimeoutMs, quorumDeviceMs } = corosync;
  return Math.min(Math.max(getVoteTime(deviceTimeoutMs) - tokenMs - consensusMs, 0), quorumDeviceMs);
}

/** The duration of a fencing for which the cluster has only the watchdog. Nothing if a device comes first: its duration is unknown. */
export function findWatchdogWait(
  status: ClusterStatus,
  target: string,
  { sbd }: HostTimes,
): number | undefined {
  const coverage = findFenceCoverage(status, target);
  const [first] = coverage.obstacle === undefined ? coverage.means : [];
  const devices = listFenceDevices(status, target).map(({ id }) => id);
  if (first === undefined || first.some(id => devices.includes(id))) return undefined;
  return getWatchdogWait(readWatchdogOption(status), sbd?.watchdogMs ?? 0) || undefined;
}

/** Finds a configured primitive by its id in a history. */
export function indexPrimitives(status: ClusterStatus): (id: string) => ResourceStatus | undefined {
  const primitives = [...status.resourceById.values()].filter(
    ({ kind, flags }) => kind === 'primitive' && !flags.removed,
  );
  const byId = new Map(primitives.map(resource => [getDisplayId(resource), resource]));
  return id => byId.get(id) ?? byId.get(stripInstanceNumber(id));
}

export function listRecordedRuns(status: ClusterStatus) {
  const findPrimitive = indexPrimitives(status);
  return [...status.nodeHistories].flatMap(([node, { resources }]) =>
    resources.flatMap(({ id, records }) => {
      const resource = findPrimitive(id);
      return resource === undefined
        ? []
        : records.map(record => ({ node, resource, record, ms: record.executionTime ?? 0 }));
    }),
  );
}

export function readTimeout(
  status: ClusterStatus,
  resource: ResourceStatus,
  { operation: name = '', interval }: Pick<OperationRecord, 'operation' | 'interval'>,
): number {
  const untyped = name === 'stop' ? findUntypedStopTimeout(status, resource) : undefined;
  if (untyped !== undefined) return untyped;

  const config = findOperation(resource, name, interval, { includeDisabled: name === 'stop' })?.xml;
  const parameters = () => readParameters(status, resource, undefined);
  return Number(readOperationMeta(status, resource, { name, interval, config, parameters }).get('timeout'));
}
