/** The journal of the cluster, in a folder: `journal.jsonl`, and the CIB before each of the last transitions. */
import { EventEmitter } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { appendFile, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { decodeVersioned, encodeVersioned } from '../core/messages/versioned.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { Journal, type JournalEntry, MAX_ENTRIES } from '../planning/journal.ts';
import type { Cluster } from './cluster.ts';

const MAX_INPUTS = 200;
/** Formatting a large CIB takes a tenth of a second. Of more transitions between two writes, the last ones are saved. */
const MAX_UNSAVED_INPUTS = 8;
/** The entry of a transition changes with each action. */
const WRITE_DELAY_MS = 2000;

function printError(message: string): void {
  process.stderr.write(`${message}\n`);
}

export class History extends EventEmitter<{ entry: [JournalEntry] }> {
  readonly journal: Journal;
  /** Increases with each change of the journal. */
  revision = 0;
  readonly #folder: string;
  readonly #file: string;
  readonly #report: (message: string) => void;
  /** The folder is from a newer release. */
  readonly #isRefused: boolean;
  readonly #unsavedEntries = new Map<number, JournalEntry>();
  readonly #unsavedInputs = new Map<number, XmlElement>();
  /** The first write replaces the file, whose last line can be incomplete. */
  #appendedLines = MAX_ENTRIES;
  #writes = Promise.resolve();

  constructor(cluster: Cluster, folder: string, report = printError) {
    super();
    this.#report = report;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#folder = folder;
    this.#file = join(folder, 'journal.jsonl');
    const { entries, refusal, damagedLines } = readJournal(this.#file);
    this.#isRefused = refusal !== undefined;
    if (this.#isRefused)
      report(
        `Cannot read ${this.#file}: ${refusal}. The folder stays unchanged, and new events are not saved`,
      );
    else if (damagedLines.length > 0)
      report(
        `Skipped ${damagedLines.length} damaged lines of ${this.#file}; the first is line ${damagedLines[0]}`,
      );
    this.journal = new Journal(
      {
        saveEntry: entry => this.#addEntry(entry),
        saveInput: (id, cib) => void this.#unsavedInputs.set(id, cib),
      },
      entries,
    );
    cluster.on('cib', (before, after) => this.journal.recordChange(before, after, cluster.clock().now));
    cluster.on('fencing', events => this.journal.recordFencing(events, cluster.clock().now));
  }

  /** The CIB before a transition. It has the secrets: without them, a replay would restart their resources. */
  async readInput(id: number): Promise<string | undefined> {
    if (this.#isRefused) return undefined;
    await this.save();
    return readFile(this.#getInputPath(id))
      .then(promisify(gunzip))
      .then(String, () => undefined);
  }

  /** A full disk must not end the server: the journal continues in memory. */
  save(): Promise<void> {
    if (this.#isRefused) {
      this.#unsavedEntries.clear();
      this.#unsavedInputs.clear();
    }
    this.#writes = this.#writes
      .then(() => Promise.all([this.#saveEntries(), this.#saveInputs()]))
      .then(
        () => undefined,
        error => this.#report(`Cannot save the history: ${error.message}`),
      );
    return this.#writes;
  }

  #addEntry(entry: JournalEntry): void {
    if (this.#unsavedEntries.size === 0)
      void wait(WRITE_DELAY_MS, undefined, { ref: false }).then(() => this.save());
    this.#unsavedEntries.set(entry.id, entry);
    this.revision += 1;
    this.emit('entry', entry);
  }

  async #saveEntries(): Promise<void> {
    const format = (entries: readonly JournalEntry[]) =>
      entries.map(entry => `${encodeVersioned('journal', entry)}\n`).join('');
    const entries = [...this.#unsavedEntries.values()];
    if (entries.length === 0) return;
    this.#unsavedEntries.clear();
    this.#appendedLines += entries.length;
    if (this.#appendedLines < MAX_ENTRIES) return appendFile(this.#file, format(entries));
    await writeFile(`${this.#file}.new`, format(this.journal.entries));
    await rename(`${this.#file}.new`, this.#file);
    this.#appendedLines = 0;
  }

  async #saveInputs(): Promise<void> {
    const inputs = [...this.#unsavedInputs].slice(-MAX_UNSAVED_INPUTS);
    if (inputs.length === 0) return;
    this.#unsavedInputs.clear();
    for (const [id, cib] of inputs)
      await writeFile(this.#getInputPath(id), await promisify(gzip)(formatXml(cib)));
    const ids = (await readdir(this.#folder)).map(name => Number.parseInt(name, 10)).filter(Number.isInteger);
    for (const id of ids.sort((left, right) => right - left).slice(MAX_INPUTS))
      await rm(this.#getInputPath(id));
  }

  #getInputPath(id: number): string {
    return join(this.#folder, `${id}.xml.gz`);
  }
}

interface SavedJournal {
  readonly entries: readonly JournalEntry[];
  /** Line numbers. A power failure leaves an incomplete line. */
  readonly damagedLines: readonly number[];
  readonly refusal?: string;
}

/** The last line of an id counts. */
function readJournal(file: string): SavedJournal {
  const entries = new Map<number, JournalEntry>();
  const damagedLines: number[] = [];
  for (const [i, line] of (existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []).entries()) {
    if (line.trim() === '') continue;
    const decoded = decodeVersioned('journal', line.trim());
    if (!decoded.ok && decoded.reason === 'version')
      return { entries: [], damagedLines, refusal: decoded.problem };
    const entry = decoded.ok ? (decoded.value as JournalEntry | null) : null;
    if (typeof entry?.id === 'number') entries.set(entry.id, entry);
    else damagedLines.push(i + 1);
  }
  return { entries: [...entries.values()].slice(-MAX_ENTRIES), damagedLines };
}
