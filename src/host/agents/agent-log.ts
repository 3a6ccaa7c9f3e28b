/**
 * The library of resource-agents appends its messages to `HA_LOGFILE`. With the log itself, a monitor would hang on a stalled
 * disk, and follow a link as root. So the variable names a file under `/run`, and the executor moves its lines to the log.
 */
import { readFileSync, statSync, truncateSync } from 'node:fs';

/** At this size the file is emptied although agents run, which can cost a line. */
const MAX_BYTES = 256 * 1024;

export class AgentLog {
  readonly path: string;
  readonly #append: (text: string) => void;
  #movedBytes = 0;

  constructor(path: string, append: (text: string) => void) {
    this.path = path;
    this.#append = append;
  }

  /** Never throws. */
  moveLines({ isIdle }: { readonly isIdle: boolean }): void {
    try {
      const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
      if (size < this.#movedBytes) this.#movedBytes = 0;
      if (size > this.#movedBytes) {
        const bytes = readFileSync(this.path);
        const text = bytes.toString('utf8', this.#movedBytes);
        this.#append(text.endsWith('\n') ? text : `${text}\n`);
        this.#movedBytes = bytes.length;
      }
      if (size < (isIdle ? 1 : MAX_BYTES)) return;
      truncateSync(this.path);
      this.#movedBytes = 0;
    } catch {
      // The agents also write to the system log.
    }
  }
}
