/** The words that make Pacemaker's "is running" and "is not running" true. Scripts match that whole line, so the words follow it, after "but". */

import { listCutOffAddresses } from '../../core/health/carriers.ts';
import { isBlockedByStop, isWorkingCopy, listCopies, listLeaves } from '../../core/health/copies.ts';
import { listStalledDatabases } from '../../core/health/database-problems.ts';
import { isBeforeJoin, judgeServices } from '../../core/health/service-states.ts';
import { getActiveNodes, getDisplayId } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { getServiceId } from '../../core/status/healing-settings.ts';
import { isMinority } from '../../core/status/unreachable-nodes.ts';

const UNWATCHED = 'only by its last known state: no monitor runs in maintenance';

/** Continues "is running". For Pacemaker, one member of a group is enough, or the last record of a lost node. */
export function findReservation(
  status: ClusterStatus,
  resource: ResourceStatus,
  nodes: readonly NodeStatus[],
): string | undefined {
  if (nodes.every(({ online }) => !online))
    return `only by the last report of ${nodes.map(({ name }) => name).join(', ')}, which does not answer`;
  if (status.hasOwnStatus) return judgeCopies(status, resource, nodes);
  const members = resource.kind === 'group' ? resource.children : [];
  return formatMissing(members.filter(member => getActiveNodes(member).length === 0).map(({ id }) => id));
}

const formatMissing = (ids: readonly string[]): string | undefined =>
  ids.length === 0 ? undefined : `only in part, without ${[...new Set(ids)].join(', ')}`;

function judgeCopies(
  status: ClusterStatus,
  resource: ResourceStatus,
  nodes: readonly NodeStatus[],
): string | undefined {
  const leaves = listLeaves(resource);
  const copies = leaves.flatMap(leaf => listCopies(status, leaf)).filter(({ node }) => nodes.includes(node));
  const working = new Set(copies.filter(isWorkingCopy).map(copy => getDisplayId(copy.resource)));
  // The ids of a bundle's replicas differ, and one replica is enough.
  const missing = resource.kind === 'bundle' ? [] : leaves.map(getDisplayId).filter(id => !working.has(id));
  const others = copies.filter(copy => missing.includes(getDisplayId(copy.resource)));
  // A service can serve until its stop has succeeded.
  if (others.some(copy => isBlockedByStop(status, copy))) return 'may be partly stopped: a stop has failed';
  if (working.size === 0)
    return 'only for the scheduler, which also counts a resource that has failed, starts or stops';
  if (others.some(copy => copy.resource.pendingAction === 'stop'))
    return 'may be partly stopped: a stop has begun';
  if (missing.length > 0) return formatMissing(missing);
  const flaw = findServiceFlaw(status, resource);
  if (copies.some(copy => !copy.resource.flags.maintenance)) return flaw;
  return flaw === undefined ? UNWATCHED : `${flaw}, and ${UNWATCHED}`;
}

function findServiceFlaw(status: ClusterStatus, resource: ResourceStatus): string | undefined {
  const id = getServiceId(resource);
  const service = judgeServices(status).get(id);
  if (service?.lacksPrimary)
    return service.state === 'down' ? 'without a primary' : 'without a known primary';
  if (
    service?.state === 'down' &&
    [...listCutOffAddresses(status)].some(address => getServiceId(address) === id)
  )
    return 'out of reach of its clients';
  return listStalledDatabases(status).includes(id) ? 'for reads only: commits wait' : undefined;
}

/** Continues "is not running". */
export function findDoubt(status: ClusterStatus, resource: ResourceStatus): string | undefined {
  if (!status.hasOwnStatus) return undefined;
  if (isMinority(status) || isBeforeJoin(status)) return 'only as far as this partition can tell';
  return resource.flags.maintenance ? UNWATCHED : undefined;
}
