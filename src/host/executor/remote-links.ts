/** Performs the executor's effects for links to remote nodes. */
import { Socket } from 'node:net';
import type { LinkEffect, LinkEvent, LinkId } from '../../core/daemons/remote-link.ts';
import type { CertificateExpiry } from '../../core/messages/executor-remote.ts';
import { decodeRemoteMessage } from '../../core/messages/remote-message-codec.ts';
import { encodeRequest } from '../../core/messages/remote-request-codec.ts';
import { formatExpiry } from '../tls/certificate-watch.ts';
import { FrameLink } from '../tls/frame-link.ts';
import { TlsSetupError } from '../tls/gnutls.ts';
import { readTlsSettings } from '../tls/tls-settings.ts';
import { dropUnsentOnClose } from './socket-linger.ts';

type Of<Kind> = Extract<LinkEffect, { readonly kind: Kind }>;

export class RemoteLinks {
  /** Without a value while the key is read. */
  readonly #links = new Map<LinkId, FrameLink | undefined>();
  readonly #expiries = new Map<LinkId, CertificateExpiry>();
  readonly #environment: NodeJS.ProcessEnv;
  readonly #post: (event: LinkEvent) => void;

  constructor(environment: NodeJS.ProcessEnv, post: (event: LinkEvent) => void) {
    this.#environment = environment;
    this.#post = post;
  }

  /** When the certificates of the connected daemons expire. */
  listExpiries(): readonly CertificateExpiry[] {
    return [...this.#expiries.values()];
  }

  async open({ link, node, host, port }: Of<'open-link'>): Promise<void> {
    this.#links.set(link, undefined);
    const socket = new Socket();
    const handlers = {
      opened: (expiry: Date | undefined) => {
        if (expiry !== undefined) this.#expiries.set(link, { node, expiry: formatExpiry(expiry) });
        this.#post({ kind: 'link-opened', link });
      },
      frame: (text: string) => this.#handleFrame(link, text),
      closed: (reason: string) => this.#reportEnd(link, reason),
    };
    try {
      const settings = await readTlsSettings(this.#environment);
      if (!this.#links.has(link)) return;
      this.#links.set(link, new FrameLink(socket, { role: 'client', settings, handlers }));
    } catch (error) {
      if (!(error instanceof TlsSetupError)) throw error;
      if (this.#links.delete(link))
        this.#post({ kind: 'link-closed', link, reason: error.message, isLocalProblem: true });
      return;
    }
    socket.connect({ host, port }, () => socket.destroyed || dropUnsentOnClose(socket));
  }

  send({ link, request }: Of<'send-on-link'>): void {
    this.#links.get(link)?.send(encodeRequest(request));
  }

  close({ link, dropsUnsent }: Omit<Of<'close-link'>, 'kind'>): void {
    if (dropsUnsent) this.#links.get(link)?.abort();
    else this.#links.get(link)?.close();
    this.#links.delete(link);
    this.#expiries.delete(link);
  }

  closeAll(): void {
    for (const link of this.#links.keys()) this.close({ link });
  }

  #handleFrame(link: LinkId, text: string): void {
    const decoded = decodeRemoteMessage(text);
    if (decoded.ok) this.#post({ kind: 'link-message', link, message: decoded.value });
    else this.#reportEnd(link, `invalid message: ${decoded.message}`);
  }

  #reportEnd(link: LinkId, reason: string): void {
    this.close({ link, dropsUnsent: true });
    this.#post({ kind: 'link-closed', link, reason });
  }
}
