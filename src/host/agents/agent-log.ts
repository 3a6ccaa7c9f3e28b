/**
 * The library of resource-agents appends its messages to `HA_LOGFILE`. With the log itself, a monitor would hang on a stalled
 * disk, and follow a link as root. So the variable names a file under `/run`, and the executor moves its lines to the log.
 */
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { createMasker } from '../../core/model/secrets.ts';
import { findSystemError } from '../../core/model/system-errors.ts';
import type { SecretFilter } from './secret-filter.ts';

/** At this size the file is emptied although agents run, which can cost a line. */
const MAX_BYTES = 256 * 1024;
/** How many secret values of a resource's earlier parameters are kept. */
const MAX_OLD_SECRETS = 20;

/** `nginx(web)[812]: ERROR: …`. The time is before the tag in the library for the shell, and after it in those for Python and Perl. */
const ERROR_START =
  /^[^(\n]*\(([^()\s]+)\)\[\d+\]:\s+(?:(?:[A-Z][a-z]{2} )?\d[\d\s:/_.,-]*)?(?=(?:ERROR|CRIT|CRITICAL): )/gm;

const namesCause = (log: string): boolean => findSystemError(log.split('\n', 1).join()) !== undefined;

export class AgentLog {
  readonly path: string;
  readonly #append: (text: string) => void;
  /** For each resource whose agent runs: the log from its last error on. */
  readonly #errors = new Map<string, string>();
  #movedBytes = 0;
  #secrets: readonly string[] = [];

  constructor(path: string, append: (text: string) => void) {
    this.path = path;
    this.#append = append;
  }

  /** Hides these values from now on. A child of an earlier action can still log the earlier ones. Never throws. */
  addSecrets(values: readonly string[]): void {
    this.#secrets = [...new Set([...values, ...this.#secrets])].slice(0, values.length + MAX_OLD_SECRETS);
    try {
      writeFileSync(this.path, '', { flag: 'a', mode: 0o600 });
    } catch {
      // An action must not fail for its log.
    }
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
    for (const { 0: start, 1: resource = '', index } of text.matchAll(ERROR_START)) {
      const earlier = this.#errors.get(resource);
      const error = text.slice(index + start.length);
      // After the error of a command, many agents only log that the action has failed.
      if (earlier !== undefined && (namesCause(error) || !namesCause(earlier)))
        this.#errors.set(resource, error);
    }
  }

  /** Never throws. */
  moveLines({ isIdle }: { readonly isIdle: boolean }): void {
    try {
      const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
      if (size < this.#movedBytes) this.#movedBytes = 0;
      if (size > this.#movedBytes) {
        const bytes = readFileSync(this.path);
        // An unfinished line can end in the middle of a secret.
        const isOpen = this.#secrets.length > 0 && !isIdle;
        const end = isOpen ? Math.max(this.#movedBytes, bytes.lastIndexOf('\n') + 1) : bytes.length;
        const text = bytes.toString('utf8', this.#movedBytes, end);
        this.#recordErrors(text);
        if (text !== '')
          this.#append(`${createMasker({ values: this.#secrets })(text.replace(/\n$/, ''))}\n`);
        this.#movedBytes = end;
      }
      if (size < (isIdle ? 1 : MAX_BYTES)) return;
      truncateSync(this.path);
      this.#movedBytes = 0;
    } catch {
      // The next call tries again.
    }
  }
}
