/**
 * Suppose `shop` has failed to start on node1 and on node2. Its address stays on node2, and so would each attempt, although node1 may be
 * well again. An address without its application serves nobody, so an attempt takes it along. Its stop belongs to that attempt.
 */

import type { Place } from '../cib/note-fields.ts';
import { getPrimitiveId, indexResources, listTies, traceDependents } from '../health/ties.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { hasOwnSetting, mayFollowAttempt } from '../status/healing-settings.ts';
import type { Consent } from './holds.ts';
import { listLostConnections } from './lost-connections.ts';
import { isWorking, listObstacles, type Service } from './services.ts';

/** The running addresses of the group that an attempt may move. */
export function listFollowingAddresses(
  { status }: Schedule,
  service: Service,
  { isRequested }: Consent,
): readonly ResourceStatus[] {
  if (service.top.kind !== 'group') return [];

  // The default of `self-heal` moves no running address. That takes a setting for the failed member, or a request.
  const isDeclared = listObstacles(service).some(({ instances }) => hasOwnSetting(status, instances[0]));
  if (!isDeclared && !isRequested) return [];

  const addresses = service.primitives.filter(part => mayFollowAttempt(status, part) && isWorking(part));
  return isInUse(status, addresses) ? [] : addresses;
}

/**
 * Whether another resource still needs these addresses. An unmanaged one counts, too:
 * a rehearsal shows no interruption of it, although it loses its address.
 */
function isInUse(status: ClusterStatus, addresses: readonly ResourceStatus[]): boolean {
  const dependents = traceDependents(listTies(status))(addresses.map(({ id }) => id));
  return [...dependents]
    .flatMap(part => indexResources(status).get(getPrimitiveId(part)) ?? [])
    .some(other => !addresses.includes(other) && (other.activeOn.length > 0 || !other.flags.managed));
}

/** The places that these addresses leave for the starts of a rehearsal. */
export const listLeftPlaces = (
  addresses: readonly ResourceStatus[],
  started: readonly Place[],
): readonly Place[] =>
  addresses
    .filter(({ id }) => started.some(({ resource }) => resource === id))
    .flatMap(({ id, activeOn }) => activeOn.map(({ name }) => ({ resource: id, node: name })));

/** Whether an address would move to a node that has lost a connection. The clients could not reach it there. */
export const movesOutOfReach = (
  plan: Schedule,
  addresses: readonly ResourceStatus[],
  started: readonly Place[],
): boolean =>
  started.some(
    place =>
      addresses.some(({ id, activeOn }) => id === place.resource && activeOn[0]?.name !== place.node) &&
      listLostConnections(plan, place).length > 0,
  );
