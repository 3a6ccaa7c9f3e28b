/**
 * The brake on fencing. Suppose a resource fails its start and its stop. The fencing deletes its failures, so the rebooted node would try
 * again, and be fenced without end. So the DC notes each failure for which a node is fenced. After two such notes, or one for the stop of
 * an attempt, the node is *braked*: the resource does not start there. `status/fenced-failures.ts` has that effect.
 * A confined failure gets a node fenced only if it is a stop that other work needs (`failed-stops.ts`).
 */

import { type FencedFailure, readHealingNotes, withFencedFailures } from '../cib/healing-notes.ts';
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
import { continuesWithout, listLostMembers } from './affordable-fencings.ts';
import { isLastToStay } from './held-shutdowns.ts';
import { GOOD_RUNNING_MS } from './old-failures.ts';
import { toInput } from './rehearse.ts';
import { isFault, isWorking, listExecutedActions } from './services.ts';
import { hasLostTicket } from './tickets.ts';

/** The next notes: the earlier ones that are still in force, and one for each failure that this schedule answers with a fencing. */
export function followFencedFailures(plan: Schedule): readonly FencedFailure[] {
  const { status } = plan;
  let fenced: readonly FencedFailure[] = readHealingNotes(status.cib).fenced.filter(failure =>
    isInForce(status, failure),
  );

  for (const failed of [...status.failures, ...listStopsOnLostGuests(status)]) {
    // An unclean node is about to be fenced. A guest is fenced by the restart of its machine or container, which `remoteReset` requests.
    const isFenced = failed.node.unclean || (failed.node.kind === 'guest' && failed.node.remoteReset);
    const failure = isFenced ? describeFencedFailure(status, failed) : undefined;
    if (failure !== undefined) fenced = addFencedFailure(status, fenced, failure);
  }
  return deferFencings(plan, fenced);
}

type NewFailure = Omit<FencedFailure, 'isCounted'>;

