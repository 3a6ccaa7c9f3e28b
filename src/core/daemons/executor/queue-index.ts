/** Finds the queues that have work, so that a step of the executor does not visit those of all resources. */
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import type { Instant } from '../../base/time.ts';

export interface QueueIndex {
  /** Queues that have work in the same step are served in the order of their creation. */
  readonly ranks: ReadonlyMap<string, number>;
  readonly nextRank: number;
  /** The queues with a waiting action and no running one. */
  readonly ready: readonly string[];
  /** The timers of the queues, sorted by time. */
  readonly timers: readonly Timer[];
}

interface Timer {
  readonly name: string;
  readonly at: Instant;
}

export interface QueueWork {
  readonly isReady: boolean;
  /** The time at which the first recurring operation or delayed action of the queue is due. */
  readonly dueAt: Instant | undefined;
}

export const EMPTY_INDEX: QueueIndex = { ranks: new Map(), nextRank: 0, ready: [], timers: [] };

/** Returns the index after a change of one queue. `undefined` stands for a queue that does not exist. */
export function updateIndex(
  index: QueueIndex,
  name: string,
  { before, after }: Readonly<Record<'before' | 'after', QueueWork | undefined>>,
): QueueIndex {
  let { ranks, nextRank, ready, timers } = index;

  if (after === undefined) {
    ranks = withoutEntry(ranks, name);
  } else if (before === undefined) {
    ranks = withEntry(ranks, name, nextRank);
    nextRank += 1;
  }

  if (after?.isReady && !before?.isReady) ready = [...ready, name];
  if (before?.isReady && !after?.isReady) ready = ready.toSpliced(ready.indexOf(name), 1);

  // A queue has at most one timer, and the timers stay sorted.
  if (before?.dueAt !== after?.dueAt) {
    if (before?.dueAt !== undefined) {
      const position = timers.findIndex(timer => timer.name === name);
      timers = timers.toSpliced(position, 1);
    }
    if (after?.dueAt !== undefined)
      timers = timers.toSpliced(countDue(timers, after.dueAt), 0, { name, at: after.dueAt });
  }

  return { ranks, nextRank, ready, timers };
}

/** Counts the timers up to a time, by a binary search. */
function countDue(timers: readonly Timer[], time: Instant): number {
  let [low, high] = [0, timers.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((timers[middle] as Timer).at <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}

const sortByRank = ({ ranks }: QueueIndex, names: readonly string[]): readonly string[] =>
  names.length < 2
    ? names
    : names.toSorted((left, right) => (ranks.get(left) ?? 0) - (ranks.get(right) ?? 0));

export const listReadyQueues = (index: QueueIndex): readonly string[] => sortByRank(index, index.ready);

export const listDueQueues = (index: QueueIndex, now: Instant): readonly string[] =>
  sortByRank(
    index,
    index.timers.slice(0, countDue(index.timers, now)).map(({ name }) => name),
  );

export const findFirstDueTime = ({ timers }: QueueIndex): Instant | undefined => timers[0]?.at;
