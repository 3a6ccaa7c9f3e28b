/**
 * The part of the executor's contract for remote nodes. A link is one TLS connection to a `pacemaker-remoted`. Its number
 * is unique until the executor restarts.
 */
import type { RemoteMessage, RemoteRequest } from '../messages/remote.ts';

export type LinkId = number;

export type LinkEffect =
  /** The event `link-opened` follows after the TLS handshake, or `link-closed`, or none: the executor has the timeout. */
  | {
      readonly kind: 'open-link';
      readonly link: LinkId;
      readonly node: string;
      readonly host: string;
      readonly port: number;
    }
  | { readonly kind: 'send-on-link'; readonly link: LinkId; readonly request: RemoteRequest }
  /**
   * Later events of the link are ignored. Requests that were sent before are still transmitted for a second, but not with
   * `dropsUnsent`, and not after the end of the executor.
   */
  | { readonly kind: 'close-link'; readonly link: LinkId; readonly dropsUnsent?: true };

export type LinkEvent =
  | { readonly kind: 'link-opened'; readonly link: LinkId }
  | { readonly kind: 'link-message'; readonly link: LinkId; readonly message: RemoteMessage }
  /** `isLocalProblem`: this host lacks the key or the library, so another attempt would fail, too. */
  | {
      readonly kind: 'link-closed';
      readonly link: LinkId;
      readonly reason: string;
      readonly isLocalProblem?: true;
    };
