/**
 * Carries a client's request for the log of a resource to the executor of a node, and the answer back. The relay of the client's node
 * checks the permission. The relay of the serving peer, which is that node or the holder of a remote node, finds the agent in the CIB.
 * Invariants:
 *
 * 1. Only a user who may configure resources gets a log. Such a user can run programs as root anyway.
 * 2. A request names a configured resource, never a unit or a path.
 * 3. Each request gets one reply within `LOG_TIMEOUTS_MS.peer`.
 * 4. At most one request is pending for each node, and its answer has at most `MAX_LOG_BYTES`.
 * 5. No line of a log is kept, written to the CIB or logged.
 */

import { unreachable } from '../../base/assert.ts';
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { addDuration, earliest, type Instant, milliseconds } from '../../base/time.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import { canWriteSection } from '../../cib/access/write-access.ts';
import { listClusterNodes, resolveNodeNameInCib } from '../../cib/cluster-nodes.ts';
import { readRemoteStates } from '../../cib/remote-states.ts';
import { peerCan } from '../../cluster/protocol.ts';
import type { ClientReply, LogRequest } from '../../messages/client.ts';
import {
  encodeLogAnswer,
  fitAnswer,
  LOG_TIMEOUTS_MS,
  type LogAnswer,
  type LogMessage,
  refuseLog,
} from '../../messages/resource-log.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import { userOf } from '../client-access.ts';
import type { ClientId } from '../contract.ts';
import type { ClientEvent, DaemonEnv, EffectOf, EventOf, PeerEvent, Tick } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';
import { findLogSource } from './log-source.ts';

/** A request of a client of this node. */
interface SentRequest {
  readonly id: string;
  readonly client: ClientId;
  readonly request: number;
  readonly deadline: Instant;
}

/** A request that the executor of this node has got. */
interface ServedRequest {
  readonly id: string;
  readonly origin: NodeName;
  readonly deadline: Instant;
}

export interface State {
  readonly requestCount: number;
  /** By the node of the log. */
  readonly sent: ReadonlyMap<NodeName, SentRequest>;
  /** By the node of the log. */
  readonly served: ReadonlyMap<NodeName, ServedRequest>;
  /** `outdated`: the executor is that of an earlier release, until `pacemakerd` replaces it. */
  readonly executor: 'absent' | 'outdated' | 'ready';
}

export type Event =
  | ClientEvent<LogRequest>
  | PeerEvent<'logs'>
  | EventOf<'executor-reply' | 'executor-disconnected'>
  | Tick;

export type Effect = EffectOf<'send' | 'reply' | 'send-to-executor'>;

export interface Env extends DaemonEnv {
  readonly cib: XmlElement | undefined;
  readonly peers: Pick<ReadonlySet<NodeName>, 'has'>;
}

type Turn = MachineTurn<State, Effect, Env>;

export const initial: State = { requestCount: 0, sent: new Map(), served: new Map(), executor: 'absent' };

const DENIED: ClientReply = {
  ok: false,
  refusal: 'denied',
  message: 'Permission denied: a log is only for users who may configure resources',
};

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);
  return [turn.state, turn.effects];
}

export function deadline({ sent, served }: State): Instant | undefined {
  if (sent.size === 0 && served.size === 0) return undefined;
  return earliest(...[...sent.values(), ...served.values()].map(request => request.deadline));
}

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'client-request': {
      const reply = sendRequest(turn, event);
      if (reply !== undefined)
        turn.effects.push({ kind: 'reply', client: event.client, request: event.request, reply });
      return;
    }
    case 'message':
      handleMessage(turn, event);
      return;
    case 'executor-reply': {
      const { reply } = event;
      if (reply.kind === 'listed') updateState(turn, { executor: reply.readsLogs ? 'ready' : 'outdated' });
      if (reply.kind === 'log') answerPeer(turn, reply.id, reply.answer);
      return;
    }
    case 'executor-disconnected':
      updateState(turn, { executor: 'absent' });
      for (const { id } of turn.state.served.values()) answerPeer(turn, id, refuseWithoutExecutor(turn));
      return;
    case 'tick':
      endLateRequests(turn);
      return;
    default:
      unreachable(event);
  }
}

function handleMessage(turn: Turn, { from, body }: PeerEvent<'logs'>): void {
  if (body.kind === 'answer') {
    answerClient(turn, body.id, body.answer);
    return;
  }
  const refusal = serveRequest(turn, from, body);
  if (refusal !== undefined) send(turn, from, { kind: 'answer', id: body.id, answer: fitAnswer(refusal) });
}

const refuseWithoutExecutor = ({ env }: Turn): LogAnswer =>
  refuseLog('not-connected', `pacemaker-execd does not run on ${env.node.name}`);

const refuseSecondRequest = (node: NodeName): LogAnswer =>
  refuseLog('failed', `another log of ${node} is being read; try again in a few seconds`);

