/**
 * A restart of a database stops all copies, and with a wrong setting none would start again. So the synchronous standby is restarted first.
 * Only a real start is a test: `postgres -C` misses a wrong library.
 */
import { type Failure, failWith, isExpectedFailure } from '../core/base/failure.ts';
import { nameCopyAttributes } from '../core/cib/copy-attributes.ts';
import { createRestartCall, listRestartRequests } from '../core/cib/restart-request.ts';
import { listDatabases } from '../core/health/databases.ts';
import { nodeName, stripInstanceNumber } from '../core/model/names.ts';
import { formatAgentWords } from '../core/model/operation-status-text.ts';
import { findResourceHistory } from '../core/operation-history/node-history.ts';
import type { Report } from '../core/replication/decision.ts';
import type { Product } from '../core/replication/products.ts';
import { findRecord } from '../core/replication/record.ts';
import { readCopyState } from '../core/replication/states.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { attribute } from '../core/xml/element.ts';
import type { ProcedureClient } from './procedure.ts';
import { checkRestart } from './restart.ts';

/** Longer than the timeouts of a stop and a start together. */
const TRIAL_MS = 240_000;
const POLL_MS = 250;

export interface RunningDatabase {
  /** The id of the clone. */
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  readonly product: Product;
  /** The name of its node. */
  readonly primary: string;
}

interface Trial extends RunningDatabase {
  readonly standby: string;
  readonly before: ClusterStatus;
}

const readState = (status: ClusterStatus, server: string, node: string): string =>
  status.nodeByName.get(node)?.attributes.get(nameCopyAttributes(server).state) ?? 'stopped';

const findInstance = (status: ClusterStatus, id: string, node: string) =>
  listDatabases(status)
    .find(database => database.id === id)
    ?.instances.find(({ activeOn }) => activeOn.some(({ name, online }) => name === node && online));

/** Identifies the last start or stop on the standby. */
function findLastAction(status: ClusterStatus, { server, standby }: Trial): string | undefined {
  const records = findResourceHistory(status.nodeHistories.get(standby), server)?.records ?? [];
  return records.findLast(({ interval }) => interval === 0)?.transitionKey;
}

const listFailures = ({ failures }: ClusterStatus, { server, standby }: Trial) =>
  failures.filter(({ resource, node }) => stripInstanceNumber(resource) === server && node.name === standby);

/** Returns whether the standby has passed. A standby in the record can take over if the primary does not start again. */
function judgeTrial(status: ClusterStatus, trial: Trial): boolean | Failure {
  const { id, server, product, primary, standby, before } = trial;
  const known = listFailures(before, trial).map(({ record }) => record.transitionKey);
  const failure = listFailures(status, trial).find(({ record }) => !known.includes(record.transitionKey));
  if (failure !== undefined)
    return failWith(
      `the ${failure.record.operation} of ${id} on ${standby} has failed: ${formatAgentWords(failure.record) || `see the log of ${product}`}
correct that on each node, run "crm resource cleanup ${id}", and repeat the restart when ${standby} is a standby again`,
    );
  if (findInstance(status, id, primary)?.role !== 'Promoted')
    return failWith(`${primary} is no longer the primary`);
  if (!status.nodeByName.get(standby)?.online) return failWith(`${standby} has left the cluster`);
  if (listRestartRequests(status.cib).some(({ resource, node }) => resource === id && node === standby))
    return false;
  if (findLastAction(status, trial) === findLastAction(before, trial))
    return failWith(
      `the cluster cannot stop ${id} on ${standby}; "crm_resource --why -r ${id}" has the reason`,
    );
  const streams = (node: string | undefined): boolean =>
    node !== undefined &&
    findInstance(status, id, node) !== undefined &&
    readCopyState(readState(status, server, node)).isStreaming;
  return streams(standby) && streams(findRecord(status, server)?.standby);
}

async function awaitTrial(client: ProcedureClient, trial: Trial): Promise<true | Failure> {
  const { id, server, primary, standby } = trial;
  for (const end = client.elapsedMs() + TRIAL_MS; ; await client.sleep(POLL_MS)) {
    const status = readClusterStatus(await client.readInput());
    const describe = (node: string): string => `${node} (${readState(status, server, node)})`;
    const refuse = (reason: string): Failure =>
      failWith(`${reason}\n${id} was not restarted on ${describe(primary)}`);
    const verdict = judgeTrial(status, trial);
    if (isExpectedFailure(verdict)) return refuse(verdict.message);
    if (client.isInterrupted()) return refuse(`interrupted; the cluster completes the restart on ${standby}`);
    if (verdict) return true;
    if (client.elapsedMs() > end)
      return refuse(
        `${describe(standby)} cannot take over after ${TRIAL_MS / 1000} s: see "crm cluster health"`,
      );
  }
}

export async function readReport(
  client: Pick<ProcedureClient, 'request'>,
  server: string,
  node: string,
): Promise<Partial<Report>> {
  const name = nameCopyAttributes(server).report;
  const reply = await client.request({ kind: 'attribute', operation: 'query', name, node: nodeName(node) });
  const [entry] = (reply.ok && reply.output?.children) || [];
  return JSON.parse((entry && attribute(entry, 'value')) || '{}');
}

export const describeSettingErrors = ({ id, primary }: RunningDatabase, errors: readonly string[]): string =>
  [`${id} was not restarted, because the settings on ${primary} have an error`, ...errors].join(': ');

/**
 * Fails if the primary has reported an error in its settings, for a caller that cannot read the host.
 * Such a primary cannot reload, so its commits would wait for the stopped standby.
 */
export async function checkReportedSettings(
  client: ProcedureClient,
  database: RunningDatabase,
): Promise<Failure | undefined> {
  const { settingsError } = await readReport(client, database.server, database.primary);
  return settingsError === undefined ? undefined : failWith(describeSettingErrors(database, [settingsError]));
}

/** Returns why there is no trial, or its result. */
export async function runTrial(
  client: ProcedureClient,
  { id, server, product, primary }: RunningDatabase,
): Promise<string | true | Failure> {
  const before = readClusterStatus(await client.readInput());
  // The restart itself refuses an unmanaged database.
  if (checkRestart(before, { resource: id }) !== undefined) return true;
  const standby = findRecord(before, server)?.standby;
  const call = createRestartCall(before.cib, { resource: id, node: standby });
  if (standby === undefined || call === undefined || findInstance(before, id, standby) === undefined)
    return 'it has no synchronous standby';
  // Such a standby would stream again only after its delay.
  const { isDelayed } = await readReport(client, server, standby);
  if (isDelayed) return `its synchronous standby ${standby} is delayed`;

  const reply = await client.request({ kind: 'cib', ...call });
  if (!reply.ok && reply.refusal === 'denied') return 'you may not restart a single copy';
  if (!reply.ok) return failWith(`cannot restart ${id} on ${standby}: ${reply.message}`);
  client.report(`Restarting ${id} on the standby ${standby} first`);
  return awaitTrial(client, { id, server, product, primary, standby, before });
}
