import { isAnnouncement } from '../../operation-history/migration.ts';
import {
  type ResourceHistory,
  recordsSinceStart,
  uniqueHistories,
} from '../../operation-history/node-history.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';
import { compareDigests, differsOnlyInPrivateParameters } from '../../status/history/digests.ts';
import { getFailCount } from '../../status/history/fail-counts.ts';
import { findOperation } from '../../status/operations.ts';
import { formatActionKey } from '../model/action-index.ts';
import { setReason } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ORDER } from '../model/flags.ts';
import { isAvailable, type Node } from '../model/node.ts';
import { addOrdering, orderTasks } from '../model/ordering.ts';
import type { DemandRule } from '../model/origins.ts';
import { resolveParameters, usesHostAsAddress } from '../model/parameters.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource, isAnonymousClone } from '../model/tree.ts';
import { cancelBeforeStop, rescheduleOperation } from './cancel.ts';
import { ensureAction, ensureStart, ensureStop, ensureTask } from './resource-actions.ts';
import { triggerUnfencing } from './unfencing.ts';

/**
 * Compares the recorded operations with the configuration. A changed definition leads to a restart, a reload or a new
 * recurring operation.
 */
export function handleConfigurationChanges(cluster: Cluster): void {
  const primitives = indexPrimitives(cluster);
  for (const node of cluster.nodes) {
    if (!node.maintenance && !isAvailable(node.defaultCandidate)) continue;
    for (const history of listHistoriesToCheck(cluster, node, primitives.removed)) {
      if (history.xml.children.length === 0) continue;
      for (const resource of primitives.byName.get(history.id) ?? NONE) checkHistory(resource, node, history);
    }
  }
}

/**
 * Returns the histories of resources that are active on the node, have another agent now or were removed from the
 * configuration, in the order of the CIB.
 */
function listHistoriesToCheck(
  { status }: Cluster,
  { name, status: nodeStatus }: Node,
  removed: readonly string[],
): readonly ResourceHistory[] {
  const history = status.nodeHistories.get(name);
  if (history === undefined) return [];
  const { resources, positions } = history;
  // Without a readable history the active resources are unknown.
  if (!nodeStatus.isHistoryRead) return uniqueHistories(history);
  const indexes: number[] = [];
  const addIndexOf = (id: string): void => {
    const index = positions.get(id);
    if (index !== undefined) indexes.push(index);
  };
  for (const { id, historyId = id } of nodeStatus.activeResources) {
    addIndexOf(id);
    if (historyId !== id) addIndexOf(historyId);
  }
  for (const id of nodeStatus.resourcesWithOtherAgent) addIndexOf(id);
  for (const id of removed) addIndexOf(id);
  indexes.sort((left, right) => left - right);
  const histories: ResourceHistory[] = [];
  for (let i = 0; i < indexes.length; i += 1) {
    if (indexes[i] !== indexes[i - 1]) histories.push(resources[indexes[i] as number] as ResourceHistory);
  }
  return histories;
}

const NONE: readonly Resource[] = [];

interface Primitives {
  /** By resource id and by id in the history, last one first. */
  readonly byName: Map<string, Resource[]>;
  /** Ids of resources that were removed from the configuration. */
  readonly removed: string[];
}

function indexPrimitives(cluster: Cluster): Primitives {
  const primitives: Primitives = { byName: new Map(), removed: [] };
  for (const resource of cluster.resources) addPrimitives(primitives, resource);
  return primitives;
}

function addPrimitives(primitives: Primitives, resource: Resource): void {
  const { children } = resource;
  for (let i = 0; i < children.length; i += 1) addPrimitives(primitives, children[i] as Resource);
  if (resource.kind !== 'primitive') return;
  const { historyId } = resource.status;
  addPrimitive(primitives, resource.id, resource);
  if (historyId !== undefined && historyId !== resource.id) addPrimitive(primitives, historyId, resource);
}

function addPrimitive({ byName, removed }: Primitives, name: string, resource: Resource): void {
  const namesakes = byName.get(name);
  if (namesakes === undefined) byName.set(name, [resource]);
  else namesakes.unshift(resource);
  if (resource.flags.removed) removed.push(name);
}

function checkHistory(resource: Resource, node: Node, history: ResourceHistory): void {
  if (resource.flags.removed) {
    if (!isAnonymousClone(getTopResource(resource))) scheduleHistoryDeletion(resource, node, 'removed');
    return;
  }
  const isActive = resource.activeOn.includes(node);
  if (handleAgentChange(resource, node, history, isActive))
    scheduleHistoryDeletion(resource, node, 'agent-changed');
  if (!isActive) return;
  for (const record of recordsSinceStart(history)) checkRecord(resource, node, record);
}

const RECORDS_PARAMETERS: ReadonlySet<string> = new Set(['monitor', 'start', 'promote', 'migrate_from']);

