/** The parts of `crm script run redis` that Galera does not have. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { REDIS } from '../../core/crm-language/recipes/redis.ts';
import { nodeName } from '../../core/model/names.ts';
import { element, idOf } from '../../core/xml/element.ts';
import type { RedisFacts } from '../../databases/redis/steps.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import { chooseRedis, findRecord, nameRecord, RECORD_SET } from './redis-choice.ts';
import type { Request } from './request.ts';
import { findChangedValue } from './request-checks.ts';
import { type DatabaseKind, inspectServers, runStep, type Server } from './servers.ts';

type Redis = Server<RedisFacts>;

const USUAL_FILE = /^\/etc\/(?:redis\/)?redis\.conf$/;

const nameAddress = ({ id }: Request): string => `${id}-ip`;

/** With `wait_last_known_master`, the agent promotes no other server than the one of this record. */
async function recordLeader(session: Session, request: Request, leader: string): Promise<true | Failure> {
  // A resource that was deleted without its stop has left its scores, which would count before the record.
  for (const node of request.status.nodes.filter(({ online }) => online)) {
    const score = { name: `master-${request.server}`, node: nodeName(node.name) };
    const deleted = await session.request({ kind: 'attribute', operation: 'delete', ...score });
    if (!deleted.ok)
      return failWith(`cannot delete the promotion score of ${node.name} (${deleted.message})`);
  }

  const name = nameRecord(request);
  const old = findRecord(request);
  const pair = element('nvpair', { id: (old && idOf(old)) ?? `${RECORD_SET}-${name}`, name, value: leader });
  const input = old === undefined ? element('cluster_property_set', { id: RECORD_SET }, [pair]) : pair;

  const reply = await session.requestUnjudged({
    kind: 'cib',
    operation: 'modify',
    section: 'crm_config',
    input,
    allowCreate: true,
  });
  const problem = reply.ok ? reply.provisional : reply.message;
  return problem === undefined || failWith(`the record of the first primary is not confirmed (${problem})`);
}

function describeSettings({ isAppendOnly, lacksPrimaryPassword, file }: Redis): readonly string[] {
  const settings = [...(isAppendOnly ? [] : ['appendonly']), ...(lacksPrimaryPassword ? ['masterauth'] : [])];
  return settings.length === 0 ? [] : [`set ${settings.join(' and ')} in ${file}`];
}

/** Gives the running servers an append-only file. A stopped one would ignore its dump with that setting, so it stays as it is. */
async function repeat(
  session: Session,
  request: Request,
  values: Values,
  isPlan: boolean,
): Promise<true | Failure> {
  const { id, status, hosts } = request;
  const address = status.resourceById.get(nameAddress(request));
  const present = address === undefined ? {} : readPairs(address.xml);
  const changed = findChangedValue(request, REDIS, { given: values, present, keys: ['ip', 'cidr_netmask'] });
  if (changed !== undefined) return failWith(changed);

  const instances = status.resourceById.get(id)?.children ?? [];
  const active = instances.flatMap(({ activeOn }) => activeOn.filter(({ online }) => online));
  const serving = hosts.filter(host => active.some(({ name }) => name === host.name));
  const subject = { kind: REDIS_KIND, request };
  const servers = await inspectServers(session, subject, serving);
  if (isExpectedFailure(servers)) return servers;

  const unsafe = servers.filter(({ isAppendOnly, isLogging }) => !isAppendOnly || !isLogging);
  session.writeLine(`${id} exists already, and keeps its primary and its data.`);
  for (const { name, file } of unsafe)
    session.writeLine(`${name}: write an append-only file, and set appendonly in ${file}`);
  for (const { name } of hosts.filter(host => !serving.includes(host)))
    session.writeLine(`${name}: not checked, because ${id} does not run there`);
  if (isPlan) return true;

  const persisted = await runStep(session, subject, unsafe, () => 'persist');
  return isExpectedFailure(persisted) ? persisted : true;
}

export const REDIS_KIND: DatabaseKind<RedisFacts> = {
  name: 'redis',
  program: 'Redis',
  agents: [{ provider: 'heartbeat', type: 'redis' }],
  recipe: REDIS,
  managesServer: (type, { config }) =>
    /^redis(?:-server)?(?:\.service)?$/.test(type) && (config === undefined || USUAL_FILE.test(config)),
  selectHosts: ({ hosts }, { ip }) =>
    ip === undefined ? failWith('redis needs values for: ip (IP address for the clients)') : hosts,
  choose: chooseRedis,
  describeSteps: describeSettings,
  persistsLeader: true,
  recordLeader,
  hasReplicas: true,
  listFurtherResources: request => [nameAddress(request)],
  listStragglers: (servers, primary) =>
    servers
      .filter(({ name, isReplicating }) => name !== primary && !isReplicating)
      .map(
        ({ name, port }) =>
          `${name} has no copy of ${primary} yet; unless that is large, check that ${name} resolves that name, and reaches its TCP port ${port}`,
      ),
  repeat,
};
