/** Some agents write a promotion score or a note with each monitor. One a minute would fill the record in less than four days. */

import { isAgentNote } from '../model/agent-notes.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import { isScore } from './incidents.ts';
import { findOutdatedRuns } from './jobs.ts';

/** The latest scores stay, even if other events fill the record. */
const KEPT_EVENTS = 200;

/** `crm_attribute` sets one name at a time. */
const isNote = (event: ClusterEvent): boolean =>
  event.kind === 'configuration' &&
  event.client === 'crm_attribute' &&
  isAgentNote(/^set ([^\s=]+)=/.exec(event.summaries[0] ?? '')?.[1]);

/** Yields each series of scores and notes that began and ended with a cluster at rest, with that end. The oldest comes first. */
function* findRoutineSeries(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  let start: number | undefined = 0;
  for (let i = 0; i < events.length - KEPT_EVENTS; i += 1) {
    const event = events[i] as ClusterEvent;
    if (event.kind === 'settled') {
      // With `running`, the event ends a downtime.
      if (start !== undefined && start < i && event.running === undefined) yield events.slice(start, i + 1);
      start = i + 1;
    } else if (!isScore(event) && !isNote(event)) start = undefined;
  }
}

/** Yields the results of each attempt of `self-heal` that another one has followed. The oldest comes first. */
function* findOutdatedAttempts(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  const latest = new Map<string, EventOfKind<'result'>[]>();
  for (const event of events) {
    if (event.kind !== 'result' || event.outage === undefined) continue;
    const results = latest.get(event.outage);
    if (results?.[0]?.attempt === event.attempt) results?.push(event);
    else {
      if (results !== undefined) yield results;
      latest.set(event.outage, [event]);
    }
  }
}

export function* findDispensable(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  yield* findOutdatedRuns(events);
  yield* findRoutineSeries(events);
  yield* findOutdatedAttempts(events);
}
