/** Which failures an attempt clears. It takes one node, so that the other failures still keep a recovered service where it is. */

import { memoize } from '../base/memoize.ts';
import type { Clearing } from '../cib/healing-notes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { expiresByItself, findHold, isBrakedAt } from './holds.ts';
import {
  type Failure,
  findFamily,
  isBusy,
  isWorking,
  listFailedServices,
  listObstacles,
  type Service,
} from './services.ts';

/** Some services start only on several nodes at once, or together with another resource. */
const ALL_NODES = '*';
/** The old failures of a running service change the order of placement, and can thus make a retry displace it. */
const ALL_SERVICES = '**';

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

const listClearingsOfRunning = memoize((plan: Schedule): readonly Clearing[] =>
  listFailedServices(plan)
    .filter(service => listObstacles(service).length === 0 && service.primitives.some(isWorking))
    .filter(service => !isBusy(plan, service.id) && !findHold(plan.status, service, service.failures))
    .flatMap(service => listClearings(plan.status, service, ALL_NODES)),
);

/** With `ALL_NODES`, also the clearings of the relatives that are down. `ALL_SERVICES` adds those of the running services. */
export function listAttemptClearings(plan: Schedule, service: Service, node: string): readonly Clearing[] {
  const { status } = plan;
  if (node === ALL_SERVICES) {
    const further = listClearingsOfRunning(plan);
    const own = further.length === 0 ? [] : listAttemptClearings(plan, service, ALL_NODES);
    return own.length === 0 ? [] : [...own, ...further];
  }
  if (node !== ALL_NODES) return listClearings(status, service, node);
  return listFailedServices(plan)
    .filter(other => findFamily(status, other.id) === findFamily(status, service.id))
    .filter(
      other => listObstacles(other).length > 0 && findHold(status, other, listObstacles(other)) === undefined,
    )
    .flatMap(other => listClearings(status, other, node));
}

export const isLastChoice = (plan: Schedule, node: string): boolean =>
  node === ALL_SERVICES || (node === ALL_NODES && listClearingsOfRunning(plan).length === 0);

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
  return [...nodes.map(({ name }) => name), ALL_NODES, ALL_SERVICES];
}
