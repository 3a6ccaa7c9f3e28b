/** PostgreSQL runs without the disk of a tablespace. Only the queries that need its files fail. */
import { join } from 'node:path';
import type { PlacedReport } from '../core/postgresql/decision.ts';
import { listFolder, readText } from './files.ts';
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

export const listMissingTablespaces = (instance: Instance): readonly string[] =>
  listTablespaces(instance).flatMap(({ link, folder }) =>
    folder === undefined ? join(instance.data, link) : [],
  );

/** A repair removes each file that the primary lacks. Throws if that would be a whole tablespace which nobody has dropped. */
export function checkTablespaces(instance: Instance, primary: PlacedReport): void {
  for (const { oid, link, folder } of listTablespaces(instance)) {
    // Without the folder of a database, this copy has no table to lose there.
    if (folder === undefined || !listReadable(join(instance.data, folder)).some(isOid)) continue;
    const answer = queryPrimary(
      instance,
      primary,
      `SELECT 'missing' FROM pg_tablespace WHERE oid = ${oid} AND (pg_stat_file('${folder}', true)).isdir IS NULL`,
    );
    if (answer.includes('missing'))
      throw new Error(
        `${primary.node} lacks the files of the tablespace ${link}, and this copy has them: mount its disk on ${primary.node}`,
      );
  }
}
