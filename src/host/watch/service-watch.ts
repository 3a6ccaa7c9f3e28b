/**
 * Performs the executor's effects `watch`, `unwatch` and `kill-service`. At rest it only holds descriptors: the processes of
 * a service are searched after its first two monitors, and after the two that follow a hint. A daemon can write its pid
 * file late.
 */
import { setImmediate, setTimeout as wait } from 'node:timers/promises';
import type { EffectId, ExecutorEvent, Service } from '../../core/daemons/contract.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { KILL_TIMEOUT } from '../../core/model/executor-options.ts';
import type { Log } from '../log.ts';
import { listNamedThings, type ReportRemoval, watchMounts, watchNetwork } from './host-changes.ts';
import { watchProcess } from './process-handle.ts';
import { withMark } from './process-mark.ts';
import { describeProcess, readUptimeTicks, ServiceProcesses } from './service-processes.ts';
import { ServiceUnits } from './service-units.ts';

const SEARCHES = 2;
/** Services that start together share a search. */
const SEARCH_SPACING_MS = 250;
const MAX_PROCESSES = 16;

export type Hint = Extract<ExecutorEvent, { readonly kind: 'hint' }>;

interface ServiceWatchOptions {
  /** `HA_RSCTMP` of the agents. */
  readonly stateFolder: string;
  /** The name of the systemd unit, if the agent is one. */
  readonly findUnit: (agent: Service['agent']) => string | undefined;
  readonly hint: (hint: Hint) => void;
  readonly log: Log['write'];
}

interface Watch {
  readonly service: Service;
  readonly names: ReadonlySet<string>;
  readonly end: AbortController;
  readonly isUnit: boolean;
  /** Since the last monitor that has found the service active. */
  hasHint: boolean;
  searchesLeft: number;
  /** Each ends the watch of one process. */
  processWatches: readonly (() => void)[];
}

export class ServiceWatch {
  readonly #options: ServiceWatchOptions;
  readonly #processes: ServiceProcesses;
  readonly #units = new ServiceUnits();
  readonly #watches = new Map<string, Watch>();
  readonly #awaitingSearch = new Set<Watch>();
  /** The agents that may leave processes running. */
  readonly #starts = new Map<EffectId, { readonly service: Service; readonly beganAt: number }>();
  #hostWatches: readonly (() => void)[] = [];
  #isSearching = false;

  constructor(options: ServiceWatchOptions) {
    this.#options = options;
    this.#processes = new ServiceProcesses(options.stateFolder, message => options.log('err', message));
  }

  /** `spawn` must create the process of the agent before it returns. */
  startService(effect: EffectId, service: Service, spawn: () => void): void {
    this.#starts.set(effect, { service, beganAt: readUptimeTicks() });
    withMark(this.#processes.markOf(service.resource), spawn);
  }

  /** Called at the end of each agent. */
  endAgent(effect: EffectId): void {
    const start = this.#starts.get(effect);
    if (start === undefined) return;
    this.#starts.delete(effect);
    this.#processes
      .recordStart(start.service, start.beganAt)
      .catch(error => this.#warn(`the pid file of ${start.service.resource}`, error));
  }

  watch(service: Service): void {
    const watch = this.#watches.get(service.resource) ?? this.#add(service);
    watch.hasHint = false;
    if (watch.isUnit || watch.searchesLeft === 0) return;
    watch.searchesLeft -= 1;
    this.#awaitingSearch.add(watch);
    if (!this.#isSearching) void this.#searchAll();
  }

  /** Whether a monitor should wait for the restart of a stopped unit. A hint has waited for it already. */
  awaitsRestart(resource: string): boolean {
    return this.#watches.get(resource)?.hasHint === false;
  }

  unwatch(resource: string): void {
    const watch = this.#watches.get(resource);
    if (watch === undefined) return;
    this.#watches.delete(resource);
    this.#awaitingSearch.delete(watch);
    watch.end.abort();
    for (const close of watch.processWatches) close();
    if (this.#watches.size > 0) return;
    for (const close of this.#hostWatches) close();
    this.#hostWatches = [];
  }

  /** Never rejects. */
  kill(service: Service): Promise<Kill> {
    const signal = AbortSignal.timeout(KILL_TIMEOUT / 2);
    const unit = this.#options.findUnit(service.agent);
    const killing =
      unit === undefined ? this.#processes.kill(service, signal) : this.#units.kill(unit, signal);
    return killing.catch((error: Error): Kill => ({ processes: [], problem: error.message }));
  }

  #add(service: Service): Watch {
    if (this.#watches.size === 0) this.#watchHost();
    const unit = this.#options.findUnit(service.agent);
    const watch: Watch = {
      service,
      names: listNamedThings(service.parameters),
      end: new AbortController(),
      isUnit: unit !== undefined,
      hasHint: false,
      searchesLeft: SEARCHES,
      processWatches: [],
    };
    this.#watches.set(service.resource, watch);
    const { signal } = watch.end;
    if (unit !== undefined)
      this.#units
        .watch(unit, reason => this.#hint(watch, reason), signal)
        .catch(error => signal.aborted || this.#warn(unit, error));
    return watch;
  }

  #watchHost(): void {
    const report: ReportRemoval = (name, reason) => {
      for (const watch of [...this.#watches.values()]) if (watch.names.has(name)) this.#hint(watch, reason);
    };
    this.#hostWatches = Object.entries({ addresses: watchNetwork, mounts: watchMounts }).flatMap(
      ([subject, begin]) => {
        try {
          return begin(report);
        } catch (error) {
          this.#warn(subject, error);
          return [];
        }
      },
    );
  }

  async #searchAll(): Promise<void> {
    this.#isSearching = true;
    // The result of the monitor goes first.
    await setImmediate();
    while (this.#awaitingSearch.size > 0) {
      const watches = [...this.#awaitingSearch];
      this.#awaitingSearch.clear();
      await this.#search(watches).catch(error => this.#warn('processes', error));
      await wait(SEARCH_SPACING_MS, undefined, { ref: false });
    }
    this.#isSearching = false;
  }

  async #search(watches: readonly Watch[]): Promise<void> {
    const found = await this.#processes.findMainProcesses(watches.map(({ service }) => service));
    for (const [i, watch] of watches.entries()) {
      if (watch.end.signal.aborted) continue;
      for (const close of watch.processWatches) close();
      const processes = [...new Map(found[i]?.map(entry => [entry.pid, entry])).values()];
      watch.processWatches = processes.slice(0, MAX_PROCESSES).map(entry =>
        watchProcess(entry, () => {
          watch.searchesLeft = SEARCHES;
          this.#hint(watch, `the process ${describeProcess(entry)} has ended`);
        }),
      );
    }
  }

  #hint(watch: Watch, reason: string): void {
    watch.hasHint = true;
    this.#options.hint({ kind: 'hint', resource: watch.service.resource, reason });
  }

  #warn(subject: string, error: unknown): void {
    this.#options.log(
      'warning',
      `cannot watch ${subject}: ${error instanceof Error ? error.message : error}`,
    );
  }
}
