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
import { OCF } from '../model/operation-status.ts';
import type { GraphAction, Synapse, TransitionGraph } from './graph.ts';
import { assignLanes, NO_LANE } from './lanes.ts';
import { breakLoops } from './loops.ts';

/** The step after the end of the transition: nothing, waiting for an event, or another run of the scheduler. */
type Completion = 'done' | 'wait' | 'restart';

export interface ActiveTransition {
  readonly graph: TransitionGraph;
  readonly index: GraphIndex;
  /** The phase of each action in `index.actions`, by position. */
  readonly phases: Uint8Array;
  /** 0 if the transition was not aborted. */
  readonly abortPriority: number;
  readonly completion: Completion;
  /** Reason of the first abort. */
  readonly reason?: string;
}

/** The graph with its references resolved to positions in `actions`. */
interface GraphIndex {
  readonly positions: ReadonlyMap<number, number>;
  readonly actions: readonly GraphAction[];
  readonly synapses: readonly {
    readonly synapse: Synapse;
    readonly actions: readonly number[];
    readonly inputs: readonly number[];
  }[];
  /** By the place in `synapses`: the position of the first action, and the lane (`lanes.ts`). */
  readonly heads: Uint32Array;
  readonly lanes: Uint32Array;
}

const PHASE = { waiting: 0, running: 1, confirmed: 2, failed: 3 } as const;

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
  const positions = new Map(actions.map((action, position) => [action.id, position]));
  const synapses = prioritize(breakLoops(graph.synapses)).map(synapse => ({
    synapse,
    actions: synapse.actions.map(({ id }) => positions.get(id) ?? 0),
    inputs: synapse.inputs.flatMap(({ id }) => positions.get(id) ?? []),
  }));
  const phases = new Uint8Array(actions.length);
  const deletions = new Set(actions.filter(({ operation }) => operation === 'delete').map(({ id }) => id));
  for (const { inputs, actions } of graph.synapses) {
    if (inputs.every(({ id }) => positions.has(id) && !deletions.has(id))) continue;
    for (const { id, operation } of actions) {
      if (ACTIVATING_OPERATIONS.has(operation)) phases[positions.get(id) ?? 0] = PHASE.failed;
    }
  }
  for (const { id } of findPrematureMonitors(actions)) phases[positions.get(id) ?? 0] = PHASE.failed;
  for (const id of running) phases[positions.get(id) ?? 0] = PHASE.running;
  const heads = Uint32Array.from(synapses, ({ actions }) => actions[0] ?? 0);
  const lanes = assignLanes(synapses.map(({ synapse }) => synapse));
  return {
    graph,
    index: { positions, actions, synapses, heads, lanes },
    phases,
    abortPriority: 0,
    completion: 'done',
  };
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
  /** Whether the action may start now, in addition to the running actions and those selected before it. */
  readonly hasRoom: (action: GraphAction, running: readonly GraphAction[]) => boolean;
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
  const phases = activeTransition.phases.slice();
  const running = [...getRunningActions(activeTransition)];
  const selected: GraphAction[] = [];
  let pass = fireSynapses(activeTransition, phases, running, selected, limits);
  const isUnchanged = !pass.hasConfirmedPseudo && selected.length === 0;
  while (pass.hasConfirmedPseudo) pass = fireSynapses(activeTransition, phases, running, selected, limits);
  for (const { id } of selected)
    assert(getActionPhase(activeTransition, id) === 'waiting', 'an action starts once');
  const next = isUnchanged ? activeTransition : { ...activeTransition, phases };
  const isBusy = running.length > 0 || pass.isHeldByLimit;
  return { activeTransition: next, actions: selected, verdict: getVerdict(next, isBusy) };
}

interface Pass {
  /** A pseudo event was confirmed, so that further synapses may be able to fire. */
  readonly hasConfirmedPseudo: boolean;
  /** A synapse waits only for a limit. */
  readonly isHeldByLimit: boolean;
}

function fireSynapses(
  { index, abortPriority }: ActiveTransition,
  phases: Uint8Array,
  running: GraphAction[],
  selected: GraphAction[],
  { batch, hasRoom, isLaneFull }: Limits,
): Pass {
  let hasConfirmedPseudo = false;
  let isHeldByLimit = false;
  let batchSize = batch > 0 ? running.filter(countsForBatch).length : 0;
  const fullLanes = new Uint8Array(index.lanes.length + 1);
  for (let place = 0; place < index.lanes.length; place += 1) {
    const lane = index.lanes[place] as number;
    if (fullLanes[lane] || phases[index.heads[place] as number] !== PHASE.waiting) continue;
    const entry = index.synapses[place] as GraphIndex['synapses'][number];
    const { synapse, actions, inputs } = entry;
    const isRegular = synapse.priority >= abortPriority && isDue(index, phases, actions, inputs);
    if (!isRegular && !leadsToNotification(entry, phases, abortPriority)) continue;
    // An event that fires only for the notifications counts as failed, so that no other action follows it.
    const eventPhase = isRegular ? PHASE.confirmed : PHASE.failed;
    const isLimited = batch > 0 && batchSize >= batch && synapse.actions.some(countsForBatch);
    if (
      isLimited ||
      !synapse.actions.every(action => action.kind === 'pseudo_event' || hasRoom(action, running))
    ) {
      isHeldByLimit = true;
      if (lane !== NO_LANE && (isLimited || isLaneFull?.(synapse.actions[0] as GraphAction, running)))
        fullLanes[lane] = 1;
      continue;
    }
    for (const position of actions) {
      const action = index.actions[position] as GraphAction;
      if (action.kind === 'pseudo_event') {
        phases[position] = eventPhase;
        hasConfirmedPseudo = true;
        continue;
      }
      phases[position] = PHASE.running;
      running.push(action);
      selected.push(action);
      batchSize += Number(countsForBatch(action));
    }
  }
  return { hasConfirmedPseudo, isHeldByLimit };
}

