/**
 * The DC runs the scheduler and then the transition that it has computed, again and again. Invariants:
 *
 * 1. The scheduler runs, and actions start, only while the CIB is agreed and has the present node states, cluster properties
 *    and quorum, no join is awaited (`joins.ts` limits that wait), and the ring is not changing. Only a joined node gets orders.
 * 2. A computed transition is dropped if a new one has been requested in the meantime.
 * 3. A transition ends when all its actions have ended or, after an abort, when the running ones have. The next one starts
 *    then, or when only long actions are running: it carries these on (`long-actions.ts`, `carried-actions.ts`).
 * 4. A transition with actions is followed by another scheduler run, until there is nothing left to do. The exceptions are a
 *    final graph (`isFinal`), and too many such runs in a row (`requestFollowUp`).
 */

import { assert } from '../../../base/assert.ts';
import { withEntry } from '../../../base/map-edits.ts';
import { addDuration, earliest, type Instant, instant, milliseconds, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { addFencedInstances } from '../../../cib/fenced-instances.ts';
import { STALLED_ACTIONS } from '../../../cib/node-state.ts';
import {
  type ActiveTransition,
  beginTransition,
  getActionPhase,
  putMonitorsLast,
  selectActions,
} from '../../../transition/active-transition.ts';
import { listActions, listOpenSynapses } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { element, withAttribute, type XmlElement } from '../../../xml/element.ts';
import type { ComputedTransition } from '../../contract.ts';
import { hostNow, toDeadline } from '../../host-clock.ts';
import { assertCurrentCib } from '../assertions.ts';
import { isDelayedAction } from '../long-delay.ts';
import { readNodeField } from '../node/history.ts';
import type { ControllerState } from '../state.ts';
import {
  areSameInputs,
  getDcState,
  getTransition,
  isWriting,
  log,
  send,
  type Turn,
  updateDcState,
  writeCib,
} from '../turn.ts';
import { skipAnnouncements } from './announcements.ts';
import { type Continuation, carryActions, getConfiguration } from './carried-actions.ts';
import { markMovesByChecks } from './check-moves.ts';
import { writeClusterProperties, writeRootAttributes } from './cluster-properties.ts';
import { type DcState, NO_TRANSITION } from './dc-state.ts';
import { dropEndedShields, endAbandonedDeletions, endUnsafeShields } from './deletions.ts';
import { dispatchActions } from './dispatch.ts';
import { dropAnnouncedInstances, keepPlannedInstances } from './fenced-instances.ts';
import { enforceFencingTimeouts } from './fencing.ts';
import { listFencingRetries, retryDueFencings } from './fencing-retries.ts';
import { takeHealingStep } from './healing.ts';
import { adoptActionsOfAbsentNodes, continueJoins, enforceJoinLimits, joinDeadlines } from './joins.ts';
import { limitsFor } from './limits.ts';
import { markLoneGateStops } from './lone-gates.ts';
import { findEarlyRun, findLongAt, recordDispatch } from './long-actions.ts';
import { writeNodeEntries } from './node-entries.ts';
import { deleteOutdatedNodeStates, writeNodeStates } from './node-states.ts';
import { recallQueuedOrders } from './queues.ts';
import {
  completeRecoveries,
  enforceRecoveryLimits,
  leaveOutReturnedNodes,
  recoveryDeadlines,
} from './recoveries.ts';
import { applyPseudoActions } from './remote-states.ts';
import { completeRestarts } from './restarts.ts';
import { enforceActionTimeouts, findFirstDeadline } from './results.ts';
import { recordSchedulerCrash } from './scheduler-crash.ts';
import { writeServiceNotes } from './service-notes.ts';
import { requestFollowUp, requestTransition } from './transition-requests.ts';

/** While the CIB keeps changing, one scheduler run covers the changes of this time. */
const SCHEDULER_INTERVAL = milliseconds(100);
/** After a quiet time, so many further runs follow the first one without that interval: a recovery can need several. */
const PROMPT_RUNS = 2;

/** Each round starts at least one action, because some actions end at once and allow others to start. */
const MAX_ROUNDS = 100_000;

/** Ends each step on the DC: enforces its timeouts, starts all actions that are due, and runs the scheduler if needed. */
export function continueDcWork(turn: Turn): void {
  if (turn.state.dcState === undefined) return;

  enforceActionTimeouts(turn);
  enforceFencingTimeouts(turn);
  retryDueFencings(turn);
  enforceJoinLimits(turn);
  enforceRecoveryLimits(turn);

  // An action can change the node states. So the CIB is brought up to date again before each further action.
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const ready = prepareCib(turn);
    if (ready) sendShutdownOrders(turn);
    if (advanceTransition(turn, ready)) continue;

    recallQueuedOrders(turn, ready);
    if (ready) runScheduler(turn);
    return;
  }
}

