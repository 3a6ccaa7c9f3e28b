/**
 * Connects `pacemakerd` with `sbd`. The other nodes assume that `sbd` resets this node when it is lost. So the node joins
 * only when `sbd` watches it, and leaves when `sbd` has ended.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeError } from '../../core/base/failure.ts';
import type { Notification } from '../../core/messages/client.ts';
import { attribute, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import type { LocalClient } from '../ipc/client-listener.ts';
import type { Log } from '../log.ts';
import { SbdServices } from './sbd-services.ts';
import type { SbdStatus } from './sbd-status.ts';

const REPORT_INTERVAL_MS = 30_000;
/** `sbd` counts as ended if two checks in a row miss it: systemd starts it again after a crash. */
const CHECK_INTERVAL_MS = 2000;
const END_TIMEOUT_MS = 10_000;
/** `sbd` reads the CIB within this time after a notification. */
const LAST_QUERY_MS = 1500;

export interface SbdLinkOptions {
  readonly status: Pick<SbdStatus, 'settings' | 'isRunning' | 'explainAbsence'>;
  readonly log: Pick<Log, 'write'>;
  /** Called once, when `sbd` does not run any more. */
  readonly ended: () => void;
  /** Called at intervals while the node waits for `sbd`. */
  readonly overdue: () => void;
  readonly adaptCib?: (cib: XmlElement) => XmlElement;
  readonly connect: (name: string, notify: (notification: Notification) => void) => LocalClient;
}

export class SbdLink {
  readonly #options: SbdLinkOptions;
  readonly #client: LocalClient;
  #services: SbdServices | undefined;
  #cib: XmlElement | undefined;
  #isQuorate: boolean | undefined;
  #isStopped = false;
  #isWatched = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: SbdLinkOptions) {
    this.#options = options;
    this.#client = options.connect('sbd', notification => this.#handleNotification(notification));
  }

  /** Opens the services, and resolves when the node may join. That is never if `sbd` runs and cannot watch the node. */
  async start(): Promise<void> {
    const { log, status, overdue } = this.#options;
    await this.#client.request({ kind: 'subscribe', topics: ['membership'] });
    const services = await this.#openServices();
    if (!status.isRunning()) return this.#logAbsence();
    const { watchesPacemaker, isSynchronized } = status.settings;
    if (watchesPacemaker) {
      log.write('notice', 'waiting for sbd to watch this node');
      this.#timer = setInterval(() => {
        log.write(
          'err',
          'this node does not join, because sbd runs but does not watch it: see "journalctl -u sbd"',
        );
        overdue();
      }, REPORT_INTERVAL_MS);
      await (services?.waitForStart({ needsPing: isSynchronized }) ?? new Promise(() => {}));
      clearInterval(this.#timer);
      this.#isWatched = true;
    } else {
      log.write(
        'warning',
        'sbd does not watch pacemakerd (SBD_PACEMAKER=no): only its disks can fence this node',
      );
    }
    this.#watchProcess();
  }

  async #openServices(): Promise<SbdServices | undefined> {
    try {
      // Loaded only here: the local bus needs no native library.
      const { IpcService } = await import('../libqb/ipc-service.ts');
      this.#services = new SbdServices({
        openService: (name, handlers) => new IpcService(name, handlers),
        // No ACL applies here.
        isAllowed: ({ uid }) => uid === 0 || uid === process.getuid?.(),
        reportProblem: text => this.#options.log.write('warning', text),
        readCib: () => this.#readCib(),
      });
    } catch (error) {
      const reason = describeError(error);
      this.#options.log.write('err', `sbd cannot watch this node: ${reason}`);
    }
    return this.#services;
  }

  #logAbsence(): void {
    const cause = this.#options.status.explainAbsence();
    if (cause !== undefined) this.#options.log.write('crit', cause);
  }

  #watchProcess(): void {
    const { log, status, ended } = this.#options;
    let misses = 0;
    this.#timer = setInterval(() => {
      misses = status.isRunning() ? 0 : misses + 1;
      if (misses < 2) return;
      clearInterval(this.#timer);
      this.#logAbsence();
      log.write('crit', 'sbd has ended, and cannot reset this node any more: leaving the cluster');
      ended();
    }, CHECK_INTERVAL_MS);
  }

  /** The node leaves the cluster in order. Resolves when `sbd` knows it: otherwise it would reset the host. */
  async end(): Promise<void> {
    const { log, status } = this.#options;
    this.#isStopped = true;
    clearInterval(this.#timer);
    const services = this.#services;
    if (services === undefined || !this.#isWatched || !status.isRunning()) return;
    if (!status.settings.isSynchronized) {
      services.reportCibChange();
      await sleep(LAST_QUERY_MS);
    } else if (!(await isInTime(services.waitForEnd(), END_TIMEOUT_MS))) {
      log.write('warning', 'sbd has not asked whether the node has left the cluster');
    }
  }

  close(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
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
      if (reply.ok) this.#cib = reply.output && (this.#options.adaptCib?.(reply.output) ?? reply.output);
    }
    if (this.#cib === undefined || this.#isQuorate === undefined) return this.#cib;
    return withAttribute(this.#cib, 'have-quorum', this.#isQuorate ? '1' : '0');
  }
}

async function isInTime(result: Promise<void>, timeout: number): Promise<boolean> {
  return Promise.race([result.then(() => true), sleep(timeout, false, { ref: false })]);
}
