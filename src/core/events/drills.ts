/** A drill that has passed is a request in the record, so that it leaves the configuration as it was. */
import type { Instant } from '../base/time.ts';
import type { ClusterEvent } from './event.ts';

/** `service`: a service is killed. `cut`: a node is cut off. `fence`: it is fenced. `daemon`: one of its daemons is killed. */
export const DRILL_KINDS = ['service', 'cut', 'fence', 'daemon'] as const;
export type DrillKind = (typeof DRILL_KINDS)[number];

/** `words`: the kind and its operands. The text follows "root requested". */
export const formatPassedDrill = (words: readonly string[]): string =>
  `the drill "${words.join(' ')}", which has passed`;

export interface PassedDrill {
  readonly operands: string;
  readonly time: Instant;
}

export function findPassedDrill(events: readonly ClusterEvent[], kind: DrillKind): PassedDrill | undefined {
  const pattern = new RegExp(`^${formatPassedDrill([kind, '(.+)'])}$`);
  const event = events.findLast(entry => entry.kind === 'request' && pattern.test(entry.text));
  return event?.kind === 'request'
    ? { operands: pattern.exec(event.text)?.[1] ?? '', time: event.time }
    : undefined;
}
