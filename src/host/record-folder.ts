/**
 * A folder of small JSON files with a version, which a daemon saves for its successor. A daemon that ends because of a
 * full or broken disk would leave the services without monitors, so a change that fails is kept and repeated later.
 * Meanwhile the record is absent, never outdated: an old status would grant a ticket that was revoked.
 */
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import type { Shape } from '../core/base/shape.ts';
import { checkShape, decodeVersioned, encodeVersioned } from '../core/messages/versioned.ts';
import type { Format } from '../core/model/formats.ts';
import { replaceFileSync, TEMPORARY_SUFFIX } from '../system/replace-file.ts';

const RETRY_MS = 5000;
const REFUSED_FOLDER = '+refused';

export interface RecordFolderOptions {
  /** Must be emptied at boot, as everything under /run is. */
  readonly path: string;
  /** Called when changes start to fail, and without a reason when all are saved. */
  readonly reportProblem: (reason: string | undefined) => void;
  /** Called with a message for the log, which names the file. */
  readonly reportUnreadable: (message: string) => void;
}

interface RecordFormat<T> {
  readonly format: Format;
  readonly shape: Shape<T>;
  /** Converts a value of an earlier version to the present shape. Returns other values unchanged. */
  readonly convert?: (value: unknown) => unknown;
}

/** A result of `encodeVersioned`, or its bytes in pieces. */
export type RecordText = string | Buffer[];

export class RecordFolder<T extends object> {
  readonly #options: RecordFolderOptions & RecordFormat<T>;
  /** Changes that are not saved, by file name: the new text, or `undefined` to delete the file. */
  readonly #unsaved = new Map<string, RecordText | undefined>();
  #problem: string | undefined;
  #retryTimer: NodeJS.Timeout | undefined;

  constructor(options: RecordFolderOptions & RecordFormat<T>) {
    this.#options = options;
  }

  /** The names of all records. */
  list(): readonly string[] {
    const { path, reportUnreadable } = this.#options;
    try {
      mkdirSync(path, { recursive: true, mode: 0o700 });
      return readdirSync(path)
        .filter(name => !name.endsWith(TEMPORARY_SUFFIX) && name !== REFUSED_FOLDER)
        .sort();
    } catch (error) {
      reportUnreadable(`cannot read ${path}: ${describeError(error)}`);
      return [];
    }
  }

  /** Returns nothing if the record does not exist. One that is damaged or too new is reported, and moved out of the way. */
  read(name: string): T | undefined {
    const { path, format, shape, convert = value => value, reportUnreadable } = this.#options;
    const file = join(path, name);
    let problem: string;
    try {
      const decoded = decodeVersioned(format, readFileSync(file, 'utf8'));
      const checked = decoded.ok ? checkShape(convert(decoded.value), shape) : decoded;
      if (checked.ok) return checked.value;
      problem = checked.message;
    } catch (error) {
      if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
      problem = describeError(error);
    }
    reportUnreadable(`cannot read ${file}: ${problem}; ${this.#setAside(name)}`);
    return undefined;
  }

  /** Replaces a record, or deletes it if `value` is undefined. */
  save(name: string, value: T | undefined): void {
    this.saveText(name, value && encodeVersioned(this.#options.format, value));
  }

  saveText(name: string, text: RecordText | undefined): void {
    this.#unsaved.set(name, text);
    this.#saveRecords([name]);
    // After a failure, the other changes would fail again, too.
    if (!this.#unsaved.has(name)) this.#saveRecords([...this.#unsaved.keys()]);
  }

  /** Keeps the file from being replaced by the next change. Returns the outcome, for a message. */
  #setAside(name: string): string {
    const folder = join(this.#options.path, REFUSED_FOLDER);
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      renameSync(join(this.#options.path, name), join(folder, name));
      return `moved it to ${folder}`;
    } catch (error) {
      return `cannot move it to ${folder}: ${describeError(error)}`;
    }
  }

  #saveRecords(names: readonly string[]): void {
    let problem: string | undefined;
    for (const name of names) {
      try {
        this.#perform(name, this.#unsaved.get(name));
        this.#unsaved.delete(name);
      } catch (error) {
        problem ??= describeError(error);
      }
    }
    if (this.#unsaved.size > 0) {
      problem ??= this.#problem;
      this.#retryTimer ??= setTimeout(() => {
        this.#retryTimer = undefined;
        this.#saveRecords([...this.#unsaved.keys()]);
      }, RETRY_MS).unref();
    }
    const hasChanged = (problem === undefined) !== (this.#problem === undefined);
    this.#problem = problem;
    if (hasChanged) this.#options.reportProblem(problem);
  }

  #perform(name: string, text: RecordText | undefined): void {
    const file = join(this.#options.path, name);
    if (text === undefined) {
      rmSync(file, { force: true });
      return;
    }
    mkdirSync(this.#options.path, { recursive: true, mode: 0o700 });
    try {
      replaceFileSync(file, text, { flush: false });
    } catch (error) {
      if (!reuseSpace(file, Array.isArray(text) ? Buffer.concat(text) : text)) throw error;
    }
  }
}

/** On a full file system, the blocks of the old record often suffice for the new one. Otherwise the record is deleted. */
function reuseSpace(file: string, text: string | Buffer): boolean {
  const temporary = `${file}${TEMPORARY_SUFFIX}`;
  try {
    renameSync(file, temporary);
    writeFileSync(temporary, text, { flag: 'r+' });
    truncateSync(temporary, Buffer.byteLength(text));
    renameSync(temporary, file);
    return true;
  } catch {
    for (const path of [file, temporary]) rmSync(path, { force: true });
    return false;
  }
}
