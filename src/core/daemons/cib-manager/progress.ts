/**
 * A write is answered when enough peers have it. To save messages, only as many peers as needed report this to the node
 * that sent the write: those that follow it in the order of names. If they take too long, it asks all peers.
 *
 * In a busy cluster all nodes ask at once. So a peer answers all of them with one report, repeats none, and sends the next
 * one only when that has returned: the slower Corosync is, the fewer reports it gets.
 */

import { memoize } from '../../base/memoize.ts';
import { addDuration, type Instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import type { Progress } from '../../messages/cib.ts';
import type { NodeName } from '../../model/names.ts';
import { expectWriters } from './batch.ts';
import { areEnough } from './holders.ts';
import { readProgress } from './local-cib.ts';
import type { Agreed, View } from './state.ts';
import { findFailingPeers, settleUnsavedWrite } from './storage.ts';
import { findTermNeed, isAppliedChange } from './survivors.ts';
import type { Turn } from './turn.ts';
import { getAgreed, multicast, send, sendReply, updateAgreed } from './turn.ts';

/** Longest wait for a reply to a write before all peers are asked for their progress. */
const REPORT_PATIENCE = milliseconds(100);
/** Each request costs a message of every peer. So the wait grows with the cluster, and doubles while they are busy. */
const PEERS_FOR_PATIENCE = 5;
const MAX_PATIENCE = milliseconds(3200);

function findRequestTime({ state: { view }, env }: Turn, requests: number): Instant {
  const patience = REPORT_PATIENCE * Math.ceil(view.peers.length / PEERS_FOR_PATIENCE) * 2 ** requests;
  return addDuration(env.now, milliseconds(Math.min(patience, MAX_PATIENCE)));
}

/** Peers that do not count for a target, because their disk fails. */
const findExcluded = ({ progress }: Agreed, { durable }: Progress): ReadonlySet<NodeName> | undefined =>
  durable < 0 ? undefined : findFailingPeers(progress);

/** Whether `peer` reports its progress after a write of `origin` without being asked. */
export function isReporter(
  { peer, origin, target }: { readonly peer: NodeName; readonly origin: NodeName; readonly target: Progress },
  agreed: Agreed,
  view: View,
): boolean {
  if (peer === origin) return false;
  const excluded = findExcluded(agreed, target);
  const start = view.peers.indexOf(origin);
  const inOrder = [...view.peers.slice(start), ...view.peers.slice(0, start)];
  const earlierPeers = inOrder.slice(0, inOrder.indexOf(peer)).filter(name => !excluded?.has(name));
  return !excluded?.has(peer) && !areEnough(earlierPeers, view, excluded);
}

export function recordProgress(turn: Turn, from: NodeName, round: string, progress: Progress): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined || agreed.round !== round) return;
  updateAgreed(turn, agreed, {
    progress: new Map(agreed.progress).set(from, progress),
    isReportInFlight: agreed.isReportInFlight && from !== turn.env.node.name,
  });
}

/** Reports the present progress to all peers, and again when all writes applied so far are durable. */
export function handleProgressRequest(turn: Turn, origin: NodeName, round: string): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined || agreed.round !== round || origin === turn.env.node.name) return;
  const { applied, lastPersistentWrite, sharedProgress } = agreed;
  const targets = [readProgress(agreed), { applied, durable: lastPersistentWrite }].filter(
    target => sharedProgress === undefined || !hasReached(sharedProgress, target),
  );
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

/** Ends each step: sends the progress that other nodes wait for, and answers the writes that are safe now. */
export function reportAndReply(turn: Turn): void {
  const agreed = getAgreed(turn);
  if (agreed !== undefined) {
    const progress = readOwnProgress(turn, agreed);
    const recorded = agreed.progress.get(turn.env.node.name);
    const isSame =
      recorded?.applied === progress.applied &&
      recorded.durable === progress.durable &&
      recorded.hasTerm === progress.hasTerm &&
      recorded.problem === progress.problem;
    if (!isSame)
      updateAgreed(turn, agreed, { progress: new Map(agreed.progress).set(turn.env.node.name, progress) });
    reportProgress(turn, progress);
  }
  const hasReplied = replyToSafeWrites(turn);
  scheduleProgressRequest(turn, hasReplied);
}

export function readOwnProgress(turn: Turn, agreed: Agreed): Progress {
  const problem = turn.state.storageProblem?.reason;
  return problem === undefined ? readProgress(agreed) : { ...readProgress(agreed), problem };
}

function reportProgress(turn: Turn, progress: Progress): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined) return;
  const origins = new Set<NodeName | undefined>();
  for (const { origin, target } of agreed.awaitedReports)
    if (hasReached(progress, target)) origins.add(origin);
  const isFirst = !agreed.hasReported && progress.durable >= 0;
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

const hasReached = (progress: Progress, target: Progress): boolean =>
  progress.applied >= target.applied && progress.durable >= target.durable;

function replyToSafeWrites(turn: Turn): boolean {
  const agreed = getAgreed(turn);
  const { pending: writes, view, isRingChanging } = turn.state;
  if (agreed === undefined || writes.size === 0 || isRingChanging) return false;
  const answered: number[] = [];
  const isSafeTarget = memoize((target: Progress) => isSafe(target, agreed, view));
  const lacksTerm = findTermNeed(turn).kind !== 'none';
  let answeredClients = 0;
  for (const [call, write] of writes) {
    const { requester, target, output } = write;
    if (target === undefined || (lacksTerm && isAppliedChange(write))) continue;
    const outcome = isSafeTarget(target) ? 'confirmed' : settleUnsavedWrite(turn, agreed, write);
    if (outcome === 'wait') continue;
    answered.push(call);
    if (requester.kind === 'client') answeredClients += 1;
    if (outcome === 'confirmed')
      sendReply(turn, requester, output === undefined ? { ok: true } : { ok: true, output });
  }
  if (answered.length === 0) return false;
  const pending = new Map(writes);
  for (const call of answered) pending.delete(call);
  updateState(turn, { pending });
  if (answeredClients > 0) expectWriters(turn, answeredClients);
  return true;
}

/** Whether enough peers have reported this progress. */
export const isSafe = (target: Progress, agreed: Agreed, view: View): boolean =>
  areEnough(findPeersWith(agreed, view, target), view, findExcluded(agreed, target));

const findPeersWith = ({ progress }: Agreed, { peers }: View, target: Progress): readonly NodeName[] =>
  peers.filter(peer => {
    const reached = progress.get(peer);
    return reached !== undefined && hasReached(reached, target);
  });

function scheduleProgressRequest(turn: Turn, hasReplied: boolean): void {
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
