import type { Session } from '../shell/session.ts';
import { readDatabase, type Values } from './database.ts';
import { setUpDatabase } from './set-up.ts';
import { takeOver } from './take-over.ts';

export async function runDatabaseScript(
  session: Session,
  name: string,
  values: Values,
  { isPlan }: { readonly isPlan: boolean },
): Promise<boolean> {
  const database = session.accept(await readDatabase(session, values));
  if (database === undefined) return false;
  const result = await (name === 'postgresql'
    ? setUpDatabase(session, database, values, isPlan)
    : takeOver(session, database, isPlan));
  if (result === true && isPlan) session.writeLine('Nothing has been changed.');
  return session.accept(result) ?? false;
}
