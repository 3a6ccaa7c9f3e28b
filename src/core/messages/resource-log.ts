/** The log of a resource on one node, the messages that request and carry it, and their XML form. */

import {
  BOOLEAN,
  COUNT,
  list,
  name,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
  variants,
} from '../base/shape.ts';
import { encodeUtf8 } from '../base/text.ts';
import type { NodeName } from '../model/names.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';

/** An answer is in the total order of all messages, so a long one would delay the messages of a fencing. */
export const MAX_LOG_BYTES = 32_000;
/** The rest of an answer has the names of the request and the unit. */
const MAX_LINES_BYTES = MAX_LOG_BYTES - 2000;
const MAX_UNIT_LENGTH = 256;
const MAX_REASON_LENGTH = 1000;

/**
 * The time limits on the way of a request. Each is shorter than the one before it, so that the client gets the reason from the place
 * that is slow.
 */
export const LOG_TIMEOUTS_MS = { peer: 4900, executor: 4400, host: 4000 } as const;

/** The primitive whose log an executor reads. `agent` is present if it can be a systemd unit. */
export interface LogSource {
  readonly resource: string;
  readonly agent?: { readonly standard: string; readonly type: string };
}

/** `time`: milliseconds since 1970, by the clock of the node. */
const LOG_LINE = record({ time: COUNT, text: TEXT });
export type LogLine = TypeOf<typeof LOG_LINE>;

const LOG_REFUSALS = ['no-such-object', 'not-connected', 'timeout', 'unsupported', 'failed'] as const;

const LOG_ANSWER = variants('kind', {
  /** The journal of `unit`, or else the output of the agent. The oldest line is first. `isCut`: there are earlier lines. */
  log: record({ unit: optional(TEXT), lines: list(LOG_LINE), isCut: BOOLEAN }),
  refused: record({ refusal: oneOf(...LOG_REFUSALS), reason: TEXT }),
});
export type LogAnswer = TypeOf<typeof LOG_ANSWER>;

export const refuseLog = (refusal: (typeof LOG_REFUSALS)[number], reason: string): LogAnswer => ({
  kind: 'refused',
  refusal,
  reason,
});

/** `id` connects an answer with its request. */
export const LOG_MESSAGE = variants('kind', {
  /** `node` is the receiver, or a remote node that is connected to it. */
  request: record({ id: TEXT, resource: TEXT, node: name<NodeName>() }),
  answer: record({ id: TEXT, answer: LOG_ANSWER }),
});
export type LogMessage = TypeOf<typeof LOG_MESSAGE>;

/** Control characters but the tab, which a terminal would execute; marks that reverse the text; and characters that XML forbids. */
const UNPRINTABLE = /[[\p{Cc}\p{Cs}\p{Bidi_Control}\u{2028}\u{2029}\u{FFFE}\u{FFFF}]--\t]/gv;

const toPrintable = (text: string): string => text.replace(UNPRINTABLE, '\u{FFFD}');

const encodeLine = ({ time, text }: LogLine): XmlElement => element('line', { time, text });

/** The size in a message between nodes, where one `"` takes six bytes. */
const measureLine = ({ time, text }: LogLine): number =>
  encodeUtf8(JSON.stringify(formatXml(encodeLine({ time, text: toPrintable(text) })))).length;

/** Returns the last lines that fit into an answer. A line is never split, because a part of a secret would escape the masker. */
export function keepLastLines(lines: readonly LogLine[]): readonly LogLine[] {
  let bytes = 0;
  const lastDropped = lines.findLastIndex(line => {
    bytes += measureLine(line);
    return bytes > MAX_LINES_BYTES;
  });
  return lines.slice(lastDropped + 1);
}

/** Returns an answer that is printable and within `MAX_LOG_BYTES`. Its secrets must be masked already. */
export function fitAnswer(answer: LogAnswer): LogAnswer {
  if (answer.kind === 'refused')
    return { ...answer, reason: toPrintable(answer.reason.slice(0, MAX_REASON_LENGTH)) };

  const lines = keepLastLines(answer.lines).map(({ time, text }) => ({ time, text: toPrintable(text) }));
  return {
    kind: 'log',
    ...(answer.unit !== undefined && { unit: toPrintable(answer.unit.slice(0, MAX_UNIT_LENGTH)) }),
    lines,
    isCut: answer.isCut || lines.length < answer.lines.length,
  };
}

/** The same element goes from a remote node to its holder, between nodes, and to the client. */
export const encodeLogAnswer = (answer: LogAnswer): XmlElement =>
  answer.kind === 'refused'
    ? element('log', { refusal: answer.refusal, reason: answer.reason })
    : element('log', { unit: answer.unit, cut: answer.isCut }, answer.lines.map(encodeLine));

export function decodeLogAnswer(xml: XmlElement): LogAnswer {
  const reason = attribute(xml, 'reason');
  if (reason !== undefined)
    return refuseLog(LOG_REFUSALS.find(known => known === attribute(xml, 'refusal')) ?? 'failed', reason);

  const unit = attribute(xml, 'unit');
  const lines = childrenNamed(xml, 'line').map(line => ({
    time: Number(/^\d{1,14}$/.exec(attribute(line, 'time') ?? '')?.[0] ?? 0),
    text: attribute(line, 'text') ?? '',
  }));
  return { kind: 'log', ...(unit !== undefined && { unit }), lines, isCut: attribute(xml, 'cut') === 'true' };
}

export const encodeLogMessage = (message: LogMessage): XmlElement =>
  message.kind === 'request'
    ? element('log_request', { id: message.id, resource: message.resource, node: message.node })
    : element('log_answer', { id: message.id }, [encodeLogAnswer(message.answer)]);

export function decodeLogMessage(xml: XmlElement): LogMessage | undefined {
  const id = attribute(xml, 'id') ?? '';
  if (xml.name === 'log_request') {
    const node = (attribute(xml, 'node') ?? '') as NodeName;
    return { kind: 'request', id, resource: attribute(xml, 'resource') ?? '', node };
  }

  const [answer] = xml.children;
  if (xml.name !== 'log_answer' || answer === undefined) return undefined;
  return { kind: 'answer', id, answer: decodeLogAnswer(answer) };
}
