/** PostgreSQL runs without the disk of a tablespace. Only the queries that need its files fail. */

import { existsSync, lstatSync, opendirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { listFolder, readText } from '../agents/files.ts';
import type { PlacedReport } from '../core/replication/decision.ts';
import { hasUsableData, readSideFile, updateSideFile } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { queryPrimary } from './queries.ts';
import { unlessUnreadable } from './settings-file.ts';

const isOid = (name: string): boolean => /^\d+$/.test(name);
const listReadable = (folder: string): readonly string[] => unlessUnreadable(() => listFolder(folder)) ?? [];

/** `folder` has the files of this version of PostgreSQL. Both paths are relative to the data folder. */
function listTablespaces({ data }: Instance) {
  const version = readText(join(data, 'PG_VERSION'))?.trim();
  return listFolder(join(data, 'pg_tblspc'))
    .filter(isOid)
    .map(oid => {
      const link = join('pg_tblspc', oid);
      const name = listReadable(join(data, link)).find(
        entry => /^PG_\d+_\d+$/.test(entry) && entry.startsWith(`PG_${version}_`),
      );
      return { oid, link, folder: name && join(link, name) };
    });
}

/** The folder that a person mounts. It need not exist. */
function locate({ data }: Instance, link: string): string {
  const path = join(data, link);
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(path) : path;
}

export const listMissingTablespaces = (instance: Instance): readonly string[] =>
  listTablespaces(instance).flatMap(({ link, folder }) =>
    folder === undefined ? locate(instance, link) : [],
  );

export const listTablespaceFolders = (instance: Instance): readonly string[] =>
  listTablespaces(instance).flatMap(({ folder }) =>
    folder === undefined ? [] : join(instance.data, folder),
  );

const readFilledLinks = (instance: Instance): readonly string[] =>
  readSideFile(instance, 'tablespaces')?.split('\n') ?? [];

/** Each monitor calls this, and a database can have a million files. So it reads only up to the first table. */
function hasLoggedTable(database: string): boolean {
  const entries = opendirSync(database);
  try {
    // A temporary table has no number as its name, and an unlogged one has a fork `init`.
    for (let entry = entries.readSync(); entry !== null; entry = entries.readSync())
      if (isOid(entry.name) && !existsSync(join(database, `${entry.name}_init`))) return true;
    return false;
  } finally {
    entries.closeSync();
  }
}

/** Temporary and unlogged tables do not count: they can be on a disk that each boot empties. */
const hasTables = (folder: string): boolean =>
  listReadable(folder)
    .filter(isOid)
    .some(database => unlessUnreadable(() => hasLoggedTable(join(folder, database))));

export function rememberTablespaces(instance: Instance): void {
  if (!hasUsableData(instance)) return;
  const filled = listTablespaces(instance).filter(({ link, folder }) =>
    folder === undefined ? readFilledLinks(instance).includes(link) : hasTables(join(instance.data, folder)),
  );
  updateSideFile(instance, 'tablespaces', filled.map(({ link }) => link).join('\n'));
}

/** Such a standby would confirm commits, and take over without those tables. Its replay would create the folders anew, and hide the loss. */
export function describeLostTablespace(instance: Instance): string | undefined {
  const filled = readFilledLinks(instance);
  if (filled.length === 0) return undefined;
  const lost = listTablespaces(instance).find(
    ({ link, folder }) => folder === undefined && filled.includes(link),
  );
  return lost && `the files of the tablespace ${locate(instance, lost.link)} are missing: mount its disk`;
}

/** A repair removes each file that the primary lacks. Throws if that would be a whole tablespace which nobody has dropped. */
export function checkTablespaces(instance: Instance, primary: PlacedReport): void {
  for (const { oid, link, folder } of listTablespaces(instance)) {
    if (folder === undefined || !hasTables(join(instance.data, folder))) continue;
    const answer = queryPrimary(
      instance,
      primary,
      `SELECT 'missing' FROM pg_tablespace WHERE oid = ${oid} AND (pg_stat_file('${folder}', true)).isdir IS NULL`,
    );
    if (answer.includes('missing'))
      throw new Error(
        `${primary.node} lacks the files of the tablespace ${locate(instance, link)}, and this copy has them: mount its disk on ${primary.node}`,
      );
  }
}
