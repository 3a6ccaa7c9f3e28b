/** `crm script run postgresql`. A later run prepares a new node, or replaces the data of one. */
import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { assert } from '../../core/base/assert.ts';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { SETUP } from '../../core/crm-language/recipes/postgresql.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import { quote } from '../../core/crm-language/words.ts';
import { type ClusterSettings, SETTING_PREFIX } from '../../core/postgresql/cluster-settings.ts';
import { formatFinding, selectRefusals } from '../../planning/risks/finding.ts';
import { judgeUnloggedTables } from '../../planning/risks/unlogged-tables.ts';
import type { SetupJob } from '../../postgresql/setup-messages.ts';
import { configure } from '../databases/configure.ts';
import type { Host } from '../databases/request.ts';
import {
  findChangedValue,
  findFirstRunProblem,
  listRivals,
  type Rivalry,
} from '../databases/request-checks.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import { describeFork } from './audits.ts';
import { type Copy, type Database, describeReplacement, recordPrimary, type Values } from './database.ts';
import { isUnprepared, listSetupObstacles } from './obstacles.ts';
import { compareSettings, listSettingWarnings } from './settings-findings.ts';
import { watchCopies } from './watch-copies.ts';

function findRequestProblem(database: Database, values: Values): string | undefined {
  const { id, parameters, primary, status } = database;
  if (!status.options.fencingEnabled || !status.options.haveFencing)
    return 'a failover of PostgreSQL needs fencing: configure that first';

  if (parameters !== undefined) {
    const address = status.resourceById.get(`${id}-address`);
    const present: Values = { strict: 'false', ...parameters, ...(address && readPairs(address.xml)) };
    const keys = ['ip', 'cidr_netmask', 'strict', 'pgdata', 'bindir'];
    return findChangedValue(database, SETUP, { given: values, present, keys });
  }

  if (values.ip === undefined || primary === undefined)
    return 'postgresql needs values for: ip (IP address for the clients), primary (node that has the data)';
  return findFirstRunProblem(database, values);
}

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

async function survey(session: Session, database: Database, values: Values): Promise<Survey | Failure> {
  const { id, hosts, parameters, record, primary } = database;
  const problem = findRequestProblem(database, values);
  if (problem !== undefined) return failWith(problem);
  const isSource = ({ name }: Host): boolean =>
    name === (parameters === undefined ? primary : record?.primary);
  const ask = (host: Host): SetupJob => ({
    audits: true,
    checksOptions: parameters === undefined,
    routesTo: hosts.filter(peer => peer !== host).map(({ address }) => address),
  });
  const first = await runSetup(session, hosts.filter(isSource), host => ({
    ...(parameters ?? values),
    ...ask(host),
  }));
  if (isExpectedFailure(first)) return first;
  const [source] = first;
  if (source === undefined || (parameters !== undefined && source.role !== 'primary'))
    return failWith(`${id} exists, and has no primary now: see "crm cluster health"`);
  const others = await runSetup(
    session,
    hosts.filter(host => !isSource(host)),
    host => ({ ...parameters, pgdata: source.pgdata, bindir: source.bindir, ...ask(host) }),
  );
  if (isExpectedFailure(others)) return others;
  const copies = [source, ...others];
  return (
    failWithAny([
      ...(parameters === undefined ? listRivals(database, createRivalry(source), values) : []),
      ...listSetupObstacles(database, source, copies),
    ]) ?? { source, copies }
  );
}

/** A repetition of the first command must not replace the copies that it has made. */
function selectReplaced(
  { replaced, parameters, primary, keepsOld }: Database,
  source: Copy,
  copies: readonly Copy[],
): readonly Copy[] {
  const isRepetition = parameters !== undefined && primary !== undefined;
  return copies.filter(({ name, position, hasData, mark, isGivenUp }) => {
    if (!replaced.includes(name)) return false;
    assert(name !== source.name, 'the data of the primary are never given up');
    // Data that wait for their copy get the new choice, whether they are kept.
    if (!hasData && (!keepsOld || (isGivenUp && !isRepetition))) return true;
    if (isRepetition) return hasData && position?.system !== source.position?.system;
    // The mark of deleted data can still be a conflict.
    return hasData || mark !== undefined;
  });
}

interface Survey {
  readonly source: Copy;
  readonly copies: readonly Copy[];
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

const listAddresses = (copy: Copy): readonly string[] => [
  ...(isIP(copy.address) !== 0 ? [copy.address] : []),
  ...copy.sources,
];

/** No server stops before all hosts admit their peers. */
async function prepareHosts(
  session: Session,
  database: Database,
  { source, copies }: Survey,
): Promise<true | Failure> {
  const isNew = database.parameters === undefined;
  const places = { ...database.parameters, pgdata: source.pgdata, bindir: source.bindir };
  // The primary is the first copy. If it has lost its file, the standbys still have the valid password.
  const holder = isNew ? source : copies.find(copy => copy.password !== undefined);
  const password = holder?.password ?? randomBytes(24).toString('hex');
  const peers = [...new Set(copies.flatMap(listAddresses))];
  const admitted = await runSetup(session, copies, ({ address }) => ({
    ...places,
    access: { password, address, peers },
  }));
  if (isExpectedFailure(admitted)) return admitted;
  const replaced = selectReplaced(database, source, copies);
  const stopped = await runSetup(session, copies, copy => ({
    ...places,
    stopsServer: needsStop(database, source, copy),
    seeksFreeTimeline: isNew && copy === source,
    givesUp: replaced.includes(copy) ? 'data' : undefined,
    deletesOld: !database.keepsOld,
    // Later, a timeline that the agent has not begun is a person's work.
    accepts: isNew && copy.hasData && !replaced.includes(copy),
  }));
  return isExpectedFailure(stopped) ? stopped : true;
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
  const { source, copies } = surveyed;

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
  const replaced = selectReplaced(database, source, copies);
  session.writeLine('all nodes: store a password for the replication, and admit the nodes in pg_hba.conf');
  for (const line of copies.filter(copy => needsStop(database, source, copy)).flatMap(describePreparation))
    session.writeLine(line);
  for (const copy of replaced) session.writeLine(describeReplacement(copy, database));
  if (isNew) session.write(`${source.name} becomes the primary, with this configuration:\n${filled.text}`);
  // Only the names, because a value can have a password.
  const names = Object.keys(inherited).join(', ');
  if (names !== '')
    session.writeLine(`It keeps the settings of conf.d/cluster.conf on ${source.name}: ${names}`);
  // Settings in the data folder arrive with the copy.
  const configured = copies.filter(copy => copy.hasSeparateSettings || !replaced.includes(copy));
  const forks = isNew ? [] : replaced.flatMap(copy => describeFork(database.id, source, copy));
  const ofHosts = configured.flatMap(copy => listSettingWarnings(copy).map(text => `${copy.name}: ${text}`));
  const warnings = [...ofHosts, ...compareSettings(configured), ...forks, ...unlogged.map(formatFinding)];
  for (const warning of warnings) session.warn(warning);
  if (isPlan) return true;
  if (!session.accept(await prepareHosts(session, database, surveyed))) return false;
  if (isNew) {
    if (!session.accept(await recordPrimary(session, database, source))) return false;
    if (!(await configure(session, text, { commits: true }))) return false;
  }
  return watchCopies(session, { ...database, parameters: { ...parameters, pgdata, bindir } });
}
