/** The failures of the resources with `self-heal`. A service is retried as a whole. */

import { memoize } from '../base/memoize.ts';
import type { Place } from '../cib/note-fields.ts';
import { isStoppedOnPurpose } from '../health/expectations.ts';
import { OCF } from '../model/operation-status.ts';
import { MINUS_INFINITY } from '../model/score.ts';
import {
  isDiscovery,
  isFailure,
  isLastFailure,
  type OperationRecord,
} from '../operation-history/operation-record.ts';
import { getExecutedGraph } from '../rehearsal/executed-graph.ts';
import {
  getParts,
  getStrongestRole,
  hasPart,
  isDisabled,
  isImplicitConnection,
} from '../report/status/resource-properties.ts';
import { thresholdReached } from '../scheduler/constraints/node-criteria.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { isBarredFromPromotion } from '../status/failed-promotions.ts';
import { barsAllNodes } from '../status/fenced-failures.ts';
import { getPlaceId, healsItself } from '../status/healing-settings.ts';
import { getFailCount, hasFailures } from '../status/history/fail-counts.ts';
import { findLastRecord, listRecordsAt } from '../status/place-records.ts';
import { getActionAttribute } from '../transition/actions.ts';
import { listActions } from '../transition/continuation.ts';
import { readFamilies } from '../transition/families.ts';
import type { GraphAction } from '../transition/graph.ts';

export interface Service {
  readonly id: string;
  readonly top: ResourceStatus;
  readonly primitives: readonly ResourceStatus[];
  /** Its failures on the nodes that are online. */
  readonly failures: readonly Failure[];
}

export interface Failure extends Place {
  /** The failed resource, or all instances of an anonymous clone. */
  readonly instances: readonly [ResourceStatus, ...ResourceStatus[]];
  readonly host: NodeStatus;
  /** Absent if only the fail count is left. */
  readonly record: OperationRecord | undefined;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** It keeps the resource from its node. */
  readonly isBarring: boolean;
  readonly barsPromotion: boolean;
  /** It keeps the resource from all nodes. */
  readonly isFatal: boolean;
}

/** The primitives of a resource. They include the connection of a guest, whose failures count for its machine. */
export function listPrimitives(resource: ResourceStatus): readonly ResourceStatus[] {
  if (resource.kind !== 'primitive') return [...new Set(getParts(resource).flatMap(listPrimitives))];
  return [resource, ...resource.launched.filter(isImplicitConnection)];
}

export const isWorking = ({ activeOn, flags, pendingAction = 'monitor' }: ResourceStatus): boolean =>
  activeOn.some(({ online, unclean }) => online && !unclean) && !flags.failed && pendingAction === 'monitor';

/** Counts the working primitives of a service, and each primary twice. So the number grows with each start and each promotion. */
export function countCopies({ resourceById }: ClusterStatus, id: string): number {
  const top = resourceById.get(id);
  const working = (top === undefined ? [] : listPrimitives(top)).filter(isWorking);
  return working.length + working.filter(({ role }) => role === 'Promoted').length;
}

export const findActiveAt = (
  { nodeByName }: ClusterStatus,
  { resource, node }: Place,
): ResourceStatus | undefined =>
  nodeByName.get(node)?.activeResources.find(part => getPlaceId(part) === resource);

export const isFault = (record: OperationRecord): boolean => isFailure(record) && !isDiscovery(record);

/** Whether the last operation has failed, as a probe does where the software is missing. To clear that failure would change nothing. */
export function endsWithFault(status: ClusterStatus, place: Place): boolean {
  const last = findLastRecord(status, place);
  return last !== undefined && isFault(last);
}

export function endsWithDiscovery(status: ClusterStatus, place: Place): boolean {
  const last = findLastRecord(status, place);
  return last !== undefined && isDiscovery(last);
}

/** The services that have a failure of a part with `self-heal`, whether they run or not. */
export const listFailedServices = memoize((plan: Schedule): readonly Service[] => {
  const { status } = plan;

  // Most nodes have no failure, and are skipped. But in an asymmetric cluster, `status.failures` omits some failures.
  const failedOn = new Set(status.failures.map(({ node }) => node));
  const hosts = status.nodes.filter(
    node => node.online && (hasFailures(node) || failedOn.has(node) || !status.options.symmetric),
  );
  if (hosts.length === 0) return [];

  return status.resources.flatMap(top => {
    // The connection of a guest is a part of its machine's service.
    if (isImplicitConnection(top)) return [];

    // The instances of an anonymous clone share their failures.
    const primitives = listPrimitives(top);
    const instancesById = Map.groupBy(primitives.filter(healsItself), getPlaceId);
    const failures = [...instancesById.values()].flatMap(([first, ...others]) =>
      hosts.flatMap(host => (first && readFailure(plan, [first, ...others], host)) ?? []),
    );
    return failures.length === 0 ? [] : { id: top.id, top, primitives, failures };
  });
});