function checkRecord(resource: Resource, node: Node, record: OperationRecord): void {
  const { operation = '', interval, call } = record;
  if (interval > 0 && (resource.flags.maintenance || node.maintenance)) {
    cancelBeforeStop(resource, node, { task: operation, interval, call });
    return;
  }
  if (interval === 0 && !RECORDS_PARAMETERS.has(operation)) return;
  // No agent has run with its digest. The resource may have arrived in part, so it gets a stop before its start.
  if (isAnnouncement(record)) ensureStart(resource, undefined, 'migration-leftover');
  else if (usesHostAsAddress(resource))
    resource.cluster.deferredChecks.push({ resource, node, record, of: 'definition' });
  else clearFailuresIfChanged(resource, node, record);
}

function clearFailuresIfChanged(resource: Resource, node: Node, record: OperationRecord): void {
  if (!handleDefinitionChange(resource, node, record)) return;
  const { now } = resource.cluster;
  const { count } = getFailCount(resource.status, node, { now, effective: true });
  if (count > 0) clearFailures(resource, node);
}

/** Runs the checks of remote connections whose address depends on the node assigned to their container. */
export function handleDeferredChecks(cluster: Cluster): void {
  for (const { resource, node, record, of } of [...cluster.deferredChecks].reverse()) {
    if (of === 'definition') {
      clearFailuresIfChanged(resource, node, record);
      continue;
    }
    const parameters = () => resolveParameters(resource, node);
    const verdict = compareDigests(cluster.status, resource.status, node, { record, parameters });
    if (verdict === 'mismatch' || verdict === 'restart') clearFailures(resource, node);
  }
}

/** Schedules the deletion of a resource's failures on a node. */
export function clearFailures(resource: Resource, node: Node) {
  const action = ensureTask(resource, 'clear_failcount', node, 'failures-cleared');
  action.meta.set('op_no_wait', 'true');
  return action;
}

/**
 * Compares a recorded operation with its current definition and schedules the actions that a difference requires.
 * Returns whether they differ.
 */
function handleDefinitionChange(resource: Resource, node: Node, record: OperationRecord): boolean {
  const { cluster } = resource;
  const { interval, call } = record;
  let task = record.operation ?? '';
  if (
    interval > 0 &&
    findOperation(resource.status, task, interval, { includeDisabled: false }) === undefined
  ) {
    if (cluster.status.options.cancelRemovedActions) {
      cancelBeforeStop(resource, node, { task, interval, call });
    }
    return true;
  }
  if (interval === 0 && (task === 'monitor' || task === 'migrate_from' || task === 'promote')) task = 'start';
  const verdict = compareDigests(cluster.status, resource.status, node, {
    record,
    parameters: () => resolveParameters(resource, node),
  });
  if (verdict === 'match') return false;
  if (differsOnlyInPrivateParameters(cluster.status, resource.status, node, record)) return false;
  if (verdict === 'restart') forceRestart(resource, node, { task, interval });
  else if (interval > 0) rescheduleOperation(resource, task, interval, node);
  else if (record.restartDigest !== undefined) {
    triggerUnfencing(resource, node, { reason: 'Device parameters changed (reload)' });
    scheduleReload(resource, node);
  } else {
    forceRestart(resource, node, { task, interval });
  }
  return true;
}

function forceRestart(
  resource: Resource,
  node: Node,
  { task, interval }: { readonly task: string; readonly interval: number },
): void {
  const key = formatActionKey(resource.id, task, interval);
  const action = ensureAction(resource, { task, key, optional: false, demand: 'definition-changed' });
  setReason(action, 'resource definition change', true);
  resource.hasNewParameters = true;
  triggerUnfencing(resource, node, { reason: 'Device parameters changed' });
}

/** Schedules a `reload-agent`, which applies new parameters to an active resource. A stop or demote cancels it. */
function scheduleReload(resource: Resource, node: Node): void {
  if (!resource.flags.managed || resource.flags.failed) return;
  if (resource.flags.startPending) {
    ensureStop(resource, node, 'definition-changed');
    return;
  }
  resource.willReload = true;
  const action = ensureTask(resource, 'reload-agent', node, 'agent-reloads');
  setReason(action, 'resource definition change');
  const flags = ORDER.ordered | ORDER.thenCancelsFirst;
  for (const task of ['stop', 'demote']) {
    const second = { resource, task };
    addOrdering(resource.cluster, action, second, flags, 'reload-instead');
  }
}

/** Stops a resource that was started by another agent. Returns whether the agent has changed. */
function handleAgentChange(
  resource: Resource,
  node: Node,
  { agentKey }: ResourceHistory,
  isActive: boolean,
): boolean {
  if (resource.status.agentKey === agentKey) return false;
  triggerUnfencing(resource, node, { reason: 'Device definition changed' });
  if (isActive) {
    ensureStop(resource, node, 'agent-changed');
    resource.flags.startPending = true;
  }
  return true;
}

/** Schedules the deletion of a resource's history on a node, between its stop and its next start. */
function scheduleHistoryDeletion(resource: Resource, node: Node, demand: DemandRule): void {
  if (resource.flags.failed || node.unclean || !node.online) return;
  ensureTask(resource, 'delete', node, demand);
  orderTasks(resource, 'stop', resource, 'delete', ORDER.ordered, 'history-cleared-between');
  orderTasks(resource, 'delete', resource, 'start', ORDER.ordered, 'history-cleared-between');
}
