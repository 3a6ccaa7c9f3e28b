/** The state that the configuration requires of a resource, and the parts that are missing from it. */

import { memoize } from '../base/memoize.ts';
import { readServiceNotes } from '../cib/service-notes.ts';
import { listOwnParts } from '../cib/service-parts.ts';
import {
  getActiveNodes,
  getDisplayId,
  getParts,
  getTargetRole,
  hasPart,
  isActive,
  isDisabled,
} from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { endsWithFailure } from '../status/history/doubts.ts';
import { listLeaves } from './copies.ts';
import { findAwaitedTicket } from './tickets.ts';
import { indexResources, listPrimitiveIds, listTies, type Part, toPrimary, traceDependents } from './ties.ts';

/**
 * An inactive resource that is only in a history. A clone has such an instance beyond `clone-max` for each further node
 * where it was probed or stopped.
 */
export const isLeftover = (resource: ResourceStatus): boolean =>
  resource.flags.removed && !isActive(resource, 'any');

/** By the `target-role` of the resource, of a parent or of all its parts, or by `clone-max=0`. */
export function isStoppedOnPurpose(resource: ResourceStatus): boolean {
  for (let part: ResourceStatus | undefined = resource; part !== undefined; part = part.parent)
    if (getTargetRole(part) === 'Stopped') return true;
  return resource.kind === 'primitive' ? isLeftover(resource) : getParts(resource).every(isStoppedOnPurpose);
}

/** Like `isStoppedOnPurpose`, but also for an own address or gate that cannot run while its service is stopped or demoted. */
export function isMeantToBeStopped(status: ClusterStatus, resource: ResourceStatus): boolean {
  if (isStoppedOnPurpose(resource)) return true;
  const followers = findStoppedFollowers(status);
  return (
    followers.size > 0 &&
    listLeaves(resource).every(leaf => followers.has(getDisplayId(leaf)) || isStoppedOnPurpose(leaf))
  );
}

const findStoppedFollowers = memoize((status: ClusterStatus): ReadonlySet<string> => {
  const ids = status.resources.flatMap(main => {
    const given = listGivenUp(main);
    const parts = given.length === 0 ? [] : listOwnParts(status.cib, main.id);
    if (parts.length === 0) return [];

    // An address can also lead its service, and then continues without it.
    const dependents = traceDependents(listTies(status).filter(({ kind }) => kind !== 'ticket'))(given);
    return parts.flatMap(id => listPrimitiveIds(status, id)).filter(id => dependents.has(id));
  });
  return new Set(ids);
});

/** The primitives of a stopped resource, or the primaries of a demoted one. An unmanaged copy outlasts the request. */
function listGivenUp(main: ResourceStatus): readonly Part[] {
  const isStopped = isStoppedOnPurpose(main);
  if (!isStopped && !hasPart(main, isDisabled)) return [];

  const leaves = listLeaves(main).filter(leaf => !isLeftover(leaf));
  const unmanaged = leaves.filter(leaf => !leaf.flags.managed && isActive(leaf, 'any'));
  if (isStopped) return unmanaged.length > 0 ? [] : leaves.map(getDisplayId);

  const isDemoted = isDisabled(main) || leaves.every(isDisabled);
  const keepsPrimary = unmanaged.some(({ role }) => role === 'Promoted');
  return isDemoted && !keepsPrimary ? leaves.map(getDisplayId).map(toPrimary) : [];
}

/** No probe finds a fence device, so after a refresh it is stopped until the cluster may start it. The fencer uses it anyway. */
export const isIdleDevice = (status: ClusterStatus, resource: ResourceStatus): boolean =>
  resource.flags.fenceDevice &&
  !resource.flags.managed &&
  !isActive(resource, 'any') &&
  !readServiceNotes(status.cib).down.has(getServiceId(resource)) &&
  !status.nodes.some(node => endsWithFailure(status, resource, node));

