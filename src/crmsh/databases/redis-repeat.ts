/** `crm script run redis` on an existing service: the change-over from the distribution's agent, and the hosts that need their set-up. */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { REDIS } from '../../core/crm-language/recipes/redis.ts';
import { formatScript } from '../../core/redis/attributes.ts';
import { formatMark } from '../../core/redis/mark.ts';
import type { RedisFacts } from '../../databases/redis/steps.ts';
import { nameStore } from '../../databases/redis/store-name.ts';
import { type DatabaseFacts, findPromotedNode } from '../../planning/procedures/databases/facts.ts';
import {
  decideChangeOver,
  giveBackChangeOver,
  hasStockAgent,
  isHeld,
  listChangeOverObstacles,
} from '../../planning/procedures/databases/redis-change-over.ts';
import { listUnenrolled } from '../../planning/procedures/databases/redis-servers.ts';
import {
  decideUpkeep,
  giveBackUpkeep,
  hasForeignKeys,
  isBanned,
  isReplaceable,
  needsRestart,
} from '../../planning/procedures/databases/redis-upkeep.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import { observeHosts } from './procedure.ts';
import { listAccessObstacles } from './redis-choice.ts';
import type { Host, Request } from './request.ts';
import { findChangedValue, listExcludedNodes } from './request-checks.ts';
import { createAccess, type DatabaseKind, runServerSteps, type Server } from './servers.ts';
import { listHostObstacles, watchStart } from './set-up.ts';

type Redis = Server<RedisFacts>;

export interface Subject {
  readonly kind: DatabaseKind<RedisFacts>;
  readonly request: Request;
}

export const nameAddress = ({ id }: Request): string => `${id}-ip`;

function readAddress(request: Request): Values {
  const address = request.status.resourceById.get(nameAddress(request));
  return address === undefined ? {} : readPairs(address.xml);
}

const isOnline = ({ status }: Request, { name }: Host): boolean =>
  status.nodeByName.get(name)?.online === true;

/** A node that the clone must never run on needs no Redis. */
function selectHosts(request: Request): readonly Host[] {
  const excluded = listExcludedNodes(request);
  return request.hosts.filter(
    host => isOnline(request, host) && (!excluded.includes(host.name) || isBanned(request, host.name)),
  );
}

/** Returns the servers of the online nodes. Refuses if a host that would get the user of the agent could not serve the clients. */
export async function surveyServers(
  session: Session,
  { kind, request }: Subject,
): Promise<DatabaseFacts<Redis> | Failure> {
  const facts = await observeHosts({ access: createAccess(session, kind), request }, selectHosts(request));
  const { servers, silences } = facts;
  const { ip } = readAddress(request);
  const model = servers.find(({ name }) => name === findPromotedNode(request)) ?? servers[0];

  const listOfAccess = (server: Redis): readonly string[] =>
    ip === undefined || model === undefined || server.isEnrolled
      ? []
      : listAccessObstacles(server, model, ip);
  const obstacles = servers.flatMap(server => [
    ...listHostObstacles(request, server),
    ...listOfAccess(server),
  ]);
  return failWithAny([...silences.map(({ message }) => message), ...obstacles]) ?? facts;
}

export function describeUpkeep(
  { request, servers }: DatabaseFacts<Redis>,
  replaced: readonly string[],
): readonly string[] {
  const unenrolled = listUnenrolled(request, servers);
  return servers.flatMap(server => {
    const { name, dataFolder, keptFolder, starters } = server;
    const restarts = replaced.includes(name) || needsRestart(request, server);
    return [
      ...(isBanned(request, name) ? ['finish its interrupted set-up'] : []),
      ...(restarts && server.isRunning ? ['restart Redis'] : []),
      ...starters.filter(({ isEnabled }) => isEnabled).map(unit => `disable ${unit.name}`),
      ...(unenrolled.includes(server) ? ['add the user pacemaker'] : []),
      ...(server.keepsLog ? [] : [`write an append-only file, and set appendonly in ${server.file}`]),
      ...(replaced.includes(name)
        ? [`move the data from ${dataFolder} to ${keptFolder}, and copy the primary`]
        : []),
    ].map(line => `${name}: ${line}`);
  });
}

export const keepUp = (session: Session, subject: Subject, replaced: readonly string[]): Promise<boolean> =>
  runServerSteps(session, subject, {
    selectHosts: (request, past) => (past.trouble === undefined ? selectHosts(request) : []),
    decide: (facts, past) => decideUpkeep({ replaced }, facts, past),
    giveBack: giveBackUpkeep,
    advice: 'a server can stay stopped. No keys are deleted: repeat the command',
  });

