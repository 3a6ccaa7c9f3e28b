/** Explains why the cluster cannot fence a node, although its resources start elsewhere only after that. */
import { findFenceCoverage } from '../fence-coverage.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import { failedOperationReasons } from './failure-reasons.ts';
import { findResource } from './plan-queries.ts';
import type { Facts, Reason } from './reason.ts';

type Obstacle = Facts['fencing-impossible']['obstacle'];

/** No reason if nothing in the CIB prevents the fencing. */
export function fencingObstacles({ name: target, cluster, status }: Node): readonly Reason[] {
  const { options, quorate } = cluster.status;
  const isRemote = status.kind === 'remote';
  if (status.kind === 'guest' || (isRemote && !options.fencingEnabled)) return [];
  const create = (obstacle: Obstacle, devices: readonly string[] = []) => [
    { kind: 'fencing-impossible', node: target, obstacle, devices } as const,
  ];
  if (!options.fencingEnabled) return create('disabled');
  const needsQuorum = options.noQuorumPolicy !== 'ignore' && !(isRemote && options.fenceRemoteWithoutQuorum);
  if (!quorate && needsQuorum) return create('no-quorum');
  const coverage = findFenceCoverage(cluster.status, target, ({ online }) => online);
  if (coverage.obstacle !== undefined) return create(coverage.obstacle, coverage.devices);
  const hasFailed = (device: string): boolean => findFailures(cluster, device).length > 0;
  if (!coverage.means.every(devices => devices.some(hasFailed))) return [];
  const failed = [...new Set(coverage.means.flat().filter(hasFailed))];
  return [...create('failed-devices', failed), ...failed.flatMap(device => findFailures(cluster, device))];
}

/** The failures of a device that is active on no node. */
function findFailures(cluster: Cluster, id: string): readonly Reason[] {
  const device = findResource(cluster, id);
  if (device === undefined || (device.activeOn.length > 0 && !device.flags.failed)) return [];
  return cluster.nodes.flatMap(node => failedOperationReasons(device, node));
}
