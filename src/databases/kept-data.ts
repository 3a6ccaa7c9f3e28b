/** Replaced data are never deleted. They are moved to a numbered folder beside the data folder, where no copy from the primary reaches them. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { deleteDurably, isOtherDisk, moveDurably } from '../agents/files.ts';
import type { ServerFacts } from './job.ts';
import { runChecked } from './programs.ts';

const getUnfinishedFolder = (dataFolder: string): string => `${dataFolder}.replacing`;

export function locateKeptData(dataFolder: string): Pick<ServerFacts, 'keptFolder' | 'unfinishedFolder'> {
  let number = 1;
  while (existsSync(`${dataFolder}.replaced-${number}`)) number += 1;

  const unfinished = getUnfinishedFolder(dataFolder);
  return {
    keptFolder: `${dataFolder}.replaced-${number}`,
    unfinishedFolder: existsSync(unfinished) ? unfinished : undefined,
  };
}

function moveEntry(path: string, folder: string): void {
  const target = join(folder, basename(path));
  try {
    moveDurably(path, target);
  } catch (error) {
    // The data folder can be a mount point.
    if (!isOtherDisk(error)) throw error;
    runChecked('cp', ['--archive', '--no-target-directory', path, target]);
    runChecked('sync', ['--file-system', folder]);
    deleteDurably(path);
  }
}

/** The folder gets its final name only when it is complete, so a repetition continues with the same one. */
export function keepAside(dataFolder: string, entries: readonly string[]): void {
  const unfinished = getUnfinishedFolder(dataFolder);
  if (entries.length === 0 && !existsSync(unfinished)) return;

  mkdirSync(unfinished, { recursive: true, mode: 0o700 });
  for (const entry of entries) {
    // A server that was started since the interruption has new files, which must not overwrite the old ones.
    if (isMovedAlready(dataFolder, entry)) {
      moveDurably(unfinished, locateKeptData(dataFolder).keptFolder);
      mkdirSync(unfinished, 0o700);
    }
    moveEntry(join(dataFolder, entry), unfinished);
  }
  moveDurably(unfinished, locateKeptData(dataFolder).keptFolder);
}

const isMovedAlready = (dataFolder: string, entry: string): boolean =>
  existsSync(join(getUnfinishedFolder(dataFolder), entry));
