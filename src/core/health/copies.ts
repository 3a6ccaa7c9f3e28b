/** A *copy* is a primitive on a node where it is active. The scheduler counts it from the begin of its start; a client cannot. */

import { memoize } from '../base/memoize.ts';
import { type Instant, instant } from '../base/time.ts';
import { identifyRun, isRunOn, listDeletedCrashes, readServiceNotes } from '../cib/service-notes.ts';
import { isFailure, isPending, isRecurring, mayBeActive } from '../operation-history/operation-record.ts';
import { findRunBegin } from '../operation-history/runs.ts';
import { getDisplayId, getParts } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { endsWithFailure, listRecords } from '../status/history/doubts.ts';
import { attribute } from '../xml/element.ts';

export interface Copy {
  readonly resource: ResourceStatus;
  readonly node: NodeStatus;
  /** `busy`: its start or stop is running, or a migration has not reached it. `lost`: its node is lost and not fenced yet. */
  readonly condition: 'working' | 'busy' | 'failed' | 'lost';
  /** Its promotion has ended, and its demotion has not begun. */
  readonly isPrimary: boolean;
}

export const listLeaves = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'primitive' ? [resource] : getParts(resource).flatMap(listLeaves);

export const isWorkingCopy = ({ condition }: Copy): boolean => condition === 'working';

export function listCopies(status: ClusterStatus, resource: ResourceStatus): readonly Copy[] {
  return resource.activeOn.map(node => {
    const records = resource.pendingAction === undefined ? [] : listRecords(status, resource, node);
    const pending = records.find(record => isPending(record) && !isRecurring(record))?.operation;
    const isPrimary = resource.role === 'Promoted' && pending !== 'promote' && pending !== 'demote';
    return { resource, node, isPrimary, condition: judgeCopy(status, { resource, node }, pending) };
  });
}

/** These repair nothing. The scheduler also orders them for a dead copy whose failure has expired. */
const ACTIONS_ON_A_RUN: ReadonlySet<string> = new Set(['migrate_to', 'reload', 'reload-agent']);

/** By the notes of the DC, the resource has failed on this node, and has not worked since. */
const awaitsRecovery = ({ cib }: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean =>
  readServiceNotes(cib).probations.some(
    probation =>
      probation.until === 0 &&
      probation.resource === getDisplayId(resource) &&
      isRunOn(probation.run, node.name),
  );

function judgeCopy(
  status: ClusterStatus,
  { resource, node }: Pick<Copy, 'resource' | 'node'>,
  pending = 'monitor',
): Copy['condition'] {
  const { flags, activeOn, failureTimeout } = resource;
  if (node.unclean && !node.online) return 'lost';
  // No stop is recorded for an unmanaged service that ends with its guest.
  if (!flags.managed && isEndedGuest(node)) return 'failed';
  if (pending === 'start' || pending === 'stop' || pending === 'migrate_from') return 'busy';
  // The scheduler counts both ends of a migration as active. Until the target has a result, the source alone shows whether it works.
  if (activeOn.length > 1 && !mayBeActive(listRecords(status, resource, node))) return 'busy';
  // A pending record replaces that of the last good start, so an old failure looks new. The notes have one that really is.
  if (ACTIONS_ON_A_RUN.has(pending) && awaitsRecovery(status, resource, node)) return 'failed';
  if (pending !== 'monitor') return 'working';
  if (flags.failed && activeOn.length === 1) return 'failed';
  if (hasDeletedFailure(status, resource, node)) return 'failed';
  // The flag does not name the node. After the expiry of a failure it is gone, although nothing has recovered the resource.
  // It is not set on a node that must be fenced anyway. `on-fail=ignore` prevents the recovery, and not the outage of a service.
  const isSuspect = flags.failureIgnored
    ? !flags.fenceDevice
    : flags.failed || failureTimeout > 0 || node.unclean;
  return isSuspect && endsWithFailure(status, resource, node) ? 'failed' : 'working';
}

/** A refresh also leaves the virtual machine or container inactive for a moment, but its guest stays connected. */
const isEndedGuest = ({ connection, nodeState }: NodeStatus): boolean =>
  connection?.launcher?.activeOn.length === 0 &&
  nodeState !== undefined &&
  attribute(nodeState, 'in_ccm') === 'false';

const listFailedRuns = memoize(
  ({ cib }: ClusterStatus): ReadonlySet<string> =>
    new Set(
      [
        ...readServiceNotes(cib).probations.filter(({ until }) => until === 0),
        ...listDeletedCrashes(cib),
      ].map(({ run }) => run),
    ),
);

/** The expiry of a failure deletes its record, and repairs nothing. Only a good monitor or a new run does. */
function hasDeletedFailure(status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean {
  const failedRuns = listFailedRuns(status);
  if (failedRuns.size === 0 || resource.flags.fenceDevice) return false;
  const records = listRecords(status, resource, node);
  const begin = findRunBegin(records);
  return (
    begin !== undefined &&
    failedRuns.has(identifyRun(node.name, begin)) &&
    !records.some(record => isRecurring(record) && !isPending(record) && !isFailure(record))
  );
}

/** When the last of these copies began to work, by the clock of its node. */
export function findStartTime(status: ClusterStatus, copies: readonly Copy[]): Instant | undefined {
  const ends = copies.flatMap(copy => {
    const action = findRunBegin(listRecords(status, copy.resource, copy.node));
    return action?.lastChange ? action.lastChange * 1000 + (action.executionTime ?? 0) : [];
  });
  return ends.length === 0 ? undefined : instant(Math.max(...ends));
}

/** No monitor reports on such a copy. Only a person ends it, or a fencing, which can fail. */
export const isBlockedByStop = (status: ClusterStatus, { resource, node }: Copy): boolean =>
  (resource.flags.blocked || (node.unclean && node.online)) &&
  listRecords(status, resource, node).some(record => record.operation === 'stop' && isFailure(record));

export function mayOutlastStop(status: ClusterStatus, id: string): boolean {
  const resource = status.resourceById.get(id);
  return (
    resource !== undefined &&
    listLeaves(resource)
      .flatMap(leaf => listCopies(status, leaf))
      .some(copy => isBlockedByStop(status, copy))
  );
}
