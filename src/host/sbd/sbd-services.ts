/**
 * The services of Pacemaker that the unmodified daemon `sbd` uses to judge the health of this node:
 *
 * - `pacemakerd`: `sbd` pings it every second. It also starts and stops in step with `sbd`: no service of the cluster runs
 *   before `sbd` watches the node, and `sbd` learns of an orderly shutdown, after which it does not reset the host.
 * - `cib_ro`: `sbd` reads the CIB every few seconds and after each notification, and computes the status of the node and
 *   the quorum.
 */
import { randomUUID } from 'node:crypto';
import type { XmlElement } from '../../core/xml/element.ts';
import { attribute, element, withAttribute } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import type { IpcClient, IpcHandlers } from '../libqb/ipc-service.ts';
import type { Request } from '../libqb/packet.ts';

/** States of `pacemakerd` in the answer to a ping. */
type State = 'wait_for_ping' | 'running' | 'shutdown_complete';

/** Result of an acknowledgement: the answer follows as an event. */
const ANSWER_FOLLOWS = 112;
/** Option of a CIB request: the answer is the response, and not an event. */
const SYNCHRONOUS = 0x1000;
const EOPNOTSUPP = 95;
const EMSGSIZE = 90;
const ENOTCONN = 107;
const NOTIFICATION_INTERVAL_MS = 1000;

export interface SbdServicesOptions {
  /** Opens a service of libqb's IPC. Throws if the name is in use. */
  readonly openService: (name: string, handlers: IpcHandlers) => { readonly close: () => void };
  readonly isAllowed: IpcHandlers['isAllowed'];
  /** `undefined` if there is no CIB yet. */
  readonly readCib: () => Promise<XmlElement | undefined>;
}

type Service = ReturnType<SbdServicesOptions['openService']>;

export class SbdServices {
  readonly #options: SbdServicesOptions;
  readonly #daemonService: Service;
  #cibService: Service | undefined;
  readonly #subscribers = new Set<IpcClient>();
  #state: State = 'running';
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
      request: (client, message) => void this.#handleCibRequest(client, message),
      closed: client => this.#subscribers.delete(client),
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
      // Without a patchset, the client reads the CIB again.
      const notification = { t: 'cib_notify', subt: 'cib_diff_notify', cib_op: 'cib_apply_diff', cib_rc: 0 };
      for (const client of this.#subscribers)
        void client.sendEvent(formatXml(element('notify', notification)));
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
    const request = parse(message);
    const isPing = request !== undefined && attribute(request, 'crm_task') === 'ping';
    acknowledge(client, message, isPing ? ANSWER_FOLLOWS : EOPNOTSUPP);
    if (!isPing) return;
    const sender = attribute(request, 'crm_sys_from') ?? '';
    const ping = element('ping_response', {
      crm_subsystem: 'pacemakerd',
      pacemakerd_state: this.#state,
      'crm-timestamp': Math.floor(Date.now() / 1000),
      result: 'ok',
    });
    const reply = element(
      'create_reply_adv',
      {
        origin: 'handle_ping_request',
        t: 'crmd',
        subt: 'response',
        version: attribute(request, 'version'),
        reference: attribute(request, 'reference'),
        crm_task: 'ping',
        crm_sys_to: sender,
        crm_sys_from: 'pacemakerd',
      },
      [element('crm_xml', {}, [ping])],
    );
    void client.sendEvent(formatXml(reply));
    if (sender.includes('sbd')) this.#pinged?.(client);
  }

  async #handleCibRequest(client: IpcClient, message: Request): Promise<void> {
    const request = parse(message);
    const operation = request === undefined ? undefined : attribute(request, 'cib_op');
    if (request === undefined) {
      acknowledge(client, message, EOPNOTSUPP);
    } else if (operation === 'register') {
      const reply = { cib_op: 'register', cib_clientid: randomUUID() };
      await client.respond(message, formatXml(element('cib_common_callback_worker', reply)));
    } else if (operation === 'cib_notify') {
      this.#subscribers.add(client);
      acknowledge(client, message, 0);
    } else {
      const cib = operation === 'cib_query' ? await this.#options.readCib() : undefined;
      await answerCibRequest(client, message, { request, operation, cib });
      if (operation === 'cib_query') this.#queried?.();
    }
  }
}

interface CibRequest {
  readonly request: XmlElement;
  readonly operation: string | undefined;
  readonly cib: XmlElement | undefined;
}

async function answerCibRequest(
  client: IpcClient,
  message: Request,
  { request, operation, cib }: CibRequest,
): Promise<void> {
  const options = Number(attribute(request, 'cib_callopt') ?? 0);
  const createReply = (errorNumber: number, data: readonly XmlElement[] = []) =>
    formatXml(
      element(
        'cib-reply',
        {
          t: 'cib',
          cib_op: operation,
          cib_callid: attribute(request, 'cib_callid'),
          cib_clientid: attribute(request, 'cib_clientid'),
          cib_callopt: options,
          cib_rc: -errorNumber,
        },
        data,
      ),
    );
  const isQuery = operation === 'cib_query';
  const errorNumber = isQuery ? (cib === undefined ? ENOTCONN : 0) : operation === 'noop' ? 0 : EOPNOTSUPP;
  const data = cib === undefined ? [] : [element('cib_calldata', {}, [withoutSchema(cib)])];
  const reply = createReply(errorNumber, data);
  if ((options & SYNCHRONOUS) === 0) await client.sendEvent(reply);
  else if (!(await client.respond(message, reply))) await client.respond(message, createReply(EMSGSIZE));
}

/** So that clients do not validate the CIB, or refuse one whose schema is newer than their libraries. */
const withoutSchema = (cib: XmlElement): XmlElement => withAttribute(cib, 'validate-with', 'none');

function parse({ text }: Request): XmlElement | undefined {
  const parsed = parseXml(text);
  return parsed.ok ? parsed.root : undefined;
}

function acknowledge(client: IpcClient, message: Request, status: number): void {
  if (!message.wantsResponse) return;
  void client.respond(message, formatXml(element('ack', { function: 'ack', line: 1, status })));
}
