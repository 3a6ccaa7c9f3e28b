import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { setStandby } from '../../planning/procedures/stage.ts';
import { checkRefusals } from '../cib/admit.ts';
import type { Session } from '../session/session.ts';

/** The services leave a removed node as in a standby, so the same findings refuse that. Prints them, and returns whether the removal may begin. */
export async function admitDeparture(
  session: Session,
  status: ClusterStatus | undefined,
  name: string,
): Promise<boolean> {
  const node = status && findNodeByName(status.nodes, name);
  if (status === undefined || !node?.online) return true;

  // The removal has its own rules for the quorum.
  return checkRefusals(session, status.cib, setStandby(status.cib, node.name, 'on'), {
    isWrittenLater: false,
  });
}
