/** The parts of `crm script run redis` that Galera does not have. */
import { randomBytes } from 'node:crypto';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { nameCopyAttributes, parseState } from '../../core/cib/copy-attributes.ts';
import { REDIS } from '../../core/crm-language/recipes/redis.ts';
import { AGENT, STOCK_AGENT } from '../../core/redis/attributes.ts';
import type { RedisFacts } from '../../databases/redis/steps.ts';
import { nameStore } from '../../databases/redis/store-name.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import {
  createRecordRequest,
  findStoreRecord,
  selectSecret,
} from '../../planning/procedures/databases/redis-servers.ts';
import type { Session } from '../session/session.ts';
import { chooseRedis } from './redis-choice.ts';
import { nameAddress, repeatRedis } from './redis-repeat.ts';
import type { Request } from './request.ts';
import { type DatabaseKind, deleteScores, type Server } from './servers.ts';

type Redis = Server<RedisFacts>;

const USUAL_FILE = /^\/etc\/(?:(?:redis|valkey)\/)?(?:redis|valkey)\.conf$/;
/** The same for all hosts, if none has one yet. */
const NEW_SECRET = randomBytes(32).toString('hex');

/** The agent then promotes only this node, and gives its keys a new name. It overwrites no keys with another one. */
export async function recordLeader(
  session: Session,
  request: Request,
  leader: string,
): Promise<true | Failure> {
  const generation = findStoreRecord(request)?.generation ?? 0;
  const record = { store: nameStore(), generation, primary: leader, replicas: [] };
  const reply = await session.requestUnjudged(createRecordRequest(request, record));
  const problem = reply.ok ? reply.provisional : reply.message;
  return problem === undefined || failWith(`the record of the chosen primary is not confirmed (${problem})`);
}

const recordFirstLeader = async (
  session: Session,
  request: Request,
  leader: string,
): Promise<true | Failure> =>
  (await deleteScores(session, request)) ?? recordLeader(session, request, leader);

function describeSettings({ isAppendOnly, isEnrolled, file }: Redis): readonly string[] {
  return [
    ...(isEnrolled ? [] : ['add the user pacemaker']),
    ...(isAppendOnly ? [] : [`set appendonly in ${file}`]),
  ];
}

/** A failover is possible only when the primary has listed the replica, and that has its score. */
function listStragglers({ request, servers }: DatabaseFacts<Redis>, primary: string): readonly string[] {
  const names = nameCopyAttributes(request.server);
  const listed = findStoreRecord(request)?.replicas ?? [];
  return servers
    .filter(({ name }) => name !== primary)
    .flatMap(({ name, port }) => {
      const { condition, details } = parseState(
        request.status.nodeByName.get(name)?.attributes.get(names.state) ?? '',
      );
      if (condition === 'replica' && listed.includes(name)) return [];
      if (condition === 'conflict' || condition === 'hindered') return `${name}: ${details}`;
      return `${name} has no copy of ${primary} yet; unless that is large, check that ${name} resolves that name, and reaches its TCP port ${port}`;
    });
}

export const REDIS_KIND: DatabaseKind<RedisFacts> = {
  name: 'redis',
  program: 'Redis',
  agents: [AGENT, STOCK_AGENT],
  recipe: REDIS,
  managesServer: (type, { config }) =>
    /^(?:redis|valkey)(?:-server)?(?:\.service)?$/i.test(type) &&
    (config === undefined || USUAL_FILE.test(config)),
  selectHosts: ({ hosts }, { ip }) =>
    ip === undefined ? failWith('redis needs values for: ip (IP address for the clients)') : hosts,
  choose: chooseRedis,
  describeSteps: describeSettings,
  persistsLeader: true,
  recordLeader: recordFirstLeader,
  hasReplicas: true,
  listFurtherResources: request => (request.parameters === undefined ? [nameAddress(request)] : []),
  listStragglers,
  createJobValues: ({ request, servers }) => ({
    secret: selectSecret(request, servers) ?? NEW_SECRET,
    hasAgent: request.agent?.type === AGENT.type ? 'true' : undefined,
  }),
  repeat: (session, request, values, isPlan) =>
    repeatRedis(session, { kind: REDIS_KIND, request }, { values, isPlan }),
};
