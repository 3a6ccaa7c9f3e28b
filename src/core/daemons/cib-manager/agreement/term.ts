/**
 * Terms, by which the CIB of the last majority is recognized. Each agreement of a majority on a configured CIB starts one, in two steps:
 *
 * 1. The peers store the term as tentative. The CIB keeps the rank of the previous term.
 * 2. When a majority has stored the term, every later majority selects a higher one. The peers then store the term as
 *    final, and only this store counts for the reply to a write.
 *
 * Without the first step, a term that a single disk has could outrank the writes of a later majority. While a disk is
 * late, its node saves both steps under `/run` (`saved-status.ts`). Peers with quorum but without a majority: see `survivors.ts`.
 */

import type { Instant } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { compareMarks, type Lineage, lastChangeOf, latestMark, rankOf } from '../../../cib/lineage.ts';
import type { Position } from '../../../messages/cib.ts';
import type { RoundResult, View } from '../state.ts';
import { storeCibIfNeeded } from '../storage/disk.ts';
import { expectAgreed, getAgreed, type Turn, updateAgreed } from '../turn.ts';
import { createIdentity, selectIdentity } from './identity.ts';
import { areEnough, hasFinalTerm } from './progress.ts';
import type { Positions } from './winner.ts';

interface Round {
  readonly round: string;
  readonly view: View;
  readonly positions: Positions;
  /** The positions of the winner's cluster. */
  readonly candidates: Positions;
}

/** The lineage of the CIB that the peers have agreed on, and whether they have started its term. */
export function concludeLineage(
  winner: Position,
  { round, view, positions, candidates }: Round,
): RoundResult {
  // A survivor has judged the absent nodes by its own CIB, so its request counts only if that CIB has won.
  const all = [...positions.values()];
  const requests = all.flatMap(({ fingerprint, termRequest }) =>
    fingerprint === winner.fingerprint && termRequest !== undefined ? [termRequest] : [],
  );
  // A majority always has a term. Survivors have one only when one of them has found all absent nodes off, and has requested it.
  const hasOwnTerm = view.hasMajority || (view.quorate && requests.length > 0);

  // With `previous`, a term is tentative: the CIB keeps the winner's rank until `finalizeTerm`.
  const inherited = mergeLineages(winner, [...candidates.values()]);
  const highestTerm = Math.max(...all.map(({ lineage }) => lineage.term));
  const continued = {
    ...inherited,
    writes: 0,
    changed: lastChangeOf(inherited),
    previous: rankOf(inherited),
  };

  // An empty CIB gets its first term by a client's change, see `countWrite`.
  // Survivors need no such test: they request a term only after a change, or with an earlier term.
  const startsTerm = view.hasMajority ? winner.isConfigured : hasOwnTerm;
  if (!startsTerm) {
    // A majority may rely on a tentative term of one of these peers, so the winner's lineage must not erase it.
    const lineage = highestTerm > inherited.term ? { ...continued, term: highestTerm } : inherited;
    return { round, hasOwnTerm, lineage };
  }

  // The clocks order two terms whose peers have no disk in common.
  const term = Math.max(highestTerm + 1, ...all.map(({ sentAt }) => sentAt));
  const cluster = selectIdentity(inherited, { round, view });
  const lineage = {
    ...continued,
    term,
    voters: listVoters(view),
    ...(cluster === undefined ? {} : { cluster }),
    // The survivors have applied the client's change before this term, when no write was counted. So the start of the term marks it.
    ...(requests.includes('change') ? { changed: { term, writes: 0 } } : {}),
  };
  return { round, hasOwnTerm, lineage };
}

const listVoters = ({ configuredNodes }: View): Lineage['voters'] & {} =>
  configuredNodes.map(({ name }) => name).sort();

/** The winner's lineage, with the facts that only other nodes of its cluster have stored. */
function mergeLineages({ lineage }: Position, candidates: readonly Position[]): Lineage {
  const lineages = [lineage, ...candidates.map(candidate => candidate.lineage)];
  const cluster = lineages.find(candidate => candidate.cluster !== undefined)?.cluster;

  // The confirmation of a change that the winner lacks is not taken over: the agreed CIB would lose against itself.
  const marks = lineages.map(({ confirmed }) => confirmed);
  const confirmed = latestMark(marks.filter(mark => compareMarks(mark, lastChangeOf(lineage)) <= 0));
  return { ...lineage, ...(cluster && { cluster }), ...(confirmed && { confirmed }) };
}

/** Only writes in the peers' own term count. A new cluster has no lineage until the first change of a client. */
export function countWrite(
  turn: Turn,
  sentAt: Instant,
  { isClientChange }: { readonly isClientChange: boolean },
): void {
  const { round, hasOwnTerm } = expectAgreed(turn);
  const { lineage, view } = turn.state;
  // Otherwise a busy minority would outrank the confirmed writes of the majority that has the same term.
  if (!hasOwnTerm) return;

  if (lineage.term > 0) {
    const mark = { term: lineage.term, writes: lineage.writes + 1 };
    const changed = isClientChange ? mark : lastChangeOf(lineage);
    updateState(turn, { lineage: { ...lineage, ...mark, changed } });
  } else if (isClientChange) {
    // The first term is the sender's time, which is in the message, and so the same on all peers.
    const mark = { term: sentAt, writes: 1 };
    updateState(turn, {
      lineage: { ...mark, changed: mark, cluster: createIdentity(round), voters: listVoters(view) },
    });
  }
}

/** Takes the second step as soon as the reports of the peers allow it. Returns whether it has done so now. */
export function finalizeTerm(turn: Turn): boolean {
  const agreed = getAgreed(turn);
  if (agreed?.isTermTentative !== true) return false;

  // A peer that had to wait for the CIB has missed the first reports. Another peer's final term proves that they were enough.
  const { view, lineage } = turn.state;
  const peersWithTerm = view.peers.filter(peer => agreed.progress.get(peer)?.hasTerm);
  // No peer is left out for a failing disk, because it saves the term under `/run`.
  const isFinal = areEnough(peersWithTerm, view, []) || [...agreed.progress.values()].some(hasFinalTerm);
  if (!isFinal) return false;

  // The disk still has the tentative term. No write counts as durable until the final one is stored.
  const { previous: _, ...final } = lineage;
  // If the peers are a majority, this node's provisional changes can no longer be dropped, so their ids (`unshared`) are deleted.
  updateState(turn, { lineage: final, ...(view.hasMajority && { unshared: undefined }) });
  updateAgreed(turn, { isTermTentative: false, storedUpTo: -1 });
  storeCibIfNeeded(turn);
  return true;
}
