/**
 * The brake of `self-heal`. Suppose a resource fails its start and its stop. The fencing clears its fail count, so the rebooted node
 * would try again, and be fenced again. So the DC keeps such a failure (`healing/brake.ts`), and here it takes effect:
 *
 * 1. After one fencing, the failure counts on its node as before the reboot.
 * 2. After two without a good start between them, the resource starts nowhere. After two of one node, it does not start there.
 * 3. Where the resource must not start, a further failed stop blocks it. It never counts as stopped.
 * 4. Several instances of a clone can be fenced at once, and return with their nodes. If one then fails its start, the same holds for it.
 */

import { fingerprintOf, md5Of } from '../cib/digest.ts';
import { type FencedFailure, isResultOfAttempt, readHealingNotes } from '../cib/healing-notes.ts';
import { isTrue } from '../model/boolean.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { MINUS_INFINITY } from '../model/score.ts';
import { isProbe, type OperationRecord } from '../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from './cluster-status.ts';
import { addNodeScore } from './configuration/allowed-nodes.ts';
import { addRecheckTime, type Draft, getEpochSeconds, getTopResource, type ResourceOnNode } from './draft.ts';

/** The connection of a guest has the setting of its machine. */
export function healsItself({ meta, launcher, flags }: ResourceStatus): boolean {
  if (launcher !== undefined && flags.remoteConnection) return healsItself(launcher);
  return !flags.removed && isTrue(meta.get('self-heal'));
}

/** The top-level resource that is retried for this one. */
export function getServiceId({ id, parent, launcher, flags }: ResourceStatus): string {
  const owner = parent ?? (flags.remoteConnection ? launcher : undefined);
  return owner === undefined ? id : getServiceId(owner);
}

/** The id in the operation history and in the names of fail counts. */
export const getPlaceId = ({ id, flags }: ResourceStatus): string =>
  flags.unique ? id : stripInstanceNumber(id);

/** The resource with such an id; of an anonymous clone, any instance. */
export const findPlacedResource = (
  { resourceById, resourceByHistoryId }: ClusterStatus,
  id: string,
): ResourceStatus | undefined =>
  resourceById.get(id) ?? resourceByHistoryId.get(id) ?? resourceById.get(`${id}:0`);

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
      failure.definition === digestDefinition(resource),
  );

const MAX_FENCINGS = 2;

/** `failures` are those of one resource. */
export const isBraked = (failures: readonly FencedFailure[], node: string): boolean =>
  failures.filter(({ hasRunSince }) => !hasRunSince).length >= MAX_FENCINGS ||
  failures.filter(failure => failure.node === node).length >= MAX_FENCINGS;

export const isFencingDeferred = (
  status: ClusterStatus,
  resource: ResourceStatus,
  { name }: NodeStatus,
): boolean =>
  listFencedFailures(status, resource).some(({ node, isDeferred }) => node === name && isDeferred);

/** The fencing of a recorded failure is completed, also that of the one which has engaged the brake. */
export function mayFenceFor(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
  record: OperationRecord,
): boolean {
  const failures = listFencedFailures(status, resource);
  if (isConfined(status, resource, node, record) || isFencingDeferred(status, resource, node)) return false;
  if (failures.some(({ result }) => result === record.transitionKey)) return true;
  const hasReturnedBroken =
    failures.length >= MAX_FENCINGS &&
    failures.some(failure => failure.node === node.name) &&
    hasFailed('start', resource, node, record);
  return !isBraked(failures, node.name) && !hasReturnedBroken;
}

/** `record` is the newest failure, which may have no fail count yet. */
export const hasFailed = (
  operation: string,
  resource: ResourceStatus,
  { attributes }: NodeStatus,
  record: OperationRecord,
): boolean =>
  (record.operation === operation && !isProbe(record)) ||
  [...attributes.keys()].some(name => name.startsWith(`fail-count-${getPlaceId(resource)}#${operation}_`));

/** The failure of a retry must not interrupt a running service. So it fences no node, and stops no other instance of its clone. */
export const isConfined = (
  { cib }: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
  record: OperationRecord,
): boolean =>
  healsItself(resource) &&
  (isResultOfAttempt(cib, { resource: getPlaceId(resource), node: node.name }, record.call) ||
    readHealingNotes(cib).confined.some(({ result }) => result === record.transitionMagic));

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
