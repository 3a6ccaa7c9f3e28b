/**
 * The recorder keeps the record of events, writes them to the log, and sends the alerts for incidents. After each step of the other daemons it gets their
 * event and their effects. Invariants:
 *
 * 1. It only observes: no other daemon waits for it, and only the states of jobs reach one, for the status.
 * 2. Each event is in the record once, and peers that have been together for some seconds have the same record.
 * 3. An event has no secret of the configuration.
 * 4. Results share messages and writes to the disk, and probes that find a resource stopped cost none.
 */

import { earliest, type Instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { RETRIES } from '../../cib/healing-notes.ts';
import { sectionOf } from '../../cib/sections.ts';
import { SERVICE_NOTES } from '../../cib/service-notes.ts';
import { formatVersion } from '../../cib/version.ts';
import type { ClientIdentity } from '../../messages/client.ts';
import type { ActiveTransition } from '../../transition/active-transition.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import type { SupervisorEffect, SupervisorEvent } from '../contract.ts';
import type { Announcement, CommonEffect, DaemonEnv, EventOf } from '../daemon-messages.ts';
import {
  findSlowDeadline,
  noteActionEnd,
  noteActionStart,
  reportNearMiss,
  reportSlowActions,
} from './actions.ts';
import { listChangedChildren } from './changed-children.ts';
import { observeConfiguration } from './configuration.ts';
import { followDecisions, noteInput, noteTransition, reportConfirmedDecisions } from './decisions.ts';
import { addToRecord, exchangeEvents, findExchangeDeadline, handleMessage, sendSummary } from './exchange.ts';
import { sendDueAlerts, watchIncidents } from './incident-alerts.ts';
import {
  awaitEventsOfPeers,
  findJobDeadline,
  queueJobReport,
  recordJobReports,
  recordRemovedJobs,
  updateJobStates,
} from './jobs.ts';
import {
  markAsPresent,
  noteFencingRequest,
  observeFencing,
  observeMembership,
  observeNodeState,
  observeTickets,
  reportReturns,
} from './nodes.ts';
import { observeFenceRun, observePanic, reportPause } from './own-host.ts';
import { recordStall } from './own-stall.ts';
import { answerRequest, observeRequest } from './requests.ts';
import { observeResults } from './results.ts';
import { observeRetries } from './retries.ts';
import { haveTroublesChanged } from './service-states.ts';
import { isOnline, listNodeStates, nameOf } from './services.ts';
import { repeatEnd } from './settling.ts';
import {
  INITIAL_STATE,
  type Effect as RecorderEffect,
  type State as RecorderState,
  reportFact,
  type Turn,
} from './state.ts';
import { findAssessmentDeadline, recordAssessment, watchWeaknesses } from './weaknesses.ts';

export type State = RecorderState;
export type Effect = RecorderEffect;

export const initial: State = INITIAL_STATE;

/** A step of the other daemons. */
export interface Event {
  readonly input: SupervisorEvent;
  readonly effects: readonly (SupervisorEffect | CommonEffect)[];
  /** The identity of the client, if the input is a request. */
  readonly identity: ClientIdentity | undefined;
  readonly dc: string | undefined;
  /** The transition after the step, if this node is the DC. */
  readonly transition: ActiveTransition | undefined;
  /** By how much the clock of the host was set before this step. */
  readonly clockStep: number;
}

/** A time service makes smaller corrections all the time. */
const MIN_CLOCK_STEP_MS = 2000;
/** Each rank waits a second longer before it sends an event (`exchange.ts`). This limits that wait in a large cluster. */
const MAX_RANK = 5;

export function step(state: State, event: Event, env: DaemonEnv): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env, observed: [], isUrgent: false };

  // Collects the events of this step in `turn.observed`.
  if (Math.abs(event.clockStep) >= MIN_CLOCK_STEP_MS)
    reportFact(turn, { kind: 'clock', stepMs: Math.round(event.clockStep) });
  handleInput(turn, event);
  for (const effect of event.effects) observeEffect(turn, effect);
  reportConfirmedDecisions(turn, event.transition);
  if (event.dc !== state.dc || event.input.kind === 'membership') updateRank(turn, event.dc);
  followDecisions(turn, turn.observed);

  // The passing of time can add events, too.
  reportSlowActions(turn);
  recordJobReports(turn);
  sendDueAlerts(turn);

  // This logs and queues the collected events, so an event that a later function added would be lost.
  exchangeEvents(turn);

  updateJobStates(turn, state);
  watchIncidents(turn, state);
  watchWeaknesses(turn, state);
  return [turn.state, turn.effects];
}

export const deadline = (state: State): Instant | undefined =>
  earliest(
    findExchangeDeadline(state),
    findSlowDeadline(state),
    findJobDeadline(state),
    state.incidents?.checkAt,
    findAssessmentDeadline(state),
  );

export const FAILURE_TEXT = 'the record may lack events after an error in this program';

/** The state after an error. It has no deadline, which would repeat the error. */
export const dropPendingWork = (state: State): State => ({
  ...state,
  outbox: undefined,
  backlog: undefined,
  unreported: undefined,
  jobReports: [],
  running: [],
  incidents: undefined,
  weaknesses: undefined,
});

