/** Which failures an attempt clears. It takes one node, so that the other failures still keep a recovered service where it is. */

import type { Clearing } from '../cib/healing-notes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { expiresByItself, findHold, isBrakedAt } from './holds.ts';
import { type Failure, findFamily, listFailedServices, listObstacles, type Service } from './services.ts';

/** The last choice: some services start only on several nodes at once, or together with another resource. */
export const ALL_NODES = '*';

const mayBeCleared = (status: ClusterStatus, failure: Failure): boolean =>
  !expiresByItself(failure) && !isBrakedAt(status, failure) && (failure.isFatal || !failure.host.maintenance);

export function listClearings(status: ClusterStatus, service: Service, node: string): readonly Clearing[] {
  return service.failures.flatMap((failure): readonly Clearing[] => {
    const place = { resource: failure.resource, node: failure.node };
    if (!(failure.isBarring || failure.barsPromotion) || !mayBeCleared(status, failure)) return [];
    if (node === ALL_NODES || node === failure.node) return [place];
    return failure.isFatal ? [{ ...place, keepsCount: true }] : [];
  });
}

/** The clearings of an attempt. With `ALL_NODES`, also those of the relatives that are down. */
export function listAttemptClearings(plan: Schedule, service: Service, node: string): readonly Clearing[] {
  const { status } = plan;
  if (node !== ALL_NODES) return listClearings(status, service, node);
  return listFailedServices(plan)
    .filter(other => findFamily(status, other.id) === findFamily(status, service.id))
    .filter(
      other => listObstacles(other).length > 0 && findHold(status, other, listObstacles(other)) === undefined,
    )
    .flatMap(other => listClearings(status, other, node));
}

/** The nodes in turn: those after `last` come first. */
export function listChoices(status: ClusterStatus, service: Service, last: string): readonly string[] {
  const obstacles = listObstacles(service).filter(failure => mayBeCleared(status, failure));
  const isFatal = obstacles.some(failure => failure.isFatal);
  const next = status.nodes.findIndex(({ name }) => name === last) + 1;
  const nodes = [...status.nodes.slice(next), ...status.nodes.slice(0, next)].filter(
    node =>
      obstacles.some(({ host }) => host === node) ||
      (isFatal && node.online && !node.standby && node.kind !== 'guest'),
  );
  return [...nodes.map(({ name }) => name), ALL_NODES];
}
