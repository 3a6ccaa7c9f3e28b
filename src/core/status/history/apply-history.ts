import { parseInteger } from '../../base/integer.ts';
import { instant, milliseconds } from '../../base/time.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { compareRoles } from '../../model/role.ts';
import { MINUS_INFINITY } from '../../model/score.ts';
import type { NodeHistory, ResourceHistory } from '../../operation-history/node-history.ts';
import {
  isLastFailure,
  isPending,
  isRecurring,
  mayBeActive,
  type OperationRecord,
} from '../../operation-history/operation-record.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import { addNodeScore } from '../configuration/allowed-nodes.ts';
import { createRemovedResource } from '../configuration/resources.ts';
import { findConnectedNode } from '../connection-state.ts';
import {
  type Draft,
  findResource,
  getEpochSeconds,
  getTopResource,
  isAnonymousClone,
  type NodeDraft,
  type ResourceDraft,
  type ResourceOnNode,
} from '../draft.ts';
import { addStop, fenceNode, isGuestNode, markFailed } from '../fencing.ts';
import { findMigration } from '../migration.ts';
import { isMoreSevere, type OnFail } from '../operations.ts';
import { followsRule } from '../own-rules.ts';
import { addActiveNode, blockResource } from './active-nodes.ts';
import { applyRecord } from './apply-record.ts';
import type { FailureState } from './evaluated-result.ts';
import { findInstance } from './find-instance.ts';

/** Derives the state of all resources on a node from the node's history. */
export function applyNodeHistory(draft: Draft, node: NodeDraft, nodeState: XmlElement): void {
  const history = draft.historyOfState.get(nodeState);
  if (history === undefined) return;
  let hasRemovedLaunched = false;
  const { resources } = history;
  for (let i = 0; i < resources.length; i += 1) {
    const resource = applyResourceHistory(draft, node, resources[i] as ResourceHistory);
    if (resource?.flags.removedLaunched === true) hasRemovedLaunched = true;
  }
  if (hasRemovedLaunched) linkRemovedLaunched(draft, history);
}

/** Links removed resources with the containers that the history names. */
function linkRemovedLaunched(draft: Draft, { resources }: NodeHistory): void {
  for (const { xml } of resources) {
    const launcher = findResource(draft, attribute(xml, 'container') ?? '');
    const resource = findResource(draft, attribute(xml, 'id') ?? '');
    if (launcher === undefined || resource === undefined) continue;
    if (resource.launcher !== undefined || !resource.flags.removedLaunched) continue;
    resource.launcher = launcher;
    launcher.launched.push(resource);
    const guest = draft.nodes.find(({ connection }) => connection === resource);
    if (guest !== undefined) guest.kind = 'guest';
  }
}

function applyResourceHistory(
  draft: Draft,
  node: NodeDraft,
  history: ResourceHistory,
): ResourceDraft | undefined {
  const { id, xml, records } = history;
  if (records.length === 0 && !draft.options.shutdownLock) return undefined;
  let resource = resourceOfHistory(draft, node, id);
  if (resource === undefined) {
    if (records.length === 0) return undefined;
    resource = addRemovedResource(draft, xml);
    if (resource === undefined) return undefined;
  }
  // The history of a joining node is from before its absence, and only the holder has the connection. The record of a
  // stopped one counts: without it, each start would wait for a probe on that node.
  const remote = node.pending ? findConnectedNode(draft, resource) : undefined;
  if (remote?.kind === 'remote' && remote.holder !== node && mayBeActive(records)) return undefined;
  const place: ResourceOnNode = { resource, node };
  if (draft.options.shutdownLock) readShutdownLock(draft, xml, place);
  const roleElsewhere = resource.role;
  resource.role = 'Unknown';
  if (history.agentKey !== resource.agentKey) node.resourcesWithOtherAgent.push(id);
  if (history.wasNeverActive && resource.failureTimeout === 0) {
    // A shortcut with the same result as `applyRecords`.
    resource.role = 'Stopped';
    resource.nextRole = 'Unknown';
    applyState(draft, place, 'ignore', { isKnown: !history.needsProbe });
  } else {
    const onFail = applyRecords(draft, place, history);
    applyState(draft, place, onFail, { isKnown: !history.needsProbe });
  }
  const { targetRole } = resource.configuration;
  if (targetRole !== undefined) {
    if (resource.nextRole === 'Unknown' || compareRoles(targetRole, resource.nextRole) < 0)
      resource.nextRole = targetRole;
  }
  if (compareRoles(roleElsewhere, resource.role) > 0) resource.role = roleElsewhere;
  return resource;
}

