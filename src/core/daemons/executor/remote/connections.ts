/**
 * The connections to remote nodes. `messages/executor-remote.ts` describes them for `pacemakerd`. Invariants:
 *
 * 1. A result counts only for the call that this connection has ordered, by the number in the daemon's reply.
 * 2. Each request for an action gets one result, also if the connection ends. An action whose end is unknown never succeeds.
 * 3. The daemon has no recurring operation of this cluster: each run is ordered. So no change of a monitor is lost.
 * 4. Another client of the daemon ends the connection as lost, unless `migrate_to` has announced it.
 * 5. A lost connection is opened again only by `start` or `migrate_from`.
 * 6. A resource is never unregistered: Pacemaker's daemon would start its next action beside a running one.
 */

import { unreachable } from '../../../base/assert.ts';
import { earliest, type Instant, milliseconds } from '../../../base/time.ts';
import type { ConnectionListing, ExecutorRequest } from '../../../messages/executor.ts';
import type { ConnectionRequest } from '../../../messages/executor-remote.ts';
import { refuseTask } from '../../../messages/node-tasks.ts';
import { HINT_NOTIFICATION, type RemoteMessage, type RemoteReply } from '../../../messages/remote.ts';
import type { LinkEvent } from '../../remote-link.ts';
import { handleHint } from '../early-monitor.ts';
import { listNode } from '../listing.ts';
import { isConnectionAction, NO_WORK, type RemoteNode, type Turn } from '../state.ts';
import { handleAnswer } from '../url-checks.ts';
import { abandonCalls, continueCalls, findCallDeadline, handleCallReply, handleCallResult } from './calls.ts';
import {
  abortChannel,
  destroyChannels,
  handleChannelInput,
  handleChannelOutput,
  releaseHeldMessages,
} from './channels.ts';
import {
  type Connection,
  changeWork,
  isRegistered,
  isUp,
  log,
  sendCommand,
  sendReply,
} from './connection.ts';
import { continueConnectionActions, handlePokeReply } from './connection-actions.ts';
import { createClosedConnection } from './connection-state.ts';
import { continueAttempts, finishRegistration, handleEndOfLink, loseConnection, register } from './link.ts';
import { reportTask } from './tasks.ts';

const createClosedNode = (node: string): RemoteNode => ({ ...createClosedConnection(node), work: NO_WORK });

/** Changes a connection, and then does all that has become possible or due. */
export function changeConnection(turn: Turn, node: string, change?: (connection: Connection) => void): void {
  const connection: Connection = { ...(turn.state.remoteNodes.get(node) ?? createClosedNode(node)) };
  change?.(connection);
  continueAttempts(turn, connection);
  continueConnectionActions(turn, connection);
  if (isUp(connection)) {
    continueCalls(turn, connection);
    continueConnectionActions(turn, connection);
  }
  if (!isUp(connection)) abandonCalls(turn, connection);
  releaseHeldMessages(turn, connection);
  connection.deadline = earliest(
    connection.attempts?.nextAt,
    connection.held?.until,
    findCallDeadline(connection),
  );
  const remoteNodes = new Map(turn.state.remoteNodes);
  if (connection.phase === 'closed') remoteNodes.delete(node);
  else remoteNodes.set(node, connection);
  turn.state = { ...turn.state, remoteNodes };
}

/** Continues the connections that have a deadline now, or whose resource has an action that is new, cancelled or late. */
export function continueConnections(turn: Turn, runsBefore: Turn['state']['runs']): void {
  const isDue = (time: Instant | undefined) => time !== undefined && time <= turn.env.now;
  for (const run of turn.state.runs.values()) {
    if (run.kind !== 'action' || !isConnectionAction(run.action)) continue;
    if (run !== runsBefore.get(run.effect) || isDue(run.deadline))
      changeConnection(turn, run.action.resource);
  }
  for (const { node, deadline } of turn.state.remoteNodes.values())
    if (isDue(deadline)) changeConnection(turn, node);
}

/** `handle` is the function for the same request without a node. */
export function handleRequestForNode(turn: Turn, node: string, handle: (turn: Turn) => void): void {
  changeConnection(turn, node, connection => changeWork(turn, connection, handle));
}

/** A daemon of 0.5.0 refuses this command, and its start continues. */
export function interruptRemoteStart(turn: Turn, node: string, resource: string): void {
  changeConnection(turn, node, connection => {
    if (isRegistered(connection) && connection.daemon?.supportsOptions)
      sendCommand(turn, connection, {
        kind: 'cancel',
        resource,
        operation: 'start',
        interval: milliseconds(0),
      });
  });
}

export function findRequestedNode(request: ExecutorRequest): string | undefined {
  if (request.kind === 'execute') return request.action.node;
  const { kind } = request;
  return kind === 'cancel' || kind === 'forget' || kind === 'metadata' ? request.node : undefined;
}

