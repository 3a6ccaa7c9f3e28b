/**
 * The tasks that a client can request from the executor of any node, their messages, and the XML form of these. A task needs root on
 * that node, or its network: it reads the log of a resource, reloads a unit, starts a job, checks the host, inspects it for a change, lists the ports of a
 * resource, or connects to an address of the cluster.
 */

import {
  ANY_TEXT,
  BOOLEAN,
  COUNT,
  list,
  name,
  number,
  oneOf,
  openRecord,
  optional,
  record,
  type Shape,
  TEXT,
  type TypeOf,
  variants,
} from '../base/shape.ts';
import { encodeUtf8 } from '../base/text.ts';
import type { NodeName } from '../model/names.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import {
  CANDIDATES,
  decodeCandidate,
  decodeJson,
  encodeAsJson,
  encodeCandidate,
  FOUND_HARM,
  QUESTIONS,
  RESULT_KINDS,
  type Report,
  TEST_RESULTS,
  type TestResults,
} from './inspection.ts';

/** An answer is in the total order of all messages, so a long one would delay the messages of a fencing. */
export const MAX_LOG_BYTES = 32_000;
/** The rest of an answer has the names of the request and the unit. */
const MAX_LINES_BYTES = MAX_LOG_BYTES - 2000;
const MAX_UNIT_LENGTH = 256;
const MAX_REASON_LENGTH = 1000;
/** One refuses the change, so the others can wait for the next attempt. */
const MAX_HARMS = 20;
/** One task opens at most this many connections. */
export const MAX_PORTS = 100;

/**
 * The time limits on the way of a request. Each is shorter than the one before it, so that the client gets the reason from the place
 * that is slow.
 */
export const TASK_TIMEOUTS_MS = {
  log: { peer: 4900, executor: 4400, host: 4000 },
  // By default, systemd gives a reload 90 s.
  reload: { peer: 122_000, executor: 121_000, host: 120_000 },
  'run-job': { peer: 22_000, executor: 21_000, host: 20_000 },
  check: { peer: 122_000, executor: 121_000, host: 120_000 },
  inspect: { peer: 27_000, executor: 26_000, host: 25_000 },
  'list-ports': { peer: 7000, executor: 6500, host: 6000 },
  // Linux repeats a lost request for a connection after one second.
  connect: { peer: 3000, executor: 2500, host: 1500 },
} as const;

/** The daemon of a remote node performs these. */
export const REMOTE_TASK_KINDS = ['log', 'reload', 'check'] as const;
const TASK_KINDS = [...REMOTE_TASK_KINDS, 'inspect', 'list-ports', 'connect', 'run-job'] as const;
export type TaskKind = (typeof TASK_KINDS)[number];

/** Ports of TCP. */
export const PORTS = list(number({ minimum: 1, maximum: 65_535 }));

/** The parameters `env-NAME` of a unit, whose values its log must hide. */
export const VARIABLES = list(record({ name: TEXT, value: ANY_TEXT }));

/** The primitive of a task. `agent` is present if it can be a systemd unit. */
const TASK_SUBJECT = record({
  resource: TEXT,
  agent: optional(record({ standard: TEXT, type: TEXT })),
  variables: optional(VARIABLES),
});
export type TaskSubject = TypeOf<typeof TASK_SUBJECT>;

export const NODE_TASK = variants('kind', {
  log: TASK_SUBJECT,
  reload: TASK_SUBJECT,
  check: record({}),
  inspect: record({ candidates: CANDIDATES, questions: optional(QUESTIONS) }),
  'list-ports': TASK_SUBJECT,
  'run-job': TASK_SUBJECT,
  connect: record({ address: TEXT, ports: PORTS }),
});
export type NodeTask = TypeOf<typeof NODE_TASK>;
export type RemoteTask = Extract<NodeTask, { readonly kind: (typeof REMOTE_TASK_KINDS)[number] }>;

export const isRemoteTask = (task: NodeTask): task is RemoteTask =>
  REMOTE_TASK_KINDS.some(kind => kind === task.kind);

/** `time`: milliseconds since 1970, by the clock of the node. */
const LOG_LINE = record({ time: COUNT, text: TEXT });
export type LogLine = TypeOf<typeof LOG_LINE>;

/** `exists`: another inspection is running. `invalid`: the reload command of a unit has failed, and its program continues. */
const TASK_REFUSALS = [
  'invalid',
  'no-such-object',
  'exists',
  'not-connected',
  'timeout',
  'unsupported',
  'failed',
] as const;

