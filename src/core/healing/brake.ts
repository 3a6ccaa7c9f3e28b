/** Keeps the failures for which nodes are fenced. `status/fenced-failures.ts` has their effect. */

import {
  type FencedFailure,
  OUTDATED_PEERS,
  readHealingNotes,
  withFencedFailures,
} from '../cib/healing-notes.ts';
import { hasIncarnation, isSameBoot, readIncarnation } from '../cib/incarnations.ts';
import { isSamePlace } from '../cib/note-fields.ts';
import { getPrimitiveId, listPrimitiveIds, listTies } from '../health/ties.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import { type Schedule, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation } from '../status/cluster-status.ts';
import {
  digestDefinition,
  isBraked,
  isConfined,
  limitReaction,
  listFencedFailures,
} from '../status/fenced-failures.ts';
import { findPlacedResource, getPlaceId, getServiceId, healsItself } from '../status/healing-settings.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import { findLastRecord, listRecordsAt } from '../status/place-records.ts';
import { toPlace } from '../transition/actions.ts';
import { attribute } from '../xml/element.ts';
import { continuesWithout, listLostMembers } from './affordable-fencings.ts';
import { isLastToStay } from './held-shutdowns.ts';
import { GOOD_RUNNING_MS } from './old-failures.ts';
import { toInput } from './rehearse.ts';
import { isFault, isWorking, listExecutedActions } from './services.ts';
import { hasLostTicket } from './tickets.ts';

export function followFencedFailures(plan: Schedule): readonly FencedFailure[] {
  const { status } = plan;
  let fenced = readHealingNotes(status.cib).fenced.filter(failure => isInForce(status, failure));
  // A node of 0.4.0 does not delete such a note at a cleanup. So while one is present, no new note is written.
  if (attribute(status.cib, OUTDATED_PEERS) !== undefined) return deferFencings(plan, fenced);
  for (const failed of [...status.failures, ...listStopsOnLostGuests(status)]) {
    // A guest is fenced by the restart of its machine or container.
    const isFenced = failed.node.unclean || (failed.node.kind === 'guest' && failed.node.remoteReset);
    const failure = isFenced ? describeFencedFailure(status, failed) : undefined;
    if (failure === undefined) continue;
    const earlier = fenced.filter(other => isSamePlace(other, failure));
    const isKnown = listRecordsAt(status, failure).some(record =>
      earlier.some(({ result }) => result === record.transitionKey),
    );
    if (isKnown || isBraked(earlier, failure.node)) continue;
    // A fencing is noted when it is planned. A maintenance can then prevent it, and only one can end a boot.
    const prevented = earlier.filter(other => isOfSameBoot(other, failure));
    const done = earlier.filter(other => !prevented.includes(other));
    fenced = fenced.filter(other => !prevented.includes(other));
    fenced.push({ ...failure, isCounted: isBraked([...done, failure], failure.node) });
  }
  return deferFencings(plan, fenced);
}

/** The status lists no failure of a guest that has lost its connection between the failed stop and the fencing. */
function listStopsOnLostGuests(status: ClusterStatus): readonly FailedOperation[] {
  const guests = status.nodes.filter(({ kind, online }) => kind === 'guest' && !online);
  return guests.flatMap(node =>
    node.activeResources.flatMap(resource => {
      const record = findLastRecord(status, { resource: getPlaceId(resource), node: node.name });
      // Without an answer of the agent, the connection is at fault.
      const isStopOfAgent = record?.operation === 'stop' && record.executionStatus !== EXECUTION.notConnected;
      return isStopOfAgent ? { node, resource: resource.id, record } : [];
    }),
  );
}

const isRecorded = (status: ClusterStatus, failure: FencedFailure): boolean =>
  listRecordsAt(status, failure).some(({ transitionKey }) => transitionKey === failure.result);

const isOfSameBoot = (
  left: Pick<FencedFailure, 'incarnation'>,
  right: Pick<FencedFailure, 'incarnation'>,
): boolean => left.incarnation !== '' && isSameBoot(left.incarnation, right.incarnation);

/**
 * A clone can have most members fenced at once. The others would lose the quorum and stop all services, or end themselves with the notes,
 * and all would begin again. So such a fencing waits for the return of a member that was fenced before it. That member may
 * never return, so neither a shutdown nor another site waits for it.
 */