/** The pseudo events at the end of the actions of a group or clone. */
const CLOSING_EVENTS: ReadonlySet<string> = new Set(['running', 'stopped', 'promoted', 'demoted']);

/** After an abort: whether a waiting synapse is a notification after actions that have ended in any way, or an event between the two. */
function leadsToNotification(
  { synapse, actions, inputs }: GraphIndex['synapses'][number],
  phases: Uint8Array,
  abortPriority: number,
): boolean {
  const [action] = synapse.actions;
  if (abortPriority === 0 || action === undefined) return false;
  const isOnTheWay =
    action.operation === 'notify'
      ? getActionAttribute(action, 'CRM_meta_notify_type') === 'post'
      : CLOSING_EVENTS.has(action.operation);
  return (
    isOnTheWay &&
    actions.every(position => phases[position] === PHASE.waiting) &&
    inputs.every(position => isEnded(phases[position]))
  );
}

/** Fencing never waits for the end of other actions: the services of the lost node are away until then. */
const countsForBatch = ({ kind, operation }: GraphAction): boolean =>
  kind !== 'pseudo_event' && operation !== 'stonith';

/** Called for each synapse of a large graph, so it creates no function. */
function isDue(
  index: GraphIndex,
  phases: Uint8Array,
  actions: readonly number[],
  inputs: readonly number[],
): boolean {
  for (let i = 0; i < actions.length; i += 1)
    if (phases[actions[i] as number] !== PHASE.waiting) return false;
  for (let i = 0; i < inputs.length; i += 1)
    if (!isSatisfied(index, phases, inputs[i] as number)) return false;
  return true;
}

const isSatisfied = ({ actions }: GraphIndex, phases: Uint8Array, position: number): boolean =>
  phases[position] === PHASE.confirmed ||
  (phases[position] === PHASE.failed && canFail(actions[position] as GraphAction));

export const canFail = ({ attributes }: GraphAction): boolean =>
  attributes.some(([name, value]) => name === 'CRM_meta_can_fail' && value === 'true');

function getVerdict(
  { index, phases, abortPriority }: ActiveTransition,
  isBusy: boolean,
): Selection['verdict'] {
  if (isBusy) return 'active';
  const isComplete = !index.synapses.some(({ actions }) =>
    actions.some(position => phases[position] === PHASE.waiting),
  );
  if (isComplete) return 'complete';
  return abortPriority > 0 || phases.includes(PHASE.failed) ? 'incomplete' : 'terminated';
}

/** Records the end of an action. A second result of the same action has no effect. */
export function recordResult(
  activeTransition: ActiveTransition,
  id: number,
  { failed }: { readonly failed: boolean },
): ActiveTransition {
  const position = activeTransition.index.positions.get(id);
  if (position === undefined || isEnded(activeTransition.phases[position])) return activeTransition;
  const phases = activeTransition.phases.slice();
  phases[position] = failed ? PHASE.failed : PHASE.confirmed;
  return { ...activeTransition, phases };
}

/** Running actions that have not started are waiting again. */
export function returnActions(activeTransition: ActiveTransition, ids: readonly number[]): ActiveTransition {
  const phases = activeTransition.phases.slice();
  for (const id of ids) {
    const position = activeTransition.index.positions.get(id);
    if (position !== undefined && phases[position] === PHASE.running) phases[position] = PHASE.waiting;
  }
  return { ...activeTransition, phases };
}

const isEnded = (phase: number | undefined): boolean => phase === PHASE.confirmed || phase === PHASE.failed;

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
  return {
    ...activeTransition,
    abortPriority: Math.max(priority, abortPriority),
    completion: isStronger ? completion : current,
    reason: firstReason,
  };
}

export function findAction({ index }: ActiveTransition, id: number): GraphAction | undefined {
  const position = index.positions.get(id);
  return position === undefined ? undefined : index.actions[position];
}

export const findSynapse = ({ graph }: ActiveTransition, id: number): Synapse | undefined =>
  graph.synapses.find(({ actions }) => actions.some(action => action.id === id));

export type ActionPhase = 'unknown' | keyof typeof PHASE;

const PHASE_NAMES: readonly (keyof typeof PHASE)[] = ['waiting', 'running', 'confirmed', 'failed'];

export function getActionPhase({ index, phases }: ActiveTransition, id: number): ActionPhase {
  const position = index.positions.get(id);
  return position === undefined ? 'unknown' : (PHASE_NAMES[phases[position] ?? 0] ?? 'unknown');
}

export const getRunningActions = memoize(({ index, phases }: ActiveTransition): readonly GraphAction[] => {
  const running: GraphAction[] = [];
  for (let i = phases.indexOf(PHASE.running); i >= 0; i = phases.indexOf(PHASE.running, i + 1))
    running.push(index.actions[i] as GraphAction);
  return running;
});

/** An attribute of the action, such as `CRM_meta_timeout`. */
export const getActionAttribute = ({ attributes }: GraphAction, name: string): string | undefined =>
  attributes.find(([key]) => key === name)?.[1];

export const isProbe = (action: GraphAction): boolean =>
  action.operation === 'monitor' && Number(getActionAttribute(action, 'CRM_meta_interval') ?? 0) === 0;

/** The fencing action of a graph action `stonith`. */
export function getFencingAction(action: GraphAction): 'on' | 'off' | 'reboot' {
  const value =
    getActionAttribute(action, 'CRM_meta_stonith_action') ?? getActionAttribute(action, 'stonith_action');
  return value === 'on' || value === 'off' ? value : 'reboot';
}
