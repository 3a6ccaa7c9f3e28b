/** Executes orders of the DC: sends operations to the executor, and deletes history. */

import { assert } from '../../../base/assert.ts';
import { withoutEntry } from '../../../base/map-edits.ts';
import { type Duration, milliseconds } from '../../../base/time.ts';
import type { OrderOutcome, ResourceOrder } from '../../../messages/controller.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import { formatOperationKey } from '../../../model/operation-key.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords, isReload } from '../../../operation-history/format-record.ts';
import { listUnresolvedInterruption } from '../../../operation-history/interruption.ts';
import { findOpenMigration, isLostMigration } from '../../../operation-history/migration.ts';
import {
  isLastFailure,
  isMigration,
  isPending,
  isProbe,
  isRecurring,
  mayBeActive,
  type OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { hostNow } from '../../host-clock.ts';
import type { LocalState, ResourceHistory } from '../state.ts';
import { acknowledgeOrder, executingNode, sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { addToBurst, isRecordedAfterBurst } from './burst.ts';
import { addRecords, deleteRecords, listRecords, setResourceHistory } from './history.ts';
import { HISTORY_DELETED, writeResourceHistory } from './history-writes.ts';
import { reloadRulesOf, requestMetadata } from './metadata.ts';
import { changeTimeAfterPeers, migrateToKey } from './migration-protocol.ts';
import { shareParameters } from './service-parameters.ts';
import { selectStoppedUnits } from './units-on-disks.ts';

export const SUCCESS: OrderOutcome = { kind: 'ended', status: EXECUTION.done, exitStatus: OCF.ok };

/** Gives up running operations that will have no result. */
export function dropOperations(
  turn: Turn,
  isDropped: (action: ExecutorAction) => boolean,
  outcome: OrderOutcome,
): void {
  const { running } = turn.state.local;
  const dropped = [...running.values()].filter(isDropped);
  if (dropped.length === 0) return;
  updateLocal(turn, { running: new Map([...running].filter(([, action]) => !isDropped(action))) });
  for (const { userData = '' } of dropped) acknowledgeOrder(turn, userData, outcome);
}

export function executeOrder(turn: Turn, order: ResourceOrder): void {
  if (order.operation === 'cancel') {
    cancelOperation(turn, order);
  } else if (order.operation === 'delete') {
    deleteResourceHistory(turn, order.resource.id);
    acknowledgeOrder(turn, order.transitionKey, SUCCESS);
  } else {
    startOperation(turn, order);
  }
}

const intervalOf = ({ attributes }: ResourceOrder): Duration =>
  milliseconds(Number(attributes.CRM_meta_interval ?? 0));
export const timeoutOf = ({ attributes }: ResourceOrder): Duration =>
  milliseconds(Number(attributes.CRM_meta_timeout ?? 20_000));

/** The order is acknowledged when the executor has cancelled the operation (`handleCancellation`). */
function cancelOperation(turn: Turn, order: ResourceOrder): void {
  const resource = order.resource.id;
  const operation = order.attributes.CRM_meta_operation ?? 'monitor';
  const interval = intervalOf(order);
  const key = formatOperationKey(resource, operation, interval);
  updateLocal(turn, { cancelling: new Map(turn.state.local.cancelling).set(key, order.transitionKey) });
  sendToExecutor(turn, { kind: 'cancel', resource, operation, interval });
}

/**
 * Deletes the history of a resource, so that it is probed. `remainder` stays, or else the records of `selectLastingRecords`.
 * If the resource may be active, the executor reports that, and `local-probes.ts` handles the report.
 */
export function deleteResourceHistory(turn: Turn, resource: string, remainder?: ResourceHistory): void {
  const { runningParameters, inheritedAgents } = turn.state.local;
  updateLocal(turn, { inheritedAgents: withoutEntry(inheritedAgents, resource) });
  sendToExecutor(turn, { kind: 'forget', resource });

  // A stop that the DC has already planned needs the parameters of the active service.
  if (!mayBeActive(listRecords(turn.state, resource)))
    updateLocal(turn, { runningParameters: withoutEntry(runningParameters, resource) });

  const erasedOrders = listUnwrittenOrders(turn, resource);
  setResourceHistory(turn, resource, remainder ?? selectLastingRecords(turn, resource));
  writeResourceHistory(turn, resource, [], { erasedOrders });

  // With the history, the executor drops recurring operations without a result. The DC may still wait for the first one.
  dropOperations(turn, action => action.resource === resource && action.interval > 0, HISTORY_DELETED);
}

/** If a record is deleted before its write has succeeded, no CIB may ever show the result, and the DC would wait for its timeout. */
export function listUnwrittenOrders({ state }: Turn, resource: string): readonly string[] {
  const isUnwritten = [...state.pendingWrites.values()].some(
    write => write.kind === 'history' && write.resource === resource && write.results.length > 0,
  );
  const records = isUnwritten || state.local.unsavedResults.length > 0 ? listRecords(state, resource) : [];
  return [...new Set(records.flatMap(record => (isPending(record) ? [] : record.transitionKey)))];
}

/** The records that outlast a deletion of the history, because an agent may still act and a probe would prove nothing. */
function selectLastingRecords(turn: Turn, resource: string): ResourceHistory | undefined {
  const history = turn.state.local.history?.get(resource);
  const interruption = listUnresolvedInterruption(resource, listRecords(turn.state, resource));

  // A failed migration that the cluster does not recover, as with `on-fail=block`, is left to the administrator.
  const openMigration = findOpenMigration(listRecords(turn.state, resource));
  const isRecovered =
    openMigration !== undefined && (isLostMigration(openMigration) || isStopping(turn, resource));

  const isLasting = (record: OperationRecord): boolean =>
    (isRecovered && record === openMigration) ||
    interruption.includes(record) ||
    (isPending(record) && isMigration(record));
  const records = [...(history?.records ?? [])].filter(([, record]) => isLasting(record));
  return history && records.length > 0 ? { agent: history.agent, records: new Map(records) } : undefined;
}

/** Operations that leave the resource as it is. Its recurring operations continue meanwhile. */
const READ_ONLY_OPERATIONS: ReadonlySet<string> = new Set(['monitor', 'notify']);

/** See `write-ahead.ts`. The record of a migration also covers its `migrate_from`. */
export const isWrittenAhead = (operation: string): boolean =>
  operation === 'start' || operation === 'promote' || operation === 'migrate_to';

/** Records an operation as pending, and sends it to the executor. */
function startOperation(turn: Turn, order: ResourceOrder): void {
  const { local } = turn.state;

  // The monitor of a resource that is stopping, or may not be here, would fail although nothing is wrong.
  // The next transition orders it again if it is still needed.
  if (intervalOf(order) > 0 && (isStopping(turn, order.resource.id) || needsProbeFirst(turn, order))) {
    deleteInterruptedMigration(turn, order);
    acknowledgeOrder(turn, order.transitionKey, SUCCESS);
    return;
  }

  const unitsToStop = selectStoppedUnits(turn, order);
  const action = { ...createExecutorAction(turn, order), ...(unitsToStop.length > 0 && { unitsToStop }) };
  const { resource, operation, interval } = action;
  addToBurst(turn, action.call);
  updateLocal(turn, { nextCall: local.nextCall + 1, running: withRunningAction(local.running, action) });

  // A monitor would report the change of the resource as a failure. The interval 0 marks an operation that does not recur.
  if (interval === 0 && !READ_ONLY_OPERATIONS.has(operation)) cancelRecurringOperations(turn, resource);

  // The record of a monitor or a stop is written at the end of its burst: the operations that start together (`burst.ts`).
  // A notification has none, and a start, promotion or `migrate_to` has it already.
  if (isRecordedAfterBurst(operation)) addPendingRecord(turn, action);
  else if (operation !== 'notify' && !isWrittenAhead(operation)) recordPending(turn, action);

  requestMetadata(turn, action);
  assert(local.executor === 'ready', 'the operations of the executor are known before it gets another');
  sendToExecutor(turn, { kind: 'execute', action });
}

function withRunningAction(running: LocalState['running'], action: ExecutorAction): LocalState['running'] {
  const { resource, operation, interval } = action;
  const updated = new Map(running);

  // The executor replaces an equal recurring operation. Without a result, the earlier call would keep its slot for ever.
  if (interval > 0) {
    for (const [call, other] of running)
      if (other.resource === resource && other.operation === operation && other.interval === interval)
        updated.delete(call);
  }
  return updated.set(action.call, action);
}

/** Whether the last pending operation that changes the resource is a stop. */
function isStopping(turn: Turn, resource: string): boolean {
  const pending = [...turn.state.local.running.values()].filter(
    action =>
      action.resource === resource && action.interval === 0 && !READ_ONLY_OPERATIONS.has(action.operation),
  );
  return pending.toSorted((left, right) => left.call - right.call).at(-1)?.operation === 'stop';
}

/** Whether a monitor expects an active resource, although that has migrated away, or its history was just deleted. */
function needsProbeFirst(turn: Turn, { resource, attributes }: ResourceOrder): boolean {
  if (attributes.CRM_meta_op_target_rc === String(OCF.notRunning)) return false;

  const records = turn.state.local.history?.get(resource.id)?.records;
  if (records === undefined) return true;

  const migration = records.get(migrateToKey(resource.id));
  return (
    migration?.exitStatus === OCF.ok &&
    [...records.values()].every(record => !isPending(record) && record.call <= migration.call)
  );
}

/**
 * After an interrupted migration, the scheduler counts a connection, or the instance of a clone, as active on the source for
 * ever. Without its history, it is probed.
 */
function deleteInterruptedMigration(turn: Turn, order: ResourceOrder): void {
  const { id, class: standard, ...agent } = order.resource;
  const staysActive =
    order.attributes.CRM_meta_clone !== undefined || isConnectionAgent({ standard, ...agent });
  if (staysActive && turn.state.local.history?.has(id) && needsProbeFirst(turn, order))
    deleteResourceHistory(turn, id);
}

export function createExecutorAction(turn: Turn, order: ResourceOrder): ExecutorAction {
  const { resource, operation } = order;
  // The expected exit status is no parameter of the agent. The transition key has it.
  const { CRM_meta_op_target_rc: _expected, ...parameters } = order.attributes;
  const { class: standard, provider, type } = selectAgent(turn, order);
  const agent = { standard, ...(provider === undefined ? {} : { provider }), type };

  // These operations have to find the service that is running, even if its configuration has changed or is deleted.
  const needsStartParameters =
    operation === 'stop' || isBareDemotion(order) || isProbeOfInherited(turn, order);

  return {
    asker: 'controller',
    call: turn.state.local.nextCall,
    resource: resource.id,
    agent,
    // The action for a reload depends on the agent's version of the OCF standard (`reload-rules.ts`). If the metadata name none or
    // could not be read, the operation of the order stays.
    operation: isReload(operation) ? (reloadRulesOf(turn, agent)?.reload?.action ?? operation) : operation,
    interval: intervalOf(order),
    timeout: timeoutOf(order),
    startDelay: milliseconds(Number(parameters.CRM_meta_start_delay ?? 0)),
    parameters: needsStartParameters ? withStartParameters(turn, resource.id, parameters) : parameters,
    userData: order.transitionKey,
  };
}

/** The operations that end a service, with their notifications. */
const ENDING_OPERATIONS: ReadonlySet<string> = new Set(['demote', 'stop', 'notify']);

/** After a change of a resource's agent, the order names the new one. Only the old one can stop the service that it has started. */
function selectAgent(turn: Turn, { operation, resource }: ResourceOrder): ResourceHistory['agent'] {
  const history = turn.state.local.history?.get(resource.id);
  const isEnding = ENDING_OPERATIONS.has(operation) && mayBeActive(listRecords(turn.state, resource.id));
  return history !== undefined && isEnding ? history.agent : resource;
}

type Parameters = ExecutorAction['parameters'];

const isActivation = ({ operation }: ExecutorAction): boolean =>
  operation === 'start' || operation === 'migrate_from';

/** The parameters with which a resource is active, or is being started. Its stop needs them, also after its deletion. */
export function findStartParameters(local: LocalState, resource: string): Parameters | undefined {
  const start = [...local.running.values()].findLast(
    action => action.resource === resource && isActivation(action),
  );
  return start?.parameters ?? local.runningParameters.get(resource);
}

/** The order for a deleted resource has no parameters. Without them, the demotion would fail or miss the service. */
const isBareDemotion = ({ operation, attributes }: ResourceOrder): boolean =>
  operation === 'demote' &&
  Object.keys(attributes).every(name => /^(?:CRM_meta_|crm_feature_set$)/.test(name));

/** With changed parameters, the probe of a new connection would miss the service, and a second copy would start. */
function isProbeOfInherited({ state: { local }, holder }: Turn, order: ResourceOrder): boolean {
  if (holder === undefined || order.operation !== 'monitor' || intervalOf(order) > 0) return false;
  const history = local.history?.get(order.resource.id);
  const agent = history?.needsProbe ? history.agent : local.inheritedAgents.get(order.resource.id);
  return agent?.type === order.resource.type;
}

/** The parameters of the start, with the meta attributes of the order. */
function withStartParameters(turn: Turn, resource: string, orderParameters: Parameters): Parameters {
  const startParameters = findStartParameters(turn.state.local, resource);
  if (startParameters === undefined) return orderParameters;
  const isMeta = ([name]: readonly [string, string]) => name.startsWith('CRM_meta_');
  return Object.fromEntries([
    ...Object.entries(startParameters).filter(entry => !isMeta(entry)),
    ...Object.entries(orderParameters).filter(isMeta),
  ]);
}

/** Cancels the recurring operations before an operation that changes the resource; the transition schedules them again. */
function cancelRecurringOperations(turn: Turn, resource: string): void {
  const records = listRecords(turn.state, resource).filter(isRecurring);

  // A stop would end such an operation without a result, and its call would keep its slot for ever.
  const unrecorded = [...turn.state.local.running.values()]
    .filter(action => action.resource === resource && isRecurring(action))
    .filter(({ interval }) => !records.some(record => record.interval === interval));

  for (const { operation = 'monitor', interval } of [...records, ...unrecorded])
    sendToExecutor(turn, { kind: 'cancel', resource, operation, interval: milliseconds(interval) });
  deleteRecords(turn, resource, record => isRecurring(record) && !isLastFailure(record));
}

/** Records an operation before it starts: if the DC is lost meanwhile, the next DC waits for the result. */
export function recordPending(turn: Turn, action: ExecutorAction): void {
  addPendingRecord(turn, action);
  writeResourceHistory(turn, action.resource, []);
}

const isInactiveAfterFailure = (records: readonly OperationRecord[]): boolean =>
  records.some(isLastFailure) && !mayBeActive(records.filter(record => !isLastFailure(record)));

/** Adds the pending record to the history of this node, without a write to the CIB. */
export function addPendingRecord(turn: Turn, action: ExecutorAction): void {
  // `needsProbe` marks a history that was kept only to show a running service, as after a new connection to a remote node.
  // Until the result of its probe, the resource must count as running, so no pending monitor replaces that history.
  if (action.operation === 'monitor' && turn.state.local.history?.get(action.resource)?.needsProbe) return;

  // The record of the probe would replace that of the stop, and the failed resource would count as active.
  if (isProbe(action) && isInactiveAfterFailure(listRecords(turn.state, action.resource))) return;

  // On a remote node, the next holder needs these parameters to stop the service.
  if (isActivation(action)) shareParameters(turn, action.resource, action.parameters);

  // The rules are absent until the metadata of the agent arrive. `metadata.ts` then adds the digests to the record.
  const reloadRules = reloadRulesOf(turn, action.agent);
  const records = createRecords({
    ...action,
    ...(reloadRules === undefined ? {} : { reloadRules }),
    transitionKey: action.userData ?? '',
    node: executingNode(turn),
    call: -1,
    executionStatus: EXECUTION.pending,
    exitStatus: OCF.unknown,
    changedAt: changeTimeAfterPeers(turn, action, hostNow(turn.env)),
    earlierRecords: listRecords(turn.state, action.resource),
    origin: 'record_pending_op',
  });
  addRecords(turn, action.resource, { agent: agentOf(action), records });
}

export const agentOf = ({ agent, parameters }: ExecutorAction): ResourceHistory['agent'] => ({
  class: agent.standard,
  ...(agent.provider === undefined ? {} : { provider: agent.provider }),
  type: agent.type,
  ...(parameters.CRM_meta_container === undefined || !isConnectionAgent(agent)
    ? {}
    : { container: parameters.CRM_meta_container }),
});
