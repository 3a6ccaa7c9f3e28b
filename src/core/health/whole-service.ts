/**
 * The top-level resources that a person takes for one service. A group has its address as a member. A clone cannot, so its address is
 * a resource of its own, which a mandatory colocation ties to it.
 */

import { memoize } from '../base/memoize.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { isAddress } from './addresses.ts';
import { listLeaves } from './copies.ts';
import { getPrimitiveId, indexResources, listTies } from './ties.ts';

function findTop(status: ClusterStatus, id: string): ResourceStatus | undefined {
  const resource = indexResources(status).get(stripInstanceNumber(id));
  return resource && status.resourceById.get(getServiceId(resource));
}

const hasOnlyAddresses = (top: ResourceStatus): boolean => listLeaves(top).every(isAddress);

/** For each top-level resource, the others with which it must share a node. */
const indexNeighbours = memoize((status: ClusterStatus): ReadonlyMap<ResourceStatus, Set<ResourceStatus>> => {
  const neighbours = new Map(status.resources.map(top => [top, new Set<ResourceStatus>()]));
  for (const { kind, dependent, required } of listTies(status)) {
    if (kind !== 'colocation') continue;
    const [first, second] = [dependent, required].map(part => findTop(status, getPrimitiveId(part)));
    if (first === undefined || second === undefined || first === second) continue;
    neighbours.get(first)?.add(second);
    neighbours.get(second)?.add(first);
  }
  return neighbours;
});

const listNeighbours = (status: ClusterStatus, top: ResourceStatus): readonly ResourceStatus[] => [
  ...(indexNeighbours(status).get(top) ?? []),
];

/** A further address can follow the first one. */
function withAddresses(status: ClusterStatus, top: ResourceStatus): readonly ResourceStatus[] {
  const reached = new Set([top]);
  for (const member of reached)
    for (const address of listNeighbours(status, member).filter(hasOnlyAddresses)) reached.add(address);
  return [...reached];
}

/** The service of any resource or member: first its main resource, then its separate addresses. Empty for an unknown id. */
export function findWholeService(status: ClusterStatus, id: string): readonly ResourceStatus[] {
  const top = findTop(status, id);
  if (top === undefined) return [];

  const members = withAddresses(status, top);
  if (!hasOnlyAddresses(top)) return members;

  // An address that several services share belongs to none of them more than to the others.
  const neighbours = members.flatMap(member => listNeighbours(status, member));
  const [owner, secondOwner] = new Set(neighbours.filter(neighbour => !hasOnlyAddresses(neighbour)));
  return owner === undefined || secondOwner !== undefined ? members : withAddresses(status, owner);
}
