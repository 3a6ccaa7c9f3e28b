/**
 * The set-up of Redis on an existing service: it prepares the hosts that have joined or were installed again, and sets replaced keys aside.
 *
 * 1. The primary is never stopped.
 * 2. Files are moved only under a ban of their node, so that the cluster starts no server on a part of them. After a kill, the ban
 *    shows what is unfinished.
 * 3. `replace=` moves only keys that are no copy of the store. So a playbook can repeat the first command.
 */
import { getActiveNodes, hasPart } from '../../../core/report/status/resource-properties.ts';
import { element, idOf } from '../../../core/xml/element.ts';
import { createWrite } from '../../change.ts';
import { done, stop, waitFor } from '../decision.ts';
import { listLocations, replaceLocations } from '../holds.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  findPromotedNode,
  listStepNodes,
  type Request,
  runOnce,
} from './facts.ts';
import {
  findStoreRecord,
  hasWritten,
  listUnenrolled,
  type RedisServer,
  type RedisStep,
  write,
} from './redis-servers.ts';

export interface UpkeepGoal {
  /** The nodes whose keys the printed plan sets aside. */
  readonly replaced: readonly string[];
}

type Decision = DatabaseDecision<RedisStep>;

const nameBan = ({ id }: Request, node: string): string => `cli-set-up-${id}-on-${node}`;

export const isBanned = (request: Request, node: string): boolean =>
  listLocations(request.status.cib).some(location => idOf(location) === nameBan(request, node));

function writeBan(request: Request, node: string, purpose: 'ban' | 'release'): DatabaseDecision<never> {
  const id = nameBan(request, node);
  const bans =
    purpose === 'ban' ? [element('rsc_location', { id, rsc: request.id, node, score: '-INFINITY' })] : [];
  const { cib } = request.status;
  return write(
    `${purpose} ${node}`,
    createWrite(
      cib,
      replaceLocations(cib, other => other === id, bans),
    ),
  );
}

/** A replica that streams lacks the mark for a moment after `FUNCTION FLUSH`. */
export function hasForeignKeys(request: Request, { name, process }: RedisServer): boolean {
  const record = findStoreRecord(request);
  if (record === undefined || process === undefined || name === record.primary) return false;
  return process.keys > 0 && process.mark?.store !== record.store && !process.isReplicating;
}

/** Without a primary, the keys that look foreign can be the ones that a person has yet to choose. */
export const isReplaceable = (request: Request, server: RedisServer): boolean =>
  isBanned(request, server.name) ||
  (findPromotedNode(request) !== undefined && hasForeignKeys(request, server));

/** Such a server has started with the settings from before the set-up, such as `bind 127.0.0.1`. */
export const needsRestart = (request: Request, { name, process, isEnrolled }: RedisServer): boolean =>
  process !== undefined &&
  name !== findPromotedNode(request) &&
  (process.isOfUnit || (!isEnrolled && process.mark === undefined));

function renewServer(
  { replaced }: UpkeepGoal,
  request: Request,
  server: RedisServer,
  past: DatabasePast<unknown>,
): Decision {
  const { name, process } = server;
  const clone = request.status.resourceById.get(request.id);
  if (clone === undefined || hasPart(clone, ({ flags }) => !flags.managed))
    return stop(`the cluster does not manage ${request.id} now: end the maintenance first`);

  if (!isBanned(request, name)) {
    if (hasWritten(past, `ban ${name}`)) return stop(`another command has deleted ${nameBan(request, name)}`);
    if (name === findPromotedNode(request)) return stop(`${name} has become the primary`);
    // The keys can be in its memory alone.
    return runOnce(past, 'persist', process?.keys ? [server] : []) ?? writeBan(request, name, 'ban');
  }

  const isActive = getActiveNodes(clone).some(node => node.name === name);
  if (isActive || hasPart(clone, ({ pendingAction }) => Boolean(pendingAction)))
    return waitFor(`the stop of ${request.id} on ${name}`);

  const preparation = replaced.includes(name) ? 'replace' : 'follow';
  return (
    runOnce(past, 'stop', [server]) ??
    runOnce(past, preparation, [server]) ??
    writeBan(request, name, 'release')
  );
}

export function decideUpkeep(
  goal: UpkeepGoal,
  { request, servers, silences }: DatabaseFacts<RedisServer>,
  past: DatabasePast<unknown>,
): Decision {
  if (request.parameters === undefined) return stop(`another command has deleted ${request.id}`);
  if (silences.length > 0) return stop(...silences.map(({ message }) => message));

  const isDue = (server: RedisServer): boolean =>
    !hasWritten(past, `release ${server.name}`) &&
    (goal.replaced.includes(server.name) || isBanned(request, server.name) || needsRestart(request, server));
  const next = servers.find(isDue);
  if (next !== undefined) return renewServer(goal, request, next, past);

  // A template of redis.conf from before the set-up takes both the user and `appendonly` away.
  const unenrolled = listUnenrolled(request, servers);
  const { running = [], stopped = [] } = Object.groupBy(
    servers.filter(({ keepsLog }) => !keepsLog),
    ({ process }) => (process === undefined ? 'stopped' : 'running'),
  );
  return (
    runOnce(past, 'enrol', [...new Set([...unenrolled, ...stopped])]) ??
    runOnce(past, 'persist', running) ??
    done()
  );
}

/** A job that moves files can still run, so its ban stays. */
export function giveBackUpkeep(
  { request }: DatabaseFacts<unknown>,
  past: DatabasePast<unknown>,
): DatabaseDecision<never> {
  const banned = request.hosts.map(({ name }) => name).filter(name => isBanned(request, name));
  const idle = banned.find(
    name => hasWritten(past, `ban ${name}`) && !listStepNodes(past, 'replace').includes(name),
  );
  if (idle !== undefined) return writeBan(request, idle, 'release');

  return done(
    ...banned.map(
      name => `${request.id} stays stopped on ${name}, by the constraint ${nameBan(request, name)}`,
    ),
    'no keys are deleted: correct that, and repeat the command',
  );
}
