/**
 * A transition that begins while long actions are running carries these actions on. Invariants:
 *
 * 1. There is one transition. A carried action is a part of it, with its id, its deadline and its place in the limits,
 *    and so are the actions that would have followed it in its own transition.
 * 2. The new graph is held back by all actions that were open when the scheduler got its input, also by those that have
 *    ended since (`transition/held-actions.ts`).
 * 3. Held actions are dropped. The scheduler runs again after the action that they have waited for, and after each
 *    action of an aborted transition.
 *
 * A synapse is an entry of the graph: actions, and the inputs that they wait for.
 */

import { assert } from '../../../base/assert.ts';
import { lookUp } from '../../../base/table.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { parseTransitionKey } from '../../../operation-history/transition-key.ts';
import { getFencingAction } from '../../../transition/actions.ts';
import {
  type ActiveTransition,
  abortActions,
  beginTransition,
  findAction,
  getActionPhase,
  getRunningActions,
  putMonitorsLast,
} from '../../../transition/active-transition.ts';
import { appendSynapses, listActions, listOpenSynapses } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { findHeldActions, identifyAction } from '../../../transition/held-actions.ts';
import { element, type XmlElement } from '../../../xml/element.ts';
import type { ControllerState } from '../state.ts';
import { getDcState, getTransition, log, type Turn, updateDcState } from '../turn.ts';
import type { CarriedAction, DcState } from './dc-state.ts';

export const getConfiguration = ({ cib }: ControllerState): XmlElement =>
  (cib && sectionOf(cib, 'configuration')) ?? element('configuration');

export const isOpen = (transition: ActiveTransition, id: number): boolean =>
  ['waiting', 'running'].includes(getActionPhase(transition, id));

/** The action of the transition that a key names. The key of a carried or adopted action is from an earlier transition. */
export function findOrderedAction(dcState: DcState | undefined, keyText: string): GraphAction | undefined {
  const transition = dcState?.activeTransition;
  if (dcState === undefined || transition === undefined) return undefined;

  const adoptedId = dcState.adopted.get(keyText);
  if (adoptedId !== undefined) return findAction(transition, adoptedId);

  // Ids repeat from one transition to the next. A key that is older than the plan of an action names another action with that id.
  const key = parseTransitionKey(keyText);
  if (key?.run !== dcState.run) return undefined;
  const since = dcState.carried.get(key.action)?.since ?? transition.graph.id;
  return key.transition >= since ? findAction(transition, key.action) : undefined;
}

export function findRunningAction(dcState: DcState | undefined, keyText: string): GraphAction | undefined {
  const action = findOrderedAction(dcState, keyText);
  const transition = dcState?.activeTransition;
  return action && transition && getActionPhase(transition, action.id) === 'running' ? action : undefined;
}

/** The carried actions whose agents are running. */
export const listCarriedAgents = (
  dcState: DcState | undefined,
  transition: ActiveTransition,
): readonly GraphAction[] =>
  dcState === undefined || dcState.carried.size === 0
    ? []
    : getRunningActions(transition).filter(({ id, kind }) => kind === 'rsc_op' && dcState.carried.has(id));

export interface Continuation {
  readonly activeTransition: ActiveTransition;
  /** The actions of the new graph that are not held. */
  readonly started: readonly GraphAction[];
}

