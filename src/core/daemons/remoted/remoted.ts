/**
 * The daemon of a remote node, without its executor: it takes orders from a cluster node, and passes the requests of tools to it.
 * Invariants:
 *
 * 1. Only the holder gives orders: the connection that has registered last. No earlier one becomes the holder again.
 * 2. A holder can resume only if this run of the daemon has had no other holder since.
 * 3. Each request except `check` gets one reply, apart from the outcomes `overdue` of a URL. The reply to an action precedes its result.
 * 4. Results for a holder that keeps results stay until they are acknowledged, and follow the next registration.
 *    Those beyond `MAX_KEPT_RESULTS` are dropped, and all are if a holder with Pacemaker registers.
 * 5. After `shut-down`, the daemon exits when it has no holder, or when the holder refuses to stop the resources. It never
 *    stops a resource itself.
 *
 * `links` are the connections that have registered: the holder and earlier ones. Only our holder sets `keepsResults`, so that field also
 * distinguishes it from a holder with Pacemaker. A holder that resumes names its old id.
 */

import { unreachable } from '../../base/assert.ts';
import type { Instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { ExecutorReply } from '../../messages/executor.ts';
import {
  type ChannelInput,
  HINT_NOTIFICATION,
  type RemoteDaemon,
  type RemoteReply,
  type RemoteRequest,
} from '../../messages/remote.ts';
import { parseDuration } from '../../model/interval.ts';
import type { UrlAnswer } from '../../model/url-check.ts';
import type { ExecutorEvent, SupervisorEvent } from '../contract.ts';
import {
  handleClientRequest,
  handleHolderMessage,
  handleLibraryMessage,
  loseChannelsOf,
  removeClient,
} from './channels.ts';
import {
  cancel,
  dropRecurring,
  execute,
  registerResource,
  reportResult,
  unregisterResource,
} from './resources.ts';
import {
  CODES,
  createNumber,
  type LinkId,
  log,
  type RemotedEffect,
  type RemotedEnv,
  type RemotedState,
  type RequestOrigin,
  send,
  sendToAll,
  type Turn,
} from './state.ts';
import { requestTask, sendAnswer } from './tasks.ts';

export type State = RemotedState;
export type Effect = RemotedEffect;
export type Env = RemotedEnv;

export type Event =
  | { readonly kind: 'started' }
  | { readonly kind: 'request'; readonly link: LinkId; readonly request: RemoteRequest }
  | { readonly kind: 'link-closed'; readonly link: LinkId }
  | { readonly kind: 'executor-reply'; readonly reply: ExecutorReply }
  /** The holder has the timers of the monitors, so it gets the hints. */
  | Extract<ExecutorEvent, { readonly kind: 'hint' }>
  | { readonly kind: 'url-answered'; readonly origin: RequestOrigin; readonly answer: UrlAnswer }
  /** The message is from a program that uses Pacemaker's libraries. */
  | { readonly kind: 'library-message'; readonly message: ChannelInput }
  | Extract<SupervisorEvent, { readonly kind: `client-${string}` | 'shut-down' | 'tick' }>;

export const initial: State = {
  startedAt: undefined,
  links: [],
  holder: undefined,
  lastCall: 0,
  lastNumber: 0,
  resources: new Map(),
  recurring: [],
  unfinished: new Map(),
  keptResults: [],
  taskRequests: new Map(),
  channels: new Map(),
  clients: new Map(),
  isShuttingDown: false,
};

/** A holder would expect a request for its schema files from a daemon with the version 1.2. */
const PROTOCOL_VERSION = '1.1';
const OWN_ABILITIES = { keepsResults: true, supportsOptions: true } as const;
/** Connections of holders that have lost their power never end by themselves. */
export const MAX_LINKS = 8;
/** Pacemaker reads a call's number as a signed integer of 32 bits. */
const MAX_CALL = 2 ** 31 - 1;

export const deadline = (): Instant | undefined => undefined;

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);

  // Invariant 5: without a holder, no node would stop the resources, however long the daemon waits.
  if (turn.state.isShuttingDown && turn.state.holder?.link === undefined)
    turn.effects.push({ kind: 'exit', outcome: 'stopped', reason: 'no cluster node is connected' });
  return [turn.state, turn.effects];
}

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'started':
      updateState(turn, { startedAt: turn.env.now });
      return;
    case 'request':
      handleRequest(turn, event.link, event.request);
      return;
    case 'link-closed':
      removeLink(turn, event.link);
      return;
    case 'executor-reply':
      if (event.reply.kind === 'result') reportResult(turn, event.reply.result);
      if (event.reply.kind === 'task-ended') sendAnswer(turn, event.reply.id, event.reply.answer);
      return;
    case 'library-message':
      handleLibraryMessage(turn, event.message);
      return;
    case 'client-connected':
      // The name of a tool goes to the cluster with its requests, for the logs and the history.
      updateState(turn, { clients: new Map(turn.state.clients).set(event.client, event.identity.name) });
      return;
    case 'client-request':
      routeClientRequest(turn, event);
      return;
    case 'hint':
      sendHint(turn, event.resource, event.reason);
      return;
    case 'url-answered': {
      // The connection can have ended during the request.
      const { link, ...ids } = event.origin;
      if (turn.state.links.includes(link))
        send(turn, link, { kind: 'reply', ...ids, code: CODES.ok, answer: event.answer });
      return;
    }
    case 'client-disconnected':
      removeClient(turn, event.client);
      return;
    case 'shut-down':
      // Invariant 5: the daemon continues, so that the cluster can stop the resources through it.
      updateState(turn, { isShuttingDown: true });
      requestShutdown(turn);
      return;
    case 'tick':
      return;
    default:
      unreachable(event);
  }
}

