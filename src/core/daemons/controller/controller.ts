/**
 * The controller elects the DC and joins it. On the DC it runs the transitions (`dc/`); on every node it carries out the
 * DC's orders and records their results (`node/`), also for remote nodes (`remote/`). docs/internals/controller.md describes the
 * protocol. Each file has the invariants of its part, and `assertions.ts` checks some of them. One invariant spans all parts:
 *
 * 1. The result of an operation is written to the CIB before the DC acts on it, and it is acknowledged to the executor
 *    when that write is durable. Only a result without a record, as of a notification, needs no write (`node/results.ts`).
 */

import { unreachable } from '../../base/assert.ts';
import { withoutEntry } from '../../base/map-edits.ts';
import { addDuration, earliest, type Instant, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { sectionOf } from '../../cib/sections.ts';
import * as election from '../../cluster/election.ts';
import { hasMajority } from '../../cluster/votes.ts';
import type { ControllerRequest } from '../../messages/client.ts';
import type { ControllerMessage, ResourceOrder } from '../../messages/controller.ts';
import type { JobStates } from '../../model/jobs.ts';
import type { NodeName } from '../../model/names.ts';
import type {
  Announcement,
  CibWriteResult,
  ClientEvent,
  ClockStepped,
  DaemonEnv,
  DeviceAnswer,
  EventOf,
  FenceOutcome,
  PeerEvent,
  Tick,
} from '../daemon-messages.ts';
import { ruleTime } from '../host-clock.ts';
import { assertState } from './assertions.ts';
import { formatState, handleClientRequest, handlePingReply } from './client-requests.ts';
import { continueCrashLoop, loadCrashLoop } from './crash-loop.ts';
import { findCibChanges } from './dc/cib-changes.ts';
import { handleReturnedOrders } from './dc/dispatch.ts';
import { dropSettledFencings } from './dc/fencing.ts';
import { setJobStates, writeJobStates } from './dc/job-states.ts';
import { handleJoinAnnounce, handleJoinConfirm, handleJoinRequest, resumeJoinLimits } from './dc/joins.ts';
import { handleLoadReport } from './dc/limits.ts';
import { handleRemoteStateChanges } from './dc/remote-states.ts';
import { failActionsOn, handleAcknowledgement, handleCibChanges } from './dc/results.ts';
import { noteDeletedCrashes } from './dc/service-notes.ts';
import { requestTransition } from './dc/transition-requests.ts';
import { continueDcWork, dcDeadlines, startTransition } from './dc/transitions.ts';
import {
  announceNode,
  handleJoinOffer,
  handleVote,
  recordPeerWithoutDc,
  renewCandidacy,
  resignIfDown,
  startElectionIfDue,
  stepElection,
} from './dc-election.ts';
import { handleExecutorReply } from './executor-replies.ts';
import { handleFencerEvent } from './fencer-events.ts';
import { continueJoin, handleJoinAnswer } from './join.ts';
import { handleMembership } from './membership.ts';
import { endBurstIfDue } from './node/burst.ts';
import { checkExecutor } from './node/executor-check.ts';
import { updateExecutorOptions } from './node/executor-options.ts';
import { executeHistoryRequests } from './node/history-requests.ts';
import { handleHistoryWrite, rewriteHistory, scheduleRewrite } from './node/history-writes.ts';
import { recordDownLinks } from './node/links.ts';
import { reportLoad } from './node/load.ts';
import { probeUnrecordedResources } from './node/local-probes.ts';
import { trackIncomingMigrations } from './node/migration-target.ts';
import { addQueuedOrders, continueOrderQueue, handleRecall } from './node/order-queue.ts';
import { checkWatchdog } from './node/own-fencing.ts';
import { handleExecutorConnection, reconcileHistory } from './node/reconciliation.ts';
import { loadSavedHistory, saveHistory } from './node/saved-history.ts';
import { loadServedHistories, onAllNodes, onNodeOfWrite } from './node/served-node.ts';
import {
  dropObsoleteParameters,
  informNewPeers,
  keepParameters,
  loadParameters,
} from './node/service-parameters.ts';
import {
  continueShutdown,
  handleShutdownRequest,
  shutdownDeadlines,
  startShutdown,
} from './node/shutdown.ts';
import { handleStorageChange } from './node/storage.ts';
import { recordDeviceVote, recordQuorumRules } from './node/votes.ts';
import { handleRecordOutcome, rejectOverdueOrders, startWaitingOrders } from './node/waiting-orders.ts';
import { hasYieldingAttempt, interruptYieldingStarts } from './node/yielding-starts.ts';
import { readOptions } from './options.ts';
import { routeExecutorReply } from './remote/connections.ts';
import { continueRemoteNodes } from './remote/holder.ts';
import { routeHistoryRequest, routeOrder } from './remote/routing.ts';
import { type ControllerState, INITIAL_STATE } from './state.ts';
import { type Effect, log, send, stopController, type Turn, updateDcState } from './turn.ts';

export type State = ControllerState;

export type Event =
  | EventOf<
      | 'started'
      | 'membership'
      | 'ring-change'
      | 'device-vote'
      | 'down-links'
      | 'delivery'
      | 'quorum-rules'
      | 'executor-connected'
      | 'executor-disconnected'
      | 'executor-reply'
      | 'transition-computed'
      | 'shut-down'
    >
  | PeerEvent<'controller'>
  | ClientEvent<ControllerRequest>
  | FenceOutcome
  | DeviceAnswer
  | CibWriteResult
  | Announcement
  | ClockStepped
  | { readonly kind: 'job-states'; readonly states: JobStates }
  | Tick;

export type { Effect };
export type Env = DaemonEnv;

export const initial: State = INITIAL_STATE;

/** Messages to itself that the controller handles in one step. More would be an endless loop. */
const MAX_MESSAGES_TO_SELF = 100_000;

const WRITE_RETRY_DELAY = seconds(1);

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  // The controller has requested the exit of `pacemakerd`, and must start nothing more until then.
  if (state.stopped) return [state, []];
  const turn: Turn = { state, effects: [], env, messagesToSelf: [] };

  // While results wait to be read (`isReading`), no timeout is enforced. `lastStepAt` then stays, so that `deadline` still
  // requests a tick for the deadlines that have passed.
  updateState(turn, {
    lastStepAt: env.isReading ? state.lastStepAt : env.now,
    startedAt: state.startedAt ?? env.now,
  });

  handleEvent(turn, event);
  continueWork(turn);

  // The DC is also a node, and sends itself offers and orders. These messages need no cluster layer.
  for (let count = 0; turn.messagesToSelf.length > 0 && count < MAX_MESSAGES_TO_SELF; count += 1) {
    const message = turn.messagesToSelf.shift();
    if (message !== undefined) handleMessage(turn, env.node.name, message);
    continueWork(turn);
  }

  saveHistory(turn);
  assertState(turn);
  return [turn.state, turn.effects];
}

