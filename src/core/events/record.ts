/**
 * The record: the newest events, sorted by `order`. Merging is a union, so nodes that have received the same events have the
 * same record, whatever their sequence was. Of two events with one id, the earlier one stays.
 * A full record first drops good runs of jobs, the routine of agents and outdated attempts of `self-heal`, and then its oldest events.
 */

import { memoize } from '../base/memoize.ts';
import { compareText } from '../base/text.ts';
import type { ClusterEvent } from './event.ts';
import { findDispensable } from './routine.ts';

export const MAX_EVENTS = 10_000;
/** Characters of JSON. */
export const MAX_RECORD_SIZE = 4 * 1024 * 1024;

export interface EventRecord {
  readonly events: readonly ClusterEvent[];
  readonly size: number;
  /** Events up to this order were dropped for the limits. */
  readonly droppedUpTo: number;
}

export const EMPTY_RECORD: EventRecord = { events: [], size: 0, droppedUpTo: -1 };

const measureOnce = memoize((event: ClusterEvent) => ({ size: JSON.stringify(event).length + 1 }));
export const measureEvent = (event: ClusterEvent): number => measureOnce(event).size;

export const compareEvents = (left: ClusterEvent, right: ClusterEvent): number =>
  left.order - right.order ||
  compareText(left.author, right.author) ||
  compareText(left.id, right.id) ||
  left.time - right.time;

interface Merge {
  readonly record: EventRecord;
  /** Also the events that have replaced a later event with their id. */
  readonly added: readonly ClusterEvent[];
  readonly replacedIds: ReadonlySet<string>;
}

export function mergeEvents(record: EventRecord, events: readonly ClusterEvent[]): Merge {
  const candidates = new Map<string, ClusterEvent>();
  for (const event of events.toSorted(compareEvents))
    if (event.order > record.droppedUpTo && !candidates.has(event.id)) candidates.set(event.id, event);
  const replacedIds = new Set<string>();
  let { size, droppedUpTo } = record;
  const kept = record.events.filter(event => {
    const rival = candidates.get(event.id);
    if (rival === undefined) return true;
    if (compareEvents(event, rival) <= 0) return candidates.delete(event.id);
    replacedIds.add(event.id);
    size -= measureEvent(event);
    return false;
  });
  const added = [...candidates.values()];
  const [first] = added;
  if (first === undefined) return { record, added, replacedIds };
  const isAppended = compareEvents(kept.at(-1) ?? first, first) <= 0;
  let merged = isAppended ? kept.concat(added) : kept.concat(added).sort(compareEvents);
  for (const event of added) size += measureEvent(event);
  if (!isWithinLimits(merged.length, size)) [merged, size] = dropRoutine(merged, size);
  let dropped = 0;
  for (const event of merged) {
    if (isWithinLimits(merged.length - dropped, size) && event.order > droppedUpTo) break;
    size -= measureEvent(event);
    droppedUpTo = event.order;
    dropped += 1;
  }
  return {
    record: { events: dropped === 0 ? merged : merged.slice(dropped), size, droppedUpTo },
    added,
    replacedIds,
  };
}

const isWithinLimits = (count: number, size: number): boolean =>
  count <= MAX_EVENTS && size <= MAX_RECORD_SIZE;

function dropRoutine(events: readonly ClusterEvent[], size: number): [events: ClusterEvent[], size: number] {
  const dropped = new Set<ClusterEvent>();
  let remainingSize = size;
  for (const series of findDispensable(events)) {
    if (isWithinLimits(events.length - dropped.size, remainingSize)) break;
    for (const event of series) {
      dropped.add(event);
      remainingSize -= measureEvent(event);
    }
  }
  return [events.filter(event => !dropped.has(event)), remainingSize];
}

/** 53 bits of a text, for ids and comparisons. Not for secrets. */
export function hashText(text: string): number {
  let [low, high] = [0x811c9dc5, 0x5bd1e995];
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    low = Math.imul(low ^ unit, 0x9e3779b1);
    low ^= low >>> 15;
    high = Math.imul(high ^ unit, 0x85ebca6b) + low;
    high ^= high >>> 13;
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

/** The order of the first event of a part of the record, and a checksum of the events up to the next part. */
export type Part = readonly [order: number, checksum: number];

const PART_LENGTH = 64;

function computeChecksum(events: readonly ClusterEvent[]): number {
  return hashText(events.map(({ id, order, author, time }) => `${id} ${order} ${author} ${time}`).join());
}

function splitAt(events: readonly ClusterEvent[], orders: readonly number[]): readonly ClusterEvent[][] {
  const parts = orders.map((): ClusterEvent[] => []);
  let index = -1;
  for (const event of events) {
    while ((orders[index + 1] ?? Number.POSITIVE_INFINITY) <= event.order) index += 1;
    parts[index]?.push(event);
  }
  return parts;
}

/** A few kilobytes from which a peer finds the events that this record may lack. */
export function summarizeRecord({ events, droppedUpTo }: EventRecord): readonly Part[] {
  const starts = events.filter((_, i) => i > 0 && i % PART_LENGTH === 0).map(({ order }) => order);
  const last = events.at(-1);
  const orders = [...new Set([droppedUpTo + 1, ...starts, ...(last === undefined ? [] : [last.order + 1])])];
  return splitAt(events, orders).map((part, i) => [orders[i] ?? 0, computeChecksum(part)]);
}

/** The events in those parts that differ from the summary of a peer. */
export function selectDifferingEvents(
  record: EventRecord,
  summary: readonly Part[],
): readonly ClusterEvent[] {
  const orders = summary.map(([order]) => order);
  return splitAt(record.events, orders).flatMap((part, i) =>
    computeChecksum(part) === summary[i]?.[1] ? [] : part,
  );
}
