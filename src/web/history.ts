/**
 * The history of the cluster: a copy of the record of `pacemakerd`, and in a folder the CIB before each of the last
 * transitions. The folder can also have `journal.jsonl`, in which release 0.1.0 kept a history of its own.
 */
import { EventEmitter } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { EMPTY_RECORD, mergeEvents } from '../core/events/record.ts';
import type { EventsRequest, User } from '../core/messages/client.ts';
import { decodeEvents, decodeWaitingEvents } from '../core/messages/recorder.ts';
import { decodeVersioned } from '../core/messages/versioned.ts';
import { listInterruptions } from '../core/rehearsal/interruptions.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import type { JournalEntry } from '../planning/history/history-entries.ts';
import { Journal } from '../planning/history/journal.ts';
import { listChanges, type RecordedChange } from '../planning/procedures/undo.ts';
import { BlockingQueue, diskOf } from '../system/blocking-queue.ts';
import type { Cluster } from './cluster.ts';
import { printError } from './output.ts';

const MAX_INPUTS = 200;
/** Formatting a large CIB takes a tenth of a second. Of more transitions between two writes, the last ones are saved. */
const MAX_UNSAVED_INPUTS = 8;
const WRITE_DELAY_MS = 2000;

type UserRequest = Omit<Extract<EventsRequest, { readonly operation: 'add-request' }>, 'kind' | 'operation'>;

export class History extends EventEmitter<{ request: [line: string] }> {
  readonly journal: Journal;
  readonly #cluster: Cluster;
  readonly #folder: string;
  readonly #report: (message: string) => void;
  readonly #unsavedInputs = new Map<number, XmlElement>();
  readonly #disk: BlockingQueue;

  constructor(cluster: Cluster, folder: string, report = printError) {
    super();
    this.#cluster = cluster;
    this.#folder = folder;
    this.#report = report;
    this.#disk = new BlockingQueue(diskOf(folder));
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.journal = new Journal(
      (id, cib) => this.#addInput(id, cib),
      readJournal(join(folder, 'journal.jsonl'), report),
    );
    cluster.on('cib', cib => this.journal.addCib(cib));
    cluster.on('events', from => void this.#readEvents(from));
  }

  /** Increases with each change of the history. */
  get revision(): number {
    return this.journal.revision;
  }

  /** Adds an event to the record of all nodes. The request itself does not depend on it. */
  async addRequest(user: User, request: UserRequest): Promise<void> {
    const { text, details, hasFailed } = request;
    this.emit(
      'request',
      `${hasFailed ? `The request of ${user.user} failed` : `${user.user} requested ${text}`}; ${details}`,
    );
    await this.#cluster.request(
      { kind: 'events', operation: 'add-request', ...request, text: toText(text), details: toText(details) },
      user,
    );
  }

  /** The changes of administrators. The journal gets a change a moment late, and a client reads its own one at once. */
  async queryChanges(): Promise<readonly RecordedChange[]> {
    const reply = await this.#cluster.query({ kind: 'events', operation: 'query' });
    const known = [...this.journal.events, ...decodeEvents(reply)];
    const events = [...mergeEvents(EMPTY_RECORD, known).record.events, ...decodeWaitingEvents(reply)];
    return listChanges(events).filter(({ isByAdministrator }) => isByAdministrator);
  }

  /** The CIB before a transition. It has the secrets: without them, a replay would restart their resources. */
  async readInput(id: number): Promise<string | undefined> {
    await this.save();
    return this.#disk
      .run(() => readFile(this.#getInputPath(id)))
      .then(promisify(gunzip))
      .then(String, () => undefined);
  }

  /** A full disk must not end the server. */
  save(): Promise<void> {
    return this.#disk
      .run(() => this.#saveInputs())
      .catch(error => this.#report(`Cannot save the history: ${error.message}`));
  }

  async #readEvents(from: number): Promise<void> {
    const events = decodeEvents(await this.#cluster.query({ kind: 'events', operation: 'query', from }));
    this.journal.addEvents(events, { isLive: from > 0 });
    this.#cluster.scheduleUpdate();
  }

  #addInput(id: number, cib: XmlElement): void {
    if (this.#unsavedInputs.size === 0)
      void wait(WRITE_DELAY_MS, undefined, { ref: false }).then(() => this.save());
    this.#unsavedInputs.set(id, cib);
    // While the disk is stalled.
    for (const old of [...this.#unsavedInputs.keys()].slice(0, -MAX_INPUTS)) this.#unsavedInputs.delete(old);
  }

  async #saveInputs(): Promise<void> {
    const unsaved = [...this.#unsavedInputs];
    if (unsaved.length === 0) return;
    this.#unsavedInputs.clear();
    // A later decision of a transition has no entry of its own.
    const entryIds = new Set(this.journal.entries.map(({ id }) => id));
    for (const [id, cib] of unsaved.filter(([id]) => entryIds.has(id)).slice(-MAX_UNSAVED_INPUTS))
      await writeFile(this.#getInputPath(id), await promisify(gzip)(formatXml(cib)));
    const ids = (await readdir(this.#folder)).map(name => Number.parseInt(name, 10)).filter(Number.isInteger);
    for (const id of ids.sort((left, right) => right - left).slice(MAX_INPUTS))
      await rm(this.#getInputPath(id));
  }

  #getInputPath(id: number): string {
    return join(this.#folder, `${id}.xml.gz`);
  }
}

/** `pacemakerd` refuses a request with a control character. */
const toText = (text: string): string => text.replace(/[\p{Cc}\p{Cs}\u{FFFE}\u{FFFF}]/gv, ' ');

/** The last line of an id counts. A power failure leaves an incomplete line. */
function readJournal(file: string, report: (message: string) => void): readonly JournalEntry[] {
  const entries = new Map<number, JournalEntry>();
  const damagedLines: number[] = [];
  for (const [i, line] of (existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []).entries()) {
    if (line.trim() === '') continue;
    const decoded = decodeVersioned('journal', line.trim());
    if (!decoded.ok && decoded.reason === 'version') {
      report(`Cannot read ${file}: ${decoded.message}`);
      return [];
    }
    const entry = decoded.ok ? (decoded.value as JournalEntry | null) : null;
    if (typeof entry?.id === 'number' && Array.isArray(entry.actions))
      entries.set(entry.id, completeEntry(entry));
    else damagedLines.push(i + 1);
  }
  if (damagedLines.length > 0)
    report(`Skipped ${damagedLines.length} damaged lines of ${file}; the first is line ${damagedLines[0]}`);
  return [...entries.values()];
}

const completeEntry = (entry: JournalEntry): JournalEntry => ({
  ...entry,
  lines: [],
  absences: listInterruptions(entry.actions).flatMap(({ resource, durationMs }) =>
    durationMs === null ? [] : { resource, durationMs, precision: 'estimate' as const },
  ),
});
