/**
 * A running transition: which actions of its graph have ended, and which may start next. Invariants:
 *
 * 1. A synapse fires when all its inputs have ended and none of them failed.
 * 2. After an abort, synapses with a lower priority do not fire. Running actions are completed, and the notifications
 *    after them are sent even if they fail: an agent may have prepared itself in the notification before them.
 * 3. A transition ends when no action is running and no synapse can fire.
 * 4. A graph can have inputs that are not in the graph, because the scheduler found them impossible (as Pacemaker's
 *    does). An activating action with such an input counts as failed from the start. A stop does not wait for it: the
 *    service must be stopped even if another one cannot be.
 * 5. An instance that is restarted because of an ordering is promoted only by the next transition, but this graph
 *    already has its monitor for the Promoted role. That monitor counts as failed from the start, too.
 * 6. A stop does not wait for a probe or a connection that waits for it, although the graph can order it so (`loops.ts`).
 * 7. After a change of a resource's agent, the graph deletes its history and starts it. That start counts as failed from the
 *    start, too: the service of the new agent may be active somewhere, and only the next transition has its probes.
 */

import { assert } from '../base/assert.ts';
import { memoize } from '../base/memoize.ts';
import { SparseArray } from '../base/sparse-array.ts';
import { OCF } from '../model/operation-status.ts';
import { countsForBatch, getActionAttribute, isProbe } from './actions.ts';
import type { GraphAction, Synapse, TransitionGraph } from './graph.ts';
import { type IndexedSynapse, indexGraph, MIXED_LANE } from './graph-index.ts';
import { breakLoops } from './loops.ts';
import {
  createProgress,
  getPhase,
  isEnded,
  isRegular,
  type Phase,
  type Progress,
  type ProgressDraft,
  setAbortPriority,
  setPhase,
} from './progress.ts';

/** The step after the end of the transition: nothing, waiting for an event, or another run of the scheduler. */
type Completion = 'done' | 'wait' | 'restart';

export interface ActiveTransition extends Progress {
  readonly graph: TransitionGraph;
  readonly completion: Completion;
  /** Reason of the first abort. */
  readonly reason?: string;
}

export const INFINITE_PRIORITY = 1_000_000;

/** Operations that activate or monitor a resource, and the pseudo events that complete them. */
export const ACTIVATING_OPERATIONS: ReadonlySet<string> = new Set([
  'start',
  'running',
  'promote',
  'promoted',
  'monitor',
  'migrate_to',
  'migrate_from',
]);

/** `prioritize` sorts the synapses: if the limits do not allow all that are due, the first ones fire. `running`: see `continuation.ts`. */
export function beginTransition(
  graph: TransitionGraph,
  prioritize = (synapses: readonly Synapse[]) => synapses,
  running: readonly number[] = [],
): ActiveTransition {
  const actions = graph.synapses.flatMap(synapse => synapse.actions);
  const draft = createProgress(indexGraph(actions, prioritize(breakLoops(graph.synapses))));
  const { positions } = draft.index;
  const deletions = new Set(actions.filter(({ operation }) => operation === 'delete').map(({ id }) => id));
  for (const { inputs, actions } of graph.synapses) {
    if (inputs.every(({ id }) => positions.has(id) && !deletions.has(id))) continue;
    for (const { id, operation } of actions) {
      if (ACTIVATING_OPERATIONS.has(operation)) setPhase(draft, positions.get(id) ?? 0, 'failed');
    }
  }
  for (const { id } of findPrematureMonitors(actions)) setPhase(draft, positions.get(id) ?? 0, 'failed');
  for (const id of running) setPhase(draft, positions.get(id) ?? 0, 'running');
  return { ...draft, graph, completion: 'done' };
}

/** A stopped service is more urgent than the recurring monitor of an active one. */
export function putMonitorsLast(synapses: readonly Synapse[]): readonly Synapse[] {
  const startsMonitor = ({ actions }: Synapse) =>
    actions.some(action => action.operation === 'monitor' && !isProbe(action));
  return [...synapses.filter(synapse => !startsMonitor(synapse)), ...synapses.filter(startsMonitor)];
}

