/**
 * Connects `pacemakerd` with `sbd`. With `SBD_SYNC_RESOURCE_STARTUP`, which is the default, both start and stop in step.
 * `pacemakerd` does not wait for ever, because `sbd` may run without its watcher for Pacemaker.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Notification } from '../../core/messages/client.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { attribute, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import type { LocalClient } from '../ipc/client-listener.ts';
import type { Log } from '../log.ts';
import { SbdServices } from './sbd-services.ts';
import type { SbdStatus } from './sbd-status.ts';

const START_TIMEOUT_MS = 30_000;
const END_TIMEOUT_MS = 10_000;
/** `sbd` reads the CIB within this time after a notification. */
const LAST_QUERY_MS = 1500;

export interface SbdLinkOptions {
  readonly status: SbdStatus;
  readonly log: Log;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly connect: (name: string, notify: (notification: Notification) => void) => LocalClient;
}

export class SbdLink {
  readonly #options: SbdLinkOptions;
  readonly #isSynchronized: boolean;
  readonly #client: LocalClient;
  #services: SbdServices | undefined;
  #cib: XmlElement | undefined;
  #isQuorate: boolean | undefined;
  #isStopped = false;

  constructor(options: SbdLinkOptions) {
    this.#options = options;
    const { SBD_PACEMAKER: isWatcherEnabled, SBD_SYNC_RESOURCE_STARTUP: isSynchronized } =
      options.environment;
    this.#isSynchronized = parseBoolean(isWatcherEnabled) !== false && parseBoolean(isSynchronized) !== false;
    this.#client = options.connect('sbd', notification => this.#handleNotification(notification));
  }

  /** Opens the services, and waits until `sbd` watches this node. */
  async start(): Promise<void> {
    const { log, status } = this.#options;
    await this.#client.request({ kind: 'subscribe', topics: ['membership'] });
    try {
      // Loaded only here: the local bus needs no native library.
      const { IpcService } = await import('../libqb/ipc-service.ts');
      this.#services = new SbdServices({
        openService: (name, handlers) => new IpcService(name, handlers),
        isAllowed: ({ uid, gid }) => uid === 0 || uid === process.getuid?.() || gid === process.getgid?.(),
        readCib: () => this.#readCib(),
      });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      log.write('err', `sbd cannot watch this node: ${reason}`);
      return;
    }
    if (status.readWatchdogTimeout() === undefined || !this.#isSynchronized) return;
    log.write('notice', 'waiting for sbd to watch this node');
    if (await isInTime(this.#services.waitForStart(), START_TIMEOUT_MS)) return;
    log.write(
      'warning',
      'sbd does not watch this node: set SBD_SYNC_RESOURCE_STARTUP=no if that is intended',
    );
  }

  /** The node leaves the cluster in order. Resolves when `sbd` knows it: otherwise it would reset the host. */
  async end(): Promise<void> {
    this.#isStopped = true;
    const services = this.#services;
    if (services === undefined || this.#options.status.readWatchdogTimeout() === undefined) return;
    if (!this.#isSynchronized) {
      services.reportCibChange();
      await sleep(LAST_QUERY_MS);
    } else if (!(await isInTime(services.waitForEnd(), END_TIMEOUT_MS))) {
      this.#options.log.write('warning', 'sbd has not asked whether the node has left the cluster');
    }
  }

  close(): void {
    this.#isStopped = true;
    this.#services?.close();
  }

  #handleNotification({ topic, body }: Notification): void {
    if (topic === 'membership') this.#isQuorate = attribute(body, 'quorate') === 'true';
    this.#services?.reportCibChange();
  }

  /** The DC writes the quorum to the CIB. Without a DC, only the cluster layer knows it. */
  async #readCib(): Promise<XmlElement | undefined> {
    if (!this.#isStopped) {
      // Not before the first query: a subscription costs a patchset for each write, and most nodes have no `sbd`.
      if (this.#cib === undefined)
        await this.#client.request({ kind: 'subscribe', topics: ['cib', 'membership'] });
      const reply = await this.#client.request({ kind: 'cib', operation: 'query' });
      if (reply.ok) this.#cib = reply.output;
    }
    if (this.#cib === undefined || this.#isQuorate === undefined) return this.#cib;
    return withAttribute(this.#cib, 'have-quorum', this.#isQuorate ? '1' : '0');
  }
}

async function isInTime(result: Promise<void>, timeout: number): Promise<boolean> {
  return Promise.race([result.then(() => true), sleep(timeout, false, { ref: false })]);
}
