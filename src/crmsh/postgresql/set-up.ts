/** `crm script run postgresql`. A later run prepares a new node, or replaces the data of one. */
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { SETUP } from '../../core/crm-language/recipes/postgresql.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import { quote } from '../../core/crm-language/words.ts';
import { type ClusterSettings, SETTING_PREFIX } from '../../core/postgresql/cluster-settings.ts';
import {
  type Creation,
  describeRemains,
  describeUnknownEnd,
  needsServers,
} from '../../planning/procedures/databases/creation.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import {
  type CopiesGoal,
  type CopyStep,
  decideFirstRun,
  decideLaterRun,
  hasGivenUp,
  refuseSilentCopies,
} from '../../planning/procedures/databases/prepare-copies.ts';
import { formatFinding, selectRefusals } from '../../planning/risks/finding.ts';
import { judgeUnloggedTables } from '../../planning/risks/unlogged-tables.ts';
import { reportResult } from '../cib/client.ts';
import { configure } from '../databases/configure.ts';
import { type DatabaseProcedure, observeHosts, runDatabaseSteps } from '../databases/procedure.ts';
import { findSetUpProblem } from '../databases/replicated.ts';
import { listRivals, type Rivalry } from '../databases/request-checks.ts';
import type { Session } from '../session/session.ts';
import { describeFork } from './audits.ts';
import { type Copy, type Database, describeReplacement, updateDatabase, type Values } from './database.ts';
import { isUnprepared, listSetupObstacles, selectReplaced } from './obstacles.ts';
import { createCopyAccess, inspectCopy } from './set-up-jobs.ts';
import { compareSettings, listSettingWarnings } from './settings-findings.ts';
import { watchCopies } from './watch-copies.ts';

const findRequestProblem = (database: Database, values: Values): string | undefined =>
  findSetUpProblem(database, { script: 'postgresql', program: 'PostgreSQL', recipe: SETUP }, values);

const createRivalry = ({ pgdata }: Copy): Rivalry => ({
  program: 'PostgreSQL',
  managesServer: (type, pairs) => {
    const folder = pairs.datadir ?? pairs.pgdata ?? pgdata;
    return (
      /^(?:pgsql|postgresql)/i.test(type) &&
      (folder.replace(/\/$/, '') === pgdata || folder.startsWith('/etc/'))
    );
  },
});

const lackPrimary = (id: string): Failure =>
  failWith(`${id} exists, and has no primary now: see "crm cluster health"`);

/** The folders of this copy count for all hosts. */
async function inspectSource(session: Session, database: Database, values: Values): Promise<Copy | Failure> {
  const { id, hosts, parameters, record, primary } = database;
  const host = hosts.find(({ name }) => name === (parameters === undefined ? primary : record?.primary));
  if (host === undefined) return lackPrimary(id);

  const source = await inspectCopy(session, database, host, parameters ?? values);
  const isLeaderless = !isExpectedFailure(source) && parameters !== undefined && source.role !== 'primary';
  return isLeaderless ? lackPrimary(id) : source;
}

/** Returns the copies to give up. */
function judgeCopies(
  database: Database,
  values: Values,
  { name, copies }: { readonly name: string; readonly copies: readonly Copy[] },
): readonly Copy[] | Failure {
  const { id, parameters, record } = database;
  const problem = findRequestProblem(database, values);
  if (problem !== undefined) return failWith(problem);

  const source = expectDefined(
    copies.find(copy => copy.name === name),
    'the copy of the source',
  );
  // After a failover, a copy of `replace=` can be the only one with all commits.
  if (parameters !== undefined && (record?.primary !== name || source.role !== 'primary'))
    return failWith(`${name} is no longer the primary of ${id}`);

  return (
    failWithAny([
      ...(parameters === undefined ? listRivals(database, createRivalry(source), values) : []),
      ...listSetupObstacles(database, source, copies),
    ]) ?? selectReplaced(database, source, copies)
  );
}

/** A later run never stops the primary. */
const needsStop = (database: Database, source: Copy, copy: Copy): boolean =>
  copy === source ? database.parameters === undefined : isUnprepared(database, copy);

function describePreparation({ name, role, audit, side }: Copy): readonly string[] {
  const units = (audit?.starters ?? []).filter(({ isOwn, isEnabled }) => isOwn && isEnabled);
  const variables = audit?.unsavedVariables ?? [];
  return [
    `${name}: ${role === 'stopped' ? '' : 'stop PostgreSQL, and '}leave the start of PostgreSQL to the cluster`,
    ...units.map(unit => `${name}: disable ${unit.name}`),
    ...(variables.length > 0
      ? [`${name}: save the variables ${variables.join(', ')} in ${side}/environment`]
      : []),
  ];
}

/**
 * Gives the settings to the primitive, whose statement precedes that of the clone. After a major upgrade the database is set up again.
 * Without them, its agent would delete conf.d/cluster.conf, and an `archive_command` there would end.
 */
function addSettings(statements: string, settings: ClusterSettings): string {
  const pairs = Object.entries(settings).map(([name, value]) => `${SETTING_PREFIX}${name}=${quote(value)}`);
  if (pairs.length === 0) return statements;
  return statements.replace(/\n(?=clone )/, () => ` meta ${pairs.join(' ')}\n`);
}

