/**
 * Keeps the notes of the executor's URL checks in the operation history. So a note is deleted with its history, and written
 * again with it. No note is read from the CIB: after each connection, the executor lists them all.
 */
import type { ExecutorReply } from '../../../messages/executor.ts';
import { type CheckNote, isSameNote } from '../../../model/url-check.ts';
import type { Listing } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { setResourceHistory } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';

/** Returns whether the history has changed. */
function setCheckNote(turn: Turn, resource: string, check: CheckNote | undefined): boolean {
  const history = turn.state.local.history?.get(resource);
  if (history === undefined || isSameNote(history.check, check)) return false;
  setResourceHistory(turn, resource, { ...history, check });
  return true;
}

export function handleCheckNote(
  turn: Turn,
  { resource, note }: Extract<ExecutorReply, { readonly kind: 'check' }>,
): void {
  const { executor, listing } = turn.state.local;
  if (executor === 'ready') {
    if (setCheckNote(turn, resource, note)) writeResourceHistory(turn, resource, []);
  } else if (listing !== undefined) {
    const others = listing.checks?.filter(([id]) => id !== resource) ?? [];
    updateLocal(turn, { listing: { ...listing, checks: note ? [...others, [resource, note]] : others } });
  }
}

/** The caller rewrites the history. */
export function adoptCheckNotes(turn: Turn, { checks }: Listing): void {
  const notes = new Map(checks);
  for (const resource of turn.state.local.history?.keys() ?? [])
    setCheckNote(turn, resource, notes.get(resource));
}
