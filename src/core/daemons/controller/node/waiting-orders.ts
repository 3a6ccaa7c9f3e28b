/**
 * Orders of the DC that cannot start yet. They wait until the executor's operations have been compared with the history,
 * until their own record is confirmed (`write-ahead.ts`) and, before a live migration, until the target node has recorded it.
 * A reload waits for the metadata of its agent (`metadata.ts`), a queued order for a free slot, and the end of a connection
 * for the operations on its remote node.
 */

import { assert } from '../../../base/assert.ts';
import { addDuration, type Instant, seconds } from '../../../base/time.ts';
import type { ClientReply } from '../../../messages/client.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { nodeName } from '../../../model/names.ts';
import { isReload } from '../../../operation-history/format-record.ts';
import { NO_DC } from '../../../operation-history/transition-key.ts';
import type { WaitingOrder } from '../state.ts';
import { acknowledgeOrder, type Turn, updateLocal } from '../turn.ts';
import { findServingPeer, isConnectionBusy, isOutdatedHandover } from './connection-conditions.ts';
import { nodeStateOf } from './history.ts';
import { countFreeSlots } from './load.ts';
import { isMetadataPending, isReloadImpossible, reloadRulesOf, requestMetadata } from './metadata.ts';
import { isRecordedByTarget } from './migration-protocol.ts';
import { restoreInstanceNumber } from './numbered-instances.ts';
import { createExecutorAction, executeOrder, isWrittenAhead, timeoutOf } from './orders.ts';
import { awaitsLaterUnit, hasFoundLaterUnit } from './units-on-disks.ts';
import { hasRecord, recordOrder, repeatRecord, settleRecord, withdrawRecord } from './write-ahead.ts';

/** An order waits for as long as its own timeout, and this much longer. */
const EXTRA_WAITING_TIME = seconds(10);

export function createWaitingOrder(order: ResourceOrder, start: Instant): WaitingOrder {
  const deadline = addDuration(addDuration(start, timeoutOf(order)), EXTRA_WAITING_TIME);
  return { order, deadline, isQueued: false, record: undefined };
}

export function acceptOrder(turn: Turn, order: ResourceOrder): void {
  const waitingOrder = createWaitingOrder(order, turn.env.now);
  updateLocal(turn, { waitingOrders: [...turn.state.local.waitingOrders, waitingOrder] });
  startWaitingOrders(turn);
}

export function startWaitingOrders(turn: Turn): void {
  const { executor, waitingOrders } = turn.state.local;
  if (executor !== 'ready' || waitingOrders.length === 0) return;

  // An order that starts can cause further waiting orders, which stay behind the remaining ones.
  updateLocal(turn, { waitingOrders: [] });
  const remaining = waitingOrders.flatMap(waiting => {
    // An order with a record keeps the name of its instance, or it would no longer find that record.
    const order =
      waiting.record === undefined ? restoreInstanceNumber(turn.state, waiting.order) : waiting.order;
    return startOrder(turn, order === waiting.order ? waiting : { ...waiting, order }) ?? [];
  });
  updateLocal(turn, { waitingOrders: [...remaining, ...turn.state.local.waitingOrders] });
}

