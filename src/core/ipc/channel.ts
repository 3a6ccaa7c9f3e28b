/**
 * A channel: the connection of a program to one of Pacemaker's services, as a client of `pacemakerd`. Invariants:
 *
 * 1. A message whose sender waits gets exactly one response, unless the channel ends. Any other message gets none.
 * 2. Every client request is valid, whatever the message contains.
 * 3. Messages for the CIB take effect in their order: each waits for the result of the one before.
 * 4. `connect` precedes the first request.
 */

import { unreachable } from '../base/assert.ts';
import { TEXT } from '../base/shape.ts';
import type { Turn as MachineTurn } from '../base/turn.ts';
import type { ClientReply, ClientRequest, Notification } from '../messages/client.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { translateAttributeMessage } from './attributes.ts';
import { CIB_NOTIFICATION, formatCibEvent, translateCibMessage } from './cib.ts';
import { translateControllerMessage } from './controller.ts';
import {
  type Answer,
  acknowledgement,
  type Context,
  type Exchange,
  type Resume,
  readText,
  unwrap,
} from './exchange.ts';
import { formatFencingEvents, translateFencerMessage } from './fencer.ts';
import { formatOwnEvent, OWN_SERVICE, translateOwnMessage } from './own-tools.ts';

const TRANSLATIONS = {
  cib_ro: (message, context) => translateCibMessage(message, context, 'read'),
  cib_rw: (message, context) => translateCibMessage(message, context, 'write'),
  attrd: translateAttributeMessage,
  crmd: translateControllerMessage,
  'stonith-ng': translateFencerMessage,
  [OWN_SERVICE]: translateOwnMessage,
} satisfies Readonly<Record<string, (message: XmlElement, context: Context) => Exchange>>;

export type Service = keyof typeof TRANSLATIONS;

export const isService = (name: string): name is Service => Object.hasOwn(TRANSLATIONS, name);

interface Message {
  readonly id: number;
  readonly wantsResponse: boolean;
  readonly body: XmlElement;
}

/** The part of a message that its response needs. `undefined` if no response is due. */
type DueResponse = number | undefined;

export interface State {
  readonly service: Service;
  /** The name of the program, from its first message. */
  readonly name: string | undefined;
  readonly lastRequest: number;
  readonly pending: ReadonlyMap<number, { readonly due: DueResponse; readonly resume: Resume }>;
  readonly waiting: readonly Message[];
  readonly subscriptions: readonly string[];
  /** The program has not read the CIB since the last notification, so it needs no further one. */
  readonly isNotified: boolean;
  readonly isClosed: boolean;
}

export type Event =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'reply'; readonly request: number; readonly reply: ClientReply }
  | { readonly kind: 'notification'; readonly notification: Notification }
  /** The program has disconnected. */
  | { readonly kind: 'closed' };

export type Effect =
  | { readonly kind: 'connect'; readonly name: string }
  | { readonly kind: 'request'; readonly request: number; readonly body: ClientRequest }
  | { readonly kind: 'response'; readonly id: number; readonly body: XmlElement }
  | Extract<Answer, { readonly kind: 'event' | 'problem' | 'close' }>;

export type Env = Context;

/** Messages without a result. A program with more is disconnected. */
export const MAX_OPEN_MESSAGES = 500;
const MAX_NAME_LENGTH = 64;

export const open = (service: Service): State => ({
  service,
  name: undefined,
  lastRequest: 0,
  pending: new Map(),
  waiting: [],
  subscriptions: [],
  isNotified: false,
  isClosed: false,
});

type Turn = MachineTurn<State, Effect, Env>;

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  if (state.isClosed) return [state, []];
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);
  while (turn.state.waiting.length > 0 && !mustWait(turn.state)) startNextMessage(turn);
  return [turn.state, turn.effects];
}

