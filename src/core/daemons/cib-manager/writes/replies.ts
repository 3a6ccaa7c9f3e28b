/**
 * Answers the writes that enough peers have.
 *
 * | the peers have | a client's write | a daemon's write |
 * | --- | --- | --- |
 * | a term | is confirmed | is confirmed |
 * | quorum, and wait for absent nodes (`survivors.ts`) | waits | is answered, so that the DC can have them fenced |
 * | no quorum, or have never had a term | is provisional | is answered |
 */

import { assert } from '../../../base/assert.ts';
import { memoize } from '../../../base/memoize.ts';
import { updateState } from '../../../base/turn.ts';
import type { ClientReply } from '../../../messages/client.ts';
import { findTermRequest, isStatusContested, listBlockingNodes } from '../agreement/survivors.ts';
import type { Agreed, PendingWrite, Target } from '../state.ts';
import { describeUnsavableWrites } from '../storage/disk.ts';
import { getAgreed, sendReply, type Turn } from '../turn.ts';
import { expectWriters } from './batch.ts';
import { isSafe, scheduleProgressRequest } from './progress.ts';

const WITHOUT_QUORUM =
  'This change is provisional: the partition has no quorum. It is dropped if other nodes have continued without this one';
const WITHOUT_TERM =
  'This change is provisional: Pacemaker has not run on most nodes yet. It is dropped if they have a newer configuration';

/** Ends each step. */
export function replyToWrites(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { pending, isRingChanging } = turn.state;
  const replies =
    agreed === undefined || pending.size === 0 || isRingChanging ? [] : listReplies(turn, agreed);
  if (replies.length > 0) sendReplies(turn, replies);
  scheduleProgressRequest(turn, replies.length > 0);
}

function sendReplies(turn: Turn, replies: readonly Reply[]): void {
  const remaining = new Map(turn.state.pending);
  for (const { call, requester, reply } of replies) {
    remaining.delete(call);
    sendReply(turn, requester, reply);
  }
  updateState(turn, { pending: remaining });
  const clients = replies.filter(({ requester }) => requester.kind === 'client').length;
  if (clients > 0) expectWriters(turn, clients);
}

type Reply = Pick<PendingWrite, 'requester'> & { readonly call: number; readonly reply: ClientReply };

function listReplies(turn: Turn, agreed: Agreed): readonly Reply[] {
  // The term begins in a moment.
  if (findTermRequest(turn) !== undefined) return [];
  const { pending, view } = turn.state;
  const isSafeTarget = memoize((target: Target) => isSafe(target, agreed, view));
  const mustClientsWait = listBlockingNodes(turn).length > 0;
  const warnings = {
    client: agreed.hasOwnTerm ? undefined : view.quorate ? WITHOUT_TERM : WITHOUT_QUORUM,
    daemon: isStatusContested(turn) ? 'An absent node may be active' : undefined,
  };
  const problems = describeUnsavableWrites(agreed, view);
  return [...pending].flatMap(([call, { requester, target, output }]): readonly Reply[] => {
    if (target === undefined || (requester.kind === 'client' && mustClientsWait)) return [];
    if (isSafeTarget(target)) {
      const provisional = warnings[requester.kind];
      assert(!agreed.isTermTentative && !turn.state.isRingChanging, 'a write is confirmed in a final term');
      return [
        {
          call,
          requester,
          reply: { ok: true, ...(output && { output }), ...(provisional && { provisional }) },
        },
      ];
    }
    if (!target.needsDisk || problems === undefined) return [];
    const message = `The change was applied but cannot be saved: it is lost if all nodes stop (${problems})`;
    return [{ call, requester, reply: { ok: false, refusal: 'failed', message } }];
  });
}
