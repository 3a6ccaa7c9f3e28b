/** The facts of a primary that a change ends. The shell can read its host, which has the names of the unlogged tables. */
import { type PrimaryFacts, querySlots, readReportedTables } from '../../client/primary-facts.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { element } from '../../core/xml/element.ts';
import { GLANCE } from '../../observation/observe.ts';
import type { PrimaryChange } from '../../planning/risks/primary-changes.ts';
import type { UnloggedTables } from '../../planning/risks/unlogged-tables.ts';
import { auditPrimaries } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import { getClock } from './client.ts';

/** A server that hangs is a reason for a stop or a move, so it must not hold them up. */
const SHORT_GLANCE = { loginSeconds: 3, timeoutSeconds: 4 };

/** Only those with rows. */
export async function listUnloggedTables(
  session: Session,
  change: Pick<PrimaryChange, 'id' | 'server' | 'primary' | 'ending'>,
): Promise<UnloggedTables> {
  if (session.usesCibFile) return [];

  const limits = change.ending === 'restart' ? GLANCE : SHORT_GLANCE;
  const [{ facts } = {}] = await auditPrimaries(session, [change.id], limits);
  const names = facts === undefined || isExpectedFailure(facts) ? undefined : facts.audit?.unloggedTables;
  return names ?? readReportedTables({ request: request => session.requestUnjudged(request) }, change);
}

export async function queryPrimary(
  session: Session,
  change: PrimaryChange,
  { isPreview }: { readonly isPreview: boolean },
): Promise<PrimaryFacts> {
  // Not the client of a procedure: with that, Ctrl-C would only end the wait, and the change would follow.
  const clock = getClock(session);
  const client = {
    ...clock,
    request: (request: ClientRequest) => session.requestUnjudged(request),
    readInput: async () => ({ cib: (await session.queryCib()) ?? element('cib'), ...clock.hostTime() }),
  };

  // A file has no monitor that could run.
  const slots = await querySlots(client, change, { isPreview: isPreview || session.usesCibFile });
  return { slots, tables: await listUnloggedTables(session, change) };
}