/**
 * Brings node states and cluster properties up to date.
 * Returns whether the scheduler may run and actions may start (invariant 1).
 */
function prepareCib(turn: Turn): boolean {
  const isAnyNodeJoining = continueJoins(turn);
  const { cibAgreed, isRingChanging, cib } = turn.state;
  const { retryWriteAt } = getDcState(turn);

  // Without an agreement, the CIB of another node can replace this one. While Corosync's ring changes, the quorum may be outdated.
  if (!cibAgreed || isRingChanging || cib === undefined) return false;

  // The CIB does not show a pending write of the DC (`cluster-state`) yet, so the comparisons below would repeat it.
  if (isWriting(turn.state, 'cluster-state')) return false;

  // A refused write is repeated after a pause.
  if (retryWriteAt !== undefined) {
    if (retryWriteAt > turn.env.now) return false;
    updateDcState(turn, { retryWriteAt: undefined });
  }

  // A node that is recorded as stopped may have run services since. The check reads the old quorum and node states, so it comes first.
  if (deleteOutdatedNodeStates(turn, cib)) return false;
  writeRootAttributes(turn, cib);
  writeClusterProperties(turn, cib);

  // Node states are found by the ids and names of the entries.
  if (writeNodeEntries(turn, cib)) return false;
  writeNodeStates(turn);

  // The scheduler needs the writes above, and the history of each joining node.
  return !isWriting(turn.state, 'cluster-state') && !isAnyNodeJoining;
}

/** Requires that the CIB has `expected="down"` for these nodes: without it, a node that leaves would be fenced. */
function sendShutdownOrders(turn: Turn): void {
  for (const [node, status] of getDcState(turn).shutdownOrders) {
    if (status === 'sent') continue;
    updateDcState(turn, { shutdownOrders: withEntry(getDcState(turn).shutdownOrders, node, 'sent') });
    send(turn, node, { kind: 'do_shutdown' });
  }
}

/** Starts the actions that are due; returns whether there were any. They may have ended already. */
function advanceTransition(turn: Turn, ready: boolean): boolean {
  const { view, options } = turn.state;
  const { activeTransition, joins, loads, lastInputs } = getDcState(turn);
  if (activeTransition === undefined) return false;

  // The selection would have its last result again, and most steps change none of its inputs.
  const limitInputs = [ready, view, options, joins, loads];
  if (areSameInputs([activeTransition, ...limitInputs], lastInputs)) {
    checkForStall(turn, ready);
    return false;
  }

  const selection = selectActions(activeTransition, limitsFor(turn.state, activeTransition, ready));
  updateDcState(turn, {
    activeTransition: selection.activeTransition,
    lastInputs: [selection.activeTransition, ...limitInputs],
  });

  const hasChangedNodes = applyPseudoActions(turn, activeTransition, selection.activeTransition);
  dispatchActions(turn, selection.actions);
  if (selection.actions.length > 0) {
    recordDispatch(turn, selection.actions);
    // The DC keeps the clone instances of a fenced node until a notification has named them.
    dropAnnouncedInstances(turn, selection.actions);
    return true;
  }

  // `active`: some actions still run, or wait for a limit.
  if (selection.verdict === 'active') checkForStall(turn, ready);
  else finishTransition(turn, selection.verdict);

  // A pseudo action can fence a guest node. Then another round has to record that.
  return hasChangedNodes;
}

/** How long a transition may wait, without a running action, for a condition of `limits.ts`, such as the join of a node. */
const STALL_TIMEOUT = seconds(60);

