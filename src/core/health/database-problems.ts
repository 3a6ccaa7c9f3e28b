/** The problems of a replicated PostgreSQL or MariaDB, from the states of its copies. */

import type { Product } from '../replication/products.ts';
import { COMMITS_WAIT, type CopyState, readCopyState } from '../replication/states.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { type Copy, type Database, listCopies, listDatabases } from './databases.ts';
import { MARIADB_CHECKS } from './mariadb.ts';
import { POSTGRESQL_CHECKS } from './postgresql.ts';
import type { Finding } from './problems.ts';
import type { Judgement, ProductChecks } from './product-checks.ts';

const CHECKS: Readonly<Record<Product, ProductChecks>> = {
  PostgreSQL: POSTGRESQL_CHECKS,
  MariaDB: MARIADB_CHECKS,
};

function adviseOnConflict({ id, product }: Database, node: string, { isManualConflict }: CopyState): string {
  const { formatSetUp, formatAdoption } = CHECKS[product];
  const replace = formatSetUp(id, `replace=${node}`);
  return isManualConflict
    ? `"${formatAdoption(id, node)}" makes it the primary, and sets the other copies aside. "${replace}" sets it aside.`
    : `No node is promoted beside it. Save the data that you need; then "${replace}" makes a new copy.`;
}

function adviseOnWait(
  { id, product }: Database,
  node: string,
  { isManualConflict, newerCopy }: CopyState,
): string {
  if (isManualConflict) return 'Decide about that copy first.';
  const { formatSetUp, formatTakeoverPlan } = CHECKS[product];
  const takeover = formatTakeoverPlan(id, node);
  // Only a present node reports a mark.
  if (newerCopy !== undefined && newerCopy !== node)
    return `If a takeover or a restore has left those commits behind, "${formatSetUp(id, `replace=${newerCopy}`)}" sets them aside. Otherwise "${takeover}" shows the choices.`;
  return `Bring back the node with the newest data. If it is online, "crm_resource --why -r ${id}" shows what delays its promotion. If those data are gone, "${takeover}" shows the loss.`;
}

/** The cause of the problem of a primary that runs, but confirms no write. */
export const WAITING_COMMITS = 'waiting-commits';

const PASSING = { noWarning: 'passing', noAlert: 'passing' } as const;

function judgeState(database: Database, { node, state }: Copy): Judgement | undefined {
  const { id, product } = database;
  const facts = readCopyState(state);
  const { condition, details, lacksPassword, hasFailedRepair } = facts;
  const copy = `${id} on ${node}`;
  const common = { severity: 'attention', cause: condition } as const;

  // These have the cause of a `hindered` copy, so that one alert lasts through all attempts.
  if (lacksPassword || hasFailedRepair)
    return {
      ...common,
      cause: 'hindered',
      text: `${copy}: ${condition === 'hindered' ? details : state}`,
      details: lacksPassword
        ? `"${CHECKS[product].formatSetUp(id)}" stores it there, and stops no server.`
        : 'The agent tries again.',
    };

  switch (condition) {
    case 'waiting':
      return {
        ...common,
        text: `${copy} is not promoted: ${details}`,
        details: adviseOnWait(database, node, facts),
        noWarning: 'incident',
        noAlert: 'incident',
      };
    case 'conflict':
      return {
        ...common,
        severity: 'failed',
        text: `${copy} is not repaired: ${details}`,
        details: adviseOnConflict(database, node, facts),
      };
    case 'hindered':
      return { ...common, text: `${copy}: ${details}`, details: 'The agent tries again.' };
    case 'repairing':
      return { ...common, ...PASSING, text: `${copy} is being repaired: ${details}` };
    default:
      return details === '' ? undefined : judgeRunningCopy(id, node, state);
  }
}

function judgeRunningCopy(id: string, node: string, state: string): Judgement {
  const { condition, details, isWalStalled, hasWaitingCommits } = readCopyState(state);
  const text = `${id} on ${node} is ${condition === 'standby' ? 'a' : 'the'} ${state}`;
  if (isWalStalled)
    return {
      severity: 'failed',
      cause: WAITING_COMMITS,
      text: `${id} on ${node} cannot commit: ${details}`,
      details: 'After a minute, the synchronous standby takes over if its own disk answers.',
      weakness: { id: `commits ${id}`, text: `${id} is down for writes: ${details}`, subjects: [id] },
    };

  // A standby that stays behind or away has no promotion score, which is a problem of its own.
  if (!hasWaitingCommits) return { severity: 'attention', cause: 'replication', text, ...PASSING };

  const weakness = { id: `commits ${id}`, text: `${id} is down for writes: ${COMMITS_WAIT}`, subjects: [id] };
  return { severity: 'failed', cause: WAITING_COMMITS, text, weakness };
}

function noteKeptFolder(
  { id, server, product }: Database,
  { node, attributes }: Copy,
): Judgement | undefined {
  const kept = attributes.get(CHECKS[product].nameKept(server));
  if (kept === undefined) return undefined;
  return {
    severity: 'note',
    text: `A repair of ${id} on ${node} has kept ${kept}`,
    details: 'Delete that folder if you miss no data.',
  };
}

export const findDatabaseProblems = (status: ClusterStatus): readonly Finding[] =>
  listDatabases(status).flatMap(database => {
    const { id, product, instances } = database;
    const { page, judgeDatabase, judgeCopy, judgeNodes } = CHECKS[product];

    const ofCopies = listCopies(instances).flatMap(copy =>
      [
        judgeState(database, copy),
        ...(judgeCopy?.(database, copy) ?? []),
        noteKeptFolder(database, copy),
      ].map(judgement => judgement && { ...judgement, nodes: [copy.node] }),
    );
    const ofDatabase = judgeDatabase?.(status, database) ?? [];
    const ofNodes = judgeNodes?.(status, database) ?? [];

    return [...ofDatabase, ...ofCopies, ...ofNodes].flatMap(judgement =>
      judgement === undefined
        ? []
        : {
            kind: 'database-copy' as const,
            subject: id,
            resources: [id],
            ...(page && { page }),
            ...judgement,
          },
    );
  });

const listDatabasesWith = (status: ClusterStatus, causes: readonly string[]): readonly string[] =>
  findDatabaseProblems(status).flatMap(({ cause = '', resources = [] }) =>
    causes.includes(cause) ? resources : [],
  );

/** The databases whose primary runs, but confirms no write. */
export const listStalledDatabases = (status: ClusterStatus): readonly string[] =>
  listDatabasesWith(status, [WAITING_COMMITS]);

/** A copy reports only the worst fault of the archive, so a hole can last behind these. */
export const listDamagedArchives = (status: ClusterStatus): readonly string[] =>
  listDatabasesWith(status, ['archive-fork', 'archive-loss']);
