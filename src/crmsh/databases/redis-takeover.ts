/** `crm script run redis-takeover`: a person chooses the keys that the agent refuses. They get a new name, so no other keys are overwritten. */

import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { formatScript } from '../../core/redis/attributes.ts';
import { listNodes } from '../../core/redis/record.ts';
import type { RedisFacts } from '../../databases/redis/steps.ts';
import { findPromotedNode } from '../../planning/procedures/databases/facts.ts';
import { hasStockAgent } from '../../planning/procedures/databases/redis-change-over.ts';
import { findStoreRecord } from '../../planning/procedures/databases/redis-servers.ts';
import type { Session } from '../session/session.ts';
import { REDIS_KIND, recordLeader } from './redis.ts';
import { describeConflict, describeUpkeep, keepUp, surveyServers, watchServers } from './redis-repeat.ts';
import { type Request, readRequest } from './request.ts';
import { canStartService } from './request-checks.ts';
import type { Server } from './servers.ts';

function findObstacle(request: Request, primary: string): string | undefined {
  const { id, status, parameters, replaced } = request;
  const promoted = findPromotedNode(request);
  const lost = status.nodes.find(({ unclean }) => unclean);
  const offline = replaced.find(name => !status.nodeByName.get(name)?.online);

  if (parameters === undefined) return `there is no Redis ${id}; name its clone with id=`;
  if (hasStockAgent(request))
    return `${id} has the agent of the distribution; "${formatScript('redis', id)}" replaces that`;
  if (lost !== undefined) return `${lost.name} is not fenced yet, and can still be the primary`;
  if (promoted !== undefined)
    return `${promoted} is the primary; "crm resource switchover ${id} ${primary}" moves it without a loss. To serve other keys, first run "crm resource stop ${id}"`;
  if (replaced.includes(primary)) return `${primary} is the primary, so its data cannot be replaced`;
  if (!canStartService(request, primary)) return `${primary} cannot start a service now`;
  return offline && `${offline} is offline; replace its keys when it has returned`;
}

function describeKeys({ name, hasData, process }: Server<RedisFacts>): string {
  if (process !== undefined) return `${name} has ${process.keys} ${process.keys === 1 ? 'key' : 'keys'}.`;
  return `${name} is stopped, and has ${hasData ? 'files with keys' : 'no keys'}.`;
}

function describeLoss(request: Request, primary: string): string {
  const record = findStoreRecord(request);
  const holders = record === undefined ? [] : listNodes(record).filter(name => name !== primary);
  const origin = holders.length === 0 ? '' : ` The latest keys were on ${formatList(holders.toSorted())}.`;
  return `${primary} becomes the primary, and each write that its present keys lack is lost.${origin}`;
}

async function takeOver(session: Session, request: Request, isPlan: boolean): Promise<boolean | Failure> {
  const { id, primary } = request;
  if (primary === undefined) return failWith('redis-takeover needs values for: primary (node to promote)');
  // The repetition of a takeover that was interrupted.
  if (findPromotedNode(request) === primary) return REDIS_KIND.repeat(session, request, {}, isPlan);
  const obstacle = findObstacle(request, primary);
  if (obstacle !== undefined) return failWith(obstacle);

  const subject = { kind: REDIS_KIND, request };
  const facts = await surveyServers(session, subject);
  if (isExpectedFailure(facts)) return facts;
  if (!facts.servers.some(({ name }) => name === primary))
    return failWith(`a constraint keeps ${id} away from ${primary}`);

  const others = facts.servers
    .filter(({ name, hasData }) => hasData && name !== primary)
    .map(({ name }) => name);
  const replaced = others.filter(name => request.replaced.includes(name));
  const conflicts = others.filter(name => !replaced.includes(name));
  for (const line of [
    ...facts.servers.map(describeKeys),
    describeLoss(request, primary),
    ...describeUpkeep(facts, replaced),
  ])
    session.writeLine(line);
  for (const name of conflicts) session.writeLine(describeConflict(id, name));
  if (isPlan) return true;
  if (!(await session.confirm('Accept that loss')))
    return failWith('nothing was changed; "crm --yes" accepts the loss');

  // The record precedes each move of files: that write fails if a node has been promoted meanwhile.
  const recorded = await recordLeader(session, request, primary);
  if (isExpectedFailure(recorded)) return recorded;
  return (await keepUp(session, subject, replaced)) && watchServers(session, subject, conflicts);
}

export async function runRedisTakeover(
  session: Session,
  values: Values,
  { isPlan }: { readonly isPlan: boolean },
): Promise<boolean> {
  const request = await readRequest(session, REDIS_KIND.agents, values);
  const result = isExpectedFailure(request) ? request : await takeOver(session, request, isPlan);
  if (result === true && isPlan) session.writeLine('Nothing has been changed.');
  return session.accept(result) ?? false;
}
