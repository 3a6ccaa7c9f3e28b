/** The connection to one remote node during a step, and its ways to the daemon, to `pacemakerd` and to the log. */
import type { ConnectionReply } from '../../../messages/executor-remote.ts';
import type { RemoteCommand } from '../../../messages/remote.ts';
import type { ExecutorEffect, LogLevel } from '../../contract.ts';
import type { RemoteNode, Turn } from '../state.ts';
import type { Purpose } from './connection-state.ts';

/** A copy of the state that may be changed. The copy must not be kept after the step. */
export type Connection = { -readonly [Key in keyof RemoteNode]: RemoteNode[Key] };

export const isRegistered = ({ link }: Connection): boolean => link?.registeredAt !== undefined;

/** Whether the daemon can be reached, or will be again in a moment. */
export const isUp = ({ phase }: Connection): boolean => phase === 'open' || phase === 'leaving';

/** Sends a request to the daemon, if there is a link. With a `purpose`, its reply is handled. */
export function sendCommand(
  turn: Turn,
  connection: Connection,
  command: RemoteCommand,
  purpose?: Purpose,
): void {
  const { link } = connection;
  if (link === undefined) return;

  const id = link.nextRequest;
  const pending = purpose === undefined ? link.pending : new Map(link.pending).set(id, purpose);
  // Pacemaker reads the id as a signed number of 32 bits.
  connection.link = { ...link, nextRequest: (id % 0x7fff_ffff) + 1, pending };
  turn.effects.push({ kind: 'send-on-link', link: link.id, request: { id, ...command } });
}

export function sendReply({ state, effects }: Turn, reply: ConnectionReply): void {
  if (state.connected) effects.push({ kind: 'reply', reply });
}

export function log({ effects }: Turn, { node }: Connection, level: LogLevel, text: string): void {
  effects.push({ kind: 'log', level, text: `remote node ${node}: ${text}` });
}

/**
 * Applies a function for local actions to the actions of the remote node. So they have the same queues and timers, and
 * their results join the local ones. Nothing is done to processes or files of this host.
 */
export function changeWork(turn: Turn, connection: Connection, change: (turn: Turn) => void): void {
  const inner: Turn = { ...turn, state: { ...turn.state, ...connection.work }, effects: [] };
  change(inner);

  // The records of the resources belong to the remote node. The counters and the results are shared by all nodes.
  const { queues, queueIndex, runs, resourceActions, activeResources, metadataRequests, failingUntil } =
    inner.state;
  const { stoppedResources, checks, verdicts, nextEffect, nextResult, unacknowledged } = inner.state;
  connection.work = {
    queues,
    queueIndex,
    runs,
    resourceActions,
    activeResources,
    stoppedResources,
    metadataRequests,
    failingUntil,
    checks,
    verdicts,
  };
  turn.state = { ...turn.state, nextEffect, nextResult, unacknowledged };

  for (const effect of inner.effects) passEffect(turn, connection, effect);
}

/** Passes on logs, replies and URL requests. Any other effect, such as `spawn`, would act on this host, and is dropped. */
function passEffect(turn: Turn, connection: Connection, effect: ExecutorEffect): void {
  if (effect.kind === 'log') log(turn, connection, effect.level, effect.text);
  if (effect.kind === 'request-url' && isRegistered(connection)) {
    const { request, ...purpose } = effect;
    sendCommand(turn, connection, { kind: 'request-url', request }, purpose);
  }
  if (effect.kind !== 'reply') return;

  // A result has the node in its action.
  const { reply } = effect;
  const needsNode = reply.kind === 'metadata' || reply.kind === 'nothing-to-cancel' || reply.kind === 'check';
  turn.effects.push(needsNode ? { kind: 'reply', reply: { ...reply, node: connection.node } } : effect);
}
