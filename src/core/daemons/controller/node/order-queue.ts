/**
 * A node owns its limit of parallel actions: it queues the orders of the DC (`dc/queues.ts`), and starts them by their ranks.
 * Starts are recorded ahead (`write-ahead.ts`) in groups: about as many as the node starts during most of a burst. Invariants:
 *
 * 1. A queued order starts only under the conditions in which it arrived: the same DC, join, membership and configuration, a
 *    working executor, no failure on this node and no recall since, and within `MAX_QUEUE_TIME`. Otherwise the node returns
 *    all its queued orders, and they are waiting again on the DC.
 * 2. The DC gets the returned orders after the CIB has withdrawn their pending records, and has all earlier results.
 */

import { withEntry } from '../../../base/map-edits.ts';
import { addDuration, seconds } from '../../../base/time.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { MAX_QUEUE_TIME, type QueuedOrder } from '../../../messages/controller.ts';
import type { ControllerState, OrderQueue } from '../state.ts';
import { areSameInputs, send, type Turn, updateLocal } from '../turn.ts';
import { endBurst, findBurstDuration, shortenBurst } from './burst.ts';
import { sendWaitingWrites } from './history-writes.ts';
import { countFreeSlots, isRetry } from './load.ts';
import { isWrittenAhead } from './orders.ts';
import { createWaitingOrder, startWaitingOrders } from './waiting-orders.ts';
import { withdrawRecord } from './write-ahead.ts';

/** The DC refills an empty queue within this time. The node then counts as busy without a break. */
const MAX_BREAK = seconds(1);
const MAX_RECORDED_AHEAD = 250;
/**
 * The share of a burst that a group fills.
 * If the next group is recorded before the burst ends, the results need no message of their own.
 */
const GROUP_SHARE = 0.75;

function updateQueue(turn: Turn, change: Partial<OrderQueue>): void {
  updateLocal(turn, { orderQueue: { ...turn.state.local.orderQueue, ...change } });
}

export function addQueuedOrders(turn: Turn, added: readonly QueuedOrder[]): void {
  if (added.length === 0) return;
  const { now } = turn.env;
  const { orders, period, activeAt } = turn.state.local.orderQueue;

  // A retry of `self-heal` often hangs until its timeout, so it comes last.
  const ranked = added.map(queued =>
    isRetry(turn.state, queued.order) ? { ...queued, rank: Number.MAX_SAFE_INTEGER } : queued,
  );
  updateQueue(turn, { orders: [...orders, ...ranked].sort((left, right) => left.rank - right.rank) });

  // Further orders do not extend the time of the first ones (invariant 1).
  if (period !== undefined) return;
  const returnAt = addDuration(now, MAX_QUEUE_TIME);
  updateQueue(turn, { period: { conditions: readConditions(turn.state), returnAt } });
  if (activeAt === undefined || addDuration(activeAt, MAX_BREAK) < now)
    updateQueue(turn, { busySince: now, activations: undefined });
}

function readConditions({ dc, join, view, isRingChanging, cib, local }: ControllerState): readonly unknown[] {
  return [dc, join, view, isRingChanging, cib && sectionOf(cib, 'configuration'), local.executor];
}

/** `sendReturnedOrders` answers the recall when the writes up to now are done (invariant 2). */
export function handleRecall(turn: Turn): void {
  returnQueuedOrders(turn);
  sendWaitingWrites(turn);
  updateQueue(turn, { isRecalled: true, lastWrite: turn.state.nextRequest - 1 });
}

/** Makes the queued orders return in this step. After a failure, the DC usually aborts the transition. */
export function expireOrderQueue(turn: Turn): void {
  const { period } = turn.state.local.orderQueue;
  if (period !== undefined) updateQueue(turn, { period: { ...period, returnAt: turn.env.now } });
}

/** Runs before `startWaitingOrders`. */
export function continueOrderQueue(turn: Turn): void {
  const { period } = turn.state.local.orderQueue;
  if (period !== undefined) {
    // The DC has planned these orders for the conditions of their arrival (invariant 1).
    const hasChanged = !areSameInputs(readConditions(turn.state), period.conditions);
    if (hasChanged || period.returnAt <= turn.env.now) returnQueuedOrders(turn);
    else startQueuedOrders(turn);
  }
  sendReturnedOrders(turn);
}

function startQueuedOrders(turn: Turn): void {
  do startWaitingOrders(turn);
  while (takeOrders(turn));

  const { orderQueue, waitingOrders } = turn.state.local;
  if (orderQueue.orders.length > 0 || waitingOrders.some(({ isQueued }) => isQueued)) return;

  // The results let the DC send further orders.
  endPeriod(turn);
  shortenBurst(turn);
}