/** Replaces a transition whose remaining actions cannot start. Otherwise it would keep the scheduler from running for ever. */
function checkForStall(turn: Turn, ready: boolean): void {
  const { stallDeadline } = getDcState(turn);
  if (getTransition(turn).runningCount > 0) {
    updateDcState(turn, { stallDeadline: undefined });
    return;
  }

  // A `pacemakerd` in a crash loop interrupts the agreement again and again, which must not renew the wait.
  if (!ready) return;

  if (stallDeadline === undefined) {
    updateDcState(turn, { stallDeadline: addDuration(turn.env.now, STALL_TIMEOUT) });
  } else if (stallDeadline <= turn.env.now) {
    requestTransition(turn, 'the transition has stalled');
    // The abort alone would leave the notifications waiting.
    finishTransition(turn, 'incomplete');
  }
}

/** Clears the transition, and decides when the scheduler runs next. A `terminated` transition has actions that can never run. */
function finishTransition(turn: Turn, verdict: 'complete' | 'incomplete' | 'terminated'): void {
  const activeTransition = getTransition(turn);
  assert(activeTransition.runningCount === 0, 'a transition ends after its running actions');

  // For each awaited action, an earlier graph has held actions back or was aborted. A graph that is being computed lacks the last
  // results, and no carried action would hold it back. So it is replaced, too.
  const { carried, computing } = getDcState(turn);
  const hasHeldActions = computing !== undefined || [...carried].some(([, { isAwaited }]) => isAwaited);
  updateDcState(turn, NO_TRANSITION);

  const { graph, reason, completion } = activeTransition;
  const level = verdict === 'terminated' ? 'err' : 'info';
  log(turn, level, `transition ${graph.id} is ${verdict}${reason === undefined ? '' : `: ${reason}`}`);
  publishTransition(turn, graph.id, verdict);

  // `restart`: a change or a failure has aborted the transition, and needs a new one.
  if (completion === 'restart') {
    requestTransition(turn, reason ?? 'the transition was aborted');
  } else if (hasHeldActions) {
    // The held actions were dropped, and only the scheduler can plan them again.
    requestTransition(turn, 'the long actions have ended');
  } else if (hasRunActions(activeTransition) && !graph.isFinal) {
    // Invariant 4. After a final graph, the scheduler would start what `multiple-active=stop_only` has stopped.
    requestFollowUp(turn);
  }
  scheduleRecheck(turn, activeTransition);

  // An aborted transition shows neither that the cluster is stalled nor that it works again.
  if (verdict === 'incomplete') return;

  // After any progress, the next transition can differ from this one. Without it, the cluster is stuck.
  const isStalled = verdict === 'terminated' && !hasRunActions(activeTransition);
  recordStalledActions(turn, isStalled ? activeTransition.index.actions : []);
}

const MAX_NAMED_ACTIONS = 5;

/**
 * Records for the health which actions cannot run.
 * Without a change in the cluster, each further transition would end likewise.
 */
function recordStalledActions(turn: Turn, actions: readonly GraphAction[]): void {
  const { id } = turn.env.node;
  const text = actions
    .filter(({ kind }) => kind !== 'pseudo_event')
    .slice(0, MAX_NAMED_ACTIONS)
    .map(({ operation, resource, node }) => `${operation} of ${resource?.id ?? node?.name}`)
    .join(', ');
  if (text === (readNodeField(turn.state.cib, id, STALLED_ACTIONS) ?? '')) return;

  const input = element('status', {}, [element('node_state', { id, [STALLED_ACTIONS]: text })]);
  writeCib(turn, { operation: 'modify', section: 'status', input }, { kind: 'other' });
}

/**
 * A graph can consist of pseudo events such as `load_stopped_NODE`, and of actions that wait for an impossible one.
 * A delayed monitor is no progress either: each graph has it again until its first run. Nor is a notification, which leaves no
 * record: without quorum, each graph announces the stops on the nodes that cannot be fenced.
 */
const hasRunActions = (transition: ActiveTransition): boolean =>
  transition.index.actions.some(
    action =>
      action.kind !== 'pseudo_event' &&
      action.operation !== 'notify' &&
      getActionPhase(transition, action.id) === 'confirmed' &&
      !isDelayedAction(action),
  );