/** When the controller needs the next `tick`. The last step has handled all deadlines up to its own time. */
export function deadline(state: State): Instant | undefined {
  if (state.stopped) return undefined;

  const { local, dcDeadline, lastStepAt } = state;
  const deadlines = [
    election.deadline(state.election),
    dcDeadline,
    state.crashLoop?.until,
    ...shutdownDeadlines(state),
    local.orderQueue.period?.returnAt,
    local.executorCheck?.until,
    // The load is measured only for a report to the DC.
    state.dc === undefined ? undefined : local.lastLoadCheck?.nextAt,
    ...[state, ...state.servedNodes.values()].flatMap(({ local }) => [
      local.rewriteAt,
      local.burst?.until,
      ...local.waitingOrders.map(({ deadline }) => deadline),
    ]),
    ...dcDeadlines(state),
  ];

  // A deadline that has passed while its work had to wait would cause one tick after the other.
  const isAhead = (at: Instant | undefined) =>
    at !== undefined && (lastStepAt === undefined || at > lastStepAt);
  return earliest(...deadlines.filter(isAhead));
}

/**
 * - `ring-change`: the DC starts no action during the change, because its quorum may be outdated.
 * - `cib-storage`: an alert and node attributes show that the disk cannot store the CIB.
 */
function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'started':
      // The previous `pacemakerd` has saved these parts of its state.
      for (const load of [loadCrashLoop, loadSavedHistory, loadServedHistories, loadParameters])
        load(turn, event.status ?? []);
      return;
    case 'membership':
      handleMembership(turn, event);
      return;
    case 'quorum-rules':
    case 'down-links':
    case 'device-vote':
    case 'delivery':
      recordCorosyncFact(turn, event);
      return;
    case 'ring-change':
      updateState(turn, { isRingChanging: event.isPending });
      return;
    case 'message':
      handleMessage(turn, event.from, event.body);
      return;
    case 'executor-connected':
    case 'executor-disconnected':
      handleExecutorConnection(turn, event.kind);
      return;
    case 'executor-reply':
      routeExecutorReply(turn, event.reply, handleExecutorReply);
      return;
    case 'client-request':
      handleClientRequest(turn, event);
      return;
    case 'cib-write-result':
      onNodeOfWrite(turn, event.request, node => handleWriteOutcome(node, event));
      return;
    case 'cib-changed':
      handleCibChange(turn, event);
      return;
    case 'cib-agreed':
      handleAgreement(turn, event);
      return;
    case 'cib-storage':
      handleStorageChange(turn, event.problem);
      return;
    case 'fencing-ended':
    case 'fence-outcome':
    case 'device-answers':
      handleFencerEvent(turn, event);
      return;
    case 'transition-computed':
      startTransition(turn, event.effect, event.result);
      return;
    case 'clock-stepped':
      handleClockStep(turn, event);
      return;
    case 'job-states':
      setJobStates(turn, event.states);
      return;
    case 'shut-down':
      startShutdown(turn);
      return;
    case 'tick':
      handleTick(turn);
      return;
    default:
      unreachable(event);
  }
}

