import { ObservationError } from '../../client/procedure-runner.ts';
import { parseVotes, type Votes } from '../../core/corosync/votes.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import { describeFailure, isUnknownResult } from '../../system/ssh/host-command.ts';
import { LOCAL_HOST, runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';

/** Only Corosync has the votes of the nodes and of a quorum device. Nothing if it does not run. Throws `ObservationError` if it hangs. */
async function readVotes(session: Session): Promise<Votes | undefined> {
  // The Corosync of this host is not that of a file, or of a node in a folder.
  if (session.usesCibFile || session.environment[NODE_FOLDER_VARIABLE]) return undefined;
  const result = await runOperation(session, LOCAL_HOST, { kind: 'read-votes' });
  if (isUnknownResult(result))
    throw new ObservationError(`cannot read the votes: ${describeFailure(result)}`);
  return parseVotes(result.output);
}

const findMember = ({ members }: Votes, node: string) => findNodeByName([...members.values()], node);

/** Returns whether the others keep the quorum without a node; nothing if Corosync does not run or has no such member. */
export async function queryVotes(session: Session): Promise<(node: string) => boolean | undefined> {
  const votes = await readVotes(session);
  if (votes === undefined) return () => undefined;
  return node => {
    const member = findMember(votes, node);
    return member && votes.total - member.votes >= votes.quorum;
  };
}

/** Returns whether a node has the vote of a quorum device. */
export async function queryDeviceVote(session: Session, node: string): Promise<boolean> {
  const votes = await readVotes(session);
  return votes !== undefined && findMember(votes, node)?.hasDeviceVote === true;
}
