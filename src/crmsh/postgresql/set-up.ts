/** `crm script run postgresql`. A later run prepares a new node, or replaces the data of one. */
import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { attribute, idOf, walk } from '../../core/xml/element.ts';
import type { SetupJob } from '../../postgresql/setup.ts';
import { commitDraft, reportProblems, verifyDraft } from '../commands/configure/commit.ts';
import { loadStatements } from '../commands/configure/load.ts';
import type { Session } from '../shell/session.ts';
import {
  type Copy,
  type Database,
  describeReplacement,
  type Host,
  readPairs,
  recordPrimary,
  runSetup,
  type Values,
  watchCopies,
} from './database.ts';
import { listSetupObstacles } from './obstacles.ts';
import { SETUP } from './templates.ts';

function findRequestProblem(
  { id, parameters, primary, status, hosts }: Database,
  values: Values,
): string | undefined {
  if (!status.options.fencingEnabled || !status.options.haveFencing)
    return 'a failover of PostgreSQL needs fencing: configure that first';
  if (parameters !== undefined) {
    const address = status.resourceById.get(`${id}-address`);
    const present = { ...parameters, ...(address && readPairs(address.xml)) };
    const changed = ['ip', 'cidr_netmask', 'strict', 'pgdata', 'bindir'].find(
      key => key in values && values[key] !== present[key],
    );
    return changed && `${id} exists with another value of ${changed}; "crm configure edit" changes it`;
  }
  if (values.ip === undefined || primary === undefined)
    return 'postgresql needs values for: ip (IP address for the clients), primary (node that has the data)';
  if (isIP(values.ip) === 0 || hosts.some(({ address }) => address === values.ip))
    return `ip=${values.ip} is no free IP address`;
  if (parseBoolean(values.strict ?? 'false') === undefined) return 'strict must be true or false';
  const node = status.nodeByName.get(primary);
  return node?.online && !node.standby && !node.maintenance
    ? undefined
    : `${primary} cannot start a service now`;
}

/** Two resources must not manage one server, or one address. */
function listRivals({ status, parameters }: Database, { pgdata }: Copy, { ip }: Values): readonly string[] {
  if (parameters !== undefined) return [];
  return [...walk(sectionOf(status.cib, 'resources') ?? status.cib)].flatMap(primitive => {
    const [pairs, type = ''] = [readPairs(primitive), attribute(primitive, 'type')];
    const folder = pairs.datadir ?? pairs.pgdata ?? pgdata;
    const hasServer =
      /^(?:pgsql|postgresql)/i.test(type) &&
      (folder.replace(/\/$/, '') === pgdata || folder.startsWith('/etc/'));
    const hasAddress = type.startsWith('IPaddr') && pairs.ip === ip;
    return hasServer || hasAddress
      ? `${idOf(primitive)} manages ${hasServer ? 'PostgreSQL' : ip} already: stop and delete that resource first`
      : [];
  });
}

async function survey(
  session: Session,
  database: Database,
  values: Values,
): Promise<{ source: Copy; copies: readonly Copy[] } | Failure> {
  const { id, hosts, parameters, record, primary } = database;
  const problem = findRequestProblem(database, values);
  if (problem !== undefined) return failWith(problem);
  const isSource = ({ name }: Host): boolean =>
    name === (parameters === undefined ? primary : record?.primary);
  const first = await runSetup(session, hosts.filter(isSource), () => parameters ?? values);
  if (isExpectedFailure(first)) return first;
  const [source] = first;
  if (source === undefined || (parameters !== undefined && source.role !== 'primary'))
    return failWith(`${id} exists, and has no primary now: see "crm cluster health"`);
  const others = await runSetup(
    session,
    hosts.filter(host => !isSource(host)),
    () => ({ ...parameters, pgdata: source.pgdata, bindir: source.bindir }),
  );
  if (isExpectedFailure(others)) return others;
  const copies = [source, ...others];
  return (
    failWithAny([
      ...listRivals(database, source, values),
      ...listSetupObstacles(database, source, copies),
    ]) ?? { source, copies }
  );
}

/** A repetition of the first command must not replace the copies that it has made. */
function selectReplaced(
  { replaced, parameters, primary }: Database,
  source: Copy,
  copies: readonly Copy[],
): readonly Copy[] {
  const isRepetition = parameters !== undefined && primary !== undefined;
  return copies.filter(
    ({ name, position, hasData, mark }) =>
      replaced.includes(name) &&
      (isRepetition
        ? hasData && position?.system !== source.position?.system
        : hasData || mark !== undefined),
  );
}

/** Without `commits`, only checks the text. */
async function configure(
  session: Session,
  text: string,
  { commits }: { readonly commits: boolean },
): Promise<boolean> {
  const problems = await loadStatements(session, text);
  const isLoaded = problems !== undefined && reportProblems(session, problems);
  const ok =
    isLoaded &&
    (await (commits ? commitDraft(session, { force: true }) : verifyDraft(session, { isCommit: true })));
  session.draft = undefined;
  return ok;
}

/** Checks everything before it stops a server. */
export async function setUpDatabase(
  session: Session,
  request: Database,
  values: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { hosts, parameters, record, primary } = request;
  const isNew = parameters === undefined;
  // Since the first run, the primary can have moved to a node of `replace=`.
  const database = {
    ...request,
    replaced: request.replaced.filter(name => isNew || primary === undefined || name !== record?.primary),
  };
  const surveyed = await survey(session, database, values);
  if (isExpectedFailure(surveyed)) return surveyed;
  const { source, copies } = surveyed;
  const { pgdata, bindir } = source;
  const filled = fillTemplate('postgresql', SETUP, { ...values, pgdata, bindir });
  if (!filled.ok) return filled;
  if (isNew && !(await configure(session, filled.text, { commits: false }))) return false;
  const replaced = selectReplaced(database, source, copies);
  const unprepared = copies.filter(({ password }) => isNew || password === undefined);
  session.writeLine('all nodes: store a password for the replication, and admit the nodes in pg_hba.conf');
  for (const { name, role } of unprepared)
    session.writeLine(
      `${name}: ${role === 'stopped' ? '' : 'stop PostgreSQL, and '}leave the start of PostgreSQL to the cluster`,
    );
  for (const copy of replaced) session.writeLine(describeReplacement(copy));
  if (isNew) session.write(`${source.name} becomes the primary, with this configuration:\n${filled.text}`);
  if (isPlan) return true;
  const password = source.password ?? randomBytes(24).toString('hex');
  const runEverywhere = async (createJob: (host: Host) => SetupJob): Promise<boolean> =>
    session.accept(
      await runSetup(session, hosts, host => ({ ...parameters, pgdata, bindir, ...createJob(host) })),
    ) !== undefined;
  const peers = hosts.map(({ address }) => address);
  const isPrepared =
    (await runEverywhere(({ address }) => ({ access: { password, address, peers } }))) &&
    (await runEverywhere(({ name }) => ({
      stopsServer: unprepared.some(copy => copy.name === name && (isNew || copy !== source)),
      givesUp: replaced.some(copy => copy.name === name) ? 'data' : undefined,
    })));
  if (!isPrepared) return false;
  if (
    isNew &&
    !(
      session.accept(await recordPrimary(session, database, source)) &&
      (await configure(session, filled.text, { commits: true }))
    )
  )
    return false;
  return watchCopies(session, database);
}