/** Monitors for the Promoted role of instances that the graph starts but does not promote. */
function findPrematureMonitors(actions: readonly GraphAction[]): readonly GraphAction[] {
  const started = findTargets(actions, 'start');
  const promoted = findTargets(actions, 'promote');
  return actions.filter(action => {
    const isForPromoted = getActionAttribute(action, 'CRM_meta_op_target_rc') === String(OCF.runningPromoted);
    const target = getTarget(action);
    return action.operation === 'monitor' && isForPromoted && started.has(target) && !promoted.has(target);
  });
}

/** The resources that an operation is run for, each with its node. */
function findTargets(actions: readonly GraphAction[], operation: string): ReadonlySet<string> {
  return new Set(actions.filter(action => action.operation === operation).map(getTarget));
}

const getTarget = ({ resource, node }: GraphAction): string => `${resource?.id} ${node?.name}`;

export interface Limits {
  /** Maximum number of actions that run at the same time, without fencing; unlimited if 0 or less. */
  readonly batch: number;
  /** Whether the action may start now. In `progress`, the actions that were selected before it are running. */
  readonly hasRoom: (action: GraphAction, progress: Progress) => boolean;
  /** Whether no action of this one's lane has room, until a running action ends. */
  readonly isLaneFull?: Limits['hasRoom'];
}

export interface Selection {
  readonly activeTransition: ActiveTransition;
  /** Actions to start now. They count as running. Pseudo events are confirmed at once and not included. */
  readonly actions: readonly GraphAction[];
  /** `terminated`: synapses remain that can never fire, although nothing failed or was aborted: the graph is invalid. */
  readonly verdict: 'active' | 'complete' | 'incomplete' | 'terminated';
}

/** Fires all synapses that can fire, and returns their actions. */
export function selectActions(activeTransition: ActiveTransition, limits: Limits): Selection {
  const draft = { ...activeTransition };
  const selected: GraphAction[] = [];
  for (let hasFiredEvent = true; hasFiredEvent;) {
    const fired = fireReadySynapses(draft, limits);
    for (const action of fired) if (action.kind !== 'pseudo_event') selected.push(action);
    hasFiredEvent = fired.some(({ kind }) => kind === 'pseudo_event');
  }
  for (const { id } of selected)
    assert(getActionPhase(activeTransition, id) === 'waiting', 'an action starts once');
  const next = draft.phases === activeTransition.phases ? activeTransition : draft;
  return { activeTransition: next, actions: selected, verdict: getVerdict(next) };
}

/** One pass in the order of the places. Returns the fired actions. A pseudo event can make an earlier place ready. */
function fireReadySynapses(draft: ProgressDraft, limits: Limits): readonly GraphAction[] {
  const { synapses, successors } = draft.index;
  const fired: GraphAction[] = [];
  let agenda = SparseArray.ofLength<true>(synapses.length);
  const addNextOfLane = (lane: number, start: number): void => {
    const place = draft.ready[lane]?.findNext(start);
    if (place !== undefined) agenda = agenda.with(place, true);
  };
  for (const lane of draft.ready.keys()) addNextOfLane(lane, 0);
  for (let place = agenda.findNext(0); place !== undefined; place = agenda.findNext(place + 1)) {
    const entry = synapses[place] as IndexedSynapse;
    const obstacle = findObstacle(draft, entry, limits);
    if (obstacle !== 'full-lane') addNextOfLane(entry.lane, place + 1);
    if (obstacle !== undefined) continue;
    fireSynapse(draft, entry);
    fired.push(...entry.synapse.actions);
    for (const position of entry.actions.filter(position => isEnded(getPhase(draft, position))))
      for (const { lane } of successors[position] ?? []) addNextOfLane(lane, place + 1);
  }
  return fired;
}

