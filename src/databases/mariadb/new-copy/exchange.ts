/** Puts a complete new copy in the place of the old data, which are kept. Each step can be repeated after a power cut. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runAs } from '../../../agents/account.ts';
import {
  deleteDurably,
  listFolder,
  MEGABYTE,
  measureDisk,
  moveDurably,
  RESERVE_BYTES,
} from '../../../agents/files.ts';
import { keepAside, locateKeptData } from '../../kept-data.ts';
import { hasOwnTables } from '../../mariadb-common/data-files.ts';
import { run } from '../../programs.ts';
import { isGivenUp, listDataEntries, NEW_FOLDER, readStamp } from '../data-folder.ts';
import type { Instance } from '../instance.ts';
import { deleteSideFile, readSideFile, writeSideFile } from '../side-files.ts';

export const locateNewFolder = ({ data }: Instance): string => join(data, NEW_FOLDER);

/** `du` also prints the sum if a running server deletes a file meanwhile. */
export function measureEntries({ data }: Instance, names: readonly string[]): number {
  if (names.length === 0) return 0;
  const { stdout } = run('du', [
    '--summarize',
    '--total',
    '--block-size=1',
    '--',
    ...names.map(name => join(data, name)),
  ]);
  return Number(/(\d+)\s+total\s*$/.exec(stdout)?.[1] ?? 0);
}

/** Data that a person has written or given up are never deleted. Those of the agent are kept until its next copy. */
export function deleteOwnKeptData(instance: Instance): void {
  const kept = readSideFile(instance, 'kept');
  if (!kept?.isOwn) return;
  deleteDurably(kept.folder);
  deleteSideFile(instance, 'kept');
}

function requireRoom(folder: string, bytes: number, purpose: string): void {
  const missing = bytes + RESERVE_BYTES - measureDisk(folder).free;
  // In coarse steps, because each change of the text causes a run of the scheduler.
  if (missing > 0)
    throw new Error(
      `the disk of ${folder} needs up to ${2 ** Math.ceil(Math.log2(missing / MEGABYTE + 1))} MB more ${purpose}`,
    );
}

export function checkRoom(instance: Instance, newBytes: number): void {
  const { data } = instance;
  requireRoom(data, newBytes, 'for a new copy beside the old data');

  const isMountPoint = statSync(data).dev !== statSync(dirname(data)).dev;
  if (isMountPoint)
    requireRoom(dirname(data), measureEntries(instance, listDataEntries(instance)), 'to keep the old data');
}

/** The new copy must be durable, and the server stopped. */
export function beginExchange(instance: Instance): void {
  const isOwn = readStamp(instance) !== undefined && !isGivenUp(instance);
  writeSideFile(instance, 'exchange', { phase: 'keeping', isOwn });
}

/** Returns false if there is no exchange. */
export function continueExchange(instance: Instance): boolean {
  const { data, account } = instance;
  const exchange = readSideFile(instance, 'exchange');
  if (exchange === undefined) return false;

  const newFolder = locateNewFolder(instance);
  if (exchange.phase === 'keeping') {
    const { keptFolder: folder } = locateKeptData(data);
    keepAside(data, listDataEntries(instance));

    // The health names that folder. Nobody misses a new installation.
    const isWorthNaming = existsSync(folder) && (exchange.isOwn || hasOwnTables(folder));
    if (isWorthNaming) writeSideFile(instance, 'kept', { folder, isOwn: exchange.isOwn });
    writeSideFile(instance, 'exchange', { ...exchange, phase: 'arriving' });
  }

  // The account of the server could replace that folder by a link.
  runAs(account, () => {
    for (const name of listFolder(newFolder)) moveDurably(join(newFolder, name), join(data, name));
    deleteDurably(newFolder);
  });
  deleteSideFile(instance, 'exchange');
  return true;
}