/** Adds the note for a planned fencing, so that each real fencing counts once. */
function addFencedFailure(
  status: ClusterStatus,
  fenced: readonly FencedFailure[],
  failure: NewFailure,
): readonly FencedFailure[] {
  const earlier = fenced.filter(other => isSamePlace(other, failure));

  // A fencing deletes the operation history. So if the record of an earlier note is still there, this is the same fencing.
  // A node that is already braked needs no further note.
  const isNoted = earlier.some(other => isRecorded(status, other));
  if (isNoted || isBraked(earlier, failure.node)) return fenced;

  // A fencing is noted when it is planned, and a maintenance can then prevent it. A note from the same boot proves that: it is replaced.
  const prevented = earlier.filter(other => isOfSameBoot(other, failure));
  const executed = earlier.filter(other => !prevented.includes(other));

  // Only the fencing that engages the brake acts as a fail count. After a first one, the reboot may have cured the node.
  const isCounted = isBraked([...executed, failure], failure.node);
  return [...fenced.filter(other => !prevented.includes(other)), { ...failure, isCounted }];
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
 * Sets `isDeferred` in each note. A deferred fencing does not take place yet, and its resource is blocked meanwhile.
 *
 * A clone can have most members fenced at once. The others would lose the quorum and stop all services, or end themselves with the notes,
 * and all would begin again. So such a fencing waits for the return of a member that was fenced before it. That member may
 * never return, so neither a shutdown nor another site waits for it.
 */
function deferFencings(plan: Schedule, fenced: readonly FencedFailure[]): readonly FencedFailure[] {
  if (fenced.length === 0) return fenced;

  const { status } = plan;
  const deferrable = fenced.filter(failure => isDeferrable(plan, failure));
  const targets = new Set(deferrable.map(({ node }) => node));

  // `listLostMembers` includes the nodes that must be fenced, so the targets are taken out until their decision.
  // Each target that is fenced now joins the lost members, and so counts against the quorum for the next target.
  const lost = listLostMembers(status).filter(name => !targets.has(name));
  for (const target of targets) {
    const isAffordable = continuesWithout(status, [...lost, target]);
    // A fenced member reboots. One that a person has stopped is no reason to wait.
    const expectsReturn = fenced.some(({ node }) => lost.includes(node));
    const ofTarget = deferrable.filter(({ node }) => node === target);
    const waits = !isAffordable && expectsReturn && !breaksOrder(status, fenced, ofTarget);
    if (!waits) lost.push(target);
  }

  return fenced.map(failure => {
    const isDeferred = deferrable.includes(failure) && !lost.includes(failure.node);
    return isDeferred === failure.isDeferred ? failure : { ...failure, isDeferred };
  });
}

/** Whether the fencing of a member is still to come, and neither its shutdown nor another site needs it. */
function isDeferrable(plan: Schedule, failure: FencedFailure): boolean {
  const { status } = plan;
  const isStayingMember = status.nodes.some(
    ({ kind, name, online, shutdown }) => kind === 'cluster' && name === failure.node && online && !shutdown,
  );
  return isStayingMember && !holdsLostTicket(plan, failure.node) && isRecorded(status, failure);
}

/**
 * Whether the deferral of the fencings for `waiting` would stop a resource that their group is ordered after.
 * The scheduler would unmount a file system under a blocked group, where it would have waited for the fencing.
 */
function breaksOrder(
  status: ClusterStatus,
  fenced: readonly FencedFailure[],
  waiting: readonly FencedFailure[],
): boolean {
  const groupMembers = waiting
    .flatMap(({ resource }) => findPlacedResource(status, resource) ?? [])
    .flatMap(resource =>
      resource.parent?.kind === 'group' ? listPrimitiveIds(status, getServiceId(resource)) : [],
    );
  const required = listTies(status)
    .filter(({ kind, dependent }) => kind === 'order' && groupMembers.includes(getPrimitiveId(dependent)))
    .map(tie => getPrimitiveId(tie.required))
    .filter(id => !groupMembers.includes(id));
  // Without such an order, the further run of the scheduler is needless.
  if (required.length === 0) return false;

  const deferred = fenced.map(failure =>
    waiting.includes(failure) ? { ...failure, isDeferred: true } : failure,
  );
  const planWithDeferral = schedule(toInput(status, withFencedFailures(status.cib, deferred)));
  return listExecutedActions(planWithDeferral).some(
    action =>
      ['stop', 'demote'].includes(action.operation) &&
      required.includes(stripInstanceNumber(toPlace(action).resource)),
  );
}

const holdsLostTicket = (plan: Schedule, node: string): boolean =>
  plan.status.nodeByName.get(node)?.activeResources.some(resource => hasLostTicket(plan, resource)) === true;

/** The note for a failure on a node that is to be fenced, unless the fencing has another cause or the resource lacks `self-heal`. */
function describeFencedFailure(
  status: ClusterStatus,
  { resource: id, node, record }: FailedOperation,
): NewFailure | undefined {
  // A deleted resource has no `self-heal` either.
  const resource = status.resourceById.get(id);
  if (resource === undefined || !healsItself(resource)) return undefined;

  // The node can have other failed records, too. To count those would brake a resource that has caused no fencing.
  // A probe that has found its service is recorded like a failure, but is no fault. After a probe without the software,
  // or with a wrong parameter, a resource outside a bundle counts as stopped, although its `on-fail` may be `fence`.
  if (!isFault(record) || isFailedProbe(record)) return undefined;

  // `limitReaction` turns `fence` into a restart or a block for a failure that is confined, on a braked node, or whose fencing is deferred.
  const failure = { resource, node, record };
  const reaction = limitReaction(status, failure, findOnFail(status, resource, node, record));
  if (reaction !== 'fence') return undefined;

  // Two notes with one boot count as one fencing, so a note has the incarnation only if each fencing changes its boot.
  // The incarnation of a remote node is that of its connection, and all nodes that have never joined have the same one.
  // A node that needs unfencing can rejoin in the boot that was fenced.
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
    // One such fencing engages the brake: without `self-heal`, the node would not have been fenced at all.
    isOfAttempt: isConfined(status, failure),
    // A new note bars only its own node.
    countsForAllNodes: false,
    isDeferred: false,
    // If all other members are shutting down, this one would boot alone and get no quorum. An attempt must not cause that,
    // so their shutdowns wait for its return (`held-shutdowns.ts`).
    isAwaited: isConfined(status, failure) && isLastToStay(status, node),
  };
}

/** Whether a note stays. */
function isInForce(status: ClusterStatus, failure: FencedFailure): boolean {
  const instances = [...status.resourceById.values()].filter(
    resource => getPlaceId(resource) === failure.resource,
  );
  const failures = instances[0] === undefined ? [] : listFencedFailures(status, instances[0]);

  // A note is void after the removal of its node, or if its resource is deleted, has a new definition or has lost its `self-heal`.
  if (!status.nodeByName.has(failure.node) || !failures.includes(failure)) return false;

  // The failure has expired while its fencing waited, so that fencing never takes place.
  // A node that has left may have lost the record by that fencing, so its note stays.
  if (failure.isDeferred && status.nodeByName.get(failure.node)?.online && !isRecorded(status, failure))
    return false;

  // Good running on another node neither releases the brake, nor ends a fencing that waits, nor the fail count that a counted note stands for.
  if (failure.isCounted || failure.isDeferred || isBraked(failures, failure.node)) return true;

  // Two fencings a year apart are no loop, so a single one is dropped after an hour of good running.
  const workingNodes = instances.filter(isWorking).flatMap(({ activeOn }) => activeOn);
  const hasRunWell = workingNodes.some(({ name: node }) => {
    const startedAt = (findLastRecord(status, { resource: failure.resource, node })?.lastChange ?? 0) * 1000;
    return Math.max(startedAt, failure.time) + GOOD_RUNNING_MS <= status.now;
  });
  return !hasRunWell;
}
