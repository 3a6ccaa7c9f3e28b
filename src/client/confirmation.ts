import type { Admitted } from './admission.ts';
import { lacksQuorum, type QuorumClient } from './quorum.ts';
import type { ChangeReply } from './stop-before-deletion.ts';

const QUORUM_LOST =
  'the partition has lost its quorum during the change, which may be dropped when the other nodes return; repeat it where "crm status" shows quorum';

/** The CIB manager also accepts a write without quorum, and a playbook reads only the exit status. So that reply becomes a failure. */
export async function checkConfirmation(
  client: QuorumClient,
  { findings }: Admitted,
  reply: ChangeReply,
): Promise<ChangeReply> {
  if (!reply.ok || reply.provisional === undefined) return reply;

  const isAccepted = findings.some(({ cause }) => cause === 'no-quorum');
  // A new cluster has quorum, and provisional replies until Pacemaker has run on most of its nodes.
  if (isAccepted || !(await lacksQuorum(client))) return reply;
  return { ok: false, refusal: 'failed', message: QUORUM_LOST, isApplied: true, isAborted: true };
}
