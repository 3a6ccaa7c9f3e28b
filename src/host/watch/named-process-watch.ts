/** Reports any end of the processes that a monitor has named. Its agent judges each state of the host, so the end need not be a crash. */
import { readProcess } from '../../system/process-table.ts';
import { watchProcess } from './process-handle.ts';
import { SETTLE_MS } from './process-watch.ts';

export class NamedProcessWatch {
  readonly #ended: (reason: string) => void;
  /** Each ends the watch of one process, by its id. */
  readonly #handles = new Map<number, () => void>();
  #timer: NodeJS.Timeout | undefined;
  #hasReported = false;

  constructor(signal: AbortSignal, ended: (reason: string) => void) {
    this.#ended = ended;
    signal.addEventListener('abort', () => {
      this.renew([]);
      clearTimeout(this.#timer);
    });
  }

  /** Whether a process has ended, and no monitor has found the service active since its report. */
  get hasEnd(): boolean {
    return this.#hasReported || this.#timer !== undefined;
  }

  /** After each monitor that has found the service active. One without `pids` can have seen a dying server, so the watch continues. */
  renew(pids: readonly number[] | undefined): void {
    this.#hasReported = false;
    if (pids === undefined) return;

    for (const [pid, close] of this.#handles)
      if (!pids.includes(pid)) {
        close();
        this.#handles.delete(pid);
      }
    for (const pid of pids) if (!this.#handles.has(pid)) this.#watch(pid);
  }

  #watch(pid: number): void {
    const entry = readProcess(pid);
    // The process has ended since the monitor.
    if (entry === undefined) this.#handleEnd(pid);
    else
      this.#handles.set(
        pid,
        watchProcess(entry, () => this.#handleEnd(pid)),
      );
  }

  #handleEnd(pid: number): void {
    this.#handles.delete(pid);
    const report = (): void => {
      this.#timer = undefined;
      this.#hasReported = true;
      this.#ended(`the process ${pid} has ended`);
    };
    this.#timer ??= setTimeout(report, SETTLE_MS).unref();
  }
}
