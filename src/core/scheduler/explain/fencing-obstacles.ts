/** Explains why the cluster cannot fence a node, although its resources start elsewhere only after that. */
import { memoize } from '../../base/memoize.ts';
import { isConfiguredTarget, readHostCheck } from '../../model/fence-parameters.ts';
import { parseDuration } from '../../model/interval.ts';
import { type PlacedDevice, placeDevicesByNode } from '../device-placement.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import { failedOperationReasons } from './failure-reasons.ts';
import { findResource } from './plan-queries.ts';
import type { Facts, Reason } from './reason.ts';

type Obstacle = Facts['fencing-impossible']['obstacle'];

/** No reason if nothing in the CIB prevents the fencing. */
export function fencingObstacles({ name: target, cluster, status }: Node): readonly Reason[] {
  const { options, quorate } = cluster.status;
  if (status.kind !== 'cluster') return [];
  const create = (obstacle: Obstacle, devices: readonly string[] = []) => [
    { kind: 'fencing-impossible', node: target, obstacle, devices } as const,
  ];
  if (!options.fencingEnabled) return create('disabled');
  if (!quorate && options.noQuorumPolicy !== 'ignore') return create('no-quorum');
  if (isFencedByWatchdog(cluster)) return [];
  const users = findUsers(cluster, target);
  const devices = [...users.keys()];
  if (devices.length === 0) return create('no-device');
  const usable = devices.filter(device =>
    users.get(device)?.some(node => node.online && node.name !== target),
  );
  if (usable.length === 0) return create('no-user', devices);
  const failures = usable.map(device => findFailures(cluster, device));
  return failures.every(({ length }) => length > 0)
    ? [...create('failed-devices', usable), ...failures.flat()]
    : [];
}

function isFencedByWatchdog({ status: { options } }: Cluster): boolean {
  const timeout =
    options.values.get('fencing-watchdog-timeout') ?? options.values.get('stonith-watchdog-timeout');
  return options.haveWatchdog && (parseDuration(timeout ?? '') ?? 0) !== 0;
}

const getDevicePlacement = memoize(({ status: { cib, now, timeZone } }: Cluster) =>
  placeDevicesByNode({ cib, now, timeZone }),
);

/** The devices that may be able to fence the target, each with the nodes that can use it. */
function findUsers(cluster: Cluster, target: string): ReadonlyMap<string, readonly Node[]> {
  const getDevices = getDevicePlacement(cluster);
  const users = new Map<string, Node[]>();
  for (const node of cluster.nodes.filter(({ status }) => status.kind === 'cluster')) {
    for (const { id } of getDevices(node.name).filter(device => mayFence(device, target)))
      users.set(id, [...(users.get(id) ?? []), node]);
  }
  return users;
}

/** The targets of a device without a static list are not in the CIB: its agent lists them. */
const mayFence = ({ parameters }: PlacedDevice, target: string): boolean =>
  readHostCheck(parameters) !== 'static-list' || isConfiguredTarget(parameters, target);

/** The failures of a device that is active on no node. */
function findFailures(cluster: Cluster, id: string): readonly Reason[] {
  const device = findResource(cluster, id);
  if (device === undefined || (device.activeOn.length > 0 && !device.flags.failed)) return [];
  return cluster.nodes.flatMap(node => failedOperationReasons(device, node));
}
