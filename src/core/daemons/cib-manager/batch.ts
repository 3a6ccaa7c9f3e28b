/**
 * Selects the writes for the next message. A message costs the cluster more than a write: each one keeps Corosync's token
 * circling, is confirmed, and may be stored. Invariants:
 *
 * 1. Writes are sent in the order of their requests, and one message is in flight at a time.
 * 2. Writes of clients wait until all earlier writes are answered. Those of daemons do not: a slow disk must not delay the
 *    recovery of services.
 * 3. If several clients were writing, a write waits shortly for the next writes of the others. A single client never waits.
 */
import { addDuration, earliest, type Instant, milliseconds } from '../../base/time.ts';
import { estimateLength } from '../../xml/length.ts';
import type { Request } from './state.ts';
import type { Turn } from './turn.ts';

/** Writes in one message, and the length of their data at which no further one is added. */
const MAX_BATCH = { writes: 100, characters: 256 * 1024 };
/** Time between a reply and the next write of a script, which starts a command for each. */
const WRITER_INTERVAL = milliseconds(50);

const isOfClient = ({ requester }: Pick<Request, 'requester'>): boolean => requester.kind === 'client';

/** Removes the writes that are due from the unsent ones, and returns them. */
export function takeBatch(turn: Turn): readonly Request[] {
  const dueAt = findDueTime(turn);
  const isDue = dueAt !== undefined && dueAt <= turn.env.now;
  const sendAt = isDue ? undefined : dueAt;
  if (sendAt !== turn.state.sendAt) turn.set({ sendAt });
  if (!isDue) return [];
  const batch = selectBatch(turn.state.unsent);
  turn.set({ unsent: turn.state.unsent.slice(batch.length) });
  return batch;
}

/** Called when `answered` writes of clients have got their reply. */
export function expectWriters(turn: Turn, answered: number): void {
  const count = Math.min(answered + turn.state.unsent.filter(isOfClient).length, MAX_BATCH.writes);
  turn.set({ expectedWriters: { count, until: addDuration(turn.env.now, WRITER_INTERVAL) } });
}

/** Returns `undefined` if no write can be sent before another event. */
function findDueTime(turn: Turn): Instant | undefined {
  const { unsent, pending, expectedWriters } = turn.state;
  if (turn.agreed === undefined || unsent.length === 0 || isMessageInFlight(turn)) return undefined;
  const { now } = turn.env;
  const isComplete = expectedWriters === undefined || unsent.length >= expectedWriters.count;
  let dueAt: Instant | undefined;
  for (const request of unsent) {
    if (!isOfClient(request)) dueAt = earliest(dueAt, request.sendBy ?? now);
    else if (pending.size === 0) dueAt = earliest(dueAt, isComplete ? now : expectedWriters.until);
  }
  return dueAt;
}

function selectBatch(requests: readonly Request[]): readonly Request[] {
  let characters = 0;
  const end = requests.findIndex(({ body: { input } }, index) => {
    const isFull = index >= MAX_BATCH.writes || characters >= MAX_BATCH.characters;
    characters += input === undefined ? 0 : estimateLength(input);
    return isFull;
  });
  return end < 0 ? requests : requests.slice(0, end);
}

function isMessageInFlight({ state: { pending, nextCall } }: Turn): boolean {
  const lastWrite = pending.get(nextCall - 1);
  return lastWrite !== undefined && lastWrite.target === undefined;
}
