/** Sends jobs to the program for PostgreSQL on the hosts, which answers with their facts. */
import type { RunningDatabase } from '../../client/standby-trial.ts';
import { type Failure, isExpectedFailure } from '../../core/base/failure.ts';
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import { PRODUCTS } from '../../core/replication/products.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { GLANCE } from '../../observation/observe.ts';
import { type HostFacts, parseHostFacts, type SetupJob } from '../../postgresql/setup-messages.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';
import { type ClusterHost, selectHosts } from './cluster-hosts.ts';
import { readPairs, runJobs } from './run-jobs.ts';

export async function runSetup<Target extends ClusterHost>(
  session: Session,
  hosts: readonly Target[],
  createJob: (host: Target) => SetupJob,
  { purpose = 'set up PostgreSQL', ...limits }: { readonly purpose?: string } & Partial<typeof GLANCE> = {},
): Promise<readonly (Target & HostFacts)[] | Failure> {
  const outputs = await runJobs(session, hosts, createJob, {
    command: 'postgresql-agent setup',
    purpose,
    ...limits,
  });
  if (isExpectedFailure(outputs)) return outputs;

  const copies: (Target & HostFacts)[] = [];
  for (const [i, host] of hosts.entries()) {
    const facts = parseHostFacts(host.name, outputs[i] ?? '');
    if (isExpectedFailure(facts)) return facts;
    copies.push({ ...facts, ...host });
  }
  return copies;
}

export const auditCopies = (
  session: Session,
  hosts: readonly ClusterHost[],
  { xml }: ResourceStatus,
  limits = GLANCE,
) =>
  runSetup(session, hosts, () => ({ ...readPairs(xml), audits: true }), {
    ...limits,
    purpose: 'check PostgreSQL',
  });

export interface AuditedPrimary extends RunningDatabase {
  /** Only PostgreSQL has an audit. */
  readonly facts?: (ClusterHost & HostFacts) | Failure;
}

/** Audits the primaries of the databases among these resources, before a command stops them. */
export async function auditPrimaries(
  session: Session,
  ids: readonly string[],
  limits = GLANCE,
): Promise<readonly AuditedPrimary[]> {
  if (session.usesCibFile) return [];
  // The command itself reports a missing cluster. The whole CIB can be large.
  const isDatabase = PRODUCTS.map(product => `@type='${product}'`).join(' or ');
  const xpath = `/cib/configuration/resources/clone/primitive[${isDatabase}]`;
  if (!(await session.request({ kind: 'cib', operation: 'query', xpath })).ok) return [];
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return [];
  const primaries: AuditedPrimary[] = [];
  const status = readClusterStatus({ cib: reply.output, ...hostTime() });
  for (const { instance, ...database } of listRunningDatabases(status, ids)) {
    if (database.product !== 'PostgreSQL') {
      primaries.push(database);
      continue;
    }

    const hosts = await selectHosts(session, [database.primary]);
    const copies = isExpectedFailure(hosts) ? hosts : await auditCopies(session, hosts, instance, limits);
    for (const facts of isExpectedFailure(copies) ? [copies] : copies) primaries.push({ ...database, facts });
  }
  return primaries;
}
