/** `resource switchover` and `node drain`. */

import { runProcedure } from '../../client/procedure.ts';
import { planProcedure } from '../../planning/procedures/procedure.ts';
import type { ProcedureRequest } from '../../planning/procedures/stage.ts';
import { parseOptions } from '../setup/arguments.ts';
import { printPlan, queryDurations } from '../shell/plan.ts';
import type { Session } from '../shell/session.ts';
import {
  MAY_STOP_OPTION,
  parseTimeout,
  reportResult,
  requireLiveCluster,
  WAIT_OPTIONS,
  withClient,
} from './client.ts';
import { queryVotes } from './votes.ts';

export async function switchOver(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, WAIT_OPTIONS));
  if (parsed === undefined) return false;
  const [resource, node, ...others] = parsed.positionals;
  if (resource === undefined || others.length > 0) return session.error('usage: switchover RSC [NODE]');
  return carryOut(session, { kind: 'switchover', resource, node }, parsed.values);
}

export async function drainNode(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, { ...WAIT_OPTIONS, ...MAY_STOP_OPTION }));
  if (parsed === undefined) return false;
  const [node, ...others] = parsed.positionals;
  if (node === undefined || others.length > 0) return session.error('usage: drain NODE');
  return carryOut(session, { kind: 'drain', node, mayStop: parsed.values['may-stop'] }, parsed.values);
}

async function carryOut(
  session: Session,
  given: ProcedureRequest,
  options: { readonly plan?: boolean; readonly timeout?: string },
): Promise<boolean> {
  const timeoutMs = session.accept(parseTimeout(options.timeout));
  if (timeoutMs === undefined || !(options.plan || requireLiveCluster(session))) return false;
  return withClient(session, async client => {
    const request =
      given.kind === 'drain' ? { ...given, keepsQuorum: (await queryVotes(session))(given.node) } : given;
    if (!options.plan) return reportResult(session, await runProcedure(client, request, { timeoutMs }));
    const input = await client.readInput();
    const { refusals, steps, notes, plan } = planProcedure(input, request, {
      durations: await queryDurations(session),
    });
    if (refusals.length > 0) return reportResult(session, { outcome: 'refused', lines: refusals });
    if (steps.length > 0)
      session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
    printPlan(session, plan);
    session.writeLine(['Afterwards:', ...notes].join('\n  '));
    return true;
  });
}
