/**
 * Socket on which `pacemakerd` serves clients, such as the command-line tools. Each line is a JSON object. A client
 * sends `{"hello": NAME, "version": N}` first, then requests `{"request": N, "body": …}`. It receives `{"request": N, "reply": …}`
 * and, after subscribing, `{"notification": …}`. Each request of a client with a newer version is refused.
 * A refusal with `"isUnread": true` beside it returns a request, for the next `pacemakerd`: see `client-gate.ts`.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { failWith } from '../../core/base/failure.ts';
import { TEXT } from '../../core/base/shape.ts';
import { isUnrestricted } from '../../core/cib/access/permissions.ts';
import type { ClientId, SupervisorEvent } from '../../core/daemons/contract.ts';
import {
  addSudoUser,
  type ClientIdentity,
  type ClientReply,
  type ClientRequest,
  findLengthProblem,
  type Notification,
  parseClientRequest,
  USER,
  type User,
} from '../../core/messages/client.ts';
import { decodeMessage, encodeMessage } from '../../core/messages/json.ts';
import { decodeVersioned } from '../../core/messages/versioned.ts';
import { ClientGate } from './client-gate.ts';
import { LineChannel } from './line-channel.ts';
import { authenticate, readOwnUser } from './peer-credentials.ts';
import { FOR_ALL_ACCOUNTS, listenAt } from './socket-path.ts';

const MAX_CLIENTS = 1000;
/** Further requests of a client are read when some of these are answered. */
const MAX_OPEN_REQUESTS = 500;

type ClientEvent = Extract<
  SupervisorEvent,
  { readonly kind: 'client-connected' | 'client-request' | 'client-disconnected' }
>;

/** A client within this process. */
export interface LocalClient {
  readonly request: (body: ClientRequest) => Promise<ClientReply>;
  readonly close: () => void;
}

interface Receiver {
  readonly reply: (request: number, reply: ClientReply) => void;
  readonly notify: (notification: Notification) => void;
  readonly end: () => void;
}

export class ClientListener {
  readonly gate = new ClientGate();
  readonly #post: (event: ClientEvent) => void;
  readonly #receivers = new Map<ClientId, Receiver>();
  readonly #server: Server;
  #lastClient = 0;
  #ownUser: string | undefined;

  constructor(post: (event: ClientEvent) => void) {
    this.#post = post;
    this.#server = createServer({ pauseOnConnect: true }, socket => void this.#accept(socket));
  }

