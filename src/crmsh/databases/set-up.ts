/**
 * `crm script run redis` and `crm script run galera`.
 *
 * Both agents copy the first primary over all other servers. So the resources are created last, when each other server is empty or a
 * part of the same database. Until then a killed set-up has only stopped servers and moved files, and the same command continues it.
 */
import {
  type Failure,
  failWith,
  failWithAll,
  failWithAny,
  isExpectedFailure,
} from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import type { ServerFacts, Step } from '../../databases/job.ts';
import type { Session } from '../session/session.ts';
import { configure } from './configure.ts';
import { type Host, type Request, readRequest } from './request.ts';
import { describeDependents, findFirstRunProblem, listRivals } from './request-checks.ts';
import { type Choice, type DatabaseKind, inspectServers, runStep, type Server } from './servers.ts';
import { watchStart } from './watch-start.ts';

interface SetUp<Facts extends ServerFacts> {
  readonly kind: DatabaseKind<Facts>;
  readonly request: Request;
  readonly values: Values;
  readonly hosts: readonly Host[];
}

interface Survey<Facts extends ServerFacts> {
  readonly servers: readonly Server<Facts>[];
  readonly choice: Choice;
}

function listRequestProblems<Facts extends ServerFacts>({
  kind,
  request,
  values,
  hosts,
}: SetUp<Facts>): readonly string[] {
  const { primary, replaced } = request;
  const problem = findFirstRunProblem(request, values);
  if (problem !== undefined) return [problem];
  if (primary !== undefined && replaced.includes(primary))
    return [`${primary} is the primary, so its data cannot be replaced`];

  const outsider = [primary, ...replaced].find(name => name && !hosts.some(host => host.name === name));
  if (outsider !== undefined) return [`${outsider} gets no server of ${kind.program}`];
  return listRivals(request, kind, values);
}

function listHostObstacles({ replaced }: Request, server: Server): readonly string[] {
  const { name, starters, unfinishedFolder, dataFolder } = server;
  // Only a part of the data is left in the data folder.
  if (unfinishedFolder !== undefined && !replaced.includes(name))
    return [
      `${name}: an interrupted set-up has moved data from ${dataFolder} to ${unfinishedFolder}; replace=${name} completes that, and "mv -n ${unfinishedFolder}/* ${dataFolder} && rmdir ${unfinishedFolder}" takes it back`,
    ];
  return starters.flatMap(describeDependents).map(text => `${name}: ${text}`);
}

/** A host that cannot be asked can have data, which the agent would replace at its return. */
function explainSilence({ status }: Request, hosts: readonly Host[], failure: Failure): Failure {
  const lines = failure.parts ?? [failure.message];
  const absent = hosts.filter(
    ({ name }) => !status.nodeByName.get(name)?.online && lines.some(line => line.startsWith(`${name}: `)),
  );
  const advice = absent.map(
    ({ name }) =>
      `${name} is down, and its data would be replaced at its return: boot it, and repeat the command`,
  );
  return failWithAll([...lines, ...advice]);
}

async function survey<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
): Promise<Survey<Facts> | Failure> {
  const { kind, request, values, hosts } = setUp;
  const servers = await inspectServers(session, setUp, hosts);
  if (isExpectedFailure(servers)) return explainSilence(request, hosts, servers);

  const choice =
    failWithAny(servers.flatMap(server => listHostObstacles(request, server))) ??
    kind.choose(request, servers, values);
  return isExpectedFailure(choice) ? choice : { servers, choice };
}

/** A clone also starts on a node whose data nobody has looked at, such as a remote node. */
function formatBans({ id, status }: Request, hosts: readonly Host[]): string {
  const others = status.nodes.filter(node => !hosts.some(({ name }) => name === node.name));
  return others
    .map(({ name }) => `location ${id}-not-on-${name} ${id} resource-discovery=never -inf: ${name}\n`)
    .join('');
}

function describePlan<Facts extends ServerFacts>(
  { kind, request }: SetUp<Facts>,
  server: Server<Facts>,
  choice: Choice,
): readonly string[] {
  const { name, isRunning, hasData, starters, dataFolder, keptFolder } = server;
  const source = choice.leader ?? request.primary;
  const isReplaced = hasData && request.replaced.includes(name);
  return [
    ...(isRunning ? [`stop ${kind.program}`] : []),
    ...starters.filter(({ isEnabled }) => isEnabled).map(unit => `disable ${unit.name}`),
    ...(isReplaced ? [`move the data from ${dataFolder} to ${keptFolder}, and copy ${source}`] : []),
    ...kind.describeSteps(server, choice),
  ].map(line => `${name}: ${line}`);
}

