/** Connection to `pacemakerd` through its client socket. `host/ipc/client-listener.ts` describes the protocol. */
import type { Duration } from '../core/base/time.ts';
import {
  type ClientReply,
  findLengthProblem,
  type Notification,
  type User,
} from '../core/messages/client.ts';
import { decodeMessage, encodeMessage } from '../core/messages/json.ts';
import { encodeVersioned } from '../core/messages/versioned.ts';
import { findUnprintable } from '../core/xml/printable.ts';
import type { Connection } from './connection.ts';
import { UnixStream } from './unix-stream.ts';

export interface SocketConnectionOptions {
  readonly path: string;
  /** Name of the command-line tool, for logs and for the CIB attribute `update-client`. */
  readonly name: string;
  /** The user of the requests. Only root, hacluster and the account of the daemon can name another user. */
  readonly user?: User;
  /** Maximum time to wait for a reply. Default: no limit. */
  readonly timeout?: Duration;
}

const NOT_CONNECTED: ClientReply = {
  ok: false,
  refusal: 'not-connected',
  message: 'Transport endpoint is not connected',
};
const TIMED_OUT: ClientReply = { ok: false, refusal: 'timeout', message: 'Timer expired' };

/** Opens a connection. `error` is a system error code, such as ENOENT or ECONNREFUSED. */
export async function connectSocket(
  options: SocketConnectionOptions,
): Promise<
  { readonly ok: true; readonly connection: Connection } | { readonly ok: false; readonly error: string }
> {
  const stream = await UnixStream.connect(options.path);
  return typeof stream === 'string'
    ? { ok: false, error: stream }
    : { ok: true, connection: new SocketConnection(stream, options) };
}

class SocketConnection implements Connection {
  readonly #stream: UnixStream;
  readonly #timeout: Duration | undefined;
  readonly #pendingRequests = new Map<number, (reply: ClientReply) => void>();
  readonly #notificationListeners: ((notification: Notification) => void)[] = [];
  readonly #closeListeners: (() => void)[] = [];
  #lastRequest = 0;

  constructor(stream: UnixStream, { name, user, timeout }: SocketConnectionOptions) {
    this.#stream = stream;
    this.#timeout = timeout;
    stream.open({ line: line => this.#handleLine(line), closed: () => this.#handleClose() });
    stream.send(
      encodeVersioned('client socket', { hello: name, for: user, sudoUser: process.env.SUDO_USER }),
    );
  }

  request: Connection['request'] = request => {
    if (this.#stream.isClosed) return Promise.resolve(NOT_CONNECTED);
    this.#lastRequest += 1;
    const number = this.#lastRequest;
    const line = encodeMessage({ request: number, body: request });
    const input = request.kind === 'cib' ? request.input : undefined;
    const problem = findLengthProblem(line) ?? (input && findUnprintable(input));
    if (problem !== undefined) return Promise.resolve({ ok: false, refusal: 'invalid', message: problem });
    return new Promise(resolve => {
      const timer =
        this.#timeout === undefined
          ? undefined
          : setTimeout(() => this.#resolveRequest(number, TIMED_OUT), this.#timeout);
      this.#pendingRequests.set(number, reply => {
        clearTimeout(timer);
        resolve(reply);
      });
      this.#stream.send(line);
    });
  };

  onNotification: Connection['onNotification'] = listener => void this.#notificationListeners.push(listener);
  onClose: Connection['onClose'] = listener => void this.#closeListeners.push(listener);
  close = (): void => this.#stream.close();

  #handleLine(line: string): void {
    const decoded = decodeMessage(line);
    if (!decoded.ok) {
      this.#stream.close();
      return;
    }
    const message = decoded.value as ServerMessage;
    if ('notification' in message)
      for (const listener of this.#notificationListeners) listener(message.notification);
    else this.#resolveRequest(message.request, message.reply);
  }

  #resolveRequest(number: number, reply: ClientReply): void {
    this.#pendingRequests.get(number)?.(reply);
    this.#pendingRequests.delete(number);
  }

  #handleClose(): void {
    for (const number of [...this.#pendingRequests.keys()]) this.#resolveRequest(number, NOT_CONNECTED);
    for (const listener of this.#closeListeners) listener();
  }
}

type ServerMessage =
  | { readonly request: number; readonly reply: ClientReply }
  | { readonly notification: Notification };