function scheduleRecheck(turn: Turn, { graph }: ActiveTransition): void {
  const { recheckInterval } = turn.state.options;
  const regularRecheck = recheckInterval > 0 ? addDuration(turn.env.now, recheckInterval) : undefined;
  updateDcState(turn, {
    recheckAt: earliest(regularRecheck, toDeadline(turn.env, graph.recheckAt), turn.state.dcState?.recheckAt),
  });
}

/** Why the scheduler runs now: when no transition is running, or only its long actions are. */
function findRunReason(dcState: DcState, now: Instant): 'change' | 'follow-up' | undefined {
  const { transitionRequest, activeTransition, computing, recheckAt } = dcState;
  if (computing !== undefined || findEarliestRun(dcState) > now) return undefined;
  if (activeTransition !== undefined) return findEarlyRun(dcState, activeTransition, now);

  const isRecheckDue = recheckAt !== undefined && recheckAt <= now;
  return transitionRequest !== undefined || isRecheckDue ? 'change' : undefined;
}

/** Requests a graph from the scheduler if a run is due. `startTransition` gets the result. */
function runScheduler(turn: Turn): void {
  const reason = findRunReason(getDcState(turn), turn.env.now);
  if (reason === undefined) return;

  // A node that has not joined can still run actions. Without them, the new transition could start a service whose stop has not ended.
  adoptActionsOfAbsentNodes(turn);
  const dcState = getDcState(turn);
  const { nextEffect } = turn.state;

  assertCurrentCib(turn.state);
  assert(!isWriting(turn.state, 'cluster-state'), 'the scheduler gets the present node states');
  assert(dcState.computing === undefined, 'the scheduler computes one transition at a time');

  // After a quiet time, the interval starts in the past. That leaves room for the prompt runs.
  const { activeTransition, notBefore } = dcState;
  const intervalStart = instant(Math.max(notBefore, turn.env.now - PROMPT_RUNS * SCHEDULER_INTERVAL));

  // This run answers all requests so far. A later request shows that its graph is outdated (invariant 2).
  const inFlight = activeTransition === undefined ? [] : listActions(listOpenSynapses(activeTransition));
  const transition = dcState.lastTransition + 1;
  updateDcState(turn, {
    transitionRequest: undefined,
    recheckAt: undefined,
    awaitedFailCount: undefined,
    awaitedClearings: undefined,
    lastTransition: transition,
    // Runs that no change has requested are limited, so that an unstable configuration causes no endless series.
    followUps: dcState.followUps + (reason === 'follow-up' ? 1 : 0),
    computing: { effect: nextEffect, transition, inFlightIds: inFlight.map(({ id }) => id) },
    notBefore: addDuration(intervalStart, SCHEDULER_INTERVAL),
  });

  updateState(turn, { nextEffect: nextEffect + 1 });
  turn.effects.push({
    kind: 'compute-transition',
    effect: nextEffect,
    cib: createSchedulerInput(turn),
    now: hostNow(turn.env),
    transition,
  });
}

/** The CIB with the facts that only the DC has. These are not written. */
function createSchedulerInput(turn: Turn): XmlElement {
  const withoutEndedShields = dropEndedShields(turn);
  const withQuorumLoss = addQuorumLoss(turn.state, withoutEndedShields);
  const withFencedInstances = addFencedInstances(withQuorumLoss, getDcState(turn).fencedInstances);
  return leaveOutReturnedNodes(turn, withFencedInstances);
}

const findEarliestRun = ({ notBefore, awaitedFailCount, awaitedClearings }: DcState): Instant =>
  instant(Math.max(notBefore, awaitedFailCount?.until ?? notBefore, awaitedClearings?.until ?? notBefore));

/** `no-quorum-policy=fence` applies only to a partition that has had quorum, and not to a starting cluster. */
function addQuorumLoss({ view, hasHadQuorum }: ControllerState, cib: XmlElement): XmlElement {
  if (view.quorate || !hasHadQuorum) return cib;
  return withAttribute(cib, 'no-quorum-panic', '1');
}

