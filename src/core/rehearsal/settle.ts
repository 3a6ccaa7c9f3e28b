/** Continues a simulation until the cluster has nothing more to do. */

import { expectDefined } from '../base/assert.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { type Effect, listEffects } from './effects.ts';
import { executePossible } from './paper-transition.ts';

export interface SettledCluster {
  /** The transitions that do something, and at least the first one. */
  readonly transitions: readonly [Schedule, ...Schedule[]];
  /** The effects of all transitions. A blocked change is part of each, and is listed once. */
  readonly effects: readonly Effect[];
  /** The status after the last transition. */
  readonly status: ClusterStatus;
  /** The schedule for that status. It has only changes that cannot be made, unless the simulation has ended early. */
  readonly scheduleEnd: () => Schedule;
}

interface SettleOptions {
  /** The first transitions, if the caller has them already. */
  readonly begun?: SettledCluster['transitions'];
  /** Ends the simulation after a transition, and saves the run of the scheduler that would find nothing more. */
  readonly isSufficient?: (status: ClusterStatus) => boolean;
}

const MAX_TRANSITIONS = 8;

/**
 * Executes transitions on paper until the next one has nothing new. A restarted primary, for example, is promoted by a second
 * transition, which restarts the services that depend on it.
 */
export function settle(
  start: ScheduleInput,
  { begun = [schedule(start)], isSufficient }: SettleOptions = {},
): SettledCluster {
  const transitions: [Schedule, ...Schedule[]] = [...begun];
  const knownWork = new Set(begun.flatMap(listWork));
  const finish = (status: ClusterStatus, scheduleEnd: () => Schedule): SettledCluster => ({
    transitions,
    effects: collectEffects(transitions),
    status,
    scheduleEnd,
  });
  for (;;) {
    const last = expectDefined(transitions.at(-1), 'a transition');
    if (last.graph.synapses.length === 0) return finish(last.status, () => last);
    const input = { ...start, cib: executePossible(last), previousHistories: last.status.nodeHistories };
    const status = isSufficient && readClusterStatus(input);
    if (status !== undefined && isSufficient?.(status)) return finish(status, () => schedule(input));
    const next = schedule(input);
    const work = listWork(next);
    const isLast = last.graph.isFinal === true || transitions.length === MAX_TRANSITIONS;
    if (isLast || work.every(text => knownWork.has(text))) return finish(next.status, () => next);
    for (const text of work) knownWork.add(text);
    transitions.push(next);
  }
}

/** Probes and cleared failures have no effect of their own, but can lead to one. */
const listWork = (transition: Schedule): readonly string[] => [
  ...listEffects(transition).map(({ text }) => text),
  ...transition.graph.synapses.flatMap(({ actions }) =>
    actions.flatMap(({ kind, operationKey, node }) =>
      kind === 'pseudo_event' ? [] : `${operationKey} ${node?.name}`,
    ),
  ),
];

export function collectEffects(transitions: readonly Schedule[]): readonly Effect[] {
  const effects = transitions.flatMap(listEffects);
  return [...new Map(effects.map(effect => [effect.text, effect])).values()];
}
