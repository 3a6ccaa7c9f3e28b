/**
 * Passes the requests of programs on this host to the holder. A channel stays with the connection on which it was opened.
 * Our tools use the service `pacemaker-ts` of our cluster; for Pacemaker, each request is translated.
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

export function handleLibraryMessage(turn: Turn, message: ChannelInput): void {
  const { channel } = message;
  const link = message.kind === 'new' ? findChannelLink(turn.state) : turn.state.channels.get(channel)?.link;
  if (link === undefined) {
    if (message.kind !== 'destroy')
      turn.effects.push({ kind: 'send-to-library', message: { kind: 'destroy', channel } });
    return;
  }
  if (message.kind === 'new') setChannel(turn, channel, { kind: 'library', link });
  if (message.kind === 'destroy') updateState(turn, { channels: without(turn.state.channels, channel) });
  send(turn, link, { kind: 'channel', message });
}

export function handleClientRequest(turn: Turn, { client, request }: Requester, body: ClientRequest): void {
  const link = findChannelLink(turn.state);
  if (link === undefined || turn.state.holder?.keepsResults !== true) {
    continueTranslation(
      turn,
      { client, request },
      link === undefined ? { reply: NOT_CONNECTED } : translateForPacemaker(body),
    );
    return;
  }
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

export function handleHolderMessage(turn: Turn, link: LinkId, message: ChannelOutput): void {
  const id = message.channel;
  const channel = turn.state.channels.get(id);
  if (channel?.link !== link) {
    if (message.kind !== 'destroy')
      send(turn, link, { kind: 'channel', message: { kind: 'destroy', channel: id } });
  } else if (message.kind === 'destroy') {
    loseChannel(turn, id, channel);
  } else if (channel.kind === 'library') {
    turn.effects.push({ kind: 'send-to-library', message });
  } else if (channel.kind === 'call') {
    if (message.kind !== channel.call.answeredBy) return;
    closeChannel(turn, id, channel);
    continueTranslation(turn, channel, channel.call.resume(message.body));
  } else if (message.kind === 'response') {
    reply(turn, { client: channel.client, request: message.id }, readOwnReply(message.body));
  } else {
    const notification = readOwnNotification(message.body);
    if (notification !== undefined)
      turn.effects.push({ kind: 'notify', client: channel.client, notification });
  }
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
