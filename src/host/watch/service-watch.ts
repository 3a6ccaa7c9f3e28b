/**
 * Performs the executor's effects `watch` and `unwatch`. Agents are wrong while the host is changing: a monitor fails, and
 * the stop succeeds without stopping anything. So a hint needs a settled state. Invariants:
 *
 * 1. A crash is proven, and nothing is left that could bring the service back: see `process-end.ts` and `process-watch.ts`.
 * 2. Each link that the service uses is up, and has the host's own address. Until then, every hint waits.
 * 3. An address or a mount has been gone for `SETTLE_MS`, with rule 2 true all the time: `ifdown` removes the addresses first.
 *
 * The processes that a monitor has named are an exception: see `named-process-watch.ts`.
 */

import { describeError } from '../../core/base/failure.ts';
import type { ExecutorEvent, Service } from '../../core/daemons/contract.ts';
import { platform } from '../../system/platform/platform.ts';
import { watchMounts, watchNetwork } from './host-changes.ts';
import { type HostObject, isAddressAgent, listNamedThings, listPeers, type Network } from './host-objects.ts';
import { NamedProcessWatch } from './named-process-watch.ts';
import { ProcessWatch } from './process-watch.ts';
import type { ServiceParts, ServicePartsOptions } from './service-parts.ts';

const SETTLE_MS = 400;

export type Hint = Extract<ExecutorEvent, { readonly kind: 'hint' }>;

interface ServiceWatchOptions extends Pick<ServicePartsOptions, 'findUnit' | 'log'> {
  readonly parts: ServiceParts;
  readonly hint: (hint: Hint) => void;
}

interface Watch {
  readonly service: Service;
  readonly names: ReadonlySet<string>;
  readonly end: AbortController;
  processes?: ProcessWatch;
  named?: NamedProcessWatch;
  /** The host at the last monitor that has found the service active. */
  healthy: Host;
  /** The reason of a hint that waits for a link. */
  heldBack?: string | undefined;
  timer?: NodeJS.Timeout | undefined;
}

interface Host extends Network {
  readonly mounts: readonly HostObject[];
}

export class ServiceWatch {
  readonly #options: ServiceWatchOptions;
  readonly #watches = new Map<string, Watch>();
  #hostWatches: readonly (() => void)[] = [];
  #host: Host = { addresses: [], links: new Map(), mounts: [] };

  constructor(options: ServiceWatchOptions) {
    this.#options = options;
  }

  watch(service: Service, pids?: readonly number[]): void {
    // Other systems give no proof of a crash, so the regular monitor finds it.
    if (!platform.isLinux) return;
    const watch = this.#watches.get(service.resource) ?? this.#add(service);
    // The monitor may have looked before a change that has had no hint yet.
    if (findLoss(watch, this.#host) === undefined) watch.healthy = this.#host;
    watch.heldBack = undefined;
    watch.processes?.renew();

    if (pids !== undefined)
      watch.named ??= new NamedProcessWatch(watch.end.signal, reason => this.#hint(watch, reason));
    watch.named?.renew(pids);
  }

  unwatch(resource: string): void {
    const watch = this.#watches.get(resource);
    if (watch === undefined) return;
    this.#watches.delete(resource);
    watch.end.abort();
    clearTimeout(watch.timer);
    if (this.#watches.size > 0) return;
    for (const close of this.#hostWatches) close();
    this.#hostWatches = [];
  }

  #add(service: Service): Watch {
    if (this.#watches.size === 0) this.#watchHost();
    const { findUnit, parts } = this.#options;
    const names = listNamedThings(service.parameters);
    const watch: Watch = { service, names, end: new AbortController(), healthy: this.#host };
    this.#watches.set(service.resource, watch);
    const { signal } = watch.end;
    const failed = (error: unknown) => signal.aborted || this.#warn(service.resource, error);
    const ended = (reason: string): void => {
      // A second hint for one crash would repeat the failed monitor, and the recovery would wait for that run.
      if (watch.named?.hasEnd) return;
      if (watch.timer === undefined && areLinksReady(watch, this.#host)) this.#hint(watch, reason);
      else watch.heldBack = reason;
    };
    const unit = findUnit(service.agent);
    if (unit !== undefined) parts.units.watch(unit, ended, signal).catch(failed);
    // The only process of an address announces it, and ends soon.
    else if (!isAddressAgent(service))
      watch.processes = new ProcessWatch({ service, processes: parts.processes, signal, ended, failed });
    return watch;
  }

  #watchHost(): void {
    const update = (change: Partial<Host>): void => {
      this.#host = { ...this.#host, ...change };
      for (const watch of this.#watches.values()) this.#waitUntilSettled(watch);
    };
    const watches = {
      addresses: () => watchNetwork(update),
      mounts: () => watchMounts(mounts => update({ mounts })),
    };
    this.#hostWatches = Object.entries(watches).flatMap(([subject, begin]) => {
      try {
        return begin();
      } catch (error) {
        this.#warn(subject, error);
        return [];
      }
    });
  }

  #waitUntilSettled(watch: Watch): void {
    const findReason = () => watch.heldBack ?? findLoss(watch, this.#host);
    if (findReason() === undefined || !areLinksReady(watch, this.#host)) {
      clearTimeout(watch.timer);
      watch.timer = undefined;
      return;
    }
    const settle = (): void => {
      const reason = findReason();
      watch.timer = undefined;
      if (reason !== undefined && !watch.processes?.isChanging) this.#hint(watch, reason);
    };
    watch.timer ??= setTimeout(settle, SETTLE_MS).unref();
  }

  #hint(watch: Watch, reason: string): void {
    Object.assign(watch, { heldBack: undefined, healthy: this.#host });
    this.#options.hint({ kind: 'hint', resource: watch.service.resource, reason });
  }

  #warn(subject: string, error: unknown): void {
    this.#options.log('warning', `cannot watch ${subject}: ${describeError(error)}`);
  }
}

function findLoss({ names, healthy }: Watch, host: Host): string | undefined {
  const findLost = (kind: 'addresses' | 'mounts') =>
    healthy[kind].find(({ name }) => names.has(name) && !host[kind].some(other => other.name === name));
  const [address, mount] = [findLost('addresses'), findLost('mounts')];
  return address === undefined
    ? mount && `${mount.name} is unmounted`
    : `the address ${address.name} is gone`;
}

/** IPaddr2 finds its link by the route that the host's own address in that network brings. */
function areLinksReady({ names, healthy }: Watch, { addresses, links }: Host): boolean {
  const used = healthy.addresses.filter(({ name }) => names.has(name));
  return (
    [...healthy.links.keys()].every(
      link => links.get(link) || !(names.has(link) || used.some(address => address.link === link)),
    ) &&
    used.every(
      address =>
        listPeers(addresses, address).length > 0 || listPeers(healthy.addresses, address).length === 0,
    )
  );
}
