/**
 * PostgreSQL replicates no unlogged table, and the cluster starts each server as a standby. So each end of a primary empties these tables.
 * No move could keep their rows, and a stop is never refused. But stock PostgreSQL keeps them over a restart, so that is refused.
 */

import { createFinding, type Finding } from './finding.ts';
import type { PrimaryChange } from './primary-changes.ts';

const MAX_TABLES = 20;

/** The names of the tables with rows. `unnamed`: the primary has reported only that a table has pages. */
export type UnloggedTables = readonly string[] | 'unnamed';

/** Nothing if no table has rows. */
function describeUnloggedTables(tables: UnloggedTables): string | undefined {
  if (tables.length === 0) return undefined;

  const remedy = 'ALTER TABLE … SET LOGGED keeps their rows';
  if (tables === 'unnamed') return `each start by the cluster empties the unlogged tables; ${remedy}`;

  const rest = tables.length > MAX_TABLES ? [`${tables.length - MAX_TABLES} more`] : [];
  const names = [...tables.slice(0, MAX_TABLES), ...rest].join(', ');
  return `each start by the cluster empties the unlogged tables: ${names}; ${remedy}`;
}

export function judgeUnloggedTables(
  { id: object, ending }: Pick<PrimaryChange, 'id' | 'ending'>,
  tables: UnloggedTables,
  { mayEmpty = false }: { readonly mayEmpty?: boolean | undefined },
): readonly Finding[] {
  const text = describeUnloggedTables(tables);
  if (text === undefined) return [];
  if (mayEmpty) return [createFinding('accepted-tables', { object, message: text })];

  const message = `${object} loses rows, because ${text}`;
  return ending === 'restart'
    ? [createFinding('restarted-tables', { object, message: `${message}, and --may-empty gives them up` })]
    : [createFinding('emptied-tables', { object, message })];
}
