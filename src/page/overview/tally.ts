import type { JournalEntry } from '../../planning/history/history-entries.ts';

type Counted = Pick<JournalEntry, 'kind' | 'outcome' | 'subjects'>;

const count = (number: number, singular: string, plural = `${singular}s`): string =>
  number === 0 ? '' : `${number} ${number === 1 ? singular : plural}`;

/** `2 failed operations, 1 lost node, 15 failed attempts to fence`. A lane of the history has more than these, so its kind is no count. */
export function formatTally(entries: readonly Counted[]): string {
  const select = (outcome: JournalEntry['outcome']) => entries.filter(entry => entry.outcome === outcome);
  // Both sides of a split can report the loss of one node.
  const lostNodes = new Set(select('lost-node').flatMap(({ subjects }) => subjects));

  const parts = [
    count(select('failed-operation').length, 'failed operation'),
    count(lostNodes.size, 'lost node'),
    count(select('fenced').length, 'fencing'),
    count(select('failed-fencing').length, 'failed attempt to fence', 'failed attempts to fence'),
    count(entries.filter(({ kind }) => kind === 'configuration').length, 'change'),
  ];
  return parts.filter(Boolean).join(', ');
}
