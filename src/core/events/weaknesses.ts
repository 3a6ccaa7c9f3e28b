/**
 * A *weakness* is a lasting fault during which all services run: a replica that is not ready to take over, a missing vote of the
 * quorum device, an unfinished procedure. Each is an incident of its own, with an event for its begin and one for its end.
 */
import type { ClusterEvent, EventOfKind } from './event.ts';

export interface Weakness {
  /** A sentence, which also identifies the weakness. */
  readonly text: string;
  readonly subjects: readonly string[];
}

export interface Assessment {
  readonly weaknesses: readonly Weakness[];
  /** Nodes and resources whose weaknesses cannot show now. The standby of a node does not repair its replica. */
  readonly unjudged: readonly string[];
}

interface WeaknessPeriod {
  readonly begin: EventOfKind<'weakness'>;
  end?: EventOfKind<'weakness'>;
}

/** The DCs of two partitions can both record a begin or an end. */
export function listWeaknessPeriods(events: readonly ClusterEvent[]): readonly Readonly<WeaknessPeriod>[] {
  const periods: WeaknessPeriod[] = [];
  const last = new Map<string, WeaknessPeriod>();
  for (const event of events) {
    if (event.kind !== 'weakness') continue;
    const period = last.get(event.text);
    if (period !== undefined && event.isOver) {
      period.end = event;
      last.delete(event.text);
    } else if (period === undefined && !event.isOver) {
      const begun = { begin: event };
      periods.push(begun);
      last.set(event.text, begun);
    }
  }
  return periods;
}
