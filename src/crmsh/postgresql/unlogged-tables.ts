/** Each start by the cluster empties the unlogged tables. A command that stock PostgreSQL would survive refuses, and the others name them. */
import { checkReportedTables, readReport } from '../../client/standby-trial.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { withClient } from '../cib/client.ts';
import type { Session } from '../session/session.ts';
import { type AuditedPrimary, auditPrimaries, confirmOnTerminal } from './audits.ts';
import type { Audited } from './settings-findings.ts';

export const MAY_EMPTY = '--may-empty';

const MAX_TABLES = 20;

/** A server that hangs is a reason for a stop or a switchover, so it must not hold them up. */
const SHORT_GLANCE = { loginSeconds: 3, timeoutSeconds: 4 };

export function describeUnloggedTables({ audit }: Audited): string | undefined {
  const tables = audit?.unloggedTables ?? [];
  if (tables.length === 0) return undefined;

  const rest = tables.length > MAX_TABLES ? [`${tables.length - MAX_TABLES} more`] : [];
  const names = [...tables.slice(0, MAX_TABLES), ...rest].join(', ');
  return `each start by the cluster empties the unlogged tables: ${names}; ALTER TABLE … SET LOGGED keeps their rows`;
}

export function refuseUnloggedRows(copy: Audited): Failure | undefined {
  const text = describeUnloggedTables(copy);
  return text === undefined ? undefined : failWith(`${text}, and ${MAY_EMPTY} gives them up`);
}

/** Returns whether a table is known to have rows. */
function warnOfTables(session: Session, { id, facts }: AuditedPrimary): boolean {
  if (isExpectedFailure(facts)) {
    session.warn(`any unlogged table of ${id} will be emptied (${facts.message})`);
    return false;
  }

  const text = describeUnloggedTables(facts);
  if (text !== undefined) session.warn(text);
  return text !== undefined;
}

async function checkNoRows(session: Session, primary: AuditedPrimary): Promise<boolean> {
  const pass = (refusal: Failure | undefined): boolean =>
    refusal === undefined || session.error(refusal.message);
  if (!isExpectedFailure(primary.facts)) return pass(refuseUnloggedRows(primary.facts));
  return withClient(session, async client => pass(await checkReportedTables(client, primary)));
}

/** Returns whether the restart may go on. */
export async function checkTablesForRestart(
  session: Session,
  primary: AuditedPrimary,
  { mayEmpty }: { readonly mayEmpty: boolean },
): Promise<boolean> {
  if (!mayEmpty && !(await checkNoRows(session, primary))) return false;

  warnOfTables(session, primary);
  return true;
}

/** A busy host misses the short limit, which is no reason to warn. */
const reportsNoRows = (session: Session, { server, primary }: AuditedPrimary): Promise<boolean> =>
  withClient(
    session,
    async client => (await readReport(client, server, primary)).mayHaveUnloggedRows === false,
  );

/** For the databases among these resources. Returns whether a table is known to have rows. */
export async function nameUnloggedTables(session: Session, ids: readonly string[]): Promise<boolean> {
  const primaries = await auditPrimaries(session, ids, SHORT_GLANCE);
  let hasRows = false;
  for (const primary of primaries) {
    const isHarmless = isExpectedFailure(primary.facts) && (await reportsNoRows(session, primary));
    if (!isHarmless && warnOfTables(session, primary)) hasRows = true;
  }
  return hasRows;
}

/** Returns whether the stop may go on. */
export const confirmUnloggedTables = async (session: Session, ids: readonly string[]): Promise<boolean> =>
  !(await nameUnloggedTables(session, ids)) || confirmOnTerminal(session, 'Empty these tables');
