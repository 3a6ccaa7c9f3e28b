/** Which failures an attempt clears. Unasked, it takes one node, so that the other failures still keep a recovered service where it is. */

import { memoize } from '../base/memoize.ts';
import type { Clearing } from '../cib/healing-notes.ts';
import { formatScope, type OpenRetry, type Scope } from '../cib/retry-note.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { mayClearUnasked } from './coverage.ts';
import { listFollowingAddresses } from './following-addresses.ts';
import { type Consent, expiresByItself, findHold, isBrakedAt } from './holds.ts';
import {
  type Failure,
  findFamily,
  isBusy,
  isWorking,
  listFailedServices,
  listObstacles,
  type Service,
} from './services.ts';

const UNASKED: Consent = { isRequested: false };

const mayBeCleared = (plan: Schedule, failure: Failure, { isRequested }: Consent): boolean =>
  !expiresByItself(failure) &&
  !isBrakedAt(plan.status, failure) &&
  (failure.isFatal || !failure.host.maintenance) &&
  (isRequested || mayClearUnasked(plan, failure));

/** Those of the service itself. */
function listClearings(
  plan: Schedule,
  service: Service,
  scope: Scope,
  request: Consent,
): readonly Clearing[] {
  return service.failures.flatMap((failure): readonly Clearing[] => {
    const place = { resource: failure.resource, node: failure.node };
    if (!(failure.isBarring || failure.barsPromotion) || !mayBeCleared(plan, failure, request)) return [];
    if (scope.kind !== 'node' || scope.node === failure.node) return [place];
    return failure.isFatal ? [{ ...place, keepsCount: true }] : [];
  });
}

const listClearingsOfRunning = memoize((plan: Schedule): readonly Clearing[] =>
  listFailedServices(plan)
    .filter(service => listObstacles(service).length === 0 && service.primitives.some(isWorking))
    .filter(service => !isBusy(plan, service.id) && !findHold(plan.status, service, service.failures))
    .flatMap(service => listClearings(plan, service, { kind: 'cluster' }, UNASKED)),
);

/** For the family, also the clearings of the relatives that are down. The scope `cluster` adds those of the running services. */
export function listAttemptClearings(
  plan: Schedule,
  service: Service,
  scope: Scope,
  request: Consent = UNASKED,
): readonly Clearing[] {
  const { status } = plan;
  if (scope.kind === 'node' || scope.kind === 'service') return listClearings(plan, service, scope, request);
  const ofFamily = listFailedServices(plan)
    .filter(other => findFamily(status, other.id) === findFamily(status, service.id))
    .filter(
      other => listObstacles(other).length > 0 && findHold(status, other, listObstacles(other)) === undefined,
    )
    // A person may still be repairing a relative of the requested service.
    .flatMap(other => listClearings(plan, other, scope, other === service ? request : UNASKED));
  if (scope.kind === 'family') return ofFamily;
  const further = listClearingsOfRunning(plan);
  return ofFamily.length === 0 || further.length === 0 ? [] : [...ofFamily, ...further];
}

export const isLastChoice = (plan: Schedule, { kind }: Scope): boolean =>
  kind === 'cluster' || (kind === 'family' && listClearingsOfRunning(plan).length === 0);

const findFirstFailedNode = (obstacles: readonly Failure[]): string | undefined =>
  obstacles.toSorted((left, right) => left.time - right.time)[0]?.node;

/**
 * The nodes in turn: those after the node of the last attempt come first. A request follows a repair on an unknown node, and may be
 * the only attempt. So it leaves the choice to the scheduler, and takes a single node only if the rehearsal rules that out.
 */
export function listChoices(plan: Schedule, service: Service, retry?: OpenRetry): readonly Scope[] {
  const { status } = plan;
  const last = retry && formatScope(retry.scope);
  const consent = retry ?? UNASKED;
  const following = listFollowingAddresses(plan, service, consent);
  // An address that runs elsewhere still keeps its group from the node where it has failed.
  const ofAddresses = service.failures.filter(
    ({ instances, isBarring }) => isBarring && following.includes(instances[0]),
  );
  const obstacles = [...listObstacles(service), ...ofAddresses].filter(failure =>
    mayBeCleared(plan, failure, consent),
  );
  const isFatal = obstacles.some(failure => failure.isFatal);
  const findIndex = (node: string | undefined): number => status.nodes.findIndex(({ name }) => name === node);
  const next = retry?.isRequested ? findIndex(findFirstFailedNode(obstacles)) : findIndex(last) + 1;
  const nodes = [...status.nodes.slice(next), ...status.nodes.slice(0, next)].filter(
    node =>
      obstacles.some(({ host }) => host === node) ||
      (isFatal && node.online && !node.standby && node.kind !== 'guest'),
  );
  return [
    ...(retry?.isRequested ? [{ kind: 'service' } as const] : []),
    ...nodes.map(({ name }): Scope => ({ kind: 'node', node: name })),
    { kind: 'family' },
    { kind: 'cluster' },
  ];
}
