import { lookUp } from '../../base/table.ts';
import { compareRoles, parseRole, type Role } from '../../model/role.ts';
import type { NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { attribute } from '../../xml/element.ts';

/** The id of a resource as lists show it: without the number of an anonymous instance. */
export function getDisplayId(resource: ResourceStatus): string {
  return resource.flags.unique ? resource.id : (attribute(resource.xml, 'id') ?? resource.id);
}

export const formatAgent = ({ agent }: ResourceStatus): string =>
  agent === undefined
    ? ''
    : [agent.standard, agent.provider, agent.type].filter(part => part !== undefined).join(':');

/** The outermost resource that contains this one. A resource in a bundle does not count as part of it. */
export function getTopResource(resource: ResourceStatus): ResourceStatus {
  let top = resource;
  while (top.parent !== undefined && top.parent.kind !== 'bundle') top = top.parent;
  return top;
}

/** The role of a resource; `Unpromoted` for a started instance of a promotable clone. */
export function getDisplayRole(resource: ResourceStatus): Role {
  return resource.role === 'Started' && getTopResource(resource).flags.promotable
    ? 'Unpromoted'
    : resource.role;
}

const PENDING_STATES: Readonly<Record<string, string>> = {
  start: 'Starting',
  stop: 'Stopping',
  migrate_to: 'Migrating',
  migrate_from: 'Migrating',
  promote: 'Promoting',
  demote: 'Demoting',
};

/** The role, or the pending change of it, such as `Starting`. */
export const formatState = (resource: ResourceStatus): string =>
  (resource.pendingAction === undefined ? undefined : lookUp(PENDING_STATES, resource.pendingAction)) ??
  getDisplayRole(resource);

export const formatPendingTask = (resource: ResourceStatus): string | undefined =>
  resource.pendingAction === 'monitor' ? 'Monitoring' : undefined;

export function getTargetRole(resource: ResourceStatus): Role | undefined {
  const text = resource.meta.get('target-role');
  return text === undefined ? undefined : parseRole(text);
}

/** Whether the target-role keeps the resource stopped or prevents its promotion. */
export function isDisabled(resource: ResourceStatus): boolean {
  const role = getTargetRole(resource);
  return role === 'Stopped' || (role === 'Unpromoted' && getTopResource(resource).flags.promotable);
}

/**
 * Whether a resource (of a group, clone or bundle, any or all of its parts) is active. On an offline node, a managed
 * resource counts as active only while the node is unclean.
 */
export function isActive(resource: ResourceStatus, scope: 'any' | 'all'): boolean {
  if (resource.bundle !== undefined) return isBundleActive(resource, scope);
  if (resource.kind === 'primitive') {
    return resource.activeOn.some(node => node.unclean || node.online || !resource.flags.managed);
  }
  return scope === 'any'
    ? resource.children.some(child => isActive(child, scope))
    : resource.children.every(child => isActive(child, scope));
}

function isBundleActive(resource: ResourceStatus, scope: 'any' | 'all'): boolean {
  const parts = (resource.bundle?.replicas ?? []).flatMap(({ ip, child, container, remote }) =>
    [ip, child, container, remote].filter(part => part !== undefined),
  );
  return scope === 'any'
    ? parts.some(part => isActive(part, scope))
    : parts.every(part => isActive(part, scope));
}

/** The nodes where a resource, or any part of it, is active. */
export function getActiveNodes(resource: ResourceStatus): readonly NodeStatus[] {
  if (resource.kind === 'primitive') return resource.activeOn;
  const nodes = new Set<NodeStatus>();
  for (const part of getParts(resource)) for (const node of getActiveNodes(part)) nodes.add(node);
  return [...nodes];
}

/** The highest role of any part of a resource. */
export function getStrongestRole(resource: ResourceStatus): Role {
  if (resource.kind === 'primitive') return resource.role;
  let strongest: Role = 'Unknown';
  for (const child of resource.children) {
    const role = getStrongestRole(child);
    if (compareRoles(role, strongest) > 0) strongest = role;
  }
  return strongest;
}

/** The direct parts of a resource; of a bundle, everything in its replicas. */
export function getParts(resource: ResourceStatus): readonly ResourceStatus[] {
  if (resource.bundle === undefined) return resource.children;
  return resource.bundle.replicas.flatMap(({ ip, child, container, remote }) =>
    [ip, child, container, remote].filter(part => part !== undefined),
  );
}

/** Whether the condition holds for a resource or anything in it. */
export const hasPart = (resource: ResourceStatus, condition: (part: ResourceStatus) => boolean): boolean =>
  condition(resource) || resource.children.some(child => hasPart(child, condition));

/** The node where a resource is active; of several, the first that is online and clean. */
export function getCurrentNode({ activeOn }: ResourceStatus): NodeStatus | undefined {
  return activeOn.find(node => node.online && !node.unclean) ?? activeOn[0];
}

/** The ids of all resources and their parts, in the configuration and in the history. */
export function getAllIds(resources: readonly ResourceStatus[]): ReadonlySet<string> {
  const names = new Set<string>();
  const collect = (resource: ResourceStatus): void => {
    names.add(resource.id);
    if (resource.historyId !== undefined) names.add(resource.historyId);
    for (const part of getParts(resource)) collect(part);
  };
  for (const resource of resources) collect(resource);
  return names;
}

/** Whether the resource is the connection of a guest node, which is not in the configuration. */
export const isImplicitConnection = ({ meta }: ResourceStatus): boolean =>
  meta.get('internal-rsc') === 'true';

/** The node with the primary of a promotable clone of one primitive. */
export const findPrimaryNode = (clone: ResourceStatus | undefined): string | undefined =>
  clone?.children.find(({ role }) => role === 'Promoted')?.activeOn[0]?.name;
