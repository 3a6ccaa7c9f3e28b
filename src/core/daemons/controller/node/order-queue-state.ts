/** State of `order-queue.ts`. */
import type { Instant } from '../../../base/time.ts';
import type { QueuedOrder } from '../../../messages/controller.ts';

export interface OrderQueue {
  /** By rank. The next ones have moved to `waitingOrders`. */
  readonly orders: readonly QueuedOrder[];
  /** Present while a queued order has not started. */
  readonly period: { readonly conditions: readonly unknown[]; readonly returnAt: Instant } | undefined;
  /** Since when the node has queued orders, apart from short breaks. */
  readonly busySince: Instant | undefined;
  /** When the queue last became empty. */
  readonly activeAt: Instant | undefined;
  /** The starts and promotions in that time, and when the first one began. */
  readonly activations: { readonly count: number; readonly since: Instant } | undefined;
  /** Transition keys of the started orders whose results may wait for the end of a long burst. */
  readonly unawaited: ReadonlyMap<string, true>;
  /** Transition keys that the DC has not got back yet. */
  readonly returned: readonly string[];
  /** The DC waits for the answer to its recall. */
  readonly isRecalled: boolean;
  /** Number of the last write that precedes the return. */
  readonly lastWrite: number;
}

export const EMPTY_ORDER_QUEUE: OrderQueue = {
  orders: [],
  period: undefined,
  busySince: undefined,
  activeAt: undefined,
  activations: undefined,
  unawaited: new Map(),
  returned: [],
  isRecalled: false,
  lastWrite: 0,
};