/** Observes the event that the other daemons have got. Most kinds mean nothing for the record. */
function handleInput(turn: Turn, event: Event): void {
  const { input } = event;
  const { computation, arrivals } = turn.state;
  switch (input.kind) {
    case 'started':
      addToRecord(turn, input.events ?? [], { isSaved: true });
      return;
    case 'membership':
      observeMembership(turn, input);
      // A new peer may have events that this node lacks, and sends them in answer to the summary (invariant 2).
      if (input.peers.some(name => !arrivals.has(name))) {
        sendSummary(turn);
        awaitEventsOfPeers(turn, input.peers.length);
      }
      return;
    case 'message':
      observeMessage(turn, input);
      return;
    case 'client-request':
      handleRequest(turn, input, event);
      return;
    case 'executor-reply':
      if (input.reply.kind === 'result') noteActionEnd(turn, input.reply.result);
      if (input.reply.kind === 'near-miss') reportNearMiss(turn, input.reply);
      if (input.reply.kind === 'job') queueJobReport(turn, input.reply.report);
      return;
    case 'executor-disconnected':
      // The ends of these actions may never arrive, and they must not count as slow.
      updateState(turn, { running: [] });
      return;
    case 'transition-computed':
      // The decisions are recorded only if the DC starts this transition: see `noteTransition`.
      if (computation !== undefined)
        updateState(turn, { computation: { ...computation, result: input.result } });
      return;
    case 'problems-assessed':
      recordAssessment(turn, input.assessment);
      return;
    case 'paused':
      reportPause(turn, input.duration);
      return;
    case 'delivery':
      recordStall(turn, input);
      return;
    case 'input-saved':
      noteInput(turn, input.transition, input.file);
      return;
    default:
  }
}

function observeMessage(turn: Turn, { from, message: { to, body } }: EventOf<'message'>): void {
  if (to === 'recorder') handleMessage(turn, from, body);
  if (to !== 'fencer') return;

  // A target that is still up has run at least until the first of these messages. That time helps to date the downtime of its services.
  const mayEndTarget = (body.kind === 'request' || body.kind === 'run') && body.action !== 'on';
  if (mayEndTarget) noteFencingRequest(turn, body.target);
  if (body.kind === 'run') observeFenceRun(turn, body);
}

function handleRequest(
  turn: Turn,
  { client, request, body }: EventOf<'client-request'>,
  { identity, effects }: Event,
): void {
  if (identity === undefined) return;

  if (body.kind === 'events') {
    turn.effects.push({ kind: 'reply', client, request, reply: answerRequest(turn, identity, body) });
    return;
  }

  // A request that its daemon has refused at once has changed nothing.
  const isRefused = effects.some(
    effect => effect.kind === 'reply' && effect.client === client && !effect.reply.ok,
  );
  if (!isRefused) observeRequest(turn, identity, body);
}

/** Observes an effect of the other daemons, before it is performed. */
function observeEffect(turn: Turn, effect: Event['effects'][number]): void {
  switch (effect.kind) {
    case 'announce':
      observeAnnouncement(turn, effect.body);
      return;
    case 'send-to-recorder':
      observeConfiguration(turn, effect.body);
      return;
    case 'send-to-executor':
      if (effect.request.kind === 'execute') noteActionStart(turn, effect.request.action);
      return;
    case 'compute-transition':
      updateState(turn, { computation: { version: formatVersion(effect.cib) }, isSettled: false });
      // A node that has returned before a DC wrote its loss has an unchanged `node_state`, and would count as gone for ever.
      reportReturns(turn);
      recordRemovedJobs(turn);
      return;
    case 'publish':
      // The DC has started the transition that was computed last.
      if (effect.topic === 'transition' && attribute(effect.body, 'state') === 'active')
        noteTransition(turn, Number(attribute(effect.body, 'id')));
      return;
    case 'panic':
      observePanic(turn, effect.reason);
      return;
    case 'exit':
      // The waiting events would end with the process, so they are saved and sent in this step.
      turn.isUrgent = true;
      return;
    default:
  }
}

function observeAnnouncement(turn: Turn, announcement: Announcement): void {
  if (announcement.kind === 'fencing-ended') observeFencing(turn, announcement);
  else if (announcement.kind === 'cib-agreed') updateState(turn, { isAgreed: announcement.agreed });
  else if (announcement.kind === 'cib-changed')
    observeCibChange(turn, announcement.before, announcement.after);
}

function observeCibChange(turn: Turn, before: XmlElement | undefined, after: XmlElement): void {
  updateState(turn, { cib: after });
  if (before !== undefined && turn.state.isAgreed) {
    observeStatus(turn, before, after);
    return;
  }

  // The CIB was read from the disk, or that of other nodes has replaced it. Their record has the events for the differences.
  const onlineNodes = listNodeStates(after).filter(isOnline).map(nameOf);
  const onlinePeers = onlineNodes.filter(name => turn.state.arrivals.has(name));
  markAsPresent(turn, onlinePeers);
}

function observeStatus(turn: Turn, before: XmlElement, after: XmlElement): void {
  for (const [old, current] of listChangedChildren(sectionOf(before, 'status'), sectionOf(after, 'status'))) {
    const name = (current ?? old)?.name;
    if (name === 'tickets') observeTickets(turn, before, after);
    if (current?.name === RETRIES) observeRetries(turn, before, after);

    // The notes can arrive after the event `settled` of their transition, which then has outdated states of the services.
    const isNoteOfDc = name === SERVICE_NOTES || name === RETRIES;
    if (isNoteOfDc && haveTroublesChanged({ before, after })) repeatEnd(turn);

    if (current?.name === 'node_state') {
      observeResults(turn, after, old, current);
      observeNodeState(turn, after, old, current);
    }
  }
}

/** The DC has the rank 0, and the other peers follow by name. */
function updateRank(turn: Turn, dc: string | undefined): void {
  const peers = turn.state.membership?.peers ?? [];
  const sequence = [...peers.filter(name => name === dc), ...peers.filter(name => name !== dc).sort()];
  const rank = Math.min(Math.max(sequence.indexOf(turn.env.node.name), 0), MAX_RANK);
  updateState(turn, { dc, rank });
}
