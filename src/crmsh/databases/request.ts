/** The common input of the scripts for PostgreSQL, Redis and Galera: the cluster, its hosts, and the nodes that the command names. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, child, idOf } from '../../core/xml/element.ts';
import type { DatabaseAgent, Host, Request } from '../../planning/procedures/databases/facts.ts';
import { hostTime } from '../../system/clock.ts';
import { findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';

export type { Host, Request };

async function queryStatus(session: Session): Promise<ClusterStatus | Failure> {
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined)
    return failWith(reply.ok ? 'the cluster has no CIB' : reply.message);
  return readClusterStatus({ cib: reply.output, ...hostTime() });
}

async function listHosts(session: Session): Promise<readonly Host[] | Failure> {
  const document = await readCorosyncConfiguration(session);
  if (isExpectedFailure(document)) return document;

  const nodes = readNodes(document);
  return (await findClusterHosts(session, nodes)).map((host, i) => ({
    ...host,
    address: nodes[i]?.addresses.get(0) ?? host.name,
  }));
}

/** The present agent of a database, and those of its earlier recipes. */
export type DatabaseAgents = readonly [present: DatabaseAgent, ...earlier: DatabaseAgent[]];

function readPrimitive(
  status: ClusterStatus,
  id: string,
): Pick<Request, 'status' | 'server' | 'parameters' | 'agent'> {
  const clone = status.resourceById.get(id)?.xml;
  const primitive = clone && child(clone, 'primitive');
  return {
    status,
    server: (primitive && idOf(primitive)) ?? `${id}-server`,
    parameters: primitive && readPairs(primitive),
    agent: primitive && {
      provider: attribute(primitive, 'provider') ?? '',
      type: attribute(primitive, 'type') ?? '',
    },
  };
}

export const updateRequest = (request: Request, status: ClusterStatus): Request => ({
  ...request,
  ...readPrimitive(status, request.id),
});

/** The default id is the name of the present agent. */
export async function readRequest(
  session: Session,
  agents: DatabaseAgents,
  { id = agents[0].type.toLowerCase(), primary, replace = '' }: Values,
): Promise<Request | Failure> {
  if (session.usesCibFile)
    return failWith(
      'this script changes the hosts, so it needs the running cluster; give --plan as its last word',
    );
  const status = await queryStatus(session);
  if (isExpectedFailure(status)) return status;
  if (!status.quorate) return failWith('the cluster has no quorum');
  const hosts = await listHosts(session);
  if (isExpectedFailure(hosts)) return hosts;

  const replaced = replace.match(/[^,\s]+/g) ?? [];
  const resolve = (name: string | undefined) =>
    name === undefined ? undefined : findNodeByName(hosts, name)?.name;
  const unknown = [primary, ...replaced].find(name => name !== undefined && resolve(name) === undefined);
  if (unknown !== undefined) return failWith(`there is no node "${unknown}"`);

  const present = readPrimitive(status, id);
  if (status.resourceById.has(id) && !agents.some(({ type }) => type === present.agent?.type))
    return failWith(
      `${id} is no clone of ocf:${agents[0].provider}:${agents[0].type}; choose another id with id=`,
    );

  return {
    id,
    ...present,
    hosts,
    primary: resolve(primary),
    replaced: replaced.flatMap(name => resolve(name) ?? []),
  };
}
