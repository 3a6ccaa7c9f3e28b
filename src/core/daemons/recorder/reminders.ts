/** The DC sends one reminder for a standby or a maintenance that has lasted for a day. It opens no incident, so no `resolved` follows. */

import { listFirst } from '../../base/text.ts';
import { earliest, type Instant, instant } from '../../base/time.ts';
import { indexOpenStates, type RequestedState } from '../../events/reminders.ts';
import { formatSection } from '../../events/story.ts';
import { summarizeTexts } from '../../events/subject.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import { createAlerts } from '../alerts.ts';
import { hostNow, toDeadline } from '../host-clock.ts';
import { listKnownEvents, reportFact, type Turn } from './state.ts';

const REMINDER_DELAY_MS = 24 * 3_600_000;
/** The states of one piece of work begin minutes apart. So one that is due within this time shares the reminder of another. */
const SHARED_REMINDER_MS = 3_600_000;
const MAX_NAMED_STATES = 20;

type DatedState = RequestedState & { readonly since: Instant };

/** Records the begins and ends of the states of an assessment, and sends a reminder that is due. Returns when the next one is due. */
export function remindOfStates(turn: Turn, present: readonly RequestedState[]): Instant | undefined {
  // Without a recipient, the events would only fill the record. Without quorum, the DC of the other partition sends the reminder.
  if (turn.state.incidents === undefined || turn.state.membership?.quorate !== true) return undefined;
  recordChanges(turn, present);

  const open = indexOpenStates(listKnownEvents(turn));
  const waiting = present.flatMap((state): readonly DatedState[] => {
    const recorded = open.get(state.id);
    return recorded?.isReminded === false ? [{ ...state, since: recorded.since }] : [];
  });

  // A begin far in the future is from a clock that was wrong, and must not hold the reminder back.
  const measureAge = ({ since }: DatedState): number => Math.abs(hostNow(turn.env) - since);
  const isDue = waiting.some(state => measureAge(state) >= REMINDER_DELAY_MS);
  const { due = [], later = [] } = Object.groupBy(waiting, state =>
    isDue && measureAge(state) >= REMINDER_DELAY_MS - SHARED_REMINDER_MS ? 'due' : 'later',
  );
  if (isDue) sendReminder(turn, due);

  return toDeadline(turn.env, earliest(...later.map(({ since }) => instant(since + REMINDER_DELAY_MS))));
}

function recordChanges(turn: Turn, present: readonly RequestedState[]): void {
  const open = indexOpenStates(listKnownEvents(turn));
  const ids = new Set(present.map(({ id }) => id));
  for (const state of ids)
    if (!open.has(state)) reportFact(turn, { kind: 'requested-state', state, step: 'begun' });
  for (const state of open.keys())
    if (!ids.has(state)) reportFact(turn, { kind: 'requested-state', state, step: 'ended' });
}

function sendReminder(turn: Turn, states: readonly DatedState[]): void {
  for (const { id } of states) reportFact(turn, { kind: 'requested-state', state: id, step: 'reminded' });

  const { env } = turn;
  const facts = states.map(
    ({ text, since }) => `${text}, since ${formatTimestamp(since, env.host.zoneOffset)}`,
  );
  const steps = states.map(({ command }) => `If the work is done, run "${command}".`);
  const story = [
    'A requested state has lasted for a day. No further reminder follows.\n',
    ...formatSection('what', listFirst(facts, MAX_NAMED_STATES)),
    ...formatSection('next', listFirst(steps, MAX_NAMED_STATES)),
  ].join('');

  // No incident has this id, so a receiver cannot take the reminder for news about one.
  const id = turn.observed.at(-1)?.id ?? '';
  const summary = summarizeTexts(states.map(({ text }) => text));
  const alert = { kind: 'incident', node: env.node.name, id, state: 'reminder', summary, story } as const;
  turn.effects.push(...createAlerts(turn.state.cib, alert, env));
}
