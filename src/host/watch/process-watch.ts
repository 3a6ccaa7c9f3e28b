/**
 * Reports that a service has crashed and has no process left. While one is left, it can be a supervisor that brings the
 * service back. Only the end of a main process proves a crash: a script that stops a service may kill its workers and helpers.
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
import type { ProcessEnd } from './process-end.ts';
import { describeProcess, isRunning, readUptimeTicks, watchProcess } from './process-handle.ts';
import type { ServiceProcesses } from './service-processes.ts';

const SEARCHES = 2;
const MAX_PROCESSES = 16;
/** Processes that are killed together have ended after this time. */
export const SETTLE_MS = 100;
/** Workers that end within this time after a crash do so because of it. */
const AFTERMATH_TICKS = 1000;
/** The executor can notice an end this late. */
const NOTICE_TICKS = 50;
/** A new process with such a name is no sign of a restart. */
const COMMON_PROGRAM = /^(?:(?:ba|da)?sh|sleep|su|runuser|node|(?:node-)?MainThread)$/;

interface Crash {
  readonly entry: ProcessEntry;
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
  /** The ids in the pid files; without one, those of the processes without a parent in the service. As a monitor has left them. */
  #mainIds: readonly number[] = [];
  #crash: Crash | undefined;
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
    const [search, crash, isAfterEnd] = [++this.#lastSearch, this.#crash, this.isChanging];
    if (isAfterEnd) await wait(SETTLE_MS, undefined, { ref: false });
    if (signal.aborted || search !== this.#lastSearch) return;
    const named = await readPidFiles(service);
    const all = await processes.census.search();
    const select = (guesses: readonly ProcessEntry[]) => processes.select(all, service.resource, guesses);
    let left = [
      ...selectRoots(select([...this.#watched, ...named])),
      ...named,
      ...this.#watched.filter(isRunning),
    ];
    if (left.length === 0)
      left = [...(crash === undefined ? await findByCommandLine(all, service) : findSuccessors(all, crash))];
    if (signal.aborted || search !== this.#lastSearch) return;
    this.#watch([...named, ...left, ...listSupervisors(all, named)]);
    if (left.length > 0) {
      if (!isAfterEnd) this.#mainIds = (named.length > 0 ? named : left).map(({ pid }) => pid);
      // Another unit that has these processes can have `Restart=`.
      this.#hasOtherUnit = left.some(isInOtherUnit);
      return;
    }
    this.#crash = undefined;
    if (crash === undefined || this.#hasOtherUnit) return;
    this.isChanging = false;
    ended(`the process ${describeProcess(crash.entry)} has ended`);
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
    const [ticks, isMain] = [readUptimeTicks(), this.#mainIds.includes(entry.pid)];
    if (isMain && kind === 'stop') [this.#crash, this.#mainIds] = [undefined, []];
    else if (isMain && kind === 'crash') this.#crash = { entry, ticks };
    else if (this.#crash !== undefined && ticks - this.#crash.ticks > AFTERMATH_TICKS)
      this.#crash = undefined;
    this.isChanging = true;
    this.#searchesLeft = SEARCHES;
    this.#search().catch(this.#options.failed);
  }
}

/** The same program, started by hand. */
const findSuccessors = (all: readonly MarkedProcess[], { entry, ticks }: Crash): readonly ProcessEntry[] =>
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
