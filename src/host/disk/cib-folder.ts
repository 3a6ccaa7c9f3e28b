/**
 * Reads and writes the folder with the CIB and its backups. `core/cib/files` plans the steps of each write. Only the steps
 * that wait for the disk run in another thread: each change of threads takes longer than the other steps.
 */

import {
  closeSync,
  copyFileSync,
  existsSync,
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
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { unreachable } from '../../core/base/assert.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { findNewerFormat, type LoadedFolder, loadCibFolder } from '../../core/cib/files/load.ts';
import { type FileStep, type FolderState, planBackup, planStore } from '../../core/cib/files/store.ts';
import type { Lineage } from '../../core/cib/lineage.ts';
import type { CibBackup } from '../../core/daemons/contract.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readInputFile } from '../../system/input-file.ts';

const FILE_MODE = 0o600;
const FOLDER_MODE = 0o750;

/** The folder has files of a newer release. */
export class NewerFormatError extends Error {
  override readonly name = 'NewerFormatError';
}

export class CibFolder {
  readonly #path: string;
  #folder: FolderState = { hasLive: false, nextBackup: 0 };
  #repairs: readonly FileStep[] = [];
  /** The last call of `store`. The next call waits for it. */
  #lastStore: Promise<void> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
  }

  /** Creates the folder if it is missing. Unreadable files count as corrupt. Throws `NewerFormatError`. */
  load(): Pick<LoadedFolder, 'cib' | 'lineage' | 'problems'> {
    mkdirSync(this.#path, { recursive: true, mode: FOLDER_MODE });
    const problems: string[] = [];
    const files = this.#read(problems);
    const refusal = findNewerFormat(files);
    if (refusal !== undefined) throw new NewerFormatError(`Cannot use ${this.#path}: ${refusal}`);
    const loaded = loadCibFolder(files);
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
  store(cib: XmlElement, lineage: Lineage, backup?: CibBackup): Promise<void> {
    const stored = this.#lastStore.then(() => this.#store(cib, lineage, backup));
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
        files.set(name, '');
        problems.push(`cannot read ${name}: ${error instanceof Error ? error.message : error}`);
      }
    }
    return files;
  }

  /** An administrator can have deleted or replaced any file, or the folder, since the last store. */
  async #store(cib: XmlElement, lineage: Lineage, backup: CibBackup | undefined): Promise<void> {
    if (mkdirSync(this.#path, { recursive: true, mode: FOLDER_MODE }) !== undefined)
      await syncAndClose(openSync(dirname(this.#path), 'r'));
    const backupSteps = backup === undefined ? [] : planBackup(backup.file, backup.cib, backup.lineage);
    for (const step of [...this.#repairs, ...backupSteps]) await this.#perform(step);
    this.#repairs = [];
    const { steps, folderAfter } = planStore(cib, lineage, this.#folder);
    for (const step of steps) await this.#perform(step);
    this.#folder = folderAfter;
  }

  async #perform(step: FileStep): Promise<void> {
    const pathOf = (name: string): string => join(this.#path, name);
    switch (step.kind) {
      case 'write':
        return syncAndClose(createFile(pathOf(step.file), step.text));
      case 'write-unsynced':
        return closeSync(createFile(pathOf(step.file), step.text));
      case 'link':
        return linkIfPossible(pathOf(step.from), pathOf(step.to));
      case 'rename':
        return renameSync(pathOf(step.from), pathOf(step.to));
      case 'move-aside':
        if (!existsSync(pathOf(step.file))) return;
        mkdirSync(pathOf(step.folder), { recursive: true, mode: FOLDER_MODE });
        return renameSync(pathOf(step.file), join(pathOf(step.folder), step.file));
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

/** Linux refuses a hard link to a file of another account, for example one that root has copied into the folder. */
function linkIfPossible(from: string, to: string): void {
  rmSync(to, { force: true });
  for (const create of [linkSync, copyFileSync]) {
    try {
      create(from, to);
      return;
    } catch (error) {
      if (!['ENOENT', 'EPERM', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  }
}

/** Returns the open file. An existing one can belong to another account, or be linked to a backup. */
function createFile(path: string, text: string): number {
  rmSync(path, { force: true });
  const file = openSync(path, 'w', FILE_MODE);
  try {
    writeFileSync(file, text);
  } catch (error) {
    closeSync(file);
    throw error;
  }
  return file;
}

const sync = promisify(fsync);

async function syncAndClose(file: number): Promise<void> {
  try {
    await sync(file);
  } finally {
    closeSync(file);
  }
}
