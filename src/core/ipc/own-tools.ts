/**
 * The service `pacemaker-ts`, which our `pacemaker-remoted` opens for our tools. A message has the JSON of a client's request,
 * of the reply or of a notification in the attribute `json`.
 */

import { failWith } from '../base/failure.ts';
import {
  type ClientReply,
  type ClientRequest,
  findLengthProblem,
  type Notification,
  parseClientRequest,
} from '../messages/client.ts';
import { decodeMessage, encodeMessage } from '../messages/json.ts';
import type { NodeName } from '../model/names.ts';
import { attribute, element, withAttributes, type XmlElement } from '../xml/element.ts';
import { type Answer, type Context, type Exchange, finish, refusal, request } from './exchange.ts';

export const OWN_SERVICE = 'pacemaker-ts';

/** `name` is that of the tool. */
export const formatOwnMessage = (
  content: ClientRequest | ClientReply | Notification,
  name?: string,
): XmlElement => element('message', { src: name, json: encodeMessage(content) });

const decodeOwnMessage = (message: XmlElement) => decodeMessage(attribute(message, 'json') ?? '');

export function translateOwnMessage(message: XmlElement, { remoteNode }: Context): Exchange {
  const answer = (reply: ClientReply) => finish({ kind: 'response', body: formatOwnMessage(reply) });
  const problem = findLengthProblem(attribute(message, 'json') ?? '');
  const decoded = problem === undefined ? decodeOwnMessage(message) : failWith(problem);
  const parsed = decoded.ok ? parseClientRequest(decoded.value) : decoded;
  if (!parsed.ok) return answer(refusal('invalid', parsed.message));
  const body = parsed.request;
  if (remoteNode === undefined) return request(body, answer);
  return request(withLocalNode(body, remoteNode), reply => {
    const isIdentity = body.kind === 'controller' && body.operation === 'who-am-i';
    if (!isIdentity || !reply.ok || reply.output === undefined) return answer(reply);
    return answer({ ok: true, output: withAttributes(reply.output, { node: remoteNode, id: remoteNode }) });
  });
}

/** For these requests, the default is the node of the tool, and not the holder of its connection. */
function withLocalNode(body: ClientRequest, node: NodeName): ClientRequest {
  if (body.kind === 'attribute') return { node, ...body };
  return body.kind === 'controller' && body.operation === 'shut-down' ? { node, ...body } : body;
}

export const formatOwnEvent = (notification: Notification): Answer => ({
  kind: 'event',
  body: formatOwnMessage(notification),
});

/** The holder is trusted like `pacemakerd` on a cluster node. */
export function readOwnReply(message: XmlElement): ClientReply {
  const decoded = decodeOwnMessage(message);
  return decoded.ok && decoded.value instanceof Object
    ? (decoded.value as ClientReply)
    : refusal('failed', 'the reply of the cluster is invalid');
}

export function readOwnNotification(message: XmlElement): Notification | undefined {
  const decoded = decodeOwnMessage(message);
  return decoded.ok && decoded.value instanceof Object ? (decoded.value as Notification) : undefined;
}
