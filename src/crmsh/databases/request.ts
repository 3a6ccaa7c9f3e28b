/** The common input of the scripts for PostgreSQL, Redis and Galera: the cluster, its hosts, and the nodes that the command names. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, child, idOf } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';

export interface Host extends ClusterHost {
  /** That of the first link of Corosync. */
  readonly address: string;
}

export interface Request {
  /** The id of the clone. */
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  /** Those of the primitive. Absent before the first run. */
  readonly parameters: Values | undefined;
  readonly status: ClusterStatus;
  readonly hosts: readonly Host[];
  /** The nodes of `primary=` and `replace=`. */
  readonly primary: string | undefined;
  readonly replaced: readonly string[];
}

export interface DatabaseAgent {
  readonly provider: string;
  readonly type: string;
}

export async function queryStatus(session: Session): Promise<ClusterStatus | Failure> {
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

/** The default id is the name of the agent. */
export async function readRequest(
  session: Session,
  { provider, type }: DatabaseAgent,
  { id = type.toLowerCase(), primary, replace = '' }: Values,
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

  const clone = status.resourceById.get(id)?.xml;
  const primitive = clone && child(clone, 'primitive');
  if (clone !== undefined && (primitive && attribute(primitive, 'type')) !== type)
    return failWith(`${id} is no clone of ocf:${provider}:${type}; choose another id with id=`);

  return {
    id,
    server: (primitive && idOf(primitive)) ?? `${id}-server`,
    parameters: primitive && readPairs(primitive),
    status,
    hosts,
    primary: resolve(primary),
    replaced: replaced.flatMap(name => resolve(name) ?? []),
  };
}
