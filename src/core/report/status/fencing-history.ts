import { lookUp } from '../../base/table.ts';
import { type Instant, instant } from '../../base/time.ts';
import type { TimeZone } from '../../model/calendar.ts';
import { POWER_ON_CLIENT } from '../../model/fence-parameters.ts';
import { isSameNodeName } from '../../model/names.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import { formatDateTime } from './operation-text.ts';

export type FencingState = 'pending' | 'success' | 'failed';

export interface FencingEvent {
  readonly target: string;
  readonly action: string;
  readonly state: FencingState;
  readonly client: string;
  readonly origin: string;
  /** The node that executed the action, or tried it last. */
  readonly delegate?: string;
  readonly completed?: Instant;
  readonly reason?: string;
  /** The node that has executed the same action on the target with success, after this one has failed. */
  readonly laterSuccessBy?: string;
}

/** Reads the fencer's reply to a history request: pending events first, then the newest. */
export function readFencingHistory(reply: XmlElement | undefined): readonly FencingEvent[] {
  const events = reply === undefined ? [] : childrenNamed(reply, 'fence_event').map(readEvent);
  // The fencer lists the oldest first, and its times have only seconds.
  const ended = events
    .filter(({ state }) => state !== 'pending')
    .toReversed()
    .sort((left, right) => (right.completed ?? 0) - (left.completed ?? 0))
    .map((event, i, sorted) => {
      const laterSuccessBy = event.state === 'failed' ? findSuccess(event, sorted.slice(0, i)) : undefined;
      return laterSuccessBy === undefined ? event : { ...event, laterSuccessBy };
    });
  return [...events.filter(({ state }) => state === 'pending'), ...ended];
}

/** Prefers the node that has failed before. */
function findSuccess(failure: FencingEvent, events: readonly FencingEvent[]): string | undefined {
  const delegates = events
    .filter(({ state, action }) => state === 'success' && action === failure.action)
    .filter(({ target }) => isSameNodeName(target, failure.target))
    .map(({ delegate = 'some node' }) => delegate);
  return delegates.find(delegate => delegate === failure.delegate) ?? delegates[0];
}

function readEvent(event: XmlElement): FencingEvent {
  const text = (name: string) => attribute(event, name) ?? '';
  const status = text('status');
  const completed = Number(text('completed'));
  const delegate = attribute(event, 'delegate');
  const reason = attribute(event, 'exit-reason');
  return {
    target: text('target'),
    action: text('action'),
    state: status === 'success' || status === 'failed' ? status : 'pending',
    client: text('client'),
    origin: text('origin'),
    ...(delegate === undefined ? {} : { delegate }),
    ...(completed > 0 ? { completed: instant(completed * 1000) } : {}),
    ...(reason === undefined || reason === '' ? {} : { reason }),
  };
}

/** Keeps only the newest success of each action on a target, and its newest failure for each executing node. */
export function reduceFencingHistory(events: readonly FencingEvent[]): readonly FencingEvent[] {
  const knownKeys = new Set<string>();
  return events.filter(({ target, action, state, delegate }) => {
    const key = JSON.stringify([target.toLowerCase(), action, state, state === 'failed' && delegate]);
    const isNew = state === 'pending' || !knownKeys.has(key);
    knownKeys.add(key);
    return isNew;
  });
}

interface FencingTextOptions {
  /** The history was not reduced, so that each line is about a single event. */
  readonly isComplete: boolean;
  readonly timeZone: TimeZone;
}

/** One list of all events, or separate lists of failed and pending ones. */
export function fencingOutline(
  events: readonly FencingEvent[],
  states: ReadonlySet<FencingState>,
  options: FencingTextOptions,
): readonly Outline[] {
  const shownEvents = events.filter(({ state }) => states.has(state));
  if (shownEvents.length === 0) return [];
  const lines = (events: readonly FencingEvent[]) => events.map(event => formatFencingEvent(event, options));
  if (states.has('success')) return [section('Fencing History', lines(shownEvents))];
  const list = (heading: string, state: FencingState) => {
    const matching = shownEvents.filter(event => event.state === state);
    return matching.length === 0 ? [] : [section(heading, lines(matching))];
  };
  return [...list('Failed Fencing Actions', 'failed'), ...list('Pending Fencing Actions', 'pending')];
}

const ACTION_NAMES: Readonly<Record<string, string>> = { on: 'unfencing', off: 'turning off' };
const STATE_NAMES = { pending: 'pending', success: 'successful', failed: 'failed' } as const;

/** The `on` at the end of a reboot gives the host its power back, and not its access to a disk. */
const nameAction = ({ action, client }: FencingEvent): string =>
  client === POWER_ON_CLIENT ? 'turning on' : (lookUp(ACTION_NAMES, action) ?? action);

export function formatFencingEvent(
  event: FencingEvent,
  { isComplete, timeZone }: FencingTextOptions,
): string {
  const { target, state, client, origin, delegate, completed, reason, laterSuccessBy } = event;
  const when = isComplete ? 'completed' : `last-${STATE_NAMES[state]}`;
  const parts = [
    ...(delegate === undefined ? [] : [`delegate=${delegate}`]),
    `client=${client}`,
    `origin=${origin}`,
    ...(completed === undefined ? [] : [`${when}='${formatDateTime(completed, timeZone)}'`]),
  ];
  const reasonText = reason === undefined ? '' : ` (${reason})`;
  const note = laterSuccessBy === undefined ? '' : ` (a later attempt from ${laterSuccessBy} succeeded)`;
  return `${nameAction(event)} of ${target} ${STATE_NAMES[state]}${reasonText}: ${parts.join(', ')}${note}`;
}

/** The `fence_history` element. */
export function fencingElement(events: readonly FencingEvent[], timeZone: TimeZone): XmlElement {
  return element(
    'fence_history',
    { status: 0 },
    events.map(({ target, action, state, client, origin, delegate, completed, reason }) =>
      element('fence_event', {
        action,
        target,
        client,
        origin,
        status: state,
        'exit-reason': reason,
        delegate,
        completed: completed === undefined ? undefined : formatDateTime(completed, timeZone),
      }),
    ),
  );
}
