/**
 * Reports that a service has crashed and has no process left. While one is left, it can be a supervisor that brings the
 * service back. A service that has exited with the status 0 was stopped by somebody, who may be about to start it again.
 *
 * At rest this only holds descriptors: the processes are searched after the first two monitors, after the end of a process,
 * and after the two monitors that follow it. A daemon can write its pid file late.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { Service } from '../../core/daemons/contract.ts';
import type { ProcessEntry } from '../../system/process-table.ts';
import { isInOtherUnit, selectRoots } from './membership.ts';
import { findByCommandLine, readPidFiles } from './pid-files.ts';
import type { MarkedProcess } from './process-census.ts';
import {
  describeProcess,
  isRunning,
  type ProcessEnd,
  readUptimeTicks,
  watchProcess,
} from './process-handle.ts';
import type { ServiceProcesses } from './service-processes.ts';

const SEARCHES = 2;
const MAX_PROCESSES = 16;
/** The time for a script to start the service again. */
const SETTLE_MS: Readonly<Record<ProcessEnd, number>> = { crash: 100, unknown: 1000, clean: 100 };
/** Workers that end within this time after a crash do so because of it. */
const AFTERMATH_TICKS = 500;
/** The executor can notice an end this late. */
const NOTICE_TICKS = 50;
/** A new process with such a name is no sign of a restart. */
const COMMON_PROGRAM = /^(?:(?:ba|da)?sh|sleep|su|runuser|node|MainThread)$/;

interface End {
  readonly entry: ProcessEntry;
  readonly kind: ProcessEnd;
  readonly ticks: number;
}

interface ProcessWatchOptions {
  readonly service: Service;
  readonly processes: ServiceProcesses;
  readonly signal: AbortSignal;
  readonly ended: (reason: string) => void;
  readonly failed: (error: unknown) => void;
}

export class ProcessWatch {
  readonly #options: ProcessWatchOptions;
  /** Each ends the watch of one process, by its id. */
  readonly #handles = new Map<number, () => void>();
  /** Also processes that are not proven members: a guess is good enough to hold a hint back. */
  #watched: readonly ProcessEntry[] = [];
  #hasOtherUnit = false;
  #end: End | undefined;
  #searchesLeft = SEARCHES;
  #lastSearch = 0;

  constructor(options: ProcessWatchOptions) {
    this.#options = options;
    options.signal.addEventListener('abort', () => {
      for (const close of this.#handles.values()) close();
    });
  }

  /** Whether a process has ended, and no monitor has found the service active since. */
  isChanging = false;

  /** After each monitor that has found the service active. */
  renew(): void {
    this.isChanging = false;
    if (this.#searchesLeft === 0) return;
    this.#searchesLeft -= 1;
    this.#search().catch(this.#options.failed);
  }

  async #search(): Promise<void> {
    const { service, processes, signal, ended } = this.#options;
    const [search, end] = [++this.#lastSearch, this.#end];
    if (end !== undefined) await wait(SETTLE_MS[end.kind], undefined, { ref: false });
    if (signal.aborted || search !== this.#lastSearch) return;
    const named = await readPidFiles(service);
    const all = await processes.census.search();
    const select = (guesses: readonly ProcessEntry[]) => processes.select(all, service.resource, guesses);
    let main = [
      ...selectRoots(select([...this.#watched, ...named])),
      ...named,
      ...this.#watched.filter(isRunning),
    ];
    if (main.length === 0)
      main = [...(end === undefined ? await findByCommandLine(all, service) : findSuccessors(all, end))];
    if (signal.aborted || search !== this.#lastSearch) return;
    this.#watch([...main, ...listSupervisors(all, named)]);
    // That unit can have `Restart=`.
    if (main.length > 0) this.#hasOtherUnit = main.some(isInOtherUnit);
    if (main.length > 0 || end === undefined) return;
    this.#end = undefined;
    if (end.kind === 'clean' || this.#hasOtherUnit) return;
    this.isChanging = false;
    ended(`the process ${describeProcess(end.entry)} has ended`);
  }

  #watch(entries: readonly ProcessEntry[]): void {
    const next = new Map([...new Map(entries.map(entry => [entry.pid, entry]))].slice(0, MAX_PROCESSES));
    for (const [pid, entry] of next)
      if (!this.#handles.has(pid) && this.#handles.size < MAX_PROCESSES)
        this.#handles.set(
          pid,
          watchProcess(entry, kind => this.#handleEnd(entry, kind)),
        );
    this.#watched = [...next.values()];
  }

  #handleEnd(entry: ProcessEntry, kind: ProcessEnd): void {
    this.#handles.delete(entry.pid);
    const [ticks, first] = [readUptimeTicks(), this.#end];
    const isRecent = first !== undefined && ticks - first.ticks < AFTERMATH_TICKS;
    if (!isRecent || (first.kind !== 'crash' && kind !== 'clean')) this.#end = { entry, kind, ticks };
    this.isChanging = true;
    this.#searchesLeft = SEARCHES;
    this.#search().catch(this.#options.failed);
  }
}

/** The same program, started by hand. */
const findSuccessors = (all: readonly MarkedProcess[], { entry, ticks }: End): readonly ProcessEntry[] =>
  selectRoots(all.filter(({ name }) => name === entry.name && !COMMON_PROGRAM.test(name))).filter(
    ({ mark, startTime }) => mark === undefined && Number(startTime) >= ticks - NOTICE_TICKS,
  );

/** The process of a pid file can have a parent outside the service, such as `runsv`. */
function listSupervisors(
  all: readonly MarkedProcess[],
  main: readonly ProcessEntry[],
): readonly ProcessEntry[] {
  const parents = new Set(main.map(({ parent }) => parent));
  return all.filter(({ pid, parent }) => parents.has(pid) && parent !== process.pid);
}