/** A hint is about this host, so it takes the way of the daemon's own hints. Any other request is for the cluster. */
function routeClientRequest(turn: Turn, event: Extract<Event, { readonly kind: 'client-request' }>): void {
  const { client, request, body } = event;
  if (body.kind === 'controller' && body.operation === 'hint') {
    sendHint(turn, body.resource, 'a command has requested it');
    turn.effects.push({ kind: 'reply', client, request, reply: { ok: true } });
  } else handleClientRequest(turn, event, body);
}

function sendHint(turn: Turn, resource: string, reason: string): void {
  const { holder } = turn.state;
  // A holder with Pacemaker has no `early-monitor`.
  if (holder?.link === undefined || !holder.keepsResults) return;

  log(turn, 'info', `hint for ${resource}: ${reason}`);
  send(turn, holder.link, {
    kind: 'notification',
    name: HINT_NOTIFICATION,
    code: CODES.ok,
    call: 0,
    resource,
  });
}

function requestShutdown(turn: Turn): void {
  const link = turn.state.holder?.link;
  if (link === undefined) return;
  log(turn, 'notice', 'waiting until the cluster has stopped the resources of this node');
  send(turn, link, { kind: 'shutdown-request' });
}

function removeLink(turn: Turn, link: LinkId): void {
  const { links, holder } = turn.state;
  updateState(turn, { links: links.filter(other => other !== link) });
  loseChannelsOf(turn, link);
  if (holder?.link !== link) return;

  // The holder keeps its id, with which it can resume.
  updateState(turn, { holder: { ...holder, link: undefined } });
  dropRecurring(turn);
}

function closeLink(turn: Turn, link: LinkId): void {
  turn.effects.push({ kind: 'close-link', link });
  removeLink(turn, link);
}

type Answer = Omit<RemoteReply, 'kind' | 'id' | 'call'>;

/** Earlier holders may still send these requests, which change no resource. */
const OPEN_TO_ALL: ReadonlySet<string> = new Set<RemoteRequest['kind']>([
  'poke',
  'acknowledge',
  'channel',
  'resource-info',
  'list-recurring',
]);

