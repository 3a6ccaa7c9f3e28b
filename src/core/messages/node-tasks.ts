/**
 * The tasks that a client can request from the executor of any node, their messages, and the XML form of these. A task needs root on
 * that node: it reads the log of a resource, reloads a unit, or checks the host.
 */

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
export const TASK_TIMEOUTS_MS = {
  log: { peer: 4900, executor: 4400, host: 4000 },
  // By default, systemd gives a reload 90 s.
  reload: { peer: 122_000, executor: 121_000, host: 120_000 },
  check: { peer: 122_000, executor: 121_000, host: 120_000 },
} as const;

export const TASK_KINDS = ['log', 'reload', 'check'] as const;
export type TaskKind = (typeof TASK_KINDS)[number];

/** The primitive of a task. `agent` is present if it can be a systemd unit. */
export interface TaskSubject {
  readonly resource: string;
  readonly agent?: { readonly standard: string; readonly type: string };
}

export type NodeTask = (TaskSubject & { readonly kind: 'log' | 'reload' }) | { readonly kind: 'check' };

/** `time`: milliseconds since 1970, by the clock of the node. */
const LOG_LINE = record({ time: COUNT, text: TEXT });
export type LogLine = TypeOf<typeof LOG_LINE>;

const TASK_REFUSALS = ['no-such-object', 'not-connected', 'timeout', 'unsupported', 'failed'] as const;

const TASK_ANSWER = variants('kind', {
  /** The journal of `unit`, or else the output of the agent. The oldest line is first. `isCut`: there are earlier lines. */
  log: record({ unit: optional(TEXT), lines: list(LOG_LINE), isCut: BOOLEAN }),
  done: record({}),
  refused: record({ refusal: oneOf(...TASK_REFUSALS), reason: TEXT }),
});
export type TaskAnswer = TypeOf<typeof TASK_ANSWER>;

export const refuseTask = (refusal: (typeof TASK_REFUSALS)[number], reason: string): TaskAnswer => ({
  kind: 'refused',
  refusal,
  reason,
});

const HOST_COMMANDS: Readonly<Record<TaskKind, string>> = {
  log: 'journalctl',
  reload: 'systemctl reload',
  check: 'systemctl start pacemaker-check',
};

/** A program on the way to the node performs no tasks. The advice names a command that the node has with any release. */
export const refuseUnsupportedTask = (kind: TaskKind, node: string, cause: string): TaskAnswer =>
  refuseTask('unsupported', `${cause}; use "${HOST_COMMANDS[kind]}" on ${node}`);

/** `id` connects an answer with its request. */
export const TASK_MESSAGE = variants('kind', {
  /** `node` is the receiver, or a remote node that is connected to it. A check has an empty `resource`. */
  request: record({ id: TEXT, task: oneOf(...TASK_KINDS), resource: TEXT, node: name<NodeName>() }),
  answer: record({ id: TEXT, answer: TASK_ANSWER }),
});
export type TaskMessage = TypeOf<typeof TASK_MESSAGE>;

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
export function fitAnswer(answer: TaskAnswer): TaskAnswer {
  if (answer.kind === 'done') return answer;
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
export function encodeTaskAnswer(answer: TaskAnswer): XmlElement {
  if (answer.kind === 'done') return element('answer', { done: true });
  if (answer.kind === 'refused') return element('answer', { refusal: answer.refusal, reason: answer.reason });
  return element('answer', { unit: answer.unit, cut: answer.isCut }, answer.lines.map(encodeLine));
}

export function decodeTaskAnswer(xml: XmlElement): TaskAnswer {
  const reason = attribute(xml, 'reason');
  if (reason !== undefined)
    return refuseTask(TASK_REFUSALS.find(known => known === attribute(xml, 'refusal')) ?? 'failed', reason);

  if (attribute(xml, 'done') === 'true') return { kind: 'done' };

  const unit = attribute(xml, 'unit');
  const lines = childrenNamed(xml, 'line').map(line => ({
    time: Number(/^\d{1,14}$/.exec(attribute(line, 'time') ?? '')?.[0] ?? 0),
    text: attribute(line, 'text') ?? '',
  }));
  return { kind: 'log', ...(unit !== undefined && { unit }), lines, isCut: attribute(xml, 'cut') === 'true' };
}

export const encodeTaskMessage = (message: TaskMessage): XmlElement =>
  message.kind === 'request'
    ? element('task_request', {
        id: message.id,
        task: message.task,
        resource: message.resource,
        node: message.node,
      })
    : element('task_answer', { id: message.id }, [encodeTaskAnswer(message.answer)]);

export function decodeTaskMessage(xml: XmlElement): TaskMessage | undefined {
  const id = attribute(xml, 'id') ?? '';
  if (xml.name === 'task_request') {
    const node = (attribute(xml, 'node') ?? '') as NodeName;
    const task = TASK_KINDS.find(kind => kind === attribute(xml, 'task'));
    return task && { kind: 'request', id, task, resource: attribute(xml, 'resource') ?? '', node };
  }

  const [answer] = xml.children;
  if (xml.name !== 'task_answer' || answer === undefined) return undefined;
  return { kind: 'answer', id, answer: decodeTaskAnswer(answer) };
}
