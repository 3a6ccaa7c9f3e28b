/**
 * Tools on remote nodes. The executor passes their channels on, and each becomes a client of the daemons. Invariants:
 *
 * 1. The user of a channel is the name of its node, whatever the node reports: ACLs decide what the node may do.
 * 2. Clients of channels have negative ids. Their replies and notifications never reach the world.
 * 3. A channel ends with `destroy` from either side, with a `new` for its id, or with the connection to the executor. `destroy` is never
 *    answered.
 * 4. An exception during the translation of a message ends only its channel.
 */

import { unreachable } from '../../base/assert.ts';
import type { Turn as MachineTurn } from '../../base/turn.ts';
import * as channel from '../../ipc/channel.ts';
import { MESSAGE_FLAGS } from '../../ipc/exchange.ts';
import type { ChannelInput, ChannelOutput } from '../../messages/remote.ts';
import { type NodeName, nodeName } from '../../model/names.ts';
import type { ClientId, SupervisorEffect, SupervisorEnv, SupervisorEvent } from '../contract.ts';
import { hostNow } from '../host-clock.ts';

interface Address {
  readonly node: NodeName;
  /** The id of the channel, which the daemon on the node has chosen. */
  readonly id: string;
}

export interface Channels {
  readonly open: ReadonlyMap<ClientId, Address & { readonly state: channel.State }>;
  readonly count: number;
}

export const NO_CHANNELS: Channels = { open: new Map(), count: 0 };

export const MAX_CHANNELS_OF_NODE = 500;

interface WithChannels {
  readonly channels: Channels;
}

type Result<State> = readonly [State, readonly SupervisorEffect[]];
type Step<State> = (state: State, event: SupervisorEvent, env: SupervisorEnv) => Result<State>;

/** `post` runs a further step of the daemons, so `effects` grows while it is read. */
interface Turn<State extends WithChannels = WithChannels>
  extends MachineTurn<State, SupervisorEffect, SupervisorEnv> {
  readonly post: (event: SupervisorEvent) => void;
}

/** Runs a step of the daemons, and the further steps that the tools on remote nodes cause. */
export function stepWithChannels<State extends WithChannels>(
  stepDaemons: Step<State>,
  state: State,
  event: SupervisorEvent,
  env: SupervisorEnv,
): Result<State> {
  // Most steps concern no channel, and save the work below.
  const input = event.kind === 'executor-reply' && event.reply.kind === 'channel' ? event.reply : undefined;
  if (input === undefined && state.channels.open.size === 0) return stepDaemons(state, event, env);

  const post = (next: SupervisorEvent) => {
    const [nextState, effects] = stepDaemons(turn.state, next, env);
    turn.state = nextState;
    for (const effect of effects) turn.effects.push(effect);
  };
  const turn: Turn<State> = { state, effects: [], env, post };
  post(event);
  if (input !== undefined) receiveMessage(turn, nodeName(input.node), input.message);

  // Invariant 3: no `destroy` can arrive without the executor, so the clients would stay for ever.
  if (event.kind === 'executor-disconnected')
    for (const client of state.channels.open.keys()) closeChannel(turn, client);

  // Invariant 2: these clients have no socket. A reply to a channel can cause its next request, whose effects this loop reads, too.
  const worldEffects: SupervisorEffect[] = [];
  for (const effect of turn.effects) {
    if (effect.kind === 'reply' && effect.client < 0) stepChannel(turn, effect.client, effect);
    else if (effect.kind === 'notify' && effect.client < 0)
      stepChannel(turn, effect.client, { kind: 'notification', notification: effect.notification });
    else worldEffects.push(effect);
  }
  return [turn.state, worldEffects];
}