const mustWait = ({ service, pending }: State): boolean => service === 'cib_rw' && pending.size > 0;

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'message':
      receiveMessage(turn, event.message);
      return;
    case 'reply': {
      const pending = new Map(turn.state.pending);
      const entry = pending.get(event.request);
      pending.delete(event.request);
      turn.state = { ...turn.state, pending };
      if (entry !== undefined) continueExchange(turn, entry.resume(event.reply), entry.due);
      return;
    }
    case 'notification':
      for (const answer of translateNotification(turn, event.notification))
        sendAnswer(turn, answer, undefined);
      return;
    case 'closed':
      // A program need not wait for the results of its writes.
      while (turn.state.waiting.length > 0) startNextMessage(turn);
      turn.state = { ...turn.state, isClosed: true };
      return;
    default:
      unreachable(event);
  }
}

function receiveMessage(turn: Turn, message: Message): void {
  const { pending, waiting } = turn.state;
  if (pending.size + waiting.length >= MAX_OPEN_MESSAGES) {
    sendAnswer(
      turn,
      { kind: 'close', reason: `${MAX_OPEN_MESSAGES} messages have no result yet` },
      undefined,
    );
    return;
  }
  const name = turn.state.name ?? readProgramName(message.body);
  if (turn.state.name === undefined) turn.effects.push({ kind: 'connect', name });
  turn.state = { ...turn.state, name, waiting: [...waiting, message], isNotified: false };
}

function readProgramName(body: XmlElement): string {
  const name =
    attribute(body, 'cib_clientname') ??
    attribute(body, 'st_clientname') ??
    attribute(body, 'src') ??
    readText(unwrap(body, 'crm_xml'), 'client_name');
  const shortened = name?.slice(0, MAX_NAME_LENGTH);
  return shortened && TEXT.check(shortened) === undefined ? shortened : 'unknown';
}

function startNextMessage(turn: Turn): void {
  const [message, ...waiting] = turn.state.waiting;
  turn.state = { ...turn.state, waiting };
  if (message === undefined) return;
  const exchange = TRANSLATIONS[turn.state.service](message.body, turn.env);
  continueExchange(turn, exchange, message.wantsResponse ? message.id : undefined);
}

function continueExchange(turn: Turn, { answers, next }: Exchange, dueBefore: DueResponse): void {
  const due = answers.reduce((remaining, answer) => sendAnswer(turn, answer, remaining), dueBefore);
  if (turn.state.isClosed) return;
  if (next === undefined) {
    sendAnswer(turn, acknowledgement('pending'), due);
    return;
  }
  const request = turn.state.lastRequest + 1;
  const pending = new Map(turn.state.pending).set(request, { due, resume: next.resume });
  turn.state = { ...turn.state, lastRequest: request, pending };
  turn.effects.push({ kind: 'request', request, body: next.request });
}

/** Returns the response that is still due. */
function sendAnswer(turn: Turn, answer: Answer, due: DueResponse): DueResponse {
  if (answer.kind === 'response') {
    if (due !== undefined) turn.effects.push({ ...answer, id: due });
    return undefined;
  }
  if (answer.kind === 'subscription') {
    const others = turn.state.subscriptions.filter(name => name !== answer.name);
    turn.state = { ...turn.state, subscriptions: answer.isActive ? [...others, answer.name] : others };
    return due;
  }
  if (answer.kind === 'close') turn.state = { ...turn.state, isClosed: true, waiting: [] };
  turn.effects.push(answer);
  return due;
}

function translateNotification(turn: Turn, notification: Notification): readonly Answer[] {
  const { service, subscriptions, isNotified } = turn.state;
  if (service === OWN_SERVICE) return [formatOwnEvent(notification)];
  if (service === 'stonith-ng') return formatFencingEvents(notification.body, subscriptions);
  if (isNotified || !subscriptions.includes(CIB_NOTIFICATION)) return [];
  // `sbd` must get each change, also if its last query has failed.
  turn.state = { ...turn.state, isNotified: turn.env.remoteNode !== undefined };
  return [formatCibEvent(turn.env)];
}