/** The failure of a resource on a node with its effects, if the node has a failed record or a fail count. */
function readFailure(
  { status, cluster }: Schedule,
  instances: Failure['instances'],
  host: NodeStatus,
): Failure | undefined {
  const [first] = instances;
  const place = { resource: getPlaceId(first), node: host.name };

  // The record of the last failure can also be a probe that has found its service, which is no fault.
  const record = listRecordsAt(status, place).find(other => isLastFailure(other) && isFault(other));
  const { count, lastFailure } = getFailCount(first, host, { now: cluster.now, effective: true });
  if (record === undefined && count === 0) return undefined;

  const hasReachedThreshold = (part: ResourceStatus | undefined): boolean => {
    const resource = part && cluster.resourceByStatus.get(part);
    const node = cluster.nodeByName.get(host.name);
    return resource !== undefined && node !== undefined && thresholdReached(resource, node);
  };
  // A hard error, such as "not installed", bans the node whatever the fail count is.
  const isBanned = instances.every(({ allowedNodes }) => allowedNodes.get(host.id)?.score === MINUS_INFINITY);
  // A failure with `on-fail=standby` bars its node, too. So does a fail count that has reached the `migration-threshold`.
  // With `on-fail=ignore`, only the instance with the failure ignores the threshold. The others bar the node for the clone.
  // The failures of a guest's connection count for its machine, which is the launcher.
  const isBarring =
    isBanned ||
    host.failStandby ||
    instances.some(hasReachedThreshold) ||
    hasReachedThreshold(first.launcher);

  // The failed instance may no longer run on this node. Any other one has the same failures.
  const localInstance = instances.find(({ activeOn }) => activeOn.includes(host)) ?? first;
  const barsPromotion = isBarredFromPromotion(status, localInstance, host);

  // The result "not configured" bans all nodes. `barsAllNodes` has the exceptions, such as a result in an attempt of `self-heal`.
  // The record alone proves no ban: with `on-fail=ignore`, it causes none.
  const isFatal =
    isBanned &&
    record?.exitStatus === OCF.notConfigured &&
    barsAllNodes(status, { resource: first, node: host, record });

  const time = Math.max(lastFailure, record?.lastChange ?? 0) * 1000;
  return { ...place, instances, host, record, time, isBarring, barsPromotion, isFatal };
}

export const isActiveAt = ({ instances, host }: Failure): boolean =>
  instances.some(({ activeOn }) => activeOn.includes(host));

function needsPromotion(top: ResourceStatus): boolean {
  const instances = top.bundle?.replicas.flatMap(({ child }) => child ?? []) ?? top.children;
  const primaries = instances.filter(instance => getStrongestRole(instance) === 'Promoted');
  return !hasPart(top, isDisabled) && primaries.length < ((top.clone ?? top.bundle)?.promotedMax ?? 0);
}

/** The failures that keep a part of the service from running. */
export const listObstacles = memoize(({ top, failures }: Service): readonly Failure[] =>
  failures.filter(failure => {
    const { instances, host, isBarring, isFatal } = failure;
    const wanted = instances.filter(instance => !isStoppedOnPurpose(instance));

    // On a node that runs the resource, a failure matters only if it prevents a needed promotion, or has blocked the resource.
    if (isActiveAt(failure)) {
      if (failure.barsPromotion && needsPromotion(top)) return true;
      return wanted.some(({ activeOn, flags }) => flags.blocked && flags.failed && activeOn.includes(host));
    }

    // A node that a person has emptied could not run the resource anyway. A standby that comes from a failure or a join ends again.
    const isUsable = !host.shutdown && (!host.standby || host.failStandby || host.pending);
    const costsNode = isFatal || (isBarring && isUsable);
    return costsNode && wanted.some(({ activeOn }) => activeOn.length === 0);
  }),
);

export const findLastFailure = ({ failures }: Service): number =>
  Math.max(0, ...failures.map(({ time }) => time));

export const findFamily = ({ cib }: ClusterStatus, resource: string): string =>
  readFamilies(cib).of(resource);

export const listExecutedActions = ({ graph }: Schedule): readonly GraphAction[] =>
  listActions(getExecutedGraph(graph).synapses).filter(({ kind }) => kind !== 'pseudo_event');

/** The families with a planned or a running action. A monitor with a `start-delay` can wait for hours. */
const listBusyFamilies = memoize((plan: Schedule): ReadonlySet<string> => {
  const planned = listExecutedActions(plan)
    .filter(
      action => action.operation !== 'monitor' || !Number(getActionAttribute(action, 'CRM_meta_start_delay')),
    )
    .flatMap(({ resource }) => resource?.id ?? []);

  // After a broken migration, its target deletes a pending record of the stopped resource. No transition follows that.
  const running = [...plan.status.resourceById.values()].flatMap(
    ({ id, activeOn, pendingAction = 'monitor' }) =>
      pendingAction === 'monitor' || activeOn.length === 0 ? [] : id,
  );

  return new Set([...planned, ...running].map(id => findFamily(plan.status, id)));
});

export const isBusy = (plan: Schedule, id: string): boolean =>
  listBusyFamilies(plan).has(findFamily(plan.status, id));
