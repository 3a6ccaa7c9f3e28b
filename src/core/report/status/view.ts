import { isSameNodeName } from '../../model/names.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { getActiveNodes, getDisplayId, getParts } from './resource-properties.ts';

/** Which parts of the cluster status are shown, and how. */
export interface View {
  /** Shows inactive resources, too. */
  readonly inactive: boolean;
  /** Shows each instance of a clone and each part of a bundle, ids of nodes, and all data of failures. */
  readonly detail: boolean;
  /** Shows pending operations. */
  readonly pending: boolean;
  readonly byNode: boolean;
  /** Shows the number of resources by agent instead of the resources. */
  readonly brief: boolean;
  readonly description: boolean;
  /** Shows the time and the duration of operations. */
  readonly timing: boolean;
  /** Shows the connections of guest nodes, which are not in the configuration. */
  readonly implicit?: boolean;
  /** The output is an HTML page, which lists each node in a line of its own, and attributes without columns. */
  readonly isPage?: boolean;
  /** Leaves out the nodes of primitives. */
  readonly withoutNodes?: boolean;
  /** Leaves out the times of the summary. */
  readonly quiet: boolean;
  /** Id of the only node or resource to show, or a tag for several. */
  readonly onlyNode?: string | undefined;
  readonly onlyResource?: string | undefined;
  /** Shows only bans whose id has this prefix. */
  readonly banPrefix?: string | undefined;
}

export const PLAIN_VIEW: View = {
  inactive: false,
  detail: false,
  pending: true,
  byNode: false,
  brief: false,
  description: false,
  timing: false,
  quiet: false,
};

export function getShownNodes(status: ClusterStatus, { onlyNode }: View): readonly NodeStatus[] {
  if (onlyNode === undefined) return status.nodes;
  const tagged = status.tags.get(onlyNode) ?? [];
  return status.nodes.filter(
    ({ name, id }) => isSameNodeName(name, onlyNode) || tagged.includes(id) || tagged.includes(name),
  );
}

/** Whether a part of a shown resource is shown. It is not if it is active only on nodes that are not shown. */
export function isPartShown(status: ClusterStatus, part: ResourceStatus, view: View): boolean {
  if (!isShown(status, part, view)) return false;
  const container = findContainer(status, part) ?? part;
  const activeNodes = getActiveNodes(container);
  if (view.onlyNode === undefined || activeNodes.length === 0) return true;
  const shownNodes = getShownNodes(status, view);
  return activeNodes.some(node => shownNodes.includes(node));
}

/** The container of a bundle's part. The node of the container is the node of all parts. */
const findContainer = (status: ClusterStatus, part: ResourceStatus): ResourceStatus | undefined =>
  status.resources
    .flatMap(({ bundle }) => bundle?.replicas ?? [])
    .find(({ ip, child, container, remote }) => [ip, child, container, remote].includes(part))?.container;

/** Whether `onlyResource` names the resource with this id, directly or by a tag. */
export function isRequested(status: ClusterStatus, id: string, { onlyResource }: View): boolean {
  if (onlyResource === undefined) return true;
  const names = [onlyResource, ...(status.tags.get(onlyResource) ?? [])];
  const resource = status.resourceById.get(id);
  return names.includes(id) || (resource !== undefined && names.includes(getDisplayId(resource)));
}

/** Whether `onlyResource` names a resource, a part of it, or a resource that contains it. */
export function isShown(status: ClusterStatus, resource: ResourceStatus, { onlyResource }: View): boolean {
  if (onlyResource === undefined) return true;
  const names = new Set([onlyResource, ...(status.tags.get(onlyResource) ?? [])]);
  const isNamed = (part: ResourceStatus): boolean => names.has(part.id) || names.has(getDisplayId(part));
  const containsNamed = (part: ResourceStatus): boolean =>
    isNamed(part) || getParts(part).some(containsNamed);
  const isWithinNamed = ({ parent }: ResourceStatus): boolean =>
    parent !== undefined && (isNamed(parent) || isWithinNamed(parent));
  return containsNamed(resource) || isWithinNamed(resource);
}
