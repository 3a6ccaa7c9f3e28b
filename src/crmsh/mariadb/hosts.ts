/** The jobs on the hosts of a MariaDB with replicas, and the wait for its copies. */

import { randomBytes } from 'node:crypto';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { findRecord } from '../../core/replication/record.ts';
import { drawId } from '../../databases/mariadb/data-folder.ts';
import type { Audit, MariaDbFacts, MariaDbJob, MariaDbStep } from '../../databases/mariadb/set-up/steps.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import { decideReplicas, looksReady } from '../../planning/procedures/databases/watch-replicas.ts';
import { identifyFailure } from '../../planning/procedures/outlook.ts';
import { type DatabaseAccess, watchDatabase } from '../databases/procedure.ts';
import { clearFailedStarts, deleteReports, listFailedStarts, writeRecord } from '../databases/replicated.ts';
import type { Host, Request } from '../databases/request.ts';
import { canStartService, listExcludedNodes } from '../databases/request-checks.ts';
import { inspectServer, parseAnswer, type Server } from '../databases/servers.ts';
import { runJobs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';

export type Copy = Server<MariaDbFacts>;

export const NAMES = { name: 'mariadb', program: 'MariaDB' } as const;

/** Names the database, if this command begins one. */
export const NEW_SYSTEM = String(drawId());
const NEW_SECRET = randomBytes(32).toString('hex');

/** A running server has the password from its start, so the secret of the primary counts. */
export function selectSecret({ request, servers }: DatabaseFacts<Copy>): string {
  if (request.parameters === undefined) return NEW_SECRET;

  const record = findRecord(request.status, request.server);
  const holders = servers.filter(({ password }) => password !== undefined);
  const holder =
    holders.find(({ name }) => name === record?.primary) ??
    holders.find(({ system }) => system === record?.system) ??
    holders[0];
  return holder?.password ?? NEW_SECRET;
}

export const createJobValues = (facts: DatabaseFacts<Copy>) => ({
  secret: selectSecret(facts),
  domain: NEW_SYSTEM,
});

const runJob = (session: Session, hosts: readonly Host[], job: Omit<MariaDbJob, 'program'>) =>
  runJobs(session, hosts, (): MariaDbJob => ({ program: NAMES.name, ...job }), {
    command: 'database-setup',
    purpose: 'set up MariaDB',
  });

async function runStep(
  session: Session,
  facts: DatabaseFacts<Copy>,
  step: MariaDbStep,
  hosts: readonly Host[],
): Promise<readonly string[] | Failure> {
  const { parameters, server } = facts.request;
  const outputs = await runJob(session, hosts, { step, parameters, values: createJobValues(facts) });
  const deletesMark = step === 'give-up' || step === 'lead';
  if (isExpectedFailure(outputs) || !deletesMark) return outputs;

  const stopped = facts.servers.filter(
    ({ name, isRunning }) => !isRunning && hosts.some(host => host.name === name),
  );
  const deleted = await deleteReports(
    session,
    server,
    stopped.map(({ name }) => name),
  );
  return isExpectedFailure(deleted) ? deleted : outputs;
}

export const createCopyAccess = (session: Session): DatabaseAccess<Copy, MariaDbStep> => ({
  script: NAMES.name,
  inspect: (request, host) => inspectServer<MariaDbFacts>(session, { kind: NAMES, request }, host),
  runStep: (facts, step, hosts) => runStep(session, facts, step, hosts),
  record: ({ request }, primary) => writeRecord(session, request, { system: NEW_SYSTEM, primary }),
});

/** Refuses data that cannot become the first copy of a database. */
export async function auditData(
  session: Session,
  { parameters }: Request,
  host: Host,
): Promise<Failure | undefined> {
  const outputs = await runJob(session, [host], { step: 'audit', parameters });
  if (isExpectedFailure(outputs)) return outputs;

  const audit = parseAnswer(outputs[0] ?? '') as Audit | undefined;
  if (audit === undefined) return failWith(`${host.name} has not reported its tables`);
  return failWithAny(audit.objections.map(text => `${host.name}: ${text}`));
}

/** `request` is from before the changes. `changed` are the nodes whose failed start they can have cured. */
export async function watchCopies(
  session: Session,
  request: Request,
  changed: readonly string[] = [],
): Promise<boolean> {
  const { id, status, hosts } = request;
  await clearFailedStarts(session, { ...request, replaced: changed });

  // A copy that cannot start is often the reason for the command.
  const failed = listFailedStarts(request).filter(name => !changed.includes(name));
  for (const name of failed)
    session.warn(
      `the start of ${id} has failed on ${name}, so this command does not wait for that copy: see "crm cluster health"`,
    );

  const skipped = [...failed, ...listExcludedNodes(request)];
  const serving = hosts.filter(({ name }) => canStartService(request, name) && !skipped.includes(name));
  const address = `${id}-address`;
  const hasAddress = request.parameters === undefined || status.resourceById.has(address);
  const goal = {
    nodes: serving.map(({ name }) => name),
    furtherResources: hasAddress ? [address] : [],
    knownFailures: status.failures.map(identifyFailure),
  };
  return watchDatabase(
    session,
    { access: createCopyAccess(session), request },
    {
      selectHosts: present => (looksReady(goal, present) ? serving : []),
      decide: (facts, past) => decideReplicas(goal, facts, past),
    },
  );
}

/** A node that the clone must never run on needs no MariaDB. */
export function selectOnlineHosts(request: Request): readonly Host[] {
  const excluded = listExcludedNodes(request);
  return request.hosts.filter(
    ({ name }) => request.status.nodeByName.get(name)?.online && !excluded.includes(name),
  );
}

export const describeReplacement = ({ name, dataFolder, keptFolder }: Copy): string =>
  `${name}: replace the data in ${dataFolder} by a copy of the primary; the old ones are kept in ${keptFolder}`;
