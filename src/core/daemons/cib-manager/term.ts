/**
 * Terms, by which the CIB of the last majority is recognized. Each agreement of a majority starts one, in two steps:
 *
 * 1. The peers store the term as tentative. The CIB keeps the rank of the previous term.
 * 2. When a majority has stored the term, every later majority selects a higher one. The peers then store the term as
 *    final, and only this store counts for the reply to a write.
 *
 * Without the first step, a term that a single disk has could outrank the writes of a later majority. So the term stays
 * tentative as long as too many disks fail.
 */
import type { Lineage } from '../../cib/version.ts';
import type { Position } from '../../messages/cib.ts';
import { areEnough } from './holders.ts';
import { storeCibIfNeeded } from './local-cib.ts';
import type { View } from './state.ts';
import { findFailingPeers } from './storage.ts';
import type { Turn } from './turn.ts';
import { rankOf } from './winner.ts';

const makeFinal = ({ term, writes }: Lineage): Lineage => ({ term, writes });

/** The lineage of the CIB that the peers have agreed on. */
export function selectLineage(winner: Position, positions: readonly Position[], view: View): Lineage {
  if (!view.hasMajority || !winner.isConfigured) {
    // The survivor of two nodes has quorum, and its writes must not rank below the CIB of the lost node.
    return view.quorate ? makeFinal(winner.lineage) : winner.lineage;
  }
  // The clocks order the terms of two majorities whose only common node has lost its disk.
  const term = Math.max(...positions.map(({ lineage, sentAt }) => Math.max(lineage.term + 1, sentAt)));
  return { term, writes: 0, previous: rankOf(winner.lineage) };
}

/** Takes the second step as soon as the reports of the peers allow it. */
export function finalizeTerm(turn: Turn): void {
  const { agreed } = turn;
  if (agreed?.isTermTentative !== true) return;
  const { view, lineage } = turn.state;
  const holders = view.peers.filter(peer => agreed.progress.get(peer)?.hasTerm);
  const isFinal =
    areEnough(holders, view, findFailingPeers(agreed.progress)) ||
    // A peer that had to wait for the CIB has missed the first reports.
    [...agreed.progress.values()].some(({ durable }) => durable >= 0);
  if (!isFinal) return;
  turn.set({ lineage: makeFinal(lineage) });
  turn.setAgreed(agreed, { isTermTentative: false, storedUpTo: -1 });
  storeCibIfNeeded(turn);
}
