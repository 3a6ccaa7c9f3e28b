/** Records the results of operations in the history. */

import { withoutEntry } from '../../../base/map-edits.ts';
import { durationBetween, type Instant, instant } from '../../../base/time.ts';
import { findAttempt, isStopRepeated } from '../../../cib/healing-notes.ts';
import { type ExecutorAction, type ExecutorResult, setsParameters } from '../../../messages/executor.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import { formatOperationKey } from '../../../model/operation-key.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import {
  createRecords,
  isSuperseded,
  lastRecordId,
  type OperationResult,
  replacesLastRecord,
} from '../../../operation-history/format-record.ts';
import { needsStop, setNeedsStop } from '../../../operation-history/migration.ts';
import {
  isFailure,
  isLastFailure,
  isPending,
  isProbe,
  type OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { acknowledgeOrder, executingNode, sendAlerts, type Turn, updateLocal } from '../turn.ts';
import { findSendTime } from './burst.ts';
import { addRecords, deleteRecords, listRecords, recordCancellation } from './history.ts';
import { acknowledgeResults, writeResourceHistory } from './history-writes.ts';
import { reloadRulesOf } from './metadata.ts';
import { changeTimeAfterPeers } from './migration-protocol.ts';
import { expireOrderQueue } from './order-queue.ts';
import { agentOf, listUnwrittenOrders, SUCCESS } from './orders.ts';
import { clearReloadFailure } from './reload-failures.ts';
import { shareParameters } from './service-parameters.ts';
import { findShutdownTime } from './shutdown.ts';

/** Handles a result of the executor. Each result is acknowledged: at once if it has no record, and else after the write of that. */
export function handleResult(turn: Turn, result: ExecutorResult): void {
  const { action, status } = result;
  if (!isRepetition(turn, result)) sendAlerts(turn, { kind: 'resource', node: turn.env.node.name, result });
  const running = new Map(turn.state.local.running);
  // A recurring operation counts as running only until its first result.
  if (running.delete(action.call)) updateLocal(turn, { running });

  // A cancellation shows nothing about the resource, and gets no record.
  if (status === EXECUTION.cancelled) {
    acknowledgeResults(turn, [result.result]);
    handleCancellation(turn, action);
    return;
  }

  // A notification has no record, so the DC gets a message. Its exit status is ignored.
  if (action.operation === 'notify') {
    acknowledgeResults(turn, [result.result]);
    acknowledgeOrder(turn, action.userData ?? '', SUCCESS);
    return;
  }

  // The history was deleted, and the recurring operation with it. This late record would show a monitor that does not run.
  if (action.interval > 0 && !turn.state.local.history?.has(action.resource)) {
    acknowledgeResults(turn, [result.result]);
    return;
  }

  if (isLostProbe(turn, result)) {
    acknowledgeResults(turn, [result.result]);
    acknowledgeOrder(turn, action.userData ?? '', { kind: 'lost', reason: 'the connection has failed' });
    return;
  }

  recordResult(turn, result);
  if (action.operation === 'start' && isSuccess(result)) clearReloadFailure(turn, action.resource);
}

/**
 * Whether `self-heal` has caused a result that needs no alert.
 * The first failure has had its alert, so only the success of a retry and a failed stop are news. While the DC repeats a
 * failed stop, only a success is.
 */
function isRepetition({ state, env }: Turn, result: ExecutorResult): boolean {
  const { resource, operation, interval } = result.action;
  if (isStopRepeated(state.cib, { resource, node: env.node.name })) return !isSuccess(result);

  if (interval > 0 || findAttempt(state.cib, { resource, node: env.node.name }) === undefined) return false;
  if (operation !== 'stop') return operation === 'notify' || !isSuccess(result);
  // A successful stop after the failed start of the attempt only cleans up.
  return (
    isSuccess(result) &&
    listRecords(state, resource).some(record => isLastFailure(record) && record.interval === 0)
  );
}

/**
 * A probe that ends with the connection has found nothing. As a failure, it would make its resource active on the remote node,
 * and restart a healthy copy elsewhere. Its pending record stays, as after the loss of the holder.
 */
const isLostProbe = ({ state, env }: Turn, { action, status }: ExecutorResult): boolean =>
  isProbe(action) &&
  status === EXECUTION.notConnected &&
  state.servedNodes.get(env.node.name)?.connection?.isLost === true;

type Cancelled = Pick<ExecutorAction, 'resource' | 'operation' | 'interval' | 'userData'>;

/** Ends the order to cancel an operation. Also called if there was no operation to cancel. */
export function handleCancellation(turn: Turn, { resource, operation, interval, userData }: Cancelled): void {
  // An operation that does not recur was ordered for its result, which will never come.
  if (interval === 0) {
    acknowledgeOrder(turn, userData ?? '', { kind: 'lost', reason: 'the operation was cancelled' });
    return;
  }

  // Without an order to cancel, this node has cancelled the operation before a change of the resource.
  const key = formatOperationKey(resource, operation, interval);
  const transitionKey = turn.state.local.cancelling.get(key);
  if (transitionKey === undefined) return;

  updateLocal(turn, { cancelling: withoutEntry(turn.state.local.cancelling, key) });
  if (recordCancellation(turn, resource, key)) writeResourceHistory(turn, resource, []);
  acknowledgeOrder(turn, transitionKey, SUCCESS);
}

/** Adds a result to the history, deletes the records that it outdates, and writes the history. */
function recordResult(turn: Turn, result: ExecutorResult): void {
  const { action } = result;
  const { resource } = action;
  updateRunningParameters(turn, result);

  // The new records depend on the earlier ones, so they are created before any deletion. A superseded result is set aside under
  // an id of its own, because the last record of the resource belongs to a later operation that is running.
  const superseded = hasRunningSuccessor(turn, action);
  const records = createRecords(createOperationResult(turn, result), { superseded });
  const erasedOrders = deleteEndedMigration(turn, result);

  // A new last record outdates the results that were set aside while a later operation was running.
  if (replacesLastRecord(action) && !superseded) {
    // `addRecords` may have set the record of a promotion aside for this demotion. It shows that an earlier failure was recovered.
    const keptOperation = action.operation === 'demote' ? 'promote' : undefined;
    deleteRecords(turn, resource, record => isSuperseded(record) && record.operation !== keptOperation);
  }

  const lock = findShutdownLock(turn, result);
  addRecords(turn, resource, {
    agent: agentOf(action),
    records: [...records, ...markMigration(turn, result, records)],
    ...(lock && { lock }),
  });

  // A failure needs a new transition: the queued orders return to the DC, and the write does not wait for other results.
  // A probe that finds its resource active against the expectation of the DC counts as a failure, too.
  const hasFailed = records.some(isFailure);
  if (hasFailed) expireOrderQueue(turn);
  const sendBy = hasFailed ? undefined : findSendTime(turn, action);
  writeResourceHistory(turn, resource, [result.result], { sendBy, ...(erasedOrders && { erasedOrders }) });
}

/** Keeps the parameters with which the service runs. Its stop needs them. */
function updateRunningParameters(turn: Turn, result: ExecutorResult): void {
  const { runningParameters, inheritedAgents } = turn.state.local;
  const { resource, interval, parameters } = result.action;

  // If no holder has shared them, only a monitor shows the parameters of a service on a remote node.
  const isInherited = turn.holder !== undefined && interval > 0 && !runningParameters.has(resource);
  if (setsParameters(result) || isInherited) {
    updateLocal(turn, { runningParameters: new Map(runningParameters).set(resource, parameters) });
    shareParameters(turn, resource, parameters);
  }

  if (inheritedAgents.has(resource))
    updateLocal(turn, { inheritedAgents: withoutEntry(inheritedAgents, resource) });
}

/** Deletes the record of a `migrate_to` that this result ends. Returns the key of that order if the CIB may not have had its result. */
function deleteEndedMigration(turn: Turn, result: ExecutorResult): readonly string[] | undefined {
  if (!endsMigration(turn, result)) return undefined;
  const { resource } = result.action;
  const migration = listRecords(turn.state, resource).find(({ operation }) => operation === 'migrate_to');
  if (migration === undefined) return undefined;

  const erasedOrders = listUnwrittenOrders(turn, resource).filter(key => key === migration.transitionKey);
  deleteRecords(turn, resource, record => record === migration);
  return erasedOrders;
}

/** The record of a failed `migrate_to`, if this result sets or ends its need for a stop. */
function markMigration(
  { state }: Turn,
  result: ExecutorResult,
  added: readonly OperationRecord[],
): readonly OperationRecord[] {
  const { operation, resource, agent } = result.action;
  if (operation === 'migrate_to' && !isConnectionAgent(agent))
    return added.filter(isFailure).map(record => setNeedsStop(record, 'true'));

  if (operation !== 'stop' || !isSuccess(result)) return [];
  return listRecords(state, resource)
    .filter(needsStop)
    .map(record => setNeedsStop(record, undefined));
}

const isSuccess = ({ status, exitStatus }: ExecutorResult): boolean =>
  status === EXECUTION.done && exitStatus === OCF.ok;

/** Whether a later operation on the resource is still running: its pending record must stay the last one. */
function hasRunningSuccessor(turn: Turn, action: ExecutorAction): boolean {
  const successors = [...turn.state.local.running.values()].filter(
    ({ resource, call }) => resource === action.resource && call > action.call,
  );
  return replacesLastRecord(action) && successors.some(replacesLastRecord);
}

/**
 * After these results, an earlier `migrate_to` would look unfinished. A probe that finds the resource stopped replaces the
 * record of the final stop, and so does each probe of `self-heal`. For an instance of a clone, the scheduler reads a failed `migrate_to` as unfinished even after
 * a later start, and stops the instance again and again.
 */
function endsMigration({ state }: Turn, result: ExecutorResult): boolean {
  const { action, status, exitStatus } = result;
  if (isProbe(action)) {
    const records = listRecords(state, action.resource);
    const last = records.find(({ id }) => id === lastRecordId(action.resource));
    const replacesStop =
      last?.operation === 'stop' &&
      last.exitStatus === OCF.ok &&
      records.every(record => !isPending(record) && record.call <= last.call);
    return replacesStop || (status === EXECUTION.done && exitStatus === OCF.notRunning);
  }

  return action.operation === 'start' && action.parameters.CRM_meta_clone !== undefined && isSuccess(result);
}

/** With `shutdown-lock`, a resource that stops for a shutdown stays reserved for this node. Returns the shutdown time. */
function findShutdownLock(turn: Turn, result: ExecutorResult): string | undefined {
  const { options, cib } = turn.state;
  const { operation, agent, parameters } = result.action;
  if (!options.shutdownLock || operation !== 'stop' || !isSuccess(result)) return undefined;
  if (agent.standard === 'stonith' || parameters.CRM_meta_clone !== undefined) return undefined;
  return findShutdownTime(cib, turn.env.node.id);
}

/**
 * The results of a recurring operation have one call, so the scheduler orders them by their times. A success and a failure
 * can fall into one second, or the clock may have been set back.
 */
function changeTimeAfterEarlierRuns({ state }: Turn, result: ExecutorResult): Instant {
  const { action, status, exitStatus, startedAt, changedAt = startedAt } = result;
  const others = listRecords(state, action.resource).filter(
    record =>
      record.call === action.call && (record.executionStatus !== status || record.exitStatus !== exitStatus),
  );
  return instant(Math.max(changedAt, ...others.map(({ lastChange = 0 }) => (lastChange + 1) * 1000)));
}

function createOperationResult(turn: Turn, result: ExecutorResult): OperationResult {
  const { action, startedAt, endedAt, queuedAt, exitReason } = result;
  const reloadRules = reloadRulesOf(turn, action.agent);

  // The scheduler orders records by their times: those of one recurring operation, and those of a migration on different nodes.
  const changedAt =
    action.interval > 0
      ? changeTimeAfterEarlierRuns(turn, result)
      : changeTimeAfterPeers(turn, action, startedAt);

  return {
    ...action,
    transitionKey: action.userData ?? '',
    node: executingNode(turn),
    executionStatus: result.status,
    exitStatus: result.exitStatus,
    ...(exitReason === undefined ? {} : { exitReason }),
    errorLine: result.errorLine,
    unitTrait: result.unitTrait,
    changedAt,
    executionTime: durationBetween(startedAt, endedAt),
    queueTime: durationBetween(queuedAt, startedAt),
    // A hint is a report that the service may have failed, which has made its monitor run early.
    ...(result.hintedAt !== undefined && { hintAge: durationBetween(result.hintedAt, endedAt) }),
    // The rules are absent until the metadata of the agent arrive. `metadata.ts` then adds the digests to the record.
    ...(reloadRules === undefined ? {} : { reloadRules }),
    earlierRecords: listRecords(turn.state, action.resource),
    origin: 'do_update_resource',
  };
}
