/** Where the role that the scheduler reads from a history is not the last one that an agent has reported. */

import { readServiceNotes } from '../../cib/service-notes.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { findResourceHistory } from '../../operation-history/node-history.ts';
import {
  isDiscovery,
  isFailure,
  isPending,
  type OperationRecord,
} from '../../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../cluster-status.ts';
import { getServiceId } from '../healing-settings.ts';

export function listRecords(
  { nodeHistories }: ClusterStatus,
  { id, historyId = id }: ResourceStatus,
  node: Pick<NodeStatus, 'name'>,
): readonly OperationRecord[] {
  return findResourceHistory(nodeHistories.get(node.name), historyId)?.records ?? [];
}

/** The last operation on the node has failed. All runs of a monitor have one call, so only their times order them. */
export function endsWithFailure(status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): boolean {
  const records = listRecords(status, resource, node).filter(record => !isPending(record));
  const lastCall = Math.max(...records.map(({ call }) => call));
  const runs = records.filter(({ call }) => call === lastCall);
  const lastChange = Math.max(...runs.map(run => run.lastChange ?? 0));
  return runs.some(run => (run.lastChange ?? 0) === lastChange && isFailure(run) && !isDiscovery(run));
}

/**
 * A pending action replaces the record of the last good start, so the scheduler takes a failure from before that start for a new one.
 * The DC's note shows that no fault is the reason for the action. The notes of its predecessor can be out of date.
 */
export const isFailureOld = ({ cib, dc }: ClusterStatus, resource: ResourceStatus): boolean =>
  (resource.pendingAction ?? 'monitor') !== 'monitor' &&
  readServiceNotes(cib).dc === dc?.name &&
  readServiceNotes(cib).changing.has(getServiceId(resource));

const isInClone = ({ parent }: ResourceStatus): boolean =>
  parent !== undefined && (parent.kind === 'clone' || isInClone(parent));

/** The nodes on which a stopped, unmanaged instance of a clone may be active. */
export function listUnprobedNodes(status: ClusterStatus, resource: ResourceStatus): readonly NodeStatus[] {
  const { kind, activeOn, flags } = resource;
  if (kind !== 'primitive' || activeOn.length > 0 || flags.managed || !isInClone(resource)) return [];
  const id = stripInstanceNumber(resource.id);
  const hasHistory = ({ name }: NodeStatus) =>
    status.nodeHistories.get(name)?.resources.some(other => stripInstanceNumber(other.id) === id);
  // The resource of a bundle runs only in the guest of its replica, so no cluster node ever probes it.
  const guest = resource.parent?.parent?.bundle?.replicas.find(({ child }) => child === resource)?.remote;
  const mayHost = (node: NodeStatus) =>
    guest === undefined ? node.kind === 'cluster' : node.connection === guest;
  return status.nodes.filter(node => node.online && mayHost(node) && !hasHistory(node));
}