/** Handles a message from a tool on a remote node: a request, or the begin or the end of its channel. */
function receiveMessage(turn: Turn, node: NodeName, message: ChannelInput): void {
  const address = { node, id: message.channel };
  const channelsOfNode = [...turn.state.channels.open].filter(([, entry]) => entry.node === node);
  const [client] = channelsOfNode.find(([, { id }]) => id === address.id) ?? [];

  if (message.kind === 'request') {
    const { id, flags, body } = message;
    const wantsResponse = (flags & MESSAGE_FLAGS.wantsResponse) !== 0;
    // The channel has ended on this side, and its tool would wait for ever.
    if (client === undefined) send(turn, node, { kind: 'destroy', channel: address.id });
    else stepChannel(turn, client, { kind: 'message', message: { id, wantsResponse, body } });
    return;
  }

  // The message `new` ends a channel with the same id, too, whose replies would otherwise reach the new tool.
  if (client !== undefined) closeChannel(turn, client);
  if (message.kind === 'destroy') return;

  // A remote node must not use up the memory of its holder.
  if (channelsOfNode.length >= MAX_CHANNELS_OF_NODE)
    refuse(turn, address, `${channelsOfNode.length} tools are connected`);
  else if (channel.isService(message.service)) openChannel(turn, address, message.service);
  else refuse(turn, address, `there is no service ${message.service.slice(0, 40)}`);
}

function openChannel(turn: Turn, address: Address, service: channel.Service): void {
  const count = turn.state.channels.count + 1;
  const open = new Map(turn.state.channels.open).set(-count, { ...address, state: channel.open(service) });
  turn.state = { ...turn.state, channels: { open, count } };
}

function closeChannel(turn: Turn, client: ClientId): void {
  // A tool can end without waiting for its writes. `closed` sends the writes that are still queued, while the client exists.
  stepChannel(turn, client, { kind: 'closed' });
  deleteChannel(turn, client);
}

function deleteChannel(turn: Turn, client: ClientId): void {
  const open = new Map(turn.state.channels.open);
  if (!open.delete(client)) return;
  turn.state = { ...turn.state, channels: { ...turn.state.channels, open } };
  turn.post({ kind: 'client-disconnected', client });
}

/** Passes an event to the translation of a channel, and performs its effects. */
function stepChannel(turn: Turn, client: ClientId, event: channel.Event): void {
  const { channels } = turn.state;
  const entry = channels.open.get(client);
  if (entry === undefined) return;

  try {
    const context = { remoteNode: entry.node, id: entry.id, now: hostNow(turn.env) };
    const [state, effects] = channel.step(entry.state, event, context);
    const open = new Map(channels.open).set(client, { ...entry, state });
    turn.state = { ...turn.state, channels: { ...channels, open } };
    for (const effect of effects) performEffect(turn, client, entry, effect);
  } catch (error) {
    // Invariant 4: the input of a remote node must not end `pacemakerd`.
    const description = String(error instanceof Error ? error.stack : error).replace(/\n\s*/g, ' ');
    const text = `disconnected a tool on ${entry.node}, whose request caused an error in this program: ${description}`;
    turn.effects.push({ kind: 'log', level: 'crit', text });
    send(turn, entry.node, { kind: 'destroy', channel: entry.id });
    deleteChannel(turn, client);
  }
}

/** Performs an effect of a channel's translation: as an event for the daemons, a message to the tool, or an entry in the log. */
function performEffect(turn: Turn, client: ClientId, address: Address, effect: channel.Effect): void {
  const { node, id } = address;
  switch (effect.kind) {
    case 'connect':
      // Invariant 1: root on a remote node could claim any account.
      turn.post({
        kind: 'client-connected',
        client,
        identity: { user: node, groups: [], name: effect.name },
      });
      return;
    case 'request':
      turn.post({ ...effect, kind: 'client-request', client });
      return;
    case 'response':
    case 'event':
      // A response has the id of the tool's message. An event has none: it is a notification, or an answer that follows the response.
      send(turn, node, { ...effect, channel: id });
      return;
    case 'problem':
      // A request has failed, and Pacemaker's protocol has no way to report that to the tool.
      turn.effects.push({ kind: 'log', level: 'warning', text: `a tool on ${node}: ${effect.text}` });
      return;
    case 'close':
      // The end of its channel is the only failure that the tool notices before its timeout.
      refuse(turn, address, effect.reason);
      deleteChannel(turn, client);
      return;
    default:
      unreachable(effect);
  }
}

function refuse(turn: Turn, { node, id }: Address, reason: string): void {
  turn.effects.push({ kind: 'log', level: 'warning', text: `disconnected a tool on ${node}: ${reason}` });
  send(turn, node, { kind: 'destroy', channel: id });
}

function send(turn: Turn, node: NodeName, message: ChannelOutput): void {
  turn.effects.push({ kind: 'send-to-executor', request: { kind: 'channel', node, message } });
}
