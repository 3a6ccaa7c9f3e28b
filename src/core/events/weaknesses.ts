/** A *weakness* is a problem of the health that has lasted long enough for an alert. The record has its begin and its end. */

import type { Instant } from '../base/time.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import type { RequestedState } from './reminders.ts';

export interface Weakness {
  /** Its kind and its place, as words. A release may change the sentence. */
  readonly id: string;
  readonly text: string;
  readonly subjects: readonly string[];
  /** Only for a failed `check-url`, whose id and subjects have no node: where it fails. */
  readonly nodes?: readonly string[];
  /** The remedy as sentences, or empty. */
  readonly advice: string;
}

/** The id for a partition that waits for the quorum. */
export const QUORUM_WAIT = 'quorum';

/** The id for a primitive whose `check-url` fails. */
export const identifyNotServing = (primitive: string): string => `serving ${primitive}`;

/** The facts of the record that the health needs. */
export interface AssessmentRequest {
  /** The weaknesses that have begun and not ended. */
  readonly open: readonly Pick<Weakness, 'id' | 'subjects'>[];
  readonly lostNodes: readonly string[];
  /** The nodes whose return an incident waits for. */
  readonly awaitedNodes: readonly string[];
  /** The nodes whose last fencing has failed. */
  readonly unfencedNodes: readonly string[];
  /** The nodes that could not be switched on after their last fencing. */
  readonly unpoweredNodes: readonly string[];
}

/** A problem that a fault has left, with its advice. It has no alert of its own, so the alerts of that fault name it. */
export interface Remedy {
  /** Primitives, or else nodes. */
  readonly subjects: readonly string[];
  readonly text: string;
}

/** The answer of `health/assessment.ts`. An open weakness in neither list is unknown. */
export interface Assessment {
  readonly present: readonly (Weakness & { readonly delayMs: number })[];
  readonly absent: readonly {
    readonly id: string;
    readonly delayMs: number;
    readonly isIntermittent: boolean;
  }[];
  readonly remedies: readonly Remedy[];
  /** Absent if the assessment has failed. */
  readonly requestedStates?: readonly RequestedState[];
  /** By the clock of the host. Then the answer can differ for the same CIB. */
  readonly validUntil: Instant | undefined;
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
    const id = event.weakness;
    const period = last.get(id);
    if (period !== undefined && event.isOver) {
      period.end = event;
      last.delete(id);
    } else if (period === undefined && !event.isOver) {
      const begun = { begin: event };
      periods.push(begun);
      last.set(id, begun);
    }
  }
  return periods;
}

export const listOpenBegins = (events: readonly ClusterEvent[]): readonly EventOfKind<'weakness'>[] =>
  listWeaknessPeriods(events).flatMap(({ begin, end }) => (end ? [] : begin));

/** A pulled cable, for example, causes several problems, and their reports take a few seconds each. */
const MAX_SPREAD_MS = 10_000;

/** The begins and ends of the weaknesses, as one list for each incident. Weaknesses that begin together share an incident. */
export function groupWeaknesses(events: readonly ClusterEvent[]): readonly ClusterEvent[][] {
  const groups: WeaknessPeriod[][] = [];
  for (const period of listWeaknessPeriods(events)) {
    const first = groups.at(-1)?.[0];
    if (first !== undefined && beginsWith(period.begin, first)) groups.at(-1)?.push(period);
    else groups.push([period]);
  }

  return groups.map(periods =>
    periods
      .flatMap(({ begin, end = [] }) => [begin, end].flat())
      .sort((left, right) => left.order - right.order),
  );
}

/** The DC of another partition sends its own alert. */
const beginsWith = ({ author, time, order }: ClusterEvent, { begin, end }: WeaknessPeriod): boolean =>
  author === begin.author &&
  Math.abs(time - begin.time) <= MAX_SPREAD_MS &&
  (end === undefined || end.order > order);
