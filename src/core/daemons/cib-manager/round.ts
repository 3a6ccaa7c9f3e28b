/**
 * Agreement of all peers on one CIB. Each change of the peers, their quorum or majority starts a round: the first peer by name multicasts
 * the round's id, every peer multicasts its position (version, lineage and fingerprint of its CIB), and every peer
 * selects the same winner from these positions. Peers that have the winner's CIB continue with it at once; the first
 * of them sends it to the others.
 */

import { assert, expectDefined } from '../../base/assert.ts';
import { updateState } from '../../base/turn.ts';
import { isConfigured } from '../../cib/configured.ts';
import { fingerprintOf } from '../../cib/digest.ts';
import { type Lineage, rankOf } from '../../cib/lineage.ts';
import { versionOf } from '../../cib/version.ts';
import type { CibMessage } from '../../messages/cib.ts';
import type { NodeName } from '../../model/names.ts';
import { reuseEqualBranches } from '../../xml/edit.ts';
import type { XmlElement } from '../../xml/element.ts';
import { isPermitted } from '../client-access.ts';
import { hostNow } from '../host-clock.ts';
import { reportDroppedChanges } from './agreement/dropped-changes.ts';
import { describeConflict, listNodes, selectCandidates } from './agreement/identity.ts';
import { findTermRequest } from './agreement/survivors.ts';
import { concludeLineage } from './agreement/term.ts';
import { type Positions, rankPeers } from './agreement/winner.ts';
import type { Agreed, PendingWrite, Request, RoundResult, View } from './state.ts';
import { announceChange, keepBackup, mustPersist } from './storage/local-cib.ts';
import {
  expectAgreed,
  getAgreed,
  getCib,
  isOfClient,
  log,
  multicast,
  refusePendingWrites,
  send,
  sendReply,
  type Turn,
  updateAgreed,
} from './turn.ts';
import { applyWrites } from './writes/write.ts';

type Message<Kind> = Extract<CibMessage, { readonly kind: Kind }>;

export function handleView(turn: Turn, view: View): void {
  const { view: previousView, agreement } = turn.state;
  const { name } = turn.env.node;
  updateState(turn, { view });

  const isSame =
    view.quorate === previousView.quorate &&
    view.hasMajority === previousView.hasMajority &&
    view.peers.join(' ') === previousView.peers.join(' ');
  // A host that runs only Corosync can join or leave without a change of the peers. A round would pause all writes for nothing.
  if (isSame && agreement.kind !== 'none') return;

  // All peers must apply the same deferred writes. A new peer may have applied them already, or never have received them.
  // Outside of the collection of positions, some peers can have applied them, too.
  const hasNewPeer = view.peers.some(peer => !previousView.peers.includes(peer));
  if (agreement.kind !== 'collecting' || hasNewPeer) dropDeferredWrites(turn);
  endAgreement(turn);

  // A node that is not connected gets no messages, so it takes part in no round until the next membership.
  if (!view.peers.includes(name)) updateState(turn, { agreement: { kind: 'none' } });
  else if (view.peers[0] === name) startRound(turn);
}

function endAgreement(turn: Turn, round?: string): void {
  if (getAgreed(turn) !== undefined)
    turn.effects.push({ kind: 'announce', body: { kind: 'cib-agreed', agreed: false } });
  const agreement = {
    kind: 'collecting',
    round,
    positions: new Map(),
    firstNewCall: turn.state.nextCall,
  } as const;
  updateState(turn, { agreement, confirmation: undefined });
}

function startRound(turn: Turn): void {
  const { now, random } = turn.env;
  multicast(turn, { kind: 'round', round: `${turn.env.node.name}.${now}.${random.next()}` });
}

export function handleRound(turn: Turn, from: NodeName, round: string): void {
  if (turn.state.agreement.kind === 'none' || !turn.state.view.peers.includes(from)) return;

  // While this node waited for the CIB, the other peers applied the deferred writes. It would apply them a second time.
  if (turn.state.agreement.kind === 'awaiting-cib') dropDeferredWrites(turn);
  endAgreement(turn, round);
  sendPosition(turn);
}

/** Does nothing until the CIB has been read from disk; a round that started earlier waits for this node. */
export function sendPosition(turn: Turn): void {
  const { cib, agreement, lineage, isChosen } = turn.state;
  if (cib === undefined || agreement.kind !== 'collecting' || agreement.round === undefined) return;

  const termRequest = findTermRequest(turn);
  multicast(turn, {
    kind: 'position',
    round: agreement.round,
    version: versionOf(cib),
    lineage,
    fingerprint: fingerprintOf(cib),
    isConfigured: hasConfiguration(cib, lineage),
    nodes: listNodes(cib),
    ...(isChosen ? { isChosen } : {}),
    ...(termRequest === undefined ? {} : { termRequest }),
    sentAt: hostNow(turn.env),
  });
}

const hasConfiguration = (cib: XmlElement, { term }: Lineage): boolean => term > 0 || isConfigured(cib);