/** Part of a stopped replica in a bundle with another active one. Like a clone, the bundle still provides its service. */
export function isInSpareReplica(resource: ResourceStatus): boolean {
  const { parent } = resource;
  const replicas = (parent?.bundle ?? parent?.parent?.bundle)?.replicas ?? [];
  return replicas.some(
    ({ container, child = container, ip, remote }) =>
      ![container, child, ip, remote].includes(resource) && isActive(child, 'any'),
  );
}

/** A later member with `critical=false`, in a group without that value. The members before it are meant to continue without it. */
export const isOptionalMember = (resource: ResourceStatus): boolean =>
  !resource.flags.critical &&
  resource.parent?.kind === 'group' &&
  resource.parent.flags.critical &&
  resource.parent.children[0] !== resource;

/** Whether these are the ids of optional members, and of at least one. */
export const areOptionalMembers = (status: ClusterStatus, ids: readonly string[]): boolean =>
  ids.length > 0 &&
  ids.every(id => {
    const resource = indexResources(status).get(id);
    return resource !== undefined && isOptionalMember(resource);
  });

export interface MissingMember {
  readonly member: ResourceStatus;
  /** The nodes of the active members of its group. */
  readonly nodes: readonly NodeStatus[];
}

/** Members that should run and do not, of an active group or of the active instances of a cloned group. */
export function listMissingMembers(
  status: ClusterStatus,
  resource: ResourceStatus,
): readonly MissingMember[] {
  if (resource.kind === 'clone')
    return resource.children.flatMap(instance => listMissingMembers(status, instance));
  if (resource.kind !== 'group' || resource.flags.removed || !isActive(resource, 'any')) return [];
  return resource.children
    .filter(
      member =>
        !isActive(member, 'any') && !isMeantToBeStopped(status, member) && !findAwaitedTicket(status, member),
    )
    .map(member => ({ member, nodes: getActiveNodes(resource) }));
}

/** Whether a group or a cloned group lacks a member on the node. */
export const isIncompleteOn = (status: ClusterStatus, id: string, node: string): boolean =>
  status.resources
    .flatMap(resource => (resource.kind === 'clone' ? [resource, ...resource.children] : resource))
    .filter(resource => getDisplayId(resource) === id)
    .flatMap(resource => listMissingMembers(status, resource))
    .some(({ nodes }) => nodes.some(({ name }) => name === node));

const listInstances = ({ bundle, children }: ResourceStatus): readonly ResourceStatus[] =>
  bundle?.replicas.flatMap(({ child }) => child ?? []) ?? children;

/** Whether a clone or bundle is active and should have a promoted instance. */
export function needsPrimary(status: ClusterStatus, resource: ResourceStatus): boolean {
  if (((resource.clone ?? resource.bundle)?.promotedMax ?? 0) === 0 || status.options.stopAll) return false;
  const mayBePromoted = (part: ResourceStatus): boolean =>
    part.kind === 'primitive' && isActive(part, 'any') && !isDisabled(part);
  return (
    !isDisabled(resource) &&
    listInstances(resource).some(instance => hasPart(instance, mayBePromoted)) &&
    findAwaitedTicket(status, resource, 'Promoted') === undefined
  );
}

/**
 * Whether the scheduler has no primary for a resource, not even one that is being promoted.
 * This serves forecasts; `service-states.ts` judges the present.
 */
export function lacksPrimary(status: ClusterStatus, resource: ResourceStatus): boolean {
  const isPrimary = ({ role, flags, pendingAction }: ResourceStatus): boolean =>
    (role === 'Promoted' && !flags.failed) || pendingAction === 'promote';
  return (
    needsPrimary(status, resource) && !listInstances(resource).some(instance => hasPart(instance, isPrimary))
  );
}

/** The node may run resources. */
export const isServing = ({ online, standby, shutdown }: NodeStatus): boolean =>
  online && !standby && !shutdown;
