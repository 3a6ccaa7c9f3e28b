/**
 * The file with the record of events: one line of JSON for each. New events are appended together, at most once a second.
 * When the file has twice the size of a full record, the record replaces it.
 */
import { readFileSync, renameSync } from 'node:fs';
import { appendFile, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import type { LogLevel } from '../core/daemons/contract.ts';
import { type ClusterEvent, precedesReset } from '../core/events/event.ts';
import { MAX_RECORD_SIZE } from '../core/events/record.ts';
import { formatEventFile, parseEventFile } from '../core/messages/event-file.ts';
import { BlockingQueue, diskOf, waitAtMost } from '../system/blocking-queue.ts';
import { replaceFile } from '../system/replace-file.ts';

const WRITE_DELAY_MS = 1000;
/** Far below any timeout of a fencing. */
const RESET_PATIENCE_MS = 500;
const CLOSE_PATIENCE_MS = 2000;
/** If more events wait for a stalled disk, only those in the record are saved. */
const MAX_UNSAVED_EVENTS = 10_000;
const FILE_OPTIONS = { mode: 0o600, flush: true } as const;
const FOLDER_OPTIONS = { recursive: true, mode: 0o750 } as const;

export class EventStore {
  readonly #path: string;
  readonly #log: (level: LogLevel, text: string) => void;
  readonly #queue: BlockingQueue;
  #all: readonly ClusterEvent[] = [];
  #unsaved: readonly ClusterEvent[] = [];
  #size = 0;
  /** `damaged`: the next write replaces the file. `refused`: the file stays unchanged. */
  #condition: 'good' | 'damaged' | 'refused' = 'good';
  #hasFailed = false;
  #timer: NodeJS.Timeout | undefined;
  #heldActions: (() => void)[] | undefined;

  constructor(folder: string, log: (level: LogLevel, text: string) => void) {
    this.#path = join(folder, 'events.jsonl');
    this.#log = log;
    this.#queue = new BlockingQueue(diskOf(folder));
  }

  /** A node without its events gets those of its peers. */
  read(): readonly ClusterEvent[] {
    let text: string;
    try {
      text = readFileSync(this.#path, 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#refuse(describeError(error));
      return [];
    }
    const { events, damagedLines, refusal } = parseEventFile(text);
    this.#size = text.length;
    if (refusal !== undefined) this.#refuse(refusal);
    else if (damagedLines.length > 0 || !/(?:^|\n)$/.test(text)) this.#condition = 'damaged';
    if (damagedLines.length > 0)
      this.#log(
        'warning',
        `skipped ${damagedLines.length} damaged lines of ${this.#path}; the first is line ${damagedLines[0]}`,
      );
    return events;
  }

  /**
   * For a node without a CIB, instead of `read`. Its events can be those of a destroyed cluster, since pcs and crmsh delete only
   * the CIB. If its cluster still exists, the peers have them. `crm history` recognizes the line in the log.
   */
  beginAgain(): readonly ClusterEvent[] {
    try {
      renameSync(this.#path, `${this.#path}.old`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#refuse(describeError(error));
    }
    this.#log('info', 'this node has no CIB, so its history begins again');
    return [];
  }

  save(added: readonly ClusterEvent[], all: readonly ClusterEvent[]): void {
    if (this.#condition === 'refused') return;
    this.#all = all;
    if (this.#unsaved.length < MAX_UNSAVED_EVENTS) this.#unsaved = [...this.#unsaved, ...added];
    this.#timer ??= setTimeout(() => void this.flush(), WRITE_DELAY_MS).unref();
    if (added.some(precedesReset)) void this.flush();
  }

  /** The node is about to fence itself: `whenSaved` waits until the record is on the disk, but not for a stalled one. */
  holdActions(): void {
    if (this.#heldActions !== undefined) return;
    const actions: (() => void)[] = [];
    this.#heldActions = actions;
    void waitAtMost(this.flush(), RESET_PATIENCE_MS).finally(() => {
      this.#heldActions = undefined;
      for (const action of actions) action();
    });
  }

  /** Holds an action that can end the host until the events are saved. Such actions keep their sequence. */
  whenSaved(action: () => void): void {
    if (this.#heldActions === undefined) action();
    else this.#heldActions.push(action);
  }

  /** Before the process ends. Does not wait long for a stalled disk: the peers have the events, too. */
  close(): Promise<void> {
    return waitAtMost(this.flush(), CLOSE_PATIENCE_MS);
  }

  flush(): Promise<void> {
    return this.#queue.add(() => this.#write());
  }

  async #write(): Promise<void> {
    const unsaved = this.#unsaved;
    clearTimeout(this.#timer);
    [this.#timer, this.#unsaved] = [undefined, []];
    if (unsaved.length === 0) return;
    const isReplaced =
      this.#condition === 'damaged' ||
      this.#size > 2 * MAX_RECORD_SIZE ||
      unsaved.length >= MAX_UNSAVED_EVENTS;
    const text = formatEventFile(isReplaced ? this.#all : unsaved);
    try {
      await mkdir(dirname(this.#path), FOLDER_OPTIONS);
      await (isReplaced ? replaceFile : appendFile)(this.#path, text, FILE_OPTIONS);
      this.#size = (isReplaced ? 0 : this.#size) + text.length;
      this.#condition = 'good';
      this.#hasFailed = false;
    } catch (error) {
      this.#condition = 'damaged';
      this.#reportFailure(error);
    }
  }

  #reportFailure(error: unknown): void {
    if (!this.#hasFailed) this.#log('warning', `cannot save the record of events: ${describeError(error)}`);
    this.#hasFailed = true;
  }

  #refuse(reason: string): void {
    this.#condition = 'refused';
    this.#log(
      'err',
      `cannot read ${this.#path}: ${reason}. The file stays unchanged, and new events are only in memory`,
    );
  }
}