/** Returns the reaction to the failures that still count. */
function applyRecords(draft: Draft, place: ResourceOnNode, history: ResourceHistory): OnFail {
  const failures: FailureState = { lastFailure: undefined, onFail: 'ignore' };
  const { records } = history;
  for (let i = 0; i < records.length; i += 1) {
    applyRecord(draft, place, records[i] as OperationRecord, failures);
  }
  addRecurringOperations(draft, place, history);
  return failures.onFail;
}

/** Adds a resource that is no longer configured. */
function addRemovedResource(draft: Draft, xml: XmlElement): ResourceDraft | undefined {
  const resource = createRemovedResource(draft, xml);
  if (resource === undefined) return undefined;
  if (draft.options.stopRemovedResources) addNodeScore(draft, resource, undefined, MINUS_INFINITY);
  else resource.flags.managed = false;
  return resource;
}

/** The resource, or the instance of a clone, with this id in a node's history. */
function resourceOfHistory(draft: Draft, node: NodeDraft, id: string): ResourceDraft | undefined {
  let resource = findResource(draft, id);
  if (resource === undefined) {
    const firstInstance = findResource(draft, `${stripInstanceNumber(id)}:0`);
    if (firstInstance !== undefined && !firstInstance.flags.unique) resource = firstInstance;
  } else if (resource.kind !== 'primitive') {
    return undefined;
  }
  if (resource === undefined) return undefined;
  const top = getTopResource(resource);
  if (isAnonymousClone(top)) resource = findInstance(draft, { clone: top, node, id });
  if (resource !== undefined && resource.id !== id && resource.historyId !== id) {
    resource.historyId = id;
    if (!draft.resourceByHistoryId.has(id)) draft.resourceByHistoryId.set(id, resource);
  }
  return resource;
}

function readShutdownLock(draft: Draft, xml: XmlElement, { resource, node }: ResourceOnNode): void {
  const lockedSince = parseInteger(attribute(xml, 'shutdown-lock')) ?? 0;
  if (lockedSince === 0) return;
  const limit = Math.round(draft.options.shutdownLockLimit / 1000);
  if (limit > 0 && getEpochSeconds(draft) > lockedSince + limit)
    draft.findings.push({ kind: 'clear-history', resource, node });
  else resource.shutdownLock = { node, at: instant(lockedSince * 1000) };
}

/** Adds the recurring operations that have run since the resource's last start. */
function addRecurringOperations(
  draft: Draft,
  { resource, node }: ResourceOnNode,
  { active, records }: ResourceHistory,
): void {
  if (!node.online) return;
  const { start, stop } = active;
  for (let i = Math.max(start < stop ? stop + 1 : start, 0); i < records.length; i += 1) {
    const record = records[i] as OperationRecord;
    if (!isRecurring(record) || isPending(record) || (isLastFailure(record) && record.isCancelled)) continue;
    draft.findings.push({
      kind: 'recurring',
      resource,
      node,
      operation: record.operation ?? '',
      interval: milliseconds(record.interval),
    });
  }
}

