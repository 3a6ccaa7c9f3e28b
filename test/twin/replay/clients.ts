/** The connections of tools to a simulated `pacemakerd` or `pacemaker-remoted`. */
import type { Connection } from '../../../src/client/connection.ts';
import type { SupervisorEvent } from '../../../src/core/daemons/contract.ts';
import type { ClientReply, Notification } from '../../../src/core/messages/client.ts';
import type { VirtualTime } from './virtual-time.ts';

type ClientEvent = Extract<SupervisorEvent, { readonly kind: `client-${string}` }>;

const LOST: ClientReply = { ok: false, refusal: 'not-connected', message: 'the connection is closed' };
/** As in `tools/shared/session.ts`. */
const REQUEST_TIMEOUT_MS = 600_000;

export class Clients {
  readonly #time: VirtualTime;
  readonly #post: (event: ClientEvent) => void;
  /** By the number of the request, which is unique among all clients. */
  readonly #pending = new Map<
    number,
    { readonly client: number; readonly resolve: (reply: ClientReply) => void }
  >();
  readonly #listeners = new Map<number, (notification: Notification) => void>();
  #lastNumber = 0;
  #isClosed = false;

  constructor(time: VirtualTime, post: (event: ClientEvent) => void) {
    this.#time = time;
    this.#post = event => time.queue.schedule(1, () => post(event));
  }

  connect(name: string): Connection {
    const client = this.#createNumber();
    this.#post({ kind: 'client-connected', client, identity: { user: 'root', groups: [], name } });
    return {
      request: body =>
        this.#time.waitFor(resolve => {
          const request = this.#createNumber();
          this.#pending.set(request, { client, resolve });
          this.#post({ kind: 'client-request', client, request, body });
          this.#time.queue.schedule(this.#isClosed ? 1 : REQUEST_TIMEOUT_MS, () =>
            this.reply({ request, reply: LOST }),
          );
        }),
      onNotification: listener => this.#listeners.set(client, listener),
      onClose: () => undefined,
      close: () => this.#post({ kind: 'client-disconnected', client }),
    };
  }

  #createNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }

  reply({ request, reply }: { readonly request: number; readonly reply: ClientReply }): void {
    this.#pending.get(request)?.resolve(reply);
    this.#pending.delete(request);
  }

  notify({ client, notification }: { readonly client: number; readonly notification: Notification }): void {
    this.#listeners.get(client)?.(notification);
  }

  disconnect(client: number): void {
    for (const [request, pending] of this.#pending)
      if (pending.client === client) this.reply({ request, reply: LOST });
  }

  close(): void {
    this.#isClosed = true;
    for (const request of this.#pending.keys()) this.reply({ request, reply: LOST });
  }
}
