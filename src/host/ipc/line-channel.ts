/** Sends and receives lines over a stream socket. A peer that exceeds a size limit is disconnected. */
import type { Socket } from 'node:net';

const MEBIBYTE = 1024 * 1024;
/** Maximum length of a line. A line can contain a whole CIB. */
const MAX_LINE_BYTES = 128 * MEBIBYTE;
/** Maximum amount of unsent data, for a peer that does not read. */
const MAX_BACKLOG_BYTES = 256 * MEBIBYTE;

const LINE_END = 0x0a;

export interface ChannelHandlers {
  readonly line: (line: string) => void;
  /** Called once, when either side has closed the connection. `reason` is set after an error. */
  readonly closed: (reason?: string) => void;
}

export class LineChannel {
  readonly #socket: Socket;
  readonly #handlers: ChannelHandlers;
  #partialLine: Buffer[] = [];
  #partialBytes = 0;
  #reason: string | undefined;

  constructor(socket: Socket, handlers: ChannelHandlers) {
    this.#socket = socket;
    this.#handlers = handlers;
    socket.on('data', data => this.#receive(data as Buffer));
    socket.on('error', error => {
      this.#reason ??= error.message;
    });
    socket.on('close', () => handlers.closed(this.#reason));
  }

  /** Sends a line, which must not contain a line break. Does nothing if the connection is closed. */
  send(line: string): void {
    if (this.#socket.destroyed || !this.#socket.writable) return;
    this.#socket.write(`${line}\n`);
    if (this.#socket.writableLength > MAX_BACKLOG_BYTES) this.abort('it does not read its messages');
  }

  /** While it is paused, the socket is not read, so that the peer's writes block. */
  setPaused(isPaused: boolean): void {
    if (isPaused) this.#socket.pause();
    else this.#socket.resume();
  }

  /** Closes the connection after all lines are sent. */
  end(): void {
    this.#socket.end();
  }

  /** Closes the connection immediately. */
  abort(reason?: string): void {
    this.#reason ??= reason;
    this.#socket.destroy();
  }

  #receive(data: Buffer): void {
    let start = 0;
    for (let i = data.indexOf(LINE_END); i >= 0; i = data.indexOf(LINE_END, start)) {
      const piece = data.subarray(start, i);
      const line = this.#partialLine.length === 0 ? piece : Buffer.concat([...this.#partialLine, piece]);
      this.#partialLine = [];
      this.#partialBytes = 0;
      start = i + 1;
      if (line.length > MAX_LINE_BYTES) this.abort('line too long');
      else this.#handlers.line(line.toString('utf8'));
      if (this.#socket.destroyed) return;
    }
    if (start === data.length) return;
    const remainder = data.subarray(start);
    this.#partialLine.push(remainder);
    this.#partialBytes += remainder.length;
    if (this.#partialBytes > MAX_LINE_BYTES) this.abort('line too long');
  }
}