const TASK_ANSWER = variants('kind', {
  /** The journal of `unit`, or else the output of the agent. The oldest line is first. `isCut`: there are earlier lines. */
  log: record({ unit: optional(TEXT), lines: list(LOG_LINE), isCut: BOOLEAN }),
  done: record({}),
  inspected: record({ harms: list(FOUND_HARM), tests: optional(TEST_RESULTS) }),
  /** The ports on which a resource listens, or those that have accepted a connection. */
  ports: record({ ports: PORTS }),
  refused: record({ refusal: oneOf(...TASK_REFUSALS), reason: TEXT }),
});
export type TaskAnswer = TypeOf<typeof TASK_ANSWER>;

/** An answer as the executor reports it, before `fitAnswer`. */
export const RAW_TASK_ANSWER: Shape<TaskAnswer> = variants('kind', {
  log: openRecord({
    unit: optional(ANY_TEXT),
    lines: list(openRecord({ time: number(), text: ANY_TEXT })),
    isCut: BOOLEAN,
  }),
  done: openRecord({}),
  inspected: openRecord({
    harms: list(openRecord({ resource: ANY_TEXT, text: ANY_TEXT, cause: optional(TEXT) })),
    tests: optional(TEST_RESULTS),
  }),
  ports: openRecord({ ports: PORTS }),
  refused: openRecord({ refusal: oneOf(...TASK_REFUSALS), reason: ANY_TEXT }),
});

export const refuseTask = (refusal: (typeof TASK_REFUSALS)[number], reason: string): TaskAnswer => ({
  kind: 'refused',
  refusal,
  reason,
});

const HOST_COMMANDS: Readonly<Record<RemoteTask['kind'], string>> = {
  log: 'journalctl',
  reload: 'systemctl reload',
  check: 'systemctl start pacemaker-check',
};

/** A program on the way to the node performs no tasks. The advice names a command that the node has with any release. */
export const refuseUnsupportedTask = (kind: RemoteTask['kind'], node: string, cause: string): TaskAnswer =>
  refuseTask('unsupported', `${cause}; use "${HOST_COMMANDS[kind]}" on ${node}`);

/** `id` connects an answer with its request. */
export const TASK_MESSAGE = variants('kind', {
  /** `node` is the receiver, or a remote node that is connected to it. A check and an inspection have an empty `resource`. */
  request: record({
    id: TEXT,
    task: oneOf(...TASK_KINDS),
    resource: TEXT,
    node: name<NodeName>(),
    candidates: optional(CANDIDATES),
    questions: optional(QUESTIONS),
    ports: optional(PORTS),
  }),
  answer: record({ id: TEXT, answer: TASK_ANSWER }),
});
export type TaskMessage = TypeOf<typeof TASK_MESSAGE>;

/** Control characters but the tab, which a terminal would execute; marks that reverse the text; and characters that XML forbids. */
const UNPRINTABLE = /[[\p{Cc}\p{Cs}\p{Bidi_Control}\u{2028}\u{2029}\u{FFFE}\u{FFFF}]--\t]/gv;

const toPrintable = (text: string): string => text.replace(UNPRINTABLE, '\u{FFFD}');

const encodeLine = ({ time, text }: LogLine): XmlElement => element('line', { time, text });

/** The size in a message between nodes, where one `"` takes six bytes. */
const measure = (xml: XmlElement): number => encodeUtf8(JSON.stringify(formatXml(xml))).length;

const measureLine = ({ time, text }: LogLine): number =>
  measure(encodeLine({ time, text: toPrintable(text) }));

/** Returns the last lines that fit into an answer. A line is never split, because a part of a secret would escape the masker. */
export function keepLastLines(lines: readonly LogLine[]): readonly LogLine[] {
  let bytes = 0;
  const lastDropped = lines.findLastIndex(line => {
    bytes += measureLine(line);
    return bytes > MAX_LINES_BYTES;
  });
  return lines.slice(lastDropped + 1);
}

const fitText = (text: string): string => toPrintable(text.slice(0, MAX_REASON_LENGTH));

/** Keeps the limits and the advice, and the most important results that fit into these bytes. */
function fitTests({ results, ...times }: TestResults, bytes: number): TestResults {
  let room = bytes - measure(encodeAsJson('tests', times));
  const fitting = results
    .toSorted((left, right) => RESULT_KINDS.indexOf(left.kind) - RESULT_KINDS.indexOf(right.kind))
    .map(result => ({ ...result, text: result.text.slice(0, MAX_REASON_LENGTH).replace(/.+/g, toPrintable) }))
    .filter(result => {
      room -= measure(encodeAsJson('tests', result));
      return room >= 0;
    });
  return { ...times, results: fitting };
}

function fitReport({ harms, tests }: Report): TaskAnswer {
  const answer = {
    kind: 'inspected',
    harms: harms.slice(0, MAX_HARMS).map(({ resource, text, cause }) => ({
      resource: fitText(resource),
      text: fitText(text),
      ...(cause !== undefined && { cause }),
    })),
  } as const;
  return tests
    ? { ...answer, tests: fitTests(tests, MAX_LINES_BYTES - measure(encodeTaskAnswer(answer))) }
    : answer;
}