function findObstacle(
  progress: Progress,
  { synapse: { actions }, lane }: IndexedSynapse,
  { batch, hasRoom, isLaneFull }: Limits,
): 'full-lane' | 'other' | undefined {
  const isBatchFull = batch > 0 && progress.batchSize >= batch && actions.some(countsForBatch);
  if (!isBatchFull && actions.every(action => action.kind === 'pseudo_event' || hasRoom(action, progress)))
    return undefined;
  if (lane === MIXED_LANE) return 'other';
  return isBatchFull || isLaneFull?.(actions[0] as GraphAction, progress) ? 'full-lane' : 'other';
}

function fireSynapse(draft: ProgressDraft, entry: IndexedSynapse): void {
  // An event that fires only for the notifications counts as failed, so that no other action follows it.
  const eventPhase = isRegular(draft, entry) ? 'confirmed' : 'failed';
  for (const position of entry.actions)
    setPhase(
      draft,
      position,
      draft.index.actions[position]?.kind === 'pseudo_event' ? eventPhase : 'running',
    );
}

function getVerdict(progress: Progress): Selection['verdict'] {
  const { index, ready, runningCount, abortPriority } = progress;
  if (runningCount > 0 || ready.some(list => list.findNext(0) !== undefined)) return 'active';
  const phases = index.synapses.flatMap(({ actions }) =>
    actions.map(position => getPhase(progress, position)),
  );
  if (!phases.includes('waiting')) return 'complete';
  return abortPriority > 0 || phases.includes('failed') ? 'incomplete' : 'terminated';
}

/** Records the end of an action. A second result of the same action has no effect. */
export function recordResult(
  activeTransition: ActiveTransition,
  id: number,
  { failed }: { readonly failed: boolean },
): ActiveTransition {
  const position = activeTransition.index.positions.get(id);
  if (position === undefined || isEnded(getPhase(activeTransition, position))) return activeTransition;
  const draft = { ...activeTransition };
  setPhase(draft, position, failed ? 'failed' : 'confirmed');
  return draft;
}

/** Running actions that have not started are waiting again. */
export function returnActions(activeTransition: ActiveTransition, ids: readonly number[]): ActiveTransition {
  const draft = { ...activeTransition };
  for (const id of ids) {
    const position = activeTransition.index.positions.get(id);
    if (position !== undefined && getPhase(draft, position) === 'running')
      setPhase(draft, position, 'waiting');
  }
  return draft;
}

const STRENGTH: Readonly<Record<Completion, number>> = { done: 0, wait: 1, restart: 2 };

export interface Abort {
  /** Synapses with a lower priority do not fire any more. */
  readonly priority: number;
  readonly completion: Completion;
  readonly reason: string;
}

/** Aborts a transition. Of several aborts, the highest priority and the strongest completion are in effect. */
export function abortActions(
  activeTransition: ActiveTransition,
  { priority, completion, reason }: Abort,
): ActiveTransition {
  const { abortPriority, completion: current, reason: firstReason = reason } = activeTransition;
  const isStronger = STRENGTH[completion] > STRENGTH[current];
  if (priority <= abortPriority && !isStronger) return activeTransition;
  const draft = { ...activeTransition, completion: isStronger ? completion : current, reason: firstReason };
  if (priority > abortPriority) setAbortPriority(draft, priority);
  return draft;
}

export function findAction({ index }: ActiveTransition, id: number): GraphAction | undefined {
  const position = index.positions.get(id);
  return position === undefined ? undefined : index.actions[position];
}

export const findSynapse = ({ graph }: ActiveTransition, id: number): Synapse | undefined =>
  graph.synapses.find(({ actions }) => actions.some(action => action.id === id));

export type ActionPhase = 'unknown' | Phase;

export function getActionPhase(progress: Progress, id: number): ActionPhase {
  const position = progress.index.positions.get(id);
  return position === undefined ? 'unknown' : getPhase(progress, position);
}

const listRunning = memoize((running: Progress['running']) => running.listValues());

export const getRunningActions = ({ running }: Progress): readonly GraphAction[] => listRunning(running);
