/** Some agents write a promotion score with each monitor. One a minute would fill the record in less than four days. */
import type { ClusterEvent } from './event.ts';
import { isScore } from './incidents.ts';

/** The latest scores stay, even if other events fill the record. */
const KEPT_EVENTS = 200;

/** Yields each series of scores that began and ended with a cluster at rest, with that end. The oldest comes first. */
export function* findRoutineSeries(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  let start: number | undefined = 0;
  for (let i = 0; i < events.length - KEPT_EVENTS; i += 1) {
    const event = events[i] as ClusterEvent;
    if (event.kind === 'settled') {
      // With `running`, the event ends a downtime.
      if (start !== undefined && start < i && event.running === undefined) yield events.slice(start, i + 1);
      start = i + 1;
    } else if (!isScore(event)) start = undefined;
  }
}