/** Pacemaker repeats the reply to these requests for all connections. Its monitor of the connection waits for the last. */
const NOTIFICATIONS: Readonly<Partial<Record<RemoteRequest['kind'], string>>> = {
  'register-resource': 'lrmd_rsc_register',
  'unregister-resource': 'lrmd_rsc_unregister',
  poke: 'lrmd_rsc_poke',
};

/** Handles a request of a cluster node. */
function handleRequest(turn: Turn, link: LinkId, request: RemoteRequest): void {
  const call = (turn.state.lastCall % MAX_CALL) + 1;
  updateState(turn, { lastCall: call });
  const reply = (answer: Answer) => send(turn, link, { kind: 'reply', id: request.id, call, ...answer });
  if (request.kind === 'register') {
    register(turn, link, request, reply);
    return;
  }

  // Invariant 1: the late order of an earlier holder could start a service that the present one has stopped.
  const { holder, links } = turn.state;
  const isAllowed = holder?.link === link || (links.includes(link) && OPEN_TO_ALL.has(request.kind));

  // Invariant 3: the protocol has no reply to `check`, not even a refusal.
  if (request.kind === 'check') {
    if (isAllowed) checkWatchdog(turn, request.watchdogTimeout);
    return;
  }
  if (!isAllowed) {
    const text = `refused the request ${request.kind} of connection ${link}, which is not the holder`;
    log(turn, 'warning', text);
    reply({ code: CODES.notHolder });
    return;
  }

  // These two requests take seconds, so their replies follow later events.
  const origin = { link, id: request.id, call };
  if (request.kind === 'request-url') {
    turn.effects.push({ kind: 'request-url', request: request.request, origin });
    return;
  }
  if (request.kind === 'run-task') {
    requestTask(turn, origin, request.task);
    return;
  }

  const answer = performRequest(turn, link, request, call);
  reply(answer);

  // A holder with Pacemaker waits for the notification, too.
  const name = NOTIFICATIONS[request.kind];
  const subject = 'resource' in request ? { resource: request.resource } : {};
  if (name !== undefined)
    sendToAll(turn, { kind: 'notification', name, code: answer.code, call, ...subject });
}

type RequestOf<Kind> = Extract<RemoteRequest, { readonly kind: Kind }>;

/** Makes a connection the holder: a new one, or the last one that resumes after a broken link. */
function register(
  turn: Turn,
  link: LinkId,
  request: RequestOf<'register'>,
  reply: (answer: Answer) => void,
): void {
  const { holder: previous, links, keptResults, isShuttingDown } = turn.state;
  const { resumes, providesChannels } = request;

  // Invariant 2: after a later holder or a restart of this daemon, the sender's records of the services are outdated.
  const resumesOther = resumes !== undefined && resumes !== previous?.id;
  // Invariant 1: by a second registration on its link, an earlier holder would become the holder again.
  if (links.includes(link) || resumesOther) {
    log(turn, 'warning', `connection ${link} cannot continue an earlier registration`);
    reply({ code: CODES.stale });
    return;
  }

  // A holder with Pacemaker would never acknowledge the kept results.
  const keepsResults = request.keepsResults === true;
  const id = resumes ?? `${turn.env.incarnation}-${createNumber(turn)}`;
  updateState(turn, {
    holder: { link, id, keepsResults, providesChannels },
    keptResults: keepsResults ? keptResults : [],
  });

  // The earlier holders must stop their orders. The old link of a resuming holder is broken, even if it looks open here.
  if (resumes === undefined) sendToAll(turn, { kind: 'new-client' });
  else if (previous?.link !== undefined) closeLink(turn, previous.link);
  updateState(turn, { links: [...turn.state.links, link] });
  for (const oldest of turn.state.links.slice(0, -MAX_LINKS)) closeLink(turn, oldest);

  const change = resumes === undefined ? 'is the holder now' : 'resumes as the holder';
  log(turn, 'notice', `connection ${link} ${change}`);
  reply({ code: CODES.ok, clientId: id, daemon: describeDaemon(turn, { keepsResults }) });

  // The holder has missed these messages (invariants 4 and 5).
  for (const result of turn.state.keptResults) send(turn, link, { ...result, isResent: true });
  if (isShuttingDown) requestShutdown(turn);
}

