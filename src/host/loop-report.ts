/** Each daemon reports its stalls and the delay of its event loop in node attributes, as a client. A healthy one sends nothing. */
import { connect } from 'node:net';
import type { AttributeRequest, ClientReply } from '../core/messages/client.ts';
import { decodeMessage, encodeMessage } from '../core/messages/json.ts';
import { encodeVersioned } from '../core/messages/versioned.ts';
import { DELAY_PREFIX, STALL_PREFIX, STALL_SEPARATOR } from '../core/model/loop-attributes.ts';
import { attribute } from '../core/xml/element.ts';
import { listStalls } from '../system/blocking-queue.ts';
import { createDelayMeter } from '../system/loop-delay.ts';
import { LineChannel } from './ipc/line-channel.ts';
import { socketPath } from './ipc/socket-path.ts';
import type { Log } from './log.ts';

const REPORT_INTERVAL_MS = 5000;
const REPLY_TIMEOUT_MS = 40_000;

/** Resolves to nothing without a reply. */
type Send = (request: AttributeRequest) => Promise<ClientReply | undefined>;

export function startLoopReports(
  daemon: string,
  { clientSocket }: { readonly clientSocket: string },
  log: Log,
): void {
  const path = socketPath(clientSocket);
  const send: Send = request => sendRequest(path, { daemon, request });
  const setStalls = createAttribute(send, { name: `${STALL_PREFIX}${daemon}` });
  const setDelay = createAttribute(send, { name: `${DELAY_PREFIX}${daemon}`, private: true });
  const readDelay = createDelayMeter();
  let previous: readonly string[] = [];
  const timer = setTimeout(async () => {
    const stalls = listStalls();
    for (const subject of stalls)
      if (!previous.includes(subject)) log.write('warning', `${subject} does not answer`);
    for (const subject of previous)
      if (!stalls.includes(subject)) log.write('notice', `${subject} answers again`);
    previous = stalls;
    await setStalls(stalls.join(STALL_SEPARATOR));
    await setDelay(String(readDelay() || ''));
    timer.refresh();
  }, REPORT_INTERVAL_MS).unref();
}

/**
 * Returns a function that sets the attribute, or deletes it for an empty value. It queries first: a previous process can have left
 * a value, and a node that rejoins has lost its values.
 */
export function createAttribute(
  send: Send,
  properties: Pick<AttributeRequest, 'name' | 'private'>,
): (value: string) => Promise<void> {
  const base = { kind: 'attribute', ...properties } as const;
  let isAbsent = false;
  return async value => {
    if (isAbsent && value === '') return;
    const reply = await send({ ...base, operation: 'query' });
    if (reply === undefined || (!reply.ok && reply.refusal !== 'no-such-object')) return;
    const entry = reply.ok ? reply.output?.children[0] : undefined;
    const present = (entry && attribute(entry, 'value')) ?? '';
    isAbsent = present === '' && value === '';
    if (present !== value)
      await send(value === '' ? { ...base, operation: 'delete' } : { ...base, operation: 'update', value });
  };
}

const sendRequest = (
  path: string,
  { daemon, request }: { readonly daemon: string; readonly request: AttributeRequest },
): ReturnType<Send> =>
  new Promise(resolve => {
    const socket = connect(path).setTimeout(REPLY_TIMEOUT_MS, () => channel.abort());
    const channel: LineChannel = new LineChannel(socket, {
      line: line => {
        const decoded = decodeMessage(line);
        if (decoded.ok) resolve((decoded.value as { readonly reply?: ClientReply }).reply);
        channel.abort();
      },
      closed: () => resolve(undefined),
    });
    channel.send(encodeVersioned('client socket', { hello: daemon }));
    channel.send(encodeMessage({ request: 1, body: request }));
  });
