/**
 * Passes the requests of programs on this host to the holder. A channel stays with the connection on which it was opened.
 * Our tools use the service `pacemaker-ts` of our cluster; for Pacemaker, each request is translated.
 *
 * A channel is for a program with Pacemaker's libraries (`library`), for all requests of one of our tools (`tool`), or for one
 * step of a translated request (`call`).
 */
import { updateState } from '../../base/turn.ts';
import { formatMessageFlags, refusal } from '../../ipc/exchange.ts';
import { formatOwnMessage, OWN_SERVICE, readOwnNotification, readOwnReply } from '../../ipc/own-tools.ts';
import { type PacemakerStep, translateForPacemaker } from '../../ipc/to-pacemaker.ts';
import type { ClientReply, ClientRequest } from '../../messages/client.ts';
import type { ChannelInput, ChannelOutput } from '../../messages/remote.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ClientId } from '../contract.ts';
import { type Channel, createNumber, type LinkId, send, type Turn, without } from './state.ts';

interface Requester {
  readonly client: ClientId;
  readonly request: number;
}

const NOT_CONNECTED = refusal('not-connected', 'no cluster node is connected to this remote node');

export const findChannelLink = ({ holder }: Turn['state']): LinkId | undefined =>
  holder?.providesChannels === true ? holder.link : undefined;

function setChannel(turn: Turn, id: string, channel: Channel): void {
  updateState(turn, { channels: new Map(turn.state.channels).set(id, channel) });
}

function openChannel(turn: Turn, service: string, channel: Channel): string {
  const id = `${turn.env.incarnation}-${createNumber(turn)}`;
  setChannel(turn, id, channel);
  send(turn, channel.link, { kind: 'channel', message: { kind: 'new', channel: id, service } });
  return id;
}

function closeChannel(turn: Turn, id: string, { link }: Channel): void {
  updateState(turn, { channels: without(turn.state.channels, id) });
  send(turn, link, { kind: 'channel', message: { kind: 'destroy', channel: id } });
}

function sendRequest(
  turn: Turn,
  link: LinkId,
  request: { readonly channel: string; readonly id: number; readonly body: XmlElement },
): void {
  const message = {
    kind: 'request',
    ...request,
    flags: formatMessageFlags({ wantsResponse: true }),
  } as const;
  send(turn, link, { kind: 'channel', message });
}

function reply(turn: Turn, { client, request }: Requester, answer: ClientReply): void {
  turn.effects.push({ kind: 'reply', client, request, reply: answer });
}

/** Passes the message of a program with Pacemaker's libraries, such as `sbd`, to the holder unchanged. */
export function handleLibraryMessage(turn: Turn, message: ChannelInput): void {
  const { channel } = message;
  const link = message.kind === 'new' ? findChannelLink(turn.state) : turn.state.channels.get(channel)?.link;

  // No holder provides channels, or this one has ended. The program gets the end of its channel, where it would otherwise wait.
  if (link === undefined) {
    if (message.kind !== 'destroy')
      turn.effects.push({ kind: 'send-to-library', message: { kind: 'destroy', channel } });
    return;
  }

  if (message.kind === 'new') setChannel(turn, channel, { kind: 'library', link });
  if (message.kind === 'destroy') updateState(turn, { channels: without(turn.state.channels, channel) });
  send(turn, link, { kind: 'channel', message });
}

/** Passes the request of one of our tools to the holder. */
export function handleClientRequest(turn: Turn, { client, request }: Requester, body: ClientRequest): void {
  // The link is missing without a holder, and with one that does not pass on the requests of tools.
  const link = findChannelLink(turn.state);
  if (link === undefined) {
    reply(turn, { client, request }, NOT_CONNECTED);
    return;
  }

  // Pacemaker lacks the service `pacemaker-ts`. Only a holder of this project sets `keepsResults`.
  const isOurCluster = turn.state.holder?.keepsResults === true;
  if (!isOurCluster) {
    continueTranslation(turn, { client, request }, translateForPacemaker(body));
    return;
  }

  // All requests of a tool share one channel, which keeps their order and the tool's subscriptions.
  const [presentId, present] =
    [...turn.state.channels].find(([, entry]) => entry.kind === 'tool' && entry.client === client) ?? [];
  const channel = present ?? { kind: 'tool', link, client };
  const id = presentId ?? openChannel(turn, OWN_SERVICE, channel);
  sendRequest(turn, channel.link, {
    channel: id,
    id: request,
    body: formatOwnMessage(body, turn.state.clients.get(client)),
  });
}

/** One request of a tool can need several calls to Pacemaker. Sends the next one on a channel of its own, or else the reply. */
function continueTranslation(turn: Turn, { client, request }: Requester, step: PacemakerStep): void {
  const link = findChannelLink(turn.state);
  if ('reply' in step || link === undefined) {
    reply(turn, { client, request }, 'reply' in step ? step.reply : NOT_CONNECTED);
    return;
  }

  const channel = openChannel(turn, step.service, { kind: 'call', link, client, request, call: step });
  sendRequest(turn, link, { channel, id: 1, body: step.body });
}

export function removeClient(turn: Turn, client: ClientId): void {
  updateState(turn, { clients: without(turn.state.clients, client) });
  for (const [id, channel] of turn.state.channels)
    if (channel.kind !== 'library' && channel.client === client) closeChannel(turn, id, channel);
}

/** Passes a message of the cluster to the program whose channel it names. */
export function handleHolderMessage(turn: Turn, link: LinkId, message: ChannelOutput): void {
  const id = message.channel;
  const channel = turn.state.channels.get(id);

  // The channel has ended, or belongs to another connection. The sender must release it, but an answer to `destroy` would never end.
  if (channel?.link !== link) {
    if (message.kind !== 'destroy')
      send(turn, link, { kind: 'channel', message: { kind: 'destroy', channel: id } });
    return;
  }

  if (message.kind === 'destroy') {
    loseChannel(turn, id, channel);
    return;
  }

  switch (channel.kind) {
    case 'library':
      turn.effects.push({ kind: 'send-to-library', message });
      return;
    case 'call':
      // Some services of Pacemaker only acknowledge a request by their response, and send the answer as an event.
      if (message.kind !== channel.call.answeredBy) return;
      closeChannel(turn, id, channel);
      continueTranslation(turn, channel, channel.call.resume(message.body));
      return;
    case 'tool':
      passToTool(turn, channel.client, message);
      return;
  }
}

/** A response is the reply to a request of the tool, and an event is a notification. */
function passToTool(
  turn: Turn,
  client: ClientId,
  message: Exclude<ChannelOutput, { readonly kind: 'destroy' }>,
): void {
  if (message.kind === 'response') {
    reply(turn, { client, request: message.id }, readOwnReply(message.body));
    return;
  }

  const notification = readOwnNotification(message.body);
  if (notification !== undefined) turn.effects.push({ kind: 'notify', client, notification });
}

export function loseChannelsOf(turn: Turn, link: LinkId): void {
  for (const [id, channel] of turn.state.channels) if (channel.link === link) loseChannel(turn, id, channel);
}

/** A request is never sent again: it may have taken effect. A tool is disconnected, because its subscriptions have ended. */
function loseChannel(turn: Turn, id: string, channel: Channel): void {
  updateState(turn, { channels: without(turn.state.channels, id) });
  if (channel.kind === 'library')
    turn.effects.push({ kind: 'send-to-library', message: { kind: 'destroy', channel: id } });
  else if (channel.kind === 'call') reply(turn, channel, NOT_CONNECTED);
  else turn.effects.push({ kind: 'disconnect-client', client: channel.client });
}
