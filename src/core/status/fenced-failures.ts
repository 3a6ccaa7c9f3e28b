/**
 * The brake of `self-heal`. Suppose a resource fails its start and its stop. The fencing clears its fail count, so the rebooted node
 * tries again, and would be fenced without end. So the DC keeps such a failure (`healing/brake.ts`), and here it takes effect:
 *
 * 1. One fencing has no effect, because the reboot may have cured the node.
 * 2. After the second fencing of a node, or after one for the stop of an attempt, the resource does not start there.
 * 3. A failed stop on such a node, or in an attempt, blocks the resource. It never counts as stopped. `healing/failed-stops.ts` decides
 *    when the stop is repeated, and when the node is fenced.
 */

import { fingerprintOf, md5Of } from '../cib/digest.ts';
import {
  type FencedFailure,
  findConfinedFailure,
  findLateProbe,
  hasOpenStopAt,
  isResultOfAttempt,
  type LateProbe,
  readHealingNotes,
} from '../cib/healing-notes.ts';
import type { Place } from '../cib/note-fields.ts';
import { OCF } from '../model/operation-status.ts';
import { MINUS_INFINITY } from '../model/score.ts';
import { matchesDigest } from '../model/secrets.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import { isProbe, mayBeActive, type OperationRecord } from '../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from './cluster-status.ts';
import { addNodeScore } from './configuration/allowed-nodes.ts';
import { addRecheckTime, type Draft, getEpochSeconds, getTopResource, type ResourceOnNode } from './draft.ts';
import { getPlaceId, healsItself } from './healing-settings.ts';
import type { OnFail } from './operations.ts';

/** Meta-attributes do not count: a stop and a start by an administrator correct nothing. */
export const digestDefinition = ({ agentKey, xml }: ResourceStatus): string =>
  md5Of(
    [agentKey, ...xml.children.filter(({ name }) => name !== 'meta_attributes').map(fingerprintOf)].join(),
  );

/** The failures that still apply to the resource. */
export const listFencedFailures = (
  { cib }: ClusterStatus,
  resource: ResourceStatus,
): readonly FencedFailure[] =>
  readHealingNotes(cib).fenced.filter(
    failure =>
      failure.resource === getPlaceId(resource) &&
      healsItself(resource) &&
      matchesDigest(failure.definition, digestDefinition(resource)),
  );

const MAX_FENCINGS = 2;

type Fencing = Pick<FencedFailure, 'node' | 'isOfAttempt' | 'countsForAllNodes'>;

/** The fencings for which a resource does not start on the node. `failures` are those of that resource. */
export function listBraking<Failure extends Fencing>(
  failures: readonly Failure[],
  node: string,
): readonly Failure[] {
  const local = failures.filter(failure => failure.node === node);
  if (local.length >= MAX_FENCINGS || local.some(({ isOfAttempt }) => isOfAttempt)) return local;
  // A brake of 0.5.0 holds until a cleanup. Otherwise the upgrade would start the resource on a third node, and get that one fenced.
  const inherited = failures.filter(({ countsForAllNodes }) => countsForAllNodes);
  return inherited.length >= MAX_FENCINGS ? inherited : [];
}

export const isBraked = (failures: readonly Fencing[], node: string): boolean =>
  listBraking(failures, node).length > 0;

export interface RecordedFailure {
  readonly resource: ResourceStatus;
  readonly node: NodeStatus;
  readonly record: OperationRecord;
}

export const followsLateProbe = (probe: LateProbe | undefined, record: OperationRecord): boolean =>
  probe !== undefined && record.call > probe.call && (isProbe(record) || record.operation === 'stop');

const isRefusedStart = ({ operation, exitStatus }: OperationRecord): boolean =>
  operation === 'start' && exitStatus === OCF.notConfigured;

/** The failure of a retry must not interrupt a running service. So by itself it fences no node, and stops no other instance of its clone. */
export function isConfined(status: ClusterStatus, { resource, node, record }: RecordedFailure): boolean {
  const { cib } = status;
  const place = { resource: getPlaceId(resource), node: node.name };
  // The configuration has worked on the node that a dying service has left, so the way back stays open.
  if (
    isRefusedStart(record) &&
    readHealingNotes(cib).loops.some(
      ({ avoided, moved }) => avoided.length > 0 && moved.includes(place.resource),
    )
  )
    return true;
  const note = findConfinedFailure(cib, place);
  const isNoted = note?.result === record.transitionMagic;
  if (healsItself(resource))
    return (
      isNoted ||
      note?.stop !== undefined ||
      isResultOfAttempt(cib, place, record.call) ||
      followsLateProbe(findLateProbe(cib, place), record)
    );
  // A person has switched `self-heal` off. That must not fence a node for a stop whose repetition has succeeded.
  return isNoted && isStoppedAt(status, place);
}

