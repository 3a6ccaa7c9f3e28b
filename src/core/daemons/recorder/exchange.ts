/**
 * Brings the events to all peers, to the disk and to the log.
 *
 * All peers observe most facts at the same place in the total order. The DC sends its events first, many in one message. A
 * peer drops its own event when that one arrives, and sends it only if that takes too long: so the times are usually those
 * of one clock, and no event is lost with the DC. Until then, its events wait in the *outbox*.
 *
 * Peers that meet send a summary of their record.
 * Each then puts the events that the sender may lack into its *backlog*, and sends them as *late* events.
 */

import { memoize } from '../../base/memoize.ts';
import { addDuration, earliest, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { findEndedAbsences } from '../../events/absences.ts';
import type { ClusterEvent } from '../../events/event.ts';
import {
  compareEvents,
  type EventRecord,
  measureEvent,
  mergeEvents,
  selectDifferingEvents,
  summarizeRecord,
} from '../../events/record.ts';
import { describeEvent, isProblem } from '../../events/sentences.ts';
import type { RecorderMessage } from '../../messages/recorder.ts';
import { element } from '../../xml/element.ts';
import type { LogLevel } from '../contract.ts';
import { followDecisions } from './decisions.ts';
import { followReturns } from './nodes.ts';
import { repeatEnd } from './settling.ts';
import type { Queue, State, Turn } from './state.ts';

const BATCH_DELAY_MS = 500;
const DELAY_PER_RANK_MS = 1000;
/** Characters in one message. A long backlog leaves the network to other messages in between. */
const MAX_MESSAGE_SIZE = 64 * 1024;
const BACKLOG_PAUSE_MS = 50;
/** The limit of an order that a peer's event can impose: far beyond any clock, and far below the end of exact numbers. */
const MAX_ORDER = 2 ** 52;

const findDueTime = (queue: Queue | undefined, rank: number): Instant | undefined =>
  queue && addDuration(queue.since, milliseconds(BATCH_DELAY_MS + rank * DELAY_PER_RANK_MS));

export const findExchangeDeadline = ({ outbox, backlog, rank }: State): Instant | undefined =>
  earliest(findDueTime(outbox, rank), findDueTime(backlog, rank));

function multicast(turn: Turn, body: RecorderMessage): void {
  const peers = turn.state.membership?.peers ?? [];
  if (peers.length > 1) turn.effects.push({ kind: 'multicast', message: { to: 'recorder', body } });
}

export const sendSummary = (turn: Turn): void =>
  multicast(turn, { kind: 'summary', parts: summarizeRecord(turn.state.record) });

export function handleMessage(turn: Turn, from: string, message: RecorderMessage): void {
  if (from === turn.env.node.name) return;
  if (message.kind === 'events') {
    receiveEvents(turn, message);
    return;
  }

  const { record, backlog } = turn.state;
  const differing = selectDifferingEvents(record, message.parts);
  if (differing.length === 0) return;

  const events = [...new Set([...(backlog?.events ?? []), ...differing])];
  updateState(turn, { backlog: { events, since: backlog?.since ?? turn.env.now } });
}

/** Adds the events of a peer to the record, and drops this node's own versions of them from its queues. */
function receiveEvents(turn: Turn, { events, isLate }: Extract<RecorderMessage, { kind: 'events' }>): void {
  const { outbox, backlog, record } = turn.state;
  const received = new Map(events.map(event => [event.id, event]));
  const observedIds = new Set(outbox?.events.map(({ id }) => id));
  const { added, replacedIds } = addToRecord(turn, events);

  // Of two versions of one event, all records keep the first. So the backlog keeps a version that precedes the received one.
  const isStillNeeded = (event: ClusterEvent): boolean => {
    const rival = received.get(event.id);
    return rival === undefined || compareEvents(event, rival) < 0;
  };
  updateState(turn, {
    outbox: filterQueue(outbox, ({ id }) => !received.has(id), turn.env.now),
    backlog: filterQueue(backlog, isStillNeeded, turn.env.now),
  });

  // Late events are past, so they are neither logged nor followed. But they can begin an incident, which stays open without a new event `settled`.
  if (isLate) {
    if (added.length > 0) repeatEnd(turn);
    return;
  }

  // This node has already logged the facts that it has observed itself, and those of which its record had another version (`replacedIds`).
  // Each node logs its own quorum.
  const news = added.filter(
    ({ id, kind }) => !observedIds.has(id) && !replacedIds.has(id) && kind !== 'quorum',
  );
  logEvents(turn, record.events, { waiting: [], newest: news });
  followDecisions(turn, news);
  followReturns(turn, news);
}

/** If a peer has sent some events of the queue, the others will probably follow. So their wait begins again. */
function filterQueue(
  queue: Queue | undefined,
  isKept: (event: ClusterEvent) => boolean,
  now: Instant,
): Queue | undefined {
  const kept = queue?.events.filter(isKept) ?? [];
  if (kept.length === queue?.events.length) return queue;
  return kept.length === 0 ? undefined : { events: kept, since: now };
}

/** Merges events into the record, saves the new ones and notifies the subscribers. `isSaved`: they come from the disk. */
export function addToRecord(turn: Turn, events: readonly ClusterEvent[], { isSaved = false } = {}) {
  const merge = mergeEvents(turn.state.record, events);
  const { record, added } = merge;
  const [first] = added;
  if (first === undefined) return merge;

  const lastOrder = Math.min(added.at(-1)?.order ?? 0, MAX_ORDER);
  updateState(turn, { record, lastOrder: Math.max(turn.state.lastOrder, lastOrder) });
  if (isSaved) return merge;
  turn.effects.push(
    { kind: 'save-events', added, all: record.events },
    { kind: 'publish', topic: 'events', body: element('events', { from: first.order }) },
  );
  return merge;
}

/** Ends each step: logs the new events, and sends those that are due. */
export function exchangeEvents(turn: Turn): void {
  if (turn.observed.length > 0) queueObserved(turn);

  const { outbox, backlog, rank } = turn.state;
  const isDue = (queue: Queue): boolean => (findDueTime(queue, rank) ?? 0) <= turn.env.now;
  if (outbox !== undefined && (turn.isUrgent || isDue(outbox))) sendOutbox(turn, outbox);
  if (backlog !== undefined && isDue(backlog)) sendPartOfBacklog(turn, backlog);
}

function sendOutbox(turn: Turn, outbox: Queue): void {
  updateState(turn, { outbox: undefined });
  addToRecord(turn, outbox.events);
  for (const events of splitIntoMessages(outbox.events))
    multicast(turn, { kind: 'events', events, isLate: false });
}

function sendPartOfBacklog(turn: Turn, backlog: Queue): void {
  const [events = []] = splitIntoMessages(backlog.events);
  multicast(turn, { kind: 'events', events, isLate: true });

  // The rest is dated back, so that it is due after a short pause, and not after the whole delay of this rank.
  const delayMs = BATCH_DELAY_MS + turn.state.rank * DELAY_PER_RANK_MS;
  const since = addDuration(turn.env.now, milliseconds(BACKLOG_PAUSE_MS - delayMs));
  const rest = backlog.events.slice(events.length);
  updateState(turn, { backlog: rest.length === 0 ? undefined : { events: rest, since } });
}

const listIds = memoize(({ events }: EventRecord) => new Set(events.map(({ id }) => id)));

/** Logs the events of this step, and adds them to the outbox. */
function queueObserved(turn: Turn): void {
  const { record, outbox } = turn.state;

  // A fact can be observed again: a node that joins writes its results a second time.
  const fresh = new Map(turn.observed.map(event => [event.id, event]));
  const waiting = outbox?.events ?? [];
  for (const { id } of waiting) fresh.delete(id);
  const events = [...fresh.values()].filter(({ id }) => !listIds(record).has(id));
  const lastOrder = events.at(-1)?.order;
  if (lastOrder === undefined) return;

  logEvents(turn, record.events, { waiting, newest: events });
  updateState(turn, {
    lastOrder,
    outbox: { events: [...waiting, ...events], since: outbox?.since ?? turn.env.now },
  });
}

function* splitIntoMessages(events: readonly ClusterEvent[]): Generator<readonly ClusterEvent[]> {
  let [start, size] = [0, 0];
  for (const [i, event] of events.entries()) {
    size += measureEvent(event);
    if (size < MAX_MESSAGE_SIZE && i + 1 < events.length) continue;
    yield events.slice(start, i + 1);
    [start, size] = [i + 1, 0];
  }
}

function logEvents(
  turn: Turn,
  recorded: readonly ClusterEvent[],
  events: Parameters<typeof findEndedAbsences>[1],
): void {
  const absences = findEndedAbsences(recorded, events);
  for (const event of events.newest)
    for (const text of describeEvent(event, absences.get(event)))
      turn.effects.push({ kind: 'log', level: selectLevel(event), text });
}

function selectLevel(event: ClusterEvent): LogLevel {
  if (event.kind === 'fencing' && isProblem(event)) return 'err';
  if (event.kind === 'configuration' && event.isByCluster) return 'info';
  if (event.kind === 'job' && !isProblem(event)) return 'info';
  if (event.kind === 'settled' || event.kind === 'clock') return 'info';
  return isProblem(event) ? 'warning' : 'notice';
}