export function handlePosition(turn: Turn, from: NodeName, position: Message<'position'>): void {
  const { agreement, view } = turn.state;
  const { round } = position;
  // A position of an earlier round describes a CIB that may have changed since.
  if (agreement.kind !== 'collecting' || agreement.round !== round) return;

  const positions = new Map(agreement.positions).set(from, position);
  updateState(turn, { agreement: { ...agreement, positions } });
  if (from === turn.env.node.name) refuseLostWrites(turn, agreement.firstNewCall);

  if (view.peers.every(peer => positions.has(peer))) concludeRound(turn, round, positions);
}

const listDeferredCalls = ({ state: { deferredWrites }, env }: Turn): ReadonlySet<number> =>
  new Set(deferredWrites.filter(({ from }) => from === env.node.name).map(({ write }) => write.call));

function dropDeferredWrites(turn: Turn): void {
  const calls = listDeferredCalls(turn);
  updateState(turn, { deferredWrites: [] });
  const message = 'The membership changed: the write may or may not have been applied';
  refusePendingWrites(turn, (_, call) => calls.has(call), message);
}

/** Messages are totally ordered: a write sent before this node's position arrives before it, or never. */
function refuseLostWrites(turn: Turn, firstNewCall: number): void {
  const arrived = listDeferredCalls(turn);
  const isLost = ({ target }: PendingWrite, call: number) =>
    target === undefined && call < firstNewCall && !arrived.has(call);
  refusePendingWrites(turn, isLost, 'The write was lost in a change of the membership');
}

/** Each peer runs this with the same positions, so all select the same CIB and the same term. */
function concludeRound(turn: Turn, round: string, positions: Positions): void {
  const { view } = turn.state;
  const { name } = turn.env.node;

  // The peers have the CIBs of different clusters. Any choice could replace the right configuration by a foreign one.
  const candidates = selectCandidates(positions, view);
  if (candidates === undefined) {
    refuseAgreement(turn, describeConflict(positions));
    return;
  }

  const winner = expectDefined(rankPeers(candidates)[0], 'a winner among the peers');
  const position = expectDefined(positions.get(winner), "the winner's position");
  const { fingerprint } = position;
  const result = concludeLineage(position, { round, view, positions, candidates });
  // Peers without an own term start none, and an empty CIB gets its first one by a client's change.
  assert(
    !result.hasOwnTerm ||
      !position.isConfigured ||
      [...positions.values()].every(({ lineage }) => lineage.term < result.lineage.term),
    'a new term is above all others',
  );

  // A peer that has the winner's CIB continues at once. The first of them sends it to the others.
  const peersWithCib = view.peers.filter(peer => positions.get(peer)?.fingerprint === fingerprint);
  if (peersWithCib.includes(name)) {
    if (peersWithCib[0] === name) sendCibToOthers(turn, round, peersWithCib);
    startAgreement(turn, result);
    return;
  }

  // The winner's CIB may lack the unanswered writes of this node. The new agreement would confirm them all the same.
  log(turn, 'info', `replacing the local CIB with that of ${winner}`, { round });
  refuseAppliedWrites(turn, 'The write was lost: the CIB of another partition replaced the local one');
  // A CIB that is no candidate is empty, or of another cluster. The latter is kept as a backup, even if its version is lower.
  const isForeign = !candidates.has(name);
  updateState(turn, { agreement: { kind: 'awaiting-cib', ...result, fingerprint, isForeign } });
}

const refuseAppliedWrites = (turn: Turn, message: string): void =>
  refusePendingWrites(turn, ({ target }) => target !== undefined, message);

function refuseAgreement(turn: Turn, reason: string): void {
  log(turn, 'crit', reason);
  dropDeferredWrites(turn);
  refuseAppliedWrites(turn, reason);
  updateState(turn, { agreement: { kind: 'refused', reason } });
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-agreed', agreed: false, isRefused: true } });
}

/** Ends each step: survivors start their term by a new round, and an administrator's choice ends a refusal. */
export function startRoundIfNeeded(turn: Turn): void {
  const { agreement } = turn.state;
  if (agreement.kind === 'refused') {
    answerDuringRefusal(turn, agreement.reason);
    if (!turn.state.isChosen) return;
    endAgreement(turn);
    startRound(turn);
  } else if (agreement.kind === 'agreed' && !agreement.hasRequestedRound && findTermRequest(turn)) {
    // The other peers apply writes until the round arrives, and so must this node.
    updateAgreed(turn, { hasRequestedRound: true });
    startRound(turn);
  }
}

/** `cibadmin --bump` is the choice because it does no harm if the refusal has just ended. It waits for the agreement. */
function answerDuringRefusal(turn: Turn, message: string): void {
  const { unsent, lineage } = turn.state;
  const isChoice = ({ body, identity }: Request): boolean =>
    body.operation === 'bump' &&
    hasConfiguration(getCib(turn), lineage) &&
    isPermitted(getCib(turn), identity, hostNow(turn.env), () => [body]);

  const refused = unsent.filter(request => isOfClient(request) && !isChoice(request));
  for (const { requester } of refused) sendReply(turn, requester, { ok: false, refusal: 'failed', message });
  updateState(turn, {
    unsent: unsent.filter(request => !refused.includes(request)),
    isChosen: unsent.some(isChoice),
  });
}

