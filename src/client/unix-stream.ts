/** A connection to a Unix socket that sends and receives lines. */
import type { Socket } from 'node:net';

export interface LineHandlers {
  readonly line: (line: string) => void;
  /** Called once, when either side has closed the connection. */
  readonly closed: () => void;
}

export class UnixStream {
  readonly #socket: Socket;
  #partialLine = '';
  #isLastLineUnread = false;
  #handlers: LineHandlers | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** Resolves with a system error code, such as ENOENT or ECONNREFUSED, if the connection fails. */
  static connect(path: string): Promise<UnixStream | string> {
    // Commands on CIB files do not load this module.
    const socket = process.getBuiltinModule('node:net').connect({ path });
    return new Promise(resolve => {
      socket.on('connect', () => resolve(new UnixStream(socket)));
      socket.on('error', ({ code = 'EIO' }: NodeJS.ErrnoException) => resolve(code));
    });
  }

  get isClosed(): boolean {
    return this.#handlers === undefined;
  }

  /** Linux reports an error instead of the end of the stream if the peer has closed it before it had read everything. */
  get isLastLineUnread(): boolean {
    return this.#isLastLineUnread;
  }

  /** Starts to receive. Must be called once, before anything is sent. */
  open(handlers: LineHandlers): void {
    this.#handlers = handlers;
    this.#socket.setEncoding('utf8');
    this.#socket.on('data', (text: string) => this.#receive(text));
    this.#socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      this.#isLastLineUnread ||= code === 'EPIPE' || code === 'ECONNRESET';
    });
    this.#socket.on('close', () => this.close());
  }

  /** Sends a line, which must not contain a line break. Does nothing if the connection is closed. */
  send(line: string): void {
    if (this.#socket.writable) this.#socket.write(`${line}\n`);
    else this.#isLastLineUnread = true;
  }

  close(): void {
    const handlers = this.#handlers;
    if (handlers === undefined) return;
    this.#handlers = undefined;
    this.#socket.destroy();
    handlers.closed();
  }

  #receive(text: string): void {
    const lines = text.split('\n');
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) this.#handlers?.line(line);
  }
}