/** Executes the order, or rejects it. Returns the order if it has to wait longer. */
function startOrder(turn: Turn, waitingOrder: WaitingOrder): WaitingOrder | undefined {
  const { order, record } = waitingOrder;

  // The end of a connection would make a running action on its node fail.
  if (isConnectionBusy(turn.state, order)) return waitingOrder;

  // The disk would be mounted over the files of a unit that a probe adopts.
  if (awaitsLaterUnit(turn, order)) return waitingOrder;

  const change = findChangeSincePlan(turn, order);
  if (change !== undefined) return void rejectOrder(turn, waitingOrder, change);

  // A start, promotion or migration runs only after the CIB has confirmed its pending record.
  if (isWrittenAhead(order.operation)) {
    // The service would arrive on a node that cannot record it.
    const target = checkMigrationTarget(turn, order);
    if (target === 'offline') return void rejectOrder(turn, waitingOrder, 'the target node is not online');

    if (record === undefined) return recordOrder(turn, waitingOrder);

    // After a cleanup, the CIB would not show that the resource may be active.
    if (!hasRecord(turn, order)) return void rejectOrder(turn, waitingOrder, 'its record was deleted');

    // An unconfirmed record can vanish with this node, and the next DC would start the resource elsewhere. A migration also waits
    // for the record of its target, which shows the resource if this node is lost. `repeatRecord` writes only a provisional record again.
    if (!record.isConfirmed || target === 'unrecorded') return repeatRecord(turn, waitingOrder);
  }

  if (isReload(order.operation)) {
    // The metadata name the action for a reload. They are requested only once, because the agent can fail to print them.
    const action = createExecutorAction(turn, order);
    if (reloadRulesOf(turn, action.agent) === undefined && !waitingOrder.hasRequestedMetadata) {
      // The request has the number of this call, which the next action must not share.
      updateLocal(turn, { nextCall: action.call + 1 });
      requestMetadata(turn, action);
      return { ...waitingOrder, hasRequestedMetadata: true };
    }

    // A pending request can also be that of a start. Its answer may replace the present rules.
    if (isMetadataPending(turn.state.local, action.agent)) return waitingOrder;

    // The reload would record the new parameters without applying them. The next transition restarts the resource.
    if (isReloadImpossible(turn, action))
      return void rejectOrder(turn, waitingOrder, 'the agent cannot apply the change without a restart');
  }

  // A queued start is recorded ahead, before it has a slot. The DC has counted the other orders against the limit.
  if (waitingOrder.isQueued && countFreeSlots(turn.state, order) <= 0) return waitingOrder;

  // A key with `NO_DC` is that of an operation which this node has started by itself (`local-probes.ts`).
  assert(
    turn.state.dc !== undefined || order.transitionKey.endsWith(NO_DC),
    'an order ends with the term of its DC',
  );
  assert(
    !isWrittenAhead(order.operation) || record?.isConfirmed,
    'an activation follows its confirmed record',
  );
  executeOrder(turn, order);
  return undefined;
}

/** Returns why the DC must decide again. */
function findChangeSincePlan(turn: Turn, order: ResourceOrder): string | undefined {
  // The order moves a connection that has ended since. The failure of this move would have the remote node fenced.
  if (isOutdatedHandover(turn.state, order)) return 'the connection has ended';
  return hasFoundLaterUnit(turn, order) ? 'a later unit of its group may be active' : undefined;
}

function checkMigrationTarget({ state }: Turn, order: ResourceOrder): 'offline' | 'unrecorded' | 'ready' {
  const { operation, attributes } = order;
  if (operation !== 'migrate_to') return 'ready';

  const name = nodeName(attributes.CRM_meta_migrate_target ?? '');
  const { view, cib } = state;
  if (findServingPeer(state, name) === undefined) return 'offline';

  // The id of a remote node is its name.
  return isRecordedByTarget(nodeStateOf(cib, view.members.get(name) ?? name), order) ? 'ready' : 'unrecorded';
}

/** Handles the reply to the write of an order's pending record. */
export function handleRecordOutcome(turn: Turn, transitionKey: string, outcome: ClientReply): void {
  const isOrder = ({ order }: WaitingOrder) => order.transitionKey === transitionKey;
  if (!outcome.ok) return void rejectOrders(turn, isOrder, 'its record could not be written');

  // The DC decides again: without quorum, fewer starts are safe.
  const hadQuorum = (waiting: WaitingOrder) => isOrder(waiting) && waiting.record?.hadQuorum === true;
  if (!turn.state.view.quorate) rejectOrders(turn, hadQuorum, 'the quorum is lost');

  const waitingOrders = turn.state.local.waitingOrders.map(waiting =>
    isOrder(waiting) ? settleRecord(turn, waiting, outcome) : waiting,
  );
  updateLocal(turn, { waitingOrders });
}

/** Called at the end of the DC's term: its orders are void. */
export function dropWaitingOrders(turn: Turn): void {
  for (const waitingOrder of turn.state.local.waitingOrders) withdrawRecord(turn, waitingOrder);
  updateLocal(turn, { waitingOrders: [] });
}

export function rejectOverdueOrders(turn: Turn): void {
  const reason =
    turn.state.local.executor === 'ready' ? 'it was not recorded in time' : 'the executor is not connected';
  rejectOrders(turn, ({ deadline }) => deadline <= turn.env.now, reason);
}

export function rejectOrders(turn: Turn, isRejected: (order: WaitingOrder) => boolean, reason: string): void {
  const { waitingOrders } = turn.state.local;
  if (!waitingOrders.some(isRejected)) return;
  updateLocal(turn, { waitingOrders: waitingOrders.filter(order => !isRejected(order)) });
  for (const waitingOrder of waitingOrders.filter(isRejected)) rejectOrder(turn, waitingOrder, reason);
}

function rejectOrder(turn: Turn, waitingOrder: WaitingOrder, reason: string): void {
  withdrawRecord(turn, waitingOrder);
  acknowledgeOrder(turn, waitingOrder.order.transitionKey, { kind: 'lost', reason });
}