/** Whether the result "not configured" bars the resource on all nodes, as it does in Pacemaker. */
export function barsAllNodes(status: ClusterStatus, failure: RecordedFailure): boolean {
  const { resource, record } = failure;

  // Agents also have that result for a fault of their host: IPaddr2 without its interface, or docker without its image.
  // One such host would keep the service down everywhere.
  if (healsItself(resource) && isRefusedStart(record)) return false;

  return !isConfined(status, failure);
}

/** By its last stop or probe. A monitor for the role `Stopped` may run. */
export function isStoppedAt({ nodeHistories }: ClusterStatus, { resource, node }: Place): boolean {
  const records = findResourceHistory(nodeHistories.get(node), resource)?.records ?? [];
  return !mayBeActive(records.filter(({ interval }) => interval === 0));
}

export const awaitsRepeatedStop = ({ cib }: ClusterStatus, resource: ResourceStatus): boolean =>
  resource.activeOn.some(({ name }) => hasOpenStopAt(cib, { resource: getPlaceId(resource), node: name }));

/** The fencing of a recorded failure is completed, also that of the one which has engaged the brake. */
export function isUnderBrake(status: ClusterStatus, { resource, node, record }: RecordedFailure): boolean {
  const failures = listFencedFailures(status, resource);
  return isBraked(failures, node.name) && !failures.some(({ result }) => result === record.transitionKey);
}

/** The reaction to a failure whose `on-fail` is `configured`. */
export function limitReaction(status: ClusterStatus, failure: RecordedFailure, configured: OnFail): OnFail {
  if (configured !== 'fence' && configured !== 'block') return configured;
  const { resource, node, record } = failure;
  if (listFencedFailures(status, resource).some(other => other.node === node.name && other.isDeferred))
    return 'block';
  if (!isConfined(status, failure) && !isUnderBrake(status, failure)) return configured;
  if (record.operation !== 'stop') return configured === 'fence' ? 'restart' : configured;
  const note = findConfinedFailure(status.cib, { resource: getPlaceId(resource), node: node.name });
  // The DC has not decided on this failure yet.
  if (note?.result !== record.transitionMagic) return 'block';
  if (note.stop?.phase === 'repeating') return 'restart';
  return note.stop?.phase === 'fencing' ? configured : 'block';
}

/** Runs after the operation histories: a running resource is never banned from its node. */
export function applyFencedFailures(draft: Draft): void {
  for (const id of new Set(readHealingNotes(draft.cib).fenced.map(({ resource }) => resource))) {
    const instances = [...draft.resourceById.values()].filter(resource => getPlaceId(resource) === id);
    const [first] = instances;
    if (first === undefined) continue;
    const failures = listFencedFailures(draft, first);
    for (const node of draft.nodes) {
      if (instances.some(({ activeOn, flags }) => activeOn.includes(node) && !flags.failed)) continue;
      if (isBraked(failures, node.name))
        addNodeScore(draft, first.flags.unique ? first : getTopResource(first), node, MINUS_INFINITY);
      const counted = failures.findLast(failure => failure.node === node.name && failure.isCounted);
      if (counted !== undefined) restoreFailCount(draft, { resource: first, node }, counted);
    }
  }
}

function restoreFailCount(draft: Draft, { resource, node }: ResourceOnNode, failure: FencedFailure): void {
  const [name, time] = [`${failure.resource}#${failure.operation}_0`, Math.floor(failure.time / 1000)];
  // The fail counts of the old map may be cached.
  node.attributes = new Map(node.attributes)
    .set(`fail-count-${name}`, 'INFINITY')
    .set(`last-failure-${name}`, String(time));
  const expiry = time + Math.round(resource.failureTimeout / 1000) + 1;
  if (resource.failureTimeout > 0 && expiry > getEpochSeconds(draft)) addRecheckTime(draft, expiry);
}