/** One at a time, and the leader last: so the last server of a Galera has all commits. */
async function stopServers<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
  { servers, choice }: Survey<Facts>,
): Promise<true | Failure> {
  const leaders = servers.filter(({ name }) => name === choice.leader);
  const persisting = leaders.filter(({ isRunning }) => isRunning && setUp.kind.persistsLeader);
  const persisted = await runStep(session, setUp, persisting, () => 'persist');
  if (isExpectedFailure(persisted)) return persisted;

  for (const server of [...servers.filter(other => !leaders.includes(other)), ...leaders]) {
    const stopped = await runStep(session, setUp, [server], () => 'stop');
    if (isExpectedFailure(stopped)) return stopped;
  }
  return true;
}

async function prepareServers<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
): Promise<true | Failure> {
  const { kind, request } = setUp;

  // A client can have written to an empty server between the first look and its stop.
  const surveyed = await survey(session, setUp);
  if (isExpectedFailure(surveyed)) return surveyed;
  const { leader } = surveyed.choice;

  // No data are moved before the leader is known to be usable.
  const leaders = surveyed.servers.filter(({ name }) => name === leader);
  const led = await runStep(session, setUp, leaders, () => 'lead');
  if (isExpectedFailure(led)) return led;

  const followers = surveyed.servers.filter(({ name }) => name !== leader);
  const selectStep = ({ name }: Host): Step => (request.replaced.includes(name) ? 'replace' : 'follow');
  const followed = await runStep(session, setUp, followers, selectStep);
  if (isExpectedFailure(followed)) return followed;

  return leader === undefined ? true : (kind.recordLeader?.(session, request, leader) ?? true);
}

async function createService<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { kind, request, values, hosts } = setUp;
  const surveyed = failWithAny(listRequestProblems(setUp)) ?? (await survey(session, setUp));
  if (isExpectedFailure(surveyed)) return surveyed;
  const { servers, choice } = surveyed;

  const derive: typeof kind.recipe.derive = (given, cluster) => {
    const derived = kind.recipe.derive?.(given, cluster) ?? { values: {} };
    return isExpectedFailure(derived) ? derived : { values: { ...derived.values, ...choice.values } };
  };
  const filled = fillTemplate(kind.name, { ...kind.recipe, derive }, values);
  if (!filled.ok) return filled;
  const text = `${filled.text}${formatBans(request, hosts)}`;
  if (!(await configure(session, text, { commits: false }))) return false;

  for (const line of servers.flatMap(server => describePlan(setUp, server, choice))) session.writeLine(line);
  const first = choice.leader ?? 'The server with the newest data';
  session.write(`${first} starts first, with this configuration:\n${text}`);
  if (isPlan) return true;

  const stopped = await stopServers(session, setUp, surveyed);
  const prepared = isExpectedFailure(stopped) ? stopped : await prepareServers(session, setUp);
  if (isExpectedFailure(prepared))
    return failWithAll([
      ...(prepared.parts ?? [prepared.message]),
      `${request.id} is not created, and servers can be stopped. No data are deleted: correct that, and repeat the command`,
    ]);

  if (!(await configure(session, text, { commits: true }))) return false;
  return watchStart(session, setUp, hosts);
}

async function runSetUp<Facts extends ServerFacts>(
  session: Session,
  kind: DatabaseKind<Facts>,
  values: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const request = await readRequest(session, { provider: 'heartbeat', type: kind.name }, values);
  if (isExpectedFailure(request)) return request;

  if (request.parameters !== undefined) {
    if (request.replaced.length > 0 && request.primary === undefined)
      return failWith(
        `${request.id} exists, and its agent copies the data by itself: replace= is only for the first run`,
      );
    return kind.repeat(session, request, values, isPlan);
  }

  const hosts = kind.selectHosts(request, values);
  return isExpectedFailure(hosts) ? hosts : createService(session, { kind, request, values, hosts }, isPlan);
}

export async function setUpServers<Facts extends ServerFacts>(
  session: Session,
  kind: DatabaseKind<Facts>,
  values: Values,
  { isPlan }: { readonly isPlan: boolean },
): Promise<boolean> {
  const result = await runSetUp(session, kind, values, isPlan);
  if (result === true && isPlan) session.writeLine('Nothing has been changed.');
  return session.accept(result) ?? false;
}
