/**
 * A write is confirmed when enough peers have it in a final term: on disk if it is a client's change, and else at least
 * under `/run`. To save messages, only as many peers as needed report this to the node
 * that sent the write: those that follow it in the order of names. If they take too long, it asks all peers.
 *
 * In a busy cluster all nodes request reports at once. So a peer answers all of them with one report, repeats none, and sends the next
 * one only when that has returned: the slower Corosync is, the fewer reports it gets.
 */

import { withEntry } from '../../../base/map-edits.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { hasMajority } from '../../../cluster/votes.ts';
import type { Progress } from '../../../messages/cib.ts';
import type { NodeName } from '../../../model/names.ts';
import type { Agreed, Target, View } from '../state.ts';
import { expectAgreed, getAgreed, multicast, send, type Turn, updateAgreed } from '../turn.ts';

/** Longest wait for a reply to a write before all peers are asked for their progress. */
const REPORT_PATIENCE = milliseconds(100);
/** Each request costs a message of every peer. So the wait grows with the cluster, and doubles while they are busy. */
const PEERS_FOR_PATIENCE = 5;
const MAX_PATIENCE = milliseconds(3200);

function setRequestTime(turn: Turn, repetitions: number): void {
  const factor = Math.ceil(turn.state.view.peers.length / PEERS_FOR_PATIENCE) * 2 ** repetitions;
  const at = addDuration(turn.env.now, milliseconds(Math.min(REPORT_PATIENCE * factor, MAX_PATIENCE)));
  updateState(turn, { progressRequest: { at, repetitions } });
}

/** Peers that have reported a problem with their disk. */
const listFailingPeers = ({ progress }: Agreed): readonly NodeName[] =>
  [...progress].flatMap(([peer, { problem }]) => (problem === undefined ? [] : [peer]));

/**
 * Whether a write is safe that these peers have: when they have a majority of all votes; without such a majority, when
 * every peer has it. Peers with a failing disk are not waited for. In a cluster of two nodes the other one is then enough,
 * as after the loss of a node.
 */
export function areEnough(peers: readonly NodeName[], view: View, failing: readonly NodeName[]): boolean {
  const isOneOfTwo = view.configuredNodes.length === 2 && failing.length > 0;
  if (view.hasMajority && !isOneOfTwo) return hasMajority(peers, view.configuredNodes);

  const requiredPeers = view.peers.filter(peer => !failing.includes(peer));
  return requiredPeers.length > 0 && requiredPeers.every(peer => peers.includes(peer));
}

const findExcluded = (agreed: Agreed, { needsDisk }: Target): readonly NodeName[] =>
  needsDisk ? listFailingPeers(agreed) : [];

/** The problems of the disks, if too few work to confirm a change of the configuration. */
export function describeUnsavableWrites(agreed: Agreed, view: View): string | undefined {
  const failing = listFailingPeers(agreed);
  const others = view.peers.filter(peer => !failing.includes(peer));
  if (failing.length === 0 || areEnough(others, view, failing)) return undefined;
  const problems = failing.map(peer => `${peer}: ${agreed.progress.get(peer)?.problem}`);
  return problems.sort().join('; ');
}

/** After a write of `origin`: this node reports without being asked, unless the peers before it are enough. */
export function scheduleReport(turn: Turn, origin: NodeName, target: Target): void {
  const agreed = expectAgreed(turn);
  const { view } = turn.state;
  const { name } = turn.env.node;
  const excluded = findExcluded(agreed, target);
  if (name === origin || excluded.includes(name)) return;

  const start = view.peers.indexOf(origin);
  const inOrder = [...view.peers.slice(start), ...view.peers.slice(0, start)];
  const earlierPeers = inOrder.slice(0, inOrder.indexOf(name)).filter(peer => !excluded.includes(peer));
  if (areEnough(earlierPeers, view, excluded)) return;

  updateAgreed(turn, { awaitedReports: [...agreed.awaitedReports, { origin, target }] });
}

export function recordProgress(turn: Turn, from: NodeName, report: Progress): void {
  // The node's own report is older than the progress that `reportProgress` has recorded.
  if (from === turn.env.node.name) updateAgreed(turn, { isReportInFlight: false });
  else updateAgreed(turn, { progress: withEntry(expectAgreed(turn).progress, from, report) });
}

/** Reports the present progress to all peers, and again when all writes applied so far are saved, and on disk. */
export function handleProgressRequest(turn: Turn): void {
  const agreed = expectAgreed(turn);
  const { applied, lastPersistentWrite: durable, sharedProgress, awaitedReports } = agreed;
  const targets = [
    { applied, durable: readOwnProgress(turn, agreed).durable, needsDisk: true },
    { applied, durable, needsDisk: false },
    { applied, durable, needsDisk: true },
  ].filter(target => !hasReached(sharedProgress, target));
  updateAgreed(turn, { awaitedReports: [...awaitedReports, ...targets.map(target => ({ target }))] });
}

