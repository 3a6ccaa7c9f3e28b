import type { TargetCluster } from '../../core/crm-language/recipes/definition.ts';
import { countsMemory } from '../../core/health/capacities.ts';
import { findGatePlace } from '../../core/health/gates.ts';
import { getPrimitiveId, indexResources, listCompanions, listPrimitiveIds } from '../../core/health/ties.ts';
import { listPromotables } from '../../core/health/weaknesses.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { hasOneQuorum } from '../../core/status/voters.ts';

/** These provide a device, on which another resource has to mount a file system. */
const DEVICE_AGENTS = /^(?:LVM.*|drbd|iscsi|Raid1|mdraid|crypt|rbd)$/;

function listMountPoints(status: ClusterStatus, id: string): readonly string[] | undefined {
  const parts = listPrimitiveIds(status, id).flatMap(part => indexResources(status).get(part) ?? []);
  const folders = parts
    .filter(({ agent }) => agent?.type === 'Filesystem')
    .flatMap(part => readParameters(status, part, undefined).get('directory') ?? []);
  const hasOnlyDevices =
    parts.length > 0 && parts.every(({ agent }) => DEVICE_AGENTS.test(agent?.type ?? ''));
  return folders.length > 0 || hasOnlyDevices ? folders : undefined;
}

function canMoveAlone(status: ClusterStatus, id: string): boolean {
  const listTops = (parts: readonly string[]) =>
    parts.flatMap(part => indexResources(status).get(getPrimitiveId(part)) ?? []).map(getTopResource);
  const members = listPrimitiveIds(status, id);
  const companions = members.flatMap(member => [...listCompanions(status, member)]);

  const hasInstances = listTops(members).some(({ kind }) => kind === 'clone' || kind === 'bundle');
  const followsPrimary = listTops(companions).some(
    ({ flags, bundle }) => flags.promotable || (bundle?.promotedMax ?? 0) > 0,
  );
  return !hasInstances && !followsPrimary;
}

function findPromotable(status: ClusterStatus, id: string): string | undefined {
  const resource = indexResources(status).get(id);
  return resource && listPromotables(status).find(top => top === getTopResource(resource))?.id;
}

/** The facts that a recipe can depend on. */
export function describeTargetCluster(status: ClusterStatus): TargetCluster {
  return {
    hasOneQuorum: hasOneQuorum(status),
    countsMemory: countsMemory(status),
    listMountPoints: resource => listMountPoints(status, resource),
    canMoveAlone: resource => canMoveAlone(status, resource),
    findPromotable: resource => findPromotable(status, resource),
    findGatePlace: service => findGatePlace(status, service),
  };
}
