/**
 * Disks that are slow, or cannot store the CIB.
 *
 * 1. A node whose disk fails continues with the CIB in memory and under `/run`, reports the problem to all peers, and retries
 *    until the disk works again. It does not count for a client's change, which is refused if too few disks remain.
 */

import { addDuration, type Instant, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { performCall } from '../../../cib/perform-call.ts';
import type { EffectId } from '../../contract.ts';
import type { Agreed, Request, State, View } from '../state.ts';
import type { Turn } from '../turn.ts';
import { getAgreed, getCib, log, sendReply } from '../turn.ts';
import { areEnough, listFailingPeers } from '../writes/progress.ts';
import { mustPersist, startStore } from './local-cib.ts';

/** Time between attempts to store the CIB. */
const RETRY_INTERVAL = seconds(5);

/** A disk that takes longer is late: `/run` stands in for it, so that it does not delay a recovery. */
const STORE_PATIENCE = seconds(2);

/** A disk that takes longer counts as failed until it has finished. */
const STORE_TIMEOUT = seconds(30);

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
  } else if (storageProblem !== undefined && storageProblem.retryAt <= now) {
    updateState(turn, { storageProblem: { ...storageProblem, retryAt: addDuration(now, RETRY_INTERVAL) } });
    const agreed = getAgreed(turn);
    if (agreed !== undefined) startStore(turn, agreed);
  }
}

function setProblem(turn: Turn, reason: string, retryAt: Instant): void {
  const isNew = turn.state.storageProblem?.reason !== reason;
  updateState(turn, { storageProblem: { reason, retryAt }, isDiskLate: true });
  if (!isNew) return;
  log(turn, 'crit', `cannot save the CIB, this node continues with the CIB in memory: ${reason}`);
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-storage', problem: reason } });
}

/** Handles the success of a store. */
export function clearStorageProblem(turn: Turn, effect: EffectId): void {
  const { storageProblem, storing } = turn.state;
  if (storageProblem === undefined || storing?.effect !== effect) return;
  updateState(turn, { storageProblem: undefined });
  log(turn, 'notice', 'the CIB is saved again');
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-storage' } });
}

/** Ends each step. */
export function checkDiskHasCaughtUp(turn: Turn): void {
  const { isDiskLate, storing, storageProblem } = turn.state;
  if (isDiskLate && getAgreed(turn) !== undefined && (storing ?? storageProblem) === undefined)
    updateState(turn, { isDiskLate: false });
}

/** The problems of the disks, if too few work to confirm a change of the configuration. */
export function describeUnsavableWrites(agreed: Agreed, view: View): string | undefined {
  const failingPeers = listFailingPeers(agreed);
  const others = view.peers.filter(peer => !failingPeers.includes(peer));
  if (failingPeers.length === 0 || areEnough(others, view, failingPeers)) return undefined;
  return failingPeers
    .map(peer => `${peer}: ${agreed.progress.get(peer)?.problem}`)
    .sort()
    .join('; ');
}

/** Refuses a client's change of the configuration before it is sent, if it could not be saved. */
export function refuseUnsavableChange(turn: Turn, { requester, body }: Request): boolean {
  const agreed = getAgreed(turn);
  const problems = agreed && describeUnsavableWrites(agreed, turn.state.view);
  if (requester.kind !== 'client' || problems === undefined) return false;
  const outcome = performCall(getCib(turn), body, { validate: () => [] });
  if (!outcome.ok || !mustPersist(getCib(turn), outcome.cib)) return false;
  sendReply(turn, requester, {
    ok: false,
    refusal: 'failed',
    message: `The configuration cannot be changed because it cannot be saved (${problems})`,
  });
  return true;
}
