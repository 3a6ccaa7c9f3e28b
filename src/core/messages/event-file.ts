/** The file with the record of events: a line for each, with the version of the format. */
import { CLUSTER_EVENT, type ClusterEvent } from '../events/event.ts';
import { convertOldEvent } from '../events/old-forms.ts';
import { checkShape, decodeVersioned, encodeVersioned } from './versioned.ts';

interface EventFile {
  readonly events: readonly ClusterEvent[];
  /** Line numbers. A power failure leaves an incomplete line. */
  readonly damagedLines: readonly number[];
  /** The file is from a newer release. */
  readonly refusal?: string;
}

export const formatEventFile = (events: readonly ClusterEvent[]): string =>
  events.map(event => `${encodeVersioned('events', event)}\n`).join('');

export function parseEventFile(text: string): EventFile {
  const events: ClusterEvent[] = [];
  const damagedLines: number[] = [];
  for (const [i, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const stored = decodeVersioned('events', line.trim());
    const decoded = stored.ok ? checkShape(convertOldEvent(stored.value), CLUSTER_EVENT) : stored;
    if (decoded.ok) events.push(decoded.value);
    else if (decoded.reason === 'version') return { events: [], damagedLines: [], refusal: decoded.message };
    else damagedLines.push(i + 1);
  }
  return { events, damagedLines };
}
