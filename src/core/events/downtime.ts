/** The downtime of one service in the whole record. A service is down while any of its primitives is away, keeps dying or fails its check. */

import { memoize } from '../base/memoize.ts';
import { type Instant, instant } from '../base/time.ts';
import { combinePrecisions, listAllAbsences, type Precision } from './absences.ts';
import { listGaps } from './coverage.ts';
import type { ClusterEvent } from './event.ts';
import { listFailedChecks, NO_END, type Outage, type Routing } from './failed-checks.ts';
import { listRecordedIncidents } from './incidents.ts';
import { sumDowntimes } from './trouble.ts';

/** Times are in ISO 8601. */
export interface ServiceDowntime {
  /** The record has no facts about the service before this time. */
  readonly since: string;
  /** The interruptions that have ended, and their sum. */
  readonly interruptions: number;
  readonly durationMs: number;
  readonly precision: Precision;
  /** Further interruptions whose begin the record lacks, as after a power cut of all nodes. */
  readonly unmeasured: number;
  /** The begin of an interruption that has not ended. */
  readonly downSince: string | null;
}

interface Interruption {
  readonly from: number;
  to: number;
  readonly precisions: (Precision | undefined)[];
}

const NO_ROUTING: Routing = { cloned: [], addresses: [] };

/** The record begins again after a time under Pacemaker. A service that was deleted and added again is a new one. */
function findBegin(events: readonly ClusterEvent[], parts: readonly string[], now: Instant): number {
  const lastGap = listGaps(events, { from: instant(0) }, now).at(-1);
  const deletion = events.findLast(
    event => event.kind === 'settled' && event.closed?.some(name => parts.includes(name)),
  );
  return Math.max(events[0]?.time ?? now, lastGap?.to ?? 0, deletion?.time ?? 0);
}

/** Each as the history counts it. A loop has not ended while its primitive is away again. */
const listCrashLoops = memoize(
  (events: readonly ClusterEvent[]): readonly (Outage & { readonly resource: string })[] =>
    listRecordedIncidents(events).flatMap(incident =>
      sumDowntimes(incident).flatMap(({ resource, loop, precision }) => {
        if (loop === undefined) return [];
        const isAway = incident.absences.some(
          absence => absence.resource === resource && absence.to === undefined,
        );
        return { resource, precision, from: loop.from, to: isAway ? NO_END : loop.to };
      }),
    ),
);

function mergeOutages(outages: readonly Outage[]): readonly Interruption[] {
  const interruptions: Interruption[] = [];
  for (const { from, to, precision } of outages.toSorted((left, right) => left.from - right.from)) {
    const last = interruptions.at(-1);
    if (last === undefined || from > last.to) {
      interruptions.push({ from, to, precisions: [precision] });
    } else {
      last.to = Math.max(last.to, to);
      last.precisions.push(precision);
    }
  }
  return interruptions;
}

/** `parts` are the ids of the primitives. */
export function measureDowntime(
  events: readonly ClusterEvent[],
  parts: readonly string[],
  now: Instant,
  routing: Routing = NO_ROUTING,
): ServiceDowntime {
  const begin = findBegin(events, parts, now);
  const loops = listCrashLoops(events).filter(
    ({ resource, from }) => parts.includes(resource) && from >= begin,
  );
  const absences = listAllAbsences(events)
    .filter(
      ({ resource, cause, isMigration }) => parts.includes(resource) && cause.time >= begin && !isMigration,
    )
    .map(({ to = NO_END, precision, ...absence }) => ({ ...absence, to, precision }))
    .filter(
      ({ resource, to }) =>
        !loops.some(loop => loop.resource === resource && loop.from <= to && to <= loop.to),
    );
  const failedChecks = listFailedChecks(events, parts, routing).filter(({ from }) => from >= begin);

  const measured = mergeOutages([
    ...absences.filter(({ hasUnknownBegin }) => !hasUnknownBegin),
    ...loops,
    ...failedChecks,
  ]);
  const ended = measured.filter(({ to }) => to !== NO_END);
  const open = measured.find(({ to }) => to === NO_END);

  // Each primitive reports the same power cut.
  const unmeasured = absences.filter(({ hasUnknownBegin }) => hasUnknownBegin);
  const unmeasuredByPart = Map.groupBy(unmeasured, ({ resource }) => resource);

  return {
    since: new Date(begin).toISOString(),
    interruptions: ended.length,
    durationMs: ended.reduce((sum, { from, to }) => sum + to - from, 0),
    precision: combinePrecisions(ended.flatMap(({ precisions }) => precisions)) ?? 'exact',
    unmeasured: Math.max(0, ...[...unmeasuredByPart.values()].map(({ length }) => length)),
    downSince: open === undefined ? null : new Date(open.from).toISOString(),
  };
}
