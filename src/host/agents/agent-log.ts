/**
 * The library of resource-agents appends its messages to `HA_LOGFILE`. With the log itself, a monitor would hang on a stalled
 * disk, and follow a link as root. So the variable names a file under `/run`, and the executor moves its lines to the log.
 */
import { readFileSync, statSync, truncateSync } from 'node:fs';
import type { SecretFilter } from './secret-filter.ts';

/** At this size the file is emptied although agents run, which can cost a line. */
const MAX_BYTES = 256 * 1024;

/** `nginx(web)[812]: ERROR: …`. The time is before the tag in the library for the shell, and after it in those for Python and Perl. */
const ERROR_START =
  /^[^(\n]*\(([^()\s]+)\)\[\d+\]:\s+(?:(?:[A-Z][a-z]{2} )?\d[\d\s:/_.,-]*)?(?=(?:ERROR|CRIT|CRITICAL): )/gm;

export class AgentLog {
  readonly path: string;
  readonly #append: (text: string) => void;
  /** For each resource whose agent runs: the log from its last error on. */
  readonly #errors = new Map<string, string>();
  #movedBytes = 0;

  constructor(path: string, append: (text: string) => void) {
    this.path = path;
    this.#append = append;
  }

  /** Call it before the agent of the resource starts, and `takeError` after its end. */
  watchErrors(resource: string): void {
    this.#errors.set(resource, '');
  }

  /** The first line of the last error among the moved lines, or an empty text. A secret can have several lines. */
  takeError(resource: string, hideSecrets: SecretFilter): string {
    const [line = ''] = hideSecrets(this.#errors.get(resource) ?? '').split('\n', 1);
    this.#errors.delete(resource);
    return line;
  }

  #recordErrors(text: string): void {
    for (const { 0: start, 1: resource = '', index } of text.matchAll(ERROR_START))
      if (this.#errors.has(resource)) this.#errors.set(resource, text.slice(index + start.length));
  }

  /** Never throws. */
  moveLines({ isIdle }: { readonly isIdle: boolean }): void {
    try {
      const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
      if (size < this.#movedBytes) this.#movedBytes = 0;
      if (size > this.#movedBytes) {
        const bytes = readFileSync(this.path);
        const text = bytes.toString('utf8', this.#movedBytes);
        this.#recordErrors(text);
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
