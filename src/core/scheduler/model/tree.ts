import { compareRoles, type Role } from '../../model/role.ts';
import { isOnlineAndClean, type Node } from './node.ts';
import type { Resource } from './resource.ts';

/** Returns the topmost resource that contains this one. A resource inside a bundle counts as a top resource. */
export function getTopResource(resource: Resource): Resource {
  let top = resource;
  while (top.parent !== undefined && top.parent.kind !== 'bundle') top = top.parent;
  return top;
}

/** Returns the topmost resource that contains this one, bundles included. */
export function getRootResource(resource: Resource): Resource {
  let top = resource;
  while (top.parent !== undefined) top = top.parent;
  return top;
}

/** Returns the resource itself, or all primitives below it. */
export const listPrimitives = (resource: Resource): readonly Resource[] =>
  resource.kind === 'primitive' ? [resource] : resource.children.flatMap(listPrimitives);

/** Returns the resource that runs inside a bundle container. */
export function findContainedResource(resource: Resource): Resource | undefined {
  if (!resource.flags.replicaContainer) return undefined;
  return getRootResource(resource).bundle?.replicas.find(replica => replica.container === resource)?.child;
}

export const isAnonymousClone = (resource: Resource | undefined): boolean =>
  resource?.kind === 'clone' && !resource.flags.unique;
export const isUniqueClone = (resource: Resource | undefined): boolean =>
  resource?.kind === 'clone' && resource.flags.unique;

export function hasAncestor(resource: Resource, ancestor: Resource): boolean {
  for (let parent = resource.parent; parent !== undefined; parent = parent.parent)
    if (parent === ancestor) return true;
  return false;
}

const RANK = { primitive: 1, group: 2, clone: 3, bundle: 4 } as const;
export const getVariantRank = (resource: Resource): number => RANK[resource.kind];
export const isCollective = (resource: Resource): boolean => resource.kind !== 'primitive';

/** Returns the highest role of a resource and its children, now or after the transition. */
export function getHighestRole(resource: Resource, when: 'current' | 'next'): Role {
  if (resource.kind === 'primitive') return when === 'current' ? resource.role : resource.nextRole;
  if (resource.kind === 'bundle') return 'Unknown';
  let strongest: Role = 'Unknown';
  for (const child of resource.children) {
    const role = getHighestRole(child, when);
    if (compareRoles(role, strongest) > 0) strongest = role;
  }
  return strongest;
}

export type Placement = 'assigned' | 'current';

/** Returns the node on which a resource and its children are assigned or active, if it is exactly one. */
export function findSingleNode(resource: Resource, placement: Placement): Node | undefined {
  if (placement === 'assigned' && resource.children.length === 0) return resource.assignedNode;
  const node = collectNode(resource, placement, undefined);
  return node === 'several' ? undefined : node;
}

type SingleNode = Node | 'several' | undefined;

/** Merges the nodes of a resource and its children into `node`. */
function collectNode(resource: Resource, placement: Placement, node: SingleNode): SingleNode {
  let merged = node;
  if (resource.children.length > 0) {
    for (const child of resource.children) merged = collectNode(child, placement, merged);
  } else if (placement === 'assigned') {
    merged = mergeNodes(merged, resource.assignedNode);
  } else {
    for (const node of resource.activeOn) merged = mergeNodes(merged, node);
  }
  return merged;
}

const mergeNodes = (first: SingleNode, second: Node | undefined): SingleNode =>
  first === undefined ? second : second === undefined || second === first ? first : 'several';

/** Whether a resource or one of its children is assigned to a node. */
export function isAssignedAnywhere(resource: Resource): boolean {
  for (const child of resource.children) if (isAssignedAnywhere(child)) return true;
  return resource.children.length === 0 && resource.assignedNode !== undefined;
}

/** Returns the nodes on which a resource is active. For a bundle these are the nodes of its containers. */
export function getActiveNodes(resource: Resource): readonly Node[] {
  if (resource.bundle === undefined) return resource.activeOn;
  const nodes: Node[] = [];
  for (const { container } of resource.bundle.replicas) {
    for (const node of container.activeOn) if (!nodes.includes(node)) nodes.push(node);
  }
  return nodes;
}

/**
 * Chooses among several nodes on which a resource is active: the source of a partial migration, otherwise the first
 * node, or the first online and clean one if the resource does not require fencing.
 */
export function findCurrentNode(resource: Resource): Node | undefined {
  const nodes = getActiveNodes(resource);
  const first = nodes[0];
  if (nodes.length < 2) return first;
  const { partialMigration } = resource;
  if (partialMigration !== undefined)
    return nodes.includes(partialMigration.source) ? partialMigration.source : first;
  return resource.flags.needsFencing ? first : (nodes.find(isOnlineAndClean) ?? first);
}

/** Whether a resource or one of its children has a flag. */
export function hasFlagInTree(resource: Resource, flag: 'blocked' | 'failed'): boolean {
  if (resource.flags[flag]) return true;
  for (const child of resource.children) if (hasFlagInTree(child, flag)) return true;
  return false;
}

export const compareInstanceNumbers = (left: Resource, right: Resource): number =>
  left.instanceNumber - right.instanceNumber;

/** Returns the number in the id of a clone instance (`web:1`) or of a bundle replica (`web-docker-1`). */
export const parseInstanceNumber = (id: string): number =>
  Number.parseInt(id.slice((id.includes(':') ? id.lastIndexOf(':') : id.lastIndexOf('-')) + 1), 10) || 0;

/** Returns the id in the configuration. For an instance of an anonymous clone it lacks the instance number. */
export const getXmlId = (resource: Resource): string => {
  const { attributes } = resource.status.xml;
  const index = attributes.indexOf('id');
  return index < 0 ? resource.id : (attributes[index + 1] ?? resource.id);
};
