/**
 * A node's connection to the local bus. After a disconnection it keeps trying to reconnect:
 *
 * 1. For `hubTimeout` the hub may just be restarting: no membership change is reported, and messages are queued.
 * 2. After that, the node is reported as isolated: alone and without quorum. It receives only its own messages.
 * 3. On reconnection, an isolated membership is reported first, even if the node was not isolated for any time. The old
 *    hub may have delivered its last messages to some nodes only, as in a network partition that heals.
 * 4. After a hub of an incompatible release, only a restarted hub is tried: each attempt would disturb the other nodes.
 */
import { statSync } from 'node:fs';
import { connect } from 'node:net';
import type { Member } from '../../core/daemons/contract.ts';
import { decodeShape } from '../../core/messages/json.ts';
import { findVersionProblem } from '../../core/model/formats.ts';
import type { NodeName } from '../../core/model/names.ts';
import { LineChannel } from '../ipc/line-channel.ts';
import { socketPath } from '../ipc/socket-path.ts';
import type { Log } from '../log.ts';
import { type ConnectionRole, MEMBERSHIP, type Membership, splitLine } from './protocol.ts';

const RETRY_MS = 200;
/** Time in which a restarted hub accepts connections again. */
const HUB_TIMEOUT_MS = 5000;

export interface BusHandlers {
  readonly membership: (membership: Membership) => void;
  readonly message: (from: NodeName, payload: string) => void;
}

export class BusClient {
  readonly #path: string;
  readonly #node: Member;
  readonly #role: ConnectionRole;
  readonly #hubTimeout: number;
  readonly #handlers: BusHandlers;
  #channel: LineChannel | undefined;
  #state: 'isolated' | 'connected' | 'reconnecting' = 'isolated';
  /** Messages from this node to itself, sent while it was not connected. */
  readonly #localMessages: string[] = [];
  #lastMembership: Membership | undefined;
  readonly #log: Log['write'] | undefined;
  /** Why there is no connection, as last logged. */
  #problem: string | undefined;
  /** Identifies the socket of the present connection, and that of a hub which cannot be used. */
  #socketId: string | undefined;
  #refusedSocketId: string | undefined;
  #isClosed = false;
  #retryTimer: NodeJS.Timeout | undefined;
  #hubTimer: NodeJS.Timeout | undefined;

  constructor(options: {
    readonly path: string;
    readonly node: Member;
    readonly role: ConnectionRole;
    readonly handlers: BusHandlers;
    /** In milliseconds. */
    readonly hubTimeout?: number;
    readonly log?: Log['write'];
  }) {
    this.#path = socketPath(options.path);
    this.#node = options.node;
    this.#role = options.role;
    this.#hubTimeout = options.hubTimeout ?? HUB_TIMEOUT_MS;
    this.#handlers = options.handlers;
    this.#log = options.log;
    this.#connect();
  }

  multicast(payload: string): void {
    if (this.#state === 'connected') this.#channel?.send(`cast ${payload}`);
    else this.#sendToSelf(payload);
  }

  send(to: NodeName, payload: string): void {
    if (this.#state === 'connected') this.#channel?.send(`send ${to} ${payload}`);
    else if (to === this.#node.name) this.#sendToSelf(payload);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#hubTimer);
    this.#channel?.end();
  }

  #connect(): void {
    this.#socketId = identifySocket(this.#path);
    if (this.#socketId !== undefined && this.#socketId === this.#refusedSocketId) {
      this.#retryTimer = setTimeout(() => this.#connect(), RETRY_MS);
      return;
    }
    const socket = connect(this.#path);
    const channel = new LineChannel(socket, {
      line: line => this.#handleLine(line),
      closed: reason => this.#handleClose(reason),
    });
    this.#channel = channel;
    socket.once('connect', () => {
      channel.send(`join ${JSON.stringify({ node: this.#node, role: this.#role })}`);
    });
  }

  #handleLine(line: string): void {
    const [verb, content] = splitLine(line);
    if (verb === 'ping') {
      this.#channel?.send('pong');
      this.#reportConnection();
    } else if (verb === 'refused') this.#refuse(`pacemaker-bus has refused this node: ${content}`);
    else if (verb === 'version') {
      const problem = findVersionProblem('local bus', Number(content));
      if (problem !== undefined) this.#refuse(problem);
    } else if (verb === 'members') {
      const membership = decodeShape(content, MEMBERSHIP);
      if (membership.ok) this.#handleMembership(membership.value);
      else this.#refuse(`pacemaker-bus is from another release (membership: ${membership.message})`);
    } else if (verb === 'from') {
      const [from, payload] = splitLine(content);
      this.#handlers.message(from as NodeName, payload);
    }
  }

  #refuse(problem: string): void {
    this.#refusedSocketId = this.#socketId;
    this.#channel?.abort(`${problem}; restart it from the same installation as this node`);
  }

  #reportConnection(): void {
    if (this.#problem !== undefined) this.#log?.('notice', 'connected to the local bus');
    this.#problem = undefined;
  }

  #handleMembership(membership: Membership): void {
    this.#reportConnection();
    // All members stay, only their pacemakerds count as gone: so no node is reported as lost and fenced.
    if (this.#state === 'reconnecting') this.#reportIsolation(this.#lastMembership?.members ?? [this.#node]);
    this.#state = 'connected';
    this.#lastMembership = membership;
    this.#handlers.membership(membership);
  }

  #handleClose(reason = 'pacemaker-bus has closed the connection'): void {
    if (this.#isClosed) return;
    if (reason !== this.#problem) this.#log?.('warning', `waiting for the local bus: ${reason}`);
    this.#problem = reason;
    if (this.#state === 'connected') {
      this.#state = 'reconnecting';
      this.#hubTimer = setTimeout(() => this.#reportIsolation([this.#node]), this.#hubTimeout);
    }
    this.#retryTimer = setTimeout(() => this.#connect(), RETRY_MS);
  }

  #reportIsolation(members: readonly Member[]): void {
    clearTimeout(this.#hubTimer);
    this.#state = 'isolated';
    const configuredNodes = this.#lastMembership?.configuredNodes ?? [];
    this.#handlers.membership({ members, peers: [this.#node.name], quorate: false, configuredNodes });
    this.#deliverLocalMessages();
  }

  #sendToSelf(payload: string): void {
    this.#localMessages.push(payload);
    if (this.#state === 'isolated') queueMicrotask(() => this.#deliverLocalMessages());
  }

  #deliverLocalMessages(): void {
    if (this.#state !== 'isolated') return;
    for (let next = this.#localMessages.shift(); next !== undefined; next = this.#localMessages.shift()) {
      this.#handlers.message(this.#node.name, next);
    }
  }
}

/** Each hub creates the socket again. */
function identifySocket(path: string): string | undefined {
  try {
    const { ino, ctimeMs } = statSync(path);
    return `${ino} ${ctimeMs}`;
  } catch {
    return undefined;
  }
}
