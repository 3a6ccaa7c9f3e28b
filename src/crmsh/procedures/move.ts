/** `resource switchover` and `node drain`. */

import { type ProcedureClient, runProcedure } from '../../client/procedure.ts';
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { createSlotRenewal } from '../../planning/procedures/logical-slots.ts';
import { planProcedure } from '../../planning/procedures/procedure.ts';
import { hasUnreadyNode } from '../../planning/procedures/readiness.ts';
import type { ProcedureRequest } from '../../planning/procedures/stage.ts';
import { MOVE_WATCH_MS } from '../../planning/procedures/watch.ts';
import {
  confirmTargets,
  MAY_STOP_OPTION,
  MOVE_OPTIONS,
  parseTimeout,
  parseWatchTime,
  reportResult,
  requireLiveCluster,
  withClient,
} from '../cib/client.ts';
import { printPlan, queryDurations } from '../cib/plan.ts';
import type { Session } from '../session/session.ts';
import { parseOptions } from '../setup/arguments.ts';
import { queryVotes } from './votes.ts';

export async function switchOver(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, MOVE_OPTIONS));
  if (parsed === undefined) return false;
  const [resource, node, ...others] = parsed.positionals;
  if (resource === undefined || others.length > 0) return session.error('usage: switchover RSC [NODE]');
  return carryOut(
    session,
    {
      kind: 'switchover',
      resource,
      node,
      isForced: session.options.force,
      mayLose: parsed.values['may-lose'],
    },
    parsed.values,
  );
}

export async function drainNode(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, { ...MOVE_OPTIONS, ...MAY_STOP_OPTION }));
  if (parsed === undefined) return false;
  const [node, ...others] = parsed.positionals;
  if (node === undefined || others.length > 0) return session.error('usage: drain NODE');
  const { 'may-stop': mayStop, 'may-lose': mayLose } = parsed.values;
  return carryOut(session, { kind: 'drain', node, mayStop, mayLose }, parsed.values);
}

/** The ids of the databases whose primary the request names. */
export function listMovedDatabases(input: ScheduleInput, request: ProcedureRequest): readonly string[] {
  const status = readClusterStatus(input);
  const ids = request.kind === 'switchover' ? [request.resource] : status.resources.map(({ id }) => id);
  return listRunningDatabases(status, ids)
    .filter(({ primary }) =>
      request.kind === 'switchover' ? primary !== request.node : primary === request.node,
    )
    .map(({ id }) => id);
}

/** PostgreSQL replicates no unlogged table, so no move could keep their rows. */
export async function nameEmptiedTables(session: Session, databases: readonly string[]): Promise<void> {
  if (databases.length > 0)
    await (await import('../postgresql/unlogged-tables.ts')).nameUnloggedTables(session, databases);
}

/** Without the permission to request a monitor, the report of the last one counts. */
async function renewSlots(client: ProcedureClient, databases: readonly string[]): Promise<void> {
  const renewal = databases.length === 0 ? undefined : createSlotRenewal(await client.readInput(), databases);
  if (renewal !== undefined) await client.request(renewal);
}

async function carryOut(
  session: Session,
  given: ProcedureRequest,
  options: { readonly plan?: boolean; readonly timeout?: string; readonly watch?: string },
): Promise<boolean> {
  const timeoutMs = session.accept(parseTimeout(options.timeout));
  const watchMs = session.accept(parseWatchTime(options.watch, MOVE_WATCH_MS));
  if (timeoutMs === undefined || watchMs === undefined || !(options.plan || requireLiveCluster(session)))
    return false;
  return withClient(session, async client => {
    const request =
      given.kind === 'drain' ? { ...given, keepsQuorum: (await queryVotes(session))(given.node) } : given;
    const input = await client.readInput();
    const databases = listMovedDatabases(input, request);
    await nameEmptiedTables(session, databases);
    if (!options.plan) {
      const warnings = hasUnreadyNode(readClusterStatus(input)) ? planProcedure(input, request).warnings : [];
      if (!(await confirmTargets(session, warnings))) return false;
      await renewSlots(client, databases);
      return reportResult(session, await runProcedure(client, request, { timeoutMs, watchMs }));
    }
    const { refusals, steps, notes, warnings, plan } = planProcedure(input, request, {
      durations: await queryDurations(session),
    });
    if (refusals.length > 0) return reportResult(session, { outcome: 'refused', lines: refusals });
    for (const warning of warnings) session.warn(warning);
    if (steps.length > 0)
      session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
    printPlan(session, plan);
    session.writeLine(['Afterwards:', ...notes].join('\n  '));
    return true;
  });
}
