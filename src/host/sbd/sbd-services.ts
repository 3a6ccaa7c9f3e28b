/**
 * The services of Pacemaker that the unmodified daemon `sbd` uses to judge the health of this node:
 *
 * - `pacemakerd`: `sbd` pings it every second. It also starts and stops in step with `sbd`: no service of the cluster runs
 *   before `sbd` watches the node, and `sbd` learns of an orderly shutdown, after which it does not reset the host.
 * - `cib_ro`: `sbd` reads the CIB every few seconds and after each notification, and computes the status of the node and
 *   the quorum.
 */
import { performCall } from '../../core/cib/perform-call.ts';
import type { DaemonState } from '../../core/ipc/controller.ts';
import { refusal } from '../../core/ipc/exchange.ts';
import type { ClientReply, ClientRequest, Notification } from '../../core/messages/client.ts';
import { element, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { answerPing, createChannelHandlers } from '../libqb/channel-handlers.ts';
import type { IpcClient, IpcHandlers } from '../libqb/ipc-service.ts';
import type { Request } from '../libqb/packet.ts';

const NOTIFICATION_INTERVAL_MS = 1000;

export interface SbdServicesOptions {
  /** Opens a service of libqb's IPC. Throws if the name is in use. */
  readonly openService: (name: string, handlers: IpcHandlers) => { readonly close: () => void };
  readonly isAllowed: IpcHandlers['isAllowed'];
  /** `undefined` if there is no CIB yet. */
  readonly readCib: () => Promise<XmlElement | undefined>;
  readonly reportProblem?: (text: string) => void;
}

type Service = ReturnType<SbdServicesOptions['openService']>;

export class SbdServices {
  readonly #options: SbdServicesOptions;
  readonly #daemonService: Service;
  #cibService: Service | undefined;
  readonly #subscribers = new Set<(notification: Notification) => void>();
  #state: DaemonState = 'running';
  /** Called when `sbd` has pinged in a state in which `pacemakerd` waits for it. */
  #pinged: ((client: IpcClient) => void) | undefined;
  #queried: (() => void) | undefined;
  #disconnected: ((client: IpcClient) => void) | undefined;
  #notificationTimer: NodeJS.Timeout | undefined;
  #lastNotificationAt = Number.NEGATIVE_INFINITY;

  /** Throws if another cluster manager runs on this host. */
  constructor(options: SbdServicesOptions) {
    this.#options = options;
    const { isAllowed, openService } = options;
    this.#daemonService = openService('pacemakerd', {
      isAllowed,
      request: (client, message) => this.#handlePing(client, message),
      closed: client => this.#disconnected?.(client),
    });
    this.#cibService = openService('cib_ro', {
      isAllowed,
      ...createChannelHandlers({
        service: 'cib_ro',
        connect: (_client, _name, notify) => {
          this.#subscribers.add(notify);
          return {
            request: body => this.#answerRequest(body),
            close: () => this.#subscribers.delete(notify),
          };
        },
        reportProblem: text => options.reportProblem?.(text),
      }),
    });
  }

  /** Resolves when `sbd` watches this node: it has read the CIB, and with `needsPing` it has also pinged. */
  async waitForStart({ needsPing }: { readonly needsPing: boolean }): Promise<void> {
    const query = new Promise<void>(resolve => {
      this.#queried = resolve;
    });
    if (needsPing) {
      this.#state = 'wait_for_ping';
      await new Promise<IpcClient>(resolve => {
        this.#pinged = resolve;
      });
      this.#state = 'running';
    }
    await query;
  }

  /** Resolves when `sbd` knows that the cluster services of this node have ended. */
  async waitForEnd(): Promise<void> {
    // In the order of Pacemaker's daemons: `sbd` crashes if it learns of the end while it is connected to the CIB.
    this.#closeCibService();
    this.#state = 'shutdown_complete';
    const sbd = await new Promise<IpcClient>(resolve => {
      this.#pinged = resolve;
    });
    await new Promise<void>(resolve => {
      this.#disconnected = client => {
        if (client === sbd) resolve();
      };
    });
  }

  /** Notifies the clients of a changed CIB, at most once a second. */
  reportCibChange(): void {
    if (this.#notificationTimer !== undefined) return;
    const delay = Math.max(0, this.#lastNotificationAt + NOTIFICATION_INTERVAL_MS - performance.now());
    this.#notificationTimer = setTimeout(() => {
      this.#notificationTimer = undefined;
      this.#lastNotificationAt = performance.now();
      for (const notify of this.#subscribers) notify({ topic: 'cib', body: element('diff') });
    }, delay);
  }

  close(): void {
    this.#closeCibService();
    this.#daemonService.close();
  }

  #closeCibService(): void {
    clearTimeout(this.#notificationTimer);
    this.#cibService?.close();
    this.#cibService = undefined;
  }

  #handlePing(client: IpcClient, message: Request): void {
    if (answerPing(client, message, this.#state)?.includes('sbd')) this.#pinged?.(client);
  }

  /** The channels of `cib_ro` read the CIB of `readCib`, which is also available after the daemons have stopped. */
  async #answerRequest(request: ClientRequest): Promise<ClientReply> {
    if (request.kind !== 'cib') return { ok: true };
    const cib = await this.#options.readCib();
    this.#queried?.();
    if (cib === undefined) return refusal('not-connected', 'there is no CIB yet');
    // So that `sbd` neither validates nor upgrades the CIB.
    return performCall(withAttribute(cib, 'validate-with', 'none'), request, { validate: () => [] });
  }
}