/** Takes all further steps that the new state allows. Runs after each event and message. */
function continueWork(turn: Turn): void {
  // After its request to exit, the controller must start no election, order or transition.
  if (turn.state.stopped) return;

  // A node whose crash loop has ended can be the DC again, and the cluster may still lack one.
  if (continueCrashLoop(turn)) renewCandidacy(turn);
  // A DC without a working executor gives way to a node that has one.
  resignIfDown(turn);
  startElectionIfDue(turn);

  // The executor gets its options before the orders that depend on them.
  updateExecutorOptions(turn);
  continueOrderQueue(turn);
  continueNodeWork(turn);
  continueRemoteNodes(turn, continueNodeWork);
  // A recovery must not wait for the timeout of a start that `self-heal` only tries. The condition just saves the search.
  if (hasYieldingAttempt(turn.state.cib)) onAllNodes(turn, interruptYieldingStarts);

  reportLoad(turn);
  checkExecutor(turn);

  // The join comes after the work of the node, because its confirmation has to wait for the writes of that work.
  continueJoin(turn);
  continueShutdown(turn);
  // The DC records the target of each kept fencing as off. So a fencing is dropped first if the CIB has it, or its target is back.
  dropSettledFencings(turn);
  continueDcWork(turn);
  writeJobStates(turn);
}

/** Runs for this node, and for each remote node that it serves. */
function continueNodeWork(turn: Turn): void {
  reconcileHistory(turn);
  executeHistoryRequests(turn);
  trackIncomingMigrations(turn);
  startWaitingOrders(turn);
  probeUnrecordedResources(turn);
  endBurstIfDue(turn);
  rewriteHistory(turn);
}