/** Returns an answer that is printable and within `MAX_LOG_BYTES`. Its secrets must be masked already. */
export function fitAnswer(answer: TaskAnswer): TaskAnswer {
  if (answer.kind === 'done') return answer;
  if (answer.kind === 'ports') return { kind: 'ports', ports: answer.ports.slice(0, MAX_PORTS) };
  if (answer.kind === 'inspected') return fitReport(answer);
  if (answer.kind === 'refused') return { ...answer, reason: fitText(answer.reason) };

  const lines = keepLastLines(answer.lines).map(({ time, text }) => ({ time, text: toPrintable(text) }));
  return {
    kind: 'log',
    ...(answer.unit !== undefined && { unit: toPrintable(answer.unit.slice(0, MAX_UNIT_LENGTH)) }),
    lines,
    isCut: answer.isCut || lines.length < answer.lines.length,
  };
}

const parsePorts = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).map(Number);

/** The same element goes from a remote node to its holder, between nodes, and to the client. */
export function encodeTaskAnswer(answer: TaskAnswer): XmlElement {
  if (answer.kind === 'done') return element('answer', { done: true });
  if (answer.kind === 'ports') return element('answer', { ports: answer.ports.join(' ') });
  if (answer.kind === 'inspected')
    return element('answer', { inspected: true }, [
      ...answer.harms.map(harm => element('harm', harm)),
      ...(answer.tests ? [encodeAsJson('tests', answer.tests)] : []),
    ]);
  if (answer.kind === 'refused') return element('answer', { refusal: answer.refusal, reason: answer.reason });
  return element('answer', { unit: answer.unit, cut: answer.isCut }, answer.lines.map(encodeLine));
}

export function decodeTaskAnswer(xml: XmlElement): TaskAnswer {
  const reason = attribute(xml, 'reason');
  if (reason !== undefined)
    return refuseTask(TASK_REFUSALS.find(known => known === attribute(xml, 'refusal')) ?? 'failed', reason);

  if (attribute(xml, 'done') === 'true') return { kind: 'done' };

  const ports = attribute(xml, 'ports');
  if (ports !== undefined) return { kind: 'ports', ports: parsePorts(ports) };

  if (attribute(xml, 'inspected') === 'true') {
    const harms = childrenNamed(xml, 'harm').map(harm => {
      const cause = attribute(harm, 'cause');
      return {
        resource: attribute(harm, 'resource') ?? '',
        text: attribute(harm, 'text') ?? '',
        ...(cause && { cause }),
      };
    });
    const tests = decodeJson(xml, 'tests', TEST_RESULTS);
    return { kind: 'inspected', harms, ...(tests && { tests }) };
  }

  const unit = attribute(xml, 'unit');
  const lines = childrenNamed(xml, 'line').map(line => ({
    time: Number(/^\d{1,14}$/.exec(attribute(line, 'time') ?? '')?.[0] ?? 0),
    text: attribute(line, 'text') ?? '',
  }));
  return { kind: 'log', ...(unit !== undefined && { unit }), lines, isCut: attribute(xml, 'cut') === 'true' };
}

export const encodeTaskMessage = (message: TaskMessage): XmlElement =>
  message.kind === 'request'
    ? element(
        'task_request',
        {
          id: message.id,
          task: message.task,
          resource: message.resource,
          node: message.node,
          ports: message.ports?.join(' '),
        },
        [
          ...(message.candidates ?? []).map(encodeCandidate),
          ...(message.questions ? [encodeAsJson('questions', message.questions)] : []),
        ],
      )
    : element('task_answer', { id: message.id }, [encodeTaskAnswer(message.answer)]);

export function decodeTaskMessage(xml: XmlElement): TaskMessage | undefined {
  const id = attribute(xml, 'id') ?? '';
  if (xml.name === 'task_request') {
    const node = (attribute(xml, 'node') ?? '') as NodeName;
    const task = TASK_KINDS.find(kind => kind === attribute(xml, 'task'));
    const questions = decodeJson(xml, 'questions', QUESTIONS);
    const candidates = task === 'inspect' && {
      candidates: childrenNamed(xml, 'candidate').map(decodeCandidate),
      ...(questions && { questions }),
    };
    const ports = task === 'connect' && { ports: parsePorts(attribute(xml, 'ports') ?? '') };
    const resource = attribute(xml, 'resource') ?? '';
    return task && { kind: 'request', id, task, resource, node, ...candidates, ...ports };
  }

  const [answer] = xml.children;
  if (xml.name !== 'task_answer' || answer === undefined) return undefined;
  return { kind: 'answer', id, answer: decodeTaskAnswer(answer) };
}
