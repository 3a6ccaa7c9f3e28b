/** Watches the settings and the tables on which the promise depends. */
import { DURABLE_SETTINGS } from '../../../core/mariadb/server-options.ts';
import { type Client, quote } from '../client.ts';
import { remember } from './cache.ts';
import type { Context } from './context.ts';

const SEARCH_SECONDS = 60;
const MAX_NAMES = 5;

/** Takes back a `SET GLOBAL`, as one for a faster import that nobody has undone. */
export async function restoreSettings(client: Client): Promise<void> {
  const names = Object.keys(DURABLE_SETTINGS).map(quote).join();
  const rows = await client.query<readonly { readonly Variable_name: string; readonly Value: string }[]>(
    `SHOW GLOBAL VARIABLES WHERE Variable_name IN (${names})`,
  );

  const changed = Object.entries(DURABLE_SETTINGS).filter(
    ([name, value]) => !rows.some(row => row.Variable_name === name && row.Value === value),
  );
  if (changed.length > 0) await client.query(changed.map(([name, value]) => `SET GLOBAL ${name} = ${value}`));
}

/**
 * After a crash, a table of another engine can lack a row that the binary log has. A replica runs no event after its promotion (rule 10).
 * Each row has a name such as `shop.visits (MyISAM)`.
 */
export const SELECT_UNSAFE_OBJECTS = `SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') AS name FROM information_schema.tables
WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND engine <> 'InnoDB' AND table_type <> 'TEMPORARY'
UNION SELECT CONCAT(db, '.', name, ' (event)') FROM mysql.event ORDER BY name`;

export async function findUnsafeObjects(context: Context, client: Client): Promise<string | undefined> {
  const text = await remember(context, { name: 'unsafeObjects', seconds: SEARCH_SECONDS }, async last => {
    // The monitors also release waiting commits, so they cannot wait for very many tables.
    const search = `SET STATEMENT max_statement_time = 3 FOR ${SELECT_UNSAFE_OBJECTS}`;
    const rows = await client.query<readonly { readonly name: string }[]>(search).catch(() => undefined);
    if (rows === undefined) return last ?? '';

    const names = rows.slice(0, MAX_NAMES).map(({ name }) => name.replace(/\p{Cc}/gu, ' '));
    return `${names.join(', ')}${rows.length > MAX_NAMES ? ` and ${rows.length - MAX_NAMES} more` : ''}`;
  });
  return text || undefined;
}
