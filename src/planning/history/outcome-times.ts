/** Dates each entry of the history by what its text says. */

import type { JournalEntry } from './history-entries.ts';

export const getOutcomeTime = ({ time, end = time }: JournalEntry): string => end;

/**
 * A transition begins before the fencing that it waits for. In that place, its promotion would read as a split brain, so it moves behind
 * the entries before its end. The others keep their order, which also holds if a clock was set.
 */
export function sortByOutcome(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const sorted: JournalEntry[] = [];
  let running: JournalEntry | undefined;
  for (const entry of entries) {
    if (running !== undefined && (entry.end !== undefined || getOutcomeTime(running) <= entry.time)) {
      sorted.push(running);
      running = undefined;
    }
    if (entry.end === undefined) sorted.push(entry);
    else running = entry;
  }
  return running === undefined ? sorted : [...sorted, running];
}