function deferFencings(plan: Schedule, fenced: readonly FencedFailure[]): readonly FencedFailure[] {
  if (fenced.length === 0) return fenced;
  const { status } = plan;
  const members = status.nodes.filter(({ kind }) => kind === 'cluster');
  const open = fenced.filter(
    failure =>
      members.some(({ name, online, shutdown }) => name === failure.node && online && !shutdown) &&
      !holdsLostTicket(plan, failure.node) &&
      isRecorded(status, failure),
  );
  const targets = new Set(open.map(({ node }) => node));
  const lost = listLostMembers(status).filter(name => !targets.has(name));
  for (const target of targets) {
    const isAffordable = continuesWithout(status, [...lost, target]);
    const mayWait = !isAffordable && fenced.some(({ node }) => lost.includes(node));
    if (
      !mayWait ||
      breaksOrder(
        status,
        fenced,
        open.filter(({ node }) => node === target),
      )
    )
      lost.push(target);
  }
  return fenced.map(failure => {
    const isDeferred = open.includes(failure) && !lost.includes(failure.node);
    return isDeferred === failure.isDeferred ? failure : { ...failure, isDeferred };
  });
}

/** The scheduler would unmount a file system under a blocked group, where it would have waited for the fencing. */
function breaksOrder(
  status: ClusterStatus,
  fenced: readonly FencedFailure[],
  waiting: readonly FencedFailure[],
): boolean {
  const members = waiting
    .flatMap(({ resource }) => findPlacedResource(status, resource) ?? [])
    .flatMap(resource =>
      resource.parent?.kind === 'group' ? listPrimitiveIds(status, getServiceId(resource)) : [],
    );
  const required = listTies(status)
    .filter(({ kind, dependent }) => kind === 'order' && members.includes(getPrimitiveId(dependent)))
    .map(tie => getPrimitiveId(tie.required))
    .filter(id => !members.includes(id));
  if (required.length === 0) return false;
  const deferred = fenced.map(failure =>
    waiting.includes(failure) ? { ...failure, isDeferred: true } : failure,
  );
  return listExecutedActions(schedule(toInput(status, withFencedFailures(status.cib, deferred)))).some(
    action =>
      ['stop', 'demote'].includes(action.operation) &&
      required.includes(stripInstanceNumber(toPlace(action).resource)),
  );
}

const holdsLostTicket = (plan: Schedule, node: string): boolean =>
  plan.status.nodeByName.get(node)?.activeResources.some(resource => hasLostTicket(plan, resource)) === true;

function describeFencedFailure(
  status: ClusterStatus,
  { resource: id, node, record }: FailedOperation,
): Omit<FencedFailure, 'isCounted'> | undefined {
  const resource = status.resourceById.get(id);
  if (resource === undefined || !healsItself(resource) || !isFault(record) || isFailedProbe(record))
    return undefined;
  const failure = { resource, node, record };
  if (limitReaction(status, failure, findOnFail(status, resource, node, record)) !== 'fence')
    return undefined;
  // The incarnation of a remote node is that of its connection. A node that needs unfencing can rejoin in the boot that was fenced.
  const hasBootId =
    node.kind === 'cluster' &&
    hasIncarnation(status.cib, node.name) &&
    !node.attributes.has('#node-unfenced');
  return {
    resource: getPlaceId(resource),
    node: node.name,
    operation: record.operation ?? '',
    result: record.transitionKey,
    time: status.now,
    incarnation: hasBootId ? readIncarnation(status.cib, node.name) : '',
    definition: digestDefinition(resource),
    isOfAttempt: isConfined(status, failure),
    countsForAllNodes: false,
    isDeferred: false,
    isAwaited: isConfined(status, failure) && isLastToStay(status, node),
  };
}

function isInForce(status: ClusterStatus, failure: FencedFailure): boolean {
  const instances = [...status.resourceById.values()].filter(
    resource => getPlaceId(resource) === failure.resource,
  );
  const failures = instances[0] === undefined ? [] : listFencedFailures(status, instances[0]);
  // The node was removed, or the resource has a new definition.
  if (!status.nodeByName.has(failure.node) || !failures.includes(failure)) return false;
  // The failure has expired while its fencing waited, so that fencing never takes place.
  if (failure.isDeferred && status.nodeByName.get(failure.node)?.online && !isRecorded(status, failure))
    return false;
  if (failure.isCounted || failure.isDeferred || isBraked(failures, failure.node)) return true;
  // Two fencings a year apart are no loop.
  const nodes = instances.filter(isWorking).flatMap(({ activeOn }) => activeOn);
  return !nodes.some(({ name: node }) => {
    const startedAt = (findLastRecord(status, { resource: failure.resource, node })?.lastChange ?? 0) * 1000;
    return Math.max(startedAt, failure.time) + GOOD_RUNNING_MS <= status.now;
  });
}
