import type { JournalEntry } from '../../planning/history/history-entries.ts';

type Entry = Pick<JournalEntry, 'id' | 'kind' | 'isBackground' | 'subjects' | 'differences'>;

/** The cluster takes the stop of a restart back. That change is then no cause of an outage, and there is nothing to undo. */
function isTakenBack(change: Entry, entries: readonly Entry[]): boolean {
  const later = entries.flatMap(({ id, differences }) => (id > change.id ? differences : []));
  return (
    change.differences.length > 0 &&
    change.differences.every(
      ({ id, before, after }) =>
        // Equal texts differ in a password.
        before !== after &&
        later.some(other => other.id === id && other.before === after && other.after === before),
    )
  );
}

/** The last change of an administrator to one of these objects, from the entry `firstId` on. */
export const findSuspect = <Change extends Entry>(
  entries: readonly Change[],
  ids: readonly string[],
  firstId: number,
): Change | undefined =>
  entries.findLast(
    entry =>
      entry.id >= firstId &&
      entry.kind === 'configuration' &&
      !entry.isBackground &&
      entry.subjects.some(subject => ids.includes(subject)) &&
      !isTakenBack(entry, entries),
  );
