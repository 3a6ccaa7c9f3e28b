import { parseRole } from '../model/role.ts';
import type { ClusterStatusInput } from '../status/cluster-status.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { applyHealth, applyNodeCriteria } from './constraints/node-criteria.ts';
import { unpackConstraints } from './constraints/unpack.ts';
import { buildCluster } from './model/build-cluster.ts';
import type { Node } from './model/node.ts';
import { getParameters } from './model/parameters.ts';
import type { Resource } from './model/resource.ts';
import { getXmlId } from './model/tree.ts';
import { VARIANT_METHODS } from './variants/methods.ts';

export interface PlaceDevicesInput extends ClusterStatusInput {
  /** Name of the node whose fencer uses the devices. */
  readonly node: string;
}

export interface PlacedDevice {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** The meta-attribute `provides` is `unfencing`. */
  readonly providesUnfencing?: true;
  /**
   * By the configuration alone, the device is disabled or banned from the node. It may be active there nevertheless: a rule
   * can depend on a transient attribute or on the time. The node may then use it.
   */
  readonly needsStart?: true;
  /** Its `target-role` is `Stopped`, so no other node uses it either. */
  readonly isDisabled?: true;
}

/**
 * Returns the fence devices with their parameters on a node. Only the configuration counts: a device that is allowed on the
 * node need not be active there, and need not be active at all.
 */
export const placeDevices = ({ node, ...input }: PlaceDevicesInput): readonly PlacedDevice[] =>
  placeDevicesByNode(input)(node);

/** Returns a function that does the same for any node, by name. */
export function placeDevicesByNode({
  cib,
  ...input
}: ClusterStatusInput): (node: string) => readonly PlacedDevice[] {
  const configuration = { ...cib, children: cib.children.filter(child => child.name !== 'status') };
  const cluster = buildCluster(readClusterStatus({ ...input, cib: configuration }), VARIANT_METHODS);
  applyHealth(cluster);
  unpackConstraints(cluster);
  applyNodeCriteria(cluster);
  return name => {
    const devices = new Map<string, PlacedDevice>();
    const node = cluster.nodeByName.get(name);
    if (node === undefined) return [];
    for (const resource of cluster.resources) addDevices(resource, node, devices);
    return [...devices.values()];
  };
}

function addDevices(resource: Resource, node: Node, devices: Map<string, PlacedDevice>): void {
  for (const child of resource.children) addDevices(child, node, devices);
  const id = getXmlId(resource);
  if (!resource.flags.fenceDevice) return;
  const needsStart = !isAllowed(resource, node);
  const otherInstance = devices.get(id);
  if (otherInstance !== undefined && (needsStart || otherInstance.needsStart !== true)) return;
  devices.set(id, {
    id,
    agent: resource.status.agent?.type ?? '',
    parameters: Object.fromEntries(getParameters(resource, node)),
    ...(resource.meta.get('provides')?.toLowerCase() === 'unfencing' ? { providesUnfencing: true } : {}),
    ...(needsStart ? { needsStart } : {}),
    ...(isDisabled(resource) ? { isDisabled: true } : {}),
  });
}

function isAllowed(resource: Resource, node: Node): boolean {
  if (isDisabled(resource) || (resource.allowedNodes.peek(node)?.score ?? -1) < 0) return false;
  const { parent } = resource;
  return parent?.kind !== 'group' || (parent.allowedNodes.peek(node)?.score ?? 0) >= 0;
}

const isDisabled = ({ meta }: Resource): boolean => {
  const target = meta.get('target-role');
  return target !== undefined && parseRole(target) === 'Stopped';
};
