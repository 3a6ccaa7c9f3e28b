/**
 * Passes the messages of tools on a remote node to `pacemakerd`, and its answers back. While `pacemakerd` restarts, new
 * channels wait for it, so that an agent's command is slow but does not fail.
 */
import { addDuration, seconds } from '../../../base/time.ts';
import type { ChannelInput, ChannelOutput } from '../../../messages/remote.ts';
import type { Turn } from '../state.ts';
import { type Connection, log, sendCommand, sendReply } from './connection.ts';

const MAX_CHANNELS = 1024;
const MAX_HELD_MESSAGES = 256;
const MAX_HOLD = seconds(10);

export function handleChannelInput(turn: Turn, connection: Connection, message: ChannelInput): void {
  const { kind, channel } = message;
  const isOpen = connection.channels.has(channel);
  if (kind === 'destroy') {
    if (!isOpen) return;
    removeChannel(connection, channel);
  } else if (isOpen !== (kind === 'request')) {
    abortChannel(turn, connection, channel);
    return;
  } else if (kind === 'new') {
    if (connection.channels.size >= MAX_CHANNELS) {
      log(turn, connection, 'warning', `refused a tool, because ${MAX_CHANNELS} are connected`);
      abortChannel(turn, connection, channel);
      return;
    }
    connection.channels = new Set(connection.channels).add(channel);
  }
  deliver(turn, connection, message);
}

function deliver(turn: Turn, connection: Connection, message: ChannelInput): void {
  if (turn.state.isListed) {
    sendReply(turn, { kind: 'channel', node: connection.node, message });
    return;
  }
  const { messages = [], until = addDuration(turn.env.now, MAX_HOLD) } = connection.held ?? {};
  connection.held = { messages: [...messages, message], until };
  if (messages.length >= MAX_HELD_MESSAGES) destroyChannels(turn, connection);
}

export function handleChannelOutput(turn: Turn, connection: Connection, message: ChannelOutput): void {
  if (!connection.channels.has(message.channel)) return;
  if (message.kind === 'destroy') removeChannel(connection, message.channel);
  sendCommand(turn, connection, { kind: 'channel', message });
}

/** Ends a channel at both sides. */
export function abortChannel(turn: Turn, connection: Connection, channel: string): void {
  const message = { kind: 'destroy', channel } as const;
  sendCommand(turn, connection, { kind: 'channel', message });
  handleChannelInput(turn, connection, message);
}

function removeChannel(connection: Connection, channel: string): void {
  const channels = new Set(connection.channels);
  channels.delete(channel);
  connection.channels = channels;
}

export function releaseHeldMessages(turn: Turn, connection: Connection): void {
  const { held } = connection;
  if (held === undefined) return;
  if (turn.state.isListed) {
    connection.held = undefined;
    for (const message of held.messages) deliver(turn, connection, message);
  } else if (held.until <= turn.env.now) destroyChannels(turn, connection);
}

/** For a `pacemakerd` that is not connected: the tools get an error. */
export function destroyChannels(turn: Turn, connection: Connection): void {
  for (const channel of connection.channels)
    sendCommand(turn, connection, { kind: 'channel', message: { kind: 'destroy', channel } });
  connection.channels = new Set();
  connection.held = undefined;
}

/** For a link that has ended. */
export function reportEndOfChannels(turn: Turn, connection: Connection): void {
  if (turn.state.isListed)
    for (const channel of connection.channels) deliver(turn, connection, { kind: 'destroy', channel });
  connection.channels = new Set();
  connection.held = undefined;
}
