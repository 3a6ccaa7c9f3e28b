/** Keeps the failures for which nodes are fenced. `status/fenced-failures.ts` has their effect. */

import {
  type FencedFailure,
  type HealingNotes,
  OUTDATED_PEERS,
  readHealingNotes,
} from '../cib/healing-notes.ts';
import { countVotesWithout } from '../health/quorum.ts';
import { findMonitorInterval } from '../health/recommendations.ts';
import { OCF } from '../model/operation-status.ts';
import { isFailure, isPending } from '../operation-history/operation-record.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { ClusterStatus, FailedOperation, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import {
  digestDefinition,
  getPlaceId,
  hasFailed,
  healsItself,
  isBraked,
  isFencingDeferred,
  listFencedFailures,
  mayFenceFor,
} from '../status/fenced-failures.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import { listRecords } from '../status/history/doubts.ts';
import { attribute } from '../xml/element.ts';
import { isFault, isWorking, listRecordsAt } from './services.ts';

export function followFencedFailures(status: ClusterStatus): readonly FencedFailure[] {
  const fenced = readHealingNotes(status.cib).fenced.flatMap(failure => followFailure(status, failure) ?? []);
  // A cleanup on such a peer would not release the brake.
  if (attribute(status.cib, OUTDATED_PEERS) !== undefined) return deferFencings(status, fenced);
  for (const failed of status.failures) {
    // A guest is fenced by the restart of its machine or container.
    const isFenced = failed.node.unclean || (failed.node.kind === 'guest' && failed.node.remoteReset);
    const failure = isFenced ? describeFencedFailure(status, failed) : undefined;
    if (failure === undefined) continue;
    const earlier = fenced.filter(({ resource }) => resource === failure.resource);
    const isKnown = listRecordsAt(status, failure).some(record =>
      earlier.some(({ result }) => result === record.transitionKey),
    );
    if (!isKnown && !isBraked(earlier, failure.node)) fenced.push(failure);
  }
  return deferFencings(status, fenced);
}

/**
 * A clone can have most members fenced at once. The others would lose the quorum and stop all services, or end themselves with the notes,
 * and all would begin again. So such a fencing waits for the return of a member that was fenced before it.
 */
function deferFencings(status: ClusterStatus, fenced: readonly FencedFailure[]): readonly FencedFailure[] {
  if (fenced.length === 0) return fenced;
  const members = status.nodes.filter(({ kind }) => kind === 'cluster');
  const open = fenced.filter(
    failure =>
      members.some(({ name, online }) => name === failure.node && online) &&
      listRecordsAt(status, failure).some(({ transitionKey }) => transitionKey === failure.result),
  );
  const targets = new Set(open.map(({ node }) => node));
  const lost = members.flatMap(({ name, online, unclean, pending }) =>
    targets.has(name) || (online && !unclean && !pending) ? [] : name,
  );
  for (const target of targets) {
    const isAffordable =
      lost.length + 1 < members.length &&
      (status.options.noQuorumPolicy === 'ignore' || countVotesWithout(status, [...lost, target]).isQuorate);
    if (isAffordable || !fenced.some(({ node }) => lost.includes(node))) lost.push(target);
  }
  return fenced.map(failure => {
    const isDeferred = open.includes(failure) && !lost.includes(failure.node);
    return isDeferred === failure.isDeferred ? failure : { ...failure, isDeferred };
  });
}

export const listConfinedFailures = (status: ClusterStatus): HealingNotes['confined'] =>
  status.failures.flatMap(({ resource: id, node, record }) => {
    const resource = status.resourceById.get(id);
    if (resource === undefined || mayFenceFor(status, resource, node, record)) return [];
    if (isFencingDeferred(status, resource, node)) return [];
    const hasOtherEffect = record.exitStatus === OCF.notConfigured || record.operation === 'promote';
    if (!hasOtherEffect && findOnFail(status, resource, node, record) !== 'fence') return [];
    return { resource: getPlaceId(resource), node: node.name, result: record.transitionMagic };
  });

function describeFencedFailure(
  status: ClusterStatus,
  { resource: id, node, record }: FailedOperation,
): FencedFailure | undefined {
  const resource = status.resourceById.get(id);
  if (resource === undefined || !healsItself(resource) || !isFault(record) || isFailedProbe(record))
    return undefined;
  if (findOnFail(status, resource, node, record) !== 'fence' || !mayFenceFor(status, resource, node, record))
    return undefined;
  // An instance of a clone that had started returns with its node, as in Pacemaker. Several can lose their storage at once.
  const isStartedInstance =
    getTopResource(resource).kind === 'clone' && !hasFailed('start', resource, node, record);
  return {
    ...{ resource: getPlaceId(resource), node: node.name, operation: record.operation ?? '' },
    ...{ result: record.transitionKey, time: status.now, definition: digestDefinition(resource) },
    isDeferred: false,
    ...{
      isCounted: !isStartedInstance,
      hasRunSince: isStartedInstance && hasFailed('monitor', resource, node, record),
    },
  };
}

/** A good start on its own node ends a failure, and so do a new definition and the removal of the node. */
function followFailure(status: ClusterStatus, failure: FencedFailure): FencedFailure | undefined {
  const instances = [...status.resourceById.values()].filter(
    resource => getPlaceId(resource) === failure.resource,
  );
  if (
    !status.nodeByName.has(failure.node) ||
    !instances.some(resource => listFencedFailures(status, resource).includes(failure))
  )
    return undefined;
  const goodNodes = instances
    .filter(isWorking)
    .flatMap(resource => resource.activeOn.filter(node => hasPassedMonitor(status, resource, node)));
  if (goodNodes.some(({ name }) => name === failure.node)) return undefined;
  return goodNodes.length > 0 && !failure.hasRunSince ? { ...failure, hasRunSince: true } : failure;
}

/** Many agents report a successful start of a service that ends at once. */
const hasPassedMonitor = (status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean =>
  findMonitorInterval(resource) === undefined ||
  listRecords(status, resource, node).some(
    record => record.interval > 0 && !isPending(record) && !isFailure(record),
  );
