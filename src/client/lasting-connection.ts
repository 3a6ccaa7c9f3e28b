/**
 * A connection that outlasts a restart of `pacemakerd`. It sends a request again if the previous process has not read it, or
 * if it is repeatable. A connection with a subscription ends instead: its client has missed notifications.
 */
import type { Duration } from '../core/base/time.ts';
import type { ClientReply, Notification } from '../core/messages/client.ts';
import { classifyRepetition, FAILED_REPETITION, UNKNOWN_OUTCOME } from '../core/messages/repeatable.ts';
import type { Connection } from './connection.ts';
import { SocketConnection, type SocketConnectionOptions } from './socket-connection.ts';
import { UnixStream } from './unix-stream.ts';

const RESTART_TIMEOUT_MS = 60_000;
/** After its deadline, a tool still reads a pending reply, or withdraws its request. */
const LAST_REPLY_MS = 1000;
const POLL_MS = 50;
const POLLS_PER_CHECK = 20;
/** A daemon that listens, and closes so many connections in a row, refuses this client. */
const MAX_LOSSES = 4;

const NOT_CONNECTED = {
  ok: false,
  refusal: 'not-connected',
  message: 'Transport endpoint is not connected',
} as const;

export interface TimeLimits {
  /** Maximum time to wait for a reply. Default: no limit. */
  readonly timeout?: Duration | undefined;
  /** Maximum time to wait for the next `pacemakerd`. */
  readonly restartTimeoutMs?: number | undefined;
  /** The end of the caller's `--timeout`, by `performance.now`. It replaces both. */
  readonly deadline?: number | undefined;
}

export interface LastingConnectionOptions extends SocketConnectionOptions, TimeLimits {
  readonly path: string;
  readonly isRestarting: () => Promise<boolean>;
  /** Called once in each wait for a restart that takes more than a moment. */
  readonly reportWait?: () => void;
}

function pause(): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, POLL_MS));
}

export class LastingConnection implements Connection {
  readonly #options: LastingConnectionOptions;
  readonly #notificationListeners: ((notification: Notification) => void)[] = [];
  readonly #closeListeners: (() => void)[] = [];
  #socket: SocketConnection | undefined;
  #connecting: Promise<unknown> | undefined;
  #losses = 0;
  #hasSubscription = false;
  #isClosed = false;

  private constructor(options: LastingConnectionOptions) {
    this.#options = options;
  }

  /** Resolves with a system error code if no daemon listens: ETIMEDOUT if its restart takes too long. */
  static async open(options: LastingConnectionOptions): Promise<Connection | string> {
    const connection = new LastingConnection(options);
    return (await connection.#connect(connection.#findDeadline())) ?? connection;
  }

  request: Connection['request'] = async request => {
    let deadline: number | undefined;
    let mayBeApplied = false;
    let reply: ClientReply = NOT_CONNECTED;
    do {
      if (this.#socket === undefined) await this.#reconnect(deadline ?? this.#findDeadline());
      if (this.#socket === undefined) break;
      this.#hasSubscription ||= request.kind === 'subscribe';
      const outcome = await this.#socket.request(request, this.#findReplyTimeout());
      if (typeof outcome !== 'string') {
        this.#losses = 0;
        reply = outcome;
        break;
      }
      const repetition = classifyRepetition(request);
      mayBeApplied ||= outcome === 'unanswered' && repetition !== 'query';
      if (mayBeApplied && repetition === 'once') return { ...NOT_CONNECTED, message: UNKNOWN_OUTCOME };
      deadline ??= this.#findDeadline();
    } while (this.#losses < MAX_LOSSES && performance.now() < deadline);
    return mayBeApplied && !reply.ok ? { ...NOT_CONNECTED, message: FAILED_REPETITION } : reply;
  };

  onNotification: Connection['onNotification'] = listener => void this.#notificationListeners.push(listener);
  onClose: Connection['onClose'] = listener => void this.#closeListeners.push(listener);

  close = (): void => {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#socket?.close();
    for (const listener of this.#closeListeners) listener();
  };

  #findDeadline(): number {
    const { deadline, restartTimeoutMs = RESTART_TIMEOUT_MS } = this.#options;
    return deadline ?? performance.now() + restartTimeoutMs;
  }

  #findReplyTimeout(): number | undefined {
    const { deadline, timeout } = this.#options;
    return deadline === undefined ? timeout : Math.max(deadline - performance.now(), LAST_REPLY_MS);
  }

  /** Parallel requests share the new socket, and keep their order. A process that is ending can still listen for a moment. */
  async #reconnect(deadline: number): Promise<void> {
    if (this.#isClosed) return;
    this.#connecting ??= pause()
      .then(() => this.#connect(deadline))
      .finally(() => (this.#connecting = undefined));
    await this.#connecting;
  }

  /** Returns the error code of a failure. */
  async #connect(deadline: number): Promise<string | undefined> {
    for (let polls = 0; polls === 0 || performance.now() < deadline; polls += 1) {
      const stream = await UnixStream.connect(this.#options.path);
      if (typeof stream !== 'string') return void this.#attach(stream);
      this.#losses = 0;
      if (this.#isClosed || (polls % POLLS_PER_CHECK === 0 && !(await this.#options.isRestarting())))
        return stream;
      if (polls === POLLS_PER_CHECK) this.#options.reportWait?.();
      await pause();
    }
    return 'ETIMEDOUT';
  }

  #attach(stream: UnixStream): void {
    this.#socket = new SocketConnection(stream, this.#options, {
      notify: notification => {
        for (const listener of this.#notificationListeners) listener(notification);
      },
      closed: () => {
        this.#socket = undefined;
        this.#losses += 1;
        if (this.#hasSubscription) this.close();
      },
    });
    if (this.#isClosed) this.#socket.close();
  }
}
