/**
 * After a failed start, a person may copy the data to a larger disk. PostgreSQL starts on half of such a copy, and its writes then
 * destroy rows on each standby. No file shows that the copy is complete, so only a person's command starts replaced data.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { listFolder } from '../agents/files.ts';
import type { Context } from './context.ts';
import { hasUsableData, readSideFile, updateSideFile } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { RunFolder } from './run-state.ts';
import { listTablespaceFolders } from './tablespaces.ts';

/** PostgreSQL changes its control file in place. A file system that lacks the time of birth reports 0, or that of the last change. */
function identifyData({ data }: Instance): string {
  const control = statSync(join(data, 'global/pg_control'), { throwIfNoEntry: false });
  const version = statSync(join(data, 'PG_VERSION'), { throwIfNoEntry: false });
  return `${control?.ino} ${version?.ino} ${version?.birthtimeMs}`;
}

export const rememberData = (instance: Instance): void =>
  updateSideFile(instance, 'started-files', identifyData(instance));

/** It outlasts the stop, and needs no room on the disk of the data. */
const getRestFolder = ({ run }: Context): RunFolder => new RunFolder(`${run.path}.stopped`);

const readChangeTime = (path: string): number => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;

/** The stop after a refused start keeps the earlier time. */
export const rememberStop = (context: Context): void => void getRestFolder(context).write('stamp', '');

const listNumbered = (folder: string): readonly string[] =>
  listFolder(folder).flatMap(name => (/^\d/.test(name) ? join(folder, name) : []));

/** Only the files of tables count: a repair of the settings, or of a full disk, changes others. */
function hasChangedTables(context: Context): boolean {
  const { instance } = context;
  const stoppedAt = readChangeTime(join(getRestFolder(context).path, 'stamp'));
  if (stoppedAt === 0) return false;
  const databases = [join(instance.data, 'base'), ...listTablespaceFolders(instance)].flatMap(listNumbered);
  return [join(instance.data, 'global'), ...databases].some(folder =>
    listNumbered(folder).some(file => readChangeTime(file) > stoppedAt),
  );
}

async function mustWaitForPerson(context: Context): Promise<boolean> {
  const { instance, cluster } = context;
  const known = readSideFile(instance, 'started-files');
  if (known === undefined || !hasUsableData(instance) || !(await cluster.isUnaskedAttempt())) return false;
  return known !== identifyData(instance) || hasChangedTables(context);
}

export async function checkSameData(context: Context): Promise<void> {
  if (await mustWaitForPerson(context))
    throw new Error(
      `files of ${context.instance.data} were replaced or changed: when they are complete, clean up the resource`,
    );
  getRestFolder(context).clear();
}
