import type { ClusterEvent, EventOfKind } from './event.ts';

export interface Weakness {
  /** Its kind and its place, from `formatWeaknessId`. A release may change the sentence. */
  readonly id: string;
  readonly text: string;
  readonly subjects: readonly string[];
}

export const formatWeaknessId = (
  kind:
    | 'replica'
    | 'vote'
    | 'carrier'
    | 'procedure'
    | 'quorum'
    | 'roll'
    | 'commits'
    | 'unwatched'
    | 'held'
    | 'serving',
  ...place: readonly string[]
): string => [kind, ...place].join(' ');

/** An event of 0.4.0 has no id. Its subjects show the kind, and the sentence of a procedure has the command in quotes. */
export function identifyWeakness({ weakness, text, subjects }: EventOfKind<'weakness'>): string {
  if (weakness !== undefined) return weakness;
  if (subjects.length === 0) return formatWeaknessId('procedure', /^"(.*)"/.exec(text)?.[1] ?? text);
  return formatWeaknessId(subjects.length === 1 ? 'vote' : 'replica', ...subjects);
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
    const id = identifyWeakness(event);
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
