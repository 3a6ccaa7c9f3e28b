/** `resource switchover`, `node drain` and `cluster rebalance`. */

import { renewSlots } from '../../client/primary-facts.ts';
import { runProcedure } from '../../client/procedure.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { planProcedure } from '../../planning/procedures/procedure.ts';
import { listNamedPrimaries } from '../../planning/procedures/slot-renewal.ts';
import type { ProcedureRequest } from '../../planning/procedures/stage.ts';
import { listNodesToCheck } from '../../planning/procedures/stray-copies.ts';
import { MOVE_WATCH_MS } from '../../planning/procedures/watch.ts';
import {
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
import { confirmMoves, readConsent } from './move-findings.ts';
import { queryVotes } from './votes.ts';

export async function switchOver(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, MOVE_OPTIONS));
  if (parsed === undefined) return false;
  const [resource, node, ...others] = parsed.positionals;
  if (resource === undefined || others.length > 0) return session.error('usage: switchover RSC [NODE]');
  return carryOut(session, { kind: 'switchover', resource, node, ...readConsent(session) }, parsed.values);
}

export async function drainNode(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, { ...MOVE_OPTIONS, ...MAY_STOP_OPTION }));
  if (parsed === undefined) return false;
  const [node, ...others] = parsed.positionals;
  if (node === undefined || others.length > 0) return session.error('usage: drain NODE');
  const mayStop = parsed.values['may-stop'];
  return carryOut(session, { kind: 'drain', node, mayStop, ...readConsent(session) }, parsed.values);
}

export async function rebalanceCluster(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, MOVE_OPTIONS));
  if (parsed === undefined) return false;
  return carryOut(
    session,
    { kind: 'rebalance', services: parsed.positionals, ...readConsent(session) },
    parsed.values,
  );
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
    const observed = await client.readInput();
    const status = readClusterStatus(observed);
    const named = listNamedPrimaries(status, request);

    // The findings of the plan need new facts. A node without a result does not hold the move up: its executor stops a stray copy.
    const targets = request.kind === 'switchover' && !options.plan ? listNodesToCheck(status, request) : [];
    await Promise.all(targets.map(node => client.request({ kind: 'check', node })));
    const input = options.plan ? observed : await renewSlots(client, named);
    const durations = options.plan ? await queryDurations(session) : undefined;
    const planned = planProcedure(input, request, { durations });
    const { refusals, steps, notes, warnings, findings, plan } = planned;

    // A replica that is not ready now can be so when the cluster is idle. The move then has had no plan, but must still name its losses.
    const isPlanned = refusals.length === 0;
    const primaries = isPlanned
      ? planned.primaries
      : named.map(primary => ({ ...primary, ending: 'stop' as const }));
    const asks = isPlanned && !options.plan;
    if (!(await confirmMoves(session, { primaries, findings, warnings, asks }))) return false;

    // The procedure itself refuses, after it has waited for an idle cluster.
    if (!options.plan)
      return reportResult(session, await runProcedure(client, request, { timeoutMs, watchMs }));

    if (refusals.length > 0) return reportResult(session, { outcome: 'refused', lines: refusals });
    if (steps.length > 0)
      session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
    printPlan(session, plan);
    session.writeLine(['Afterwards:', ...notes].join('\n  '));
    return true;
  });
}
