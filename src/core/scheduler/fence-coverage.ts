/** The means that the configuration gives to fence a node. Whether a device works is not in the CIB. */

import { memoize } from '../base/memoize.ts';
import { instant } from '../base/time.ts';
import { findLevels, type Levels } from '../cib/fencing-levels.ts';
import { findNodeState } from '../cib/node-state.ts';
import {
  isConfiguredTarget,
  readConfiguredTargets,
  readHostCheck,
  WATCHDOG_AGENT,
  WATCHDOG_DEVICE,
} from '../model/fence-parameters.ts';
import { parseDuration } from '../model/interval.ts';
import { nodeName } from '../model/names.ts';
import { readClusterOption } from '../model/options/registry.ts';
import { selectUsableDevices } from '../operation-history/device-history.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { child, type XmlElement } from '../xml/element.ts';
import { type PlacedDevice, placeDevicesByNode } from './device-placement.ts';

export type FenceCoverage =
  /** Each means is a list of devices that fence the node together: a level, or a single device. */
  | { readonly obstacle?: undefined; readonly means: Levels }
  /** No available node may use the `devices`. */
  | { readonly obstacle: 'no-device' | 'no-user' | 'no-level'; readonly devices: readonly string[] };

/** `isAvailable` selects the other nodes that can run a fence agent. */
export function findFenceCoverage(
  status: ClusterStatus,
  target: string,
  isAvailable: (node: NodeStatus) => boolean = () => true,
): FenceCoverage {
  const usable = listFenceDevices(status, target, isAvailable).map(({ id }) => id);
  const watchdogs = isFencedByWatchdog(status, target)
    ? [WATCHDOG_DEVICE, ...listWatchdogDevices(status).map(({ id }) => id)]
    : [];
  const isUsable = (id: string): boolean => usable.includes(id) || watchdogs.includes(id);
  const levels = findLevels(nodeName(target), status.cib, []);
  const means = levels?.filter(ids => ids.every(isUsable)) ?? [...usable, ...watchdogs].map(id => [id]);
  if (means.length > 0) return { means };
  const configured = listDevicesOf(status, status.nodes, target).map(({ id }) => id);
  if (usable.length === 0 && configured.length > 0 && levels === undefined)
    return { obstacle: 'no-user', devices: configured };
  if (levels === undefined) return { obstacle: 'no-device', devices: [] };
  return { obstacle: 'no-level', devices: [...new Set(levels.flat().filter(id => !isUsable(id)))] };
}

/** The devices with which other nodes may fence the target. */
export function listFenceDevices(
  status: ClusterStatus,
  target: string,
  isAvailable: (node: NodeStatus) => boolean = () => true,
): readonly PlacedDevice[] {
  return listDevicesOf(
    status,
    status.nodes.filter(node => node.name !== target && isAvailable(node)),
    target,
  );
}

/** A device without a static list counts for every target: its agent lists them. */
function listDevicesOf(
  status: ClusterStatus,
  users: readonly NodeStatus[],
  target: string,
): readonly PlacedDevice[] {
  const placement = getPlacement(status);
  const devices = users
    .flatMap(({ name }) => selectUsableDevices(findNodeState(status.cib, name), placement.get(name) ?? []))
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
  const placement = new Map(
    status.nodes.filter(({ kind }) => kind === 'cluster').map(({ name }) => [name, getDevices(name)]),
  );
  placements.clear();
  placements.set(now, placement);
  return placement;
}