interface Survey {
  readonly source: Copy;
  /** The source is the first one. */
  readonly copies: readonly Copy[];
  readonly replaced: readonly Copy[];
}

async function survey(session: Session, database: Database, values: Values): Promise<Survey | Failure> {
  const problem = findRequestProblem(database, values);
  if (problem !== undefined) return failWith(problem);
  const source = await inspectSource(session, database, values);
  if (isExpectedFailure(source)) return source;

  const others = await observeHosts(
    { access: createCopyAccess(session, database, source), request: database },
    database.hosts.filter(({ name }) => name !== source.name),
  );
  const copies = [source, ...others.servers];
  const replaced = refuseSilentCopies(others) ?? judgeCopies(database, values, { name: source.name, copies });
  return isExpectedFailure(replaced) ? replaced : { source, copies, replaced };
}

function listWarnings({ id, parameters }: Database, { source, copies, replaced }: Survey): readonly string[] {
  // Settings in the data folder arrive with the copy.
  const configured = copies.filter(copy => copy.hasSeparateSettings || !replaced.includes(copy));
  const forks = parameters === undefined ? [] : replaced.flatMap(copy => describeFork(id, source, copy));
  const ofHosts = configured.flatMap(copy => listSettingWarnings(copy).map(text => `${copy.name}: ${text}`));
  return [...ofHosts, ...compareSettings(configured), ...forks];
}

function createProcedure(
  database: Database,
  values: Values,
  { source, text }: { readonly source: string; readonly text: string },
): DatabaseProcedure<Copy, CopyStep> {
  const { id, hosts, parameters, status } = database;
  const judge = ({ request, servers }: DatabaseFacts<Copy>): readonly Copy[] | Failure =>
    judgeCopies(updateDatabase(database, request), values, { name: source, copies: servers });

  if (parameters !== undefined)
    return {
      selectHosts: (_, past) => (hasGivenUp(past) ? [] : hosts),
      decide: (facts, past) => decideLaterRun({ source, judge }, facts, past),
      advice: `the hosts of ${id} are changed only in part: correct that, and repeat the command`,
    };

  const goal: CopiesGoal<Copy> & Creation = {
    source,
    judge,
    program: 'PostgreSQL',
    text,
    knownNodes: status.nodes.map(({ name }) => name),
    recordedNode: source,
  };
  return {
    selectHosts: (_, past) => (needsServers(past) ? hosts : []),
    decide: (facts, past) => decideFirstRun(goal, facts, past),
    giveBack: (facts, past) => describeRemains(goal, facts, { past, stoppingStep: 'hand-over' }),
    advice: describeUnknownEnd(goal),
  };
}

/** Checks everything before it stops a server. */
export async function setUpDatabase(
  session: Session,
  request: Database,
  values: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { parameters, record, primary } = request;
  const isNew = parameters === undefined;
  // Since the first run, the primary can have moved to a node of `replace=`.
  const database = {
    ...request,
    replaced: request.replaced.filter(name => isNew || primary === undefined || name !== record?.primary),
  };
  const surveyed = await survey(session, database, values);
  if (isExpectedFailure(surveyed)) return surveyed;
  const { source, copies, replaced } = surveyed;

  // The first run restarts a server that the cluster does not have yet, so no plan shows that. A later run never stops the primary.
  const tables = isNew ? (source.audit?.unloggedTables ?? []) : [];
  const unlogged = judgeUnloggedTables({ id: database.id, ending: 'restart' }, tables, session.options);
  const [refusal] = selectRefusals(unlogged);
  if (refusal !== undefined) return failWith(refusal.message);

  const { pgdata, bindir } = source;
  const filled = fillTemplate('postgresql', SETUP, { ...values, pgdata, bindir });
  if (!filled.ok) return filled;
  const inherited = (isNew && source.audit?.clusterSettings) || {};
  const text = addSettings(filled.text, inherited);
  if (isNew && !(await configure(session, text, { commits: false }))) return false;

  session.writeLine('all nodes: store a password for the replication, and admit the nodes in pg_hba.conf');
  for (const line of copies.filter(copy => needsStop(database, source, copy)).flatMap(describePreparation))
    session.writeLine(line);
  for (const copy of replaced) session.writeLine(describeReplacement(copy, database));
  if (isNew) session.write(`${source.name} becomes the primary, with this configuration:\n${filled.text}`);
  // Only the names, because a value can have a password.
  const names = Object.keys(inherited).join(', ');
  if (names !== '')
    session.writeLine(`It keeps the settings of conf.d/cluster.conf on ${source.name}: ${names}`);
  for (const warning of [...listWarnings(database, surveyed), ...unlogged.map(formatFinding)])
    session.warn(warning);
  if (isPlan) return true;

  const subject = { access: createCopyAccess(session, database, source), request: database };
  const procedure = createProcedure(database, values, { source: source.name, text });
  if (!(await runDatabaseSteps(session, subject, procedure))) return false;

  const watched = await watchCopies(session, { ...database, parameters: { ...parameters, pgdata, bindir } });
  return (
    watched === true ||
    reportResult(session, { outcome: 'failed', lines: watched.parts ?? [watched.message] })
  );
}
