/** Runs a command of the set-up as a procedure: see docs/internals/procedures.md. */

import { type RunContext, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { type ActionResult, type Decision, done, type Past } from '../../planning/procedures/decision.ts';
import type { Action } from '../../planning/procedures/setup/actions.ts';
import {
  describeSilence,
  type Facts,
  hasQuorum,
  isActive,
  selectStates,
} from '../../planning/procedures/setup/facts.ts';
import {
  awaitAnswers,
  describeRest,
  type Findings,
  hasFailedStart,
  listFailures,
  type Next,
  REPEAT,
  refuseIf,
  type Situation,
} from '../../planning/procedures/setup/steps.ts';
import { AWAIT_ONLINE } from '../../planning/procedures/setup/units.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { printNotes } from '../hosts/outcome.ts';
import type { Cause } from '../hosts/separation.ts';
import type { Session } from '../session/session.ts';
import { withMarkOnHosts } from './marks.ts';
import { observeCluster } from './observation.ts';
import { performAction } from './perform.ts';
import { CauseSearch, findStartCauses } from './start-causes.ts';

export interface Setup {
  /** The command that the health shows. It must have no secret. */
  readonly command: string;
  /** The facts before the confirmation. Hosts that were silent then are not observed again. */
  readonly first: Facts;
  /** The `outsider` of `observeCluster`. */
  readonly outsider?: string | undefined;
  /** The hosts that can write and delete the mark of the procedure. Default: all but the outsider. */
  readonly markHosts?: readonly ClusterHost[];
  /** Running nodes that do so in their place. They are not observed, so the command does not depend on them. */
  readonly markPeers?: readonly ClusterHost[];
  readonly decide: (now: Situation) => Next;
  /** `now` has only the attempts of this phase, and `taken` the earlier ones. A failed action does not end it. */
  readonly giveBack?: (now: Situation, taken: Past<Action>) => Next;
  /** A line for the standard output before an action, except in the give-back. */
  readonly formatTitle?: (action: Action) => string | undefined;
  /** The last line after a failure. */
  readonly advise?: (now: Situation) => string;
}

/** Observes hosts that must all answer. */
export async function surveyHosts(
  session: Session,
  hosts: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts | Failure> {
  const facts = await observeCluster(session, hosts, outsider);
  return failWithAny(facts.silentHosts.map(host => `${describeSilence(host)}; nothing was changed`)) ?? facts;
}

/** Prints the errors. Returns the facts that show the goal. */
export async function runSetup(
  session: Session,
  context: RunContext,
  setup: Setup,
): Promise<Facts | undefined> {
  const { first, outsider, command, markHosts = first.hosts.filter(({ name }) => name !== outsider) } = setup;
  let last = first;
  let takenCount: number | undefined;
  const search = new CauseSearch(session);
  let failureCauses: readonly Cause[] | undefined;
  const observe = async (past: Past<Action>): Promise<Findings> => {
    last = await observeCluster(session, first.hosts, outsider);
    // The give-back can remove the evidence.
    if (past.trouble !== undefined)
      failureCauses ??=
        hasFailedStart(past) && !context.isInterrupted() ? await findStartCauses(session, last) : [];
    return { ...last, causes: await search.update(last, past.waitedMs.get(AWAIT_ONLINE)) };
  };
  const decide = (facts: Findings, past: Past<Action>): Decision<Action> => {
    const now = { ...facts, ...past };
    return (
      awaitAnswers(now, outsider) ??
      refuseIf(now.silentHosts.map(describeSilence).join('; ')) ??
      setup.decide(now) ??
      done()
    );
  };
  const giveBack = (facts: Findings, { attempts, waitedMs }: Past<Action>): Decision<Action> => {
    takenCount ??= attempts.length;
    const now = { ...facts, attempts: attempts.slice(takenCount), waitedMs };
    const next =
      awaitAnswers(now, outsider) ??
      setup.giveBack?.(now, { attempts: attempts.slice(0, takenCount), waitedMs });
    if (next?.kind === 'act') return { ...next, mayFail: true };
    const causes = (failureCauses ?? []).filter(({ kind }) => kind !== 'stopped').map(({ text }) => text);
    return next?.kind === 'wait'
      ? next
      : done(...causes, ...listFailures(now), ...describeRest(first, now), setup.advise?.(now) ?? REPEAT);
  };
  const listHosts = ({ isDeletion }: { readonly isDeletion: boolean }): readonly ClusterHost[] => [
    ...(setup.markPeers ?? []),
    ...selectStates(last, markHosts).filter(
      host => isActive(host, 'pacemaker') && (hasQuorum(host) || isDeletion),
    ),
  ];
  const perform = async (action: Action): Promise<ActionResult> => {
    const title = takenCount === undefined ? setup.formatTitle?.(action) : undefined;
    if (title !== undefined) session.writeLine(title);
    return printNotes(session, await performAction(session, action, showWaits(session, context)));
  };
  const result = await withMarkOnHosts(session, showWaits(session, context), { command, listHosts }, marked =>
    runSteps(marked, { observe, decide, giveBack, perform }),
  );
  return reportEnd(session, result) ? last : undefined;
}

/** Scripts read the standard output of these commands. */
export const showWaits = (session: Session, context: RunContext): RunContext => ({
  ...context,
  report: text => session.info(text.trim()),
});

/** As in crmsh, each failure has the exit status 1. */
export function reportEnd(session: Session, { outcome, lines }: RunResult): boolean {
  if (outcome === 'done') return true;
  if (outcome === 'interrupted') session.failureStatus = 130;
  return session.error(`${lines.join('\nERROR: ')}${outcome === 'refused' ? '; nothing was changed' : ''}`);
}