function handleTick(turn: Turn): void {
  stepElection(turn, { kind: 'tick' });
  onAllNodes(turn, rejectOverdueOrders);

  // After its grace period, a member without `pacemakerd` counts as lost.
  const { view } = turn.state;
  const lostPeers = [...view.graceEnds].filter(([, end]) => end <= turn.env.now).map(([name]) => name);
  if (lostPeers.length === 0) return;
  updateState(turn, { view: { ...view, graceEnds: lostPeers.reduce(withoutEntry, view.graceEnds) } });
  failActionsOn(turn, lostPeers);
  requestTransition(turn, `pacemakerd on ${lostPeers.join(', ')} has not restarted in time`);
}

function handleClockStep(turn: Turn, { step }: ClockStepped): void {
  const reason = `the clock of this host was set ${step > 0 ? 'forward' : 'back'} by ${Math.abs(step) / 1000} s`;
  log(turn, 'notice', reason);
  updateState(turn, { options: readOptions(turn.state.cib, ruleTime(turn.env)) });
  requestTransition(turn, reason);
}

function handleAgreement(
  turn: Turn,
  { agreed, isRefused, hasTerm }: Extract<Event, { kind: 'cib-agreed' }>,
): void {
  updateState(turn, { cibAgreed: agreed, isCibRefused: isRefused === true, hasCibTerm: hasTerm === true });
  if (!agreed) return;

  const { view, configuredNodes } = turn.state;
  if (view.quorate && hasMajority(view.peers, configuredNodes)) updateState(turn, { hasMetMajority: true });

  informNewPeers(turn);
  // The CIB of another node may have prevailed, with an older history of this node.
  onAllNodes(turn, scheduleRewrite);
  resumeJoinLimits(turn);
}

function handleCibChange(turn: Turn, { before, after }: Extract<Event, { kind: 'cib-changed' }>): void {
  const isFirst = turn.state.cib === undefined;

  // Most changes are results, which leave the sections of the configuration identical.
  // `before` is absent for the first CIB of this `pacemakerd`.
  const haveOptionsChanged =
    before === undefined || sectionOf(before, 'crm_config') !== sectionOf(after, 'crm_config');
  const options = haveOptionsChanged ? readOptions(after, ruleTime(turn.env)) : turn.state.options;
  updateState(turn, { cib: after, options });

  // An option or a fence device can make the cluster rely on a watchdog that this node lacks.
  const haveResourcesChanged =
    before === undefined || sectionOf(before, 'resources') !== sectionOf(after, 'resources');
  if (haveOptionsChanged || haveResourcesChanged) checkWatchdog(turn, after);

  // Each node keeps the start parameters of the services on remote nodes, which a deleted resource may no longer need.
  if (haveResourcesChanged) dropObsoleteParameters(turn);

  // A node without a CIB neither votes nor joins, so it announces itself only now.
  if (isFirst) announceNode(turn);
  handleRemoteStateChanges(turn, before, after);

  // Only the DC reacts to results and other changes with a transition.
  if (turn.state.dcState === undefined) return;
  const changes = findCibChanges(before, after);
  noteDeletedCrashes(turn, before, changes);
  handleCibChanges(turn, changes);
}

function handleWriteOutcome(turn: Turn, { request, outcome }: CibWriteResult): void {
  const purpose = turn.state.pendingWrites.get(request);
  if (purpose === undefined) return;
  updateState(turn, { pendingWrites: withoutEntry(turn.state.pendingWrites, request) });

  if (purpose.kind === 'history') {
    handleHistoryWrite(turn, purpose, outcome);
    if (purpose.order !== undefined) handleRecordOutcome(turn, purpose.order, outcome);
  } else if (!outcome.ok) {
    log(turn, 'warning', `the CIB manager refused a write: ${outcome.message}`);
    // The DC writes the cluster state again as long as the CIB differs. Without a pause, that would be a busy loop.
    if (purpose.kind === 'cluster-state') {
      updateDcState(turn, { retryWriteAt: addDuration(turn.env.now, WRITE_RETRY_DELAY) });
    }
  }
}

