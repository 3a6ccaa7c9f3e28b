/**
 * Disks that cannot store the CIB. Invariants:
 *
 * 1. A node whose disk fails continues with the CIB in memory, reports the problem to all peers, and retries until the
 *    disk works again.
 * 2. Such a node does not count when a write is confirmed, and it is not waited for.
 * 3. If the remaining disks are not enough, writes of the cluster itself are applied in memory, so that services are
 *    recovered. Changes of the configuration by clients are refused.
 */

import { addDuration, type Instant, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { performCall } from '../../cib/perform-call.ts';
import type { NodeName } from '../../model/names.ts';
import type { EffectId } from '../contract.ts';
import { areEnough } from './holders.ts';
import { mustPersist, startStore } from './local-cib.ts';
import type { Agreed, PendingWrite, Request, State, View } from './state.ts';
import type { Turn } from './turn.ts';
import { getAgreed, getCib, log, sendReply } from './turn.ts';

/** Time between attempts to store the CIB. */
const RETRY_INTERVAL = seconds(5);

/** A disk that takes longer counts as failed until it has finished. */
const STORE_TIMEOUT = seconds(30);

export function failStore(turn: Turn, effect: EffectId, reason: string): void {
  if (turn.state.storing?.effect !== effect) return;
  updateState(turn, { storing: undefined });
  setProblem(turn, reason, addDuration(turn.env.now, RETRY_INTERVAL));
}

export function storageDeadline({ storing, storageProblem }: State): Instant | undefined {
  if (storing === undefined) return storageProblem?.retryAt;
  return storageProblem === undefined ? addDuration(storing.startedAt, STORE_TIMEOUT) : undefined;
}

/** Retries a failed store, even if the CIB has not changed since: its success shows that the disk works again. */
export function checkStorage(turn: Turn): void {
  const { storing, storageProblem } = turn.state;
  const { now } = turn.env;
  if (storing !== undefined) {
    const isLate = storageProblem === undefined && addDuration(storing.startedAt, STORE_TIMEOUT) <= now;
    if (isLate) setProblem(turn, `the disk has not answered for ${STORE_TIMEOUT / 1000} s`, now);
  } else if (storageProblem !== undefined && storageProblem.retryAt <= now) {
    updateState(turn, { storageProblem: { ...storageProblem, retryAt: addDuration(now, RETRY_INTERVAL) } });
    const agreed = getAgreed(turn);
    if (agreed !== undefined) startStore(turn, agreed);
  }
}

function setProblem(turn: Turn, reason: string, retryAt: Instant): void {
  const isNew = turn.state.storageProblem?.reason !== reason;
  updateState(turn, { storageProblem: { reason, retryAt } });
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

/** Whether enough disks work to confirm a change of the configuration. */
function canSave({ progress }: Agreed, view: View): boolean {
  const failingPeers = findFailingPeers(progress);
  if (failingPeers.size === 0) return true;
  return areEnough(
    view.peers.filter(peer => !failingPeers.has(peer)),
    view,
    failingPeers,
  );
}

/** Peers that have reported a problem with their disk. */
export function findFailingPeers(progress: Agreed['progress']): ReadonlySet<NodeName> {
  const failingPeers = new Set<NodeName>();
  for (const [peer, { problem }] of progress) if (problem !== undefined) failingPeers.add(peer);
  return failingPeers;
}

/** Refuses a client's change of the configuration before it is sent, if it could not be saved. */
export function refuseUnsavableChange(turn: Turn, { requester, body }: Request): boolean {
  const agreed = getAgreed(turn);
  if (requester.kind !== 'client' || agreed === undefined || canSave(agreed, turn.state.view)) return false;
  const outcome = performCall(getCib(turn), body, { validate: () => [] });
  if (!outcome.ok || !mustPersist(getCib(turn), outcome.cib)) return false;
  sendReply(turn, requester, {
    ok: false,
    refusal: 'failed',
    message: `The configuration cannot be changed because it cannot be saved (${describeProblems(agreed)})`,
  });
  return true;
}

/**
 * What becomes of an applied write that the working disks cannot confirm. `wait`: it can still be confirmed, or not all
 * peers have applied it.
 */
export function settleUnsavedWrite(
  turn: Turn,
  agreed: Agreed,
  { requester, target }: PendingWrite,
): 'wait' | 'confirmed' | 'refused' {
  const { view } = turn.state;
  if (target === undefined || target.durable < 0 || canSave(agreed, view)) return 'wait';
  if (requester.kind === 'client') {
    sendReply(turn, requester, {
      ok: false,
      refusal: 'failed',
      message: `The change was applied but cannot be saved: it is lost if all nodes stop (${describeProblems(agreed)})`,
    });
    return 'refused';
  }
  const holders = view.peers.filter(peer => (agreed.progress.get(peer)?.applied ?? -1) >= target.applied);
  return areEnough(holders, view) ? 'confirmed' : 'wait';
}

const describeProblems = ({ progress }: Agreed): string =>
  [...progress]
    .flatMap(([peer, { problem }]) => (problem === undefined ? [] : [`${peer}: ${problem}`]))
    .sort()
    .join('; ');
