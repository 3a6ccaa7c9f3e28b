/** Each start as a standby empties the unlogged tables. */
import { statSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { listFolder } from '../agents/files.ts';
import type { Context } from './context.ts';
import type { Instance } from './instance.ts';
import { query } from './queries.ts';
import { listTablespaceFolders } from './tablespaces.ts';

/** A database can have many files, so not each monitor lists them. */
const LOOK_SECONDS = 10;

const measureFile = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.size;

/** An unlogged relation has a file for its empty state. That of a table has no page, unlike that of an index or a sequence. */
const hasFilledTable = (folder: string): boolean =>
  listFolder(folder)
    .filter(name => name.endsWith('_init'))
    .map(name => join(folder, name))
    .some(path => measureFile(path) === 0 && (measureFile(path.replace(/_init$/, '')) ?? 0) > 0);

/** The ids of the databases in which an unlogged table has pages. Their rows can be deleted ones. */
function listDatabases(instance: Instance): readonly string[] {
  const tablespaces = [join(instance.data, 'base'), ...listTablespaceFolders(instance)];
  const ids = tablespaces.flatMap(folder =>
    listFolder(folder).filter(id => /^\d+$/.test(id) && hasFilledTable(join(folder, id))),
  );
  return [...new Set(ids)];
}

/** The name of a database can have any character, so it stays in a variable of psql. */
const formatQuery = (id: string): string => String.raw`SET standard_conforming_strings = on;
SELECT 'dbname=''' || regexp_replace(datname, '[''\\]', '\\\&', 'g') || '''' AS target FROM pg_database WHERE oid = ${id} \gset
\connect -reuse-previous=on :"target"
SELECT format('SELECT %L FROM ONLY %s LIMIT 1', format('%I.%s', current_database(), oid::regclass), oid::regclass)
  FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1 \gexec`;

/** Only those with rows. */
export const listUnloggedTables = (instance: Instance): readonly string[] =>
  listDatabases(instance).flatMap(id => {
    try {
      return query(instance, formatQuery(id)).match(/.+/g) ?? [];
    } catch {
      // Only a running server has the names.
      return `those of the database with the OID ${id}`;
    }
  });

/** Stores the fact for the report of a primary, which serves the clients that cannot read the host. */
export function lookForUnloggedRows({ instance, run }: Context): void {
  if (uptime() < (run.state?.unlogged?.until ?? 0)) return;
  run.update({
    unlogged: { mayHaveRows: listDatabases(instance).length > 0, until: uptime() + LOOK_SECONDS },
  });
}
