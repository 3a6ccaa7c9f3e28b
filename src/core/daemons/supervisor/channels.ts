/**
 * Tools on remote nodes. The executor passes their channels on, and each becomes a client of the daemons. Invariants:
 *
 * 1. The user of a channel is the name of its node, whatever the node reports: ACLs decide what the node may do.
 * 2. Clients of channels have negative ids. Their replies and notifications never reach the world.
 * 3. A channel ends with `destroy` from either side, or with the connection to the executor. `destroy` is never answered.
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
  /** Chosen by the daemon on the node. */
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

/** `effects` grows while it is read. */
interface Turn<State extends WithChannels = WithChannels>
  extends MachineTurn<State, SupervisorEffect, SupervisorEnv> {
  readonly post: (event: SupervisorEvent) => void;
}

/** Adds the channels to a step of the daemons. */
export function stepWithChannels<State extends WithChannels>(
  stepDaemons: Step<State>,
  state: State,
  event: SupervisorEvent,
  env: SupervisorEnv,
): Result<State> {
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
  if (event.kind === 'executor-disconnected')
    for (const client of state.channels.open.keys()) closeChannel(turn, client);
  const worldEffects: SupervisorEffect[] = [];
  for (const effect of turn.effects) {
    if (effect.kind === 'reply' && effect.client < 0) stepChannel(turn, effect.client, effect);
    else if (effect.kind === 'notify' && effect.client < 0)
      stepChannel(turn, effect.client, { kind: 'notification', notification: effect.notification });
    else worldEffects.push(effect);
  }
  return [turn.state, worldEffects];
}

function receiveMessage(turn: Turn, node: NodeName, message: ChannelInput): void {
  const address = { node, id: message.channel };
  const siblings = [...turn.state.channels.open].filter(([, entry]) => entry.node === node);
  const [client] = siblings.find(([, { id }]) => id === address.id) ?? [];
  if (message.kind === 'request') {
    const { id, flags, body } = message;
    const wantsResponse = (flags & MESSAGE_FLAGS.wantsResponse) !== 0;
    if (client === undefined) send(turn, node, { kind: 'destroy', channel: address.id });
    else stepChannel(turn, client, { kind: 'message', message: { id, wantsResponse, body } });
    return;
  }
  if (client !== undefined) closeChannel(turn, client);
  if (message.kind === 'destroy') return;
  if (siblings.length >= MAX_CHANNELS_OF_NODE)
    refuse(turn, address, `${siblings.length} tools are connected`);
  else if (channel.isService(message.service)) openChannel(turn, address, message.service);
  else refuse(turn, address, `there is no service ${message.service.slice(0, 40)}`);
}

function openChannel(turn: Turn, address: Address, service: channel.Service): void {
  const count = turn.state.channels.count + 1;
  const open = new Map(turn.state.channels.open).set(-count, { ...address, state: channel.open(service) });
  turn.state = { ...turn.state, channels: { open, count } };
}

function closeChannel(turn: Turn, client: ClientId): void {
  stepChannel(turn, client, { kind: 'closed' });
  deleteChannel(turn, client);
}

function deleteChannel(turn: Turn, client: ClientId): void {
  const open = new Map(turn.state.channels.open);
  if (!open.delete(client)) return;
  turn.state = { ...turn.state, channels: { ...turn.state.channels, open } };
  turn.post({ kind: 'client-disconnected', client });
}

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
    const description = String(error instanceof Error ? error.stack : error).replace(/\n\s*/g, ' ');
    const text = `disconnected a tool on ${entry.node}, whose request caused an error in this program: ${description}`;
    turn.effects.push({ kind: 'log', level: 'crit', text });
    send(turn, entry.node, { kind: 'destroy', channel: entry.id });
    deleteChannel(turn, client);
  }
}

function performEffect(turn: Turn, client: ClientId, address: Address, effect: channel.Effect): void {
  const { node, id } = address;
  switch (effect.kind) {
    case 'connect':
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
      send(turn, node, { ...effect, channel: id });
      return;
    case 'problem':
      turn.effects.push({ kind: 'log', level: 'warning', text: `a tool on ${node}: ${effect.text}` });
      return;
    case 'close':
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
