/** The periods about which the record of events says nothing. */
import { type Instant, instant } from '../base/time.ts';
import type { ClusterEvent } from './event.ts';

export interface Period {
  readonly from: Instant;
  readonly to?: Instant;
}

export interface Gap {
  /** 0 for the time before the record. */
  readonly from: Instant;
  readonly to: Instant;
}

/**
 * Each DC writes its version into the property `dc-version`. Returns the value that the event has replaced: `''` for the
 * first DC of a cluster, and `undefined` for any other event.
 */
function findPreviousDcVersion(event: ClusterEvent): string | undefined {
  if (event.kind !== 'configuration' || event.isByCluster !== true) return undefined;
  const readVersion = (text: string): string => /\bdc-version=("[^"]*"|\S+)/.exec(text)?.[1] ?? '';
  const change = event.differences.find(({ before, after }) => readVersion(before) !== readVersion(after));
  return change && readVersion(change.before);
}

/** The events of a cluster's start that can come before its DC writes the version. */
const isPrelude = (event: ClusterEvent): boolean =>
  /^(?:quorum|joined|clock)$/.test(event.kind) ||
  (event.kind === 'configuration' && event.isByCluster === true);

/** `undefined` unless the record reaches back to the first start of the cluster. */
export function findCreationTime(events: readonly ClusterEvent[]): Instant | undefined {
  const first = events.find(event => event.kind === 'decision' || findPreviousDcVersion(event) !== undefined);
  return first !== undefined && findPreviousDcVersion(first) === '' ? events[0]?.time : undefined;
}

/**
 * The gaps that overlap a period: the time before the first event, unless the cluster was created then, and each time in
 * which the cluster ran Pacemaker.
 */
export function listGaps(events: readonly ClusterEvent[], period: Period, now: Instant): readonly Gap[] {
  const gaps: Gap[] =
    findCreationTime(events) === undefined ? [{ from: instant(0), to: events[0]?.time ?? now }] : [];
  let lastTime: Instant | undefined;
  for (const event of events) {
    const version = findPreviousDcVersion(event);
    if (version && !version.includes('pacemaker-ts') && lastTime !== undefined)
      gaps.push({ from: lastTime, to: event.time });
    if (!isPrelude(event)) lastTime = event.time;
  }
  return gaps.filter(({ from, to }) => to > period.from && from <= (period.to ?? now));
}
