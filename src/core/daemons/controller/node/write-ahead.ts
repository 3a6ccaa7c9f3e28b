/**
 * Operations that can make a resource active somewhere are recorded before they run. Invariants:
 *
 * 1. A start, promotion or `migrate_to` reaches the executor only after the CIB has confirmed its pending record. So the
 *    history in the CIB shows every resource that may be active, whenever this `pacemakerd` ends. While an absent node
 *    may be active, the record is only provisional; that is enough for a resource that does not require fencing.
 * 2. The record is still the last one of its resource when the operation starts. So it is written only when no other operation
 *    of the resource is running, whose result would replace it. The order is rejected if the record was deleted or replaced meanwhile.
 * 3. The record of an operation that will not run is withdrawn, and the record that it has replaced returns.
 */

import { addDuration, type Instant, milliseconds } from '../../../base/time.ts';
import { addPlainNvpairs } from '../../../cib/nvpairs.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import { stripInstanceNumber } from '../../../model/names.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
import { isPending } from '../../../operation-history/operation-record.ts';
import { idOf, type XmlElement } from '../../../xml/element.ts';
import type { WaitingOrder } from '../state.ts';
import type { Turn } from '../turn.ts';
import { addRecords, deleteRecords, listRecords, setResourceHistory } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import { isOperationRunning, migrateToKey } from './migration-protocol.ts';
import { addPendingRecord, createExecutorAction } from './orders.ts';

const findRecord = ({ state }: Turn, { resource: { id }, operation }: ResourceOrder) =>
  state.local.history?.get(id)?.records.get(operation === 'migrate_to' ? migrateToKey(id) : lastRecordId(id));

/** The records of queued orders are written in groups, which share a message. */
const afterThisStep = ({ env }: Turn, { isQueued }: WaitingOrder): Instant | undefined =>
  isQueued ? addDuration(env.now, milliseconds(1)) : undefined;

/** Returns the order with its record, or unchanged if it cannot be recorded yet. */
export function recordOrder(turn: Turn, waitingOrder: WaitingOrder): WaitingOrder {
  const { order } = waitingOrder;
  // The result of a running operation would replace the record (invariant 2).
  if (isOperationRunning(turn.state.local, order.resource.id)) return waitingOrder;

  const replaced = order.operation === 'migrate_to' ? undefined : findRecord(turn, order);
  addPendingRecord(turn, createExecutorAction(turn, order));
  writeResourceHistory(turn, order.resource.id, [], {
    order: order.transitionKey,
    sendBy: afterThisStep(turn, waitingOrder),
  });
  return { ...waitingOrder, record: { isConfirmed: false, hadQuorum: turn.state.view.quorate, replaced } };
}

/** Applies the CIB manager's answer to the record. */
export function settleRecord(
  turn: Turn,
  waitingOrder: WaitingOrder,
  reply: { provisional?: string },
): WaitingOrder {
  const { record, order } = waitingOrder;
  const { cib } = turn.state;
  if (record === undefined || cib === undefined) return waitingOrder;

  // The CIB of an absent node could replace a provisional record (invariant 1).
  const mustWait = reply.provisional !== undefined && requiresFencing(cib, order);
  return { ...waitingOrder, record: { ...record, ...(mustWait ? { heldAt: cib } : { isConfirmed: true }) } };
}

/** The fencing or the return of an absent node changes the CIB. Then a provisional record is written again. */
export function repeatRecord(turn: Turn, waitingOrder: WaitingOrder): WaitingOrder {
  const { record, order } = waitingOrder;
  if (record?.heldAt === undefined || record.heldAt === turn.state.cib) return waitingOrder;
  writeResourceHistory(turn, order.resource.id, [], { order: order.transitionKey });
  return { ...waitingOrder, record: { ...record, heldAt: undefined } };
}

/** A value of `requires` that depends on a rule counts as `fencing`. */
function requiresFencing(cib: XmlElement, { resource }: ResourceOrder): boolean {
  if (resource.class === 'stonith' || isConnectionAgent({ ...resource, standard: resource.class }))
    return false;

  const meta = new Map<string, string>();
  const path = findPath(sectionOf(cib, 'resources'), stripInstanceNumber(resource.id));
  for (const xml of [...path, sectionOf(cib, 'rsc_defaults')])
    if (xml !== undefined && !addPlainNvpairs(meta, xml, 'meta_attributes')) break;
  return !['nothing', 'quorum'].includes(meta.get('requires') ?? '');
}

/** The resource with this id, then its parents. */
function findPath(xml: XmlElement | undefined, id: string): readonly XmlElement[] {
  if (xml === undefined) return [];
  if (xml.name === 'primitive') return idOf(xml) === id ? [xml] : [];
  const path = xml.children.flatMap(child => findPath(child, id));
  return path.length === 0 ? [] : [...path, xml];
}

/** Whether the pending record of the order is still in the history (invariant 2). */
export function hasRecord(turn: Turn, order: ResourceOrder): boolean {
  const record = findRecord(turn, order);
  return record !== undefined && isPending(record) && record.transitionKey === order.transitionKey;
}

/** Takes back the pending record of an order that will not run (invariant 3). */
export function withdrawRecord(turn: Turn, waitingOrder: WaitingOrder): void {
  const { order, record } = waitingOrder;
  const { id } = order.resource;
  const agent = turn.state.local.history?.get(id)?.agent;
  if (record === undefined || agent === undefined || !hasRecord(turn, order)) return;

  const pending = findRecord(turn, order);
  if (record.replaced === undefined) deleteRecords(turn, id, other => other === pending);
  else addRecords(turn, id, { agent, records: [record.replaced] });

  // The order has created this history.
  if (listRecords(turn.state, id).length === 0) setResourceHistory(turn, id, undefined);
  writeResourceHistory(turn, id, [], { sendBy: afterThisStep(turn, waitingOrder) });
}