function handleMessage(turn: Turn, from: NodeName, message: ControllerMessage): void {
  switch (message.kind) {
    case 'vote':
      handleVote(turn, from, message);
      return;
    case 'no-vote':
      stepElection(turn, { kind: 'no-vote', from, owner: message.owner, round: message.round });
      return;
    case 'join_announce':
      recordPeerWithoutDc(turn, from);
      handleJoinAnnounce(turn, from);
      return;
    case 'join_offer':
      handleJoinOffer(turn, from, message.join);
      return;
    case 'join_request':
      handleJoinRequest(turn, from, message);
      return;
    case 'join_ack_nack':
      handleJoinAnswer(turn, from, message);
      return;
    case 'join_confirm':
      handleJoinConfirm(turn, from, message);
      return;
    case 'throttle':
      handleLoadReport(turn, from, message);
      return;
    case 'req_shutdown':
      handleShutdownRequest(turn, from);
      return;
    case 'start_shutdown':
      startShutdown(turn);
      return;
    case 'rm_node_cache':
      clearNodeCaches(turn, message.node);
      return;
    case 'ping':
      send(turn, from, {
        kind: 'ping-response',
        reference: message.reference,
        state: formatState(turn.state),
      });
      return;
    case 'ping-response':
      handlePingReply(turn, from, message.reference, message.state);
      return;
    default:
      handleActionMessage(turn, from, message);
  }
}

type ActionMessage = Extract<
  ControllerMessage,
  { readonly kind: `lrm_${string}` | 'clear_failcount' | 'do_shutdown' }
>;

/**
 * An order counts only if it is from the present DC: a former DC can have sent it before the vote that has ended its term.
 * A request to change a history counts from any peer: a client's node sends it, and a former holder forwards it.
 */
function handleActionMessage(turn: Turn, from: NodeName, message: ActionMessage): void {
  switch (message.kind) {
    case 'lrm_ack':
      handleAcknowledgement(turn, from, message.transitionKey, message.outcome);
      return;
    case 'lrm_invoke_all':
      for (const order of message.orders) handleOrder(turn, from, order);
      if (from === turn.state.dc) addQueuedOrders(turn, message.queued);
      return;
    case 'lrm_recall':
      if (from === turn.state.dc) handleRecall(turn);
      return;
    case 'lrm_returned':
      handleReturnedOrders(turn, from, message);
      return;
    case 'lrm_invoke':
      handleOrder(turn, from, message.order);
      return;
    case 'lrm_parameters':
      // Any node can become the next holder, and needs the start parameters to stop these services.
      for (const service of message.services) keepParameters(turn, service);
      return;
    case 'do_shutdown':
      if (from === turn.state.dc) stopController(turn, 'ordered by the DC');
      return;
    default:
      routeHistoryRequest(turn, message);
  }
}

function handleOrder(turn: Turn, from: NodeName, order: ResourceOrder): void {
  if (from === turn.state.dc) routeOrder(turn, order);
  else log(turn, 'info', `ignoring ${order.operationKey}: ${from} is not the DC`);
}

function clearNodeCaches(turn: Turn, node: NodeName): void {
  const body = { kind: 'clear-node', node, reason: 'removed' } as const;
  turn.effects.push({ kind: 'send-to-attributes', body }, { kind: 'send-to-fencer', body });
}

type CorosyncFact = EventOf<'quorum-rules' | 'down-links' | 'device-vote' | 'delivery'>;

/** The health reads these facts from node attributes. A node without messages can write none, so tools query that one. */
function recordCorosyncFact(turn: Turn, event: CorosyncFact): void {
  if (event.kind === 'delivery') updateState(turn, { areMessagesStalled: event.isStalled });
  else if (event.kind === 'quorum-rules') recordQuorumRules(turn, event);
  else if (event.kind === 'down-links') recordDownLinks(turn, event);
  else recordDeviceVote(turn, event);
}
