/**
 * Selects the writes for the next message. A message costs the cluster more than a write: each one keeps Corosync's token
 * circling, is confirmed, and may be stored. Invariants:
 *
 * 1. Writes are sent in the order of their requests, and one message is in flight at a time.
 * 2. Writes of clients wait until the earlier writes of this node's clients are answered. Those of daemons do not: a slow disk must not
 *    delay the recovery of services. When the write of a daemon is due, the waiting writes of clients are sent with it.
 * 3. If several clients were writing, a write waits shortly for the next writes of the others. A single client never waits.
 * 4. The DC sees each result, however long it has waited: a write that could replace or delete it follows in the next message.
 */

import { assert } from '../../../base/assert.ts';
import { addDuration, earliest, type Instant, milliseconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { estimateLength } from '../../../xml/length.ts';
import type { Request } from '../state.ts';
import { getAgreed, isOfClient, type Turn } from '../turn.ts';
import { readHistoryWrite, readRemoteMerge } from './history-series.ts';

/**
 * A message is full at the first of these limits. `writes` counts the costly writes. `histories` counts all writes, but only the cheap
 * ones of histories can reach it. `characters` is the length of their data.
 */
const MAX_BATCH = { writes: 100, histories: 500, characters: 256 * 1024 };
/** Time between a reply and the next write of a script, which starts a command for each. */
const WRITER_INTERVAL = milliseconds(50);

/** Removes the writes that are due from the unsent ones, and returns them. */
export function takeBatch(turn: Turn): readonly Request[] {
  const dueAt = findDueTime(turn);
  const isDue = dueAt !== undefined && dueAt <= turn.env.now;
  const sendAt = isDue ? undefined : dueAt;
  if (sendAt !== turn.state.sendAt) updateState(turn, { sendAt });
  if (!isDue) return [];

  const batch = selectBatch(turn.state.unsent);
  assert(batch.length > 0 && !isMessageInFlight(turn), 'one message of writes is in flight at a time');
  updateState(turn, { unsent: turn.state.unsent.slice(batch.length) });
  return batch;
}

export function endWaiting(turn: Turn): void {
  updateState(turn, {
    unsent: turn.state.unsent.map(request => ({ ...request, sendBy: request.sendBy && turn.env.now })),
  });
}

/** Called when `answered` writes of clients have got their reply. */
export function expectWriters(turn: Turn, answered: number): void {
  const count = Math.min(answered + turn.state.unsent.filter(isOfClient).length, MAX_BATCH.writes);
  updateState(turn, { expectedWriters: { count, until: addDuration(turn.env.now, WRITER_INTERVAL) } });
}

/** Returns `undefined` if no write can be sent before another event. */
function findDueTime(turn: Turn): Instant | undefined {
  const { unsent, pending, expectedWriters } = turn.state;
  if (getAgreed(turn) === undefined || unsent.length === 0 || isMessageInFlight(turn)) return undefined;

  const { now } = turn.env;
  // A full message gains nothing by waiting. A client's write among these must still wait for the earlier replies (invariant 2).
  if (unsent.length >= MAX_BATCH.histories && !unsent.some(isOfClient)) return now;

  // A daemon names the time for its write. Clients wait for the earlier replies, and then for each other (invariants 2 and 3).
  const haveAllWritten = expectedWriters === undefined || unsent.length >= expectedWriters.count;
  const isClientWaiting = [...pending.values()].some(isOfClient);
  let dueAt: Instant | undefined;
  for (const request of unsent) {
    if (!isOfClient(request)) dueAt = earliest(dueAt, request.sendBy ?? now);
    else if (!isClientWaiting) dueAt = earliest(dueAt, haveAllWritten ? now : expectedWriters.until);
  }
  return dueAt;
}

/** The first requests, until the message is full, or until the next one could hide the result in an earlier one (invariant 4). */
function selectBatch(requests: readonly Request[]): readonly Request[] {
  let characters = 0;
  let costlyWrites = 0;
  const writtenResources = new Set<string>();

  for (const [index, { body, identity }] of requests.entries()) {
    const isFull =
      index >= MAX_BATCH.histories || costlyWrites >= MAX_BATCH.writes || characters >= MAX_BATCH.characters;
    if (isFull) return requests.slice(0, index);

    // A write of one resource's history is cheap, because a series of them is applied at once. A resource's first one on a remote node
    // also sets `remote_node`, which a series does not do. So it is costly, but it has a result, too.
    // Any other write has no `key`, and can hide a result only if it deletes or replaces something.
    const cheapWrite = readHistoryWrite(body, identity);
    const history = cheapWrite ?? readRemoteMerge(body, identity);
    const key = history && `${history.nodeId} ${history.resource}`;
    // The writes of one message are announced together. The DC would never see a result that a later one of them replaces or deletes, and
    // would wait for it until the timeout of its action (invariant 4).
    const mayHideResult =
      key === undefined ? writtenResources.size > 0 && isDeletion(body) : writtenResources.has(key);
    if (mayHideResult) return requests.slice(0, index);

    if (cheapWrite === undefined) costlyWrites += 1;
    if (key !== undefined) writtenResources.add(key);
    characters += body.input === undefined ? 0 : estimateLength(body.input);
  }
  return requests;
}

const isDeletion = ({ operation }: Request['body']): boolean =>
  operation !== 'modify' && operation !== 'create';

function isMessageInFlight({ state: { pending, nextCall } }: Turn): boolean {
  const lastWrite = pending.get(nextCall - 1);
  return lastWrite !== undefined && lastWrite.target === undefined;
}