export function handleConnectionRequest(turn: Turn, request: ConnectionRequest): void {
  changeConnection(turn, request.node, connection => {
    if (request.kind === 'node-fenced') {
      if (isUp(connection)) loseConnection(turn, connection, 'the node was fenced');
    } else if (request.kind === 'answer-shutdown') {
      if (connection.shutdown !== 'requested') return;
      connection.shutdown = request.isAccepted ? 'accepted' : 'refused';
      if (isRegistered(connection))
        sendCommand(turn, connection, { kind: 'shutdown-answer', isAccepted: request.isAccepted });
    } else if (!isRegistered(connection)) return;
    else if (request.kind === 'channel') handleChannelOutput(turn, connection, request.message);
    else sendCommand(turn, connection, { kind: 'check', watchdogTimeout: request.timeout });
  });
}

export function handleLinkEvent(turn: Turn, event: LinkEvent): void {
  const node = [...turn.state.remoteNodes.values()].find(({ link }) => link?.id === event.link)?.node;
  if (node === undefined) return;
  changeConnection(turn, node, connection => {
    if (event.kind === 'link-opened') register(turn, connection);
    else if (event.kind === 'link-message') handleMessage(turn, connection, event.message);
    else
      handleEndOfLink(turn, connection, {
        reason: event.reason,
        ...(event.isLocalProblem && { lasts: 'here' }),
      });
  });
}

function handleMessage(turn: Turn, connection: Connection, message: RemoteMessage): void {
  connection.silenceDeadline = undefined;
  if (message.kind !== 'reply' && !isRegistered(connection)) return;
  switch (message.kind) {
    case 'reply':
      handleReply(turn, connection, message);
      return;
    case 'result':
      handleCallResult(turn, connection, message);
      return;
    case 'new-client':
      handleNewClient(turn, connection);
      return;
    case 'channel':
      handleChannelInput(turn, connection, message.message);
      return;
    case 'unreadable-request':
      log(
        turn,
        connection,
        'warning',
        'refused the request of a tool: Pacemaker 2.1 cannot send <, & or " after a character outside ASCII',
      );
      abortChannel(turn, connection, message.channel);
      return;
    case 'shutdown-request':
      log(turn, connection, 'notice', 'pacemaker-remoted requests a shutdown');
      connection.shutdown = 'requested';
      sendReply(turn, { kind: 'connection', node: connection.node, change: { kind: 'shutdown-requested' } });
      return;
    case 'notification': {
      const { name, resource } = message;
      if (name !== HINT_NOTIFICATION || resource === undefined) return;
      changeWork(turn, connection, inner => handleHint(inner, resource, 'pacemaker-remoted has sent a hint'));
      return;
    }
    default:
      unreachable(message);
  }
}

function handleReply(turn: Turn, connection: Connection, reply: RemoteReply): void {
  const { link } = connection;
  const purpose = link?.pending.get(reply.id);
  if (link === undefined || purpose === undefined) return;
  const pending = new Map(link.pending);
  if (reply.answer?.kind !== 'overdue') pending.delete(reply.id);
  connection.link = { ...link, pending };
  if (purpose.kind === 'register') finishRegistration(turn, connection, reply);
  else if (purpose.kind === 'poke') handlePokeReply(turn, connection, purpose.run);
  else if (purpose.kind === 'run-task')
    reportTask(
      turn,
      purpose.id,
      reply.taskAnswer ??
        refuseTask('failed', `pacemaker-remoted has refused the request (error ${reply.code})`),
    );
  else if (purpose.kind === 'request-url') {
    // A daemon that obeys the next holder already refuses the request.
    const { answer } = reply;
    if (answer !== undefined)
      changeWork(turn, connection, inner => handleAnswer(inner, { ...purpose, answer }));
  } else handleCallReply(turn, connection, purpose.run, reply.code);
}

function handleNewClient(turn: Turn, connection: Connection): void {
  if (connection.successor === undefined) {
    loseConnection(turn, connection, 'another client has connected to pacemaker-remoted');
    return;
  }
  connection.successor = 'connected';
  connection.phase = 'leaving';
}

/** After `pacemakerd` has disconnected, or has got the reply `listed`. */
export function updateChannels(turn: Turn): void {
  for (const { node, channels, held } of turn.state.remoteNodes.values()) {
    if (held !== undefined) changeConnection(turn, node);
    else if (channels.size > 0 && !turn.state.isListed)
      changeConnection(turn, node, connection => destroyChannels(turn, connection));
  }
}

export function listConnections({ state }: Turn): readonly ConnectionListing[] {
  const results = Map.groupBy(state.unacknowledged, ({ action }) => action.node);
  return [...new Set([...state.remoteNodes.keys(), ...results.keys()])].flatMap(node => {
    if (node === undefined) return [];
    const { phase, openedBy, daemon, clientId, shutdown, work } =
      state.remoteNodes.get(node) ?? createClosedNode(node);
    return {
      node,
      phase,
      ...(openedBy && { openedBy }),
      ...(daemon && { daemon }),
      ...(clientId && { clientId }),
      ...(shutdown && { shutdown }),
      ...listNode(work, results.get(node) ?? []),
    };
  });
}
