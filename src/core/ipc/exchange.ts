/** The translation of one message of Pacemaker's IPC: the client requests that it needs, and the answers to its sender. */
import type { Instant } from '../base/time.ts';
import {
  type ClientReply,
  type ClientRequest,
  parseClientRequest,
  type Refusal,
} from '../messages/client.ts';
import type { NodeName } from '../model/names.ts';
import { attribute, COMMENT, child, element, type XmlElement } from '../xml/element.ts';

export interface Context {
  /** The remote node on which the sender runs. Absent for a program on this host. */
  readonly remoteNode: NodeName | undefined;
  /** Identifies the channel in messages. */
  readonly id: string;
  /** The time on the host's clock. */
  readonly now: Instant;
}

export type Answer =
  /** Dropped unless the sender waits for it. */
  | { readonly kind: 'response'; readonly body: XmlElement }
  | { readonly kind: 'event'; readonly body: XmlElement }
  /** Starts or ends the notifications with this name. */
  | { readonly kind: 'subscription'; readonly name: string; readonly isActive: boolean }
  /** The protocol has no way to report this failure, so it is only logged. */
  | { readonly kind: 'problem'; readonly text: string }
  /** Ends the channel: the only failure that the sender notices before its timeout. */
  | { readonly kind: 'close'; readonly reason: string };

export interface Exchange {
  readonly answers: readonly Answer[];
  /** Absent when the translation is complete. */
  readonly next?: { readonly request: ClientRequest; readonly resume: Resume };
}

export type Resume = (reply: ClientReply) => Exchange;
export type RefusedReply = Extract<ClientReply, { readonly ok: false }>;

export const finish = (...answers: readonly Answer[]): Exchange => ({ answers });

/** Sends the answers before the exchange continues. */
export const precede = (answers: readonly Answer[], exchange: Exchange): Exchange => ({
  ...exchange,
  answers: [...answers, ...exchange.answers],
});

type UncheckedValue<Value> = Value extends string ? string : Value extends number ? number : Value;

/** A request with values from a message. Each can be absent or invalid. */
export type Unchecked<Request> = {
  readonly [Key in keyof Request]: Key extends 'kind' | 'operation'
    ? Request[Key]
    : UncheckedValue<Request[Key]> | undefined;
};

/** The request is checked like that of any client: an invalid one is refused here. */
export function request(unchecked: Unchecked<ClientRequest>, resume: Resume): Exchange {
  const members = Object.entries(unchecked).filter(([, value]) => value !== undefined);
  const parsed = parseClientRequest(Object.fromEntries(members));
  return parsed.ok
    ? { answers: [], next: { request: parsed.request, resume } }
    : resume(refusal('invalid', parsed.message));
}

export const refusal = (reason: Refusal, message: string): RefusedReply => ({
  ok: false,
  refusal: reason,
  message,
});

/** Linux's numbers, and above 200 Pacemaker's own. Messages contain them with a minus sign. */
export const ERROR_NUMBERS: Readonly<Record<Refusal, number>> = {
  'no-such-object': 6,
  denied: 13,
  exists: 17,
  'no-device': 19,
  invalid: 22,
  timeout: 62,
  unsupported: 95,
  'no-dc': 107,
  'not-connected': 107,
  failed: 201,
  'no-quorum': 202,
  schema: 203,
  'old-data': 205,
  'diff-failed': 206,
  'diff-resync': 207,
};

export const resultCodeOf = (reply: ClientReply): number => (reply.ok ? 0 : -ERROR_NUMBERS[reply.refusal]);

/** Exit codes of Pacemaker. `pending`: the result is unknown, or follows as an event. */
const ACKNOWLEDGEMENTS = { ok: 0, invalid: 76, pending: 112 } as const;

export const acknowledgement = (status: keyof typeof ACKNOWLEDGEMENTS): Answer => ({
  kind: 'response',
  body: element('ack', { status: ACKNOWLEDGEMENTS[status] }),
});

/** The CIB manager and the fencer answer a synchronous call by a response, and any other by an event. */
export const SYNCHRONOUS = 0x1000;

export const answerCall = (options: number, body: XmlElement): Answer => ({
  kind: options & SYNCHRONOUS ? 'response' : 'event',
  body,
});

/** `undefined` if the attribute is absent or no whole number. */
export function readNumber(message: XmlElement | undefined, name: string): number | undefined {
  const text = readText(message, name) ?? '';
  return /^-?\d{1,12}$/.test(text) ? Number(text) : undefined;
}

export const readText = (message: XmlElement | undefined, name: string): string | undefined =>
  message && attribute(message, name);

/** The element inside a wrapper such as `cib_calldata`. */
export const unwrap = (message: XmlElement, wrapper: string): XmlElement | undefined =>
  child(message, wrapper)?.children.find(({ name }) => name !== COMMENT);

export const wrap = (wrapper: string, content: XmlElement | undefined): readonly XmlElement[] =>
  content === undefined ? [] : [element(wrapper, {}, [content])];

/** The children of a reply's output. */
export const listOutput = (reply: ClientReply): readonly XmlElement[] =>
  (reply.ok ? reply.output?.children : undefined) ?? [];

/** Flags of a message on a remote node. Without `proxied`, Pacemaker's controller would block until the response. */
export const MESSAGE_FLAGS = { proxied: 0x100, wantsResponse: 0x200 } as const;

export const formatMessageFlags = ({ wantsResponse }: { readonly wantsResponse: boolean }): number =>
  MESSAGE_FLAGS.proxied | (wantsResponse ? MESSAGE_FLAGS.wantsResponse : 0);
