/**
 * Runs a command of the set-up as a procedure: see docs/internals/procedures.md. Its pure function is a chain `first(…) ?? second(…)`,
 * in which each part returns nothing if the facts show its goal. So all earlier parts are conditions of a later one.
 */

import { type RunContext, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { findValue, parseDocument } from '../../core/corosync/document.ts';
import {
  type ActionResult,
  act,
  type Decision,
  done,
  OK,
  type Past,
  stop,
  waitAtMost,
} from '../../planning/procedures/decision.ts';
import { describeOperation, type NodeOperation } from '../../planning/procedures/setup/operations.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { performOnNodes } from '../hosts/operations.ts';
import { printNotes } from '../hosts/outcome.ts';
import type { Cause } from '../requirements/separation.ts';
import type { Session } from '../shell/session.ts';
import { withMarkOnHosts } from './marks.ts';
import {
  describeSilence,
  type Facts,
  type HostState,
  hasQuorum,
  isActive,
  listIds,
  listNames,
  listServices,
  observeCluster,
  selectStates,
} from './observation.ts';
import { AWAIT_ONLINE, CauseSearch, findStartCauses } from './start-causes.ts';

type HostAction = NodeOperation & { readonly hosts: readonly ClusterHost[] };

/** Several commands, or a change of the CIB by the shell. `run` prints its own errors. */
interface Task {
  readonly kind: 'task';
  readonly name: string;
  readonly startsNodes?: boolean;
  readonly run: (session: Session) => Promise<boolean>;
}

export type Action = HostAction | Task;

/** `causes`: why nodes are not online, once they are overdue. */
type Findings = Facts & { readonly causes: readonly Cause[] };

export type Situation = Findings & Past<Action>;
export type Next = Decision<Action> | undefined;

export interface Setup {
  /** For the health. It must have no secret. */
  readonly command: string;
  /** The facts before the confirmation. Hosts that were silent then are not observed again. */
  readonly first: Facts;
  /** As for `observeCluster`. */
  readonly outsider?: string | undefined;
  /** The hosts that can write and delete the mark of the procedure. Default: all but the outsider. */
  readonly markHosts?: readonly ClusterHost[];
  /** Running nodes that do so in their place. They are not observed, so the command does not depend on them. */
  readonly markPeers?: readonly ClusterHost[];
  readonly decide: (now: Situation) => Next;
  /** `now` has only the attempts of this phase, and `taken` the earlier ones. A failed action does not end it. */
  readonly giveBack?: (now: Situation, taken: Past<Action>) => Next;
  /** The last line after a failure. */
  readonly advise?: (now: Situation) => string;
}

const EFFECT_SECONDS = 20;
export const REPEAT = 'correct the problem, and repeat the command';

/** The texts and flags of an action identify it. Its hosts and its files follow from the facts, and so can change. */
export function hasTried({ attempts }: Past<Action>, pattern: Partial<Action>): boolean {
  const fields = Object.entries(pattern).filter(
    ([, value]) => typeof value === 'string' || typeof value === 'boolean',
  );
  return attempts.some(({ action }) => fields.every(([key, value]) => Reflect.get(action, key) === value));
}

export const hasRunTask = (past: Past<Action>, name: string): boolean =>
  hasTried(past, { kind: 'task', name });

/** For an action whose effect is not among the facts. */
export const performOnce = (past: Past<Action>, action: Action): Next =>
  hasTried(past, action) ? undefined : act(action);

/** `hosts` are those that lack the effect of the action. It is not repeated: a colleague may have reversed it. */
export function pursue(past: Past<Action>, action: HostAction): Next {
  if (action.hosts.length === 0) return undefined;
  const names = listNames(action.hosts);
  return (
    performOnce(past, action) ??
    waitOrStop(
      past,
      names,
      EFFECT_SECONDS,
      `${names}: cannot ${describeOperation(action)}: the step has had no lasting effect`,
    )
  );
}

export const waitOrStop = (
  past: Past<Action>,
  activity: string,
  seconds: number,
  problem: string,
): Decision<Action> => waitAtMost(past, activity, seconds * 1000) ?? stop(problem);

export const refuseIf = (problem: string | false | undefined): Next => (problem ? stop(problem) : undefined);

/** Observes hosts that must all answer. */
export async function surveyHosts(
  session: Session,
  hosts: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts | Failure> {
  const facts = await observeCluster(session, hosts, outsider);
  return failWithAny(facts.silentHosts.map(host => `${describeSilence(host)}; nothing was changed`)) ?? facts;
}

export async function performAction(session: Session, action: Action): Promise<ActionResult> {
  if (action.kind === 'task') return (await action.run(session)) ? OK : { kind: 'failed', lines: [] };
  return printNotes(session, await performOnNodes(session, action.hosts, action));
}

const hasNoVotes = ({ configuration }: HostState): boolean =>
  configuration !== '' && findValue(parseDocument(configuration).document, 'quorum.provider') === undefined;

/** A missing answer must not count as a stopped node, or as a cluster without services. */
function awaitAnswers(now: Situation, outsider: string | undefined): Next {
  const hosts = now.hosts.filter(({ name }) => name !== outsider);
  const isComplete =
    now.silentHosts.length === 0 &&
    (now.status !== undefined || !hosts.some(host => isActive(host, 'pacemaker'))) &&
    now.hosts.every(host => host.votes !== undefined || !isActive(host, 'corosync') || hasNoVotes(host));
  return isComplete ? undefined : waitAtMost(now, 'the state of the cluster', EFFECT_SECONDS * 1000);
}

function hasFailedStart({ attempts }: Past<Action>): boolean {
  const action = attempts.at(-1)?.action;
  return action?.kind === 'task'
    ? action.startsNodes === true
    : action?.kind === 'start-cluster' || action?.kind === 'install-node';
}

const listFailures = ({ attempts }: Past<Action>): readonly string[] =>
  attempts.flatMap(({ result }) => ('lines' in result ? result.lines : []));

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
  const result = await withMarkOnHosts(session, showWaits(session, context), { command, listHosts }, marked =>
    runSteps(marked, { observe, decide, giveBack, perform: action => performAction(session, action) }),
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

/** What is down that ran at the begin, and what does not fit together. */
function describeRest(first: Facts, now: Facts): readonly string[] {
  const running = listIds(listServices(now));
  const missing = listIds(listServices(first)).filter(id => !running.includes(id));
  const nodes = now.hosts.filter(({ configuration }) => configuration !== '');
  const stopped = selectStates(
    now,
    first.hosts.filter(host => isActive(host, 'pacemaker')),
  ).filter(host => !isActive(host, 'pacemaker') && nodes.includes(host));
  const unvoted = selectStates(
    now,
    first.hosts.filter(({ votes }) => votes?.device),
  ).filter(({ votes }) => votes?.device === 0);
  return [
    ...now.silentHosts.map(describeSilence),
    missing.length > 0 &&
      `${now.status === undefined ? 'no node watches' : 'down now'}: ${missing.join(', ')}`,
    stopped.length > 0 &&
      `the cluster is stopped on ${listNames(stopped)}; "crm cluster start ${stopped.map(({ name }) => name).join(' ')}" starts it`,
    unvoted.length > 0 && `the quorum device does not vote for ${listNames(unvoted)}`,
    new Set(nodes.map(({ configuration }) => configuration)).size > 1 &&
      'corosync.conf differs between the hosts; see "crm corosync diff"',
  ].filter(line => line !== false);
}
