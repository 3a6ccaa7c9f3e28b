/**
 * Reads and writes the folder with the CIB and its backups. `core/cib/files` plans the steps of each write. Only the steps
 * that wait for the disk run in another thread: each change of threads takes longer than the other steps.
 */

import {
  closeSync,
  fsync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { unreachable } from '../../core/base/assert.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { type LoadedFolder, loadCibFolder } from '../../core/cib/files/load.ts';
import { type FileStep, type FolderState, planStore } from '../../core/cib/files/store.ts';
import type { Lineage } from '../../core/cib/version.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readInputFile } from '../../system/input-file.ts';

const FILE_MODE = 0o600;
const FOLDER_MODE = 0o750;

export class CibFolder {
  readonly #path: string;
  #folder: FolderState = { hasLive: false, nextBackup: 0 };
  #repairs: readonly FileStep[] = [];
  /** The last call of `store`. The next call waits for it. */
  #lastStore: Promise<void> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
  }

  /** Creates the folder if it is missing. Unreadable files are ignored and reported in `problems`. */
  load(): Pick<LoadedFolder, 'cib' | 'lineage' | 'problems'> {
    mkdirSync(this.#path, { recursive: true, mode: FOLDER_MODE });
    const problems: string[] = [];
    const loaded = loadCibFolder(this.#read(problems));
    this.#folder = loaded.folder;
    this.#repairs = loaded.repairs;
    const { cib, lineage } = loaded;
    return {
      ...(cib === undefined ? {} : { cib }),
      ...(lineage === undefined ? {} : { lineage }),
      problems: [...problems, ...loaded.problems],
    };
  }

  /** Resolves when the CIB is durable. Rejects with the system error if it cannot be written. */
  store(cib: XmlElement, lineage: Lineage): Promise<void> {
    const stored = this.#lastStore.then(() => this.#store(cib, lineage));
    this.#lastStore = stored.catch(() => undefined);
    return stored;
  }

  #read(problems: string[]): ReadonlyMap<string, string> {
    const files = new Map<string, string>();
    for (const name of readdirSync(this.#path)) {
      try {
        const path = join(this.#path, name);
        files.set(name, statSync(path).isDirectory() ? '' : readText(path, problems));
      } catch (error) {
        problems.push(`cannot read ${name}: ${error instanceof Error ? error.message : error}`);
      }
    }
    return files;
  }

  async #store(cib: XmlElement, lineage: Lineage): Promise<void> {
    for (const step of this.#repairs) await this.#perform(step);
    this.#repairs = [];
    const { steps, folderAfter } = planStore(cib, lineage, this.#folder);
    for (const step of steps) await this.#perform(step);
    this.#folder = folderAfter;
  }

  async #perform(step: FileStep): Promise<void> {
    const pathOf = (name: string): string => join(this.#path, name);
    switch (step.kind) {
      case 'write':
        return writeDurably(pathOf(step.file), step.text);
      case 'write-unsynced':
        return writeFileSync(pathOf(step.file), step.text, { mode: FILE_MODE });
      case 'link':
        rmSync(pathOf(step.to), { force: true });
        return linkSync(pathOf(step.from), pathOf(step.to));
      case 'rename':
        return renameSync(pathOf(step.from), pathOf(step.to));
      case 'make-folder':
        mkdirSync(pathOf(step.folder), { mode: FOLDER_MODE });
        return;
      case 'sync-folder':
        return syncAndClose(openSync(this.#path, 'r'));
      default:
        return unreachable(step);
    }
  }
}

/** A file with invalid bytes counts as empty, so that it is moved aside like every damaged CIB. */
function readText(path: string, problems: string[]): string {
  const input = readInputFile(path);
  if (input.ok) return input.text;
  if (input.code !== undefined) throw new Error(`${input.code}: ${input.message}`);
  problems.push(`cannot read ${formatInputProblem(basename(path), input)}`);
  return '';
}

function writeDurably(path: string, text: string): Promise<void> {
  const file = openSync(path, 'w', FILE_MODE);
  try {
    writeFileSync(file, text);
  } catch (error) {
    closeSync(file);
    throw error;
  }
  return syncAndClose(file);
}

const sync = promisify(fsync);

async function syncAndClose(file: number): Promise<void> {
  try {
    await sync(file);
  } finally {
    closeSync(file);
  }
}
