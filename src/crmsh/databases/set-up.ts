/** The scripts redis, galera and mariadb: the plan, and the goals for the decisions of `planning/procedures/databases`. */
import { type Failure, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import type { ServerFacts } from '../../databases/job.ts';
import {
  describeRemains,
  describeUnknownEnd,
  needsServers,
} from '../../planning/procedures/databases/creation.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import {
  decidePreparation,
  type PreparationGoal,
  refuseSilences,
} from '../../planning/procedures/databases/prepare-servers.ts';
import {
  decideStart,
  readProgress,
  type StartGoal,
} from '../../planning/procedures/databases/watch-start.ts';
import { identifyFailure } from '../../planning/procedures/outlook.ts';
import type { Session } from '../session/session.ts';
import { configure } from './configure.ts';
import { deleteMark, observeHosts, watchDatabase } from './procedure.ts';
import { type Host, type Request, readRequest } from './request.ts';
import { canStartService, describeDependents, findFirstRunProblem, listRivals } from './request-checks.ts';
import { type Choice, createAccess, type DatabaseKind, runServerSteps, type Server } from './servers.ts';

interface SetUp<Facts extends ServerFacts> {
  readonly kind: DatabaseKind<Facts>;
  readonly request: Request;
  readonly values: Values;
  readonly hosts: readonly Host[];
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

export function listHostObstacles({ replaced }: Request, server: Server): readonly string[] {
  const { name, starters, unfinishedFolder, dataFolder } = server;
  // Only a part of the data is left in the data folder.
  if (unfinishedFolder !== undefined && !replaced.includes(name))
    return [
      `${name}: an interrupted set-up has moved data from ${dataFolder} to ${unfinishedFolder}; replace=${name} completes that, and "mv -n ${unfinishedFolder}/* ${dataFolder} && rmdir ${unfinishedFolder}" takes it back`,
    ];
  return starters.flatMap(describeDependents).map(text => `${name}: ${text}`);
}

function chooseLeader<Facts extends ServerFacts>(
  setUp: SetUp<Facts>,
  { request, servers }: DatabaseFacts<Server<Facts>>,
): Choice | Failure {
  return (
    failWithAny(listRequestProblems({ ...setUp, request })) ??
    failWithAny(servers.flatMap(server => listHostObstacles(request, server))) ??
    setUp.kind.choose(request, servers, setUp.values)
  );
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

function prepareServers<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
  { leader, text, wayBack }: Pick<PreparationGoal<Server<Facts>>, 'leader' | 'text' | 'wayBack'>,
): Promise<boolean> {
  const { kind, request, hosts } = setUp;
  const goal: PreparationGoal<Server<Facts>> = {
    program: kind.program,
    text,
    wayBack,
    knownNodes: request.status.nodes.map(({ name }) => name),
    recordedNode: kind.recordLeader === undefined ? undefined : leader,
    leader,
    persistsLeader: kind.persistsLeader,
    choose: facts => chooseLeader(setUp, facts),
  };
  return runServerSteps(session, setUp, {
    selectHosts: (_, past) => (needsServers(past) ? hosts : []),
    decide: (facts, past) => decidePreparation(goal, facts, past),
    giveBack: (facts, past) => describeRemains(goal, facts, { past, stoppingStep: 'stop' }),
    advice: describeUnknownEnd(goal),
  });
}

export function watchStart<Facts extends ServerFacts>(
  session: Session,
  { kind, request, hosts }: Omit<SetUp<Facts>, 'values'>,
): Promise<boolean> {
  const serving = hosts.filter(({ name }) => canStartService(request, name));
  const goal: StartGoal<Server<Facts>> = {
    nodes: serving.map(({ name }) => name),
    furtherResources: kind.listFurtherResources(request),
    knownFailures: request.status.failures.map(identifyFailure),
    hasReplicas: kind.hasReplicas,
    listStragglers: kind.listStragglers,
  };
  const isInspected = (present: Request): boolean =>
    kind.listStragglers !== undefined && readProgress(goal, present).isComplete;
  return watchDatabase(
    session,
    { access: createAccess(session, kind), request },
    {
      selectHosts: present => (isInspected(present) ? serving : []),
      decide: (facts, past) => decideStart(goal, facts, past),
    },
  );
}

async function createService<Facts extends ServerFacts>(
  session: Session,
  setUp: SetUp<Facts>,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { kind, request, values, hosts } = setUp;
  const mistake = failWithAny(listRequestProblems(setUp));
  if (mistake !== undefined) return mistake;
  const facts = await observeHosts({ access: createAccess(session, kind), request }, hosts);
  const choice = refuseSilences(facts) ?? chooseLeader(setUp, facts);
  if (isExpectedFailure(choice)) return choice;

  const leader = facts.servers.find(({ name }) => name === choice.leader);
  const objection = leader && (await kind.audit?.(session, request, leader));
  if (objection !== undefined) return objection;

  const derive: typeof kind.recipe.derive = (given, cluster) => {
    const derived = kind.recipe.derive?.(given, cluster) ?? { values: {} };
    return isExpectedFailure(derived) ? derived : { values: { ...derived.values, ...choice.values } };
  };
  const filled = fillTemplate(kind.name, { ...kind.recipe, derive }, values);
  if (!filled.ok) return filled;
  const text = `${filled.text}${formatBans(request, hosts)}`;
  if (!(await configure(session, text, { commits: false }))) return false;

  for (const line of facts.servers.flatMap(server => describePlan(setUp, server, choice)))
    session.writeLine(line);
  const first = choice.leader ?? 'The server with the newest data';
  session.write(`${first} starts first, with this configuration:\n${text}`);
  if (isPlan) return true;

  const wayBack = facts.servers.flatMap(server => kind.describeWayBack?.(server) ?? []);
  if (!(await prepareServers(session, setUp, { leader: choice.leader, text, wayBack }))) return false;
  return kind.watch?.(session, request) ?? watchStart(session, setUp);
}

async function runSetUp<Facts extends ServerFacts>(
  session: Session,
  kind: DatabaseKind<Facts>,
  values: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const request = await readRequest(session, kind.agents, values);
  if (isExpectedFailure(request)) return request;

  if (request.parameters !== undefined) {
    const result = await kind.repeat(session, request, values, isPlan);
    if (result === true && !isPlan) await deleteMark(session, kind.name, request);
    return result;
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
