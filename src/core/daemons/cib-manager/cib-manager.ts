/**
 * Keeps this node's copy of the CIB identical to the copies of all other nodes; docs/internals/cib-agreement.md describes the protocol.
 * Invariants:
 *
 * 1. The CIB changes only when a write arrives in the cluster's total order, or when a round ends with the CIB of another
 *    peer. Writes that arrive without an agreement are deferred, in their order. So all peers have the same CIB.
 * 2. A write is confirmed only when enough peers have it in a final term, and never during a change of the ring: a departed
 *    peer may have applied other writes in the same term.
 * 3. One store runs at a time; the next one stores the newest CIB.
 */

import { assert, unreachable } from '../../base/assert.ts';
import { earliest, type Instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { emptyCib } from '../../cib/empty.ts';
import { UNKNOWN_LINEAGE } from '../../cib/lineage.ts';
import { ensureSection } from '../../cib/sections.ts';
import { hasMajority } from '../../cluster/votes.ts';
import type { CibMessage } from '../../messages/cib.ts';
import type { CibRequest } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import { withAttribute } from '../../xml/element.ts';
import type { SupervisorEnv } from '../contract.ts';
import type {
  Announcement,
  CibFlush,
  CibWrite,
  ClientEvent,
  EventOf,
  PeerEvent,
  Tick,
} from '../daemon-messages.ts';
import { recordConfirmation, scheduleConfirmation, sendConfirmationIfDue } from './agreement/confirmation.ts';
import { publishDroppedChanges } from './agreement/dropped-changes.ts';
import {
  handleProgressRequest,
  recordProgress,
  reportProgress,
  requestProgressIfDue,
} from './agreement/progress.ts';
import { refuseOverdueWrites } from './agreement/survivors.ts';
import { finalizeTerm } from './agreement/term.ts';
import { DAEMON_IDENTITIES } from './daemon-identities.ts';
import * as agreement from './round.ts';
import { INITIAL_STATE, type State, type View } from './state.ts';
import {
  checkDiskHasCaughtUp,
  checkStorage,
  failStore,
  finishStore,
  storageDeadline,
} from './storage/disk.ts';
import { findSavedCib, restoreStatus, saveStatus } from './storage/saved-status.ts';
import { type Effect, getAgreed, getCib, log, type Turn } from './turn.ts';
import { endWaiting } from './writes/batch.ts';
import { replyToWrites } from './writes/replies.ts';
import { handleRequest, receiveWrites, sendUnsentWrites } from './writes/write.ts';

export type { Effect, State };

export type Event =
  | EventOf<'started' | 'membership' | 'ring-change' | 'cib-stored' | 'cib-not-stored'>
  | PeerEvent<'cib'>
  | ClientEvent<CibRequest>
  | CibWrite
  | CibFlush
  | Announcement
  | Tick;

export type Env = SupervisorEnv;

export const initial: State = INITIAL_STATE;

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);
  checkDiskHasCaughtUp(turn);

  // The state that a report confirms is saved before the report is sent. A term that becomes final is such a state, too.
  do {
    saveStatus(turn);
    reportProgress(turn);
  } while (finalizeTerm(turn));

  // These read the progress that was recorded above.
  replyToWrites(turn);
  refuseOverdueWrites(turn);
  scheduleConfirmation(turn);

  agreement.startRoundIfNeeded(turn);
  publishDroppedChanges(turn);
  sendUnsentWrites(turn);

  assertInvariants(state, event, turn.state);
  return [turn.state, turn.effects];
}

function assertInvariants(before: State, { kind }: Event, after: State): void {
  const { agreement, lineage, view } = after;
  assert(
    after.cib === before.cib || kind === 'message' || kind === 'started',
    'only a message changes the CIB',
  );
  assert(after.isDiskLate || after.storageProblem === undefined, 'a failing disk is late');

  if (agreement.kind !== 'agreed') return;
  assert(after.deferredWrites.length === 0, 'no write is deferred during an agreement');
  assert(
    agreement.hasOwnTerm ? view.quorate : !view.hasMajority,
    'a majority has a term, and a term has quorum',
  );
  assert(
    !after.isDiskLate || after.savedCib?.lineage.term === lineage.term,
    '/run has the term of a late disk',
  );

  const isSameAgreement = before.agreement.kind === 'agreed' && before.agreement.round === agreement.round;
  if (!isSameAgreement) return;
  assert(
    agreement.hasOwnTerm || lineage.writes === before.lineage.writes,
    'only writes in a term raise the rank',
  );
}