  listen(path: string): Promise<void> {
    // Every account may connect. `authenticate` then rejects those without permission.
    return listenAt(this.#server, path, FOR_ALL_ACCOUNTS);
  }

  /** Leaves the connections open until the process ends, so that each request that was read gets an answer. */
  closeForRestart(): void {
    this.gate.close();
    this.#server.close();
  }

  close(): void {
    this.closeForRestart();
    for (const receiver of this.#receivers.values()) receiver.end();
  }

  reply(client: ClientId, request: number, reply: ClientReply): void {
    this.#receivers.get(client)?.reply(request, reply);
  }

  notify(client: ClientId, notification: Notification): void {
    this.#receivers.get(client)?.notify(notification);
  }

  disconnect(client: ClientId): void {
    this.#receivers.get(client)?.end();
  }

  connectLocally(
    identity: ClientIdentity,
    notify: (notification: Notification) => void = () => undefined,
  ): LocalClient {
    const client = this.#createId();
    const pending = new Map<number, (reply: ClientReply) => void>();
    const reply = (request: number, answer: ClientReply): void => {
      pending.get(request)?.(answer);
      pending.delete(request);
    };
    this.#receivers.set(client, { reply, notify, end: () => undefined });
    this.#post({ kind: 'client-connected', client, identity });
    let lastRequest = 0;
    return {
      request: body =>
        new Promise(resolve => {
          const parsed = parseClientRequest(body);
          if (!parsed.ok) {
            resolve({ ok: false, refusal: 'invalid', message: parsed.message });
            return;
          }
          lastRequest += 1;
          pending.set(lastRequest, resolve);
          this.#post({ kind: 'client-request', client, request: lastRequest, body });
        }),
      close: () => {
        this.#receivers.delete(client);
        this.#post({ kind: 'client-disconnected', client });
      },
    };
  }

  #createId(): ClientId {
    this.#lastClient += 1;
    return this.#lastClient;
  }

  async #accept(socket: Socket): Promise<void> {
    this.#ownUser ??= await readOwnUser();
    const identity = await authenticate(socket, 'clients');
    if (identity === undefined || this.#receivers.size >= MAX_CLIENTS) {
      socket.destroy();
      return;
    }
    const client = this.#createId();
    let hasName = false;
    let versionProblem: string | undefined;
    let openRequests = 0;
    const channel = new LineChannel(socket, {
      line: line => {
        if (hasName) {
          openRequests += 1;
          if (openRequests === MAX_OPEN_REQUESTS) channel.setPaused(true);
          this.gate.enter({
            owner: socket,
            run: () => this.#handleRequest(client, channel, line, versionProblem),
            giveBack: () => channel.send(formatUnread(line)),
          });
          return;
        }
        const clientIdentity = identifyClient(line, identity, this.#ownUser);
        if (clientIdentity === undefined) {
          channel.abort('greeting for another user');
          return;
        }
        hasName = true;
        versionProblem = findGreetingProblem(line);
        this.#post({ kind: 'client-connected', client, identity: clientIdentity });
      },
      closed: () => {
        this.gate.drop(socket);
        this.#receivers.delete(client);
        if (hasName) this.#post({ kind: 'client-disconnected', client });
      },
    });
    this.#receivers.set(client, {
      reply: (request, reply) => {
        channel.send(encodeMessage({ request, reply }));
        if (openRequests === MAX_OPEN_REQUESTS) channel.setPaused(false);
        openRequests -= 1;
        this.gate.leave(socket);
      },
      notify: notification => channel.send(encodeMessage({ notification })),
      end: () => channel.end(),
    });
    socket.resume();
  }

  /** Answers an invalid request with the reason. Without the number of the request, it disconnects the client. */
  #handleRequest(client: ClientId, channel: LineChannel, line: string, problem: string | undefined): void {
    const request = Number(REQUEST_START.exec(line)?.[1]);
    if (!Number.isSafeInteger(request)) {
      channel.abort('request without a number');
      return;
    }
    const parsed = problem === undefined ? parseRequest(line) : failWith(problem);
    if (parsed.ok) this.#post({ kind: 'client-request', client, request, body: parsed.request });
    else this.reply(client, request, { ok: false, refusal: 'invalid', message: parsed.message });
  }
}

/** The form that `encodeMessage` gives to a request. The number is read first, so that every request gets an answer. */
const REQUEST_START = /^\{"request":(\d{1,15}),/;

const formatUnread = (line: string): string =>
  encodeMessage({
    request: Number(REQUEST_START.exec(line)?.[1]),
    reply: { ok: false, refusal: 'not-connected', message: 'pacemakerd is ending' },
    isUnread: true,
  });

/** Reads a line of a client. */
export function parseRequest(line: string): ReturnType<typeof parseClientRequest> {
  const problem = findLengthProblem(line);
  if (problem !== undefined) return failWith(problem);
  const decoded = decodeMessage(line);
  return decoded.ok ? parseClientRequest((decoded.value as { readonly body?: unknown }).body) : decoded;
}

function findGreetingProblem(line: string): string | undefined {
  const greeting = decodeVersioned('client socket', line);
  return greeting.ok || greeting.reason !== 'version'
    ? undefined
    : `pacemakerd cannot serve this program: ${greeting.message}; run "systemctl reload pacemaker"`;
}

const MAX_NAME_LENGTH = 64;

/**
 * Reads the first line of a client: its name and, in `for`, the user of its requests. `pacemaker-web` names its logged-in user. Returns
 * nothing if the process has no permission to act for other users. The daemon's own account has it, as in a demo without root.
 */
export function identifyClient(
  line: string,
  peer: ClientIdentity,
  ownUser?: string,
): ClientIdentity | undefined {
  const decoded = decodeMessage(line);
  const greeting: { readonly hello?: unknown; readonly for?: unknown; readonly sudoUser?: unknown } =
    decoded.ok && decoded.value instanceof Object ? decoded.value : {};
  const name = typeof greeting.hello === 'string' ? greeting.hello.slice(0, MAX_NAME_LENGTH) : '';
  const identity = { ...peer, name: name === '' || TEXT.check(name) !== undefined ? 'unknown' : name };
  if (greeting.for === undefined) return addSudoUser(identity, greeting.sudoUser);
  const isAllowed =
    (isUnrestricted(peer.user) || peer.user === ownUser) && USER.check(greeting.for) === undefined;
  return isAllowed ? { ...identity, ...(greeting.for as User) } : undefined;
}
