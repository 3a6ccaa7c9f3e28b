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

function mayBeCleared(plan: Schedule, failure: Failure, { isRequested }: Consent): boolean {
  // With a `failure-timeout`, a person has chosen the time of the next start.
  if (expiresByItself(failure)) return false;
  // Another start there could get the node fenced again.
  if (isBrakedAt(plan.status, failure)) return false;
  // A person works on that node. But a fatal failure bars the other nodes, too.
  if (failure.host.maintenance && !failure.isFatal) return false;

  return isRequested || mayClearUnasked(plan, failure);
}

/** The clearings of the service's own failures, without those of its relatives. */
function listClearings(
  plan: Schedule,
  service: Service,
  scope: Scope,
  request: Consent,
): readonly Clearing[] {
  return service.failures.flatMap((failure): readonly Clearing[] => {
    const place = { resource: failure.resource, node: failure.node };
    // The clearing of a failure that bars neither its node nor a promotion would start nothing.
    const isInTheWay = failure.isBarring || failure.barsPromotion;
    if (!isInTheWay || !mayBeCleared(plan, failure, request)) return [];
    if (scope.kind !== 'node' || scope.node === failure.node) return [place];

    // A fatal failure elsewhere bars the chosen node, too. Only its record is deleted, so its own node stays barred.
    return failure.isFatal ? [{ ...place, keepsCount: true }] : [];
  });
}

/** The old failures of the running services. They change the order of placement, so that a retry can displace such a service. */
const listClearingsOfRunning = memoize((plan: Schedule): readonly Clearing[] =>
  listFailedServices(plan)
    .filter(service => listObstacles(service).length === 0 && service.primitives.some(isWorking))
    .filter(service => !isBusy(plan, service.id) && !findHold(plan.status, service, service.failures))
    .flatMap(service => listClearings(plan, service, { kind: 'cluster' }, UNASKED)),
);

/**
 * The failures that an attempt clears. The scope `family` adds those of the relatives that are down, and `cluster` also those
 * of the running services.
 */
export function listAttemptClearings(
  plan: Schedule,
  service: Service,
  scope: Scope,
  request: Consent = UNASKED,
): readonly Clearing[] {
  const { status } = plan;
  if (scope.kind === 'node' || scope.kind === 'service') return listClearings(plan, service, scope, request);

  // The failures of a relative that runs, or that has a hold, stay.
  const isDownWithoutHold = (other: Service): boolean =>
    listObstacles(other).length > 0 && findHold(status, other, listObstacles(other)) === undefined;
  const ofFamily = listFailedServices(plan)
    .filter(other => findFamily(status, other.id) === findFamily(status, service.id))
    .filter(isDownWithoutHold)
    // A person may still be repairing a relative of the requested service.
    .flatMap(other => listClearings(plan, other, scope, other === service ? request : UNASKED));
  if (scope.kind === 'family') return ofFamily;

  // Without the first list nothing would start. Without the second, this scope would repeat the rehearsal of `family`.
  const ofRunning = listClearingsOfRunning(plan);
  return ofFamily.length === 0 || ofRunning.length === 0 ? [] : [...ofFamily, ...ofRunning];
}

export const isLastChoice = (plan: Schedule, { kind }: Scope): boolean =>
  kind === 'cluster' || (kind === 'family' && listClearingsOfRunning(plan).length === 0);

const findFirstFailedNode = (obstacles: readonly Failure[]): string | undefined =>
  obstacles.toSorted((left, right) => left.time - right.time)[0]?.node;

/**
 * The scopes of the next attempt, in the order in which they are rehearsed. The nodes take turns: those after the node of the last attempt
 * come first. A request follows a repair on an unknown node, and may be the only attempt. So it leaves the choice to the scheduler, and takes
 * a single node only if the rehearsal rules that out.
 */
export function listChoices(plan: Schedule, service: Service, retry?: OpenRetry): readonly Scope[] {
  const { nodes } = plan.status;
  const obstacles = listClearableObstacles(plan, service, retry ?? UNASKED);

  const findIndex = (node: string | undefined): number => nodes.findIndex(({ name }) => name === node);

  // The forecast for the loss of a node passes no retry. Then, and after a scope that is no node, the turns begin with the first node.
  const lastTried = retry && formatScope(retry.scope);
  // After a request, they begin with the node that has failed first, where a repair is most likely.
  const firstIndex = retry?.isRequested
    ? findIndex(findFirstFailedNode(obstacles))
    : findIndex(lastTried) + 1;
  const nodesInTurn = [...nodes.slice(firstIndex), ...nodes.slice(0, firstIndex)];

  // A fatal failure bars all nodes, so a node without a failure of its own is a choice, too, unless it is offline or in standby.
  // A guest gets no such turn, but is not left out: each turn deletes the fatal records, and so opens all nodes without a failure.
  const isFatal = obstacles.some(failure => failure.isFatal);
  const barredNodes = nodesInTurn.filter(
    node =>
      obstacles.some(({ host }) => host === node) ||
      (isFatal && node.online && !node.standby && node.kind !== 'guest'),
  );

  // `family` and `cluster` are the last resorts: some services start only on several nodes at once, or together with a relative.
  return [
    ...(retry?.isRequested ? [{ kind: 'service' } as const] : []),
    ...barredNodes.map(({ name }): Scope => ({ kind: 'node', node: name })),
    { kind: 'family' },
    { kind: 'cluster' },
  ];
}

function listClearableObstacles(plan: Schedule, service: Service, consent: Consent): readonly Failure[] {
  // An address that runs elsewhere still keeps its group from the node where it has failed.
  const following = listFollowingAddresses(plan, service, consent);
  const ofAddresses = service.failures.filter(
    ({ instances, isBarring }) => isBarring && following.includes(instances[0]),
  );
  return [...listObstacles(service), ...ofAddresses].filter(failure => mayBeCleared(plan, failure, consent));
}
