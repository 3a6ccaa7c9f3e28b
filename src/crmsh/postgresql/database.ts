/** The database that a script is about: in the CIB, and on the hosts. */
import { join } from 'node:path';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { findNodeByName, nodeName } from '../../core/model/names.ts';
import { AGENT, nameAttributes } from '../../core/postgresql/attributes.ts';
import { createRecordWrite, type DatabaseRecord, findRecord } from '../../core/postgresql/record.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, child, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { runOnHost } from '../../observation/host-access.ts';
import type { GLANCE } from '../../observation/observe.ts';
import type { HostFacts, SetupJob } from '../../postgresql/setup.ts';
import { hostTime } from '../../system/clock.ts';
import { findProjectFolder } from '../../system/project-folder.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { findHostFailure } from '../hosts/run-on-hosts.ts';
import type { Session } from '../session/session.ts';

export type Values = Readonly<Record<string, string>>;

export interface Host extends ClusterHost {
  /** The standbys connect over the first link of Corosync. */
  readonly address: string;
}

export type Copy = Host & HostFacts;

export interface Database {
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  /** Absent before the first run. */
  readonly parameters: Values | undefined;
  readonly status: ClusterStatus;
  readonly record: DatabaseRecord | undefined;
  readonly hosts: readonly Host[];
  /** The nodes of `primary=` and `replace=`. */
  readonly primary: string | undefined;
  readonly replaced: readonly string[];
  /** Otherwise the replaced data are deleted before their copy. */
  readonly keepsOld: boolean;
}

export const readPairs = (primitive: XmlElement): Values =>
  Object.fromEntries(
    childrenNamed(primitive, 'instance_attributes').flatMap(set =>
      set.children.map(pair => [attribute(pair, 'name'), attribute(pair, 'value')]),
    ),
  );

const getProperties = ({ cib }: ClusterStatus): XmlElement => sectionOf(cib, 'crm_config') ?? cib;

export const listOnlineHosts = ({ hosts, status }: Database): readonly Host[] =>
  hosts.filter(({ name }) => status.nodeByName.get(name)?.online);

/** A host of 0.5.0 ignores the newer fields of a job. */
export const isCurrent = ({ format = 1 }: HostFacts): boolean => format >= 2;

export async function readDatabase(session: Session, values: Values): Promise<Database | Failure> {
  if (session.usesCibFile)
    return failWith(
      'this script changes the hosts, so it needs the running cluster; give --plan as its last word',
    );
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined)
    return failWith(reply.ok ? 'the cluster has no CIB' : reply.message);
  const status = readClusterStatus({ cib: reply.output, ...hostTime() });
  if (!status.quorate) return failWith('the cluster has no quorum');
  const document = await readCorosyncConfiguration(session);
  if (isExpectedFailure(document)) return document;
  const nodes = readNodes(document);
  const hosts = (await findClusterHosts(session, nodes)).map((host, i) => ({
    ...host,
    address: nodes[i]?.addresses.get(0) ?? host.name,
  }));
  const { id = 'postgresql', primary, replace = '' } = values;
  const replaced = replace.match(/[^,\s]+/g) ?? [];
  const keepsOld = parseBoolean(values.keep ?? 'true');
  if (keepsOld === undefined) return failWith('keep must be true or false');
  if (!keepsOld && replaced.length === 0) return failWith('keep=false needs the nodes of replace=');
  const resolve = (name: string | undefined) =>
    name === undefined ? undefined : findNodeByName(hosts, name)?.name;
  const unknown = [primary, ...replaced].find(name => name !== undefined && resolve(name) === undefined);
  if (unknown !== undefined) return failWith(`there is no node "${unknown}"`);
  const clone = status.resourceById.get(id)?.xml;
  const primitive = clone && child(clone, 'primitive');
  if (clone !== undefined && (primitive && attribute(primitive, 'type')) !== AGENT.type)
    return failWith(`${id} is no clone of ocf:${AGENT.provider}:${AGENT.type}; choose another id with id=`);
  const server = (primitive && idOf(primitive)) ?? `${id}-server`;
  return {
    id,
    server,
    parameters: primitive && readPairs(primitive),
    status,
    record: findRecord(status, server),
    hosts,
    primary: resolve(primary),
    replaced: replaced.flatMap(name => resolve(name) ?? []),
    keepsOld,
  };
}

/** The job is the input of the command, because it can have the password. */
export async function runSetup<Target extends ClusterHost>(
  session: Session,
  hosts: readonly Target[],
  createJob: (host: Target) => SetupJob,
  { purpose = 'set up PostgreSQL', ...limits }: { readonly purpose?: string } & Partial<typeof GLANCE> = {},
): Promise<readonly (Target & HostFacts)[] | Failure> {
  const script = `${quoteForShell(join(findProjectFolder(), 'bin/launch'))} postgresql-agent setup`;
  const results = await Promise.all(
    hosts.map(host =>
      runOnHost(session, host, {
        script,
        input: JSON.stringify(createJob(host)),
        timeoutSeconds: 600,
        ...limits,
      }),
    ),
  );
  return (
    findHostFailure(hosts, results, purpose) ??
    results.map(({ output }, i) => ({ ...hosts[i], ...JSON.parse(output) }))
  );
}

/** Fails if the record has changed since it was read. */
export async function recordPrimary(
  session: Session,
  { status, server, record }: Database,
  { name, position }: Copy,
): Promise<true | Failure> {
  const next = {
    system: position?.system ?? '',
    generation: record?.generation ? record.generation + 1 : 0,
    primary: name,
  };
  const reply = await session.request({
    kind: 'cib',
    ...createRecordWrite(getProperties(status), server, next),
  });
  const problem = reply.ok ? reply.provisional : reply.message;
  return (
    problem === undefined ||
    failWith(`the new record of the primary is not confirmed; repeat the command (${problem})`)
  );
}

export const describeReplacement = (
  { name, pgdata, side = `${pgdata}.cluster` }: Copy,
  { keepsOld = true } = {},
): string =>
  keepsOld
    ? `${name}: replace ${pgdata} by a copy of the primary; the old folder is kept in ${side}`
    : `${name}: delete ${pgdata} with its tablespaces and WAL, and then copy the primary`;

export const NEW_BACKUP =
  'Take a new backup when the primary runs: one from the data that you have given up does not lead to it.';

/** The agent replaces them when there is a primary. */
export async function giveUpCopies(
  session: Session,
  { parameters, server }: Database,
  copies: readonly Copy[],
): Promise<true | Failure> {
  const changed = await runSetup(session, copies, () => ({ ...parameters, givesUp: 'data' }));
  if (isExpectedFailure(changed)) return changed;
  // A node in standby runs no monitor, so the mark in its last report would prevent each promotion.
  for (const { name: node } of copies.filter(({ role }) => role === 'stopped')) {
    const name = nameAttributes(server).report;
    const reply = await session.request({
      kind: 'attribute',
      operation: 'delete',
      name,
      node: nodeName(node),
      private: true,
    });
    if (!reply.ok)
      return failWith(`cannot delete the report of ${node}; repeat the command (${reply.message})`);
  }
  return true;
}
