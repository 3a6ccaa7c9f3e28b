/** The database that a script is about: in the CIB, and on the hosts. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { AGENT } from '../../core/postgresql/attributes.ts';
import { type DatabaseRecord, findRecord } from '../../core/replication/record.ts';
import type { HostFacts } from '../../postgresql/setup-messages.ts';
import { deleteReports, writeRecord } from '../databases/replicated.ts';
import { type Host, type Request, readRequest } from '../databases/request.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';

export type Values = Readonly<Record<string, string>>;

export type Copy = Host & HostFacts;

export interface Database extends Request {
  readonly record: DatabaseRecord | undefined;
  /** Otherwise the replaced data are deleted before their copy. */
  readonly keepsOld: boolean;
}

export const listOnlineHosts = ({ hosts, status }: Database): readonly Host[] =>
  hosts.filter(({ name }) => status.nodeByName.get(name)?.online);

export async function readDatabase(session: Session, values: Values): Promise<Database | Failure> {
  const request = await readRequest(session, [AGENT], values);
  if (isExpectedFailure(request)) return request;

  const keepsOld = parseBoolean(values.keep ?? 'true');
  if (keepsOld === undefined) return failWith('keep must be true or false');
  if (!keepsOld && request.replaced.length === 0) return failWith('keep=false needs the nodes of replace=');
  return { ...request, record: findRecord(request.status, request.server), keepsOld };
}

export const updateDatabase = (database: Database, request: Request): Database => ({
  ...database,
  ...request,
  record: findRecord(request.status, request.server),
});

export const recordPrimary = (
  session: Session,
  database: Database,
  { name, position }: Copy,
): Promise<true | Failure> =>
  writeRecord(session, database, { system: position?.system ?? '', primary: name });

export const describeReplacement = ({ name, pgdata, side }: Copy, { keepsOld = true } = {}): string =>
  keepsOld
    ? `${name}: replace ${pgdata} by a copy of the primary; the old folder is kept in ${side}`
    : `${name}: delete ${pgdata} with its tablespaces and WAL, and then copy the primary`;

export const NEW_BACKUP =
  'Take a new backup when the primary runs: one from the data that you have given up does not lead to it.';

/** The agent replaces them when there is a primary. */
export async function giveUpCopies(
  session: Session,
  { parameters, server }: Database,
  copies: readonly Copy[],
): Promise<true | Failure> {
  const changed = await runSetup(session, copies, () => ({ ...parameters, givesUp: 'data' }));
  if (isExpectedFailure(changed)) return changed;
  const stopped = copies.filter(({ role }) => role === 'stopped');
  return deleteReports(
    session,
    server,
    stopped.map(({ name }) => name),
  );
}
