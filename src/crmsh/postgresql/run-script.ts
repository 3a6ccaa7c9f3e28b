import type { Failure } from '../../core/base/failure.ts';
import type { Session } from '../session/session.ts';
import { type Database, readDatabase, type Values } from './database.ts';
import { endConflict } from './end-conflict.ts';
import { restoreDatabase } from './restore.ts';
import { setUpDatabase } from './set-up.ts';
import { takeOver } from './take-over.ts';

/** A repetition of the first command has `primary=`, and gives up no copy of the same database. */
function endsConflict({ id, status, parameters, primary, replaced }: Database): boolean {
  const hasPrimary = status.resourceById.get(id)?.children.some(({ role }) => role === 'Promoted');
  return parameters !== undefined && primary === undefined && replaced.length > 0 && !hasPrimary;
}

function runScript(
  session: Session,
  database: Database,
  { name, values, isPlan }: { readonly name: string; readonly values: Values; readonly isPlan: boolean },
): Promise<boolean | Failure> {
  if (name === 'postgresql-restore') return restoreDatabase(session, database, values, isPlan);
  if (name === 'postgresql-takeover') return takeOver(session, database, isPlan);
  if (endsConflict(database)) return endConflict(session, database, isPlan);
  return setUpDatabase(session, database, values, isPlan);
}

export async function runDatabaseScript(
  session: Session,
  name: string,
  values: Values,
  options: { readonly isPlan: boolean },
): Promise<boolean> {
  const database = session.accept(await readDatabase(session, values));
  if (database === undefined) return false;
  const result = await runScript(session, database, { name, values, ...options });
  if (result === true && options.isPlan) session.writeLine('Nothing has been changed.');
  return session.accept(result) ?? false;
}
