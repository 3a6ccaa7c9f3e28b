/** Reads and writes the folder with the CIB and its backups. `core/cib/files` plans the steps of each write. */

import { constants, mkdirSync, readdirSync, statSync, writeFile } from 'node:fs';
import { copyFile, type FileHandle, link, mkdir, open, rename, stat, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { unreachable } from '../../core/base/assert.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { describeError } from '../../core/base/failure.ts';
import { findNewerFormat, type LoadedFolder, loadCibFolder } from '../../core/cib/files/load.ts';
import { type FileStep, type FolderState, planBackup, planStore } from '../../core/cib/files/store.ts';
import type { Lineage } from '../../core/cib/lineage.ts';
import type { CibBackup } from '../../core/daemons/contract.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { BlockingQueue, diskOf } from '../../system/blocking-queue.ts';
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
  readonly #queue: BlockingQueue;

  constructor(path: string) {
    this.#path = path;
    this.#queue = new BlockingQueue(diskOf(path));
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
    return this.#queue.run(() => this.#store(cib, lineage, backup));
  }

  #read(problems: string[]): ReadonlyMap<string, string> {
    const files = new Map<string, string>();
    for (const name of readdirSync(this.#path)) {
      try {
        const path = join(this.#path, name);
        files.set(name, statSync(path).isDirectory() ? '' : readText(path, problems));
      } catch (error) {
        files.set(name, '');
        problems.push(`cannot read ${name}: ${describeError(error)}`);
      }
    }
    return files;
  }

  /** An administrator can have deleted or replaced any file, or the folder, since the last store. */
  async #store(cib: XmlElement, lineage: Lineage, backup: CibBackup | undefined): Promise<void> {
    const folder = await openFolder(this.#path);
    try {
      const perform = (step: FileStep): Promise<void> => this.#perform(step, folder);
      const backupSteps = backup === undefined ? [] : planBackup(backup.file, backup.cib, backup.lineage);
      for (const step of [...this.#repairs, ...backupSteps]) await perform(step);
      this.#repairs = [];
      const { steps, folderAfter } = planStore(cib, lineage, this.#folder);
      // Each call costs a turn of the event loop, which is long on a busy node. The new files do not depend on each other.
      const creations = steps.filter(createsFile).map(perform);
      await Promise.allSettled(creations);
      await Promise.all(creations);
      for (const step of steps) if (!createsFile(step)) await perform(step);
      this.#folder = folderAfter;
    } finally {
      folder.close().catch(() => undefined);
    }
  }

  async #perform(step: FileStep, folder: FileHandle): Promise<void> {
    const pathOf = (name: string): string => join(this.#path, name);
    switch (step.kind) {
      case 'write':
      case 'write-unsynced':
        return createFile(pathOf(step.file), step.text, { flush: step.kind === 'write' });
      case 'link':
        return linkIfPossible(pathOf(step.from), pathOf(step.to));
      case 'rename':
        return rename(pathOf(step.from), pathOf(step.to));
      case 'move-aside':
        if ((await stat(pathOf(step.file)).catch(() => undefined)) === undefined) return;
        await mkdir(pathOf(step.folder), { recursive: true, mode: FOLDER_MODE });
        return rename(pathOf(step.file), join(pathOf(step.folder), step.file));
      case 'sync-folder':
        return folder.sync();
      default:
        return unreachable(step);
    }
  }
}

const createsFile = ({ kind }: FileStep): boolean =>
  kind === 'write' || kind === 'write-unsynced' || kind === 'link';

/** A file with invalid bytes counts as empty, so that it is moved aside like every damaged CIB. */
function readText(path: string, problems: string[]): string {
  const input = readInputFile(path);
  if (input.ok) return input.text;
  if (input.code !== undefined) throw new Error(`${input.code}: ${input.message}`);
  problems.push(`cannot read ${formatInputProblem(basename(path), input)}`);
  return '';
}

/** Linux refuses a hard link to a file of another account, for example one that root has copied into the folder. */
async function linkIfPossible(from: string, to: string): Promise<void> {
  await deleteFile(to);
  for (const create of [link, copyFile]) {
    try {
      await create(from, to);
      return;
    } catch (error) {
      if (!['ENOENT', 'EPERM', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  }
}

async function deleteFile(path: string): Promise<void> {
  await unlink(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
  });
}

/** An existing file can belong to another account, or be linked to a backup. */
async function createFile(path: string, text: string, { flush }: { readonly flush: boolean }): Promise<void> {
  // Not that of `fs/promises`, which takes a turn of the event loop for each 512 KiB.
  const create = (): Promise<void> =>
    promisify(writeFile)(path, text, { flag: 'wx', mode: FILE_MODE, flush });
  await create().catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
    return deleteFile(path).then(create);
  });
}

/** Creates the folder if it is missing. */
const openFolder = (path: string): Promise<FileHandle> =>
  open(path, constants.O_DIRECTORY).catch(async () => {
    await mkdir(path, { recursive: true, mode: FOLDER_MODE });
    const parent = await open(dirname(path));
    await parent.sync().finally(() => parent.close());
    return open(path, constants.O_DIRECTORY);
  });
