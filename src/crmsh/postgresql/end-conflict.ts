/** `crm script run postgresql replace=NODE` without a primary: gives up a copy that is a conflict. */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import { type Database, describeReplacement, giveUpCopies, listOnlineHosts, NEW_BACKUP } from './database.ts';
import { listConflictObstacles } from './obstacles.ts';
import { watchCopies } from './watch-copies.ts';

export async function endConflict(
  session: Session,
  database: Database,
  isPlan: boolean,
): Promise<true | Failure> {
  const { parameters, replaced, keepsOld } = database;
  if (!keepsOld) return failWith('keep=false needs a running primary');
  const copies = await runSetup(session, listOnlineHosts(database), () => ({ ...parameters }));
  if (isExpectedFailure(copies)) return copies;
  const refusal = failWithAny(listConflictObstacles(database, copies));
  if (refusal !== undefined) return refusal;
  const givenUp = copies.filter(({ name }) => replaced.includes(name));
  for (const copy of givenUp) session.writeLine(describeReplacement(copy));
  if (isPlan) return true;
  // The copy that is given up can have archived its timeline.
  const others = copies.filter(copy => !givenUp.includes(copy));
  const prepared = await runSetup(session, others, () => ({ ...parameters, seeksFreeTimeline: true }));
  if (isExpectedFailure(prepared)) return prepared;
  const changed = await giveUpCopies(session, database, givenUp);
  if (isExpectedFailure(changed)) return changed;
  session.writeLine(NEW_BACKUP);
  return watchCopies(session, database);
}
