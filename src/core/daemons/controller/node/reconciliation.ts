/**
 * After each connection to the executor, its list of operations is compared with the history. Invariants:
 *
 * 1. The history of a resource is deleted, so that the resource is probed, if it has no shutdown lock and does not fit the list:
 *    a. The executor has no operation of the resource: the history is from before a restart of the executor. This does not
 *       apply to a remote node, whose history can be from its previous holder, see `remote/takeover.ts`.
 *    b. A pending operation is neither running nor finished: its result is lost.
 *    c. The history has the resource as stopped, but the executor has started it: newer records are lost, for example
 *       because the older CIB of another partition has prevailed.
 *    A migration that may continue keeps its record, as a failure (`node/migration-protocol.ts`).
 * 2. A result that the history already has is acknowledged and not recorded again, so that no failure counts twice.
 * 3. The history has the operations that the executor has. A running or queued one gets a pending record. The record of a
 *    recurring one that is missing is deleted, so that the DC schedules it again. A recurring one without a record is
 *    cancelled, because the scheduler would never do that.
 * 4. A resource that may be active and has no history is probed by this node itself: if it is not configured either, the DC
 *    would never probe it.
 *
 * The list (`listing`) has the `running` and the `recurring` operations, and the `unacknowledged` results. `known` has an action for
 * each resource that the controller has used since the start of the executor. `begun` has one for each resource that may be active
 * by an action since the start of the host.
 */

import type { ExecutorAction, ExecutorResult } from '../../../messages/executor.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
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
import type { History, Listing, ResourceHistory } from '../state.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { adoptCheckNotes } from './check-notes.ts';
import { expectAnswer } from './executor-check.ts';
import { deleteRecords, listRecords, nodeStateOf, setResourceHistory } from './history.ts';
import { executeHistoryRequests } from './history-requests.ts';
import { runLocally } from './local-probes.ts';
import { requestMetadata } from './metadata.ts';
import { migrateToKey, selectLostMigration } from './migration-protocol.ts';
import { dropOperations, recordPending } from './orders.ts';
import { handleResult } from './results.ts';
import { restoreHistory } from './saved-history.ts';
import { findActiveParameters, shareParameters } from './service-parameters.ts';

export function handleExecutorConnection(turn: Turn, kind: `executor-${'connected' | 'disconnected'}`): void {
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
  const { cibAgreed, local } = turn.state;
  const { listing } = local;
  // Before the agreement, the CIB can lack records of this node that a peer has.
  if (listing === undefined || !cibAgreed) return;

  // The executor also lists the operations of the fencer.
  const results = listing.unacknowledged.filter(({ action }) => action.asker === 'controller');
  restoreLocalState(turn, listing);
  deleteOutdatedRecords(turn, listing, results);

  // The results are compared with the history from before any of them is recorded.
  const { history } = turn.state.local;
  requestMetadataOfActiveResources(turn, listing);
  reportLostOrders(turn, listing, results);
  recordRunningOperations(turn, listing.running);

  // A result that is recorded again would count its failure twice (invariant 2).
  for (const result of results) {
    if (isRecorded(history, result)) sendToExecutor(turn, { kind: 'acknowledge', result: result.result });
    else handleResult(turn, result);
  }
  adoptCheckNotes(turn, listing);

  repeatCancellations(turn);
  cancelUnrecordedOperations(turn, listing.recurring);

  // The requests can delete histories, so the probes come last.
  executeHistoryRequests(turn);
  probeResourcesWithoutHistory(turn, listing);
}

/** Makes the executor ready for orders, with the history, the calls and the parameters from before this connection. */
function restoreLocalState(turn: Turn, listing: Listing): void {
  const { cib, local } = turn.state;
  const recorded = findHistoryElement(nodeStateOf(cib, turn.env.node.id));
  // A new `pacemakerd` has no history yet, and takes it from the CIB and from the files of its predecessor.
  const history = local.history ?? restoreHistory(recorded, local.savedHistory);

  // A later source replaces an earlier one. The monitors count only on a remote node, whose service another holder can have started.
  const runningParameters = new Map([
    ...listParameters(turn.holder === undefined ? [] : listing.recurring),
    ...local.runningParameters,
    ...listParameters(listing.known),
    ...findActiveParameters(turn, history),
    ...listParameters(listing.begun.filter(isUnfinishedStart)),
  ]);

  updateLocal(turn, {
    listing: undefined,
    executor: 'ready',
    history,
    // The scheduler sorts the records by their calls, so a new call must be higher than all earlier ones.
    nextCall: Math.max(local.nextCall, findHighestCall(history, listing) + 1),
    runningParameters,
    rewriteAt: turn.env.now,
    // Pending migrations are recorded again.
    incomingMigrations: new Map(),
    migrationInputs: [],
  });
  for (const [resource, parameters] of runningParameters) shareParameters(turn, resource, parameters);
}

/** A request or its answer can have been lost with the connection, and the DC waits for the end of its order. */
function repeatCancellations(turn: Turn): void {
  for (const key of turn.state.local.cancelling.keys()) {
    const operation = parseOperationKey(key);
    if (operation !== undefined) sendToExecutor(turn, { kind: 'cancel', ...operation });
  }
}

/** The records of active resources can be from an earlier release, or from a time when the metadata could not be read. */
function requestMetadataOfActiveResources(turn: Turn, { known, running, recurring }: Listing): void {
  for (const action of [...known, ...running, ...recurring]) {
    if (action.asker === 'controller' && mayBeActive(listRecords(turn.state, action.resource)))
      requestMetadata(turn, action);
  }
}

