/**
 * After each connection to the executor, its list of operations is compared with the history. Invariants:
 *
 * 1. The history of a resource is deleted, so that the resource is probed, if it does not fit the executor's list:
 *    a. The executor has no operation of the resource: the history is from before a restart of the executor. The history
 *       of a remote node can be from its previous holder, see `remote/takeover.ts`.
 *    b. A pending operation is neither running nor finished: its result is lost.
 *    c. The history has the resource as stopped, but the executor has started it: newer records are lost, for example
 *       because the older CIB of another partition has prevailed.
 * 2. A result that the history already has is acknowledged and not recorded again, so that no failure counts twice.
 * 3. The history of a resource with a shutdown lock stays until the resource is started.
 * 4. The history and the executor have the same recurring operations. A record without an operation is deleted, so that the
 *    DC schedules it again. An operation without a record is cancelled, because the scheduler would never do that.
 * 5. Running and queued operations have pending records.
 * 6. A resource that may be active and has no history is probed by this node itself: if it is not configured either, the DC
 *    would never probe it.
 */

import type { ExecutorAction, ExecutorResult } from '../../../messages/executor.ts';
import { formatOperationKey, parseOperationKey } from '../../../model/operation-key.ts';
import { lastRecordId, replacesLastRecord } from '../../../operation-history/format-record.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import {
  isLastFailure,
  isPending,
  isRecurring,
  mayBeActive,
  type OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { formatTransitionMagic } from '../../../operation-history/transition-key.ts';
import { resetIncomingMigrations } from '../migration/target.ts';
import type { History, Listing } from '../state.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { expectAnswer } from './executor-check.ts';
import { nodeStateOf, withoutRecords, withoutResource } from './history.ts';
import { executeHistoryRequests } from './history-requests.ts';
import { createLocalProbe } from './local-probes.ts';
import { requestMetadata } from './metadata.ts';
import { acknowledgeOrder, recordPending } from './orders.ts';
import { handleResult } from './results.ts';
import { restoreHistory } from './saved-history.ts';
import { acceptOrder } from './waiting-orders.ts';

export function handleExecutorConnection(
  turn: Turn,
  kind: 'executor-connected' | 'executor-disconnected',
): void {
  updateLocal(turn, { listing: undefined, executorCheck: undefined });
  if (kind === 'executor-disconnected') {
    updateLocal(turn, { executor: 'disconnected', metadataRequests: new Map() });
    return;
  }
  updateLocal(turn, { executor: 'listing' });
  sendToExecutor(turn, { kind: 'list' });
  expectAnswer(turn);
}

/** Runs once the executor's list has arrived and the CIB is agreed. */
export function reconcileHistory(turn: Turn): void {
  const { cib, cibAgreed, local } = turn.state;
  const { listing } = local;
  if (listing === undefined || cib === undefined || !cibAgreed) return;
  updateLocal(turn, { listing: undefined });
  const results = listing.unacknowledged.filter(({ action }) => action.asker === 'controller');
  const recorded = findHistoryElement(nodeStateOf(cib, turn.env.node.id));
  const oldHistory = local.history ?? restoreHistory(recorded, local.savedHistory);
  const history = withoutOutdatedRecords(oldHistory, listing, {
    results,
    isRemote: turn.holder !== undefined,
  });
  resetIncomingMigrations(turn);
  updateLocal(turn, {
    executor: 'ready',
    history,
    nextCall: Math.max(local.nextCall, findHighestCall(oldHistory, listing) + 1),
    runningParameters: new Map([
      ...listing.recurring
        .map(({ resource, parameters }) => [resource, parameters] as const)
        .filter(() => turn.holder !== undefined),
      ...local.runningParameters,
      ...[...listing.known, ...listing.begun.filter(isUnfinishedStart)].map(
        ({ resource, parameters }) => [resource, parameters] as const,
      ),
    ]),
    rewriteAt: turn.env.now,
  });
  requestMetadataOfActiveResources(turn, listing);
  reportLostOrders(turn, listing, results);
  recordRunningOperations(turn, listing.running);
  for (const result of results) {
    if (isRecorded(history, result)) sendToExecutor(turn, { kind: 'acknowledge', result: result.result });
    else handleResult(turn, result);
  }
  for (const key of turn.state.local.cancelling.keys()) {
    const operation = parseOperationKey(key);
    if (operation !== undefined) sendToExecutor(turn, { kind: 'cancel', ...operation });
  }
  cancelUnrecordedOperations(turn, listing.recurring);
  executeHistoryRequests(turn);
  probeResourcesWithoutHistory(turn, listing);
}

/** Their records can be from an earlier release, or from a time when the metadata could not be read. */
function requestMetadataOfActiveResources(turn: Turn, { known, running, recurring }: Listing): void {
  for (const action of [...known, ...running, ...recurring]) {
    const records = turn.state.local.history?.get(action.resource)?.records.values() ?? [];
    if (action.asker === 'controller' && mayBeActive([...records])) requestMetadata(turn, action);
  }
}