export const describeConflict = (id: string, node: string): string =>
  `${node} has keys that are no copy of the primary, and stays as it is; "${formatScript('redis', id, `replace=${node}`)}" moves them aside`;

/** Waits for all servers but those that keep other keys. */
export const watchServers = (
  session: Session,
  subject: Subject,
  conflicts: readonly string[],
): Promise<boolean> =>
  watchStart(session, {
    ...subject,
    hosts: selectHosts(subject.request).filter(({ name }) => !conflicts.includes(name)),
  });

async function changeAgent(session: Session, subject: Subject, isPlan: boolean): Promise<boolean | Failure> {
  const { kind, request } = subject;
  const facts =
    failWithAny(hasStockAgent(request) ? listChangeOverObstacles(request) : []) ??
    (await surveyServers(session, subject));
  if (isExpectedFailure(facts)) return facts;

  for (const { name } of listUnenrolled(request, facts.servers))
    session.writeLine(`${name}: add the user pacemaker`);
  session.writeLine(
    `${request.id} gets the agent ocf:pacemaker:Redis, in a short maintenance. No server restarts.`,
  );
  // Only the mark shows that keys are a copy.
  const outsiders = facts.servers
    .filter(({ hasData, process }) => hasData && !process?.isWritable && !process?.isReplicating)
    .map(({ name }) => name);
  for (const name of outsiders) session.warn(describeConflict(request.id, name));
  if (isPlan) return true;

  const mark = { store: nameStore(), generation: 1, count: 1 };
  const createJobValues: typeof kind.createJobValues = present => ({
    ...kind.createJobValues?.(present),
    mark: formatMark(mark),
  });
  const isChanged = await runServerSteps(
    session,
    { kind: { ...kind, createJobValues }, request },
    {
      selectHosts: (present, past) =>
        hasStockAgent(present) && past.trouble === undefined ? selectHosts(present) : [],
      decide: (present, past) => decideChangeOver({ mark }, present, past),
      giveBack: giveBackChangeOver,
      advice: `${request.id} can still be in maintenance, without a failover: repeat the command`,
    },
  );
  return isChanged && watchServers(session, subject, outsiders);
}

async function prepareHosts(session: Session, subject: Subject, isPlan: boolean): Promise<boolean | Failure> {
  const { request } = subject;
  const { id, hosts } = request;
  const facts = await surveyServers(session, subject);
  if (isExpectedFailure(facts)) return facts;

  const { servers } = facts;
  const hasPrimary = findPromotedNode(request) !== undefined;
  const replaced = servers
    .filter(server => request.replaced.includes(server.name) && isReplaceable(request, server))
    .map(({ name }) => name);
  const conflicts = servers
    .filter(server => hasPrimary && hasForeignKeys(request, server) && !replaced.includes(server.name))
    .map(({ name }) => name);
  const steps = describeUpkeep(facts, replaced);

  session.writeLine(`${id} exists already, and keeps its primary and its data.`);
  for (const line of steps) session.writeLine(line);
  for (const { name } of hosts.filter(host => !isOnline(request, host)))
    session.writeLine(`${name}: not checked, because it is offline`);
  if (!hasPrimary && (request.primary !== undefined || request.replaced.length > 0))
    session.warn(
      `primary= and replace= choose no primary of an existing Redis; "${formatScript('redis-takeover', id, 'primary=NODE --plan')}" does`,
    );

  if (!isPlan && steps.length > 0) {
    const isDone =
      (await keepUp(session, subject, replaced)) && (await watchServers(session, subject, conflicts));
    if (!isDone) return false;
  }
  return failWithAny(conflicts.map(name => describeConflict(id, name))) ?? true;
}

export async function repeatRedis(
  session: Session,
  subject: Subject,
  { values, isPlan }: { readonly values: Values; readonly isPlan: boolean },
): Promise<boolean | Failure> {
  const { request } = subject;
  const changed = findChangedValue(request, REDIS, {
    given: values,
    present: readAddress(request),
    keys: ['ip', 'cidr_netmask'],
  });
  if (changed !== undefined) return failWith(changed);

  return hasStockAgent(request) || isHeld(request)
    ? changeAgent(session, subject, isPlan)
    : prepareHosts(session, subject, isPlan);
}
