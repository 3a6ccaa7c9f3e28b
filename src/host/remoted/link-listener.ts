/** The TCP port of `pacemaker-remoted`. Only a peer with the key or a certificate gets beyond the TLS handshake. */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type * as remoted from '../../core/daemons/remoted/remoted.ts';
import type { LinkId } from '../../core/daemons/remoted/state.ts';
import type { RemoteMessage, RemoteRequest } from '../../core/messages/remote.ts';
import { encodeRemoteMessage } from '../../core/messages/remote-message-codec.ts';
import { decodeRequest } from '../../core/messages/remote-request-codec.ts';
import type { Log } from '../log.ts';
import { FrameLink } from '../tls/frame-link.ts';
import { TlsSetupError } from '../tls/gnutls.ts';
import { readTlsSettings } from '../tls/tls-settings.ts';

/** A further connection ends the oldest handshake, so that idle peers without the key cannot keep a holder out. */
const MAX_HANDSHAKES = 64;
const KEEPALIVE_DELAY_MS = 60_000;
/** A port scan must not fill the log. */
const MIN_WARNING_INTERVAL_MS = 1000;

export class LinkListener {
  readonly #post: (event: remoted.Event) => void;
  readonly #log: Pick<Log, 'write'>;
  readonly #server: Server;
  readonly #links = new Map<LinkId, FrameLink>();
  readonly #handshakes = new Set<LinkId>();
  #lastLink = 0;
  #warnedAt = Number.NEGATIVE_INFINITY;

  constructor(post: (event: remoted.Event) => void, log: Pick<Log, 'write'>) {
    this.#post = post;
    this.#log = log;
    const options = { keepAlive: true, keepAliveInitialDelay: KEEPALIVE_DELAY_MS };
    this.#server = createServer(options, socket => void this.#accept(socket));
  }

  /** Without `host`, on all addresses. */
  async listen(address: { readonly port: number; readonly host: string | undefined }): Promise<void> {
    await once(this.#server.listen(address), 'listening');
    this.#server.on('error', error => this.#warn(`cannot accept a connection: ${error.message}`));
  }

  send(link: LinkId, message: RemoteMessage): void {
    this.#links.get(link)?.send(encodeRemoteMessage(message));
  }

  closeLink(link: LinkId): void {
    this.#links.get(link)?.close();
    this.#links.delete(link);
    this.#handshakes.delete(link);
  }

  close(): void {
    this.#server.close();
    for (const link of this.#links.keys()) this.closeLink(link);
  }

  async #accept(socket: Socket): Promise<void> {
    // The peer can reset the connection while the key is read.
    socket.on('error', () => undefined);
    this.#lastLink += 1;
    const link = this.#lastLink;
    const name = `connection ${link} from ${socket.remoteAddress?.replace(/^::ffff:/, '')}`;
    const handlers = {
      opened: () => {
        this.#handshakes.delete(link);
        this.#log.write('notice', `accepted ${name}`);
      },
      frame: (text: string) => this.#post({ kind: 'request', link, request: this.#decode(text, name) }),
      closed: (reason: string) => {
        if (this.#handshakes.has(link)) this.#warn(`refused ${name}: ${reason}`);
        else this.#log.write('notice', `${name} has ended: ${reason}`);
        this.closeLink(link);
        this.#post({ kind: 'link-closed', link });
      },
    };
    try {
      const settings = await readTlsSettings(process.env);
      if (!this.#server.listening) socket.destroy();
      if (socket.destroyed) return;
      this.#links.set(link, new FrameLink(socket, { role: 'server', settings, handlers }));
    } catch (error) {
      if (!(error instanceof TlsSetupError)) throw error;
      socket.destroy();
      this.#warn(`refused ${name}: ${error.message}`);
      return;
    }
    this.#handshakes.add(link);
    for (const oldest of [...this.#handshakes].slice(0, -MAX_HANDSHAKES)) this.closeLink(oldest);
  }

  /** An invalid request is refused like an unknown one. The end of the connection would get this node fenced. */
  #decode(text: string, name: string): RemoteRequest {
    const decoded = decodeRequest(text);
    if (decoded.ok) return decoded.value;
    this.#warn(`refused an invalid request of ${name}: ${decoded.message}`);
    return {
      kind: 'unknown',
      name: 'invalid',
      id: Number(/ lrmd_remote_msg_id="(\d{1,15})"/.exec(text)?.[1] ?? 0),
    };
  }

  #warn(text: string): void {
    const time = performance.now();
    if (time - this.#warnedAt < MIN_WARNING_INTERVAL_MS) return;
    this.#warnedAt = time;
    this.#log.write('warning', text);
  }
}
