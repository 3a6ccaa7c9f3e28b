/**
 * Keeps the notes of the executor's URL checks in the operation history. So a note is deleted with its history, and written
 * again with it. No note is read from the CIB: after each connection, the executor lists them all.
 */
import type { ExecutorReply } from '../../../messages/executor.ts';
import { type CheckNote, isSameNote } from '../../../model/url-check.ts';
import type { Listing } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { adoptCheckVerdicts, setCheckVerdict } from './check-attributes.ts';
import { setResourceHistory } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';

/** Returns whether the history has changed. */
function setCheckNote(turn: Turn, resource: string, check: CheckNote | undefined): boolean {
  const history = turn.state.local.history?.get(resource);
  if (history === undefined || isSameNote(history.check, check)) return false;
  setResourceHistory(turn, resource, { ...history, check });
  return true;
}

type Entries<Value> = readonly (readonly [resource: string, value: Value])[];

function replaceEntry<Value>(
  entries: Entries<Value> | undefined,
  resource: string,
  value: Value | undefined,
): Entries<Value> {
  const others = entries?.filter(([id]) => id !== resource) ?? [];
  return value === undefined ? others : [...others, [resource, value]];
}

export function handleCheckNote(
  turn: Turn,
  { resource, note, verdict }: Extract<ExecutorReply, { readonly kind: 'check' }>,
): void {
  const { executor, listing } = turn.state.local;
  if (executor === 'ready') {
    if (setCheckNote(turn, resource, note)) writeResourceHistory(turn, resource, []);
    setCheckVerdict(turn, resource, verdict);
  } else if (listing !== undefined) {
    // The executor's list is not reconciled yet, and would bring the older note back.
    const checks = replaceEntry(listing.checks, resource, note);
    const verdicts = replaceEntry(listing.verdicts, resource, verdict);
    updateLocal(turn, { listing: { ...listing, checks, verdicts } });
  }
}

/** The caller rewrites the history. */
export function adoptCheckNotes(turn: Turn, { checks, verdicts = [] }: Listing): void {
  adoptCheckVerdicts(turn, verdicts);

  const notes = new Map(checks);
  for (const resource of turn.state.local.history?.keys() ?? [])
    setCheckNote(turn, resource, notes.get(resource));
}