/** Corosync carries each message to all nodes, so several peers share one. */
function sendCibToOthers(turn: Turn, round: string, peersWithCib: readonly NodeName[]): void {
  const receivers = turn.state.view.peers.filter(peer => !peersWithCib.includes(peer));
  const message = { kind: 'document', round, cib: getCib(turn) } as const;
  if (receivers.length > 1) multicast(turn, message);
  else for (const name of receivers) send(turn, name, message);
}

/** Replaces the local CIB by the winner's. */
export function handlePeerCib(turn: Turn, message: Message<'document'>): void {
  const { agreement } = turn.state;
  if (agreement.kind !== 'awaiting-cib' || agreement.round !== message.round) return;
  const peerCib = message.cib;

  // The winner's CIB is about to replace the local changes that it lacks, so they are saved and reported now.
  if (losesConfiguration(turn, peerCib, agreement.isForeign)) keepBackup(turn);
  reportDroppedChanges(turn, peerCib);

  // Daemons find changes by reference, so equal branches keep their local objects, unless the order of their attributes
  // would change the fingerprint.
  const before = getCib(turn);
  const shared = reuseEqualBranches(before, peerCib);
  const keepsFingerprint = fingerprintOf(shared) === agreement.fingerprint;
  updateState(turn, { cib: keepsFingerprint ? shared : peerCib });

  announceChange(turn, before);
  startAgreement(turn, agreement);
}

/** A CIB that is merely outdated has a term, and a lower version than the one that replaces it. */
function losesConfiguration(turn: Turn, peerCib: XmlElement, isForeign: boolean): boolean {
  const cib = getCib(turn);
  const { lineage } = turn.state;
  if (!hasConfiguration(cib, lineage) || !mustPersist(cib, peerCib)) return false;
  return isForeign || lineage.term === 0 || versionOf(cib).epoch >= versionOf(peerCib).epoch;
}

function startAgreement(turn: Turn, { round, lineage, hasOwnTerm }: RoundResult): void {
  const { stored, deferredWrites } = turn.state;

  // Unless the disk has this configuration with this term and rank, the node must store it before it counts for a write.
  const isStored =
    stored !== undefined &&
    stored.lineage.cluster === lineage.cluster &&
    stored.lineage.term === lineage.term &&
    rankOf(stored.lineage).term === rankOf(lineage).term &&
    !mustPersist(stored.cib, getCib(turn));
  const agreement: Agreed = {
    kind: 'agreed',
    round,
    hasOwnTerm,
    hasRequestedRound: false,
    // Peers without an own term must not finalize one that they have inherited. An empty CIB has no term to finalize.
    isTermTentative: hasOwnTerm && lineage.previous !== undefined,
    applied: 0,
    lastPersistentWrite: 0,
    hasClientChange: false,
    // With -1, the disk lacks even the agreed CIB.
    storedUpTo: isStored ? 0 : -1,
    progress: new Map(),
    awaitedReports: [],
    isReportInFlight: false,
  };
  updateState(turn, { agreement, lineage, isChosen: false, deferredWrites: [] });
  resetWriteTargets(turn);

  turn.effects.push({ kind: 'announce', body: { kind: 'cib-agreed', agreed: true, hasTerm: hasOwnTerm } });
  // Also without a deferred write, this starts the store of the agreed CIB.
  applyWrites(turn, deferredWrites);
}

/** Writes of an earlier round are part of the agreed CIB: they are safe as soon as enough peers have that. */
function resetWriteTargets(turn: Turn): void {
  const pending = new Map(turn.state.pending);
  for (const [call, { target, ...write }] of pending)
    if (target !== undefined) pending.set(call, { ...write, target: { ...target, applied: 0, durable: 0 } });
  updateState(turn, { pending });
}

/** Some time after a write, the first peer lets the others compare their CIB with its own. */
export function sendCheckIfDue(turn: Turn): void {
  const { checkAt, view } = turn.state;
  if (checkAt === undefined || turn.env.now < checkAt) return;
  updateState(turn, { checkAt: undefined });

  const agreed = getAgreed(turn);
  if (agreed === undefined || view.peers[0] !== turn.env.node.name) return;
  const { round, applied } = agreed;
  multicast(turn, { kind: 'check', round, applied, fingerprint: fingerprintOf(getCib(turn)) });
}

/** CIBs can be compared only after the same number of writes. A write that arrives before the check causes another check. */
export function handleCheck(turn: Turn, from: NodeName, check: Message<'check'>): void {
  const { round, applied } = expectAgreed(turn);
  if (check.applied !== applied || check.fingerprint === fingerprintOf(getCib(turn))) return;

  const text = `the local CIB differs from that of ${from} after the same writes: starting a new agreement`;
  log(turn, 'err', text, { round, writes: applied });
  startRound(turn);
}