export function requestProgressIfDue(turn: Turn): void {
  const { progressRequest } = turn.state;
  if (progressRequest === undefined || turn.env.now < progressRequest.at) return;
  multicast(turn, { kind: 'progress-request', round: expectAgreed(turn).round });
  setRequestTime(turn, progressRequest.repetitions + 1);
}

/** When no store is due, all applied writes count as durable. */
export function readOwnProgress(
  { state: { storageProblem, isDiskLate } }: Turn,
  { isTermTentative, applied, lastPersistentWrite, storedUpTo }: Agreed,
): Progress {
  const problem = storageProblem && { problem: storageProblem.reason };

  // A tentative term has no rank yet, so no write counts as durable in it. `/run` has the term of a late disk.
  if (isTermTentative) return { applied, durable: -1, hasTerm: storedUpTo >= 0 || isDiskLate, ...problem };
  const durable = lastPersistentWrite <= storedUpTo ? applied : storedUpTo;
  return { applied, durable, ...(isDiskLate && { isSaved: true }), ...problem };
}

/** Ends each step: records the progress of this node, and sends it to the nodes that wait for it. */
export function reportProgress(turn: Turn): void {
  const agreed = getAgreed(turn);
  if (agreed === undefined) return;

  const progress = readOwnProgress(turn, agreed);
  const previous = agreed.progress.get(turn.env.node.name);
  // This node counts towards the majority of a write like any peer, but gets its own progress without a message.
  if (PROGRESS_FIELDS.some(field => previous?.[field] !== progress[field]))
    updateAgreed(turn, { progress: withEntry(agreed.progress, turn.env.node.name, progress) });

  // The term becomes final only when the peers have enough of these reports; see `term.ts`.
  const hasStoredTerm = progress.hasTerm === true && previous?.hasTerm !== true;
  // Any peer can have writes of the previous round, whose replies wait for this report.
  const hasStoredFinalTerm = hasFinalTerm(progress) && !hasFinalTerm(previous);
  // Without the report of a failing disk, the peers would wait for it; without that of its recovery, they would not count it.
  const isForAll = hasStoredTerm || hasStoredFinalTerm || progress.problem !== previous?.problem;

  // While the answer to a request is in flight, the awaited reports are held back, so that they do not pile up in a slow Corosync.
  const due = agreed.awaitedReports.filter(({ target }) => hasReached(progress, target));
  if (!isForAll && (due.length === 0 || agreed.isReportInFlight)) return;

  // An origin is a node that waits for its own write. A report without one answers a request, which any peer can have sent.
  const origins = new Set(due.map(({ origin }) => origin));
  const answersRequest = origins.has(undefined);
  const report = { kind: 'progress', round: agreed.round, ...progress } as const;
  if (isForAll || answersRequest) multicast(turn, report);
  else for (const origin of origins) if (origin !== undefined) send(turn, origin, report);

  updateAgreed(turn, {
    ...(answersRequest && { sharedProgress: progress, isReportInFlight: true }),
    awaitedReports: agreed.awaitedReports.filter(({ target }) => !hasReached(progress, target)),
  });
}

const PROGRESS_FIELDS = ['applied', 'durable', 'hasTerm', 'isSaved', 'problem'] as const;

const hasReached = (progress: Progress | undefined, { applied, durable, needsDisk }: Target): boolean =>
  progress !== undefined &&
  progress.applied >= applied &&
  (progress.durable >= durable || (progress.isSaved === true && !needsDisk));

export const hasFinalTerm = (progress: Progress | undefined): boolean =>
  hasReached(progress, { applied: 0, durable: 0, needsDisk: false });

/** Whether enough peers have reported this progress. */
export function isSafe(target: Target, agreed: Agreed, view: View): boolean {
  const peers = view.peers.filter(peer => hasReached(agreed.progress.get(peer), target));
  return areEnough(peers, view, findExcluded(agreed, target));
}

/** Keeps a timer while a write of this node lacks reports. A reply shows that reports arrive, so it restarts the timer. */
export function scheduleProgressRequest(turn: Turn, hasReplied: boolean): void {
  const { progressRequest, pending, view } = turn.state;
  const agreed = getAgreed(turn);
  const isWaiting =
    agreed && [...pending.values()].some(({ target }) => target && !isSafe(target, agreed, view));

  if (isWaiting && (progressRequest === undefined || hasReplied)) setRequestTime(turn, 0);
  else if (!isWaiting && progressRequest !== undefined) updateState(turn, { progressRequest: undefined });
}
