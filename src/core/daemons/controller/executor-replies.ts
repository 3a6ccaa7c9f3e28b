/** Passes each reply of the executor to the part of the controller that handles it. */

import { unreachable } from '../../base/assert.ts';
import type { ExecutorReply, ExecutorResult } from '../../messages/executor.ts';
import { EMPTY_OPTION_TABLE } from '../../model/executor-options.ts';
import { recordAlertResult } from './node/alert-results.ts';
import { handleCheckNote } from './node/check-notes.ts';
import { handleAnswer } from './node/executor-check.ts';
import { addUnrecordedResource } from './node/local-probes.ts';
import { handleMetadata } from './node/metadata.ts';
import { handleCancellation, handleResult } from './node/results.ts';
import { type Turn, updateLocal } from './turn.ts';

export function handleExecutorReply(turn: Turn, reply: ExecutorReply): void {
  switch (reply.kind) {
    case 'listed':
      // An executor that lists options has them from an earlier `pacemakerd`, so it gets them again.
      updateLocal(turn, { listing: reply, sentOptions: reply.options ? undefined : EMPTY_OPTION_TABLE });
      handleAnswer(turn);
      return;
    case 'pong':
      // An executor that does not answer in time is killed (`node/executor-check.ts`).
      handleAnswer(turn);
      return;
    case 'result':
      // The history can take a result only after its comparison with the executor's list (`node/reconciliation.ts`).
      if (turn.state.local.executor === 'ready') handleResult(turn, reply.result);
      else addResultToListing(turn, reply.result);
      return;
    case 'check':
      // The state of a resource's URL check has changed.
      handleCheckNote(turn, reply);
      return;
    case 'alert-ended':
      recordAlertResult(turn, reply);
      return;
    case 'nothing-to-cancel':
      // The DC waits for the end of its order to cancel, also if the executor has no such operation.
      handleCancellation(turn, reply);
      return;
    case 'forgotten':
      // A resource whose history was deleted may still be active, and needs a probe.
      addUnrecordedResource(turn, reply.action);
      return;
    case 'metadata':
      handleMetadata(turn, reply);
      return;
    case 'connection':
    case 'certificates':
    case 'channel':
    case 'near-miss':
    case 'job':
    case 'task-ended':
      // `remote/connections.ts` has handled the first two. The supervisor does not pass the others to the controller.
      return;
    default:
      unreachable(reply);
  }
}

/** Keeps a result until the history is reconciled. A result from before the listing is part of it already. */
function addResultToListing(turn: Turn, result: ExecutorResult): void {
  const { listing } = turn.state.local;
  if (listing === undefined) return;
  const running = listing.running.filter(({ call }) => call !== result.action.call);
  updateLocal(turn, {
    listing: { ...listing, running, unacknowledged: [...listing.unacknowledged, result] },
  });
}
