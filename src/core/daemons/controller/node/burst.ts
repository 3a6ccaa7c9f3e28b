/**
 * A burst consists of operations that start together, such as the probes of new resources. Invariants:
 *
 * 1. Results wait for the end of their burst, and reach the DC in one message. The result of a single operation, that of a
 *    slow one, and a failure are sent at once.
 * 2. The CIB shows a monitor or a stop as pending only if it is still running at the end of its burst. Until then the
 *    resource counts as active or as not probed, so it starts nowhere else.
 */
import { addDuration, type Instant, milliseconds } from '../../../base/time.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import type { LocalState } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { writeResourceHistory } from './history-writes.ts';

const MAX_BURST = milliseconds(250);

export const isRecordedAfterBurst = (operation: string): boolean =>
  operation === 'monitor' || operation === 'stop';

const findRunning = ({ burst, running }: LocalState): readonly ExecutorAction[] =>
  burst === undefined ? [] : [...running.values()].filter(({ call }) => call >= burst.firstCall);

/** Called before the operation counts as running. */
export function addToBurst(turn: Turn, call: number): void {
  if (findBurstEnd(turn) !== undefined) return;
  updateLocal(turn, { burst: { firstCall: call, until: addDuration(turn.env.now, MAX_BURST) } });
}

/** The latest end of the burst, if any of its operations is still running. */
export const findBurstEnd = ({ state: { local } }: Turn): Instant | undefined =>
  findRunning(local).length > 0 ? local.burst?.until : undefined;

export function endBurstIfDue(turn: Turn): void {
  const { local } = turn.state;
  if (local.burst === undefined) return;
  const running = findRunning(local);
  if (running.length > 0 && local.burst.until > turn.env.now) return;
  updateLocal(turn, { burst: undefined });
  for (const { operation, resource } of running) {
    if (isRecordedAfterBurst(operation) && local.history?.has(resource))
      writeResourceHistory(turn, resource, []);
  }
}
