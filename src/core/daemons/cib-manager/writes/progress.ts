/**
 * A write is confirmed when enough peers have it in a final term: on disk if it is a client's change, and else at least
 * under `/run`. To save messages, only as many peers as needed report this to the node
 * that sent the write: those that follow it in the order of names. If they take too long, it asks all peers.
 *
 * In a busy cluster all nodes ask at once. So a peer answers all of them with one report, repeats none, and sends the next
 * one only when that has returned: the slower Corosync is, the fewer reports it gets.
 */

import { addDuration, type Instant, milliseconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { peerCan } from '../../../cluster/protocol.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import type { Progress } from '../../../messages/cib.ts';
import type { NodeName } from '../../../model/names.ts';
import type { Agreed, Target, View } from '../state.ts';
import type { Turn } from '../turn.ts';
import { getAgreed, multicast, send, updateAgreed } from '../turn.ts';

/** Longest wait for a reply to a write before all peers are asked for their progress. */
const REPORT_PATIENCE = milliseconds(100);
/** Each request costs a message of every peer. So the wait grows with the cluster, and doubles while they are busy. */
const PEERS_FOR_PATIENCE = 5;
const MAX_PATIENCE = milliseconds(3200);

function findRequestTime({ state: { view }, env }: Turn, requests: number): Instant {
  const patience = REPORT_PATIENCE * Math.ceil(view.peers.length / PEERS_FOR_PATIENCE) * 2 ** requests;
  return addDuration(env.now, milliseconds(Math.min(patience, MAX_PATIENCE)));
}

/** Peers that have reported a problem with their disk. */
export const listFailingPeers = ({ progress }: Agreed): readonly NodeName[] =>
  [...progress].flatMap(([peer, { problem }]) => (problem === undefined ? [] : [peer]));

/**
 * Whether a write is safe that these peers have: when they have a majority of all votes; without such a majority, when
 * every peer has it. Peers with a failing disk are not waited for. In a cluster of two nodes the other one is then enough,
 * as after the loss of a node.
 */
export function areEnough(
  peers: readonly NodeName[],
  view: View,
  failingPeers: readonly NodeName[] = [],
): boolean {
  const isOneOfTwo = view.configuredNodes.length === 2 && failingPeers.length > 0;
  if (view.hasMajority && !isOneOfTwo) return hasMajority(peers, view.configuredNodes);
  const requiredPeers = view.peers.filter(peer => !failingPeers.includes(peer));
  return requiredPeers.length > 0 && requiredPeers.every(peer => peers.includes(peer));
}

const findExcluded = (agreed: Agreed, { needsDisk }: Target): readonly NodeName[] =>
  needsDisk ? listFailingPeers(agreed) : [];

/** Whether `peer` reports its progress after a write of `origin` without being asked. */
export function isReporter(
  { peer, origin, target }: { readonly peer: NodeName; readonly origin: NodeName; readonly target: Target },
  agreed: Agreed,
  view: View,
): boolean {
  if (peer === origin) return false;
  const excluded = findExcluded(agreed, target);
  const start = view.peers.indexOf(origin);
  const inOrder = [...view.peers.slice(start), ...view.peers.slice(0, start)];
  const earlierPeers = inOrder.slice(0, inOrder.indexOf(peer)).filter(name => !excluded.includes(name));
  return !excluded.includes(peer) && !areEnough(earlierPeers, view, excluded);
}

export function recordProgress(turn: Turn, from: NodeName, round: string, progress: Progress): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined || agreed.round !== round) return;
  // Such a peer would hold back the term, and with it every recovery, until its disk works.
  const isExcused = progress.problem !== undefined && !peerCan(turn.env, from, 'saves-term');
  updateAgreed(turn, agreed, {
    progress: new Map(agreed.progress).set(from, isExcused ? { ...progress, isSaved: true } : progress),
    isReportInFlight: agreed.isReportInFlight && from !== turn.env.node.name,
  });
}

/** Reports the present progress to all peers, and again when all writes applied so far are saved, and on disk. */
export function handleProgressRequest(turn: Turn, origin: NodeName, round: string): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined || agreed.round !== round || origin === turn.env.node.name) return;
  const { applied, lastPersistentWrite: durable, sharedProgress } = agreed;
  const targets = [
    { applied, durable: readOwnProgress(turn, agreed).durable, needsDisk: true },
    { applied, durable, needsDisk: false },
    { applied, durable, needsDisk: true },
  ].filter(target => sharedProgress === undefined || !hasReached(sharedProgress, target));
  updateAgreed(turn, agreed, {
    awaitedReports: [...agreed.awaitedReports, ...targets.map(target => ({ target }))],
  });
}

