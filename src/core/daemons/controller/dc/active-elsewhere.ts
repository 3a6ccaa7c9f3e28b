/**
 * Whether a resource that is about to start or to be promoted may still be active on another node:
 *
 * - On a lost node, if this partition has no quorum and so does not fence. A resource that is recovered in place
 *   (`no-quorum-policy=freeze`) may have moved to the lost node or may not have stopped there. If the lost node was never
 *   probed, any resource may be active on it. With quorum, the transition fences the lost node first.
 * - On a member that has not joined yet. The transition delays a start until that node has joined, but not a promotion.
 * - On a remote node whose holder has not written its history yet, after a restart of all `pacemakerd`.
 */

import { listClusterNodes, listNodeStates } from '../../../cib/cluster-nodes.ts';
import { findNodeState, hasNeverJoined, isBanned } from '../../../cib/node-state.ts';
import { readRemoteStates } from '../../../cib/remote-states.ts';
import { type NodeName, stripInstanceNumber } from '../../../model/names.ts';
import { OCF } from '../../../model/operation-status.ts';
import { isReloadOfPromoted } from '../../../operation-history/format-record.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import {
  isLastFailure,
  isPending,
  type OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { getActionAttribute } from '../../../transition/actions.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { attribute, type XmlElement } from '../../../xml/element.ts';
import { listHistories } from '../node/history.ts';
import type { ControllerState } from '../state.ts';
import { hasJoined } from '../turn.ts';

export function mayBeActiveElsewhere(state: ControllerState, action: GraphAction): boolean {
  const { options, cib } = state;

  // Without fencing, the administrator has accepted that an absent node counts as off.
  if (!options.fencingEnabled || cib === undefined) return false;

  // Instances of a clone may be active on several nodes. Only the promoted role is exclusive.
  const isClone = getActionAttribute(action, 'CRM_meta_clone') !== undefined;
  const isExclusive = action.operation === 'promote' || (action.operation === 'start' && !isClone);
  if (!isExclusive) return false;

  // Any resource may be active on a remote node without a history. Fence devices and connections do not wait for such a node: the
  // cluster needs them to get a proof about it. The check of the cluster nodes below applies to them, too.
  const isDeviceOrConnection = action.resource?.class === 'stonith' || action.resource?.type === 'remote';
  if (!isDeviceOrConnection && hasUnknownRemoteNode(cib)) return true;

  const role = action.operation === 'promote' ? 'promoted' : 'active';
  const id = stripInstanceNumber(action.resource?.id ?? '');
  const nodes = [...listClusterNodes(cib), ...listNodeStates(cib)];
  return nodes.some(({ name }) => mayHaveRoleOn(state, name, id, role));
}

type ExclusiveRole = 'active' | 'promoted';

/** Whether the resource `id` may have the role on a cluster node, without an action of the transition that ends it first. */
function mayHaveRoleOn(state: ControllerState, node: NodeName, id: string, role: ExclusiveRole): boolean {
  const { options, cib, view } = state;

  // With quorum, the transition fences a lost node first. It also orders the stop on a node that has joined.
  const isLost = !view.members.has(node);
  if (isLost ? view.quorate : hasJoined(state, node)) return false;

  // The CIB has no history of the node. Only `startup-fencing=false` declares an absent one as off. A banned node is one whose
  // join the DC has refused: its history will never come, so no start waits for it.
  const nodeState = findNodeState(cib, node);
  if (nodeState === undefined || (hasNeverJoined(nodeState) && !isBanned(nodeState)))
    return options.startupFencing || !isLost;

  // Any other member counts as online or as offline, and the scheduler has planned for that.
  if (!isLost && !isJoining(nodeState)) return false;

  // The node was fenced, or has left cleanly.
  if (attribute(nodeState, 'expected') !== 'member') return false;

  // Without a probe, nothing proves that the resource is stopped.
  const histories = historiesOf(nodeState, id).filter(records => records.length > 0);
  return histories.length === 0 || histories.some(records => mayHaveRole(role, records));
}

const hasUnknownRemoteNode = (cib: XmlElement): boolean =>
  [...readRemoteStates(cib).values()].some(
    ({ holder, isExpectedUp, xml }) =>
      holder !== undefined && isExpectedUp && findHistoryElement(xml) === undefined,
  );

/** The same rule as in the scheduler, which neither demotes resources on such a node nor fences it. */
const isJoining = (nodeState: XmlElement): boolean =>
  attribute(nodeState, 'crmd') === 'online' && attribute(nodeState, 'join') !== 'member';

/** The records of each instance. */
export function historiesOf(nodeState: XmlElement, id: string): readonly (readonly OperationRecord[])[] {
  return listHistories(nodeState)
    .filter(resource => stripInstanceNumber(attribute(resource, 'id') ?? '') === id)
    .map(readOperationRecords);
}

/** The last one-off operation of a resource, and all that are pending or newer. */
function latestOperations(records: readonly OperationRecord[]): readonly OperationRecord[] {
  const last = records.find(({ id }) => id?.endsWith('_last_0') === true);
  const lastCall = last?.call ?? -1;
  return records.filter(
    record => !isLastFailure(record) && (record === last || isPending(record) || record.call > lastCall),
  );
}

/** A demotion or a stop ends the role only by its success. */
export const mayHaveRole = (role: ExclusiveRole, records: readonly OperationRecord[]): boolean =>
  latestOperations(records).some(record => {
    const { operation, exitStatus } = record;
    if (role === 'promoted') {
      if (operation === 'demote') return exitStatus !== OCF.ok;
      return operation === 'promote' || exitStatus === OCF.runningPromoted || isReloadOfPromoted(record);
    }

    if (operation === 'monitor') return exitStatus === OCF.ok || exitStatus === OCF.runningPromoted;
    return operation !== 'stop' || isPending(record) || exitStatus !== OCF.ok;
  });
