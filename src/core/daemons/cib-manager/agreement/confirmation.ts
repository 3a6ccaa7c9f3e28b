/**
 * A disk that is restored from a snapshot, or replaced, votes without the changes that it has confirmed. With an outdated
 * node it can form a majority, whose term is the highest. So the peers record in the lineage that a change was confirmed,
 * and a CIB without that change loses against them (see `winner.ts`). Invariants:
 *
 * 1. Only a change that enough peers have stored in a final term of their own is recorded as confirmed.
 * 2. Shortly after the confirmation, all peers have this record on disk.
 */

import { assert } from '../../../base/assert.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { compareMarks, type Mark } from '../../../cib/lineage.ts';
import { storeCibIfNeeded } from '../storage/disk.ts';
import { expectAgreed, getAgreed, multicast, type Turn } from '../turn.ts';
import { isSafe, readOwnProgress } from './progress.ts';

/** The record costs a message and a store, which a series of changes shares. */
const CONFIRMATION_DELAY = milliseconds(250);

/** Ends each step. Usually only the node that sent the change has the necessary reports. */
export function scheduleConfirmation(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { lineage, confirmation, view, isRingChanging } = turn.state;
  // Without a term, or during a change of the ring, another partition can still replace the change.
  if (agreed === undefined || !agreed.hasOwnTerm || isRingChanging || lineage.changed === undefined) return;

  const isRecorded = compareMarks(lineage.changed, confirmation?.change ?? lineage.confirmed) <= 0;
  // Without this check, each further step would schedule the record of the same change.
  if (isRecorded) return;

  const target = { applied: 0, durable: agreed.lastPersistentWrite, needsDisk: true };
  if (!isSafe(target, agreed, view)) return;
  assert(!agreed.isTermTentative, 'a change is recorded as confirmed in a final term');

  // A further change keeps the time, or a long series of changes would never be recorded.
  const sendAt = confirmation?.sendAt ?? addDuration(turn.env.now, CONFIRMATION_DELAY);
  updateState(turn, { confirmation: { change: lineage.changed, sendAt } });
}

export function sendConfirmationIfDue(turn: Turn): void {
  const { confirmation } = turn.state;
  if (confirmation === undefined || turn.env.now < confirmation.sendAt) return;
  updateState(turn, { confirmation: undefined });

  const agreed = expectAgreed(turn);
  const report = { round: agreed.round, ...readOwnProgress(turn, agreed), confirmed: confirmation.change };
  if (recordConfirmation(turn, report.confirmed)) multicast(turn, { kind: 'progress', ...report });
}

/** Returns whether the record is new. */
export function recordConfirmation(turn: Turn, confirmed: Mark | undefined): boolean {
  const { lineage } = turn.state;
  if (confirmed === undefined || compareMarks(confirmed, lineage.confirmed) <= 0) return false;
  updateState(turn, { lineage: { ...lineage, confirmed } });
  storeCibIfNeeded(turn);
  return true;
}
