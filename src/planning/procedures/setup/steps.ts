/**
 * The decision of a command of the set-up is a chain `first(…) ?? second(…)`, in which each part returns nothing if the facts show its
 * goal. So all earlier parts are conditions of a later one.
 */

import { findValue, parseDocument } from '../../../core/corosync/document.ts';
import { act, type Decision, type Past, stop, waitAtMost } from '../decision.ts';
import type { Action, HostAction } from './actions.ts';
import {
  describeSilence,
  type Facts,
  type HostState,
  isActive,
  listIds,
  listNames,
  listServices,
  selectStates,
} from './facts.ts';
import { describeOperation } from './operations.ts';

/** `causes`: why nodes are not online, once they are overdue. */
export type Findings = Facts & {
  readonly causes: readonly { readonly text: string; readonly hopelessHost?: string | undefined }[];
};

export type Situation = Findings & Past<Action>;

export type Next = Decision<Action> | undefined;

const EFFECT_SECONDS = 20;

export const REPEAT = 'correct the problem, and repeat the command';

/** The kind, the words and the flags of an action identify it. Its hosts and its files follow from the facts, and so can change. */
export function hasTried({ attempts }: Past<Action>, pattern: Partial<Action>): boolean {
  const fields = Object.entries(pattern).filter(
    ([, value]) => typeof value === 'string' || typeof value === 'boolean',
  );
  return attempts.some(({ action }) => fields.every(([key, value]) => Reflect.get(action, key) === value));
}

/** Performs an action only once, because its effect is not among the facts. */
export const performOnce = (past: Past<Action>, action: Action): Next =>
  hasTried(past, action) ? undefined : act(action);

/** `action.hosts` lists the hosts that still lack the effect. The action is not repeated: a colleague may have reversed it. */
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

const hasNoVotes = ({ configuration }: HostState): boolean =>
  configuration !== '' && findValue(parseDocument(configuration).document, 'quorum.provider') === undefined;

/** A missing answer must not count as a stopped node, or as a cluster without services. */
export function awaitAnswers(now: Situation, outsider: string | undefined): Next {
  const hosts = now.hosts.filter(({ name }) => name !== outsider);
  const isComplete =
    now.silentHosts.length === 0 &&
    (now.status !== undefined || !hosts.some(host => isActive(host, 'pacemaker'))) &&
    now.hosts.every(host => host.votes !== undefined || !isActive(host, 'corosync') || hasNoVotes(host));
  return isComplete ? undefined : waitAtMost(now, 'the state of the cluster', EFFECT_SECONDS * 1000);
}

export const listFailures = ({ attempts }: Past<Action>): readonly string[] =>
  attempts.flatMap(({ result }) => ('lines' in result ? result.lines : []));

/** The services, nodes and votes that were lost since the start of the command, and the differences between the hosts. */
export function describeRest(first: Facts, now: Facts): readonly string[] {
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

export function hasFailedStart({ attempts }: Past<Action>): boolean {
  const kind = attempts.at(-1)?.action.kind;
  return kind === 'start-cluster' || kind === 'install-node';
}
