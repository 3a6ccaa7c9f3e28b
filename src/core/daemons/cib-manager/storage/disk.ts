/**
 * Stores the CIB on this node's disk, which can be slow or fail.
 *
 * 1. A node whose disk fails continues with the CIB in memory and under `/run`, reports the problem to all peers, and retries
 *    until the disk works again. It does not count for a client's change, which is refused if too few disks remain.
 */

import { assert } from '../../../base/assert.ts';
import { addDuration, type Instant, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { compareMarks } from '../../../cib/lineage.ts';
import type { EffectId } from '../../contract.ts';
import type { Agreed, State } from '../state.ts';
import { getAgreed, getCib, log, type Turn, updateAgreed } from '../turn.ts';
import { clearStatus } from './local-cib.ts';

/** Time between attempts to store the CIB. */
const RETRY_INTERVAL = seconds(5);

/** A disk that takes longer is late: `/run` stands in for it, so that it does not delay a recovery. */
const STORE_PATIENCE = seconds(2);

/** A disk that takes longer counts as failed until it has finished. */
const STORE_TIMEOUT = seconds(30);

/** Stores the newest CIB, unless a store is running or will be retried. */
export function storeCibIfNeeded(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { storing, storageProblem, stored, lineage, unshared } = turn.state;
  if (agreed === undefined || storing !== undefined || storageProblem !== undefined) return;

  const isOutdated =
    agreed.lastPersistentWrite > agreed.storedUpTo ||
    unshared !== stored?.lineage.unshared ||
    compareMarks(lineage.confirmed, stored?.lineage.confirmed) > 0;
  if (isOutdated) startStore(turn, agreed);
}

function startStore(turn: Turn, { round, applied: count }: Agreed): void {
  const { nextEffect: effect, unshared, backup } = turn.state;
  const cib = getCib(turn);
  const lineage = { ...turn.state.lineage, ...(unshared && { unshared }) };
  assert(turn.state.storing === undefined, 'one store runs at a time');
  const storing = { effect, startedAt: turn.env.now, round, count, cib, lineage, backup };
  updateState(turn, { storing, nextEffect: effect + 1 });
  turn.effects.push({ kind: 'store-cib', effect, cib: clearStatus(cib), lineage, ...(backup && { backup }) });
}

export function finishStore(turn: Turn, effect: EffectId): void {
  const { storing, storageProblem } = turn.state;
  if (storing?.effect !== effect) return;

  if (storageProblem !== undefined) {
    log(turn, 'notice', 'the CIB is saved again');
    turn.effects.push({ kind: 'announce', body: { kind: 'cib-storage' } });
  }

  // A backup that was made during the store is not on the disk yet.
  const { cib, lineage, round, count } = storing;
  updateState(turn, { storing: undefined, storageProblem: undefined, stored: { cib, lineage } });
  if (storing.backup === turn.state.backup) updateState(turn, { backup: undefined });

  // A new agreement can have begun during the store, or the term can have become final. The disk has neither.
  const hasSameStepOfTerm = lineage.previous === turn.state.lineage.previous;
  if (getAgreed(turn)?.round === round && hasSameStepOfTerm) updateAgreed(turn, { storedUpTo: count });
  storeCibIfNeeded(turn);
}

export function failStore(turn: Turn, effect: EffectId, reason: string): void {
  if (turn.state.storing?.effect !== effect) return;
  updateState(turn, { storing: undefined });
  setProblem(turn, reason, addDuration(turn.env.now, RETRY_INTERVAL));
}

export function storageDeadline({ storing, storageProblem, isDiskLate }: State): Instant | undefined {
  if (storing === undefined) return storageProblem?.retryAt;
  if (storageProblem !== undefined) return undefined;
  return addDuration(storing.startedAt, isDiskLate ? STORE_TIMEOUT : STORE_PATIENCE);
}

/** Retries a failed store, even if the CIB has not changed since: its success shows that the disk works again. */
export function checkStorage(turn: Turn): void {
  const { storing, storageProblem } = turn.state;
  const { now } = turn.env;

  if (storing !== undefined) {
    if (addDuration(storing.startedAt, STORE_PATIENCE) <= now) updateState(turn, { isDiskLate: true });
    const hasFailed = storageProblem === undefined && addDuration(storing.startedAt, STORE_TIMEOUT) <= now;
    if (hasFailed) setProblem(turn, `the disk has not answered for ${STORE_TIMEOUT / 1000} s`, now);
    return;
  }

  if (storageProblem === undefined || now < storageProblem.retryAt) return;
  updateState(turn, { storageProblem: { ...storageProblem, retryAt: addDuration(now, RETRY_INTERVAL) } });
  const agreed = getAgreed(turn);
  if (agreed !== undefined) startStore(turn, agreed);
}

function setProblem(turn: Turn, reason: string, retryAt: Instant): void {
  const isNew = turn.state.storageProblem?.reason !== reason;
  updateState(turn, { storageProblem: { reason, retryAt }, isDiskLate: true });
  if (!isNew) return;
  log(turn, 'crit', `cannot save the CIB, this node continues with the CIB in memory: ${reason}`);
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-storage', problem: reason } });
}

/** Ends each step. */
export function checkDiskHasCaughtUp(turn: Turn): void {
  const { isDiskLate, storing, storageProblem } = turn.state;
  // Without an agreement no store starts, so an idle disk proves nothing. The copy under `/run` must stay.
  if (!isDiskLate || getAgreed(turn) === undefined) return;
  if (storing === undefined && storageProblem === undefined) updateState(turn, { isDiskLate: false });
}