/** Applies the role that the history has resulted in, and the reaction to failures. */
function applyState(draft: Draft, place: ResourceOnNode, onFail: OnFail, { isKnown = true } = {}): void {
  const { resource, node } = place;
  const isActive = compareRoles(resource.role, 'Stopped') > 0;
  if (isKnown && resource.role !== 'Unknown') addKnownNode(place);
  if (isActive && !node.online && !node.maintenance && resource.flags.managed) {
    fenceForActiveResource(draft, place);
  }
  const effective = node.unclean ? getReactionBeforeFencing(draft, node, onFail) : onFail;
  applyOnFail(draft, place, { onFail: effective, isActive });
  if (resource.flags.failed && resource.flags.remoteConnection) {
    const remote = draft.nodeByName.get(resource.id);
    if (remote?.unclean === true) remote.seen = true;
  }
  if (isActive) {
    addActiveNode(draft, resource, node, { failed: onFail !== 'ignore' });
    if (effective === 'demote' || effective === 'block') resource.flags.failed = true;
    else if (effective !== 'ignore') markFailed(resource);
  } else if (resource.historyId?.includes(':') === true) {
    resource.historyId = undefined;
  } else if (draft.resourcesToStop.has(resource)) {
    draft.findings.push({ kind: 'stop-is-optional', resource, node });
  }
  if (
    resource.role === 'Stopped' &&
    resource.activeOn.length > 0 &&
    findMigration(resource, 'arriving')?.source === node
  ) {
    resource.role = 'Started';
  }
}

/** The fencing replaces every reaction. But a new connection revokes the fencing of a remote node, and the failure remains. */
function getReactionBeforeFencing(draft: Draft, node: NodeDraft, onFail: OnFail): OnFail {
  const isRevocable =
    node.kind === 'remote' && !node.seen && followsRule(draft, 'remote-fencing-is-revocable');
  return isRevocable && onFail !== 'block' && isMoreSevere(onFail, 'demote') ? 'restart' : 'ignore';
}

function addKnownNode({ resource, node }: ResourceOnNode): void {
  for (let current: ResourceDraft | undefined = resource; current !== undefined; current = current.parent) {
    current.knownOn.add(node);
    if (current.flags.unique) break;
  }
}

/** A resource that was active on an offline node may still be. The node must be fenced before a start elsewhere. */
function fenceForActiveResource(draft: Draft, { resource, node }: ResourceOnNode): void {
  if (isGuestNode(node)) {
    markFailed(resource);
  } else if (!draft.options.fencingEnabled) {
    return;
  }
  let reason = `${resource.id} is thought to be active there`;
  if (node.kind === 'remote' && node.connection !== undefined && !node.connection.flags.failed) {
    node.seen = false;
    reason = `${resource.id} is active there (fencing will be revoked if remote connection can be re-established elsewhere)`;
  }
  fenceNode(draft, node, reason);
}

function applyOnFail(
  draft: Draft,
  place: ResourceOnNode,
  { onFail, isActive }: { readonly onFail: OnFail; readonly isActive: boolean },
): void {
  const { resource, node } = place;
  switch (onFail) {
    case 'ignore':
      break;
    case 'demote':
      resource.flags.failed = true;
      draft.findings.push({ kind: 'demote', resource, node });
      break;
    case 'fence':
      fenceNode(draft, node, `${resource.id} failed there`);
      break;
    case 'standby':
      node.standby = true;
      node.failStandby = true;
      break;
    case 'block':
      blockResource(resource);
      break;
    case 'ban':
      addNodeScore(draft, resource, node, MINUS_INFINITY);
      break;
    case 'stop':
      resource.nextRole = 'Stopped';
      break;
    case 'restart':
      if (!isActive) break;
      markFailed(resource);
      addStop(draft, resource, node);
      break;
    case 'restart-container':
      restartContainer(draft, place, isActive);
      break;
    case 'reset-remote':
      resetRemote(draft, place, isActive);
      break;
  }
}

function restartContainer(draft: Draft, { resource, node }: ResourceOnNode, isActive: boolean): void {
  markFailed(resource);
  if (resource.launcher !== undefined && resource.flags.bundled)
    draft.containersToStop.unshift(resource.launcher);
  else if (resource.launcher !== undefined) addStop(draft, resource.launcher, node);
  else if (isActive) addStop(draft, resource, node);
}

function resetRemote(draft: Draft, { resource, node }: ResourceOnNode, isActive: boolean): void {
  markFailed(resource);
  const remote = resource.flags.remoteConnection ? draft.nodeByName.get(resource.id) : undefined;
  if (draft.options.fencingEnabled && remote?.kind === 'remote' && !remote.remoteFenced) {
    fenceNode(draft, remote, 'remote connection is unrecoverable');
  }
  if (isActive) addStop(draft, resource, node);
  if (resource.reconnectInterval > 0) resource.nextRole = 'Stopped';
}