/** Joins the graph with the open actions of the transition. `inFlightIds` were open when the scheduler got its input. */
export function carryActions(
  turn: Turn,
  graph: TransitionGraph,
  inFlightIds: readonly number[],
): Continuation {
  const dcState = getDcState(turn);
  const previous = getTransition(turn);
  const configuration = getConfiguration(turn.state);
  const findOrigin = (id: number): CarriedAction =>
    // An action that is carried for the first time is from the previous transition. If that has only adopted the actions of an
    // earlier DC, no planned configuration may exist, and the present one stands in.
    dcState.carried.get(id) ?? {
      since: previous.graph.id,
      configuration: dcState.plannedConfiguration ?? configuration,
      isAwaited: false,
    };

  // The scheduler has planned without the results of these actions, so their successors are provisional (invariant 2).
  const inFlight = inFlightIds.flatMap(id => findAction(previous, id) ?? []);
  const earlierConfigurations = inFlightIds.map(id => findOrigin(id).configuration);
  const held = findHeldActions(graph.synapses, {
    inFlight,
    configuration,
    earlierConfigurations,
    cib: turn.state.cib,
  });

  // The scheduler has to run after an awaited action: one whose transition was aborted (`abortPriority`), or for which this
  // graph or an earlier one has held actions (invariant 3).
  const heldByCause = groupByCause(listActions(graph.synapses), held, inFlight);
  const isAwaited = (id: number) =>
    previous.abortPriority > 0 || findOrigin(id).isAwaited || heldByCause.has(id);
  const openSynapses = listOpenSynapses(previous);
  const carried = new Map(
    listActions(openSynapses).map(({ id }) => [id, { ...findOrigin(id), isAwaited: isAwaited(id) }]),
  );

  // One transition has the open actions and the new ones that are not held (invariant 1).
  const independent = graph.synapses.filter(({ actions }) => !actions.some(({ id }) => held.has(id)));
  const synapses = appendSynapses(openSynapses, independent);
  const runningIds = getRunningActions(previous).map(({ id }) => id);
  const transition = beginTransition({ ...graph, synapses }, putMonitorsLast, runningIds);
  assert(
    runningIds.every(id => carried.has(id) && findAction(transition, id) === findAction(previous, id)),
    'each running action is carried on with its id',
  );

  // `adopted` leads from the keys of an earlier DC to ids. The id of an action that has ended can now belong to a new one.
  const adopted = new Map([...dcState.adopted].filter(([, id]) => carried.has(id)));
  updateDcState(turn, { carried, adopted });
  for (const cause of inFlight) logWaiting(turn, cause, findOrigin(cause.id), heldByCause.get(cause.id));

  // The log counts these actions. A pseudo event only orders others, and runs nothing.
  const started = listActions(synapses.slice(openSynapses.length)).filter(
    ({ kind }) => kind !== 'pseudo_event',
  );
  const ended = inFlight.find(({ id }) => !carried.has(id) && isAwaited(id));
  if (ended === undefined) return { activeTransition: transition, started };

  // An awaited action has ended during the scheduler run, so another run is due. The priority 0 stops no action.
  const abort = { priority: 0, completion: 'restart', reason: `${ended.operationKey} has ended` } as const;
  return { activeTransition: abortActions(transition, abort), started };
}

/** The held actions by the id of their cause, without those that only repeat an action in flight. */
function groupByCause(
  actions: readonly GraphAction[],
  held: ReadonlyMap<number, GraphAction>,
  inFlight: readonly GraphAction[],
): ReadonlyMap<number | undefined, readonly GraphAction[]> {
  const repeated = new Set(inFlight.map(identifyAction));
  return Map.groupBy(
    actions.filter(
      action =>
        held.has(action.id) && action.kind !== 'pseudo_event' && !repeated.has(identifyAction(action)),
    ),
    ({ id }) => held.get(id)?.id,
  );
}

const MAX_LOGGED_NAMES = 5;
const NOUNS: Readonly<Record<string, string>> = {
  promote: 'promotion',
  demote: 'demotion',
  migrate_to: 'migration',
  migrate_from: 'migration',
  notify: 'notification',
};

/** Only the first time is a notice: every further scheduler run holds the same actions again. */
function logWaiting(
  turn: Turn,
  cause: GraphAction,
  origin: CarriedAction,
  actions: readonly GraphAction[] = [],
): void {
  const names = [...new Set(actions.map(describeSubject))].filter(name => name !== describeSubject(cause));
  if (names.length === 0) return;

  const more = names.length > MAX_LOGGED_NAMES ? ` and ${names.length - MAX_LOGGED_NAMES} more` : '';
  const awaited =
    cause.resource === undefined
      ? describeSubject(cause)
      : `the ${lookUp(NOUNS, cause.operation) ?? cause.operation} of ${cause.resource.id} on ${cause.node?.name}`;
  const text = `waiting for ${awaited}: ${names.slice(0, MAX_LOGGED_NAMES).join(', ')}${more}`;
  log(turn, origin.isAwaited ? 'info' : 'notice', text);
}

function describeSubject(action: GraphAction): string {
  const { resource, operation, node } = action;
  if (resource !== undefined) return resource.id;
  if (operation !== 'stonith') return `the shutdown of ${node?.name}`;
  return `the ${getFencingAction(action) === 'on' ? 'unfencing' : 'fencing'} of ${node?.name}`;
}