/** Makes the scheduler's graph the active transition. `advanceTransition` then starts its actions. */
export function startTransition(
  turn: Turn,
  effect: number,
  { graph, healing, services, crash }: ComputedTransition,
): void {
  // The graph can be from a DC term that has ended.
  const { dcState } = turn.state;
  if (dcState?.computing === undefined || dcState.computing.effect !== effect) return;
  const { transition, inFlightIds = [] } = dcState.computing;
  updateDcState(turn, { computing: undefined });
  recordSchedulerCrash(turn, crash);

  // The cluster has changed since the scheduler got its input (invariant 2).
  if (dcState.transitionRequest !== undefined) return;

  // The graph was computed with resources that a deletion has left unmanaged, and that must be managed again.
  if (endUnsafeShields(turn, graph)) {
    requestTransition(turn, 'the cluster has other work during a deletion');
    return;
  }

  // The graph lacks a returned node that is no longer left out.
  completeRecoveries(turn, graph);
  if (getDcState(turn).transitionRequest !== undefined) return;

  // A previous transition has only long actions left, which the new one carries on (invariant 3).
  const numbered = { ...markActions(turn, skipAnnouncements(turn, graph)), id: transition };
  const previous = dcState.activeTransition;
  if (previous !== undefined) publishTransition(turn, previous.graph.id, 'incomplete');
  const { activeTransition, started } =
    previous === undefined ? beginAlone(numbered) : carryActions(turn, numbered, inFlightIds);
  log(turn, 'info', `transition ${transition} starts: ${started.length} actions`);

  // A time that has passed would run the scheduler again at once.
  const recheckAt = toDeadline(turn.env, graph.recheckAt);
  updateDcState(turn, {
    activeTransition,
    plannedConfiguration: getConfiguration(turn.state),
    recheckAt: recheckAt !== undefined && recheckAt > turn.env.now ? recheckAt : undefined,
  });
  publishTransition(turn, transition, 'active');

  // The requests of clients end, and the instances of fenced nodes are dropped, when no action is left for them. Held and carried
  // actions count, because they are still to come.
  const planned = [...listActions(graph.synapses), ...activeTransition.index.actions];
  completeRestarts(turn, planned);
  endAbandonedDeletions(turn, planned);
  keepPlannedInstances(turn, planned);

  // Two results come with the graph: the notes about the services, and the failures that `self-heal` clears now.
  if (services !== undefined) writeServiceNotes(turn, services);
  if (healing !== undefined) takeHealingStep(turn, healing);
}

/** Adds the facts about the whole transition that an agent or an executor needs. */
function markActions({ state: { cib, executorOptions } }: Turn, graph: TransitionGraph): TransitionGraph {
  const marked = markLoneGateStops(graph);
  return cib === undefined ? marked : markMovesByChecks(marked, cib, executorOptions.table);
}

function beginAlone(graph: TransitionGraph): Continuation {
  const activeTransition = beginTransition(graph, putMonitorsLast);
  return { activeTransition, started: activeTransition.index.actions };
}

function publishTransition(turn: Turn, transition: number, state: string): void {
  const body = element('transition', { id: transition, state });
  turn.effects.push({ kind: 'publish', topic: 'transition', body });
}

/** The times at which the DC has work without an event. */
export function dcDeadlines(state: ControllerState): readonly (Instant | undefined)[] {
  const { dcState, view } = state;
  if (dcState === undefined) return [];
  const { activeTransition, transitionRequest, computing } = dcState;

  // No scheduler run begins during another one, whose result causes the next step.
  // A run can be due after a request, or beside the long actions of a transition.
  const mayRun =
    computing === undefined && (activeTransition !== undefined || transitionRequest !== undefined);
  return [
    findFirstDeadline(dcState.actionDeadlines).at,
    ...[...dcState.fencingRequests.values()].map(({ deadline }) => deadline),
    ...listFencingRetries(state),
    dcState.stallDeadline,
    ...joinDeadlines(state),
    ...recoveryDeadlines(state),
    dcState.retryWriteAt,
    dcState.majorityAwaitedUntil,
    mayRun ? findEarliestRun(dcState) : undefined,
    findLongAt(dcState),
    computing === undefined ? dcState.recheckAt : undefined,
    ...view.graceEnds.values(),
  ];
}
