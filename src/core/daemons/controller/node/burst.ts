/**
 * A burst consists of operations that start together, such as the probes of new resources. Invariants:
 *
 * 1. Results wait for the end of their burst, and reach the DC in one message. The result of a single operation, that of a
 *    slow one, and a failure are sent at once.
 * 2. The CIB shows a monitor or a stop as pending only if it is still running at the end of its burst. Until then the
 *    resource counts as active or as not probed, so it starts nowhere else.
 * 3. While orders are queued (`order-queue.ts`), one burst follows the other, and each lasts as long as the node has been
 *    busy before it. A result that other actions wait for is still delayed by a short burst only.
 */
import { addDuration, type Duration, earliest, type Instant, milliseconds } from '../../../base/time.ts';
import { MAX_RESULT_DELAY } from '../../../messages/controller.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import type { LocalState } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { writeResourceHistory } from './history-writes.ts';

const SHORT_BURST = milliseconds(250);

export const isRecordedAfterBurst = (operation: string): boolean =>
  operation === 'monitor' || operation === 'stop';

const findRunning = ({ burst, running }: LocalState): readonly ExecutorAction[] =>
  burst === undefined ? [] : [...running.values()].filter(({ call }) => call >= burst.firstCall);

const hasQueue = ({ orderQueue }: LocalState): boolean => orderQueue.period !== undefined;

export function findBurstDuration({ state: { local }, env }: Turn): Duration {
  const busyTime = hasQueue(local) ? env.now - (local.orderQueue.busySince ?? env.now) : 0;
  return milliseconds(Math.min(Math.max(SHORT_BURST, busyTime), MAX_RESULT_DELAY));
}

const isInBurst = (local: LocalState): boolean =>
  local.burst !== undefined && (hasQueue(local) || findRunning(local).length > 0);

/** Called before the operation counts as running. */
export function addToBurst(turn: Turn, call: number): void {
  if (isInBurst(turn.state.local)) return;
  updateLocal(turn, {
    burst: { firstCall: call, until: addDuration(turn.env.now, findBurstDuration(turn)) },
  });
}

/** Until when the result of a successful operation may wait for others. */
export function findSendTime(turn: Turn, { userData = '' }: ExecutorAction): Instant | undefined {
  const { local } = turn.state;
  if (!hasQueue(local)) return isInBurst(local) ? local.burst?.until : undefined;

  // While orders are queued, only an awaited result is limited to a short burst (invariant 3).
  const until = local.burst?.until ?? addDuration(turn.env.now, findBurstDuration(turn));
  const isAwaited = !local.orderQueue.unawaited.has(userData);
  return earliest(afterBurst(until), isAwaited ? addDuration(turn.env.now, SHORT_BURST) : undefined);
}

/** The results share their message with the pending records from the end of the burst. */
const afterBurst = (until: Instant): Instant => addDuration(until, milliseconds(1));

export function endBurstIfDue(turn: Turn): void {
  const { local } = turn.state;
  if (local.burst !== undefined && (!isInBurst(local) || local.burst.until <= turn.env.now)) endBurst(turn);
}

/** A long burst ends like a short one that begins now. */
export function shortenBurst(turn: Turn): void {
  const { burst } = turn.state.local;
  const until = addDuration(turn.env.now, SHORT_BURST);
  if (burst !== undefined && until < burst.until) updateLocal(turn, { burst: { ...burst, until } });
}

/** Writes the pending records of the monitors and stops that are still running (invariant 2). */
export function endBurst(turn: Turn): void {
  const { local } = turn.state;
  const sendBy = hasQueue(local) ? afterBurst(turn.env.now) : undefined;
  updateLocal(turn, { burst: undefined });

  for (const { operation, resource } of findRunning(local)) {
    if (isRecordedAfterBurst(operation) && local.history?.has(resource))
      writeResourceHistory(turn, resource, [], { sendBy });
  }
}