function endPeriod(turn: Turn): void {
  updateQueue(turn, { orders: [], period: undefined, activeAt: turn.env.now, unawaited: new Map() });
  sendWaitingWrites(turn);
}

const isActivation = (queued: QueuedOrder | undefined): boolean =>
  queued !== undefined && isWrittenAhead(queued.order.operation);

/** Moves the next orders to the waiting ones. Returns whether there were any. */
function takeOrders(turn: Turn): boolean {
  const { orderQueue, waitingOrders } = turn.state.local;
  const { orders } = orderQueue;
  const next = orders[0]?.order;
  if (next === undefined) return false;

  // The waiting orders have left the queue, and each will take a slot. A retry of `self-heal` often hangs until its timeout,
  // so it does not count against other work. Against a further retry all orders count, as in `countFreeSlots`.
  const ordersAhead = isRetry(turn.state, next)
    ? waitingOrders
    : waitingOrders.filter(({ order }) => !isRetry(turn.state, order));
  const freeSlots = countFreeSlots(turn.state, next) - ordersAhead.length;
  if (freeSlots <= 0) return false;

  const count = countOrdersToTake(turn, freeSlots);
  const taken = orders.slice(0, count);
  let { unawaited } = orderQueue;
  // The results that no other action waits for may be sent late, with others (`burst.ts`).
  for (const { order, isAwaited } of taken)
    if (!isAwaited) unawaited = withEntry(unawaited, order.transitionKey, true);
  updateQueue(turn, { orders: orders.slice(count), unawaited });
  countActivations(turn, taken.filter(isActivation).length);

  // The orders beyond the free slots are recorded ahead. The message with these records also has the results so far.
  if (count > freeSlots) endBurst(turn);

  // An order of the group may wait for its slot as long as in the queue.
  const latestStart = addDuration(turn.env.now, MAX_QUEUE_TIME);
  const added = taken.map(({ order }) => ({ ...createWaitingOrder(order, latestStart), isQueued: true }));
  updateLocal(turn, { waitingOrders: [...waitingOrders, ...added] });
  return true;
}

/** One order for each free slot. If the last of them needs a record, the starts behind it are recorded with it. */
function countOrdersToTake(turn: Turn, freeSlots: number): number {
  const { orders } = turn.state.local.orderQueue;
  let count = Math.min(freeSlots, orders.length);
  if (!isActivation(orders[count - 1])) return count;

  const limit = Math.min(orders.length, count + countRecordedAhead(turn));
  while (count < limit && isActivation(orders[count])) count += 1;
  return count;
}

function countActivations(turn: Turn, added: number): void {
  const { count = 0, since = turn.env.now } = turn.state.local.orderQueue.activations ?? {};
  if (added > 0) updateQueue(turn, { activations: { count: count + added, since } });
}

/** The size of a group: as many starts as this node has begun, on average, in that share of a burst. */
function countRecordedAhead(turn: Turn): number {
  const { count = 0, since = turn.env.now } = turn.state.local.orderQueue.activations ?? {};
  const share = Math.min(1, (GROUP_SHARE * findBurstDuration(turn)) / Math.max(1, turn.env.now - since));
  return Math.min(MAX_RECORDED_AHEAD, Math.floor(count * share));
}

function returnQueuedOrders(turn: Turn): void {
  const { orderQueue, waitingOrders } = turn.state.local;
  if (orderQueue.period === undefined) return;

  const taken = waitingOrders.filter(({ isQueued }) => isQueued);
  updateLocal(turn, { waitingOrders: waitingOrders.filter(({ isQueued }) => !isQueued) });
  for (const waitingOrder of taken) withdrawRecord(turn, waitingOrder);
  endBurst(turn);

  const keys = [...taken, ...orderQueue.orders].map(({ order }) => order.transitionKey);
  updateQueue(turn, { returned: [...orderQueue.returned, ...keys], lastWrite: turn.state.nextRequest - 1 });
  endPeriod(turn);
}

function sendReturnedOrders(turn: Turn): void {
  const { dc, local, pendingWrites } = turn.state;
  const { returned, isRecalled, lastWrite } = local.orderQueue;
  if (returned.length === 0 && !isRecalled) return;

  // Invariant 2. Without a DC, the orders have ended with its term.
  const isWritten = ![...pendingWrites].some(
    ([request, { kind }]) => kind === 'history' && request <= lastWrite,
  );
  if (dc !== undefined && !isWritten) return;

  updateQueue(turn, { returned: [], isRecalled: false });
  if (dc !== undefined) send(turn, dc, { kind: 'lrm_returned', transitionKeys: returned, isRecalled });
}
