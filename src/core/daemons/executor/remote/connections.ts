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

/** Changes a connection, and then does all work that has become possible or due. Every change of a connection passes through here. */
export function changeConnection(turn: Turn, node: string, change?: (connection: Connection) => void): void {
  const connection: Connection = { ...(turn.state.remoteNodes.get(node) ?? createClosedNode(node)) };
  change?.(connection);

  continueAttempts(turn, connection);
  continueConnectionActions(turn, connection);
  if (isUp(connection)) {
    continueCalls(turn, connection);
    // A call can have ended or lost the connection, and a monitor, `migrate_to` or stop of the connection may wait for that.
    continueConnectionActions(turn, connection);
  }

  // Invariant 2. The steps above can have ended the connection, so this is no `else`.
  if (!isUp(connection)) abandonCalls(turn, connection);
  releaseHeldMessages(turn, connection);

  connection.deadline = earliest(
    connection.attempts?.nextAt,
    connection.held?.until,
    findCallDeadline(connection),
  );

  // A closed connection needs no entry, which would outlast the removal of its node.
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

/** Handles a request for a remote node by `handle`, the function for the same request without a node. */
export function handleRequestForNode(turn: Turn, node: string, handle: (turn: Turn) => void): void {
  changeConnection(turn, node, connection => changeWork(turn, connection, handle));
}

/** Only our daemon can interrupt a start. On another one, the start continues. */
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

/** The daemon refuses a request before the registration of its link, so until then a message for it is dropped, or kept for later. */
export function handleConnectionRequest(turn: Turn, request: ConnectionRequest): void {
  changeConnection(turn, request.node, connection => {
    switch (request.kind) {
      case 'node-fenced':
        // A host that was switched off does not close its link. An attempt to connect continues: it waits for the reboot.
        if (isUp(connection)) loseConnection(turn, connection, 'the node was fenced');
        return;
      case 'answer-shutdown':
        answerShutdown(turn, connection, request);
        return;
      case 'channel':
        if (isRegistered(connection)) handleChannelOutput(turn, connection, request.message);
        return;
      case 'check-watchdog':
        if (isRegistered(connection))
          sendCommand(turn, connection, { kind: 'check', watchdogTimeout: request.timeout });
        else connection.unsentWatchdogTimeout = request.timeout;
        return;
    }
  });
}

function answerShutdown(
  turn: Turn,
  connection: Connection,
  { isAccepted }: { readonly isAccepted: boolean },
): void {
  // The request has its answer already, or was that of an earlier connection.
  if (connection.shutdown !== 'requested') return;

  connection.shutdown = isAccepted ? 'accepted' : 'refused';
  if (isRegistered(connection)) sendCommand(turn, connection, { kind: 'shutdown-answer', isAccepted });
}

export function handleLinkEvent(turn: Turn, event: LinkEvent): void {
  const node = [...turn.state.remoteNodes.values()].find(({ link }) => link?.id === event.link)?.node;
  // The link was closed by this side meanwhile.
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

/** Handles a message from the daemon of a remote node. */
function handleMessage(turn: Turn, connection: Connection, message: RemoteMessage): void {
  // Any message shows that the daemon is alive, as the answer to a poke would.
  connection.silenceDeadline = undefined;

  // Before the reply to `register`, a notification is about another holder, or about this link's own arrival.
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
    case 'unreadable-request': {
      // Only the tool gets an error. The end of the connection would have the node fenced.
      const text =
        'refused the request of a tool: Pacemaker 2.1 cannot send <, & or " after a character outside ASCII';
      log(turn, connection, 'warning', text);
      abortChannel(turn, connection, message.channel);
      return;
    }
    case 'shutdown-request':
      // The daemon waits until the cluster has stopped its resources, which `pacemakerd` has to request.
      log(turn, connection, 'notice', 'pacemaker-remoted requests a shutdown');
      connection.shutdown = 'requested';
      sendReply(turn, { kind: 'connection', node: connection.node, change: { kind: 'shutdown-requested' } });
      return;
    case 'notification': {
      // Other notifications only repeat a reply. A hint is for this executor, which has the timers of the monitors.
      const { name, resource } = message;
      if (name !== HINT_NOTIFICATION || resource === undefined) return;
      changeWork(turn, connection, inner => handleHint(inner, resource, 'pacemaker-remoted has sent a hint'));
      return;
    }
    default:
      unreachable(message);
  }
}

/** Passes a reply to the code that has sent its request. A request without a purpose, such as `acknowledge`, needs no reply. */
function handleReply(turn: Turn, connection: Connection, reply: RemoteReply): void {
  const { link } = connection;
  const purpose = link?.pending.get(reply.id);
  if (link === undefined || purpose === undefined) return;

  // After the outcome `overdue`, the request for a URL gets another reply.
  const pending = new Map(link.pending);
  if (reply.answer?.kind !== 'overdue') pending.delete(reply.id);
  connection.link = { ...link, pending };

  switch (purpose.kind) {
    case 'register':
      finishRegistration(turn, connection, reply);
      return;
    case 'poke':
      handlePokeReply(turn, connection, purpose.run);
      return;
    case 'execute':
      handleCallReply(turn, connection, purpose.run, reply.code);
      return;
    case 'run-task': {
      const refusal = refuseTask('failed', `pacemaker-remoted has refused the request (error ${reply.code})`);
      reportTask(turn, purpose.id, reply.taskAnswer ?? refusal);
      return;
    }
    case 'request-url': {
      // A reply without an answer is the refusal of a daemon that obeys the next holder already. That is no failure of the service.
      const { answer } = reply;
      if (answer !== undefined)
        changeWork(turn, connection, inner => handleAnswer(inner, { ...purpose, answer }));
      return;
    }
  }
}

/** Invariant 4: two holders must not give orders to one node, and only `migrate_to` announces a successor. */
function handleNewClient(turn: Turn, connection: Connection): void {
  if (connection.successor === undefined) {
    loseConnection(turn, connection, 'another client has connected to pacemaker-remoted');
    return;
  }

  connection.successor = 'connected';
  connection.phase = 'leaving';
}

/** Ends the channels of a `pacemakerd` that has disconnected, and sends the held messages to one that has got the reply `listed`. */
export function updateChannels(turn: Turn): void {
  for (const { node, channels, held } of turn.state.remoteNodes.values()) {
    if (held !== undefined) changeConnection(turn, node);
    else if (channels.size > 0 && !turn.state.isListed)
      changeConnection(turn, node, connection => destroyChannels(turn, connection));
  }
}

/** Lists the connections for the reply `listed`, also a closed one whose results are not acknowledged yet. */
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