const toReply = (answer: LogAnswer): ClientReply =>
  answer.kind === 'log'
    ? { ok: true, output: encodeLogAnswer(answer) }
    : { ok: false, refusal: answer.refusal, message: answer.reason };

/** Sends a client's request to the serving peer. Returns the reply if the request is refused at once. */
function sendRequest(turn: Turn, event: ClientEvent<LogRequest>): ClientReply | undefined {
  const { client, request, identity, body } = event;
  const { cib, now, host } = turn.env;
  if (cib === undefined) return toReply(refuseLog('not-connected', 'the CIB has not been read yet'));
  if (!canWriteSection(cib, 'resources', userOf(identity), hostNow(turn.env))) return DENIED;

  const node = resolveNodeNameInCib(cib, body.node);
  const peer = readRemoteStates(cib).get(node)?.holder ?? node;
  const refusal = checkRoute(turn, { node, peer });
  if (refusal !== undefined) return toReply(refusal);

  // With the incarnation, a late answer for an earlier `pacemakerd` cannot reach a client of this one.
  const requestCount = turn.state.requestCount + 1;
  const id = `${host.incarnation}-${requestCount}`;
  const sent = { id, client, request, deadline: addDuration(now, milliseconds(LOG_TIMEOUTS_MS.peer)) };
  updateState(turn, { requestCount, sent: withEntry(turn.state.sent, node, sent) });
  send(turn, peer, { kind: 'request', id, resource: body.resource, node });
  return undefined;
}

/** Returns a refusal unless the peer can get a request for the node now. */
function checkRoute(
  { state, env }: Turn,
  { node, peer }: Readonly<Record<'node' | 'peer', NodeName>>,
): LogAnswer | undefined {
  if (!env.peers.has(peer)) {
    const isKnown =
      readRemoteStates(env.cib).has(node) || listClusterNodes(env.cib).some(({ name }) => name === node);
    return isKnown
      ? refuseLog('not-connected', `${node} is offline, so its logs cannot be read`)
      : refuseLog('no-such-object', `node ${node} does not exist`);
  }
  if (!peerCan(env, peer, 'sends-logs'))
    return refuseLog('unsupported', `${peer} runs a release before 0.8.0; read the log on ${node} itself`);
  return state.sent.has(node) ? refuseSecondRequest(node) : undefined;
}

/** Passes the request of a peer, or of this node itself, to the executor. Returns the answer if the request is refused at once. */
function serveRequest(
  turn: Turn,
  origin: NodeName,
  { id, resource, node }: Extract<LogMessage, { readonly kind: 'request' }>,
): LogAnswer | undefined {
  const { served, executor } = turn.state;
  const { cib, now, node: localNode } = turn.env;

  const source = findLogSource(cib, resource);
  if (source === undefined)
    return refuseLog('no-such-object', `${resource} is no configured primitive resource`);
  if (executor === 'absent') return refuseWithoutExecutor(turn);
  if (executor === 'outdated') {
    const reason = `pacemaker-execd on ${localNode.name} is still that of a release before 0.8.0; read the log on ${node} itself`;
    return refuseLog('unsupported', reason);
  }
  // The origin has the same check, but only for its own clients.
  if (served.has(node)) return refuseSecondRequest(node);

  const deadline = addDuration(now, milliseconds(LOG_TIMEOUTS_MS.executor));
  updateState(turn, { served: withEntry(served, node, { id, origin, deadline }) });
  const request = { kind: 'read-log', id, source, ...(node !== localNode.name && { node }) } as const;
  turn.effects.push({ kind: 'send-to-executor', request });
  return undefined;
}

/** Does nothing if the request has timed out. */
function answerPeer(turn: Turn, id: string, answer: LogAnswer): void {
  for (const [node, request] of turn.state.served) {
    if (request.id !== id) continue;
    updateState(turn, { served: withoutEntry(turn.state.served, node) });
    // A remote node can send any text of any length.
    send(turn, request.origin, { kind: 'answer', id, answer: fitAnswer(answer) });
  }
}

/** Does nothing if the request has timed out. */
function answerClient(turn: Turn, id: string, answer: LogAnswer): void {
  for (const [node, { id: sentId, client, request }] of turn.state.sent) {
    if (sentId !== id) continue;
    updateState(turn, { sent: withoutEntry(turn.state.sent, node) });
    turn.effects.push({ kind: 'reply', client, request, reply: toReply(answer) });
  }
}

function endLateRequests(turn: Turn): void {
  const { now } = turn.env;
  for (const [node, { id, deadline }] of turn.state.served)
    if (deadline <= now)
      answerPeer(turn, id, refuseLog('timeout', `the executor of ${node} has not answered in time`));
  for (const [node, { id, deadline }] of turn.state.sent)
    if (deadline <= now) answerClient(turn, id, refuseLog('timeout', `${node} has not answered in time`));
}

function send(turn: Turn, to: NodeName, body: LogMessage): void {
  turn.effects.push({ kind: 'send', to, message: { to: 'logs', body } });
}
