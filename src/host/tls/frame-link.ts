/** A connection of Pacemaker Remote, at either end: texts in frames, in TLS, on a socket. */
import type { Socket } from 'node:net';
import { getSystemErrorMessage } from 'node:util';
import { encodeFrame, FrameReader, MAX_FRAME_BYTES } from '../../core/messages/remote-frame.ts';
import { decompress } from '../../system/bzip2.ts';
import { DeadlineTimer } from '../../system/deadline-timer.ts';
import type { TlsRole } from './credentials.ts';
import { TlsSession } from './tls-session.ts';
import { formatAuthenticationAdvice, type TlsSettings } from './tls-settings.ts';

/** The time limit for a server; a client has the timeout of its action. */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** A peer that has lost its power never confirms the end. */
const CLOSE_TIMEOUT_MS = 1000;
const MAX_UNSENT_BYTES = 2 * MAX_FRAME_BYTES;

/** No handler is called from the constructor, from `send` or `close`, or after `close` or `abort`. */
export interface FrameHandlers {
  /** The handshake has ended. With certificates, the argument is the end of the peer's. */
  readonly opened: (peerExpiry: Date | undefined) => void;
  readonly frame: (text: string) => void;
  readonly closed: (reason: string) => void;
}

export interface FrameLinkOptions {
  readonly role: TlsRole;
  readonly settings: TlsSettings;
  readonly handlers: FrameHandlers;
}

export class FrameLink {
  readonly #socket: Socket;
  readonly #settings: TlsSettings;
  readonly #session: TlsSession;
  readonly #reader = new FrameReader(decompressFrame);
  #handlers: FrameHandlers | undefined;
  #timer: DeadlineTimer | undefined;
  #isEnded = false;
  #isConnected: boolean;
  #hasReceivedFrame = false;
  #frameCount = 0;

  /** A client's socket may still be connecting. After a `TlsSetupError`, the caller must destroy the socket. */
  constructor(socket: Socket, { role, settings, handlers }: FrameLinkOptions) {
    this.#socket = socket;
    this.#settings = settings;
    this.#handlers = handlers;
    this.#isConnected = role === 'server';
    this.#session = new TlsSession(role, settings, bytes => socket.write(bytes));
    socket.setNoDelay(true);
    socket.on('data', bytes => this.#receive(bytes as Buffer));
    socket.on('error', error => this.#lose(describeSocketError(error)));
    socket.on('close', () => this.#lose('the peer has closed the connection'));
    socket.once('connect', () => {
      this.#isConnected = true;
      this.#receive(Buffer.alloc(0));
    });
    if (role === 'server')
      this.#timer = new DeadlineTimer(HANDSHAKE_TIMEOUT_MS, () =>
        this.#end('the TLS handshake took too long'),
      );
  }

  /** Sends a frame. Call it only after `opened`. */
  send(text: string): void {
    if (this.#isEnded) return;
    this.#frameCount += 1;
    const [header, body] = encodeFrame(text, this.#frameCount);
    this.#socket.cork();
    const problem = this.#session.send(header) ?? this.#session.send(body);
    this.#socket.uncork();
    if (problem !== undefined) this.#end(problem);
    else if (this.#socket.writableLength > MAX_UNSENT_BYTES) this.#end('the peer does not read its messages');
  }

  close(): void {
    this.#handlers = undefined;
    if (!this.#isEnded) this.#session.sendEnd();
    this.#end('closed');
  }

  /** Does not wait until the peer has received the sent frames. */
  abort(): void {
    this.#socket.destroy();
    this.#handlers = undefined;
    this.#end('aborted');
  }

  #receive(bytes: Buffer): void {
    if (this.#isEnded) return;
    const wasEstablished = this.#session.isEstablished;
    const { records, end } = this.#session.receive(bytes);
    if (!wasEstablished && this.#session.isEstablished) {
      this.#timer?.cancel();
      this.#handlers?.opened(
        this.#settings.kind === 'certificate' ? this.#session.readPeerExpiry() : undefined,
      );
    }
    for (const record of records) {
      const { texts, problem } = this.#reader.read(record);
      this.#hasReceivedFrame ||= texts.length > 0;
      for (const text of texts) if (!this.#isEnded) this.#handlers?.frame(text);
      if (problem !== undefined) this.#end(problem);
    }
    if (end !== undefined) this.#lose(end);
  }

  /** Pacemaker closes the connection without an alert if the key is wrong. */
  #lose(reason: string): void {
    const isRefusal = this.#isConnected && !this.#hasReceivedFrame;
    this.#end(isRefusal ? `${reason}; ${formatAuthenticationAdvice(this.#settings)}` : reason);
  }

  #end(reason: string): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#timer?.cancel();
    this.#session.free();
    if (this.#isConnected && !this.#socket.destroyed) {
      this.#socket.end();
      setTimeout(() => this.#socket.destroy(), CLOSE_TIMEOUT_MS).unref();
    } else this.#socket.destroy();
    queueMicrotask(() => this.#handlers?.closed(reason));
  }
}

/** A host without libbz2 loses only this connection, and not its executor. */
function decompressFrame(data: Uint8Array, maxSize: number): Uint8Array | undefined {
  try {
    return decompress(data, maxSize);
  } catch {
    return undefined;
  }
}

function describeSocketError(error: Error): string {
  // A name with several addresses has an error for each.
  const { errno, syscall, message }: NodeJS.ErrnoException =
    error instanceof AggregateError ? error.errors[0] : error;
  if (syscall === 'getaddrinfo') return 'the name cannot be resolved';
  return errno === undefined ? message : getSystemErrorMessage(errno);
}