export const deadline = (state: State): Instant | undefined =>
  earliest(
    state.sendAt,
    state.checkAt,
    state.progressRequest?.at,
    state.termAwaitedUntil,
    state.confirmation?.sendAt,
    storageDeadline(state),
  );

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'started':
      initializeCib(turn, event);
      break;
    case 'membership':
      agreement.handleView(turn, createView(event));
      break;
    case 'ring-change':
      updateState(turn, { isRingChanging: event.isPending });
      break;
    case 'message':
      handleMessage(turn, event.from, event.body);
      break;
    case 'client-request': {
      const { client, request: number, body, identity } = event;
      handleRequest(turn, { requester: { kind: 'client', client, request: number }, body, identity });
      break;
    }
    case 'cib-write': {
      const { from, request: number, body, sendBy } = event;
      const requester = { kind: 'daemon', name: from, request: number } as const;
      handleRequest(turn, { requester, body, identity: DAEMON_IDENTITIES[from], sendBy });
      break;
    }
    case 'cib-flush':
      // The writes of daemons that wait for further ones, to share a message, become due now.
      endWaiting(turn);
      break;
    case 'cib-stored':
      finishStore(turn, event.effect);
      break;
    case 'cib-not-stored':
      failStore(turn, event.effect, event.reason);
      break;
    case 'tick':
      agreement.sendCheckIfDue(turn);
      requestProgressIfDue(turn);
      checkStorage(turn);
      sendConfirmationIfDue(turn);
      break;
    case 'cib-changed':
    case 'cib-agreed':
    case 'cib-storage':
    case 'fencing-ended':
      break;
    default:
      unreachable(event);
  }
}

function initializeCib(turn: Turn, { cib, lineage, status = [], problems }: EventOf<'started'>): void {
  for (const problem of problems) log(turn, 'err', problem);

  // Until the election, tools would show the DC and the quorum of the time at which the file was written.
  const loaded = withAttribute(ensureSection(cib ?? emptyCib(), 'status'), 'dc-uuid', undefined);
  const stored = { cib: loaded, lineage: (cib && lineage) ?? UNKNOWN_LINEAGE };

  // The previous `pacemakerd` may have confirmed writes that only `/run` has: those to the status, and changes that a late disk lacks.
  const savedCib = findSavedCib(stored, status);
  const latest = savedCib ?? (cib && stored);
  const restored = latest === undefined ? stored : restoreStatus(latest, status);

  // `unshared` concerns only this node. The other fields of the lineage are the same on all peers.
  const { unshared: _, ...shared } = restored.lineage;
  updateState(turn, { cib: restored.cib, lineage: shared, unshared: stored.lineage.unshared });
  updateState(turn, { stored: cib && stored, savedCib, isDiskLate: savedCib !== undefined });

  turn.effects.push({ kind: 'announce', body: { kind: 'cib-changed', after: getCib(turn) } });
  agreement.sendPosition(turn);
}

const createView = ({ members, peers, quorate, configuredNodes }: EventOf<'membership'>): View => ({
  peers: [...peers].sort(),
  members: members.map(({ name }) => name),
  quorate,
  configuredNodes,
  hasMajority: quorate && hasMajority(peers, configuredNodes),
});

function handleMessage(turn: Turn, from: NodeName, message: CibMessage): void {
  // Each agreement counts its writes from zero. A late report of an earlier one would confirm writes that the peer lacks.
  const isOfAgreement = 'round' in message && message.round === getAgreed(turn)?.round;
  switch (message.kind) {
    case 'writes':
      receiveWrites(turn, from, message.writes);
      break;
    case 'progress':
      if (!isOfAgreement) break;
      recordProgress(turn, from, message);
      recordConfirmation(turn, message.confirmed);
      break;
    case 'progress-request':
      // The sender gets its own request, too, but reads its own progress without a message.
      if (isOfAgreement && from !== turn.env.node.name) handleProgressRequest(turn);
      break;
    case 'round':
      agreement.handleRound(turn, from, message.round);
      break;
    case 'position':
      agreement.handlePosition(turn, from, message);
      break;
    case 'document':
      agreement.handlePeerCib(turn, message);
      break;
    case 'check':
      if (isOfAgreement) agreement.handleCheck(turn, from, message);
      break;
    default:
      unreachable(message);
  }
}
