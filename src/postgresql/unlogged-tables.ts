/** Each start as a standby empties the unlogged tables. */
import { join } from 'node:path';
import { listFolder } from './files.ts';
import type { Instance } from './instance.ts';
import { query } from './queries.ts';
import { listTablespaceFolders } from './tablespaces.ts';

/** The ids of the databases with an unlogged relation, which has a file for its empty state. */
function listDatabases(instance: Instance): readonly string[] {
  const tablespaces = [join(instance.data, 'base'), ...listTablespaceFolders(instance)];
  const ids = tablespaces.flatMap(folder =>
    listFolder(folder).filter(
      id => /^\d+$/.test(id) && listFolder(join(folder, id)).some(name => name.endsWith('_init')),
    ),
  );
  return [...new Set(ids)];
}

/** The name of a database can have any character, so it stays in a variable of psql. */
const formatQuery = (id: string): string => String.raw`SET standard_conforming_strings = on;
SELECT 'dbname=''' || regexp_replace(datname, '[''\\]', '\\\&', 'g') || '''' AS target FROM pg_database WHERE oid = ${id} \gset
\connect -reuse-previous=on :"target"
SELECT format('%I.%s', current_database(), oid::regclass) FROM pg_class
  WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1 LIMIT 1000;`;

export const listUnloggedTables = (instance: Instance): readonly string[] =>
  listDatabases(instance).flatMap(id => {
    try {
      return query(instance, formatQuery(id)).match(/.+/g) ?? [];
    } catch {
      // Only a running server has the names.
      return `those of the database with the OID ${id}`;
    }
  });