const listParameters = (actions: readonly ExecutorAction[]) =>
  actions.map(({ resource, parameters }) => [resource, parameters] as const);

/** Such a start has no result, but its stop needs its parameters. */
function isUnfinishedStart({ unfinished }: ExecutorAction): boolean {
  return unfinished === 'start' || unfinished === 'migrate_from';
}

/** The scheduler cancels only the recurring operations that the history has (invariant 3). */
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

/** Invariant 4. A resource with a running operation gets its history from that. */
function probeResourcesWithoutHistory(turn: Turn, { begun, running }: Listing): void {
  const busyResources = new Set(running.map(({ resource }) => resource));
  for (const action of begun) {
    if (busyResources.has(action.resource) || turn.state.local.history?.has(action.resource)) continue;
    runLocally(turn, 'monitor', action);
  }
}

/** Deletes the records that do not fit the executor's list: invariants 1 and 3. */
function deleteOutdatedRecords(turn: Turn, listing: Listing, results: readonly ExecutorResult[]): void {
  const { known, running, recurring, begun } = listing;
  const executorResources = new Set(known.map(({ resource }) => resource));
  const possiblyActive = new Set(begun.map(({ resource }) => resource));
  const currentOperations = new Set([...running, ...results.map(({ action }) => action)].map(operationKeyOf));
  const recurringOperations = new Set(recurring.map(operationKeyOf));

  // `isLost`: invariant 1b. `isDropped`: invariant 3; the record of a failure stays, because it shows no running monitor.
  // A recurring operation is never `isLost`: it does not change the resource, so the other records still hold.
  const isLost = (record: OperationRecord) =>
    isPending(record) && !isRecurring(record) && !currentOperations.has(record.operationKey);
  const isDropped = (record: OperationRecord) =>
    isRecurring(record) && !isLastFailure(record) && !recurringOperations.has(record.operationKey);

  for (const [resource, history] of turn.state.local.history ?? []) {
    // A shutdown lock has to outlast the reboot of its node.
    if (history.lock !== undefined) continue;

    // A history that does not fit could show a running service as stopped. Without it, the resource is probed (invariants 1a to 1c).
    const records = [...history.records.values()];
    // `holder` is set for a remote node, whose history can be from the executor of another node.
    const isUnknownToExecutor = turn.holder === undefined && !executorResources.has(resource);
    const hasLostResult = records.some(isLost);
    const hasLostStart = possiblyActive.has(resource) && !mayBeActive(records);
    if (isUnknownToExecutor || hasLostResult || hasLostStart) {
      // A migration can continue without its agent. Its record stays as a failure, so that the resource is stopped on both nodes.
      const remainder = hasBegunMigration(resource, history, listing)
        ? selectLostMigration(history)
        : undefined;
      setResourceHistory(turn, resource, remainder);
    } else {
      deleteRecords(turn, resource, isDropped);
    }
  }
}

/** The pending record precedes the agent, which may never have run. A host that has rebooted has no active resources. */
function hasBegunMigration(
  resource: string,
  { records }: ResourceHistory,
  { begun, running }: Listing,
): boolean {
  const migration = records.get(migrateToKey(resource));
  const action = migration && begun.find(active => active.resource === resource);
  if (migration === undefined || action === undefined || isConnectionAgent(action.agent)) return false;
  if (!isPending(migration)) return true;
  return action.unfinished === 'migrate_to' && !running.some(other => other.resource === resource);
}

const operationKeyOf = ({ resource, operation, interval }: ExecutorAction): string =>
  formatOperationKey(resource, operation, interval);

function findHighestCall(history: History, { running, recurring, unacknowledged, known }: Listing): number {
  const actions = [...running, ...recurring, ...known, ...unacknowledged.map(({ action }) => action)];
  const records = [...history.values()].flatMap(({ records }) => [...records.values()]);
  const calls = [...actions.filter(({ asker }) => asker === 'controller'), ...records];
  return calls.reduce((highest, { call }) => Math.max(highest, call), 0);
}

/** Reports the orders that the executor neither runs nor has finished: it has not received them, or has restarted. */
function reportLostOrders(turn: Turn, listing: Listing, results: readonly ExecutorResult[]): void {
  const listed = [...listing.running, ...listing.recurring, ...results.map(({ action }) => action)];
  const listedCalls = new Set(listed.map(({ call }) => call));
  const reason = 'the connection to the executor was lost';
  dropOperations(turn, ({ call }) => !listedCalls.has(call), { kind: 'lost', reason });
}

/** Adopts the running and queued operations of an executor that has outlived the previous controller. */
function recordRunningOperations(turn: Turn, actions: readonly ExecutorAction[]): void {
  const operations = actions
    .filter(({ asker, interval }) => asker === 'controller' && interval === 0)
    .toSorted((left, right) => left.call - right.call);
  const running = new Map(turn.state.local.running);
  for (const action of operations) running.set(action.call, action);
  updateLocal(turn, { running });

  // Operations of one resource can share a record, which shows the last of them. A notification has none (invariant 3).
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
function isRecorded(history: History | undefined, { action, status, exitStatus }: ExecutorResult): boolean {
  const magic = formatTransitionMagic(status, exitStatus, action.userData ?? '');
  const records = [...(history?.get(action.resource)?.records.values() ?? [])];
  return records.some(({ call, transitionMagic }) => call === action.call && transitionMagic === magic);
}