/** Such a start has no result, but its stop needs its parameters. */
function isUnfinishedStart({ unfinished }: ExecutorAction): boolean {
  return unfinished === 'start' || unfinished === 'migrate_from';
}

function cancelUnrecordedOperations(turn: Turn, recurring: readonly ExecutorAction[]): void {
  const { history, running } = turn.state.local;
  for (const action of recurring) {
    const key = operationKeyOf(action);
    if (action.asker !== 'controller' || running.has(action.call)) continue;
    if (history?.get(action.resource)?.records.has(key)) continue;
    const { resource, operation, interval } = action;
    sendToExecutor(turn, { kind: 'cancel', resource, operation, interval });
  }
}

function probeResourcesWithoutHistory(turn: Turn, { begun, running }: Listing): void {
  const busyResources = new Set(running.map(({ resource }) => resource));
  for (const action of begun) {
    if (busyResources.has(action.resource) || turn.state.local.history?.has(action.resource)) continue;
    acceptOrder(turn, createLocalProbe(turn, action));
  }
}

/** Deletes the records that do not fit the executor's list: invariants 1, 3 and 4. */
function withoutOutdatedRecords(
  oldHistory: History,
  { known, running, recurring, begun }: Listing,
  { results, isRemote }: { readonly results: readonly ExecutorResult[]; readonly isRemote: boolean },
): History {
  const executorResources = new Set(known.map(({ resource }) => resource));
  const possiblyActive = new Set(begun.map(({ resource }) => resource));
  const currentOperations = new Set([...running, ...results.map(({ action }) => action)].map(operationKeyOf));
  const recurringOperations = new Set(recurring.map(operationKeyOf));
  const isLost = (record: OperationRecord) =>
    isPending(record) && !isRecurring(record) && !currentOperations.has(record.operationKey);
  const isDropped = (record: OperationRecord) =>
    isRecurring(record) && !isLastFailure(record) && !recurringOperations.has(record.operationKey);
  let history = oldHistory;
  for (const [resource, { records, lock }] of oldHistory) {
    if (lock !== undefined) continue;
    const resourceRecords = [...records.values()];
    const isOutdated =
      (!isRemote && !executorResources.has(resource)) ||
      (possiblyActive.has(resource) && !mayBeActive(resourceRecords)) ||
      resourceRecords.some(isLost);
    history = isOutdated ? withoutResource(history, resource) : withoutRecords(history, resource, isDropped);
  }
  return history;
}

const operationKeyOf = ({ resource, operation, interval }: ExecutorAction): string =>
  formatOperationKey(resource, operation, interval);

function findHighestCall(history: History, { running, recurring, unacknowledged, known }: Listing): number {
  let highest = 0;
  const actions = [...running, ...recurring, ...known, ...unacknowledged.map(({ action }) => action)];
  for (const { asker, call } of actions) {
    if (asker === 'controller') highest = Math.max(highest, call);
  }
  for (const { records } of history.values()) {
    for (const { call } of records.values()) highest = Math.max(highest, call);
  }
  return highest;
}

/** Reports the orders that the executor neither runs nor has finished: it has not received them, or has restarted. */
function reportLostOrders(turn: Turn, listing: Listing, results: readonly ExecutorResult[]): void {
  const listedCalls = new Set(
    [...listing.running, ...listing.recurring, ...results.map(({ action }) => action)].map(
      ({ call }) => call,
    ),
  );
  const lostActions = [...turn.state.local.running.values()].filter(({ call }) => !listedCalls.has(call));
  const running = new Map([...turn.state.local.running].filter(([call]) => listedCalls.has(call)));
  updateLocal(turn, { running });
  for (const { userData = '' } of lostActions) {
    acknowledgeOrder(turn, userData, { kind: 'lost', reason: 'the connection to the executor was lost' });
  }
}

/** Adopts the running and queued operations of an executor that has outlived the previous controller. */
function recordRunningOperations(turn: Turn, actions: readonly ExecutorAction[]): void {
  const operations = actions
    .filter(({ asker, interval }) => asker === 'controller' && interval === 0)
    .toSorted((left, right) => left.call - right.call);
  const running = new Map(turn.state.local.running);
  for (const action of operations) running.set(action.call, action);
  updateLocal(turn, { running });
  const recorded = operations.filter(({ operation }) => operation !== 'notify');
  const lastOperations = new Map(recorded.map(action => [pendingRecordId(action), action]));
  for (const [id, action] of lastOperations) {
    const record = turn.state.local.history?.get(action.resource)?.records.get(id);
    const hasRecord = record !== undefined && isPending(record) && record.transitionKey === action.userData;
    if (!hasRecord) recordPending(turn, action);
  }
}

const pendingRecordId = (action: ExecutorAction): string =>
  replacesLastRecord(action) ? lastRecordId(action.resource) : operationKeyOf(action);

/** Whether the history has this very result. */
function isRecorded(history: History, { action, status, exitStatus }: ExecutorResult): boolean {
  const magic = formatTransitionMagic(status, exitStatus, action.userData ?? '');
  const records = [...(history.get(action.resource)?.records.values() ?? [])];
  return records.some(({ call, transitionMagic }) => call === action.call && transitionMagic === magic);
}
