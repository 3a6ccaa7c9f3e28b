/** One TLS session of GnuTLS, without a socket: the owner passes the encrypted bytes in both directions. */
import { constants } from 'node:os';
import koffi from 'koffi';
import { setCredentials, type TlsRole } from './credentials.ts';
import { checkCode, createObject, describeError, gnutls } from './gnutls.ts';
import type { TlsSettings } from './tls-settings.ts';

const FLAGS = { server: 1, client: 2, nonBlocking: 8 } as const;
const ERROR = { fatalAlert: -12, again: -28, verification: -348 } as const;
const END_WRITING = 1;
const MAX_RECORD_BYTES = 16_384;

/** Bits of `gnutls_certificate_status_t`. */
const CERTIFICATE_PROBLEMS: readonly (readonly [bit: number, text: string])[] = [
  [1 << 5, 'is revoked'],
  [1 << 6, 'is from an unknown authority'],
  [1 << 9, 'is not valid yet'],
  [1 << 10, 'has expired'],
];

export interface Received {
  readonly records: readonly Buffer[];
  /** Why the session has ended after these records. */
  readonly end?: string;
}

interface Transport {
  readonly session: unknown;
  readonly write: (bytes: Buffer) => void;
  input: Buffer;
}

/** koffi has a limited number of callbacks, so all sessions share three. */
const transports = new Map<number, Transport>();
let callbacks: ReturnType<typeof registerCallbacks> | undefined;
let lastId = 0;
const plainText = Buffer.alloc(MAX_RECORD_BYTES);

function registerCallbacks() {
  const { types, copyToBuffer, copyFromBuffer, setErrno } = gnutls();
  const push = (id: number, source: unknown, size: number): number => {
    const bytes = Buffer.allocUnsafe(Number(size));
    copyToBuffer(bytes, source, size);
    transports.get(Number(id))?.write(bytes);
    return size;
  };
  const pull = (id: number, target: unknown, size: number): number => {
    const transport = transports.get(Number(id));
    if (transport === undefined) return 0;
    const length = Math.min(Number(size), transport.input.length);
    if (length === 0) {
      setErrno(transport.session, constants.errno.EAGAIN);
      return -1;
    }
    copyFromBuffer(target, transport.input, length);
    transport.input = transport.input.subarray(length);
    return length;
  };
  const isReadable = (id: number): number => Math.min(1, transports.get(Number(id))?.input.length ?? 0);
  return {
    push: koffi.register(push, koffi.pointer(types.transfer)),
    pull: koffi.register(pull, koffi.pointer(types.transfer)),
    isReadable: koffi.register(isReadable, koffi.pointer(types.isReadable)),
  };
}

export class TlsSession {
  readonly #id = ++lastId;
  readonly #transport: Transport;
  readonly #cleanups: (() => void)[] = [];
  #isEstablished = false;

  /** `write` must not call the session. Throws a `TlsSetupError`. */
  constructor(role: TlsRole, settings: TlsSettings, write: (bytes: Buffer) => void) {
    const library = gnutls();
    const session = createObject(result => library.createSession(result, FLAGS[role] | FLAGS.nonBlocking));
    this.#transport = { session, write, input: Buffer.alloc(0) };
    transports.set(this.#id, this.#transport);
    try {
      const { priorities } = settings;
      checkCode(
        library.setPriorities(session, priorities, null),
        `cannot use PCMK_tls_priorities (${priorities})`,
      );
      setCredentials(session, { role, settings, id: this.#id }, free => this.#cleanups.push(free));
    } catch (error) {
      this.free();
      throw error;
    }
    callbacks ??= registerCallbacks();
    library.setTransport(session, this.#id);
    library.setPush(session, callbacks.push);
    library.setPull(session, callbacks.pull);
    library.setIsReadable(session, callbacks.isReadable);
    library.setHandshakeTimeout(session, 0);
  }

  get isEstablished(): boolean {
    return this.#isEstablished;
  }

  /** When the peer's certificate expires. Only after a handshake with certificates. */
  readPeerExpiry(): Date | undefined {
    const seconds = Number(gnutls().getPeerExpiry(this.#transport.session));
    return seconds > 0 ? new Date(seconds * 1000) : undefined;
  }

  /** Continues the handshake and decrypts. A client starts its handshake with no bytes. */
  receive(bytes: Buffer): Received {
    const library = gnutls();
    const transport = this.#transport;
    const records: Buffer[] = [];
    transport.input = bytes;
    for (;;) {
      const code = Number(
        this.#isEstablished
          ? library.receive(transport.session, plainText, plainText.length)
          : library.handshake(transport.session),
      );
      if (code > 0) records.push(Buffer.from(plainText.subarray(0, code)));
      else if (code === 0 && !this.#isEstablished) this.#isEstablished = true;
      else if (code === 0) return { records, end: 'the peer has closed the connection' };
      else if (code !== ERROR.again) return { records, end: this.#fail(code) };
      else if (transport.input.length === 0) return { records };
    }
  }

  /** No record has bytes of two calls. Returns the problem, if there is one. */
  send(bytes: Uint8Array): string | undefined {
    for (let offset = 0; offset < bytes.length;) {
      const part = bytes.subarray(offset, offset + MAX_RECORD_BYTES);
      const sent = Number(gnutls().send(this.#transport.session, part, part.length));
      if (sent <= 0) return describeError(sent);
      offset += sent;
    }
    return undefined;
  }

  sendEnd(): void {
    if (this.#isEstablished) gnutls().sendEnd(this.#transport.session, END_WRITING);
  }

  /** No other method may be called afterwards. */
  free(): void {
    if (!transports.delete(this.#id)) return;
    gnutls().freeSession(this.#transport.session);
    for (const free of this.#cleanups) free();
  }

  #fail(code: number): string {
    const library = gnutls();
    const { session } = this.#transport;
    if (code === ERROR.fatalAlert)
      return `the peer has refused the connection (${library.describeAlert(library.getAlert(session))})`;
    library.sendAlert(session, code);
    if (code !== ERROR.verification) return describeError(code);
    const status: number = library.getVerification(session);
    return `the peer's certificate ${CERTIFICATE_PROBLEMS.find(([bit]) => status & bit)?.[1] ?? 'is not valid'}`;
  }
}