export function requestProgressIfDue(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { progressRequestAt } = turn.state;
  const progressRequests = turn.state.progressRequests + 1;
  if (agreed === undefined || progressRequestAt === undefined || turn.env.now < progressRequestAt) return;
  multicast(turn, { kind: 'progress-request', round: agreed.round });
  updateState(turn, { progressRequestAt: findRequestTime(turn, progressRequests), progressRequests });
}

/** When no store is due, all applied writes count as durable. */
export function readOwnProgress(
  { state: { storageProblem, isDiskLate } }: Turn,
  { isTermTentative, applied, lastPersistentWrite, storedUpTo }: Agreed,
): Progress {
  const problem = storageProblem && { problem: storageProblem.reason };
  if (isTermTentative) return { applied, durable: -1, hasTerm: storedUpTo >= 0 || isDiskLate, ...problem };
  const durable = lastPersistentWrite <= storedUpTo ? applied : storedUpTo;
  return { applied, durable, ...(isDiskLate && { isSaved: true }), ...problem };
}

/** Ends each step: records the progress of this node, and sends it to the nodes that wait for it. */
export function reportProgress(turn: Turn): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined) return;
  const progress = readOwnProgress(turn, agreed);
  const recorded = agreed.progress.get(turn.env.node.name);
  const isSame = PROGRESS_FIELDS.every(field => recorded?.[field] === progress[field]);
  if (!isSame)
    updateAgreed(turn, agreed, { progress: new Map(agreed.progress).set(turn.env.node.name, progress) });
  sendReport(turn, getAgreed(turn) ?? agreed, progress);
}

const PROGRESS_FIELDS = ['applied', 'durable', 'hasTerm', 'isSaved', 'problem'] as const;

function sendReport(turn: Turn, agreed: Agreed, progress: Progress): void {
  const origins = new Set<NodeName | undefined>();
  for (const { origin, target } of agreed.awaitedReports)
    if (hasReached(progress, target)) origins.add(origin);
  const isFirst = !agreed.hasReported && hasFinalTerm(progress);
  const { problem } = progress;
  const isNewTerm = !agreed.hasReportedTerm && progress.hasTerm === true;
  const isForAll = isFirst || isNewTerm || problem !== agreed.reportedProblem;
  if (!isForAll && (origins.size === 0 || agreed.isReportInFlight)) return;
  const report = { kind: 'progress', round: agreed.round, ...progress } as const;
  // The first report of a round goes to all peers: any of them can wait for writes of the previous round.
  if (isForAll || origins.has(undefined)) multicast(turn, report);
  else for (const origin of origins) if (origin !== undefined) send(turn, origin, report);
  updateAgreed(turn, agreed, {
    ...(origins.has(undefined) && { sharedProgress: progress, isReportInFlight: true }),
    reportedProblem: problem,
    hasReportedTerm: agreed.hasReportedTerm || isNewTerm,
    hasReported: agreed.hasReported || isFirst,
    awaitedReports: agreed.awaitedReports.filter(({ target }) => !hasReached(progress, target)),
  });
}

const hasReached = ({ applied, durable, isSaved }: Progress, target: Target): boolean =>
  applied >= target.applied && (durable >= target.durable || (isSaved === true && !target.needsDisk));

export const hasFinalTerm = (progress: Progress): boolean =>
  hasReached(progress, { applied: 0, durable: 0, needsDisk: false });

/** Whether enough peers have reported this progress. */
export const isSafe = (target: Target, agreed: Agreed, view: View): boolean =>
  areEnough(findPeersWith(agreed, view, target), view, findExcluded(agreed, target));

const findPeersWith = ({ progress }: Agreed, { peers }: View, target: Target): readonly NodeName[] =>
  peers.filter(peer => {
    const reached = progress.get(peer);
    return reached !== undefined && hasReached(reached, target);
  });

export function scheduleProgressRequest(turn: Turn, hasReplied: boolean): void {
  const { progressRequestAt, pending, view } = turn.state;
  const agreed = getAgreed(turn);
  const isWaiting =
    agreed !== undefined &&
    [...pending.values()].some(({ target }) => target !== undefined && !isSafe(target, agreed, view));
  if (!isWaiting) {
    if (progressRequestAt !== undefined) updateState(turn, { progressRequestAt: undefined });
  } else if (progressRequestAt === undefined || hasReplied) {
    updateState(turn, { progressRequestAt: findRequestTime(turn, 0), progressRequests: 0 });
  }
}
