/** The history of a period: from the record of events, and from the logs where the record has a gap. */
import { type Instant, instant } from '../../core/base/time.ts';
import { findCreationTime, type Gap, listGaps, type Period } from '../../core/events/coverage.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { listEvents } from './events.ts';
import { formatLocalTime } from './local-time.ts';
import type { LogLine } from './log-line.ts';
import { describeRecord } from './record.ts';
import { type Chronicle, describeLogs } from './story.ts';

export interface JoinedChronicle extends Chronicle {
  /** A note for each possible gap in the chronicle. Only without a note does an empty chronicle mean that nothing has happened. */
  readonly notes: readonly string[];
}

/**
 * `readLogs` is called only if the record has a gap in the period. It returns the lines sorted by time.
 * Only the node can report `lacksQuorum`: its record also has the events of other partitions, and one of these can be the last.
 */
export async function createChronicle(
  events: readonly ClusterEvent[],
  period: Period,
  readLogs: (period: Period) => Promise<readonly LogLine[]>,
  { lacksQuorum = false }: { readonly lacksQuorum?: boolean } = {},
): Promise<JoinedChronicle> {
  const gaps = listGaps(events, period, instant(Date.now()));
  const lastGap = gaps.at(-1);
  // The lines after the period show whether those in it are of an earlier cluster.
  const lines =
    lastGap === undefined ? [] : dropEarlierClusters(await readLogs({ from: period.from, to: lastGap.to }));
  const parts = gaps.map(gap => {
    const inside = lines.filter(
      ({ time }) => time > gap.from && time < gap.to && time <= (period.to ?? time),
    );
    return {
      ...describeGap(inside, events.length > 0 ? gap.to : undefined),
      note: formatGapNote(gap, inside),
    };
  });
  const recorded = describeRecord(events, period);
  return {
    lines: insertByTime(
      recorded.lines,
      parts.flatMap(({ lines }) => lines),
      ({ time }) => time,
    ),
    incidents: insertByTime(
      recorded.incidents,
      parts.flatMap(({ incidents }) => incidents),
      ({ begin }) => begin,
    ),
    notes: [
      ...parts.map(({ note }) => note),
      ...listCreationNotes(events, period),
      ...(lacksQuorum ? listQuorumNotes(events, period) : []),
    ],
  };
}

/** Keeps the sequence of the record, which does not depend on the clocks. */
function insertByTime<Item>(
  recorded: readonly Item[],
  logged: readonly Item[],
  getTime: (item: Item) => Instant,
): readonly Item[] {
  let next = 0;
  const items = recorded.flatMap(item => {
    const begin = next;
    while (next < logged.length && getTime(logged[next] as Item) < getTime(item)) next += 1;
    return [...logged.slice(begin, next), item];
  });
  return [...items, ...logged.slice(next)];
}

/** The first line of Pacemaker without a CIB, and that of `host/event-store.ts`. */
const NEW_CLUSTER =
  /^Continuing with an empty configuration|^this node has no CIB, so its history begins again/;

/** The log of a node continues when its cluster is destroyed. */
function dropEarlierClusters(lines: readonly LogLine[]): readonly LogLine[] {
  const begins = new Map(
    lines.filter(({ message }) => NEW_CLUSTER.test(message)).map(({ node, time }) => [node, time]),
  );
  return lines.filter(({ node, time }) => time >= (begins.get(node) ?? time));
}

/** A daemon logs a failure shortly before the DC records it. */
const RECORDING_DELAY_MS = 5000;

/** Omits the begin of an incident that the record has from `recordBegin` on. */
function describeGap(lines: readonly LogLine[], recordBegin = Number.POSITIVE_INFINITY): Chronicle {
  const events = listEvents(lines);
  const lastEnd = events.findLastIndex(event => event.kind === 'transition-end' && event.isComplete);
  return describeLogs(
    events.filter(
      ({ kind, time }, i) => i <= lastEnd || kind === 'input' || time < recordBegin - RECORDING_DELAY_MS,
    ),
  );
}

const formatTime = (time: Instant): string => formatLocalTime(time).slice(4, 19);

function formatGapNote({ from, to }: Gap, [first]: readonly LogLine[]): string {
  const when = from === 0 ? `before ${formatTime(to)}` : `from ${formatTime(from)} to ${formatTime(to)}`;
  return first === undefined
    ? `the record has no events ${when}, and the logs have no lines of that part of the period`
    : `the record has no events ${when}; those are from the logs, whose first line in the period is of ${formatTime(first.time)}`;
}

function listCreationNotes(events: readonly ClusterEvent[], { to }: Period): readonly string[] {
  const creation = findCreationTime(events);
  return creation !== undefined && to !== undefined && to < creation
    ? [`the cluster was created later, on ${formatTime(creation)}`]
    : [];
}

/** The record is complete up to the last time at which a partition with quorum has settled. */
function listQuorumNotes(events: readonly ClusterEvent[], { to }: Period): readonly string[] {
  const settled = events.findLast(event => event.kind === 'settled' && event.hasQuorum);
  return settled !== undefined && to !== undefined && to <= settled.time
    ? []
    : ['this node has no quorum, so its record can lack the events of other nodes'];
}
