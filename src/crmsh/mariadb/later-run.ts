/** `crm script run mariadb` on an existing database: it prepares a new node, or gives the data of a node up. */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { formatScript } from '../../core/mariadb/attributes.ts';
import { findRecord, listRecordedNodes } from '../../core/replication/record.ts';
import { type DatabaseFacts, findPromotedNode } from '../../planning/procedures/databases/facts.ts';
import {
  decideLaterRun,
  hasGivenUp,
  refuseSilentCopies,
} from '../../planning/procedures/databases/prepare-copies.ts';
import { observeHosts, runDatabaseSteps } from '../databases/procedure.ts';
import type { Request } from '../databases/request.ts';
import { describeDependents } from '../databases/request-checks.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import {
  type Copy,
  createCopyAccess,
  describeReplacement,
  selectOnlineHosts,
  selectSecret,
  watchCopies,
} from './hosts.ts';
import { describeOtherData, findRequestProblem, listInstallationObstacles } from './obstacles.ts';

type Facts = DatabaseFacts<Copy>;

/** A secret from another cluster is as good as none. */
function withoutOtherSecrets(facts: Facts): Facts {
  const secret = selectSecret(facts);
  const servers = facts.servers.map(copy =>
    copy.password === secret ? copy : { ...copy, password: undefined },
  );
  return { ...facts, servers };
}

/** The primary. Without one, a copy that has all confirmed commits and stays. */
function findSource({ request, servers }: Facts): Copy | undefined {
  const record = findRecord(request.status, request.server);
  if (record === undefined) return undefined;

  const promoted = findPromotedNode(request);
  const isRepetition = request.primary !== undefined;
  const candidates =
    promoted === undefined
      ? listRecordedNodes(record).filter(name => isRepetition || !request.replaced.includes(name))
      : [record.primary].filter(name => name === promoted);
  return candidates
    .flatMap(node => servers.filter(({ name }) => name === node))
    .find(({ hasData, system }) => hasData && system === record.system);
}

function lackSource({ id }: Request): Failure {
  const takeover = formatScript('mariadb-takeover', id, 'primary=NODE --plan');
  return failWith(
    `${id} has no primary now, and no other online node is known to have all commits: see "crm cluster health". "${takeover}" chooses other data`,
  );
}

/** Returns the copies to give up. */
function judgeCopies(facts: Facts, sourceName: string): readonly Copy[] | Failure {
  const { request, servers } = facts;
  const { id, status, primary, replaced } = request;
  const source = findSource(facts);
  // After a failover, a copy of `replace=` can be the only one with all commits.
  if (source?.name !== sourceName) return failWith(`${sourceName} is no longer the primary of ${id}`);

  // A repetition of the first command has `primary=`. It must not replace the copies that it has made, of which one can be the primary.
  const isRepetition = primary !== undefined;
  if (!isRepetition && replaced.includes(source.name))
    return failWith(`${source.name} is the primary, so its data cannot be replaced`);
  const offline = replaced.find(name => !servers.some(copy => copy.name === name));
  if (!isRepetition && offline !== undefined) return failWith(`${offline} is offline, or gets no server`);

  const isForeign = ({ hasData, system }: Copy): boolean => hasData && system !== source.system;
  const named = servers.filter(({ name }) => replaced.includes(name));
  const givenUp = named.filter(copy =>
    isRepetition ? isForeign(copy) : copy.hasData || copy.isGivenUp || copy.mark !== undefined,
  );

  // Without a primary, foreign data can be a person's restore, and each copy can be the next primary.
  const isLeaderless = findPromotedNode(request) === undefined;
  const endsConflict = (copy: Copy): boolean => !isRepetition && (isForeign(copy) || copy.isGivenUp);
  if (isLeaderless && !givenUp.every(endsConflict))
    return failWith(`${id} exists, and has no primary now: see "crm cluster health"`);

  const address = status.resourceById.get(`${id}-address`);
  const ip = address && readPairs(address.xml).ip;
  const newcomers = servers.filter(copy => copy !== source && copy.password === undefined);
  const obstacles = [
    ...servers
      .filter(copy => isForeign(copy) && !named.includes(copy))
      .map(copy => describeOtherData(copy, source)),
    ...[...new Set([...newcomers, ...givenUp])].flatMap(copy => listInstallationObstacles(copy, source, ip)),
    ...newcomers.flatMap(({ name, starters }) =>
      starters.flatMap(describeDependents).map(text => `${name}: ${text}`),
    ),
  ];
  return failWithAny(obstacles) ?? givenUp;
}

export async function repeatSetUp(
  session: Session,
  request: Request,
  values: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { id } = request;
  const problem = findRequestProblem(request, values);
  if (problem !== undefined) return failWith(problem);

  const subject = { access: createCopyAccess(session), request };
  const hosts = selectOnlineHosts(request);
  const facts = withoutOtherSecrets(await observeHosts(subject, hosts));
  const source = refuseSilentCopies(facts) ?? findSource(facts) ?? lackSource(request);
  if (isExpectedFailure(source)) return source;
  const givenUp = judgeCopies(facts, source.name);
  if (isExpectedFailure(givenUp)) return givenUp;

  const newcomers = facts.servers.filter(copy => copy !== source && copy.password === undefined);
  session.writeLine(`${id} exists already, and keeps the data of ${source.name}.`);
  for (const { name, addedFiles } of newcomers)
    session.writeLine(
      `${name}: leave MariaDB to the cluster, store a password for the agent, and write ${addedFiles[0]}`,
    );
  for (const copy of givenUp) session.writeLine(describeReplacement(copy));
  for (const { name } of request.hosts.filter(host => !hosts.includes(host)))
    session.writeLine(`${name}: not checked, because it is offline or gets no server`);
  if (isPlan) return true;

  const goal = { source: source.name, judge: (present: Facts) => judgeCopies(present, source.name) };
  const isPrepared = await runDatabaseSteps(session, subject, {
    selectHosts: (_, past) => (hasGivenUp(past) ? [] : hosts),
    decide: (present, past) => decideLaterRun(goal, withoutOtherSecrets(present), past),
    advice: `the hosts of ${id} are changed only in part: correct that, and repeat the command`,
  });
  if (!isPrepared) return false;

  const changed = [...newcomers, ...givenUp].map(({ name }) => name);
  return watchCopies(session, request, changed);
}
