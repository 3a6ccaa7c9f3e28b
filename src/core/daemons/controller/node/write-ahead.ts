/**
 * Operations that can make a resource active somewhere are recorded before they run. Invariants:
 *
 * 1. A start, promotion or `migrate_to` reaches the executor only after the CIB has confirmed its pending record. So the
 *    history in the CIB shows every resource that may be active, whenever this `pacemakerd` ends.
 * 2. The record is written only when no other operation of the resource is running: its result would replace the record.
 * 3. The operation does not run if its record was deleted or replaced meanwhile.
 * 4. The record of an operation that will not run is withdrawn, and the record that it has replaced returns.
 */
import { addDuration, type Instant, milliseconds } from '../../../base/time.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
import { isPending, type OperationRecord } from '../../../operation-history/operation-record.ts';
import { isOperationRunning, migrateToKey } from '../migration/protocol.ts';
import type { WaitingOrder } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { withoutRecords, withoutResource, withRecords } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import { addPendingRecord, createExecutorAction } from './orders.ts';

const findRecord = (
  { state }: Turn,
  { resource: { id }, operation }: ResourceOrder,
): OperationRecord | undefined =>
  state.local.history?.get(id)?.records.get(operation === 'migrate_to' ? migrateToKey(id) : lastRecordId(id));

/** The records of queued orders are written in groups, which share a message. */
const afterThisStep = ({ env }: Turn, { isQueued }: WaitingOrder): Instant | undefined =>
  isQueued ? addDuration(env.now, milliseconds(1)) : undefined;

/** Returns the order with its record, or unchanged if it cannot be recorded yet. */
export function recordOrder(turn: Turn, waitingOrder: WaitingOrder): WaitingOrder {
  const { order } = waitingOrder;
  if (isOperationRunning(turn.state.local, order.resource.id)) return waitingOrder;
  const replaced = order.operation === 'migrate_to' ? undefined : findRecord(turn, order);
  addPendingRecord(turn, createExecutorAction(turn, order));
  writeResourceHistory(turn, order.resource.id, [], {
    order: order.transitionKey,
    sendBy: afterThisStep(turn, waitingOrder),
  });
  return { ...waitingOrder, record: { isConfirmed: false, replaced } };
}

export function hasRecord(turn: Turn, order: ResourceOrder): boolean {
  const record = findRecord(turn, order);
  return record !== undefined && isPending(record) && record.transitionKey === order.transitionKey;
}

export function withdrawRecord(turn: Turn, waitingOrder: WaitingOrder): void {
  const { order, record } = waitingOrder;
  const { id } = order.resource;
  const { history } = turn.state.local;
  const agent = history?.get(id)?.agent;
  if (record === undefined || history === undefined || agent === undefined || !hasRecord(turn, order)) return;
  const pending = findRecord(turn, order);
  const restored =
    record.replaced === undefined
      ? withoutRecords(history, id, other => other === pending)
      : withRecords(history, id, agent, [record.replaced]);
  updateLocal(turn, {
    history: restored.get(id)?.records.size === 0 ? withoutResource(history, id) : restored,
  });
  writeResourceHistory(turn, id, [], { sendBy: afterThisStep(turn, waitingOrder) });
}
