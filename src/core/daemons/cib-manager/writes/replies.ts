/**
 * Answers the writes that enough peers have.
 *
 * | the peers have | a client's write | a daemon's write |
 * | --- | --- | --- |
 * | an own term, as every majority has | is confirmed | is confirmed |
 * | quorum and an inherited term, and wait for absent nodes (`survivors.ts`) | waits | is answered, so that the DC can have them fenced |
 * | quorum, but have never had a term, and request none | is provisional | is answered |
 * | no quorum | is provisional | is answered |
 */

import { assert } from '../../../base/assert.ts';
import { memoize } from '../../../base/memoize.ts';
import { updateState } from '../../../base/turn.ts';
import { describeUnsavableWrites, isSafe, scheduleProgressRequest } from '../agreement/progress.ts';
import { findTermRequest, isStatusContested, listBlockingNodes } from '../agreement/survivors.ts';
import type { Agreed, Target, View } from '../state.ts';
import { getAgreed, sendReply, type Turn } from '../turn.ts';
import { expectWriters } from './batch.ts';

const WITHOUT_QUORUM =
  'This change is provisional: the partition has no quorum. It is dropped if other nodes have continued without this one';
const WITHOUT_TERM =
  'This change is provisional: Pacemaker has not run on most nodes yet. It is dropped if they have a newer configuration';

/** Ends each step. */
export function replyToWrites(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { pending, isRingChanging } = turn.state;

  // During a change of the ring, a departed peer may apply other writes in the same term, and its CIB can win later.
  // While this node requests a term, the reply would be provisional, and a moment later it is a confirmation.
  if (agreed !== undefined && pending.size > 0 && !isRingChanging && findTermRequest(turn) === undefined)
    sendReplies(turn, agreed);

  const hasReplied = turn.state.pending.size < pending.size;
  scheduleProgressRequest(turn, hasReplied);
}

/** A write is safe when enough peers have reported its `target`: that they have it, and with `needsDisk` that it is on their disks. */
function sendReplies(turn: Turn, agreed: Agreed): void {
  const { pending, view } = turn.state;
  const isSafeTarget = memoize((target: Target) => isSafe(target, agreed, view));
  const mustClientsWait = listBlockingNodes(turn).length > 0;
  const warnings = {
    client: findClientWarning(agreed, view),
    daemon: isStatusContested(turn) ? 'An absent node may be active' : undefined,
  };
  const diskProblems = describeUnsavableWrites(agreed, view);

  const remaining = new Map(pending);
  let answeredClients = 0;
  for (const [call, { requester, target, output }] of pending) {
    // The write has not returned from Corosync yet.
    if (target === undefined) continue;
    // An absent node may still replace this CIB, so a success would be no confirmation.
    if (requester.kind === 'client' && mustClientsWait) continue;

    if (isSafeTarget(target)) {
      const provisional = warnings[requester.kind];
      assert(!agreed.isTermTentative && !turn.state.isRingChanging, 'a write is confirmed in a final term');
      sendReply(turn, requester, {
        ok: true,
        ...(output && { output }),
        ...(provisional && { provisional }),
      });
    } else if (target.needsDisk && diskProblems !== undefined) {
      // Too few disks work, so the reports would never be enough.
      const message = `The change was applied but cannot be saved: it is lost if all nodes stop (${diskProblems})`;
      sendReply(turn, requester, { ok: false, refusal: 'failed', message, isApplied: true });
    } else continue;

    remaining.delete(call);
    if (requester.kind === 'client') answeredClients += 1;
  }

  updateState(turn, { pending: remaining });
  if (answeredClients > 0) expectWriters(turn, answeredClients);
}

function findClientWarning({ hasOwnTerm }: Agreed, { quorate }: View): string | undefined {
  if (hasOwnTerm) return undefined;
  return quorate ? WITHOUT_TERM : WITHOUT_QUORUM;
}
