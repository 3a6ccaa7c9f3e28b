/** Clones without a primary. */

import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';

export function findPlainClone({ parent }: ResourceStatus): ResourceStatus['clone'] {
  const clone = (parent?.parent ?? parent)?.clone;
  return clone?.promotedMax ? undefined : clone;
}

/** Whether the primitive is in such a clone with an instance for each cluster node. */
export function runsOnAllNodes({ nodes }: ClusterStatus, resource: ResourceStatus): boolean {
  const clone = findPlainClone(resource);
  return clone !== undefined && clone.max >= nodes.filter(({ kind }) => kind === 'cluster').length;
}

/** The `clone-max` of a clone whose instances are all alike, as that of the recipe `application` with `copies`. */
export const findDeclaredCopies = ({ clone, flags, meta }: ResourceStatus): number | undefined =>
  flags.promotable || flags.unique || !meta.has('clone-max') ? undefined : clone?.max;
