/** `--restart`: requests the restart, which the cluster completes by itself, and reports its progress. */
import { setTimeout as wait } from 'node:timers/promises';
import { awaitRestartStop, checkRestart, listActivePrimitives } from '../../client/restart.ts';
import {
  assumeRestart,
  createRestartCall,
  type RestartTarget,
  widenRestart,
} from '../../core/cib/restart-request.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { findResourceHistory } from '../../core/operation-history/node-history.ts';
import { formatOutcome } from '../../core/report/status/operation-text.ts';
import type { ClusterStatus, FailedOperation, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import {
  type CommandContext,
  getConfiguredId,
  getRootResource,
  getSelectedNode,
  getSelectedResource,
} from './context.ts';
import { getDeadline, listPendingActions, POLL_INTERVAL_MS, queryActivity, waitUntilIdle } from './wait.ts';

/** Without `--timeout`, how long an idle cluster gets to start a resource: a monitor may still set a score. */
const IDLE_LIMIT_MS = 25_000;

export async function restartResource(context: CommandContext): Promise<ExitCode> {
  const { report, session, status, cib } = context;
  const target = getTarget(context);
  // In a CIB file, a resource never stops.
  if (session.target === 'file') throw operationError('disconnected');
  const call = createRestartCall(cib, target);
  const refusal = checkRestart(status, target);
  if (refusal !== undefined) report.error(refusal.message, { bare: true });
  if (refusal !== undefined || call === undefined)
    throw operationError(refusal?.reason === 'unmanaged' ? 'error' : 'no-such-object');
  const widened = widenRestart(cib, target);
  const affected = listAffectedResources(status, widened);
  const deadline = getDeadline(context);
  await session.changeCib(call);
  printResources(context, 'stop', affected);
  const client = {
    readStatus: () => readStatus(context),
    send: session.requestOutput.bind(session),
    deadline,
  };
  const hasStopped = await awaitRestartStop(client, target);
  if (!hasStopped || hasUntouchedInstance(status, await readStatus(context), widened))
    throw createTimeout(
      `shutdown of ${widened.resource}`,
      [widened.resource],
      await describeNewFailures(context),
    );
  printResources(context, 'start again', affected);
  const requireStarts = async (): Promise<ExitCode> => {
    const missing = await awaitStarts(context, { affected, deadline });
    if (missing.length === 0) return 'ok';
    throw createTimeout(`restart of ${widened.resource}`, missing, await describeNewFailures(context));
  };
  await requireStarts();
  await waitUntilIdle(context, deadline);
  // The first monitor can have failed.
  return requireStarts();
}

function getTarget(context: CommandContext): RestartTarget {
  const selected = getSelectedResource(context);
  const id = context.values.resource ?? '';
  if (id !== getConfiguredId(selected) && id === selected.id)
    throw new ToolError('invalid-parameter', `Cannot operate on clone resource instance '${id}'`);
  const root = getRootResource(selected);
  return { resource: root.kind === 'bundle' ? root.id : id, node: getSelectedNode(context)?.name };
}

const readStatus = async ({ session }: CommandContext): Promise<ClusterStatus> =>
  readClusterStatus({ cib: await session.queryCib(), ...hostTime() });

/** The resources that the restart stops, as Pacemaker lists them: members of groups, and whole clones and bundles. */
function listAffectedResources(status: ClusterStatus, target: RestartTarget): readonly string[] {
  const listSubjects = (actions: ReturnType<typeof listPendingActions>, name: 'start' | 'stop') =>
    actions.flatMap(({ operation, resource }) => {
      const primitive = operation === name && status.resourceById.get(resource?.longId ?? resource?.id ?? '');
      return primitive ? [getListedId(primitive)] : [];
    });
  const due = listPendingActions(status.cib);
  const [stopping, starting] = [new Set(listSubjects(due, 'stop')), new Set(listSubjects(due, 'start'))];
  const stops = listSubjects(listPendingActions(assumeRestart(status.cib, target)), 'stop');
  // A resource that was about to stop anyway does not start again.
  const own = listActivePrimitives(status, target)
    .map(getListedId)
    .filter(id => !stopping.has(id) || starting.has(id));
  return [...new Set([...own, ...stops.filter(id => !stopping.has(id))])];
}

function getListedId(primitive: ResourceStatus): string {
  const root = getRootResource(primitive);
  return root.kind === 'group' ? primitive.id : root.id;
}

const formatList = (ids: readonly string[]): string => ids.map(id => `\n * ${id}`).join('');

function printResources({ report }: CommandContext, verb: string, ids: readonly string[]): void {
  report.line(`Waiting for ${ids.length} resources to ${verb}:${formatList(ids)}`);
}

function createTimeout(subject: string, ids: readonly string[], failures: readonly string[]): ToolError {
  const remaining = `Could not complete ${subject}, ${ids.length} resources remaining${formatList(ids)}`;
  return new ToolError('timeout', [remaining, ...failures, operationError('timeout').message].join('\n'));
}

/** A sentence for each operation that has failed since the begin of the command. */
async function describeNewFailures(context: CommandContext): Promise<readonly string[]> {
  const identify = ({ node, record }: FailedOperation): string =>
    `${node.name} ${record.operationKey} ${record.call}`;
  const known = new Set(context.status.failures.map(identify));
  const { failures } = await readStatus(context);
  return failures
    .filter(failure => !known.has(identify(failure)))
    .map(
      ({ resource, node, record }) =>
        `The ${record.operation} of ${resource} on ${node.name} ${formatOutcome(record)}`,
    );
}

/** Whether an instance is still active without a new start, because the cluster could not stop it. */
function hasUntouchedInstance(before: ClusterStatus, after: ClusterStatus, target: RestartTarget): boolean {
  const listActivations = (status: ClusterStatus) =>
    listActivePrimitives(status, target).flatMap(({ id, historyId = id, activeOn }) =>
      activeOn.map(({ name }) => {
        const records = findResourceHistory(status.nodeHistories.get(name), historyId)?.records ?? [];
        const last = records.findLast(({ interval }) => interval === 0);
        return `${historyId} ${name} ${last?.transitionKey}`;
      }),
    );
  const earlier = new Set(listActivations(before));
  return listActivations(after).some(activation => earlier.has(activation));
}

/** The status has a resource as active, or as promoted, from the begin of that operation. */
const listWorking = (status: ClusterStatus, resource: string): readonly ResourceStatus[] =>
  listActivePrimitives(status, { resource }).filter(
    ({ flags, pendingAction = 'monitor' }) =>
      (!flags.failed || flags.failureIgnored) && /^(?:monitor|notify)$/.test(pendingAction),
  );

const isPrimary = ({ role }: ResourceStatus): boolean => role === 'Promoted';

/** Returns the resources that have fewer working instances than before, or no primary any more. Any node may run them. */
async function awaitStarts(
  context: CommandContext,
  { affected, deadline }: { readonly affected: readonly string[]; readonly deadline: number },
): Promise<readonly string[]> {
  const scoreIntervals = affected
    .flatMap(id => listWorking(context.status, id).filter(isPrimary))
    .flatMap(({ operations }) => operations.map(({ interval }) => interval));
  const idleLimitMs = IDLE_LIMIT_MS + Math.max(0, ...scoreIntervals);
  let busyAt = performance.now();
  for (;;) {
    const status = await readStatus(context);
    const missing = affected.filter(id => {
      const [before, after] = [listWorking(context.status, id), listWorking(status, id)];
      return after.length < Math.max(1, before.length) || (before.some(isPrimary) && !after.some(isPrimary));
    });
    if (missing.length === 0) return [];
    if (context.values.timeout !== undefined || !(await queryActivity(context.session, status.cib)).isIdle)
      busyAt = performance.now();
    if (performance.now() > Math.min(deadline, busyAt + idleLimitMs)) return missing;
    await wait(POLL_INTERVAL_MS);
  }
}