/** Only our own holder gets the abilities that Pacemaker's protocol lacks. */
function describeDaemon(
  { state, env }: Turn,
  { keepsResults }: { readonly keepsResults: boolean },
): RemoteDaemon {
  const { now, startState } = env;
  return {
    version: PROTOCOL_VERSION,
    uptimeSeconds: Math.floor((now - (state.startedAt ?? now)) / 1000),
    ...(startState === undefined ? {} : { startState }),
    ...(keepsResults && OWN_ABILITIES),
  };
}

/** Performs a request that is allowed and needs no wait. Returns the content of its reply. */
function performRequest(
  turn: Turn,
  link: LinkId,
  request: Exclude<RemoteRequest, RequestOf<'register' | 'check' | 'request-url' | 'run-task'>>,
  call: number,
): Answer {
  const { resources, recurring, keptResults, isShuttingDown } = turn.state;
  switch (request.kind) {
    case 'register-resource':
      return { code: registerResource(turn, request.resource, request) };
    case 'unregister-resource':
      return { code: unregisterResource(turn, request.resource) };
    case 'resource-info': {
      const { resource } = request;
      const agent = resources.get(resource)?.agent;
      return agent === undefined
        ? { code: CODES.notRegistered }
        : { code: CODES.ok, registered: { resource, agent } };
    }
    case 'execute':
      return { code: execute(turn, request.action, call) };
    case 'cancel':
      return { code: cancel(turn, request) };
    case 'list-recurring':
      // A request without a resource is for all of them.
      return {
        code: CODES.ok,
        recurring: recurring.filter(({ resource }) => resource === (request.resource ?? resource)),
      };
    case 'acknowledge':
      // Invariant 4: the result is not sent again.
      updateState(turn, { keptResults: keptResults.filter(({ resultId }) => resultId !== request.resultId) });
      return { code: CODES.ok };
    case 'channel':
      handleHolderMessage(turn, link, request.message);
      return { code: CODES.ok };
    case 'shutdown-answer':
      // Invariant 5: after a refusal, as in maintenance mode, no stop will come that the daemon could wait for. An answer that this daemon
      // has not requested must not end it.
      if (isShuttingDown && !request.isAccepted)
        turn.effects.push({
          kind: 'exit',
          outcome: 'stopped',
          reason: 'the cluster leaves the resources of this node running',
        });
      return { code: CODES.ok };
    case 'poke':
      // The reply itself shows that the daemon is alive.
      return { code: CODES.ok };
    // The alerts of a remote node run on its holder.
    case 'alert':
    case 'unknown':
      return { code: CODES.unsupported };
    default:
      return unreachable(request);
  }
}

/**
 * The cluster counts a lost node as fenced after `stonith-watchdog-timeout`. A node with a slower watchdog, or without one, would then
 * still run its services beside their new copies, so its daemon exits for good.
 */
function checkWatchdog(turn: Turn, option: string | undefined): void {
  // With 0, the cluster does not rely on watchdogs.
  const fencingTimeout = parseDuration(option ?? '0');
  if (fencingTimeout === 0) return;

  // With a negative value, the cluster derives its time from that of the watchdog. An unreadable value is treated in the same way.
  const watchdogTimeout = turn.env.readWatchdogTimeout();
  const isAutomatic = fencingTimeout === undefined || fencingTimeout < 0;
  if (watchdogTimeout !== undefined && (isAutomatic || fencingTimeout >= watchdogTimeout)) return;

  const problem =
    watchdogTimeout === undefined
      ? 'sbd does not watch this host'
      : `the watchdog needs ${watchdogTimeout / 1000} s`;
  turn.effects.push({
    kind: 'exit',
    outcome: 'fatal',
    reason: `stonith-watchdog-timeout is ${option}, but ${problem}`,
  });
}
