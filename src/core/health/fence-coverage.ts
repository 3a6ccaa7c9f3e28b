/** Finds the nodes that the configuration gives no means to fence. Whether a device works is not in the CIB. */
import { memoize } from '../base/memoize.ts';
import { instant } from '../base/time.ts';
import { WATCHDOG_DEVICE } from '../daemons/fencer/device.ts';
import { findLevels } from '../daemons/fencer/topology.ts';
import { WATCHDOG_AGENT } from '../daemons/watchdog-fencing.ts';
import { isConfiguredTarget, readConfiguredTargets, readHostCheck } from '../model/fence-parameters.ts';
import { parseDuration } from '../model/interval.ts';
import type { NodeName } from '../model/names.ts';
import { readClusterOption } from '../model/options/registry.ts';
import { type PlacedDevice, placeDevicesByNode } from '../scheduler/device-placement.ts';
import { readParameters } from '../status/attribute-sets.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { child, type XmlElement } from '../xml/element.ts';

export interface UnfenceableNode {
  readonly node: string;
  /** The obstacle, as a sentence. */
  readonly reason: string;
}

/** A single node is left out: no other node would take over its services. */
export function listUnfenceableNodes(status: ClusterStatus): readonly UnfenceableNode[] {
  const nodes = listClusterNodes(status);
  if (!status.options.fencingEnabled || nodes.length < 2) return [];
  return nodes.flatMap(({ name }) => {
    const reason = findObstacle(status, name);
    return reason === undefined ? [] : { node: name, reason };
  });
}

const listClusterNodes = ({ nodes }: ClusterStatus): readonly NodeStatus[] =>
  nodes.filter(({ kind }) => kind === 'cluster');

function findObstacle(status: ClusterStatus, target: string): string | undefined {
  const usable = new Set(listFenceDevices(status, target).map(({ id }) => id));
  if (isFencedByWatchdog(status, target)) {
    for (const id of [WATCHDOG_DEVICE, ...listWatchdogDevices(status).map(({ id }) => id)]) usable.add(id);
  }
  const levels = findLevels(target as NodeName, status.cib, []);
  if (levels === undefined)
    return usable.size > 0
      ? undefined
      : `No fence device that another node may use has ${target} as a target.`;
  if (levels.some(devices => devices.every(id => usable.has(id)))) return undefined;
  const missing = new Set(levels.flat().filter(id => !usable.has(id)));
  return `Each of its fencing levels has a device that no other node can use for it: ${[...missing].join(', ')}.`;
}

/** The devices with which other nodes may fence the target. A device without a static list counts for every node. */
export function listFenceDevices(status: ClusterStatus, target: string): readonly PlacedDevice[] {
  const placement = getPlacement(status);
  const devices = listClusterNodes(status)
    .flatMap(({ name }) => (name === target ? [] : (placement.get(name) ?? [])))
    .filter(({ agent }) => agent !== WATCHDOG_AGENT)
    .filter(
      ({ parameters }) =>
        readHostCheck(parameters) !== 'static-list' || isConfiguredTarget(parameters, target),
    );
  return [...new Map(devices.map(device => [device.id, device])).values()];
}

/** `fencing-watchdog-timeout` in milliseconds; 0 without fencing by watchdog, negative if `sbd` determines it. */
export const readWatchdogOption = ({ options }: ClusterStatus): number =>
  options.haveWatchdog
    ? (parseDuration(readClusterOption('fencing-watchdog-timeout', options.values) ?? '') ?? 0)
    : 0;

const listWatchdogDevices = ({ resourceById }: ClusterStatus) =>
  [...resourceById.values()].filter(({ agent }) => agent?.type === WATCHDOG_AGENT);

export function isFencedByWatchdog(status: ClusterStatus, target: string): boolean {
  if (readWatchdogOption(status) === 0) return false;
  const lists = listWatchdogDevices(status)
    .map(device => Object.fromEntries(readParameters(status, device, undefined)))
    .filter(parameters => readConfiguredTargets(parameters).length > 0);
  return lists.length === 0 || lists.some(parameters => isConfiguredTarget(parameters, target));
}

type Placement = ReadonlyMap<string, readonly PlacedDevice[]>;

const MINUTE_MS = 60_000;
const getPlacementsByMinute = memoize((_configuration: XmlElement) => new Map<number, Placement>());

/** Placing the devices reads the whole configuration again, so a result serves all statuses of a minute. */
function getPlacement(status: ClusterStatus): Placement {
  const { cib, timeZone } = status;
  const now = instant(status.now - (status.now % MINUTE_MS));
  const placements = getPlacementsByMinute(child(cib, 'configuration') ?? cib);
  const cached = placements.get(now);
  if (cached !== undefined) return cached;
  const getDevices = placeDevicesByNode({ cib, now, timeZone });
  const placement = new Map(listClusterNodes(status).map(({ name }) => [name, getDevices(name)]));
  placements.clear();
  placements.set(now, placement);
  return placement;
}
