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

/** Updates the open channels for a message of a tool, and passes it to `pacemakerd`. */
export function handleChannelInput(turn: Turn, connection: Connection, message: ChannelInput): void {
  const { kind, channel } = message;
  const isOpen = connection.channels.has(channel);

  // Both sides can end a channel at the same time. An answer to `destroy` would go back and forth for ever.
  if (kind === 'destroy' && !isOpen) return;

  // The two sides disagree about the channel. Its end gives the tool an error, where it would otherwise wait.
  const isUnexpected = (kind === 'new' && isOpen) || (kind === 'request' && !isOpen);
  if (isUnexpected) {
    abortChannel(turn, connection, channel);
    return;
  }

  // A remote node must not use up the memory of its holder.
  if (kind === 'new' && connection.channels.size >= MAX_CHANNELS) {
    log(turn, connection, 'warning', `refused a tool, because ${MAX_CHANNELS} are connected`);
    abortChannel(turn, connection, channel);
    return;
  }

  if (kind === 'new') connection.channels = new Set(connection.channels).add(channel);
  if (kind === 'destroy') removeChannel(connection, channel);
  deliver(turn, connection, message);
}

/** Sends a message to `pacemakerd`, or holds it, within limits, until one is ready. */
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

/** Sends the held messages if `pacemakerd` is ready, and ends their channels if it takes too long. */
export function releaseHeldMessages(turn: Turn, connection: Connection): void {
  const { held } = connection;
  if (held === undefined) return;
  if (turn.state.isListed) {
    connection.held = undefined;
    for (const message of held.messages) deliver(turn, connection, message);
  } else if (held.until <= turn.env.now) destroyChannels(turn, connection);
}

/** Ends all channels while no `pacemakerd` is connected. The tools get an error. */
export function destroyChannels(turn: Turn, connection: Connection): void {
  for (const channel of connection.channels)
    sendCommand(turn, connection, { kind: 'channel', message: { kind: 'destroy', channel } });
  connection.channels = new Set();
  connection.held = undefined;
}

/** Ends all channels after the end of their link, so that `pacemakerd` deletes their clients. */
export function reportEndOfChannels(turn: Turn, connection: Connection): void {
  if (turn.state.isListed)
    for (const channel of connection.channels) deliver(turn, connection, { kind: 'destroy', channel });
  connection.channels = new Set();
  connection.held = undefined;
}
