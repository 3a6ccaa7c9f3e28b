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
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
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
import { getDeadline, listPendingActions, POLL_INTERVAL_MS, waitUntilIdle } from './wait.ts';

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
    throw createTimeout(`shutdown of ${widened.resource}`, [widened.resource]);
  printResources(context, 'start again', affected);
  const missing = await awaitStarts(context, { affected, deadline });
  if (missing.length > 0) throw createTimeout(`restart of ${widened.resource}`, missing);
  return waitUntilIdle(context, deadline);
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
  const listStops = (actions: ReturnType<typeof listPendingActions>) =>
    actions.flatMap(({ operation, resource }) => {
      const primitive =
        operation === 'stop' && status.resourceById.get(resource?.longId ?? resource?.id ?? '');
      return primitive ? [getListedId(primitive)] : [];
    });
  // A resource that was about to stop anyway does not start again.
  const stoppingAnyway = new Set(listStops(listPendingActions(status.cib)));
  const stops = listStops(listPendingActions(assumeRestart(status.cib, target)));
  const own = listActivePrimitives(status, target).map(getListedId);
  return [...new Set([...own, ...stops].filter(id => !stoppingAnyway.has(id)))];
}

function getListedId(primitive: ResourceStatus): string {
  const root = getRootResource(primitive);
  return root.kind === 'group' ? primitive.id : root.id;
}

const formatList = (ids: readonly string[]): string => ids.map(id => `\n * ${id}`).join('');

function printResources({ report }: CommandContext, verb: string, ids: readonly string[]): void {
  report.line(`Waiting for ${ids.length} resources to ${verb}:${formatList(ids)}`);
}

const createTimeout = (subject: string, ids: readonly string[]): ToolError =>
  new ToolError(
    'timeout',
    `Could not complete ${subject}, ${ids.length} resources remaining${formatList(ids)}\n${operationError('timeout').message}`,
  );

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

/** Returns the resources that have fewer working instances than before. Any node may run them. */
async function awaitStarts(
  context: CommandContext,
  { affected, deadline }: { readonly affected: readonly string[]; readonly deadline: number },
): Promise<readonly string[]> {
  const countWorking = (status: ClusterStatus, resource: string): number =>
    listActivePrimitives(status, { resource }).filter(({ flags }) => !flags.failed || flags.failureIgnored)
      .length;
  let busyAt = performance.now();
  for (;;) {
    const status = await readStatus(context);
    const missing = affected.filter(
      id => countWorking(status, id) < Math.max(1, countWorking(context.status, id)),
    );
    if (missing.length === 0) return [];
    if (context.values.timeout !== undefined || listPendingActions(status.cib).length > 0)
      busyAt = performance.now();
    if (performance.now() > Math.min(deadline, busyAt + IDLE_LIMIT_MS)) return missing;
    await wait(POLL_INTERVAL_MS);
  }
}
