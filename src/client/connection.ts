import type { ClientReply, ClientRequest, Notification } from '../core/messages/client.ts';

/** A client's connection to the daemons of a node, or to a CIB file. */
export interface Connection {
  /** Sends a request. A failed connection does not throw: the reply is a refusal (`not-connected` or `timeout`). */
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  /** Registers a listener for the notifications that a request `subscribe` has subscribed to. */
  readonly onNotification: (listener: (notification: Notification) => void) => void;
  /** Registers a listener that is called once, when the connection is closed. The end of `pacemakerd` closes only one with a subscription. */
  readonly onClose: (listener: () => void) => void;
  readonly close: () => void;
}
